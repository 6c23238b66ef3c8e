import { expect, test } from 'vitest';
import { openLog } from '../kit/log/durable-log.ts';
import { MemoryDisk } from '../kit/log/memory-disk.testing.ts';
import { DatanodeRig } from './datanode.testing.ts';
import { Compaction, damageOf, guardLog } from './storage.ts';

const entry = new Uint8Array([1, 2, 3]);

test('a full disk is reported once, and the affected appends never settle', async () => {
  const disk = new MemoryDisk();
  const log = await openLog({ disk, folder: '/log' });
  const told: string[] = [];
  const guarded = guardLog(log, ({ code }) => told.push(code));
  expect(await guarded.append([entry])).toBe(1);
  disk.fail({ op: 'write', code: 'ENOSPC' });
  const settled: string[] = [];
  const first = guarded.append([entry]).finally(() => settled.push('first'));
  const second = guarded.append([entry]).finally(() => settled.push('second'));
  // Once the log has rejected a third append, it has also rejected the first two.
  await expect(log.append([entry])).rejects.toMatchObject({ code: 'disk-full' });
  await Promise.race([first, second, new Promise((resolve) => setImmediate(resolve))]);
  expect([told, settled]).toEqual([['disk-full'], []]);
});

test('other disk errors are propagated', async () => {
  const disk = new MemoryDisk();
  const guarded = guardLog(await openLog({ disk, folder: '/log' }), () => undefined);
  disk.fail({ op: 'sync', code: 'EIO' });
  await expect(guarded.append([entry])).rejects.toMatchObject({ code: 'log-corrupt' });
});

test('a damaged snapshot is replaced from memory, even if nothing was written since', async () => {
  const disk = new MemoryDisk();
  const bench = new DatanodeRig();
  bench.lead();
  bench.write('a', '1');
  const log = await openLog({ disk, folder: '/log' });
  await log.append(bench.log);
  const compaction = new Compaction(log, bench.state, 0);
  await compaction.run(bench.nowMs);
  const [name = ''] = await disk.list('/log');
  disk.corrupt(`/log/${name}`, 20);
  expect(await damageOf(log)).toContain('snapshot');
  await compaction.run(bench.nowMs);
  expect(await damageOf(log)).toBeNull();
});

test('a failed snapshot is retried after a backoff', async () => {
  const disk = new MemoryDisk();
  const { state } = new DatanodeRig();
  const compaction = new Compaction(await openLog({ disk, folder: '/log' }), state, 1e9);
  expect(compaction.isDue(false, 0)).toBe(true);
  disk.fail({ op: 'write', code: 'ENOSPC' });
  await expect(compaction.run(0)).rejects.toMatchObject({ code: 'disk-full' });
  expect([compaction.isDue(false, 1_000), compaction.isDue(false, 10_000)]).toEqual([false, true]);
});
