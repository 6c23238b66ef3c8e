/** Recorded runs of real containers whose verdicts depend on the responses to the user's requests. */
import { expect, test } from 'vitest';
import { replay } from '#core/compose/resilience/result/build-report.ts';
import { coverageOf } from '#core/compose/resilience/result/coverage.ts';
import { kindsIn } from '#core/compose/resilience/simulator/cases.testing.ts';
import { eventsOf, reportOf } from './recordings.testing.ts';

test.each([
  // redis-py 4.4.2 returns a connection to its pool after a cancelled call, and 7.4.0 closes it.
  ['redis-py-cancel-old', ['wrong-response']],
  ['redis-py-cancel-new', []],
  // An edit of a cached row either logs its failed DEL, or fails with it.
  ['invalidation-ignored', ['wrong-response']],
  ['invalidation-required', []],
  ['graphql-errors', []],
  // 120 requests a minute.
  ['rate-limit', []],
  ['n8n-start-404', ['misleading-status']],
])('%s has the weak spots %j', (name, kinds) => {
  const report = reportOf(`responses/${name}`);
  expect([kindsIn(report), coverageOf(report).inconclusive]).toEqual([kinds, 0]);
});

test('without the errors in its bodies, the GraphQL server would not pass', () => {
  const events = eventsOf('responses/graphql-errors');
  for (const event of events) if (event.type === 'write') delete event.isFailed;
  expect(coverageOf(replay(events))).toMatchObject({ judged: 0, inconclusive: 1 });
});
