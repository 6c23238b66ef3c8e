/**
 * The `hung` fault: the callee accepts requests and never responds. It shows whether the caller has a timeout.
 *
 * In `browser → web → db` with the fault on `web → db`, web is the *caller*, its queries are *calls*, and the browser's
 * requests are *upstream requests*. A call is *overdue* when it has waited 33 s, longer than any common timeout. An
 * overdue call is one of:
 * - *blocking*: its upstream request got no response either, so the caller is stuck;
 * - *abandoned*: its upstream request got a response, so the caller moved on and only left the socket open;
 * - *background*: it has no upstream request (a queue worker, say), so the caller may or may not be stuck.
 *
 * The verdict depends on whether the caller timed out on any call. Background calls count against a caller only if it
 * never did. Mixed evidence is inconclusive.
 *
 * | The caller        | Passes if its overdue calls are | Has a weak spot if most of them are |
 * | ----------------- | ------------------------------- | ----------------------------------- |
 * | timed out on some | none, or all abandoned          | blocking                            |
 * | never timed out   | all abandoned                   | blocking or background              |
 *
 * Three special cases:
 * - A call that the caller closed only long after its upstream clients gave up counts as blocking.
 * - A caller that exited during the fault is not reported for a missing timeout. Its exit is a weak spot of its own.
 * - A fault during which no call was seen is assessed by `assessWithoutCalls`.
 *
 * `verdict.ts` adds the rules that all faults share, such as recovery.
 */
import type { ObservedRequest } from '../../compose/requests.ts';
import { abandonedBlockingRead } from '../blocking-reads.ts';
import type { Assessment, FaultDefinition, Measurements } from '../check.ts';
import { elapsedMs, endedMs, isInFlightAt, type Evidence } from '../evidence.ts';
import { findMisleadingHealthCheck, isCallerFailing } from '../health-checks.ts';
import { countLateCalls, upstreamTimeoutMs } from '../late-timeouts.ts';
import { assessMessages } from '../message-flows.ts';
import type { ResilienceMessage } from '../messages.ts';
import { affectedUpstream, describeOperations, haveFirstRequestsFinished, impactOn } from '../operations.ts';
import { countOverdueCalls, OVERDUE_AFTER_MS } from '../overdue-calls.ts';
import { phrases } from '../phrases.ts';
import { describeRecovery } from '../recovery.ts';
import { findRetryStorm } from '../retries.ts';
import type { CallerTiming } from '../timeouts.ts';
import { hasCalls, nextRequestWithinMs } from '../traffic-pattern.ts';
import { callsDuringFault } from '../upstream.ts';

/**
 * How long to keep the fault active while waiting for the caller's first call. The fault's maximum duration adds
 * `OVERDUE_AFTER_MS`, so that this call can still become overdue.
 */
const FIRST_CALL_WAIT_MS = 17_000;
/** If a caller retries at all, it is expected to do so within this time after a timeout. */
const RETRY_WINDOW_MS = 2_000;
/**
 * After a call times out, the fault stays active so that the upstream requests can end too, but only up to this total
 * fault duration.
 */
const UPSTREAM_WAIT_MS = 15_000;
/**
 * Duration of the fault on a connection that carries only one-way messages, and so has no calls that could time out.
 */
export const MESSAGE_HANG_MS = 8_000;

const passed = (observations: ResilienceMessage[]): Assessment => ({ impact: 'fine', observations, findings: [] });
const inconclusive = (reason: ResilienceMessage): Assessment => ({ ...passed([]), inconclusiveReason: reason });

export const hung: FaultDefinition = {
  name: 'hung',
  summary: 'connections stay open, and no response arrives',
  minDurationMs: 3_000,
  maxDurationMs: FIRST_CALL_WAIT_MS + OVERDUE_AFTER_MS,
  checksHealth: true,
  spec: ({ from, to }, forMs) => ({ kind: 'link', from: [from], to: [to], bothWays: false, hangShare: 1, forMs }),
  hasEnoughEvidence,
  // No call can succeed while the connection hangs. So if a call succeeded, the fault did not affect it.
  successBypassedFault: () => true,
  assess,
};

/**
 * Whether the fault can end. It can once a call is overdue, or once the caller's timeout and its effects have been
 * observed.
 */
function hasEnoughEvidence(evidence: Evidence): boolean {
  const { during, traffic } = evidence;
  const faultMs = during.endMs - during.startMs;
  const calls = callsDuringFault(evidence);
  if (calls.length === 0) {
    const carriesOnlyMessages = !hasCalls(traffic);
    return carriesOnlyMessages && faultMs >= MESSAGE_HANG_MS + nextRequestWithinMs(traffic);
  }
  const hasOverdueCall =
    faultMs >= OVERDUE_AFTER_MS && calls.some((call) => elapsedMs(call, during.endMs) >= OVERDUE_AFTER_MS);
  if (hasOverdueCall) return true;
  return hasShownTimeout(calls, during.endMs) && (haveFirstRequestsFinished(evidence) || faultMs >= UPSTREAM_WAIT_MS);
}

/**
 * Whether the caller has shown that it has a timeout. This needs a call that timed out more than `RETRY_WINDOW_MS` ago,
 * so that any retry has been seen. It is false while a call in flight has waited well past that timeout, or has a
 * command of which no call has ended yet: a caller may set a timeout on its reads and none on its writes.
 */
function hasShownTimeout(calls: readonly ObservedRequest[], nowMs: number): boolean {
  // `gave-up` means that the caller closed the connection while it waited.
  const timedOut = calls.filter(({ outcome }) => outcome === 'gave-up');
  const hadTimeToRetry = timedOut.some((call) => nowMs - (endedMs(call) ?? 0) > RETRY_WINDOW_MS);
  if (!hadTimeToRetry) return false;
  const timeoutMs = Math.max(...timedOut.map((call) => elapsedMs(call, nowMs)));
  const endedCommands = new Set(calls.flatMap((call) => (isInFlightAt(call, nowMs) ? [] : [call.command])));
  const mayLackTimeout = (call: ObservedRequest): boolean =>
    !endedCommands.has(call.command) || elapsedMs(call, nowMs) > timeoutMs + RETRY_WINDOW_MS;
  return !calls.some((call) => isInFlightAt(call, nowMs) && mayLackTimeout(call));
}

/**
 * Assesses whether the caller has a timeout, and reports how the hang affected the requests that the caller was
 * serving.
 */
function assess(evidence: Evidence, { operations, timing, recoveryMs }: Measurements): Assessment {
  const upstream = affectedUpstream(operations, evidence.edge);
  if (timing === null) {
    // No call was observed. If upstream requests were affected anyway, the packet capture missed whatever they waited
    // on. The check is then inconclusive.
    return upstream.length > 0 ? inconclusive(phrases.callsNotSeen) : assessWithoutCalls(evidence, recoveryMs);
  }

  const ofTimeout = assessTimeout(evidence, timing);
  const attempts = Math.round(timing.attempts ?? 1);
  // Background calls belong to no request, but can still occupy all of the caller's workers.
  const blocksCaller =
    operations.every(({ from }) => from === evidence.edge.from) &&
    isCallerFailing(evidence) &&
    !isCallerFailing({ ...evidence, during: evidence.before });
  return {
    ...ofTimeout,
    impact: blocksCaller ? 'broken' : impactOn(upstream),
    observations: [
      ...ofTimeout.observations,
      ...(attempts > 1 ? [phrases.attempts(attempts)] : []),
      ...describeOperations(upstream),
      ...(blocksCaller ? [phrases.callerStalls(evidence.edge)] : []),
    ],
    findings: [...ofTimeout.findings, ...findRetryStorm(evidence, timing), ...findMisleadingHealthCheck(evidence)],
  };
}

/** Applies the table at the top of this file. */
function assessTimeout(evidence: Evidence, { timeoutMs, longestWaitMs }: CallerTiming): Assessment {
  const { edge, during, exits } = evidence;
  const observations = timeoutMs === null ? [] : [phrases.timesOutAfter(timeoutMs)];
  // If the caller exited, its calls only appear to be waiting. The exit is reported as a separate weak spot.
  if (exits.some(({ service, atMs }) => service === edge.from && atMs < during.endMs)) return passed(observations);

  const overdue = countOverdueCalls(evidence);
  const { abandoned, background } = overdue;
  const blocking = overdue.blocking + countLateCalls(evidence, timeoutMs);
  if (timeoutMs !== null) {
    if (blocking > abandoned + background) return missingTimeout(evidence, longestWaitMs, observations);
    if (blocking + background > 0) return inconclusive(phrases.someCallsStillOpenAfter(longestWaitMs));
    return passed(observations);
  }

  const stuck = blocking + background;
  if (stuck > abandoned) return missingTimeout(evidence, longestWaitMs, observations);
  if (stuck === 0 && abandoned > 0) return passed([phrases.continuesWithoutResponse]);
  // Two cases remain: no call is overdue yet, or at least as many calls are abandoned as stuck.
  return inconclusive(phrases.noTimeoutWithin(longestWaitMs));
}

function missingTimeout(evidence: Evidence, longestWaitMs: number, observations: ResilienceMessage[]): Assessment {
  // The timeout of the upstream clients. Null unless the caller closed its calls long after those clients gave up.
  const clientTimeoutMs = upstreamTimeoutMs(evidence);
  const description =
    clientTimeoutMs === null
      ? phrases.stillWaitsAfter(evidence.edge, longestWaitMs)
      : phrases.waitsLongerThanItsClients(evidence.edge, longestWaitMs, clientTimeoutMs);
  return { ...passed(observations), findings: [{ kind: 'no-timeout', description }] };
}

/**
 * Assesses a fault during which no call was seen. That is normal for a stream of one-way messages, and for a worker
 * that waits on a queue.
 */
function assessWithoutCalls(evidence: Evidence, recoveryMs: number | null): Assessment {
  if (!hasCalls(evidence.traffic)) {
    const messages = assessMessages(evidence);
    const keptFlowing = messages.impact === 'fine';
    if (keptFlowing) return messages;
    return { ...messages, observations: [...messages.observations, ...describeRecovery(evidence, recoveryMs)] };
  }
  // The caller exited and was restarted, which explains the lack of calls. `verdict.ts` reports the restart.
  if (evidence.callerRestarted) return passed([]);
  // The packet capture does not report a blocking read such as `BLPOP` while it waits. If the worker reconnected, it
  // must have timed out on that read, so it passes.
  if (abandonedBlockingRead(evidence)) return passed([phrases.continuesWithoutResponse]);
  // Long polls do not count as calls, because they wait even without a fault. If the connection has any, name them as
  // the reason why the check is inconclusive.
  const hasLongPolls = (evidence.longPolls?.size ?? 0) > 0;
  return inconclusive(hasLongPolls ? phrases.onlyLongPolls : phrases.connectionUnused);
}
