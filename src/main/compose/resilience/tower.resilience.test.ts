/** Callers that are slow to follow a service to its new address, and one that never does. */
import { expect, onTestFinished, test } from 'vitest';
import { openWeakProject, RUN_LIMIT_MS, statesOf, weakSpots } from './weak-project.testing.ts';

test(
  'a cached DNS name and a reconnecting stream survive a restart; datagrams to the old address do not',
  { timeout: RUN_LIMIT_MS },
  async () => {
    const tower = await openWeakProject('tower');
    onTestFinished(() => tower.close(), RUN_LIMIT_MS);
    const report = await tower.report([], ['restarted']);
    expect(weakSpots(report)).toEqual({ beacon: ['no-recovery'] });
    expect([statesOf(report, 'planner'), statesOf(report, 'screen')]).toEqual([
      { restarted: 'fine' },
      { restarted: 'fine' },
    ]);
    expect(report).toMatchObject({ untested: [], leftWorking: true });
    expect(report.notes.map(({ text }) => text)).not.toContain('resilience.note.moved');
  },
);
