/**
 * Repairs that once were needless. `celery-bursts` is Celery's thread pool with late acknowledgements after a kill: under
 * a backlog it stores 32 jobs in MySQL, and then pauses for five seconds.
 */
import { expect, test } from 'vitest';
import { jobOf } from '#core/compose/resilience/planning/schedule.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { abnormalIn, restore } from '#core/compose/resilience/runner/repair.ts';
import { Run } from '#core/compose/resilience/runner/run.ts';
import { eventsOf, timeOf } from './recordings.testing.ts';

/** The first step of the restoration at the end of the events. */
function restartsAfter(events: RecordedEvent[]): string[] {
  const run = new Run();
  for (const event of events) run.assessment.add(event);
  run.nowMs = events.at(-1)?.atMs ?? NaN;
  const job = jobOf(run.assessment.normal ?? expect.unreachable(), 'stop', [{ from: 'celery', to: 'celery', port: 0 }]);
  const healedMs = timeOf(events, 'healed');
  const abnormal = abnormalIn(run, job, healedMs);
  expect(abnormal).not.toEqual([]);
  restore(run, job, abnormal, healedMs).next();
  return run.restarting;
}

test('a worker that works in bursts is not restarted, nor is its database', () => {
  expect(restartsAfter(eventsOf('repairs/celery-bursts'))).toEqual([]);
});

test('the same worker is restarted if it has done nothing for 45 s', () => {
  const events = eventsOf('repairs/celery-bursts');
  const stalledMs = (events.at(-1)?.atMs ?? NaN) - 45_000;
  const stalled = events.flatMap((event): RecordedEvent | [] => {
    if (event.atMs < stalledMs) return event;
    if (event.type === 'calls') return { ...event, calls: event.calls.filter(({ from }) => from !== 'celery') };
    return event.type === 'messages' ? [] : event;
  });
  expect(restartsAfter(stalled)).toEqual(['celery']);
});
