/** The condition of every pass: the fault was in force, and enough of the connection's traffic met it. Pure. */
import { isService } from '../edge.ts';
import {
  elapsedMs,
  hasResponse,
  isBlockingRead,
  isFailedConnect,
  isInFlightAt,
  isOpaque,
  maxOf,
  REPORTED_WITHIN_MS,
} from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { isEvaluated, isFailing, lateAfterMs } from '../facts/operations.ts';
import { TRANSITION_MS } from '../facts/recovery.ts';
import { hasCalls, isRare, nextRequestWithinMs } from '../facts/traffic-pattern.ts';
import { operationKey } from '../facts/usage.ts';
import { servedCalls } from '../facts/writes.ts';
import { message } from '../message.ts';
import type { Call } from '../recording/events.ts';
import { holds, inconclusive, NETWORK_FAULTS, type Result, type Witness } from './claim.ts';
import { OVERDUE_MS, SHORT_WAIT_MS, waitingAgain } from './earlier-wait.ts';

/** The outage of a connection that is kept open. Common clients that limit their reconnects give up after 6 to 20 s. */
export const LONG_OUTAGE_MS = 30_000;

/**
 * A fault lasts until this many uses have met it, or for this long after the first. 60 uses show a defect of one code
 * path in twenty with a probability of 95 %. 24 cuts empty the default pool of common drivers.
 */
export const SAMPLES = {
  slow: { uses: 60, ms: 10_000 },
  hung: { uses: 60, ms: 5_000 },
  refused: { uses: 60, ms: 4_000 },
  cut: { uses: 24, ms: 8_000 },
} as const;
const isNetworkFault = (fault: string): fault is keyof typeof SAMPLES => fault in SAMPLES;
const MIN_FAULT_MS = 3_000;
/** Maximum wait for the first use of a connection with frequent traffic, and for each of its operations and jobs. */
const FIRST_USE_MS = 17_000;
/** A connection without calls is hung for this long. Longer silences, which heartbeats detect, are not tested. */
const MESSAGE_FAULT_MS = 8_000;
/** Requests that begin within this time after the first use must end before the fault does. */
const FIRST_REQUESTS_MS = 700;

/** How long to wait for requests that hang. No short fault is extended for a caller that is known to lack a timeout. */
export function patienceMs(facts: CheckFacts): number {
  const { known, fault, faultMs } = facts;
  const isKnown = fault === 'hung' ? waitingAgain(facts) : known.has('no-timeout') && faultMs < LONG_OUTAGE_MS;
  return isKnown ? SHORT_WAIT_MS : fault === 'slow' ? 29_000 : OVERDUE_MS;
}

/** The calls that the fault affected. */
export const affectedCalls = (facts: CheckFacts): Call[] =>
  facts.fault === 'cut'
    ? servedCalls(facts.timeline, facts.edge, facts.during).filter(({ isCut, isUnserved }) => isCut || isUnserved)
    : facts.calls.filter((call) => !facts.bypassesFault(call));

/**
 * What shows that the caller met the fault: the restart, or else the affected calls and the caller's exits. A caller
 * that made no call met it through the requests that needed one, or through the traffic that the fault interrupted.
 */
export function faultWitnesses(facts: CheckFacts): Witness[] {
  const { fault, edge, timeline, trial, during, nowMs, usage } = facts;
  if (fault === 'frozen') return heldCalls(facts);
  if (!NETWORK_FAULTS.includes(fault))
    return timeline.starts.filter(({ service, atMs }) => service === edge.to && atMs >= trial.atMs);
  const direct = [...affectedCalls(facts), ...facts.exits];
  if (direct.length > 0) return direct;
  const requests = facts.upstream.flatMap(({ begun }) => begun);
  if (requests.length > 0) return requests;
  const around = { startMs: during.startMs - FIRST_USE_MS - nextRequestWithinMs(usage.traffic), endMs: nowMs };
  return [
    ...timeline.seen(edge, around, 'caller'),
    ...timeline.messages(edge, 'sent', around),
    ...timeline.messages(edge, 'pushed', around),
  ];
}

/** One call for each open connection that the fault met. */
export function brokenConnections(facts: CheckFacts): Call[] {
  const calls = affectedCalls(facts).filter((call) => !isFailedConnect(call));
  return [...new Map(calls.map((call) => [call.callerPort, call])).values()];
}

export function firstUseMs(facts: CheckFacts): number | null {
  const [first] = affectedCalls(facts);
  return first === undefined ? null : Math.max(first.startMs, facts.during.startMs);
}

/** Whether messages still arrived near the end of the fault. Earlier ones may only have filled a buffer. */
export function messagesFlow({ timeline, edge, usage: { traffic }, during }: CheckFacts): boolean {
  const lastPartMs = isRare(traffic) ? Infinity : TRANSITION_MS + 2 * (traffic.intervalMs ?? 0);
  const startMs = Math.max(during.startMs + (isRare(traffic) ? 0 : TRANSITION_MS), during.endMs - lastPartMs);
  // A consumer is judged by its deliveries, not by its acknowledgements.
  return (
    timeline.messages(edge, traffic.flows.includes('pushed') ? 'pushed' : 'sent', { ...during, startMs }).length > 0
  );
}

export function exposure(facts: CheckFacts): Result {
  const { fault, edge, timeline, trial, usage } = facts;
  if (fault === 'frozen') return heldCalls(facts).length > 0 ? holds(heldCalls(facts)) : unreached(facts);
  if (!isNetworkFault(fault)) {
    // A service may crash and be restarted before its signal, which is not the restart under test.
    const sinceMs = isService(edge) ? (trial.phases.signalled ?? Infinity) : trial.atMs;
    const hasRestarted = timeline.startedMs(edge.to) >= sinceMs;
    return hasRestarted
      ? holds(faultWitnesses(facts))
      : inconclusive(message('resilience.said.not-restarted'), isService(edge) ? { awaits: 'fault' } : {});
  }
  if (facts.exits.length > 0 && facts.faultMs >= MIN_FAULT_MS) return holds(facts.exits);
  return hasCalls(usage.traffic) ? callExposure(facts, SAMPLES[fault]) : messageExposure(facts);
}

/** The calls, health checks among them, that the frozen replica left without a response. */
export const heldCalls = ({ calls, during, usage }: CheckFacts): Call[] =>
  calls.filter((call) =>
    isInFlightAt(call, during.endMs)
      ? elapsedMs(call, during.endMs) > lateAfterMs(maxOf(usage.calls.map((normal) => elapsedMs(normal))))
      : !hasResponse(call),
  );

const unreached = ({ faultMs }: CheckFacts): Result =>
  inconclusive(message('resilience.said.replica-unused'), faultMs < FIRST_USE_MS ? { awaits: 'fault' } : {});

const tooFew = (): Result => inconclusive(message('resilience.said.few'), { awaits: 'fault' });

function unused({ faultMs, usage }: CheckFacts, waitMs = FIRST_USE_MS): Result {
  const isDue = faultMs < Math.max(waitMs, nextRequestWithinMs(usage.traffic) + MIN_FAULT_MS);
  return inconclusive(message('resilience.said.silent'), { isUnused: true, ...(isDue && { awaits: 'fault' }) });
}

function callExposure(facts: CheckFacts, sample: { uses: number; ms: number }): Result {
  const { usage, during, faultMs, normal, operations, upstream, requests, fault } = facts;
  if (faultMs < MIN_FAULT_MS) return tooFew();
  const affected = affectedCalls(facts);
  const bypassing = facts.calls.filter((call) => call.startMs >= during.startMs && facts.bypassesFault(call));
  if (bypassing.length > affected.length) return inconclusive(message('resilience.said.not-in-force'));
  // A client that knows its connection to be down, or a pool that waits, fails requests without any call.
  const failing = fault === 'cut' ? undefined : upstream.find(({ result }) => isFailing(result));
  const firstMs = firstUseMs(facts) ?? failing?.begun[0]?.startMs ?? null;
  if (firstMs === null) return usage.calls.some(isBlockingRead) ? blockingReadExposure(facts) : unused(facts);

  const sampledMs = during.endMs - firstMs - REPORTED_WITHIN_MS;
  const uses = requests.length > 0 && fault !== 'cut' ? requests.length : affected.length;
  if (sampledMs < 0 || !(isRare(usage.traffic) || uses >= sample.uses || sampledMs >= sample.ms)) return tooFew();
  const isPatient = during.endMs - firstMs < patienceMs(facts) && facts.exits.length === 0;
  const hasFirstInFlight = upstream.some(({ begun }) =>
    begun.some((request) => request.startMs <= firstMs + FIRST_REQUESTS_MS && isInFlightAt(request, during.endMs)),
  );
  const isAwaited = ({ result }: (typeof operations)[number]): boolean =>
    !isEvaluated(result) &&
    sampledMs < Math.min(FIRST_USE_MS, sample.ms + 2 * (normal.kind(operationKey(result))?.intervalMs ?? 0));
  if ((isPatient && hasFirstInFlight) || (!isRare(usage.traffic) && operations.some(isAwaited))) return tooFew();

  const judged = fault === 'hung' ? upstream : operations;
  if (judged.length > 0 && !judged.some(({ result }) => isEvaluated(result)))
    return inconclusive(message('resilience.said.few'));
  return blindSpot(facts, uses) ?? holds(faultWitnesses(facts));
}

/** Why a failure could have gone unnoticed, although the traffic showed none. */
function blindSpot({ fault, upstream, company, usage, calls }: CheckFacts, uses: number): Result | null {
  const seemToWork = upstream.filter(({ result }) => !isFailing(result));
  if ((fault === 'hung' || fault === 'refused') && seemToWork.some(({ result }) => isOpaque(result.name)))
    return inconclusive(message('resilience.said.opaque'));
  // Under a concurrent fault, a service that both share may have run out of workers.
  const expected = upstream.reduce((sum, { begun, share }) => sum + begun.length * share, 0);
  const sharesService = [...usage.services].some((service) => service !== usage.to && company.has(service));
  const reached = Math.min(fault === 'cut' ? Infinity : uses, company.has(usage.from) ? calls.length : Infinity);
  return sharesService && reached < expected / 2 ? inconclusive(message('resilience.said.concurrent')) : null;
}

/** A blocking read is reported only once it has ended. One that timed out shows in the new connection of the next. */
export function reconnectedReads({ timeline, edge, after, during }: CheckFacts): Call[] {
  const readsIn = (range: typeof during): Call[] => timeline.calls(edge, range).filter(isBlockingRead);
  const before = readsIn({ startMs: during.startMs - FIRST_USE_MS, endMs: during.startMs });
  const earlier = new Set(before.map(({ callerPort }) => callerPort));
  const later = after === null ? [] : readsIn(after);
  return earlier.size > 0 && later.every(({ callerPort }) => !earlier.has(callerPort)) ? later : [];
}

function blockingReadExposure(facts: CheckFacts): Result {
  const reads = reconnectedReads(facts);
  return reads.length > 0
    ? holds(reads, () => message('resilience.said.lets-go'))
    : unused(facts, OVERDUE_MS + MIN_FAULT_MS);
}

function messageExposure(facts: CheckFacts): Result {
  const { fault, faultMs, usage, timeline, edge, during } = facts;
  const flows = messagesFlow(facts);
  if (isRare(usage.traffic)) {
    // With rare messages, silence may only mean that there was nothing to send.
    const hasTried = flows || timeline.seen(edge, during, 'caller').length > 0;
    if (!hasTried) return unused(facts, 0);
  }
  if (faultMs < (fault === 'hung' || !flows ? MESSAGE_FAULT_MS : MIN_FAULT_MS + TRANSITION_MS)) return tooFew();
  if (fault === 'refused' && flows) return inconclusive(message('resilience.said.not-in-force'));
  return fault === 'slow' && !flows ? inconclusive(message('resilience.said.silent')) : holds(faultWitnesses(facts));
}
