/**
 * The one definition of background work. A call that overlaps a request need not belong to it, so a command's role is
 * decided from all of its calls in normal operation. Pure.
 */
import { wilsonInterval } from '../../../shared/load/latency-counts.ts';
import { median } from '../../../shared/statistics.ts';
import type { Call } from '../recording/events.ts';
import type { TimeRange } from '../recording/timeline.ts';
import { elapsedMs } from './calls.ts';
import type { Link } from './links.ts';

/**
 * - `request`: the service sends the command only to serve a request.
 * - `background`: it sends the command by itself, as a job or a queue worker does.
 * - `unknown`: it does both, or it was too busy for the traffic to tell.
 */
export type Role = 'request' | 'background' | 'unknown';

/** Fewer calls without a parent than this fraction are misreadings of the capture. */
const MIN_ORPHAN_RATIO = 0.05;
/** A request makes its call at the same point each time. An unrelated job's calls are spread over half of its duration. */
const MAX_SPREAD = 0.15;
const MIN_PARENTS = 5;

/** `busy` is the chance that a job's call overlaps a request, and `gapMs` the mean time between requests. */
type Load = { busy: number; gapMs: number };

export function loadOf(requests: readonly Call[], { startMs, endMs }: TimeRange): Load {
  let [busyMs, untilMs] = [0, startMs];
  for (const request of requests) {
    const requestEndMs = Math.min(request.endMs ?? endMs, endMs);
    busyMs += Math.max(0, requestEndMs - Math.max(request.startMs, untilMs));
    untilMs = Math.max(untilMs, requestEndMs);
  }
  return { busy: busyMs / Math.max(1, endMs - startMs), gapMs: (endMs - startMs) / Math.max(1, requests.length) };
}

/** `calls` have one command, and `load` is that of their service. */
export function roleOf(calls: readonly Call[], links: ReadonlyMap<Call, Link>, { busy, gapMs }: Load): Role {
  const linked = calls.filter((call) => links.has(call));
  const orphans = calls.length - linked.length;
  if (linked.length === 0) return 'background';
  const hasOrphans = orphans >= Math.max(Math.min(2, linked.length), MIN_ORPHAN_RATIO * calls.length);
  const followsRequests =
    linked.some((call) => links.get(call)?.isTraced) ||
    (wilsonInterval(linked.length, calls.length)?.low ?? 0) > busy ||
    hasFixedPosition(linked, links, gapMs);
  if (followsRequests) return hasOrphans ? 'unknown' : 'request';
  return hasOrphans ? 'background' : 'unknown';
}

/** Whether a request's first such call follows its arrival, or its last one precedes its response, by a steady time. */
function hasFixedPosition(calls: readonly Call[], links: ReadonlyMap<Call, Link>, gapMs: number): boolean {
  const groups = [...Map.groupBy(calls, (call) => links.get(call)?.parent)].flatMap(([parent, children]) =>
    parent === undefined || parent.endMs === null ? [] : { parent, endMs: parent.endMs, children },
  );
  // Among many concurrent requests, the linker finds one that fits any call well.
  const limitMs = MAX_SPREAD * Math.min(gapMs, median(groups.map(({ parent }) => elapsedMs(parent))) ?? 0);
  const isSteady = (offsetsMs: number[]): boolean => {
    const middleMs = median(offsetsMs) ?? 0;
    return 2 * (median(offsetsMs.map((ms) => Math.abs(ms - middleMs))) ?? 0) < limitMs;
  };
  return (
    groups.length >= MIN_PARENTS &&
    (isSteady(groups.map(({ parent, children }) => (children[0]?.startMs ?? 0) - parent.startMs)) ||
      isSteady(groups.map(({ endMs, children }) => endMs - (children.at(-1)?.endMs ?? 0))))
  );
}
