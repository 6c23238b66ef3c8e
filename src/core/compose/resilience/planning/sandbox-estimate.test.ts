import { expect, test } from 'vitest';
import { checkCountOf, fittingCopies, worthwhileCopies } from './sandbox-estimate.ts';

const GIB = 2 ** 30;

test.each([
  ['a short run', 5, 5_000, 1],
  ['a usual run', 14, 20_000, 3],
  ['a long run', 150, 20_000, 4],
  ['a smoke test that takes longer than it would save', 14, 100_000, 1],
])('the copies for %s', (_, writes, setupMs, count) => {
  expect(worthwhileCopies(checkCountOf(writes, ['cut', 'twice', 'pair', 'hung']), setupMs)).toBe(count);
});

test('cores and memory each limit the copies', () => {
  const fitting = (cpus: number, freeGib: number) => fittingCopies({ cpus, freeBytes: freeGib * GIB, copyBytes: GIB });
  expect([1, 2, 4, 7].map((cpus) => fitting(cpus, 64))).toEqual([1, 1, 2, 3]);
  expect([5, 2, -1].map((freeGib) => fitting(16, freeGib))).toEqual([3, 1, 1]);
});
