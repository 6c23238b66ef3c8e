/** Only the last count of a run reads the old rows of a large table, so it must be able to overturn a pass. */
import { expect, test } from 'vitest';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { weaknessesOf } from '#core/compose/resilience/result/report.ts';
import { eventsOf } from './recordings.testing.ts';

test('a second copy that only the last count finds is a repeated write', () => {
  const events = eventsOf('audit/receipts-none');
  expect(weaknessesOf(replay(events))).toEqual([]);
  const firstCheck = events.slice(
    0,
    events.findIndex((event) => event.type === 'settled' && event.trial !== null),
  );
  const { serial } = firstCheck.findLast((event) => event.type === 'write') ?? expect.unreachable();
  events.findLast((event) => event.type === 'counted')?.marks[0]?.changes.push([serial, 2]);
  expect(weaknessesOf(replay(events))).toMatchObject([{ kind: 'repeated-write', edge: { from: 'web', to: 'api' } }]);
});
