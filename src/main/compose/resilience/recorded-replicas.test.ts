import { expect, test } from 'vitest';
import { Assessment } from '#core/compose/resilience/result/assessment.ts';
import { suspectsFor } from '#core/compose/resilience/runner/one-replica.ts';
import type { Run } from '#core/compose/resilience/runner/run.ts';
import { eventsOf } from './recordings.testing.ts';

test('a scheduler on two replicas is tried alone, also if a busy machine hides that its calls are background work', () => {
  const assessment = new Assessment();
  for (const event of eventsOf('learning/cron-replicas-busy')) assessment.add(event);
  const run = { assessment, timeline: assessment.timeline } as Run;
  expect(assessment.audit.writers.map((own) => suspectsFor(run, own)?.services)).toEqual([['api']]);
});
