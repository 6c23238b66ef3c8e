/**
 * Replays the corpus, and compares it with each `expected.json`.
 * @module-tag slow
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { caseNames, HALVES, readCase, recordingOf, RECORDINGS, replayCase } from './cases.ts';
import { README, readmeWith, scoreTable } from './score-text.ts';
import { deviationsOf, scoreOf } from './score.ts';

const files = readdirSync(RECORDINGS);
const fileOf = (...half: Parameters<typeof recordingOf>): string => path.basename(recordingOf(...half));
const cases = caseNames().map(readCase);
const scores = cases
  .filter(({ name }) => HALVES.some((half) => files.includes(fileOf(name, half))))
  .map((one) => scoreOf(one, replayCase(one.name)));

test.each(scores.map((score) => [score.case.name, score] as const))('%s has its expected result', (_, score) => {
  expect(deviationsOf(score)).toEqual([]);
});

test('each recording is scored, and a case that cannot run has one', () => {
  const scored = scores.flatMap((score) => HALVES.map((half) => fileOf(score.case.name, half)));
  expect(files.filter((file) => !scored.includes(file))).toEqual([]);
  expect(cases.filter(({ name, args }) => args === undefined && !files.includes(fileOf(name, 'old')))).toEqual([]);
});

test('the README has the score that `npm run bench -- public-bugs --replay --table` writes', () => {
  const readme = readFileSync(README, 'utf8');
  expect(readme).toContain('| **Total** |');
  expect(readme).toBe(readmeWith(scoreTable(cases, scores)));
});
