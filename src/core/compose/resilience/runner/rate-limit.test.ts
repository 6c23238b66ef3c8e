/** Rejections that do not end: a limiter that a fault has broken, beside a quota that is used up. */
import { expect, test } from 'vitest';
import { replay } from '../result/build-report.ts';
import { kindsIn } from '../simulator/cases.testing.ts';
import type { Step } from '../simulator/model.testing.ts';
import type { ResponseModel } from '../simulator/responder.testing.ts';
import { simulate } from '../simulator/simulate.testing.ts';

const SELECT: Step = { to: 'db', command: 'SELECT pages', timeoutMs: 1_000 };
const INSERT: Step = { ...SELECT, command: 'INSERT pages', write: 'once' };

function run(responses: ResponseModel) {
  const routes = { 'GET /page': [SELECT], 'POST /page': [INSERT] };
  return simulate(
    {
      services: { api: { routes, isTraced: true }, db: { protocol: 'postgres' } },
      requests: Object.keys(routes).map((command) => ({ to: 'api', command, everyMs: 200 })),
      sendsWrites: true,
      responses,
    },
    { faults: ['refused'] },
  );
}

test('a limiter that rejects every request after a fault does not recover', () => {
  const { report, events } = run({ leakySlots: { count: 20, isKeptBy: 'api' } });
  expect([kindsIn(report), report.end, report.leftWorking]).toEqual([['no-recovery'], 'complete', true]);
  expect(replay(events)).toEqual(report);
});

test.each([
  ['in the service', 150, 'api'],
  ['in the service', 300, 'api'],
  ['in a store', 150, 'db'],
])('a silent quota %s, of %i requests, is no weak spot', { tags: ['slow'] }, (_, count, isKeptBy) => {
  const { report } = run({ limit: { count, windowMs: 3_600_000, isSilent: true, isKeptBy } });
  // With its quota used up, no request can show that the project works.
  expect([kindsIn(report), report.end, report.leftWorking]).toEqual([[], 'stopped', null]);
  expect(report.notes.map(({ text }) => text)).toContain('resilience.note.quota');
});
