import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { hasRun, resultSentence } from './lesson-result.ts';
import { readScenario } from './read-scenario.ts';
import type { CheckResult } from './scenario-result.ts';

const detection = (value: number | null): CheckResult => ({
  expected: { kind: 'figure', figure: 'detection', limit: { side: 'under', value: 1 }, during: null },
  verdict: 'pass',
  found: value === null ? null : { value, low: null, high: null },
  reason: null,
});
const waited: CheckResult = {
  expected: { kind: 'step', number: 1, action: { kind: 'note' } },
  verdict: 'pass',
  found: { value: 5, low: null, high: null },
  reason: null,
};
const describe = ({ found }: CheckResult) => `${found?.value} ms`;

test('numbered placeholders follow the order of the expectations', () => {
  const template = 'One heartbeat: {1}. Five: {2}.';
  expect(resultSentence(template, [waited, detection(1_800), detection(600)], describe)).toBe(
    'One heartbeat: 1800 ms. Five: 600 ms.',
  );
  expect(resultSentence(template, [detection(1_800), detection(null)], describe)).toBeNull();
  expect(resultSentence(template, [detection(1_800)], describe)).toBeNull();
});

test('named placeholders do not depend on the order of the expectations', () => {
  const errors = { ...detection(7), expected: { ...detection(7).expected, figure: 'errors' } } as CheckResult;
  const judged = [errors, detection(1_800), detection(600)];
  expect(resultSentence('{detection}, {detection#2}, {errors}, {1}, {key}', judged, describe)).toBe(
    '1800 ms, 600 ms, 7 ms, 7 ms, {key}',
  );
  expect(resultSentence('{detection#3}', judged, describe)).toBeNull();
});

test('a scenario whose system failed to open has not run', () => {
  expect(hasRun({ judged: [detection(1)] })).toBe(true);
  expect(hasRun({ judged: [{ ...waited, expected: { kind: 'open' }, verdict: 'fail' }] })).toBe(false);
});

const folder = path.resolve(import.meta.dirname, '../../../../examples/scenarios');
test.each(readdirSync(folder))('%s has a result sentence in every language or in none', (file) => {
  const { lesson } = readScenario(readFileSync(path.join(folder, file), 'utf8'), file);
  expect(new Set([lesson?.en, lesson?.fr, lesson?.es].map((words) => words?.result === undefined)).size).toBe(1);
});

test('the counts of a guarantee fill {lost} and {acknowledged}, unless losses were not counted', () => {
  const sentence = (lost: number | null) => {
    const counts = { acknowledged: 9, lost, unknown: 0, violations: 1 };
    return resultSentence('{lost} of {acknowledged}', [{ ...waited, counts }], String);
  };
  expect([sentence(2), sentence(null)]).toEqual(['2 of 9', null]);
});
