/**
 * Whether the calls of two simultaneous writes overlapped. Most calls carry no trace header, so they are matched by name and
 * position with those of a write that was sent alone. Pure.
 */
import { elapsedMs, isHousekeeping, isLogin, maxOf, nameOf } from '../facts/calls.ts';
import { mayWrite } from '../facts/writes.ts';
import { isOnEdge } from '../edge.ts';
import type { Call } from '../recording/events.ts';
import type { Round, Series } from './rounds.ts';
import { isOnPlace, type Target } from './targets.ts';

/** The same call of both writes, the earlier first. */
export type CallPair = [Call, Call];

export type Overlap = {
  /** The calls that both had made when the first had written the destination, in order. */
  pairs: CallPair[];
  /** The calls that write the destination. */
  writes: Call[];
  /** Whether they are as many as two writes normally make. */
  haveBothWritten: boolean;
  isOverlapping: boolean;
  /** How many calls a write makes until it has written the destination. */
  position: number;
};

const BOUNDARY = /^(?:BEGIN|START|COMMIT|ROLLBACK)\b/;
/** A call that takes this many times as long as the other write's has waited for a lock. */
const WAIT_FACTOR = 3;

const endOf = ({ endMs }: Call): number => endMs ?? Infinity;
const namesakesOf = (call: Call, calls: readonly Call[]): Call[] =>
  calls.filter((other) => nameOf(other) === nameOf(call) && other.to === call.to);

/** The calls that the target's caller made for a round. */
function callsIn(series: Series, round: Round, { usage, isBackground }: Target): Call[] {
  const startMs = Math.min(...round.writes.map((write) => write.startMs));
  const nextMs = series.rounds[series.rounds.indexOf(round) + 1]?.atMs ?? Infinity;
  const endMs = isBackground ? nextMs : maxOf(round.writes.map(({ atMs }) => atMs));
  // Pollers overlap each other all the time, so a call to another store counts only if it is known to serve requests.
  const isJob = (call: Call): boolean => {
    const role = series.delayed.find((one) => isOnEdge(one, call))?.roles.get(nameOf(call));
    return isOnEdge(usage, call) ? role === 'background' : role !== 'request';
  };
  // A SELECT without a table may take a lock.
  const isIncidental = (call: Call): boolean =>
    isLogin(call) || (isHousekeeping(call) && !(nameOf(call) === 'SELECT' && call.protocol !== 'redis'));
  return series.calls.filter(
    (call) =>
      call.from === usage.from &&
      call.startMs >= startMs &&
      call.startMs < endMs &&
      !isIncidental(call) &&
      (isBackground ? isOnEdge(usage, call) : !isJob(call)),
  );
}

/** The call that writes the destination. If none names it, the first that writes anything, or else the last. */
function writeAmong(calls: readonly Call[], { usage, destination }: Target): Call | undefined {
  const own = calls.filter((call) => isOnEdge(usage, call));
  return (
    own.find((call) => mayWrite(call) && isOnPlace(call, destination.place)) ??
    own.find(({ write }) => write !== undefined) ??
    own.findLast(mayWrite) ??
    own.at(-1)
  );
}

/** Whether the later write waited for the earlier one's lock, or made the same write before that was committed. */
function hasCaughtUp(written: Call, pairs: readonly CallPair[], calls: readonly Call[]): boolean {
  const later = calls.slice(calls.indexOf(written) + 1);
  const boundary = later.find((call) => call.callerPort === written.callerPort && BOUNDARY.test(nameOf(call)));
  const visibleMs = endOf(boundary?.command === 'COMMIT' ? boundary : written);
  const hasWaited = ([first, second]: CallPair): boolean =>
    endOf(second) >= visibleMs && elapsedMs(second) > WAIT_FACTOR * elapsedMs(first);
  const isRival = ({ callerPort, startMs }: Call): boolean => callerPort !== written.callerPort && startMs < visibleMs;
  return pairs.slice(-1).some(hasWaited) || (written.command !== null && namesakesOf(written, later).some(isRival));
}

export function overlapOf(series: Series, round: Round, target: Target): Overlap {
  const [inTurn] = series.of('in-turn');
  const usual = inTurn === undefined ? [] : callsIn(series, inTurn, target);
  const alone = usual.filter(({ startMs }) => startMs < (inTurn?.writes[1]?.startMs ?? 0));
  const write = writeAmong(alone, target);
  if (write === undefined)
    return { pairs: [], writes: [], haveBothWritten: false, isOverlapping: false, position: Infinity };
  const [calls, leading] = [callsIn(series, round, target), alone.slice(0, alone.indexOf(write) + 1)];
  const writes = namesakesOf(write, calls);
  // Under TLS all calls have one name, so only the position tells which of them is the write.
  const written = writes[2 * (namesakesOf(write, leading).length - 1)] ?? writes.at(-1);
  const writtenMs = written?.endMs ?? -Infinity;
  const begun = calls.filter(({ startMs }) => startMs < writtenMs);
  const pairs = leading.flatMap((call): CallPair[] => {
    const [ofOne, ofBoth] = [namesakesOf(call, leading), namesakesOf(call, begun)];
    const index = ofOne.indexOf(call);
    const [first, second] = ofBoth.slice(2 * index);
    return first && second && index < ofBoth.length - ofOne.length ? [[first, second]] : [];
  });
  const haveBothWritten = writes.length >= 2 * namesakesOf(write, alone).length;
  const isInStep = ([first, second]: CallPair): boolean => second.startMs < endOf(first);
  // A write that is merely late makes its latest call long after the other did. One that waits for a lock makes none.
  const wereInStep = write.command === null ? pairs.some(isInStep) : pairs.slice(-1).some(isInStep);
  const passedSameCheck = round.kind === 'same' && haveBothWritten && writes.length > namesakesOf(write, usual).length;
  const wasTurnedAway =
    !target.isBackground && round.writes.some(({ atMs, status }) => atMs < writtenMs && (status ?? 500) < 500);
  return {
    pairs,
    writes,
    haveBothWritten,
    isOverlapping:
      wereInStep || passedSameCheck || wasTurnedAway || (written !== undefined && hasCaughtUp(written, pairs, calls)),
    position: leading.length,
  };
}

/** Whether the writes of a round met where the application decides about them. */
export function haveMet(series: Series, round: Round, target: Target): boolean {
  if (overlapOf(series, round, target).isOverlapping) return true;
  const [inTurn] = series.of('in-turn');
  if (!target.isBackground || round.kind !== 'same' || inTurn === undefined) return false;
  // If a repeated request starts no job, the check is in the request.
  const ofJobs = callsIn(series, inTurn, target).filter((call) => isOnPlace(call, target.destination.place));
  return (
    ofJobs.length > 0 &&
    ofJobs.every(({ startMs }) => startMs < (inTurn.writes[1]?.startMs ?? 0)) &&
    series.awaited.some((usage) => overlapOf(series, round, { ...target, usage, isBackground: false }).isOverlapping)
  );
}
