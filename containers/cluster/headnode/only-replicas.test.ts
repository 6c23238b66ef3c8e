import { expect, test } from 'vitest';
import { StoreCluster } from './store-cluster.testing.ts';

test("draining the node with a shard's only replica loses no records", () => {
  const cluster = new StoreCluster({
    seed: 5,
    datanodes: 2,
    shards: 2,
    headnode: { replicas: 1, minInSync: 1 },
    datanode: { minInSync: 1, transferBytesPerS: 2_000 },
  });
  cluster.runUntil(() => cluster.views.size === 2, 10_000);
  const keys = Array.from({ length: 200 }, (_, at) => `key-${at}`);
  const write = { t: 'put', contentType: '', opId: '', value: new Uint8Array(1_000) } as const;
  for (const key of keys) cluster.requestPrimary(key, (shard, epoch) => ({ ...write, key, shard, epoch }));
  const node = cluster.views.get(0)?.primary ?? '';
  cluster.command({ kind: 'drain', node });
  cluster.runUntil(() => cluster.events.some(({ type }) => type === 'member-left'), 300_000);
  cluster.crash(node, { told: true, wipe: true });
  for (const key of keys)
    expect(cluster.requestPrimary(key, (shard, epoch) => ({ t: 'get', key, shard, epoch })).t).toBe('value');
});
