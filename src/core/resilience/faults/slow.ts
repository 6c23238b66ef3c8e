/**
 * The `slow` fault: adds latency to each call. Reveals sequential calls and timeouts that are too short. It is assessed
 * by each operation's `state` and its median latency before (`beforeMs`) and during (`duringMs`) the fault.
 */
import type { Assessment, FaultDefinition, Measurements } from '../check.ts';
import { elapsedMs, isInFlightAt, isOnEdge, startedIn, type Evidence, type TimeRange } from '../evidence.ts';
import { flowsDuringFault } from '../message-flows.ts';
import { message, formatRoundedMs, type ResilienceMessage } from '../messages.ts';
import { describeOperations, hasSampledFault, namesOf, type OperationResult } from '../operations.ts';
import { phrases } from '../phrases.ts';
import { hasCalls } from '../traffic-pattern.ts';

export const DELAY_MS = 200;
/**
 * If an operation's normal latency exceeds this, it is never reported as unaffected. The latency of such a slow
 * operation varies by as much as the injected delay, so an unchanged median proves nothing.
 */
const MAX_COMPARABLE_MS = 2 * DELAY_MS;
/**
 * Protocols that taps cannot decode. Their responses cannot be matched to requests, so a fast response does not prove
 * that a call bypassed the delay.
 */
const UNDECODED: ReadonlySet<string> = new Set(['tcp', 'tls']);

export const slow: FaultDefinition = {
  name: 'slow',
  summary: `requests arrive ${DELAY_MS} ms late`,
  minDurationMs: 3_000,
  // Long enough to measure a request that makes about 140 sequential calls. For a request that makes more, the report
  // gives a lower bound on the added latency.
  maxDurationMs: 30_000,
  spec({ from, to }, forMs, flows = ['calls']) {
    const delay = { kind: 'link', bothWays: false, delayMs: DELAY_MS, forMs } as const;
    // If the connection carries only pushed messages, delay the callee's messages instead, because a subscriber sends
    // nothing that could be delayed.
    return flows.every((flow) => flow === 'pushed')
      ? { ...delay, from: [to], to: [from] }
      : { ...delay, from: [from], to: [to], delayOn: 'requests' };
  },
  hasEnoughEvidence: hasSampledFault,
  // A call that finished in less than half of the added delay cannot have been delayed.
  successBypassedFault: (request) => !UNDECODED.has(request.protocol) && elapsedMs(request, Infinity) < DELAY_MS / 2,
  assess,
};

/**
 * Assesses the effect of the delay. Operations that fail are a weak spot. If none fails, the result describes the
 * operation that slowed down most. If none slowed down, the check passes only if a slowdown could have been detected.
 */
function assess(evidence: Evidence, { operations }: Measurements): Assessment {
  const failing = operations.filter(({ state }) => state === 'fails' || state === 'fails-partly');
  if (failing.length > 0) {
    const values = { names: namesOf(failing), to: evidence.edge.to, time: formatRoundedMs(DELAY_MS) };
    const description = message('resilience.weak.fails-when-slow', values);
    const findings = [{ kind: 'fails-when-slow' as const, description }];
    return { impact: 'broken', observations: describeOperations(operations), findings };
  }
  // Whether the operation starts upstream of the caller, and had enough requests to be evaluated.
  const isUpstream = ({ from, state }: OperationResult): boolean => from !== evidence.edge.from && state !== 'unclear';
  const [slowest] = operations
    // Also include upstream operations that slowed down by at least half of the injected delay. The `slower` state
    // requires a relative increase, so it would miss the delay in an operation that is already slow.
    .filter(
      (one) => one.state === 'slower' || one.state === 'stalls' || (isUpstream(one) && addedMs(one) >= DELAY_MS / 2),
    )
    .toSorted((a, b) => addedMs(b) - addedMs(a));
  if (slowest !== undefined) return { impact: 'slower', observations: describeDelay(slowest, evidence), findings: [] };

  const unaffected: Assessment = { impact: 'fine', observations: [], findings: [] };
  // If the caller restarted, it may have served too few requests for the conditions below, so skip them.
  if (evidence.callerRestarted) return unaffected;
  if (!hasCalls(evidence.traffic))
    return flowsDuringFault(evidence)
      ? { ...unaffected, observations: [message('resilience.said.messages-continue')] }
      : { ...unaffected, inconclusiveReason: phrases.connectionUnused };
  if (operations.some((one) => isUpstream(one) && (one.beforeMs ?? 0) > MAX_COMPARABLE_MS))
    return { ...unaffected, inconclusiveReason: message('resilience.said.too-slow') };
  return operations.some(({ state }) => state === 'same')
    ? { ...unaffected, observations: [phrases.noEffectUpstream] }
    : { ...unaffected, inconclusiveReason: phrases.tooFewRequests };
}

function describeDelay(operation: OperationResult, evidence: Evidence): ResilienceMessage[] {
  const { name, state, beforeMs, duringMs } = operation;
  const time = formatRoundedMs(addedMs(operation));
  // The operation's requests were still in flight when the fault ended, so the added latency is only a lower bound.
  if (state === 'stalls') return [message('resilience.said.added-at-least', { name, time })];
  const factor = ((duringMs ?? 0) / Math.max(1, beforeMs ?? 1)).toFixed(1);
  const delay = message('resilience.said.added', { name, time, factor });
  // Use the added latency to estimate the number of sequential calls. Each sequential call adds the delay once, whereas
  // concurrent calls share one delay.
  const delayCount = Math.round(addedMs(operation) / DELAY_MS);
  // A request cannot make more sequential calls than its mean total number of calls (`operation.calls`).
  const calls = Math.min(delayCount, Math.round(operation.calls));
  const roundTrips = Math.min(delayCount, Math.round(operation.calls * roundTripsPerCall(evidence)));
  // Mention the round trips only if there are clearly more of them than calls.
  if (roundTrips >= 1.5 * calls && calls > 1)
    return [delay, message('resilience.said.round-trips', { calls, roundTrips })];
  return calls > 1 ? [delay, message('resilience.said.in-a-row', { calls })] : [delay];
}

/**
 * Estimates the round trips per call from the latency that the fault added to each call. For example, a query that is
 * first prepared and then executed takes two.
 */
function roundTripsPerCall({ edge, before, during, requests }: Evidence): number {
  const meanMs = (range: TimeRange): number => {
    const calls = startedIn(requests, range).filter((one) => isOnEdge(edge, one) && !isInFlightAt(one, range.endMs));
    return calls.reduce((sum, call) => sum + elapsedMs(call, range.endMs), 0) / Math.max(1, calls.length);
  };
  return (meanMs(during) - meanMs(before)) / DELAY_MS;
}

const addedMs = ({ beforeMs, duringMs }: OperationResult): number => (duringMs ?? 0) - (beforeMs ?? 0);
