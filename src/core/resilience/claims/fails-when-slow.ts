/** Claim: every request succeeds although each call takes a little longer. */
import { edgeOf } from '../edge.ts';
import { DELAY_MS } from '../facts/check-facts.ts';
import { namesOf } from '../facts/operations.ts';
import { message, timed } from '../message.ts';
import { holds, inconclusive, notApplicable, violated, type Claim } from './claim.ts';

export const failsWhenSlow: Claim = {
  kind: 'fails-when-slow',
  faults: ['slow'],
  evaluate({ edge, operations, upstream, calls }) {
    const failing = operations.filter(({ result }) => result.state === 'fails' || result.state === 'fails-partly');
    const failed = failing.flatMap((sample) => sample.failed);
    const ended = (upstream.length > 0 ? upstream : operations).flatMap((sample) => sample.ended);
    if (ended.length === 0 && failed.length === 0) return notApplicable('no request has ended');
    if (failed.length === 0) return holds(ended, (count) => message('resilience.said.none-failed', { count }));
    const timedOut = calls.filter(({ outcome }) => outcome === 'gave-up');
    // A single failure may be chance, unless a call timed out too. It is a reason to look longer.
    if (failed.length === 1 && timedOut.length === 0)
      return inconclusive(message('resilience.said.one-failed', { count: ended.length }), {
        awaits: 'fault',
        isContrary: true,
      });
    const names = namesOf(failing.map(({ result }) => result));
    const description = timed('resilience.weak.fails-when-slow', DELAY_MS, { ...edgeOf(edge), names });
    return violated(description, 'operations', [...failed.slice(0, 1), ...timedOut.slice(0, 1)], { topic: 'timeout' });
  },
  texts: {
    'resilience.title.fails-when-slow': ['Timeout too short', 'Timeout trop court', 'Timeout demasiado corto'],
    'resilience.kind.fails-when-slow': ['timeout too short', 'timeout trop court', 'timeout demasiado corto'],
    'resilience.weak.fails-when-slow': [
      '{names} fails when {to} responds {time} later',
      '{names} échoue quand {to} répond {time} plus tard',
      '{names} falla cuando {to} responde {time} más tarde',
    ],
    'resilience.remedy.fails-when-slow': [
      'Raise the timeout, or fall back to a response that does not need this call.',
      'Augmentez le timeout, ou prévoyez une réponse de repli sans cet appel.',
      'Aumente el timeout, o use una respuesta alternativa que no necesite esta llamada.',
    ],
    'resilience.said.none-failed': [
      '0 of {count} requests failed',
      '0 requête sur {count} a échoué',
      'fallaron 0 de {count} peticiones',
    ],
    'resilience.said.one-failed': [
      '1 of {count} requests failed, and none before the fault',
      '1 requête sur {count} a échoué, et aucune avant la panne',
      'falló 1 de {count} peticiones, y ninguna antes del fallo',
    ],
  },
};
