/**
 * Whether a part of a service's background work has stopped. A worker that takes no more jobs may go on sending
 * heartbeats or asking for a lock, so that its connections look healthy. Pure.
 */
import { isSetupCommand } from '#containers/compose/protocol/setup-commands.ts';
import { hasFailed } from '../../project/requests.ts';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { Call } from '../recording/events.ts';
import type { TimeRange, Timeline } from '../recording/timeline.ts';
import { hasResponse, isBlockingRead, isBroker, isHousekeeping, maxOf, nameOf, UNKNOWN_COMMAND } from './calls.ts';
import type { Normal } from './normal.ts';
import { STARTING_MS } from './symptoms.ts';
import { isRare } from './traffic-pattern.ts';
import { keyOfCall, operationKey, type Usage } from './usage.ts';
import { mayWrite } from './writes.ts';

/** A routine normally pauses for 4 s at most. One that is absent for this long has stopped. */
export const STALL_MS = 30_000;
/** Below this fraction of its normal rate, a call may be that of a health check or of another job. */
const MIN_PACE = 0.1;
/** A routine whose rate is within this fraction of the normal one is neither catching up nor held back. */
const PACE_TOLERANCE = 0.25;

/** How much a call shows that work gets done. */
const WEIGHTS = { wait: 0, read: 1, bookkeeping: 2, result: 3 };

/** A kind of call or message that a service makes regularly, and not for a request. `perMs` is null for messages. */
export type Routine = {
  usage: Usage;
  name: string;
  weight: number;
  perMs: number | null;
  successesIn(range: TimeRange): number;
};

export type Stall = {
  /** The weightiest first. */
  stopped: [Routine, ...Routine[]];
  going: Routine[];
  /** Whether what has stopped outweighs all that goes on, so that a long batch is unlikely to explain it. */
  isClear: boolean;
  /** Whether a backlog may explain it: a busy worker does not ask for more work. */
  mayBeBusy: boolean;
};

type Seen = { timeline: Timeline; normal: Normal };

const isRegular = ({ from, to, traffic, failureRatio }: Usage): boolean =>
  from !== to && to !== OUTSIDE && !isRare(traffic) && failureRatio <= 0.5;

function weightOf(call: Call): number {
  if (isBlockingRead(call)) return WEIGHTS.wait;
  if (!mayWrite(call) || call.command === 'PUBLISH') return WEIGHTS.read;
  return call.protocol === 'redis' || isBroker(call.protocol) ? WEIGHTS.bookkeeping : WEIGHTS.result;
}

export function routinesOf(seen: Seen, service: string): Routine[] {
  const { timeline, normal } = seen;
  return normal.usages
    .filter((usage) => usage.from === service && isRegular(usage))
    .flatMap((usage) => [
      ...usage.origins.flatMap((origin) => {
        const kind = origin.from === service ? normal.kind(operationKey(origin)) : undefined;
        const sample = kind?.requests.at(-1);
        if (!kind || !sample || isRare(kind) || kind.failed * 2 > kind.requests.length) return [];
        if (isHousekeeping(sample) || isSetupCommand(sample.protocol, sample.command)) return [];
        const perMs = kind.requests.length / (normal.range.endMs - normal.range.startMs);
        const successesIn = (range: TimeRange): number => callsLike(seen, sample, range).length;
        return { usage, name: origin.name, weight: weightOf(sample), perMs, successesIn };
      }),
      ...usage.traffic.flows.flatMap((flow) => {
        if (flow === 'calls' || (flow === 'sent' && usage.parents.size > 0)) return [];
        const successesIn = (range: TimeRange): number => timeline.messages(usage, flow, range).length;
        return { usage, name: usage.protocol, weight: WEIGHTS.read, perMs: null, successesIn };
      }),
    ]);
}

/** The successful calls of this kind, also those that have moved to another replica of the callee or of the caller. */
function callsLike({ timeline, normal }: Seen, sample: Call, range: TimeRange): Call[] {
  const isAlike = (call: Call): boolean => {
    if (call.from !== sample.from || call.to !== sample.to)
      return call.command === sample.command && normal.kind(keyOfCall(call)) === undefined;
    // A prepared statement gains or loses its name when its connection is replaced.
    const isRenamed = [call.command, sample.command].includes(UNKNOWN_COMMAND) && !isHousekeeping(call);
    return isRenamed || nameOf(call) === nameOf(sample);
  };
  return timeline.edges
    .filter(({ from, to, port }) => port === sample.port && (from === sample.from || to === sample.to))
    .flatMap((edge) => timeline.calls(edge, range))
    .filter((call) => call.outcome === 'answered' && isAlike(call));
}

/** The routine's rate in the range, relative to the normal one. */
const paceOf = (routine: Routine, range: TimeRange): number =>
  routine.perMs === null
    ? Math.min(1, routine.successesIn(range))
    : routine.successesIn(range) / (routine.perMs * (range.endMs - range.startMs));

/** The state at the end of `after`; null if nothing has stopped. Work that had ended by itself before `faultMs` has not. */
export function stallOf(seen: Seen, service: string, faultMs: number, after: TimeRange): Stall | null {
  const lately = { ...after, startMs: Math.max(after.startMs, after.endMs - STALL_MS) };
  const before = { startMs: faultMs - STALL_MS, endMs: lately.startMs };
  const routines = routinesOf(seen, service).toSorted((a, b) => b.weight - a.weight);
  const [first, ...others] = routines.filter((one) => one.successesIn(lately) === 0 && one.successesIn(before) > 0);
  if (first === undefined) return null;
  const middleMs = (lately.startMs + lately.endMs) / 2;
  const halves = [
    { ...lately, endMs: middleMs },
    { ...lately, startMs: middleMs },
  ];
  const going = routines.filter((routine) => halves.every((half) => paceOf(routine, half) >= MIN_PACE));
  const weight = maxOf(
    going.map((routine) => routine.weight),
    -1,
  );
  const isClear = first.weight > weight;
  const isOffPace = going.some((routine) => Math.abs(paceOf(routine, lately) - 1) > PACE_TOLERANCE);
  const isNeverIdle = first.weight === WEIGHTS.wait && weight > WEIGHTS.read;
  return { stopped: [first, ...others], going, isClear, mayBeBusy: !isClear && (isOffPace || isNeverIdle) };
}

/** Whether those that may give the service its work, directly or through a store, have done so lately. */
export function isSupplied({ timeline, normal }: Seen, service: string, nowMs: number): boolean {
  const shared = new Set([service, ...normal.usages.flatMap(({ from, to }) => (from === service ? to : []))]);
  const suppliers = normal.usages.filter((usage) => usage.from !== service && shared.has(usage.to) && isRegular(usage));
  const states = suppliers.flatMap((usage) => {
    const supplies = (call: Call): boolean => mayWrite(call) && !hasFailed(call) && !normal.fails(call);
    const isUsual = (call: Call): boolean => !isRare(normal.kind(keyOfCall(call)) ?? usage.traffic);
    if (!usage.calls.some((call) => supplies(call) && isUsual(call))) return [];
    const isActive = timeline.seen(usage, { startMs: nowMs - STALL_MS, endMs: nowMs }, 'callee').some(supplies);
    return { isActive, isForRequests: usage.from === OUTSIDE || usage.parents.size > 0 };
  });
  // Another worker may be idle only because this one has stopped.
  return (
    states.every(({ isActive, isForRequests }) => isActive || !isForRequests) &&
    (states.length === 0 || states.some(({ isActive }) => isActive))
  );
}

/** Whether a worker has shown no sign of life since it started. It listens on no port that would show its progress. */
export function isSilentSinceStart(seen: Seen, service: string, nowMs: number): boolean {
  const { timeline } = seen;
  const life = { startMs: timeline.startedMs(service), endMs: nowMs };
  if (life.startMs === -Infinity || timeline.crashesOf(service, life.startMs - STALL_MS).length > 1) return false;
  const routines = routinesOf(seen, service);
  return (
    routines.length > 0 &&
    routines.every((routine) => paceOf(routine, life) < MIN_PACE) &&
    !timeline.inbound(service, life).some(hasResponse)
  );
}

export const isLoading = (seen: Seen, service: string, nowMs: number): boolean =>
  nowMs - seen.timeline.startedMs(service) < STARTING_MS && isSilentSinceStart(seen, service, nowMs);
