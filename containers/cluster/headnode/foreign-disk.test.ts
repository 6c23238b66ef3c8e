import { expect, test } from 'vitest';
import { encodeSnapshot } from '../datanode/recovery-core.ts';
import { StoreCluster } from './store-cluster.testing.ts';

const SHARDS = 4;

function booted(datanodes: number): StoreCluster {
  const cluster = new StoreCluster({ seed: 5, datanodes, shards: SHARDS });
  cluster.runUntil(() => cluster.views.size === SHARDS && cluster.isWhole, 10_000);
  return cluster;
}

function put(cluster: StoreCluster, key: string): string {
  const write = { t: 'put', key, contentType: '', opId: '', value: new Uint8Array(1) } as const;
  return cluster.requestPrimary(key, (shard, epoch) => ({ ...write, shard, epoch })).t;
}

test.each(['datanode-3', 'datanode-5'])(
  '%s with a disk from an older cluster keeps its data and does not block the cluster',
  (node) => {
    const older = booted(3);
    for (let at = 0; at < 5; at++) {
      older.crash('datanode-1', { told: true });
      older.run(100);
      older.start('datanode-1');
      older.run(1_000);
    }
    const source = older.datanodes.get('datanode-2');
    if (source === undefined) throw new Error('no datanode-2');
    const disk = [...encodeSnapshot(source)];

    const cluster = booted(4);
    const keys = Array.from({ length: 20 }, (_, at) => `key-${at}`);
    for (const key of keys) expect(put(cluster, key)).toBe('done');
    if (node === 'datanode-5') cluster.add(node);
    cluster.crash(node, { told: true, wipe: true });
    Object.assign(cluster.world.node(node).disk, { durable: disk });
    cluster.start(node);
    cluster.crash('datanode-1', { told: true });
    cluster.run(20_000);
    for (const key of keys) {
      expect(cluster.requestPrimary(key, (shard, epoch) => ({ t: 'get', shard, epoch, key })).t).toBe('value');
      expect(put(cluster, key)).toBe('done');
    }
    expect(cluster.datanodes.get(node)?.shards.get(0)?.hasData).toBe(true);
  },
);
