/** Recorded runs of real containers whose verdicts depend on the responses to the user's requests. */
import { expect, test } from 'vitest';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { coverageOf } from '#core/compose/resilience/result/coverage.ts';
import { checksOf } from '#core/compose/resilience/result/report.ts';
import { kindsIn } from '#core/compose/resilience/simulator/cases.testing.ts';
import { eventsOf, reportOf } from './recordings.testing.ts';

test.each([
  // redis-py 4.4.2 returns a connection to its pool after a cancelled call, and 7.4.0 closes it.
  ['redis-py-cancel-old', ['wrong-response']],
  ['redis-py-cancel-new', []],
  ['graphql-errors', []],
  // 120 requests a minute.
  ['rate-limit', []],
  ['n8n-start-404', ['misleading-status']],
])('%s has the weak spots %j', (name, kinds) => {
  const report = reportOf(`responses/${name}`);
  expect([kindsIn(report), coverageOf(report).inconclusive]).toEqual([kinds, 0]);
});

test('the GraphQL server fails under its fault only by the errors in its bodies', () => {
  const stateOf = (events: RecordedEvent[]) => checksOf(replay(events)).map(({ cell }) => cell.state);
  const events = eventsOf('responses/graphql-errors');
  expect(stateOf(events)).toEqual(['broken']);
  for (const event of events) if (event.type === 'write') delete event.isFailed;
  expect(stateOf(events)).toEqual(['fine']);
});
