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
  expect([fitting(2, 64), fitting(16, 5), fitting(16, 2), fitting(16, -1)]).toEqual([2, 3, 1, 1]);
});
