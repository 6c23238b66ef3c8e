/** Claim: a failed call costs the caller nothing for good. A pool that loses a client with each error runs out. */
import { edgeOf } from '../edge.ts';
import { hasFailedBy, isFailedConnect, isHousekeeping } from '../facts/calls.ts';
import { message } from '../message.ts';
import { awaitsRecovery, holds, NETWORK_FAULTS, notApplicable, violated, type Claim } from './claim.ts';
import { affectedCalls } from './exposure.ts';
import { hasHadItsTime } from './no-recovery.ts';

/** A caller that has opened this many connections in turn does reconnect. */
const MIN_CONNECTIONS = 3;

export const poolLeak: Claim = {
  kind: 'pool-leak',
  faults: NETWORK_FAULTS,
  supersedes: ['no-recovery'],
  needsRestart: true,
  evaluate(facts) {
    const { after, recovery, timeline, edge, fault } = facts;
    if (after === null || recovery === null) return awaitsRecovery();
    const broken = affectedCalls(facts).filter((call) => !isFailedConnect(call));
    const connections = [...new Map(broken.map((call) => [call.callerPort, call])).values()];
    const count = connections.length;
    if (count === 0) return notApplicable('the fault met no open connection');
    if (!recovery.missing.includes('calls'))
      return holds(connections, (resets) =>
        fault === 'cut' ? message('resilience.said.resets', { count: resets }) : [],
      );
    if (facts.known.has('no-recovery')) return notApplicable('the caller also gives up after other faults');
    const requests = timeline.inbound(edge.from, after);
    const isSilent = timeline.calls(edge, after).every(isHousekeeping);
    // A caller that gave up at its first errors has no leak. Under `hung`, leaked connections stay open without any.
    const firstErrorMs = broken.find((call) => call.isCut || hasFailedBy(call, facts.during.endMs))?.endMs ?? -Infinity;
    const hasSurvived = broken.filter(({ startMs }) => startMs > firstErrorMs).length >= MIN_CONNECTIONS;
    if (count < MIN_CONNECTIONS || !hasSurvived || !isSilent || requests.length === 0 || !hasHadItsTime(facts))
      return notApplicable('the calls have stopped for another reason, which `no-recovery` reports');
    const description = message('resilience.weak.pool-leak', { ...edgeOf(edge), count });
    return violated(description, 'connection', [...broken.slice(-2), ...requests.slice(-1)]);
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
