/** A run whose traffic comes from another client, such as the user's script, which ends before the run does. */
import { expect, test } from 'vitest';
import { outcomeOf } from '../baseline/outcome.ts';
import type { FaultName } from '../recording/events.ts';
import { weaknessesOf } from '../result/report.ts';
import { CONTROLS, DEFECTS } from './all-cases.testing.ts';
import { CALM, type Case } from './cases.testing.ts';
import type { ProjectModel } from './model.testing.ts';
import { needlessRepairs, simulate } from './simulate.testing.ts';

type Options = {
  /** A request that Orrery keeps sending. */
  own?: string;
  /** Counted from the first trial. */
  leavesAfterMs?: number;
  isInterrupted?: boolean;
};

function modelOf(name: string, own: string | undefined): ProjectModel {
  const { services, requests } = ([...CONTROLS, ...DEFECTS].find((one) => one.name === name) as Case).model(CALM);
  const api = { ...services['api'], routes: { 'GET /health': [], ...services['api']?.routes } };
  const others = requests.map((request) => ({ ...request, isOtherClient: true }));
  return {
    services: { ...services, api },
    requests: own === undefined ? others : [...others, { to: 'api', command: own, everyMs: CALM.everyMs }],
  };
}

function run(name: string, fault: FaultName, { own, leavesAfterMs = 2_000, isInterrupted = false }: Options) {
  const model = modelOf(name, own);
  let firstTrialMs = Infinity;
  const { report, events } = simulate(model, {
    faults: [fault],
    intercept(inputs, { clock, stores }, { assessment }) {
      if (assessment.trialCount > 0) firstTrialMs = Math.min(firstTrialMs, clock.nowMs);
      if (clock.nowMs < firstTrialMs + leavesAfterMs || stores.paused.size > 0) return inputs;
      for (const [index, { isOtherClient }] of model.requests.entries()) if (isOtherClient) stores.paused.add(index);
      return isInterrupted ? [...inputs, { type: 'interrupt', by: 'stop' }] : inputs;
    },
  });
  return {
    kinds: [...new Set(weaknessesOf(report).map(({ kind }) => kind))],
    restarted: needlessRepairs(events),
    notes: events.flatMap((event) => (event.type === 'note' ? event.note.text.replace('resilience.note.', '') : [])),
    leftWorking: report.leftWorking,
    outcome: outcomeOf(report, null),
  };
}

const SUBSCRIBER = 'publishes with confirmations, to a subscriber';
const UNTESTED = { kinds: [], restarted: [], leftWorking: null, outcome: 'inconclusive' };

test.each<[string, FaultName, Options]>([
  ['is plain', 'hung', {}],
  ['is plain', 'start', {}],
  ['is plain', 'refused', { own: 'GET /health' }],
  ['is plain', 'cut', { own: 'GET /health' }],
  ['caches names for 30 s', 'restarted', {}],
  [SUBSCRIBER, 'restarted', { own: 'GET /health' }],
])('a correct caller that %s is neither blamed nor restarted when its client leaves under %s (%j)', (...options) => {
  expect(run(...options)).toEqual({ ...UNTESTED, notes: ['clients-left', 'left-untested'] });
});

test.each(['is plain', SUBSCRIBER])('nor is one that %s, when the client ends with the same Ctrl-C', (name) => {
  expect(run(name, 'hung', { isInterrupted: true })).toEqual({ ...UNTESTED, notes: ['stopped', 'left-untested'] });
});

const BROKEN = 'stops reconnecting';
const REPAIRED = { kinds: ['no-recovery'], restarted: ['api'], outcome: 'failed' };

test('a caller that does not recover is found while its client stays', () => {
  expect(run(BROKEN, 'refused', { leavesAfterMs: Infinity })).toMatchObject({ ...REPAIRED, leftWorking: true });
});

test('it is also found when only the requests of Orrery show it', () => {
  expect(run(BROKEN, 'refused', { own: 'GET /' })).toMatchObject(REPAIRED);
});

test('it does not pass when nothing shows it', () => {
  expect(run(BROKEN, 'refused', {})).toMatchObject(UNTESTED);
});
