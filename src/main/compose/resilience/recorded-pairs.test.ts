/** Verdicts on recorded runs of bugs and their fixes. Most are cases of bench/public-bugs. */
import { expect, test } from 'vitest';
import { edgeText } from '#core/compose/resilience/edge.ts';
import { checksOf, weaknessesOf } from '#core/compose/resilience/result/report.ts';
import { recordingsIn, reportOf } from './recordings.testing.ts';

const EXPECTED: Record<string, string[]> = {
  // Both variants clear their timer at the headers. Only the old library also misses a reset.
  'fetch-half-body-old': ['api → catalog hung: no-timeout.body', 'api → catalog cut: no-timeout.stranded'],
  'fetch-half-body-new': ['api → catalog hung: no-timeout.body'],
  // `hung` leaks nine of its ten connections, and `refused` the last.
  'drizzle-begin-old': ['api → db refused: pool-leak', 'api → db cut: pool-leak'],
  'drizzle-begin-new': [],
  // Celery beat with the suggested socket timeout. Its next call is reported only after the fault.
  'celery-beat-new': [],
  'axios-body-timeout-new': [],
  // Its backoff grows by 2 ms with each attempt, on an overloaded machine.
  'ioredis-resubscribe-new': [],
};

test.each(recordingsIn('pairs'))('%s', (name) => {
  const results = checksOf(reportOf(`pairs/${name}`)).flatMap(({ edge, cell: { fault, state, weaknesses } }) => {
    const found = weaknesses.map(({ said }) => said.text.replace('resilience.weak.', ''));
    return (state === 'unclear' ? ['inconclusive'] : found).map((result) => `${edgeText(edge)} ${fault}: ${result}`);
  });
  expect(results).toEqual(EXPECTED[name]);
});

test('a missing timeout does not hide the request that a reset strands', () => {
  expect(weaknessesOf(reportOf('pairs/fetch-half-body-old'))).toMatchObject([{ fault: 'cut' }]);
});
