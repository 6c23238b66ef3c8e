import { expect, test } from 'vitest';
import type { FaultName } from '../recording/events.ts';
import { checksOf } from '../result/report.ts';
import { kindsIn, shop } from '../simulator/cases.testing.ts';
import { simulate } from '../simulator/simulate.testing.ts';
import type { World } from '../simulator/world.testing.ts';

const FAULTS: FaultName[] = ['slow', 'refused', 'restarted', 'stop', 'start'];

/** The requests get 401 once `isLoggedOut`, and work again after a renewal if `helps`. */
function run(isLoggedOut: (world: World) => boolean, { renewsLogin = true, helps = true } = {}) {
  const statuses: Record<string, number> = {};
  const model = shop({ api: { statuses } })({ everyMs: 350, workMs: 20, timeoutMs: 1_500 });
  const faultsAtRenewals: number[] = [];
  let hasHappened = false;
  const { report } = simulate(model, {
    faults: FAULTS,
    renewsLogin,
    intercept(inputs, world) {
      if (!hasHappened && isLoggedOut(world)) [hasHappened, statuses['GET /']] = [true, 401];
      return inputs;
    },
    onEffect({ type }, world) {
      if (type !== 'renew-login') return;
      faultsAtRenewals.push(world.faults.size);
      if (helps) statuses['GET /'] = 200;
    },
  });
  const judged = checksOf(report).flatMap(({ cell }) => (cell.state === 'unclear' ? [] : cell.fault));
  return { faultsAtRenewals, judged: judged.toSorted(), notes: report.notes.map(({ text }) => text), report };
}

const afterRestart = ({ processes }: World): boolean => processes.get('db')?.address === 2;

test('renews the login between trials, and goes on', () => {
  const { faultsAtRenewals, judged, notes, report } = run(afterRestart);
  expect(faultsAtRenewals).toEqual([0]);
  expect(judged).toEqual(['refused', 'slow', 'start', 'stop']);
  expect(notes).toEqual(['resilience.note.data-untested', 'resilience.learn.renewed']);
  expect(report.leftWorking).toBe(true);
});

test.each([
  ['cannot be renewed', { renewsLogin: false }, []],
  ['does not help', { helps: false }, [0]],
])('ends the checks if the login %s', (_, options, renewals) => {
  const { faultsAtRenewals, judged, notes } = run(afterRestart, options);
  expect(faultsAtRenewals).toEqual(renewals);
  expect(judged).toEqual(['refused']);
  expect(notes).toContain('resilience.note.logged-out');
});

test('does not renew a login that works', () => {
  expect(run(() => false)).toMatchObject({
    faultsAtRenewals: [],
    judged: FAULTS.toSorted(),
    notes: ['resilience.note.data-untested'],
  });
});

test('nor one that is denied only during an outage', () => {
  const statuses: Record<string, number> = {};
  const model = shop({ api: { statuses } })({ everyMs: 100, workMs: 20, timeoutMs: 1_500 });
  const { report } = simulate(model, {
    faults: ['slow', 'cut'],
    renewsLogin: true,
    intercept: (inputs, { faults }) => ((statuses['GET /'] = faults.size > 0 ? 401 : 200), inputs),
  });
  expect([checksOf(report).length, report.notes.map(({ text }) => text)]).toEqual([
    2,
    ['resilience.note.data-untested'],
  ]);
});

test.each([
  [{ isForgotten: true }, [], ['resilience.note.forgotten-query']],
  [{}, ['no-recovery'], []],
] as const)('reads that fail with %j after a restart', (flags, kinds, notes) => {
  const model = { ...shop({ api: { isTraced: true } })({ everyMs: 350, workMs: 20, timeoutMs: 1_500 }), responses: {} };
  const { report } = simulate(model, {
    faults: ['stop'],
    only: ['api'],
    intercept: (inputs, { processes }) =>
      inputs.map((input) =>
        input.type === 'read' && Number.isFinite(processes.get('api')?.startedMs)
          ? { ...input, isFailed: true, ...flags }
          : input,
      ),
  });
  expect(kindsIn(report)).toEqual(kinds);
  expect(report.notes.map(({ text }) => text).filter((text) => text.includes('query'))).toEqual(notes);
});
