import { expect, test } from 'vitest';
import type { FaultEdge } from './fault-rules.ts';
import type { LinkSpec } from './kinds/link.ts';
import { evaluatePartition, evaluateLink, sampleEdges } from './evaluate-edges.ts';

const there: FaultEdge = { from: 'a', to: 'b', host: 'a' };
const back: FaultEdge = { from: 'b', to: 'a', host: 'a' };
const pings = (roundTripMs: number, arrived = 100) => ({ sent: 100, arrived, roundTripsMs: [roundTripMs] });
const link = (change: Partial<LinkSpec>): LinkSpec => ({
  kind: 'link',
  from: ['a'],
  to: ['b'],
  bothWays: true,
  delayMs: 0,
  jitterMs: 0,
  lossShare: 0,
  forMs: 1_000,
  ...change,
});
const judged = (spec: LinkSpec, edges: FaultEdge[], beforeMs: number, during: ReturnType<typeof pings>) =>
  evaluateLink(spec, edges, { before: new Map([['a→b', pings(beforeMs)]]), during: new Map([['a→b', during]]) });

test('samples many edges evenly, always with both directions', () => {
  const star = (workers: number): FaultEdge[] =>
    Array.from({ length: workers }, (_, at) => `worker-${at}`).flatMap((worker) => [
      { from: worker, to: 'master', host: 'master' },
      { from: 'master', to: worker, host: 'master' },
    ]);
  expect(sampleEdges(star(12))).toEqual(star(12));
  for (const workers of [13, 48, 500]) {
    const chosen = sampleEdges(star(workers));
    expect(chosen).toHaveLength(24);
    expect(chosen.filter(({ to }) => to === 'master')).toHaveLength(12);
    expect(chosen.at(-1)).toMatchObject({ from: 'master', to: `worker-${Math.ceil((11 * workers) / 12)}` });
  }
});

test('a two-way delay is confirmed if the round trip grows by at least twice the delay', () => {
  const [enough] = judged(link({ delayMs: 100 }), [there, back], 1, pings(203));
  expect(enough).toEqual({ subject: 'a→b', quantity: 'added-ms', asked: 200, found: 202, ok: true });
  const [short] = judged(link({ delayMs: 100 }), [there, back], 1, pings(150));
  expect(short?.ok).toBe(false);
  expect(judged(link({ delayMs: 100, jitterMs: 30 }), [there], 1, pings(75))[0]).toMatchObject({
    asked: 100,
    ok: true,
  });
});

test('a loss ratio is evaluated with a tolerance for sampling error', () => {
  const share = (arrived: number) => judged(link({ lossShare: 0.1 }), [there], 1, pings(1, arrived))[0];
  expect(share(88)).toMatchObject({ quantity: 'loss', asked: 0.1, ok: true, of: 100 });
  expect(share(70)?.ok).toBe(false);
  expect(judged(link({ lossShare: 1 }), [there], 1, pings(1, 1))[0]?.ok).toBe(false);
  expect(judged(link({ lossShare: 1 }), [there], 1, pings(1, 0))[0]?.ok).toBe(true);
});

test('duplication is measured from surplus packets; combined with loss, each assumes that the other is as requested', () => {
  const both = link({ lossShare: 0.5, duplicationShare: 0.2 });
  expect(judged(link({ duplicationShare: 0.2 }), [there], 1, pings(1, 118))).toMatchObject([
    { quantity: 'duplication', asked: 0.2, ok: true },
  ]);
  expect(judged(both, [there], 1, pings(1, 60)).map(({ found }) => found?.toFixed(2))).toEqual(['0.50', '0.20']);
  expect(judged(link({ duplicationShare: 0.2 }), [there], 1, pings(1, 100))[0]?.ok).toBe(false);
});

test('a one-way cut is confirmed if nothing passes it and the reverse direction still works', () => {
  const [cut, open] = evaluatePartition(
    [there],
    [back],
    new Map([
      ['a→b', pings(1, 0)],
      ['b→a', pings(1, 9)],
    ]),
  );
  expect(cut).toMatchObject({ asked: 0, found: 0, ok: true });
  expect(open).toMatchObject({ asked: 100, found: 9, ok: true });
  expect(evaluatePartition([there], [], new Map([['a→b', pings(1, 1)]]))[0]?.ok).toBe(false);
});

test('an edge without measurements is not evaluated', () => {
  expect(evaluatePartition([there], [], new Map())[0]).toMatchObject({ found: null, ok: null });
  expect(evaluateLink(link({ delayMs: 5 }), [there], { before: new Map(), during: new Map() })[0]?.ok).toBeNull();
});

test('jitter as large as the delay does not confirm a delay that is absent', () => {
  const okWith = (roundTripMs: number) => judged(link({ delayMs: 100, jitterMs: 100 }), [there], 1, pings(roundTripMs));
  expect([okWith(1)[0]?.ok, okWith(90)[0]?.ok]).toEqual([null, true]);
});
