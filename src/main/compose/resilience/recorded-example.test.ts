/** The example's missing timeout. Recorded with `orrery resilience examples/tickets --faults hung --save`. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { adviceFor } from '#core/compose/resilience/advice/settings.ts';
import { edgeText } from '#core/compose/resilience/edge.ts';
import { weaknessesOf } from '#core/compose/resilience/result/report.ts';
import { reportOf } from './recordings.testing.ts';

test('only api lacks a timeout, and the advice is shorter than the two seconds of its caller', () => {
  const report = reportOf('examples/tickets-hung');
  expect(Object.fromEntries(report.rows.map((row) => [edgeText(row), row.cells[0]?.state]))).toEqual({
    'visitors → web': 'fine',
    'web → api': 'broken',
    'api → seats': 'weak',
  });
  expect(weaknessesOf(report).map((weakness) => [weakness.kind, adviceFor(report, weakness)])).toMatchObject([
    // Real time: none is used; this is the text of the advice.
    ['no-timeout', [{ setting: 'signal: AbortSignal.timeout(1000)' }]],
  ]);
});

test('the example still makes the recorded call', () => {
  expect(readFileSync('examples/tickets/api.mjs', 'utf8')).toMatch(/fetch\(`http:\/\/seats:\S+`, \{ method \}\)/);
});
