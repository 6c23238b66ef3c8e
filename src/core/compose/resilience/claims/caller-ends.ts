/** Claim: the caller is still running after its dependency has failed. */
import { edgeOf, HOST } from '../edge.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { message } from '../message.ts';
import { CONNECTION_FAULTS } from '../recording/events.ts';
import { holds, violated, type Claim, type Result } from './claim.ts';
import { faultWitnesses } from './exposure.ts';

function keepsRunning(facts: CheckFacts): Result {
  const { edge, exits, calls, timeline } = facts;
  const exit = exits.findLast(({ willRestart }) => !willRestart);
  if (exit === undefined || (edge.from === HOST && !timeline.staysDown(HOST))) return holds(faultWitnesses(facts));
  const key = exit.exitCode === null ? 'resilience.weak.caller-ends.no-code' : 'resilience.weak.caller-ends';
  const description = message(key, { ...edgeOf(edge), code: exit.exitCode ?? '' });
  return violated(description, 'caller', calls.slice(-2), { topic: 'caller-ends' });
}

export const callerEnds: Claim = {
  kind: 'caller-ends',
  faults: [...CONNECTION_FAULTS, 'frozen'],
  supersedes: ['no-recovery', 'pool-leak'],
  needsNoCapture: true,
  evaluate: keepsRunning,
  texts: {
    'resilience.title.caller-ends': ['A service exits', 'Un service s’arrête', 'Un servicio termina'],
    'resilience.kind.caller-ends': ['the caller exits', 'l’appelant s’arrête', 'el cliente termina'],
    'resilience.weak.caller-ends': [
      '{from} exits with code {code} when {to} fails',
      '{from} s’arrête avec le code {code} quand {to} est en panne',
      '{from} termina con el código {code} cuando {to} falla',
    ],
    'resilience.remedy.caller-ends': [
      'Catch the error and retry, or let Compose restart the service (`restart: on-failure`).',
      'Interceptez l’erreur et réessayez, ou laissez Compose relancer le service (`restart: on-failure`).',
      'Capture el error e inténtelo de nuevo, o deje que Compose reinicie el servicio (`restart: on-failure`).',
    ],
    'resilience.weak.caller-ends.no-code': [
      '{from} exits when {to} fails',
      '{from} s’arrête quand {to} est en panne',
      '{from} termina cuando {to} falla',
    ],
  },
};
