import { expect, test } from 'vitest';
import type { VirtualLog } from '../sim/virtual-log.ts';
import { StoreCluster } from './store-cluster.testing.ts';

test.each(['datanode-1', 'datanode-2', 'datanode-3'])(
  'no record is lost when %s starts first after an outage, with an outdated disk',
  (node) => {
    const cluster = new StoreCluster({ seed: 5, datanodes: 3, shards: 4 });
    cluster.runUntil(() => cluster.views.size === 4 && cluster.isWhole, 10_000);
    const write = { t: 'put', contentType: '', opId: '', value: new Uint8Array(1) } as const;
    const keys = Array.from({ length: 40 }, (_, at) => `key-${at}`);
    for (const key of keys.slice(0, 20))
      cluster.requestPrimary(key, (shard, epoch) => ({ ...write, key, shard, epoch }));
    cluster.run(1_000);
    const disk = cluster.world.node(node).disk as unknown as VirtualLog<Uint8Array>;
    const old = [...disk.durable];
    for (const key of keys) cluster.requestPrimary(key, (shard, epoch) => ({ ...write, key, shard, epoch }));
    cluster.run(1_000);
    for (const each of cluster.names) cluster.crash(each, { told: true });
    cluster.run(1_000);
    disk.durable = old;
    const ended: string[] = [];
    for (const each of cluster.names) cluster.world.node(each).onExit = (why) => ended.push(`${each} ${why}`);
    cluster.start(node);
    cluster.run(500);
    for (const each of cluster.names) cluster.start(each);
    cluster.run(20_000);
    expect(ended).toEqual([]);
    for (const key of keys)
      expect(cluster.requestPrimary(key, (shard, epoch) => ({ t: 'get', key, shard, epoch })).t).toBe('value');
  },
);
