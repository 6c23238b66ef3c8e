/** What varies in an unchanged project must pass the gate, and the regression that resembles it must not. */
import { expect, test } from 'vitest';
import type { WeaknessKind } from '../weakness-kind.ts';
import type { CallerTiming } from '../facts/caller-timing.ts';
import { message } from '../message.ts';
import type { FaultName } from '../recording/events.ts';
import { baselineText, compareWithBaseline, readBaseline } from './baseline.ts';
import type { Cell } from '../claims/cell.ts';
import { cellOf, operation, reportOf } from '../result/example-report.testing.ts';
import type { ResilienceReport } from '../result/report.ts';
import { englishText } from '../texts/texts.ts';

const baselineOf = (report: ResilienceReport) => readBaseline(Buffer.from(baselineText(report)), 'base.json');
const worse = (before: ResilienceReport, now: Cell): string[] =>
  compareWithBaseline(baselineOf(before), reportOf(now)).worse.map(({ said }) => englishText(said));

const TIMING: CallerTiming = { requests: 5, givesUpAfterMs: null, longestWaitMs: 1, attempts: 1, pauseMs: 0, perS: 1 };
const weak = (fault: FaultName, kind: WeaknessKind, variant = ''): Cell =>
  cellOf(fault, { weaknesses: [{ kind, said: message(`resilience.weak.${kind}${variant}`) }] });
const recovers = (recoveredMs: number, longestPauseMs = 0): Cell =>
  cellOf('refused', { recoveredMs, patience: { ...TIMING, longestPauseMs } });

test('a recovery may take as long as the backoff of the baseline allows', () => {
  expect(worse(reportOf(recovers(100, 8_000)), recovers(15_000))).toEqual([]);
  expect(worse(reportOf(recovers(100, 200)), recovers(15_000, 8_000))).toEqual(['recovers after 15 s, before 100 ms']);
});

test('removing one timeout is worse, although another was already missing', () => {
  const waits = (longestWaitMs: number) => ({ ...weak('hung', 'no-timeout'), patience: { ...TIMING, longestWaitMs } });
  expect(worse(reportOf(waits(3_000)), waits(33_000))).toEqual(['a call waits 33 s, before at most 3.0 s']);
  expect(worse(reportOf(waits(33_000)), waits(52_000))).toEqual([]);
});

test('a read that fails now is worse, unless only a cache had served it', () => {
  const served = (change: { isCached?: true }) =>
    reportOf(cellOf('refused', { operations: [operation({ state: 'same', ...change })] }));
  expect(worse(served({}), cellOf('refused'))).toEqual(['requests now fail']);
  expect(worse(served({ isCached: true }), cellOf('refused'))).toEqual([]);
});

test('added latency allows for the calls that requests made after a restart', () => {
  const slowed = (calls: number): Cell =>
    cellOf('slow', { state: 'slower', operations: [operation({ state: 'slower', calls, duringMs: 5 + 200 * calls })] });
  const before = reportOf(slowed(2));
  const restarted = { ...before, rows: before.rows.map((row) => ({ ...row, callsAfterRestart: 7 })) };
  expect(worse(before, slowed(8))).toEqual(['slower by 1.6 s, before 400 ms']);
  expect(worse(restarted, slowed(8))).toEqual([]);
  expect(worse(restarted, slowed(15))).toEqual(['slower by 3.0 s, before 400 ms']);
});

const UNSEEN = cellOf('refused', { unseen: [{ kind: 'no-timeout', reason: message('resilience.said.few') }] });

test.each<[string, Cell[], WeaknessKind, boolean]>([
  ['a worse one hid', [weak('refused', 'caller-ends')], 'no-recovery', false],
  ['a milder one hid', [weak('refused', 'crashes')], 'no-recovery', true],
  ['another fault showed, and this one could not see', [weak('hung', 'no-timeout'), UNSEEN], 'no-timeout', false],
  ['no fault showed, and this one could not see', [cellOf('hung'), UNSEEN], 'no-timeout', true],
  ['another fault showed, and this one ruled out', [weak('cut', 'pool-leak'), cellOf('refused')], 'pool-leak', true],
])('a weak spot that %s', (_, before, kind, isNew) => {
  expect(worse(reportOf(...before), weak('refused', kind))).toEqual(isNew ? [`new weak spot: ${kind}`] : []);
});
