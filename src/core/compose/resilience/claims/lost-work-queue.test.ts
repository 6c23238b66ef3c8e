/** A restart of a queue that is the only place of an acknowledged write. */
import { expect, test } from 'vitest';
import { weaknessesOf } from '../result/report.ts';
import type { ProjectModel } from '../simulator/model.testing.ts';
import { simulate } from '../simulator/simulate.testing.ts';
import { signups } from '../simulator/slow-worker.testing.ts';

const findingsOf = (model: ProjectModel): string[] =>
  weaknessesOf(simulate(model, { faults: ['restarted'], only: ['api -> queue', 'worker -> queue'] }).report).map(
    ({ kind, remedy }) => `${kind} ${remedy.text}`,
  );

test('messages that the queue drops are lost work', () => {
  expect(findingsOf(signups({ queue: { forgets: true } }))).toEqual(['lost-work resilience.remedy.lost-work.queue']);
});

test('messages that their sender drops are a false success', () => {
  const model = signups();
  for (const step of model.services['api']?.routes?.['POST /'] ?? []) step.onError = 'ignore';
  expect(findingsOf(model)).toEqual([expect.stringMatching(/^false-success/)]);
});
