import fc from 'fast-check';
import { expect, test } from 'vitest';
import { foldRuns } from './fold.ts';

type Write = { atMs: number; client: string; outcome: string };

const fold = (writes: readonly Write[], boundariesMs: number[] = [], toleranceMs = 0) =>
  foldRuns(writes, {
    atMs: ({ atMs }) => atMs,
    streamOf: ({ client }) => client,
    keyOf: ({ outcome }) => outcome,
    boundariesMs,
    toleranceMs,
  });

/** One write per character, a millisecond apart. */
const writesOf = (client: string, outcomes: string): Write[] =>
  outcomes.split('').map((outcome, atMs) => ({ atMs, client, outcome }));
const summary = (runs: ReturnType<typeof fold>): string[] =>
  runs.map((run) => `${run[0].client} ${run[0].outcome}×${run.length}`);

test('clients that interleave do not end each other’s runs', () => {
  expect(summary(fold([...writesOf('a', 'ooxxo'), ...writesOf('b', 'ooooo')]))).toEqual([
    'a o×2',
    'b o×5',
    'a x×2',
    'a o×1',
  ]);
});

test('a run that ends just after a boundary is not split, but a longer one is', () => {
  expect(summary(fold([...writesOf('a', 'ooooxxxx'), ...writesOf('b', 'oooooooo')], [3], 2))).toEqual([
    'a o×4',
    'b o×3',
    'b o×5',
    'a x×4',
  ]);
});

test('outcomes that keep alternating are grouped', () => {
  expect(summary(fold(writesOf('a', 'ox'.repeat(500))))).toEqual(['a o×500', 'a x×500']);
});

test('every write is in one run of equal writes, and no run crosses a boundary', () => {
  const write = fc.record({
    atMs: fc.nat(100),
    client: fc.constantFrom('a', 'b'),
    outcome: fc.constantFrom('o', 'x', '?'),
  });
  fc.assert(
    fc.property(fc.array(write, { maxLength: 80 }), fc.array(fc.nat(100), { maxLength: 4 }), (writes, boundaries) => {
      const runs = fold(writes, boundaries);
      expect(runs.flat()).toHaveLength(writes.length);
      expect(new Set(runs.flat()).size).toBe(writes.length);
      for (const run of runs) {
        const kinds = run.map(({ client, outcome, atMs }) =>
          [client, outcome, boundaries.map((one) => one <= atMs)].join(),
        );
        expect(new Set(kinds).size).toBe(1);
      }
    }),
  );
});
