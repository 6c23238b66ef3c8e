/** Claim: a failed call costs the caller nothing for good. A pool that loses a client with each error runs out. */
import { edgeOf } from '../edge.ts';
import { hasFailedBy, isFailedConnect, isHousekeeping } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { message } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { awaitsRecovery, holds, NETWORK_FAULTS, notApplicable, violated, type Claim } from './claim.ts';
import { affectedCalls, brokenConnections } from './exposure.ts';
import { hasHadItsTime } from './no-recovery.ts';

/** A caller that has opened this many connections in turn does reconnect. */
const MIN_CONNECTIONS = 3;

/** Whether the caller went on after its first errors. Under `hung`, leaked connections stay open without any. */
function outlivedFirstErrors({ during }: CheckFacts, broken: readonly Call[]): boolean {
  const firstErrorMs = broken.find((call) => call.isCut || hasFailedBy(call, during.endMs))?.endMs ?? -Infinity;
  return broken.filter(({ startMs }) => startMs > firstErrorMs).length >= MIN_CONNECTIONS;
}

/**
 * The connections that the caller neither closed nor used again after their response stalled under `hung`. They count if
 * it then did not even try to connect, because this fault took the last of its pool.
 */
function lostToHang({ timeline, edge, during, calls }: CheckFacts): Call[] {
  if (calls.some(isFailedConnect)) return [];
  const sinceStart = timeline.calls(edge, { startMs: timeline.startedMs(edge.from), endMs: during.endMs });
  const lastCalls = [...new Map(sinceStart.map((call) => [call.callerPort, call])).values()];
  return lastCalls.filter(
    ({ isStalled, outcome, endMs }) => isStalled && outcome === 'answered' && (endMs ?? Infinity) < during.startMs,
  );
}

export const poolLeak: Claim = {
  kind: 'pool-leak',
  faults: NETWORK_FAULTS,
  supersedes: ['no-recovery'],
  needsRestart: true,
  evaluate(facts) {
    const { after, recovery, timeline, edge, fault } = facts;
    if (after === null || recovery === null) return awaitsRecovery();
    const connections = brokenConnections(facts);
    if (connections.length === 0) return notApplicable('the fault met no open connection');
    if (!recovery.missing.includes('calls'))
      return holds(connections, (count) => (fault === 'cut' ? message('resilience.said.resets', { count }) : []));
    if (facts.known.has('no-recovery')) return notApplicable('the caller also gives up after other faults');
    const broken = affectedCalls(facts).filter((call) => !isFailedConnect(call));
    const requests = timeline.inbound(edge.from, after);
    const hasRunOut = requests.length > 0 && timeline.calls(edge, after).every(isHousekeeping) && hasHadItsTime(facts);
    const earlier = lostToHang(facts);
    const hasReconnected =
      earlier.length >= MIN_CONNECTIONS ||
      (connections.length >= MIN_CONNECTIONS && outlivedFirstErrors(facts, broken));
    if (!hasReconnected || !hasRunOut)
      return notApplicable('the calls have stopped for another reason, which `no-recovery` reports');
    const description = message('resilience.weak.pool-leak', {
      ...edgeOf(edge),
      count: earlier.length + connections.length,
    });
    const examples = [...broken.slice(-2), ...requests.slice(-1)];
    return violated(description, 'connection', examples, { dependsOn: ['connections'] });
  },
  texts: {
    'resilience.title.pool-leak': ['Pool leak', 'Fuite du pool', 'Fuga del pool'],
    'resilience.kind.pool-leak': ['leaks its pool', 'son pool fuit', 'su pool pierde conexiones'],
    'resilience.weak.pool-leak': [
      '{from} stops calling {to} for good after errors on {count} connections',
      '{from} cesse définitivement d’appeler {to} après des erreurs sur {count} connexions',
      '{from} deja de llamar a {to} para siempre tras errores en {count} conexiones',
    ],
    'resilience.remedy.pool-leak': [
      'Return the connection to the pool on every path, also after an error.',
      'Rendez la connexion au pool dans tous les cas, y compris après une erreur.',
      'Devuelva la conexión al pool en todos los casos, también tras un error.',
    ],
    'resilience.said.resets': [
      'survives {count, plural, one {# reset} other {# resets}}',
      'survit à {count, plural, one {# coupure} other {# coupures}}',
      'sobrevive a {count, plural, one {# corte} other {# cortes}}',
    ],
  },
};
