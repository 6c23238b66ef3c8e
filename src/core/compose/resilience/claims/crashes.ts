/** Claim: a service that serves requests does not exit when a dependency fails, even if it is restarted. */
import { edgeOf } from '../edge.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { message } from '../message.ts';
import { CONNECTION_FAULTS } from '../recording/events.ts';
import { holds, notApplicable, violated, type Claim, type Result } from './claim.ts';
import { faultWitnesses } from './exposure.ts';

function doesNotCrash(facts: CheckFacts): Result {
  const { edge, exits, calls, timeline, normal } = facts;
  const [exit] = exits;
  if (exit === undefined) return holds(faultWitnesses(facts));
  if (timeline.staysDown(edge.from)) return notApplicable('the caller is not restarted, which `caller-ends` reports');
  // Exiting is a sound way for a pure worker to reconnect. `no-recovery` checks that it resumes.
  if (!normal.serves(edge.from)) return holds(exits, () => message('resilience.said.revived'));
  const key = exit.exitCode === null ? 'resilience.weak.crashes.no-code' : 'resilience.weak.crashes';
  const description = message(key, { ...edgeOf(edge), code: exit.exitCode ?? '' });
  const last = calls.filter(({ startMs }) => startMs <= exit.atMs).slice(-2);
  return violated(description, 'caller', last, { topic: 'caller-ends' });
}

export const crashes: Claim = {
  kind: 'crashes',
  faults: [...CONNECTION_FAULTS, 'frozen'],
  supersedes: ['no-recovery', 'pool-leak'],
  needsNoCapture: true,
  evaluate: doesNotCrash,
  texts: {
    'resilience.title.crashes': ['Crash', 'Plantage', 'Caída'],
    'resilience.kind.crashes': ['crashes and is restarted', 'plante, puis est relancé', 'se cae y se reinicia'],
    'resilience.weak.crashes': [
      '{from} exits with code {code} when {to} fails, and is restarted',
      '{from} s’arrête avec le code {code} quand {to} est en panne, puis est relancé',
      '{from} termina con el código {code} cuando {to} falla, y se reinicia',
    ],
    'resilience.weak.crashes.no-code': [
      '{from} exits when {to} fails, and is restarted',
      '{from} s’arrête quand {to} est en panne, puis est relancé',
      '{from} termina cuando {to} falla, y se reinicia',
    ],
    'resilience.remedy.crashes': [
      'Handle the error. A crash also ends the requests that do not need this dependency.',
      'Traitez l’erreur. Un plantage interrompt aussi les requêtes qui n’ont pas besoin de cette dépendance.',
      'Maneje el error. Una caída también corta las peticiones que no necesitan esta dependencia.',
    ],
  },
};
