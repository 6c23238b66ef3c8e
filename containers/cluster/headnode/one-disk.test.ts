import { expect, test } from 'vitest';
import { StoreCluster } from './store-cluster.testing.ts';

test("records stay readable when all datanodes' disks are full, and writes resume once space is freed", () => {
  const cluster = new StoreCluster({ seed: 5, datanodes: 3, shards: 4 });
  cluster.runUntil(() => cluster.views.size === 4 && cluster.isWhole, 10_000);
  const keys = Array.from({ length: 20 }, (_, at) => `key-${at}`);
  const write = { t: 'put', contentType: '', opId: '', value: new Uint8Array(1) } as const;
  for (const key of keys) cluster.requestPrimary(key, (shard, epoch) => ({ ...write, key, shard, epoch }));
  for (const node of cluster.names) cluster.world.node(node).disk.isFull = true;
  for (const { shard, epoch, primary } of cluster.views.values())
    cluster.request(primary ?? '', { ...write, key: 'more', shard, epoch }, () => undefined);
  cluster.run(10_000);
  expect([...cluster.datanodes.values()].map(({ disk }) => disk)).toEqual(['failed', 'failed', 'failed']);
  for (const key of keys)
    expect(cluster.requestPrimary(key, (shard, epoch) => ({ t: 'get', key, shard, epoch })).t).toBe('value');

  for (const node of cluster.names) {
    cluster.world.node(node).disk.isFull = false;
    cluster.crash(node, { told: true });
    cluster.start(node);
  }
  cluster.runUntil(() => cluster.isWhole, 20_000);
  for (const key of keys)
    expect(cluster.requestPrimary(key, (shard, epoch) => ({ ...write, key, shard, epoch })).t).toBe('done');
});
