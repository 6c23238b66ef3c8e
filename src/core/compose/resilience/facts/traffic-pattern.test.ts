import { expect, test } from 'vitest';
import { hasCalls, intervalOf, isIdle, isRare, nextRequestWithinMs, patternOf, type Flow } from './traffic-pattern.ts';
import { every } from './traffic.testing.ts';

const MINUTE = { startMs: 10_000, endMs: 70_000 };
const times = (stepMs: number, startMs = 10_000, endMs = 70_000): number[] =>
  every(stepMs, startMs, endMs, (atMs) => atMs);

test.each<[string, number[], number | null]>([
  ['frequent events have their longest recent gap', [60_000, 61_000, 64_500, 67_000, 69_900], 3_500],
  ['in any order', [69_900, 61_000, 67_000, 60_000, 64_500], 3_500],
  ['a gap of 4 s is still frequent, whatever came before', [10_000, 40_000, ...times(4_000, 60_000)], 4_000],
  [
    'an event at the start of the recent period counts',
    [60_000, 63_000, 66_000, 69_000, 63_500, 61_000, 68_000, 60_000],
    2_500,
  ],
  ['a late start does not count', times(500, 55_000), 500],
  ['the silence before the first recent event counts', times(500, 63_000), 3_000],
  ['so does that after the last', times(500, 10_000, 67_500), 3_000],
  ['rare events have their period', times(15_000), 15_000],
  ['the silence around them may be a quarter longer', [35_000, 55_000], 20_000],
  ['but no more', [35_001, 55_000], null],
  ['nor at the end', [20_000, 40_000], null],
  ['a burst has no period', [30_000, 30_100, 30_200], null],
  ['nor have frequent events that stopped', times(4_000, 10_000, 66_000).map((atMs) => atMs + 3_500), null],
  ['nor has one event', [40_000], null],
  ['nor has none', [], null],
])('%s', (_, timesMs, intervalMs) => {
  expect(intervalOf(timesMs, MINUTE)).toBe(intervalMs);
});

test('a short observation is not extended into the past', () => {
  expect(intervalOf(times(1_000, 10_000, 15_000), { startMs: 10_000, endMs: 15_000 })).toBe(1_000);
});

test('a check waits only for rare traffic, with a margin and a limit', () => {
  const patterns = [4_000, 4_004, 70_000, null].map((intervalMs) => ({ flows: [], intervalMs }));
  expect(patterns.map(isRare)).toEqual([false, true, true, true]);
  expect(patterns.map(nextRequestWithinMs)).toEqual([0, 5_005, 80_000, 80_000]);
});

const pattern = (flows: Partial<Record<Flow, number[]>>) =>
  patternOf(new Map(Object.entries(flows) as [Flow, number[]][]), MINUTE);

test('a pattern has all frequent flows, at the pace of the slowest', () => {
  expect(pattern({ sent: times(500), pushed: times(20_000), calls: times(2_000) })).toEqual({
    flows: ['calls', 'sent'],
    intervalMs: 2_000,
  });
});

test('without a frequent flow, it has the busiest', () => {
  expect(pattern({ calls: times(20_000), pushed: times(10_000), sent: [] })).toEqual({
    flows: ['pushed'],
    intervalMs: 10_000,
  });
  expect(pattern({})).toEqual({ flows: ['calls'], intervalMs: null });
});

test('a rare job is judged by its call, however many messages it sends with it', () => {
  expect(pattern({ calls: [30_010], sent: [30_000, 30_020] }).flows).toEqual(['calls']);
});

test('a connection without flows is idle', () => {
  const patterns = ([[], ['sent'], ['calls', 'sent']] satisfies Flow[][]).map((flows) => ({ flows, intervalMs: 1 }));
  expect([patterns.map(isIdle), patterns.map(hasCalls)]).toEqual([
    [true, false, false],
    [false, false, true],
  ]);
});
