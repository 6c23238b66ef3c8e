import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { ProcessCluster } from '../headnode/store-processes.testing.ts';

const DATANODES = ['datanode-1', 'datanode-2'];
const cluster = new ProcessCluster({ ORRERY_SHARDS: '2', ORRERY_REPLICAS: '2' });
afterAll(() => cluster.stop());

/** Flips a bit at the start of a node's log. A second call repairs the log. */
function flip(node: string): void {
  const path = join(cluster.folder, node, 'records', '1.log');
  const bytes = readFileSync(path);
  bytes[9] = (bytes[9] ?? 0) ^ 1;
  writeFileSync(path, bytes);
}

/** The node that remains in the views after the headnode has removed the other one. */
async function lastMember(): Promise<string> {
  await cluster.replicated(1);
  const picture = (await cluster.follow(({ kind }) => kind === 'picture')).at(-1);
  return picture?.kind === 'picture' ? (picture.views[0]?.members[0] ?? '') : '';
}

test('a damaged volume is not quarantined while no other node has its records', async () => {
  await cluster.start('headnode');
  await Promise.all(DATANODES.map((node) => cluster.start(node)));
  await cluster.replicated(2);
  for (const key of ['a', 'b', 'c'])
    await cluster.request(`/records/${key}`, { method: 'PUT', body: `value of ${key}` });
  for (const node of DATANODES) {
    await cluster.kill(node);
    flip(node);
  }

  const starts = await Promise.allSettled(DATANODES.map((node) => cluster.start(node)));
  for (const start of starts)
    expect(start).toMatchObject({
      status: 'rejected',
      reason: { message: expect.stringContaining('no other available replica') },
    });
  expect(DATANODES.map((node) => readdirSync(join(cluster.folder, node)))).toEqual([['records'], ['records']]);

  const last = await lastMember();
  flip(last);
  await Promise.all(DATANODES.map((node) => cluster.start(node)));
  await cluster.replicated(2);
  expect(await (await cluster.request('/records/b')).text()).toBe('value of b');
  for (const node of DATANODES) expect(readdirSync(join(cluster.folder, node))).toHaveLength(node === last ? 1 : 2);
});
