/** When memory or disk space runs out, writes that grow records are rejected and deletes still succeed. */
import { expect, test } from 'vitest';
import { openLog } from '../kit/log/durable-log.ts';
import { MemoryDisk } from '../kit/log/memory-disk.testing.ts';
import { DatanodeRig, ME, OTHERS, view } from './datanode.testing.ts';
import { Compaction } from './storage.ts';

const text = 'x'.repeat(10_000);

function full(memoryBytesMax = 100_000): DatanodeRig {
  const bench = new DatanodeRig();
  bench.state.settings.memoryBytesMax = memoryBytesMax;
  bench.lead();
  for (let at = 0; at < 20; at++) bench.write(`key ${at}`, text);
  bench.dispatch({ kind: 'tick' });
  return bench;
}

function remove(bench: DatanodeRig, key: string): unknown {
  const token = bench.request({ t: 'delete', shard: 0, epoch: 1, key, opId: '' });
  bench.sync();
  for (const node of OTHERS) bench.ack(node, bench.shard.last);
  return bench.responses.get(token);
}

test('with full memory, only writes that grow a record are rejected, and deletes free memory', () => {
  const bench = full();
  expect(bench.shard.liveRecords).toBeLessThan(11);
  expect(bench.write('new', '1')).toMatchObject({ t: 'refused', code: 'store-full', details: { node: ME } });
  expect(bench.write('key 1', `${text}!`)).toMatchObject({ code: 'store-full' });
  expect(bench.write('key 1', 'shorter')).toMatchObject({ t: 'done' });
  expect(remove(bench, 'key 2')).toMatchObject({ t: 'done' });
  bench.dispatch({ kind: 'tick' });
  expect(bench.write('new', '1')).toMatchObject({ t: 'done' });
});

test('overwrites use bounded memory while a follower does not acknowledge', () => {
  const bench = full();
  const { memory, settings } = bench.state;
  const responses = Array.from({ length: 50 }, () => bench.responses.get(bench.put('key 1', text)));
  expect(memory.usedBytes).toBeLessThan(1.5 * settings.memoryBytesMax);
  expect(responses.at(-1)).toMatchObject({ t: 'refused', code: 'store-full' });
  bench.sync();
  for (const node of OTHERS) bench.ack(node, bench.shard.last);
  bench.dispatch({ kind: 'tick' });
  expect(bench.write('key 1', text)).toMatchObject({ t: 'done' });
});

test('a follower reports full memory, and its primary rejects growth until the report is cleared or expires', () => {
  const follower = full();
  follower.dispatch({ kind: 'views', views: [view(2, [ME, ...OTHERS], 'datanode-2')] });
  follower.sent = [];
  follower.nowMs += 1_000;
  follower.dispatch({ kind: 'tick' });
  expect(follower.sent).toContainEqual({ kind: 'send', to: 'datanode-2', message: { t: 'memory', isFull: true } });

  const primary = new DatanodeRig();
  primary.lead();
  primary.from('datanode-3', { t: 'memory', isFull: true });
  expect(primary.write('a', '1')).toMatchObject({ code: 'store-full', details: { node: 'datanode-3' } });
  primary.from('datanode-3', { t: 'memory', isFull: false });
  expect(primary.write('a', '1')).toMatchObject({ t: 'done' });
  primary.from('datanode-3', { t: 'memory', isFull: true });
  primary.nowMs += 10_000;
  expect(primary.write('b', '1')).toMatchObject({ t: 'done' });
});

test('memory full of tombstones and deduplication entries is freed when they expire', () => {
  const bench = new DatanodeRig();
  bench.state.settings.memoryBytesMax = 100_000;
  bench.lead();
  for (let at = 0; at < 200; at++) {
    bench.write(`key ${at}`, '', { opId: `named ${at}` });
    remove(bench, `key ${at}`);
    bench.dispatch({ kind: 'tick' });
  }
  expect(bench.shard.liveRecords).toBe(0);
  expect(bench.write('new', '1')).toMatchObject({ code: 'store-full' });
  bench.nowMs += 601_000;
  bench.dispatch({ kind: 'tick' });
  bench.dispatch({ kind: 'tick' });
  expect(bench.write('new', '1')).toMatchObject({ t: 'done' });
});

test('records can still be deleted when disk space is low', () => {
  const bench = new DatanodeRig();
  bench.lead();
  bench.write('a', '1');
  bench.dispatch({ kind: 'disk', state: 'low' });
  expect(bench.write('a', '2')).toMatchObject({ code: 'disk-full' });
  expect(remove(bench, 'a')).toMatchObject({ t: 'done' });
});

test('small records that pin large shared buffers are compacted', () => {
  const bench = new DatanodeRig();
  bench.lead();
  for (let at = 0; at < 200; at++) bench.write(at % 20 === 0 ? `kept ${at}` : 'hot', 'v'.repeat(300));
  const buffers = (): number => new Set([...bench.shard.records.values()].map(({ bytes }) => bytes.buffer)).size;
  expect(buffers()).toBeGreaterThan(8);
  for (let pass = 0; pass < 2; pass++) {
    bench.nowMs += 60_000;
    bench.dispatch({ kind: 'tick' });
  }
  expect(buffers()).toBeLessThan(3);
});

test('overwriting one record repeatedly never fills the disk', async () => {
  const bench = new DatanodeRig();
  bench.lead();
  const disk = new MemoryDisk();
  const log = await openLog({ disk, folder: '/records', segmentBytesMax: 100_000 });
  const compaction = new Compaction(log, bench.state, 0);
  const sizes: number[] = [];
  for (let round = 0; round < 200; round++) {
    bench.write('hot', text);
    const bytes = bench.log.splice(0);
    for (const entry of bytes) compaction.logBytes += entry.length;
    await log.append(bytes);
    if (compaction.isDue(true, bench.nowMs)) await compaction.run(bench.nowMs);
    const files = await disk.list('/records');
    const lengths = await Promise.all(files.map(async (name) => (await disk.read(`/records/${name}`)).length));
    sizes.push(lengths.reduce((sum, length) => sum + length, 0));
  }
  expect(Math.max(...sizes)).toBeLessThan(500_000);
});

test('the log kept for a stalled transfer is bounded, and the next learn command restarts the transfer', () => {
  const bench = new DatanodeRig();
  bench.state.settings.pendingBytesMax = 50_000;
  bench.lead();
  const order = { kind: 'learn', shard: 0, epoch: 1, node: 'datanode-4', store: 'disk-4' } as const;
  bench.dispatch(order);
  for (let round = 0; round < 50; round++) {
    bench.write('hot', text);
    bench.dispatch({ kind: 'tick' });
    expect(bench.shard.logBytes).toBeLessThan(70_000);
  }
  bench.sent = [];
  bench.dispatch(order);
  expect(bench.takeSent()).toEqual(['learn-begin datanode-4']);
});

test('unconfirmed reads do not pile up, and reads are served again once followers confirm', () => {
  const bench = new DatanodeRig();
  bench.lead();
  const tokens = Array.from({ length: 100 }, () => {
    bench.nowMs += 100;
    bench.dispatch({ kind: 'tick' });
    return bench.get('a');
  });
  const unanswered = tokens.filter((token) => !bench.responses.has(token));
  expect(unanswered.length).toBeLessThan(50);
  for (const response of bench.responses.values()) expect(response).toMatchObject({ t: 'elsewhere' });
  for (let round = 0; round < 3; round++) bench.confirm();
  expect(bench.responses.get(tokens.at(-1) ?? 0)).toEqual({ t: 'absent' });
});
