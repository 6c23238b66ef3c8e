import { expect, test } from 'vitest';
import { StoreCluster } from './store-cluster.testing.ts';

test('a headnode that restarts with an outdated disk rebuilds the views from the datanodes', () => {
  const cluster = new StoreCluster({ seed: 5, datanodes: 4, shards: 4 });
  cluster.runUntil(() => cluster.views.size === 4 && cluster.isWhole, 10_000);
  const { disk } = cluster.world.node('headnode');
  const older = { ...disk };
  for (const node of ['datanode-1', 'datanode-2']) {
    cluster.crash(node, { told: true });
    cluster.run(1_000);
    cluster.start(node);
    cluster.run(15_000);
  }
  const keys = Array.from({ length: 40 }, (_, at) => `key-${at}`);
  const write = { t: 'put', contentType: '', opId: '', value: new Uint8Array(1) } as const;
  for (const key of keys) cluster.requestPrimary(key, (shard, epoch) => ({ ...write, key, shard, epoch }));

  cluster.crash('headnode');
  Object.assign(disk, older);
  cluster.views.clear();
  cluster.start('headnode');
  cluster.runUntil(() => cluster.events.some(({ type }) => type === 'views-rebuilt'), 10_000);
  for (const key of keys)
    expect(cluster.requestPrimary(key, (shard, epoch) => ({ t: 'get', key, shard, epoch })).t).toBe('value');
});
