import { expect, test } from 'vitest';
import { markLabels } from './plot.ts';

const labelsAt = (...seconds: number[]): string[] =>
  markLabels(
    seconds.map((second) => ({ second, colour: 'error', label: 'worker-1 was killed' })),
    868,
    { from: 0, to: 100 },
  ).map(({ anchor, text }) => `${anchor}: ${text}`);

test('a label goes to the side of its marker that has room', () => {
  expect(labelsAt(10, 98)).toEqual(['start: worker-1 was killed', 'end: worker-1 was killed']);
});

test('labels of close markers are shortened or left out, and never overlap', () => {
  expect(labelsAt(50, 51, 52, 62)).toEqual([
    'end: worker-1 was killed',
    'start: worker-1…',
    'start: worker-1 was killed',
  ]);
});

test('a label is never cut inside a word', () => {
  expect(labelsAt(1, 5, 9)).toEqual(['start: worker-1 was killed']);
});
