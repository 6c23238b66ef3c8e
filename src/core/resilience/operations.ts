/**
 * Compares each operation (a kind of root request, such as `GET /orders`) during a fault with the reference period
 * before the fault: did it fail, stall, slow down or stay the same? Pure.
 */
import { hasFailed, type ObservedRequest } from '../compose/requests.ts';
import type { Impact } from './check.ts';
import { exceeds, median, TOLERANCES } from '../statistics.ts';
import {
  elapsedMs,
  failureRatio,
  hasFailedBy,
  inFlightIn,
  isBlockingRead,
  isInFlightAt,
  isOnEdge,
  startedIn,
  startedMs,
  type Evidence,
  type ServiceEdge,
} from './evidence.ts';
import { firstMessageMs, flowsDuringFault } from './message-flows.ts';
import type { Origin } from './origins.ts';
import { message, type ResilienceMessage } from './messages.ts';
import { commonStatus } from './status.ts';
import { hasCalls, isRare } from './traffic-pattern.ts';

/**
 * How an operation behaved during a fault. `stalls` means that its requests are still in flight after several times
 * their normal latency. `unclear` means that there were too few requests to tell.
 */
export type OperationState = 'same' | 'slower' | 'stalls' | 'fails-partly' | 'fails' | 'unclear';

export type OperationResult = Omit<Origin, 'share'> & {
  state: OperationState;
  /**
   * Median latency of the operation's requests that use the connection. `beforeMs` is measured before the fault, and
   * `duringMs` during it.
   */
  beforeMs: number | null;
  duringMs: number | null;
  /** Failure ratio during the fault, 0 to 1. */
  failed: number;
  /**
   * The most common HTTP status of all responses before the fault, and of the failed responses during it. Set only if
   * `during` is below 500, because alerts on 5xx would miss such failures.
   */
  status?: { before: number; during: number };
};

type Samples = { reference: readonly ObservedRequest[]; faulted: readonly ObservedRequest[] };

const MIN_REQUESTS = 3;
/**
 * On a connection with frequent traffic, the fault stays active until this many calls have ended, or until `SAMPLE_MS`
 * after the first call.
 */
const SAMPLE_CALLS = 8;
const SAMPLE_MS = 6_000;
/** A captured request is reported within this time, whether it has ended or not. */
const REPORTED_WITHIN_MS = 2_000;
/**
 * An upstream request is one of the "first requests" (see `haveFirstRequestsFinished`) if it starts at most this long
 * after the first call during the fault. The fault stays active until those requests have finished.
 */
const FIRST_REQUESTS_MS = 700;
/** A request is late when it takes longer than both `LATE_FACTOR` times the normal latency and `LATE_MS`. */
const LATE_FACTOR = 5;
const LATE_MS = 1_000;
/** A failure ratio must rise by more than this to count as a change. A smaller rise is noise. */
export const FAILURE_RATIO_TOLERANCE = 0.1;

export function evaluateOperations({ origins, traffic, before, during, requests }: Evidence): OperationResult[] {
  const minReference = isRare(traffic) ? 1 : MIN_REQUESTS;
  // Exclude requests that were still in flight when the fault began, because the fault may have affected them.
  const endedBeforeFault = inFlightIn(requests, before).filter((request) => !isInFlightAt(request, during.startMs));
  const requestsDuring = startedIn(requests, during);
  return origins.map(({ name, from, to, share, calls }) => {
    const hasRoute = (request: ObservedRequest): boolean => request.from === from && request.to === to;
    const hasName = (request: ObservedRequest): boolean => nameOf(request) === name;
    // A refused connection attempt has no command to identify its operation. Count it for every operation with the same
    // `from` and `to`.
    const isFailedConnect = (request: ObservedRequest): boolean => request.command === null && hasFailed(request);
    const overlapping = endedBeforeFault.filter((request) => hasRoute(request) && hasName(request));
    // Prefer requests that began within the reference period, because older ones may be a backlog from the previous
    // fault. A slow operation may have too few such requests. In that case, also use the older ones.
    const startedInReference = startedIn(overlapping, before);
    const samples = {
      reference: startedInReference.length >= minReference ? startedInReference : overlapping,
      faulted: requestsDuring.filter((request) => hasRoute(request) && (hasName(request) || isFailedConnect(request))),
    };
    const result = compareSamples(samples, during.endMs, share, minReference);
    const finished = samples.faulted.filter((request) => !isInFlightAt(request, during.endMs));
    return {
      name,
      from,
      to,
      calls,
      ...result,
      ...(isFailing(result) && statusChange({ ...samples, faulted: finished })),
    };
  });
}

/** Returns `status` if the fault made the operation fail with a new HTTP status below 500. */
function statusChange({ reference, faulted }: Samples): Pick<OperationResult, 'status'> {
  const below500 = faulted.filter((request) => hasFailed(request) && (request.status ?? 500) < 500);
  const [before, during] = [commonStatus(reference), commonStatus(below500)];
  if (before === null || during === null || during === before) return {};
  // Report the status only if it became clearly more frequent during the fault. Some statuses, such as an occasional
  // 404, also occur without a fault.
  const ratioIn = (requests: readonly ObservedRequest[]): number => {
    const responses = requests.filter(({ status }) => status !== undefined);
    return responses.filter(({ status }) => status === during).length / responses.length;
  };
  return ratioIn(faulted) > 2 * ratioIn(reference) + FAILURE_RATIO_TOLERANCE ? { status: { before, during } } : {};
}

export const isFailing = ({ state }: Pick<OperationResult, 'state'>): boolean =>
  state === 'fails' || state === 'fails-partly' || state === 'stalls';

export const isEvaluated = ({ state }: OperationResult): boolean => state !== 'unclear';

/** The operations that the fault affected, excluding those that the caller initiates itself. */
export const affectedUpstream = (operations: readonly OperationResult[], edge: ServiceEdge): OperationResult[] =>
  operations.filter(
    (operation) => operation.from !== edge.from && isEvaluated(operation) && operation.state !== 'same',
  );

/** The worst effect on any of the operations. */
export function impactOn(operations: readonly OperationResult[]): Impact {
  if (operations.some(isFailing)) return 'broken';
  return operations.some(({ state }) => state === 'slower') ? 'slower' : 'fine';
}

/**
 * Whether the first requests that the caller served during the fault have ended, so that their latency and status are
 * known.
 */
export function haveFirstRequestsFinished(evidence: Evidence): boolean {
  const { edge, origins, during, requests } = evidence;
  const initial = { startMs: during.startMs, endMs: (firstMessageMs(evidence) ?? during.startMs) + FIRST_REQUESTS_MS };
  const isUpstreamOperation = (request: ObservedRequest): boolean =>
    request.from !== edge.from &&
    origins.some(({ name, from, to }) => request.from === from && request.to === to && nameOf(request) === name);
  return !startedIn(requests, initial).some((one) => isUpstreamOperation(one) && isInFlightAt(one, during.endMs));
}

/** Whether enough requests were exposed to the fault, and have ended, to evaluate its effect. */
export function hasSampledFault(evidence: Evidence): boolean {
  const { edge, traffic, during, requests } = evidence;
  const firstMs = firstMessageMs(evidence);
  // No traffic was seen during the fault. If the connection normally carries only frequent one-way messages,
  // `SAMPLE_MS` of silence shows that they stopped.
  if (firstMs === null) return !hasCalls(traffic) && !isRare(traffic) && during.endMs - during.startMs >= SAMPLE_MS;
  const sampledMs = during.endMs - firstMs;
  if (sampledMs < REPORTED_WITHIN_MS || !haveFirstRequestsFinished(evidence)) return false;
  // The connection carries only one-way messages. There is enough evidence if they still flow, or once `SAMPLE_MS` has
  // passed.
  if (!hasCalls(traffic)) return flowsDuringFault(evidence) || sampledMs >= SAMPLE_MS;
  const ended = startedIn(requests, during).filter((one) => isOnEdge(edge, one) && !isInFlightAt(one, during.endMs));
  // Normally wait until `SAMPLE_CALLS` calls have ended. One call is enough if calls are rare, or once `SAMPLE_MS` has
  // passed.
  return ended.length >= (isRare(traffic) || sampledMs >= SAMPLE_MS ? 1 : SAMPLE_CALLS);
}

const nameOf = ({ command, protocol }: ObservedRequest): string => command ?? protocol;

/**
 * Classifies an operation by comparing its requests during the fault (`faulted`) with those before it (`reference`).
 * `usageRatio` is the fraction of its requests that use the connection. The first rule that applies decides:
 * 1. `unclear` if `faulted` is empty, or if the `reference` requests are too few or mostly failed.
 * 2. `fails` if at least half of the requests failed.
 * 3. Blocking reads are compared only by their failures.
 * 4. `predictOutcome` decides if some late requests (far slower than normal) are still in flight, and at least half of
 *    the requests that use the connection are late and have not succeeded.
 * 5. `fails-partly` if clearly more requests failed than before.
 * 6. `slower` or `same` according to the median latencies, if they can be compared.
 */
function compareSamples(
  { reference, faulted }: Samples,
  endMs: number,
  usageRatio: number,
  minReference: number,
): Pick<OperationResult, 'state' | 'beforeMs' | 'duringMs' | 'failed'> {
  const [beforeMs, duringMs] = [latencyMs(reference, endMs, usageRatio), latencyMs(faulted, endMs, usageRatio)];
  const failedCount = faulted.filter((request) => hasFailedBy(request, endMs)).length;
  const failed = failedCount / Math.max(1, faulted.length);
  const figures = { beforeMs, duringMs, failed };
  const hasReference = reference.length >= minReference && failureRatio(reference) < 0.5;
  if (beforeMs === null || duringMs === null || !hasReference) return { ...figures, state: 'unclear' };
  if (failed >= 0.5) return { ...figures, state: 'fails' };
  // If a cache serves most requests, even the failure of every miss can stay within the tolerance.
  const mostMissesFail = failureRatio(reference) === 0 && failedCount >= 2 && failed >= usageRatio / 2;
  const failsMore = mostMissesFail || failed > failureRatio(reference) + FAILURE_RATIO_TOLERANCE;
  // Blocking reads also wait without a fault, so only their failures are compared.
  if (reference.every(isBlockingRead)) return { ...figures, state: failsMore ? 'fails-partly' : 'same' };

  const late = faulted.filter((request) => elapsedMs(request, endMs) > Math.max(LATE_MS, LATE_FACTOR * beforeMs));
  const lateFinished = late.filter((request) => !isInFlightAt(request, endMs));
  // Count failed and in-flight requests together. With a long timeout, early requests have already failed while later
  // ones still wait, so neither group alone may reach half of the requests.
  const unserved = late.filter((request) => isInFlightAt(request, endMs) || hasFailed(request));
  if (late.length > lateFinished.length && unserved.length * 2 >= faulted.length * usageRatio)
    return { ...figures, state: predictOutcome(lateFinished, failsMore), duringMs: slowLatencyMs(late, endMs) };
  if (failsMore) return { ...figures, state: 'fails-partly' };
  if (faulted.every((request) => isInFlightAt(request, endMs))) return { ...figures, state: 'unclear' };
  // A fault cannot make requests much faster. If it seems to, the reference was disturbed by a backlog or a busy
  // machine, and could hide a slowdown.
  const isReferenceDisturbed = beforeMs > LATE_MS && exceeds(beforeMs, duringMs, TOLERANCES.noticeable);
  if (isReferenceDisturbed) return { ...figures, state: 'unclear' };
  return { ...figures, state: exceeds(duringMs, beforeMs, TOLERANCES.noticeable) ? 'slower' : 'same' };
}

/**
 * Estimates the median latency of an operation whose requests are mostly still in flight. Only requests that began
 * early enough to have finished are counted, because a recent request's wait so far says nothing about its latency. If
 * no request has finished, the longest wait is used as a lower bound.
 */
function slowLatencyMs(late: readonly ObservedRequest[], endMs: number): number | null {
  const finished = late.filter((request) => !isInFlightAt(request, endMs));
  const longestMs = Math.max(...(finished.length > 0 ? finished : late).map((one) => elapsedMs(one, endMs)));
  const early = late.filter((request) => startedMs(request) + longestMs <= endMs + 1);
  return median(early.map((request) => elapsedMs(request, endMs)));
}

/**
 * Predicts the state of an operation that still has requests in flight. Assumes that they will end like the `finished`
 * ones.
 */
function predictOutcome(finished: readonly ObservedRequest[], othersFailed: boolean): OperationState {
  if (finished.length === 0) return 'stalls';
  if (failureRatio(finished) >= 0.5) return 'fails';
  return othersFailed ? 'fails-partly' : 'slower';
}

/**
 * Returns the median latency of the requests that use the connection. `usageRatio` is their fraction of all requests.
 * Assumes that they are the slowest ones, and that a cache or another replica served the rest.
 */
function latencyMs(requests: readonly ObservedRequest[], endMs: number, usageRatio: number): number | null {
  const descending = requests.map((request) => elapsedMs(request, endMs)).toSorted((a, b) => b - a);
  return median(descending.slice(0, Math.max(MIN_REQUESTS, Math.ceil(usageRatio * descending.length))));
}

const WORST_FIRST = ['fails', 'stalls', 'fails-partly', 'slower', 'same'] as const;
/** Maximum number of operations named in a message. The rest appear as a count, such as "+3". */
const MAX_NAMES = 2;

export function describeOperations(operations: readonly OperationResult[]): ResilienceMessage[] {
  return WORST_FIRST.flatMap((state) => {
    const group = operations.filter((operation) => operation.state === state);
    return group.length === 0 ? [] : message(`resilience.said.${state}`, { names: namesOf(group) });
  });
}

export function namesOf(operations: readonly Pick<OperationResult, 'name' | 'status'>[]): string {
  const names = [
    ...new Set(operations.map(({ name, status }) => (status ? `${name} (${status.before} → ${status.during})` : name))),
  ];
  const more = names.length > MAX_NAMES ? [`+${names.length - MAX_NAMES}`] : [];
  return [...names.slice(0, MAX_NAMES), ...more].join(', ');
}
