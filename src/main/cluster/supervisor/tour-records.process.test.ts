import { expect, onTestFinished, test } from 'vitest';
import { clusterOptions, type Client } from '#contract/contract.ts';
import { TestPanel } from '../../shared/faults/panel.testing.ts';
import { TEST_TIMEOUT_MS } from '../../../../scripts/test/timeouts.ts';
import { waitFor } from '../../shared/system/wait-for.ts';

async function keysOf(client: Client): Promise<string[]> {
  const { records } = await client.call('records.list', { prefix: '', after: null, limit: 100 });
  return records.map(({ key }) => key);
}

test("a cluster that is stopped during the tour keeps the user's records, but not the tour's", async () => {
  const panel = new TestPanel({ engine: 'process', workers: 1, datanodes: 3 });
  onTestFinished(() => panel.close());
  await panel.serve();
  await panel.use(async (client) => {
    await expect
      .poll(() => client.call('records.put', { key: 'mine', value: 'kept' }))
      .toMatchObject({ outcome: 'ok' });
    const step = new AbortController();
    await client.stream('demo.records', { count: 5 }, step.signal)[Symbol.asyncIterator]().next();
    expect(await keysOf(client)).toHaveLength(6);

    await client.call('cluster.stop', { keepAs: 'lab' });
    step.abort();
    await client.call('cluster.start', clusterOptions.parse({ name: 'lab', workers: 1, datanodes: 3 }));
    await waitFor(client, { afterSeq: 0, limitMs: TEST_TIMEOUT_MS }, ({ snapshot }) => snapshot.phase === 'running');
    await expect.poll(() => keysOf(client)).toEqual(['mine']);
  });
});
