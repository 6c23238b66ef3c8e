/** Repair, rebalancing, scrubbing, view recovery and eventual consistency, on a simulated cluster. */
import { describe, expect, test } from 'vitest';
import { shardOf } from '../algorithms/rendezvous.ts';
import { encodeWrite } from '../protocol/record-codec.ts';
import type { StoreResponse } from '../protocol/store-messages.ts';
import type { MonitorEvent } from '../../shared/protocol/stream.ts';
import {
  checkRegisterHistory,
  type RegisterInput,
  type RegisterOperation,
} from '../../shared/algorithms/register-history.ts';
import { StoreCluster, type StoreClusterOptions } from './store-cluster.testing.ts';

const SHARDS = 4;
const text = new TextDecoder();

function booted(options: Partial<StoreClusterOptions> = {}): StoreCluster {
  const cluster = new StoreCluster({ seed: 5, datanodes: 3, shards: SHARDS, ...options });
  cluster.runUntil(() => cluster.views.size === (options.shards ?? SHARDS) && cluster.isWhole, 10_000);
  return cluster;
}

const putOf = (key: string, value: string) => (shard: number, epoch: number) =>
  ({
    t: 'put',
    shard,
    epoch,
    key,
    contentType: 'text/plain',
    opId: `~${key}=${value}`,
    value: new TextEncoder().encode(value),
  }) as const;
const put = (cluster: StoreCluster, key: string, value: string): StoreResponse =>
  cluster.requestPrimary(key, putOf(key, value));

function get(cluster: StoreCluster, key: string): string | null {
  const response = cluster.requestPrimary(key, (shard, epoch) => ({ t: 'get', shard, epoch, key }));
  return response.t === 'value' ? text.decode(response.entry.value) : null;
}

const isUp = (cluster: StoreCluster, node: string): boolean => cluster.world.node(node).state === 'up';

const keys = Array.from({ length: 40 }, (_, at) => `key-${at}`);
const fill = (cluster: StoreCluster): void => keys.forEach((key) => put(cluster, key, `value of ${key}`));
const expectAll = (cluster: StoreCluster): void =>
  expect(keys.map((key) => get(cluster, key))).toEqual(keys.map((key) => `value of ${key}`));

function ofType<Type extends MonitorEvent['type']>(
  cluster: StoreCluster,
  type: Type,
): Extract<MonitorEvent, { type: Type }>[] {
  return cluster.events.filter((event): event is Extract<MonitorEvent, { type: Type }> => event.type === type);
}

describe('repair', () => {
  test('links its events by id: start with the cause, view change, finish', () => {
    const cluster = booted({ datanodes: 4 });
    fill(cluster);
    cluster.crash('datanode-2', { told: true });
    cluster.runUntil(() => ofType(cluster, 'repair-started').length > 0, 10_000);
    cluster.runUntil(() => cluster.isWhole, 20_000);
    cluster.run(1_000);
    const started = ofType(cluster, 'repair-started');
    expect(started.length).toBeGreaterThan(0);
    for (const { shard, repair, reason, to } of started) {
      expect(reason).toEqual({ code: 'dead', node: 'datanode-2' });
      expect(ofType(cluster, 'view-changed').find((event) => event.repair === repair)?.view.members).toContain(to);
      expect(ofType(cluster, 'repair-finished').find((event) => event.repair === repair)).toMatchObject({ shard, to });
    }
    expect(cluster.headnode?.underReplicatedSinceMs.size).toBe(0);
    expectAll(cluster);
  });

  test('places replicas on different hosts, also after a host is lost', () => {
    const hostOf = (node: string) => `host-${Number(node.slice('datanode-'.length)) % 4}`;
    const cluster = booted({ datanodes: 8, shards: 16, domainOf: hostOf });
    const hosts = () => [...cluster.views.values()].map(({ members }) => new Set(members.map(hostOf)).size);
    fill(cluster);
    expect(new Set(hosts())).toEqual(new Set([3]));
    for (const node of cluster.names.filter((name) => hostOf(name) === 'host-1')) cluster.crash(node, { told: true });
    cluster.runUntil(() => !cluster.isWhole, 10_000);
    // A replica may move to an idle node first, then to its final place.
    cluster.runUntil(() => cluster.isWhole && hosts().every((count) => count === 3), 120_000);
    expect(new Set(hosts())).toEqual(new Set([3]));
    expectAll(cluster);
  });

  test('abandons a transfer whose target dies, reports it, and retries with another node', () => {
    const cluster = booted({ datanodes: 5, datanode: { transferBytesPerS: 10_000 } });
    fill(cluster);
    cluster.crash('datanode-1', { told: true });
    cluster.runUntil(() => ofType(cluster, 'repair-started').length > 0, 10_000);
    const [first] = ofType(cluster, 'repair-started');
    if (first === undefined) throw new Error('no repair');
    cluster.crash(first.to, { told: true });
    cluster.runUntil(() => cluster.isWhole, 60_000);
    expect(ofType(cluster, 'repair-abandoned').map(({ repair }) => repair)).toContain(first.repair);
    expectAll(cluster);
  });

  test('stalled transfers between two nodes do not block other transfers', () => {
    const cluster = booted({ shards: 16 });
    fill(cluster);
    cluster.crash('datanode-3', { told: true, wipe: true });
    cluster.runUntil(() => !cluster.isWhole, 5_000);
    cluster.cut('datanode-1', 'datanode-3');
    cluster.start('datanode-3');
    const isLedBy = (node: string) => [...cluster.views.values()].filter(({ primary }) => primary === node);
    expect(isLedBy('datanode-1').length).toBeGreaterThan(2);
    cluster.runUntil(() => isLedBy('datanode-2').every(({ members }) => members.length === 3), 20_000);
    cluster.cut('datanode-1', 'datanode-3', false);
    cluster.runUntil(() => cluster.isWhole, 20_000);
    expectAll(cluster);
  });

  test('transfers respect the bandwidth limit', () => {
    const cluster = booted({ datanodes: 3, shards: 1, datanode: { transferBytesPerS: 20_000, chunkBytes: 1_000 } });
    const bytes = 30_000;
    for (let at = 0; at < 30; at++) put(cluster, `large-${at}`, 'x'.repeat(bytes / 30));
    cluster.crash('datanode-3', { told: true, wipe: true });
    cluster.runUntil(() => !cluster.isWhole, 5_000);
    cluster.start('datanode-3');
    cluster.runUntil(() => cluster.isWhole, 60_000);
    const [finished] = ofType(cluster, 'repair-finished');
    expect(finished).toMatchObject({ to: 'datanode-3', records: 30, bytes });
    // The first 0.25 s of bandwidth is available as a burst. The rest of the 30,000 bytes is rate-limited.
    expect(finished?.tookMs).toBeGreaterThan(900);
    expect(finished?.tookMs).toBeLessThan(4_000);
  });

  test('a new node gets its share of replicas and primaries, and no shard is under-replicated meanwhile', () => {
    const cluster = booted({ shards: 16, headnode: { rebalanceDelayMs: 1_000 } });
    const clients = cluster.work(2);
    cluster.add('datanode-4');
    const held = (): number =>
      [...cluster.views.values()].filter(({ members }) => members.includes('datanode-4')).length;
    const led = (node: string): number => [...cluster.views.values()].filter(({ primary }) => primary === node).length;
    const isBalanced = (): boolean =>
      cluster.isWhole && held() >= 8 && cluster.names.every((node) => led(node) >= 3 && led(node) <= 5);
    for (let spentMs = 0; !isBalanced(); spentMs += 50) {
      cluster.run(50);
      expect(spentMs).toBeLessThan(60_000);
      for (const { members } of cluster.views.values()) expect(members.length).toBeGreaterThanOrEqual(3);
    }
    const views = ofType(cluster, 'view-changed').length;
    cluster.run(10_000);
    // The cluster then converges and stays stable.
    expect(ofType(cluster, 'view-changed').length).toBeLessThanOrEqual(views + 2);
    clients.stop();
    expect(checkRegisterHistory(clients.history).map(({ result }) => result)).not.toContain('violation');
  });
});

describe('scrub', () => {
  const damage = (cluster: StoreCluster, node: string, key: string): void => {
    const records = cluster.datanodes.get(node)?.shards.get(shardOf(key, SHARDS))?.records;
    const entry = records?.get(key);
    if (records === undefined || entry === undefined) throw new Error(`${node} has no ${key}`);
    // Simulated nodes share the buffers of messages, so corrupt a copy.
    const own = encodeWrite(entry);
    own.value[0] = (own.value[0] ?? 0) ^ 1;
    records.set(key, own);
  };
  const viewOf = (cluster: StoreCluster, key: string) => {
    const view = cluster.views.get(shardOf(key, SHARDS));
    if (!view?.primary) throw new Error('no view');
    return { primary: view.primary, secondaries: view.members.filter((node) => node !== view.primary) };
  };

  test('a corrupt value on a follower is detected, reported and restored from a good replica', () => {
    const cluster = booted({ datanode: { scrubIntervalMs: 1_000 } });
    fill(cluster);
    const [node = ''] = viewOf(cluster, 'key-7').secondaries;
    damage(cluster, node, 'key-7');
    cluster.runUntil(() => ofType(cluster, 'corruption-found').length > 0, 5_000);
    expect(ofType(cluster, 'corruption-found')).toMatchObject([
      { node, key: 'key-7', place: 'memory', remedy: 'copied-again' },
    ]);
    cluster.run(200);
    cluster.runUntil(() => cluster.isWhole, 20_000);
    const copy = cluster.datanodes.get(node)?.shards.get(shardOf('key-7', SHARDS))?.records.get('key-7');
    expect(text.decode(copy?.value)).toBe('value of key-7');
    expectAll(cluster);
  });

  test('a corrupt value on the primary is never served: a new primary returns the good one', () => {
    const cluster = booted();
    fill(cluster);
    const { primary } = viewOf(cluster, 'key-7');
    damage(cluster, primary, 'key-7');
    expect(get(cluster, 'key-7')).toBe('value of key-7');
    expect(ofType(cluster, 'corruption-found')).toMatchObject([
      { node: primary, key: 'key-7', remedy: 'copied-again' },
    ]);
    expect(viewOf(cluster, 'key-7').primary).not.toBe(primary);
  });

  test('a corrupt value on the last replica is withheld with record-corrupt', () => {
    const cluster = booted();
    fill(cluster);
    const { primary, secondaries } = viewOf(cluster, 'key-7');
    for (const node of secondaries) cluster.crash(node, { told: true });
    cluster.runUntil(() => cluster.views.get(shardOf('key-7', SHARDS))?.members.length === 1, 5_000);
    damage(cluster, primary, 'key-7');
    const response = cluster.requestPrimary('key-7', (shard, epoch) => ({ t: 'get', shard, epoch, key: 'key-7' }));
    expect(response).toMatchObject({ t: 'refused', code: 'record-corrupt' });
    cluster.run(100);
    expect(ofType(cluster, 'corruption-found')).toMatchObject([{ node: primary, remedy: 'withheld' }]);
  });

  test('a diverged replica is replaced even if all its checksums are valid', () => {
    const cluster = booted({ datanode: { scrubIntervalMs: 1_000 } });
    fill(cluster);
    const [node = ''] = viewOf(cluster, 'key-7').secondaries;
    const shard = cluster.datanodes.get(node)?.shards.get(shardOf('key-7', SHARDS));
    shard?.records.delete('key-7');
    cluster.runUntil(() => ofType(cluster, 'corruption-found').length > 0, 5_000);
    expect(ofType(cluster, 'corruption-found')).toMatchObject([{ node, place: 'replica', remedy: 'copied-again' }]);
    cluster.run(200);
    cluster.runUntil(() => cluster.isWhole, 20_000);
    expect(cluster.datanodes.get(node)?.shards.get(shardOf('key-7', SHARDS))?.records.has('key-7')).toBe(true);
  });

  test('reports no corruption on healthy replicas during writes', () => {
    const cluster = booted({ datanode: { scrubIntervalMs: 200 } });
    const clients = cluster.work(4);
    const passes = new Set<string>();
    for (let second = 0; second < 12; second++) {
      cluster.run(1_000);
      for (const [node, { scrub }] of cluster.datanodes) passes.add(`${node} ${scrub.startedMs}`);
    }
    clients.stop();
    expect(ofType(cluster, 'corruption-found')).toEqual([]);
    expect(passes.size).toBe(12 * 3);
  });
});

describe('a headnode that lost its disk', () => {
  const loseHeadnode = (cluster: StoreCluster): void => {
    cluster.crash('headnode', { wipe: true });
    cluster.events.length = 0;
    cluster.run(500);
    cluster.start('headnode');
  };

  test('rebuilds the views with no data loss once all datanodes report', () => {
    const cluster = booted({ datanodes: 4 });
    fill(cluster);
    loseHeadnode(cluster);
    cluster.runUntil(() => ofType(cluster, 'views-rebuilt').length > 0, 5_000);
    expect(ofType(cluster, 'views-rebuilt')).toEqual([
      { type: 'views-rebuilt', by: 'block-reports', shards: SHARDS, doubtful: [], lost: [] },
    ]);
    expectAll(cluster);
    expect(put(cluster, 'after', 'x').t).toBe('done');
  });

  test('creates no views on empty nodes while the nodes with the data are paused', () => {
    const cluster = booted({ datanodes: 6, shards: 1 });
    put(cluster, 'key', 'value');
    const holders = cluster.views.get(0)?.members ?? [];
    for (const node of holders) cluster.world.node(node).pause();
    loseHeadnode(cluster);
    cluster.run(10_000);
    expect(cluster.headnode?.views.size).toBe(0);
    for (const node of holders) cluster.world.node(node).resume();
    cluster.runUntil(() => ofType(cluster, 'views-rebuilt').length > 0, 20_000);
    expect(get(cluster, 'key')).toBe('value');
  });

  test('names a member that has not reported, and waits for it', () => {
    const cluster = booted();
    fill(cluster);
    cluster.crash('datanode-2');
    loseHeadnode(cluster);
    cluster.run(10_000);
    expect(cluster.headnode?.views.size).toBe(0);
    expect(ofType(cluster, 'views-lost').at(-1)?.waitingFor).toEqual(['datanode-2']);
    cluster.start('datanode-2');
    cluster.runUntil(() => ofType(cluster, 'views-rebuilt').length > 0, 5_000);
    expectAll(cluster);
  });

  test('proceeds without a missing member on unsafe recovery, and emits an event', () => {
    const cluster = booted();
    fill(cluster);
    cluster.crash('datanode-2');
    loseHeadnode(cluster);
    cluster.run(2_000);
    cluster.command({ kind: 'unsafe-recovery', isEmptying: false });
    cluster.run(100);
    expect(ofType(cluster, 'views-rebuilt')).toMatchObject([
      { by: 'unsafe-recovery', doubtful: [0, 1, 2, 3], lost: [] },
    ]);
    expectAll(cluster);
    expect(put(cluster, 'after', 'x').t).toBe('done');
  });

  test.each(Array.from({ length: 8 }, (_, at) => at + 1))(
    'stays linearizable after random crashes, seed %d',
    (seed) => {
      const cluster = booted({ seed, datanodes: 4 });
      const clients = cluster.work(4);
      for (let round = 0; round < 40; round++) {
        cluster.run(100);
        const node = cluster.names[cluster.world.random.integer(4)] ?? '';
        if (cluster.world.random.next() > 0.15) continue;
        if (!isUp(cluster, node)) cluster.start(node);
        else if (cluster.names.filter((name) => isUp(cluster, name)).length > 2) cluster.crash(node, { told: true });
      }
      loseHeadnode(cluster);
      for (const node of cluster.names) cluster.start(node);
      cluster.runUntil(() => ofType(cluster, 'views-rebuilt').length > 0, 10_000);
      cluster.run(3_000);
      clients.stop();
      expect(ofType(cluster, 'views-rebuilt')).toMatchObject([{ by: 'block-reports' }]);
      expect(checkRegisterHistory(clients.history)[0]?.result).toBe('linearizable');
    },
  );

  test('a shard with no surviving replica stays unavailable until the operator recreates it', () => {
    const cluster = booted();
    fill(cluster);
    for (const node of cluster.names) cluster.crash(node, { wipe: true });
    cluster.run(200);
    for (const node of cluster.names) cluster.start(node);
    cluster.run(5_000);
    expect([...cluster.views.values()].every(({ members }) => members.length === 0)).toBe(true);
    cluster.command({ kind: 'unsafe-recovery', isEmptying: true });
    cluster.runUntil(() => cluster.isWhole, 5_000);
    expect(get(cluster, 'key-1')).toBeNull();
  });
});

describe('eventual mode', () => {
  const eventual = { mode: 'eventual' } as const;

  test('one replica acknowledges a write while another serves the old value: not linearizable', () => {
    const cluster = booted({ shards: 1, datanode: eventual });
    const history: RegisterOperation[] = [];
    const noted = (input: () => RegisterInput): void => {
      const callMs = cluster.world.nowMs;
      const known = input();
      history.push({ key: 'k', callMs, returnMs: cluster.world.nowMs, input: known });
      cluster.run(1);
    };
    noted(() => {
      put(cluster, 'k', 'old');
      return { kind: 'put', value: 'old', outcome: 'ok' };
    });
    cluster.run(2_000);
    const view = cluster.views.get(0);
    const secondary = view?.members.find((node) => node !== view.primary) ?? '';
    cluster.cut(view?.primary ?? '', secondary);
    noted(() => {
      expect(put(cluster, 'k', 'new')).toMatchObject({ t: 'done', replicas: [view?.primary] });
      return { kind: 'put', value: 'new', outcome: 'ok' };
    });
    noted(() => {
      let seen: string | null = null;
      cluster.request(secondary, { t: 'get', shard: 0, epoch: view?.epoch ?? 0, key: 'k' }, (response) => {
        if (response.t === 'value') seen = text.decode(response.entry.value);
      });
      cluster.run(300);
      expect(seen).toBe('old');
      return { kind: 'get', outcome: 'ok', value: seen };
    });
    expect(checkRegisterHistory(history).map(({ result }) => result)).toEqual(['violation']);
  });

  test('an acknowledged write can be lost with the only replica that had it', () => {
    const cluster = booted({ shards: 1, datanode: eventual });
    put(cluster, 'k', 'old');
    cluster.run(2_000);
    const { primary = '', members = [] } = cluster.views.get(0) ?? {};
    for (const node of members) if (node !== primary) cluster.cut(primary ?? '', node);
    expect(put(cluster, 'k', 'new').t).toBe('done');
    cluster.crash(primary ?? '', { told: true });
    for (const node of members) cluster.cut(primary ?? '', node, false);
    cluster.runUntil(() => cluster.views.get(0)?.primary !== primary, 5_000);
    cluster.run(1_000);
    expect(get(cluster, 'k')).toBe('old');
  });

  test('the same partition causes no stale read or early acknowledgement in linearizable mode', () => {
    const cluster = booted({ shards: 1 });
    put(cluster, 'k', 'old');
    cluster.run(2_000);
    const view = cluster.views.get(0);
    const secondary = view?.members.find((node) => node !== view.primary) ?? '';
    cluster.cut(view?.primary ?? '', secondary);
    let responses = 0;
    cluster.request(view?.primary ?? '', putOf('k', 'new')(0, view?.epoch ?? 0), () => (responses += 1));
    cluster.request(secondary, { t: 'get', shard: 0, epoch: view?.epoch ?? 0, key: 'k' }, (response) => {
      expect(response.t).toBe('elsewhere');
    });
    cluster.run(500);
    expect(responses).toBe(0);
  });
});
