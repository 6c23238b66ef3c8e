import { expect, test } from 'vitest';
import type { Violation } from '../guarantees/guarantee-result.ts';
import type { ScenarioEntry } from '../scenario/scenario-result.ts';
import type { JournalBody } from '../state/journal.ts';
import { sequenceInEnglish } from './texts.ts';
import { violationSequence } from './violation-sequence.ts';

const event = (atMs: number, body: JournalBody): ScenarioEntry => ({ kind: 'event', atMs, runMs: atMs - 1_000, body });

const write = { process: 'c1', call: 'SET k 1', answer: 'OK', startedAtMs: 2_100, endedAtMs: 2_110 };
const read = { process: 'c2', call: 'GET k', answer: 'nil', startedAtMs: 5_000, endedAtMs: 5_010 };
const violationOf = (operations: Violation['operations']): Violation => ({
  atMs: 5_010,
  key: 'k',
  sentence: 'Lost.',
  operations,
});

test('the operations are drawn with the fault and the election between them, and nothing later', () => {
  const spec = { kind: 'partition' as const, sideA: ['b', 'c'], sideB: ['a'], oneWay: false, forMs: 9_000 };
  const timeline = [
    event(2_000, { type: 'fault-asked', fault: 'f', spec, by: 'scenario', endsAtMs: 11_000 }),
    event(4_000, { type: 'store-leader-changed', store: 's', leader: 'b', previous: 'a' }),
    event(11_000, { type: 'fault-ended', fault: 'f', reason: 'expired' }),
  ];
  const violation = violationOf([
    { ...write, target: 'a' },
    { ...read, target: 'b' },
  ]);
  const { lanes, steps, spans, zeroMs } = violationSequence(
    'g',
    violation,
    { timeline, startedAtMs: 0 },
    sequenceInEnglish,
  );
  expect(zeroMs).toBe(1_000);
  expect(lanes.map(({ id }) => id)).toEqual(['c1', 'c2', 'a', 'b']);
  expect(steps.toSorted((a, b) => a.atMs - b.atMs)).toMatchObject([
    { lane: 'a', title: 'Partition: b, c cut off from a' },
    { from: 'c1', to: 'a', title: 'SET k 1' },
    { from: 'a', to: 'c1', style: 'success' },
    { lane: 'b', title: 'b became the leader' },
    { from: 'c2', to: 'b', title: 'GET k' },
    { from: 'b', to: 'c2', style: 'violation', title: 'nil', reason: 'Lost.' },
  ]);
  expect(spans).toContainEqual({ kind: 'fault', lanes: ['a'], fromMs: 2_000, toMs: null });
});

test('a request without a response has no return arrow, and an unrecorded target is not guessed', () => {
  const violation = violationOf([{ ...write, answer: null, endedAtMs: null }, read]);
  const { lanes, steps } = violationSequence('g', violation, { timeline: [], startedAtMs: 0 }, sequenceInEnglish);
  expect(lanes.map(({ title }) => title)).toEqual(['c1', 'c2', 'service']);
  expect(steps).toMatchObject([{ from: 'c1', style: 'unknown' }, { from: 'c2' }, { to: 'c2' }]);
});

test('a kill fault is drawn once, and a later kill of the same node is drawn too', () => {
  const timeline = [
    event(2_000, { type: 'fault-asked', fault: 'f', spec: { kind: 'kill', nodes: ['a'] }, by: 'user', endsAtMs: null }),
    event(2_010, { type: 'node-kill-asked', node: 'a', by: 'user' }),
    event(2_200, { type: 'fault-ended', fault: 'f', reason: 'done' }),
    event(4_000, { type: 'node-kill-asked', node: 'a', by: 'scenario' }),
  ];
  const { steps } = violationSequence('g', violationOf([write, read]), { timeline, startedAtMs: 0 }, sequenceInEnglish);
  expect(steps.filter(({ kind }) => kind === 'note').map(({ atMs }) => atMs)).toEqual([2_000, 4_000]);
});
