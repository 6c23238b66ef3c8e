/**
 * Plans a trace's animation, slowed down enough to follow. Each hop is an outbound leg, a pause for the work and a
 * return leg. A nested hop starts when its parent arrives; concurrent hops overlap.
 */
import type { Trace } from '#protocol/stream.ts';

export const LEG_MS = 210;

type Leg = { from: string; to: string; startMs: number; endMs: number; isResponse: boolean };
export type TracePlan = { legs: Leg[]; endMs: number };

type Hop = Trace['hops'][number];

/** Animated pause for a hop's work, on a log scale: 60 ms for none, about 300 ms for one second. */
export function workMs(durationMs: number): number {
  return 60 + 80 * Math.log10(1 + Math.max(0, durationMs));
}

/**
 * Plans a trace's animation from `startMs`. Returns its legs (one-way trips between two nodes) in order of their start.
 */
export function planTrace(hops: readonly Hop[], startMs: number): TracePlan {
  const sorted = [...hops].sort((a, b) => a.startMs - b.startMs || b.endMs - a.endMs);
  const planned = new Set<Hop>();
  const legs: Leg[] = [];

  /** Adds the legs of a hop and of the hops nested in it. Returns the time at which the hop's response arrives. */
  const planHop = (hop: Hop, leaveMs: number): number => {
    planned.add(hop);
    const arriveMs = leaveMs + LEG_MS;
    legs.push({ from: hop.from, to: hop.to, startMs: leaveMs, endMs: arriveMs, isResponse: false });
    const nested = sorted.filter(
      (other) =>
        !planned.has(other) && other.from === hop.to && other.startMs >= hop.startMs && other.endMs <= hop.endMs,
    );
    // `doneMs` and `nestedLeaveMs` are animation times. `tracedEndMs` is on the trace's clock, like the hops' times.
    let doneMs = nested.length === 0 ? arriveMs + workMs(hop.endMs - hop.startMs) : arriveMs;
    let nestedLeaveMs = arriveMs;
    let tracedEndMs = -Infinity;
    for (const other of nested) {
      // Skip this hop if a recursive call for an earlier hop has already planned it.
      if (planned.has(other)) continue;
      // If the trace shows this hop starting after the previous hops ended, start its animation after theirs end.
      if (other.startMs >= tracedEndMs) nestedLeaveMs = doneMs;
      doneMs = Math.max(doneMs, planHop(other, nestedLeaveMs));
      tracedEndMs = Math.max(tracedEndMs, other.endMs);
    }
    legs.push({ from: hop.to, to: hop.from, startMs: doneMs, endMs: doneMs + LEG_MS, isResponse: true });
    return doneMs + LEG_MS;
  };

  let endMs = startMs;
  for (const hop of sorted) if (!planned.has(hop)) endMs = planHop(hop, endMs);
  return { legs: legs.sort((a, b) => a.startMs - b.startMs), endMs };
}
