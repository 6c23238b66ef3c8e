/** `twice` against a service that serves one request at a time. */
import { expect, test } from 'vitest';
import { checksOf } from '../result/report.ts';
import { kindsIn } from '../simulator/cases.testing.ts';
import { shopWith, uniqueIndex, type Design } from '../simulator/race-cases.testing.ts';
import { simulate } from '../simulator/simulate.testing.ts';

/** Makes 200 queries before the check and the write, which have a race. */
const chatty: Design = (isCorrect, counter) => {
  const program = uniqueIndex(isCorrect, counter);
  return function* (call, mark) {
    for (let query = 0; query < 200; query += 1) yield* call({ to: 'db', command: 'SELECT rights', timeoutMs: 9_000 });
    return yield* program(call, mark);
  };
};

test('two pairs show that a service is serial, within its estimate', { tags: ['slow'] }, () => {
  const { report, events, estimateMs } = simulate(shopWith(chatty, false, { workers: 1 }), { faults: ['twice'] });
  expect(checksOf(report).map(({ cell }) => cell.said[0]?.text)).toEqual(['resilience.twice.no-overlap']);
  expect(events.flatMap((event) => (event.type === 'round' ? event.kind : []))).toEqual([
    'in-turn',
    'same',
    'different',
  ]);
  expect(report.tookMs / estimateMs).toBeLessThan(1.5);
});

test('with two workers its race is found', { tags: ['slow'] }, () => {
  expect(kindsIn(simulate(shopWith(chatty, false, { workers: 2 }), { faults: ['twice'] }).report)).toEqual(['race']);
});
