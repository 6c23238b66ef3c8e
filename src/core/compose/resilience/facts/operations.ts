/** Compares each operation (a kind of root request, such as `GET /orders`) under a fault with normal operation. Pure. */
import { exceeds, median, TOLERANCES } from '../../../shared/statistics.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { Call } from '../recording/events.ts';
import type { TimeRange, Timeline } from '../recording/timeline.ts';
import { elapsedMs, isBlockingRead, isFailedConnect, isInFlightAt, maxOf, nameOf } from './calls.ts';
import { classOf, commonStatus, type Normal } from './normal.ts';
import { operationKey, type Origin } from './usage.ts';

/** Stored. `stalls`: requests are still in flight after several times their normal latency. `unclear`: too few ended. */
type OperationState = 'same' | 'slower' | 'stalls' | 'fails-partly' | 'fails' | 'unclear';

export type OperationResult = Omit<Origin, 'share'> & {
  state: OperationState;
  /** Median latency of the requests that use the connection, before and during the fault. */
  beforeMs: number | null;
  duringMs: number | null;
  /** The 90th percentile of the latency during the fault. Missing from reports that earlier releases stored. */
  highMs?: number;
  /** Set if it worked without meeting the fault, which it may not in another run. */
  isCached?: true;
  /** Set if requests failed with their normal status, so that only their bodies show it. */
  failsByBody?: true;
  /** Failure ratio during the fault, 0 to 1. */
  failed: number;
  /** The most common HTTP status before the fault, and that of the failures during it. Set only if that is below 500. */
  status?: { before: number; during: number };
};

/** An operation's result with the requests that it rests on: all that began, those that ended, and those that failed. */
export type OperationSample = { result: OperationResult; share: number } & Record<'begun' | 'ended' | 'failed', Call[]>;

/** A request is late when it takes longer than both `LATE_FACTOR` times the normal latency and `LATE_MS`. */
const LATE_FACTOR = 5;
const LATE_MS = 1_000;
export const lateAfterMs = (normalMs: number): number => Math.max(LATE_MS, LATE_FACTOR * normalMs);
const MIN_REQUESTS = 3;
/** The latency just before a fault is a better reference than an old one, because the machine's load changes. */
const REFERENCE_MS = 2_000;

/** An operation's requests. A failed connection attempt has no name, so it counts for each operation on its route. */
export const requestsOf = (timeline: Timeline, origin: Origin, range: TimeRange): Call[] =>
  timeline.between(origin, range).filter((request) => nameOf(request) === origin.name || isFailedConnect(request));

export function sampleOperation(
  timeline: Timeline,
  normal: Normal,
  origin: Origin,
  during: TimeRange,
): OperationSample {
  const { share, ...operation } = origin;
  const key = operationKey(origin);
  const kind = normal.kind(key);
  const begun = requestsOf(timeline, origin, during);
  const ended = begun.filter((request) => !isInFlightAt(request, during.endMs));
  const failed = ended.filter(normal.fails);
  // The requests that use the connection are the slowest ones; a cache or another replica served the rest.
  const latencyMs = (requests: readonly Call[]): number | null => {
    const descending = requests.map((request) => elapsedMs(request, during.endMs)).toSorted((a, b) => b - a);
    return median(descending.slice(0, Math.max(MIN_REQUESTS, Math.ceil(share * descending.length))));
  };
  const recent = requestsOf(timeline, origin, { startMs: during.startMs - REFERENCE_MS, endMs: during.startMs }).filter(
    (request) => !isInFlightAt(request, during.startMs) && !normal.fails(request),
  );
  const [normalMs, recentMs] = [
    latencyMs(kind?.requests ?? []),
    recent.length >= MIN_REQUESTS ? latencyMs(recent) : null,
  ];
  const isBacklog = normalMs === null || recentMs === null || exceeds(recentMs, normalMs, TOLERANCES.notSettled);
  const beforeMs = isBacklog ? normalMs : recentMs;

  const served = ended.filter((request) => !normal.fails(request));
  const limitMs = Math.max(lateAfterMs(beforeMs ?? 0), 1.5 * maxOf(served.map((request) => elapsedMs(request))));
  const waitsMs = begun.flatMap((one) => (isInFlightAt(one, during.endMs) ? elapsedMs(one, during.endMs) : []));
  const stalls = waitsMs.some((ms) => ms > limitMs) && !begun.every(isBlockingRead);
  const duringMs = stalls && failed.length === 0 ? maxOf(waitsMs) : latencyMs(ended);
  const state = ((): OperationState => {
    if (kind === undefined || beforeMs === null || kind.failed * 2 > kind.requests.length) return 'unclear';
    if (normal.failsMore(key, failed.length, ended.length))
      return failed.length * 2 >= ended.length ? 'fails' : 'fails-partly';
    if (stalls) return 'stalls';
    if (duringMs === null) return 'unclear';
    return exceeds(duringMs, beforeMs, TOLERANCES.noticeable) && !ended.every(isBlockingRead) ? 'slower' : 'same';
  })();
  // A response that breaks off halfway, or that reports its error in the body, has the usual status.
  const whole = failed.filter(
    ({ status = 500, outcome }) =>
      status < 500 && outcome === 'answered' && classOf(status) !== classOf(kind?.status ?? 500),
  );
  const [before, after] = [kind?.status ?? null, commonStatus(whole)];
  // An occasional 404 also occurs without a fault, so the status itself must have become more frequent.
  const count = failed.filter(({ status }) => status === after).length;
  const hasNewStatus = isFailing({ state }) && normal.failsMore(key, count, ended.length);
  const status = before !== null && after !== null && hasNewStatus && { status: { before, during: after } };
  const result = {
    ...operation,
    state,
    beforeMs,
    duringMs,
    highMs: ended.map((one) => elapsedMs(one)).toSorted((a, b) => a - b)[Math.floor(0.9 * ended.length)] ?? 0,
    failed: failed.length / Math.max(1, ended.length),
    ...status,
    ...(failed.some((one) => one.outcome === 'answered' && !whole.includes(one)) && { failsByBody: true as const }),
  };
  return { result, share, begun, ended, failed };
}

export const isFailing = ({ state }: Pick<OperationResult, 'state'>): boolean =>
  state === 'fails' || state === 'fails-partly' || state === 'stalls';

export const isEvaluated = ({ state }: OperationResult): boolean => state !== 'unclear';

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
