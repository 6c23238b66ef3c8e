import { expect, test } from 'vitest';
import { Pace } from './pace.ts';

test('chunks grow by steps for quick inputs, and shrink at once for slow ones', () => {
  const pace = new Pace(0);
  const sizes = [1, 2, 3, 4, 5, 6].map((at) => {
    const size = pace.chunkSize(1e6, 2);
    pace.record({ sent: size, finished: size, tookMs: size / 1_000 }, at);
    return size;
  });
  expect(sizes).toEqual([1, 8, 64, 512, 4_096, 5_000]);
  expect(pace.chunkSize(40, 2)).toBe(10);
  pace.record({ sent: 5_000, finished: 1, tookMs: 2_000 }, 3_000);
  expect(pace.chunkSize(1e6, 2)).toBe(1);
});

test('the time left follows from the rate so far', () => {
  const pace = new Pace(1_000);
  expect(pace.leftMs(100)).toBeNull();
  pace.record({ sent: 10, finished: 10, tookMs: 500 }, 3_000);
  expect(pace.leftMs(90)).toBe(18_000);
});
