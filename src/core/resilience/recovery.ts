/**
 * Evaluates whether a caller recovers after a fault. It has recovered when all traffic on the connection works again:
 * calls get responses (from the callee or another replica), and one-way messages arrive. Pure.
 *
 * - *Upstream* requests are those that the caller receives.
 * - Traffic is *rare* if it has pauses of more than 4 s, as with a poller. Waiting for one more call then takes a whole
 *   polling interval, so such connections need less evidence and get longer timeouts.
 * - A call with `isAstray` went to an address that the callee no longer has.
 */
import { hasFailed, type ObservedRequest } from '../compose/requests.ts';
import { OUTSIDE } from '../compose/traffic.ts';
import type { Finding } from './check.ts';
import { endedMs, failureRatio, isOnEdge, startedIn, startedMs, type Evidence, type TimeRange } from './evidence.ts';
import { callsToReplacement, isHandshake } from './failover.ts';
import { describeMissingMessages, hasIdleProducers, resumedAfterMs } from './message-flows.ts';
import { message, formatRoundedMs, type ResilienceMessage } from './messages.ts';
import { phrases } from './phrases.ts';
import { healthyStatuses, withStatusChecked } from './status.ts';
import { hasCalls, isRare, nextRequestWithinMs } from './traffic-pattern.ts';
import { isBackgroundConnection } from './upstream.ts';

/** Time that a caller has to recover. It covers a backoff or an open circuit breaker of 30 s. */
const RECOVERY_TIMEOUT_MS = 35_000;
/**
 * Recovery timeout for a caller that still uses the callee's old address. It covers the 30 s for which the JVM and gRPC
 * cache DNS results, plus the timeout of a last connection attempt to the old address.
 */
export const STALE_ADDRESS_TIMEOUT_MS = 45_000;
/**
 * A caller is considered to have stopped trying if it receives this many requests after the fault without calling the
 * callee.
 */
const MIN_UPSTREAM_REQUESTS = 3;
/**
 * Failures count as lasting only if there are at least `LASTING_MIN_REQUESTS` requests and the failure ratio rose by
 * more than `LASTING_MIN_INCREASE`. Anything less may be noise.
 */
const LASTING_MIN_REQUESTS = 8;
const LASTING_MIN_INCREASE = 0.2;

type Traffic = Pick<Evidence, 'edge' | 'requests'>;
type TrafficAfter = Traffic & Pick<Evidence, 'after'>;

const callsIn = ({ edge, requests }: Traffic, range: TimeRange): ObservedRequest[] =>
  startedIn(requests, range).filter((request) => isOnEdge(edge, request));

const upstreamIn = ({ edge, requests }: Traffic, range: TimeRange): ObservedRequest[] =>
  startedIn(requests, range).filter(({ to }) => to === edge.from);

/**
 * Returns the first call to the callee that succeeded after the fault. If there is none, returns the first call that
 * failed over to another replica.
 */
function firstSuccessfulCall({ edge, before, after, requests, traffic }: Evidence): ObservedRequest | undefined {
  // With rare traffic, count only calls that started after the fault. A call that the fault held back succeeds as soon
  // as the fault ends, which does not prove that the caller will call again. With frequent traffic such a call may
  // count, because the later steady-state check detects a caller that has stopped.
  const timeOf = (call: ObservedRequest): number => (isRare(traffic) ? startedMs(call) : (endedMs(call) ?? 0));
  const responses = requests.filter((one) => one.outcome === 'answered' && timeOf(one) >= after.startMs);
  const normal = startedIn(requests, before);
  // Ignore handshakes and pings, unless the connection normally carries nothing else. A client that only connects and
  // pings has not recovered.
  const normallyHasRealCalls = normal.some((call) => isOnEdge(edge, call) && !isHandshake(call));
  const toCallee = responses.filter((call) => isOnEdge(edge, call) && !(normallyHasRealCalls && isHandshake(call)));
  const calls = toCallee.length > 0 ? toCallee : callsToReplacement(edge, normal, responses);
  return calls.toSorted((a, b) => (endedMs(a) ?? 0) - (endedMs(b) ?? 0))[0];
}

/**
 * Whether a rare call got another HTTP status after the fault than before it, such as 401 in place of 200. For frequent
 * calls, the wait for a steady state detects that.
 */
export function recoveredWithOtherStatus(evidence: Evidence): boolean {
  const call = isRare(evidence.traffic) ? firstSuccessfulCall(evidence) : undefined;
  return call !== undefined && hasFailed(withStatusChecked(call, healthyStatuses(callsIn(evidence, evidence.before))));
}

/** Time from the end of the fault until a call succeeded; null if none has. */
function callRecoveryMs(evidence: Evidence): number | null {
  const response = firstSuccessfulCall(evidence);
  return response === undefined ? null : (endedMs(response) ?? 0) - evidence.after.startMs;
}

/**
 * Time from the end of the fault until every kind of traffic on the connection (calls, sent and pushed messages) worked
 * again. Null if one kind did not.
 */
export function recoveryTimeMs(evidence: Evidence): number | null {
  const timesMs = evidence.traffic.flows.map((flow) =>
    flow === 'calls' ? callRecoveryMs(evidence) : resumedAfterMs(evidence, flow),
  );
  return timesMs.every((ms) => ms !== null) ? Math.max(...timesMs) : null;
}

/**
 * Whether the check must wait for the caller to recover. With rare traffic that wait takes a whole polling interval. It
 * is skipped if a later check will show the recovery (`defersRecovery`), or if traffic is rare and every call during
 * the fault got a response. After a restart it is never skipped.
 */
export function needsRecovery(evidence: Evidence): boolean {
  if (evidence.calleeRestarted === true) return true;
  if (evidence.defersRecovery === true) return false;
  const calls = callsIn(evidence, evidence.during);
  const gotResponse = (call: ObservedRequest): boolean =>
    (call.outcome === 'answered' || call.outcome === 'error') && (endedMs(call) ?? Infinity) <= evidence.during.endMs;
  return !(isRare(evidence.traffic) && calls.length > 0 && calls.every(gotResponse));
}

/**
 * How long the caller is given to recover. A caller that polls rarely gets two extra polling intervals, because its
 * first call may still fail on a dead connection from its pool.
 */
export const recoveryTimeoutMs = (evidence: Evidence): number =>
  (callsStaleAddress(evidence) ? STALE_ADDRESS_TIMEOUT_MS : RECOVERY_TIMEOUT_MS) +
  2 * nextRequestWithinMs(evidence.traffic);

export function describeRecovery(evidence: Evidence, recoveryMs: number | null): ResilienceMessage[] {
  if (recoveryMs === null) return [];
  // Omit the recovery time for rare traffic, where it would mostly measure the wait for the next request.
  if (isRare(evidence.traffic)) return [message('resilience.said.recovers')];
  const time = formatRoundedMs(recoveryMs);
  if (!hasCalls(evidence.traffic))
    return [message('resilience.said.messages-resume', { time }), ...describeMissingMessages(evidence)];
  const replica = firstSuccessfulCall(evidence)?.to ?? evidence.edge.to;
  return replica === evidence.edge.to
    ? [message('resilience.said.back', { time })]
    : [message('resilience.said.failed-over', { replica, time })];
}

/** Why a check cannot tell whether the caller recovers. */
export function whyRecoveryIsUnknown(evidence: Evidence): ResilienceMessage {
  if (isCalleeStarting(evidence)) return phrases.calleeStillStarting;
  return hasIdleProducers(evidence) ? message('resilience.said.producers-idle') : phrases.recoveryNotSeen;
}

/**
 * Start time of the first request, from any client, that the callee served after the fault. Infinity if there is none.
 */
function firstServedMs({ edge, after, requests }: TrafficAfter): number {
  return startedIn(requests, after)
    .filter(({ to, port, outcome }) => to === edge.to && port === edge.port && outcome === 'answered')
    .reduce((firstMs, request) => Math.min(firstMs, startedMs(request)), Infinity);
}

/** Whether the callee itself refused the call or responded with 5xx, as a service does while it starts. */
const wasRejected = ({ outcome, status = 0, isAstray }: ObservedRequest): boolean =>
  isAstray !== true && (outcome === 'refused' || status >= 500);

/**
 * Whether the callee is still starting, or has failed to start. In both cases, failing calls are not a weak spot of the
 * caller.
 */
function isCalleeStarting(evidence: Evidence): boolean {
  if (evidence.exits.some(({ service }) => service === evidence.edge.to)) return true;
  const finished = callsIn(evidence, evidence.after).filter((call) => endedMs(call) !== null);
  const last = finished.toSorted((a, b) => startedMs(a) - startedMs(b)).at(-1);
  return last !== undefined && wasRejected(last) && firstServedMs(evidence) === Infinity;
}

/**
 * When the callee was ready again, which is the earliest time at which the caller could have recovered. Normally this
 * is the end of the fault. If the callee rejected calls after that while it was starting, it is the time of the last
 * rejected call.
 */
export function calleeReadyMs(evidence: TrafficAfter): number {
  const servedMs = firstServedMs(evidence);
  return callsIn(evidence, evidence.after)
    .filter((call) => wasRejected(call) && startedMs(call) < servedMs)
    .reduce((lastMs, call) => Math.max(lastMs, startedMs(call)), evidence.after.startMs);
}

/** Finds a caller that exited, or whose connection did not work again although the callee was up. */
export function findRecoveryWeaknesses(evidence: Evidence): Finding[] {
  const { edge, after } = evidence;
  const exitFindings = findCallerExit(evidence);
  if (exitFindings.length > 0) return exitFindings;
  if (recoveryTimeMs(evidence) !== null || !needsRecovery(evidence) || isCalleeStarting(evidence)) return [];
  const key = symptomOf(evidence);
  if (key === null) return [];
  const time = formatRoundedMs(after.endMs - after.startMs);
  return [{ kind: 'no-recovery', description: message(key, { ...edge, time }) }];
}

export function findCallerExit({ edge, exits }: Pick<Evidence, 'edge' | 'exits'>): Finding[] {
  const exit = exits.find(({ service }) => service === edge.from);
  if (exit === undefined) return [];
  const { from, to, port } = edge;
  const description = message('resilience.weak.caller-ends', { from, to, port, code: exit.exitCode });
  return [{ kind: 'caller-ends', description }];
}

/** The message that says how a caller failed to recover. Null if it may simply have had nothing to send or receive. */
function symptomOf(evidence: Evidence): ResilienceMessage['text'] | null {
  const { edge, before, after, requests, traffic } = evidence;
  const hasResponse = callRecoveryMs(evidence) !== null;
  if (!hasResponse && callsStaleAddress(evidence)) return 'resilience.weak.no-recovery.address';
  if (!hasResponse && callsIn(evidence, after).some(hasFailed)) return 'resilience.weak.no-recovery';

  // No call failed, but some of the usual traffic is missing. Report that as a weak spot only if the caller had a
  // reason to send or receive something.
  if (isRare(traffic) || hasIdleProducers(evidence)) return null;
  if (traffic.flows.includes('pushed') && resumedAfterMs(evidence, 'pushed') === null)
    return 'resilience.weak.no-recovery.subscription';
  // A worker receives no requests, and makes calls by itself. A server makes calls only when it receives requests.
  const isWorker = !requests.some(({ to }) => to === edge.from);
  // The caller may use this connection only for background work, such as a cleanup queue. In that case its inbound
  // requests give it no reason to make a call.
  const isBackground = isBackgroundConnection(evidence);
  const hasReasonToCall = isWorker || (!isBackground && upstreamIn(evidence, after).length >= MIN_UPSTREAM_REQUESTS);
  if (!hasReasonToCall) return null;
  // If calls work again, or the connection has none, then the caller's one-way messages are what is missing.
  if (hasResponse || !hasCalls(traffic)) return 'resilience.weak.no-recovery.publisher';
  // The caller has stopped calling. This is a weak spot only if it made at least two calls before the fault.
  return callsIn(evidence, before).length >= 2 ? 'resilience.weak.no-recovery.silent' : null;
}

/** Whether the caller uses the address that the callee had before its restart. */
function callsStaleAddress(evidence: Evidence): boolean {
  const { edge, before, during, after, requests } = evidence;
  // Also search the calls made during the fault, because later calls may produce no packets. Once the kernel knows that
  // an address is unreachable, it sends nothing to that address for a while.
  const sinceFault = { startMs: during.startMs, endMs: after.endMs };
  const [lastCall] = callsIn(evidence, sinceFault).toSorted((a, b) => startedMs(b) - startedMs(a));
  if (lastCall?.isAstray === true || callsIn(evidence, after).some(({ isAstray }) => isAstray === true)) return true;
  // A call to the old address may be recorded as an external call, because no container has that address any more. So
  // also look for external calls that began to fail only with the fault.
  const failsOutside = (range: TimeRange): boolean =>
    callsIn({ edge: { ...edge, to: OUTSIDE }, requests }, range).some(hasFailed);
  return !failsOutside(before) && failsOutside(sinceFault);
}

/**
 * Finds a caller that recovered only in part, such as one whose pool keeps dead connections.
 * @param later a period that is long enough after the fault for transient failures to be over
 */
export function findLastingFailures(evidence: Traffic & Pick<Evidence, 'before'>, later: TimeRange): Finding[] {
  const calls = callsIn(evidence, later);
  const isCalleeFailing =
    calls.length > 0 &&
    calls.every(({ outcome, protocol }) => outcome === 'refused' || (outcome === 'error' && protocol === 'http'));
  const upstream = upstreamIn(evidence, later);
  // If the callee itself is failing, the caller is not at fault.
  if (isCalleeFailing || upstream.length < LASTING_MIN_REQUESTS) return [];
  const ratio = failureRatio(upstream);
  if (ratio <= failureRatio(upstreamIn(evidence, evidence.before)) + LASTING_MIN_INCREASE) return [];
  const values = { ...evidence.edge, percent: Math.round(ratio * 100) };
  return [{ kind: 'no-recovery', description: message('resilience.weak.no-recovery.partly', values) }];
}
