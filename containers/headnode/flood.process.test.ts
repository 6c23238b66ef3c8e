/** Sends more records than fit in the headnode's memory while no datanode is available. */
import { afterEach, expect, test } from 'vitest';
import { ProcessCluster } from './store-processes.testing.ts';

const cluster = new ProcessCluster({}, (node) =>
  node === 'headnode' ? ['env', 'NODE_OPTIONS=--max-old-space-size=30'] : [],
);
afterEach(() => cluster.stop());

test('excess writes waiting for a datanode are rejected, and do not crash the headnode', async () => {
  await cluster.start('headnode');
  const body = 'x'.repeat(60_000);
  const responses = await Promise.all(
    Array.from({ length: 800 }, async (_, at) => {
      const response = await cluster.request(`/records/flood/${at}`, { method: 'PUT', body });
      return [response.status, ((await response.json()) as { code: string }).code].join(' ');
    }),
  );
  expect(new Set(responses)).toEqual(new Set(['429 too-many', '503 starting']));
});
