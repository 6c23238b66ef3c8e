/** Whether a service took two simultaneous writes one after the other. No delay makes such writes overlap. Pure. */
import { isOnEdge } from '../edge.ts';
import { isInFlightAt, maxOf, nameOf } from '../facts/calls.ts';
import { haveMet } from '../races/overlap.ts';
import type { Round, Series } from '../races/rounds.ts';
import type { Call } from '../recording/events.ts';

/** Two writes that take turns on one connection make about twice as many calls as one does. */
const CALLS_FACTOR = 1.5;

const widthOf = (calls: readonly Call[]): number =>
  maxOf(calls.map(({ startMs }) => calls.filter((one) => one.startMs <= startMs && isInFlightAt(one, startMs)).length));

/** The calls for the round's requests, before its first response and after it. */
function callsAround(series: Series, { writes }: Round): Record<'before' | 'after', Call[]> {
  const [startMs, endsMs] = [Math.min(...writes.map((write) => write.startMs)), writes.map(({ atMs }) => atMs)];
  const isAwaited = (call: Call): boolean =>
    series.awaited.some((usage) => isOnEdge(usage, call) && usage.roles.get(nameOf(call)) !== 'background');
  const calls = series.calls.filter(
    (call) => call.startMs >= startMs && call.startMs < maxOf(endsMs) && isAwaited(call),
  );
  const { before = [], after = [] } = Object.groupBy(calls, (call) =>
    call.startMs < Math.min(...endsMs) ? 'before' : 'after',
  );
  return { before, after };
}

/** Null while the taps have yet to report the calls of the later write. */
export function wasSerial(series: Series, round: Round, delayMs: number): boolean | null {
  const [[inTurn], [first, second]] = [series.of('in-turn'), round.writes];
  if (!inTurn || !first?.status || !second?.status || second.atMs - first.atMs < delayMs) return false;
  const [alone, { before, after }] = [callsAround(series, inTurn).before, callsAround(series, round)];
  if (before.length >= CALLS_FACTOR * alone.length || widthOf(before) > widthOf(alone)) return false;
  if (series.targets.some((target) => !target.isBackground && haveMet(series, round, target))) return false;
  return after.length > 0 || null;
}
