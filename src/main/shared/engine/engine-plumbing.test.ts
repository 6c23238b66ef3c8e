/** Utilities shared by the engines: names, line splitting, serialization of calls, and queues. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkName, containerName, labelKeys, nodeLabels, nodeOfLabels } from './engine-names.ts';
import { EventQueue } from './event-queue.ts';
import { LineSplitter } from '#containers/shared/line-splitter.ts';
import { mergeByTime } from '../../cluster/process-engine/process-logs.ts';
import { Semaphore, KeyedMutex } from './concurrency.ts';

describe('names', () => {
  test.each(['', '-a', 'A', 'a/b', '../a', 'a'.repeat(50), 'a b'])('%j is not a valid name', (name) => {
    expect(() => checkName('node', name)).toThrow('is not a valid node name');
  });

  test('a node is read back from its labels', () => {
    const keys = labelKeys('dev.orrery');
    const node = { cluster: 'c', run: 'r', node: 'worker-1', role: 'worker' as const };
    expect(nodeOfLabels(keys, nodeLabels(keys, node))).toEqual(node);
    expect(nodeOfLabels(keys, { ...nodeLabels(keys, node), 'dev.orrery.role': 'spy' })).toBeNull();
    expect(nodeOfLabels(labelKeys('dev.other'), nodeLabels(keys, node))).toBeNull();
    expect(containerName(node)).toBe('orrery-c-worker-1');
  });
});

describe('lines', () => {
  test('are reassembled however the input is chunked', () => {
    const texts = fc.array(fc.string({ unit: 'grapheme' }).map((line) => line.replaceAll(/[\r\n]/g, '')));
    fc.assert(
      fc.property(texts, fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1 }), (lines, sizes) => {
        const bytes = Buffer.from(lines.map((line) => `${line}\r\n`).join('') + 'rest');
        const splitter = new LineSplitter();
        const read: string[] = [];
        for (let at = 0, turn = 0; at < bytes.length; turn++) {
          const size = sizes[turn % sizes.length] ?? 1;
          read.push(...splitter.push(bytes.subarray(at, at + size)));
          at += size;
        }
        expect(read).toEqual(lines);
        expect([splitter.end(), splitter.end()]).toEqual([['rest'], []]);
      }),
    );
  });

  test('are split if unterminated, so that memory is bounded', () => {
    const splitter = new LineSplitter();
    expect(splitter.push(Buffer.alloc(65 * 1024, 'x'))).toHaveLength(1);
    expect(splitter.end()).toEqual([]);
  });

  test('of two streams are merged by time; a line without a timestamp follows its predecessor', () => {
    const line = (atMs: number | null, text: string) => ({ atMs, stream: 'stdout' as const, text });
    const merged = mergeByTime([[line(1, 'a'), line(5, 'd')], [line(2, 'b'), line(null, 'c')], [line(null, 'e')]]);
    expect(merged.map(({ text }) => text).join('')).toBe('abcde');
  });
});

describe('concurrency limits', () => {
  test('a keyed mutex serializes calls with the same key, even after a failure', async () => {
    const turns = new KeyedMutex();
    const order: string[] = [];
    const first = turns.run('a', async () => {
      await Promise.resolve();
      order.push('first');
      throw new Error('refused');
    });
    const second = turns.run('a', () => Promise.resolve(order.push('second')));
    const other = turns.run('b', () => Promise.resolve(order.push('other')));
    await expect(first).rejects.toThrow('refused');
    await Promise.all([second, other]);
    expect(order.indexOf('first')).toBeLessThan(order.indexOf('second'));
  });

  test('a semaphore limits concurrent calls', async () => {
    const gate = new Semaphore(2);
    let inside = 0;
    let most = 0;
    const work = async () => {
      inside += 1;
      most = Math.max(most, inside);
      await Promise.resolve();
      inside -= 1;
    };
    await Promise.all(Array.from({ length: 9 }, () => gate.run(work)));
    expect(most).toBe(2);
    expect(inside).toBe(0);
  });
});

describe('an event listener', () => {
  test('receives queued events before the queue ends', async () => {
    const queue = new EventQueue<number>();
    queue.push(1);
    const reader = queue.read(new AbortController().signal);
    expect(await reader.next()).toMatchObject({ value: 1 });
    const next = reader.next();
    queue.end();
    expect(await next).toMatchObject({ done: true });
  });

  test('that never reads is disconnected', async () => {
    const queue = new EventQueue<number>();
    for (let item = 0; item <= 10_000; item++) queue.push(item);
    const read = async () => {
      let last = -1;
      for await (const item of queue.read(new AbortController().signal)) last = item;
      return last;
    };
    await expect(read()).rejects.toMatchObject({ code: 'engine-unavailable' });
  });
});
