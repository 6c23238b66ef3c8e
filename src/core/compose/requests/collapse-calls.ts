/**
 * Prepares a call tree for display. Repeated calls under one parent become one row, such as `14 × SELECT wp_options`,
 * which makes an N+1 query obvious. The terminal and the window show the same rows. Pure.
 *
 * A call lasts from `sentMs` to `returnedMs` on the caller's clock, and from `receivedMs` to `repliedMs` on the
 * callee's.
 */
import type { Certainty, Gap } from '#protocol/traces.ts';
import { NOISE_MS, type Call } from './call.ts';
import { selfTimeMs, type RequestTree } from './request-tree.ts';

/**
 * Minimum number of identical calls that are merged into one row. Fewer keep their own rows, so that a short trace
 * shows the exact order.
 */
const REPEATS_MIN = 3;
/** Two clocks on one machine may differ by this much before the difference counts as clock skew. */
const CLOCK_NOISE_MS = 1;
const LEAST_CERTAIN_FIRST: readonly Certainty[] = ['doubtful', 'likely', 'certain', 'read'];

export type Interval = { startMs: number; endMs: number };

/** One row of the displayed tree: a single call, or several that differ only in their times. */
export type CallRow = {
  /** The first of the calls. */
  call: Call;
  /** One interval per call, on the clock of the root request's caller, sorted by start time. */
  intervals: Interval[];
  /** The time during which at least one of the calls was in flight. */
  durationMs: number;
  /** Self time: the part of `durationMs` that delayed the response and was not spent in any child row. */
  selfMs: number;
  /** Whether the intervals' positions are estimates. If the clocks disagree, calls are centred within their parent. */
  isCentred: boolean;
  /** The lowest certainty among the calls' links to their parents. The highest is `read`: the trace ids match. */
  certainty: Certainty;
  /** Why children may be missing. */
  gap: Gap | null;
  children: CallRow[];
};

/**
 * A call with its position on the tree's timeline.
 * - `shiftMs` converts the timestamps of this call's caller to the clock of the root request's caller.
 * - `isAwaited` is false if the call ends after one of its ancestors, and so adds nothing to the response time.
 */
type PlacedCall = { tree: RequestTree; shiftMs: number; isCentred: boolean; isAwaited: boolean };

export const collapseCalls = (tree: RequestTree): CallRow =>
  rowOf([{ tree, shiftMs: 0, isCentred: false, isAwaited: true }]);

/** The row with the most self time, and its percentage of the response time; null if there is only one row. */
export function slowestRow(root: CallRow): { row: CallRow; percent: number } | null {
  if (root.children.length === 0) return null;
  const slowestIn = (row: CallRow): CallRow =>
    row.children.map(slowestIn).reduce((a, b) => (b.selfMs > a.selfMs ? b : a), row);
  const row = slowestIn(root);
  return { row, percent: Math.round((100 * row.selfMs) / Math.max(root.durationMs, 0.001)) };
}

function rowOf(calls: readonly PlacedCall[]): CallRow {
  const trees = calls.map(({ tree }) => tree);
  const intervals = calls.map(intervalOf);
  const durationMs = coveredMs(intervals);
  const summedMs = intervals.reduce((sum, { startMs, endMs }) => sum + endMs - startMs, 0);
  const summedSelfMs = calls.reduce((sum, { tree, isAwaited }) => sum + (isAwaited ? selfTimeMs(tree) : 0), 0);
  return {
    call: (trees[0] as RequestTree).call,
    intervals,
    durationMs,
    // Concurrent calls overlap, so summing their self times would count some time twice. Scale the sum down.
    selfMs: summedMs === 0 ? 0 : (summedSelfMs * durationMs) / summedMs,
    isCentred: calls.some(({ isCentred }) => isCentred),
    certainty: LEAST_CERTAIN_FIRST.find((certainty) => trees.some((tree) => tree.certainty === certainty)) ?? 'certain',
    gap: trees.find(({ gap }) => gap !== null)?.gap ?? null,
    children: rowsOf(calls.flatMap(childrenOf)),
  };
}

/** Groups repeated calls, even if other calls come between them. A group takes the position of its first call. */
function rowsOf(siblings: readonly PlacedCall[]): CallRow[] {
  const inOrder = siblings.toSorted((a, b) => intervalOf(a).startMs - intervalOf(b).startMs);
  const groups = Map.groupBy(inOrder, ({ tree }) => repeatKey(tree.call));
  return inOrder.flatMap((placed) => {
    const group = groups.get(repeatKey(placed.tree.call)) ?? [];
    if (group.length < REPEATS_MIN) return rowOf([placed]);
    return group[0] === placed ? rowOf(group) : [];
  });
}

const repeatKey = ({ to, kind, statement, hasFailed, isWaiting }: Call): string =>
  `${to} ${hasFailed} ${isWaiting} ${kind} ${statement}`;

const intervalOf = ({ tree: { call }, shiftMs }: PlacedCall): Interval => ({
  startMs: call.sentMs + shiftMs,
  endMs: call.returnedMs + shiftMs,
});

function childrenOf({ tree: { call, children }, shiftMs, isCentred, isAwaited }: PlacedCall): PlacedCall[] {
  const offsetMs = clockOffsetMs(call);
  return children.map((tree) => ({
    tree,
    shiftMs: shiftMs - offsetMs,
    isCentred: isCentred || offsetMs !== 0,
    isAwaited: isAwaited && tree.call.returnedMs <= call.repliedMs + NOISE_MS,
  }));
}

/** The length of the union of intervals that are sorted by start time. */
function coveredMs(intervals: readonly Interval[]): number {
  let [totalMs, untilMs] = [0, -Infinity];
  for (const { startMs, endMs } of intervals) {
    totalMs += Math.max(0, endMs - Math.max(startMs, untilMs));
    untilMs = Math.max(untilMs, endMs);
  }
  return totalMs;
}

/**
 * Estimates how far the callee's clock is ahead of the caller's. Returns 0 if the callee's timestamps lie between the
 * caller's, as they should. Otherwise it assumes that the request and the response took equally long to travel.
 */
function clockOffsetMs({ sentMs, returnedMs, receivedMs, repliedMs }: Call): number {
  if (receivedMs >= sentMs - CLOCK_NOISE_MS && repliedMs <= returnedMs + CLOCK_NOISE_MS) return 0;
  return (receivedMs + repliedMs - sentMs - returnedMs) / 2;
}
