/** Negative control for "the project works again after a run". */
import { expect, onTestFinished, test } from 'vitest';
import { outcomeOf } from '#core/compose/resilience/baseline/outcome.ts';
import { reportJson } from '#core/compose/resilience/formats/report-json.ts';
import { openWeakProject, RUN_LIMIT_MS } from './weak-project.testing.ts';

test('a run that cannot restore the project reports that and fails', { timeout: RUN_LIMIT_MS }, async () => {
  const mill = await openWeakProject('mill');
  onTestFinished(() => mill.close(), RUN_LIMIT_MS);
  const report = await mill.report([], ['restarted']);
  expect(reportJson(report).notes).toContainEqual(expect.stringMatching(/could not restore it: miller → silo:8000$/));
  expect([report.leftWorking, outcomeOf(report, null)]).toEqual([false, 'failed']);
});
