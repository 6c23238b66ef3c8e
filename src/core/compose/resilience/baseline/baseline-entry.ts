/**
 * What a baseline keeps of one check, and whether a later result is worse. A figure is compared with the top of the
 * range that it could have had in the baseline's own run. Pure.
 */
import { z } from 'zod';
import { exceeds, TOLERANCES } from '../../../shared/statistics.ts';
import { OVERDUE_MS } from '../claims/earlier-wait.ts';
import { isOnEdge, type ServiceEdge } from '../edge.ts';
import { maxOf } from '../facts/calls.ts';
import { isFailing, type OperationResult } from '../facts/operations.ts';
import { isRare } from '../facts/traffic-pattern.ts';
import { formatRoundedMs, message, type ResilienceMessage } from '../message.ts';
import { FAULT_NAMES } from '../recording/events.ts';
import type { Cell, CellState } from '../claims/cell.ts';
import { requestsOf } from '../result/comparison.ts';
import { FIRST_FAULTS } from '../result/coverage.ts';
import type { ConnectionRow, ResilienceReport } from '../result/report.ts';

const STATES = ['fine', 'slower', 'broken', 'weak', 'unclear'] as const satisfies readonly CellState[];
export const entrySchema = z.object({
  state: z.enum(STATES),
  weaknesses: z.array(z.string()).default([]),
  /** The kinds of weak spots that the check could not see. */
  unseen: z.array(z.string()).optional(),
  /** Latency that the fault added to the slowest operation, ms. */
  addedMs: z.number().nullable().default(null),
  /** The top of its range within that run: for a slow request, or for the one with the most calls. */
  addedUpToMs: z.number().optional(),
  /** The caller's timeout. */
  givesUpAfterMs: z.number().nullable().default(null),
  /** Where one timeout is missing: the longest call, which shows whether another one is removed. */
  longestWaitMs: z.number().optional(),
  recoveredMs: z.number().nullable().default(null),
  /** The top of its range: had the fault ended at the worst moment. */
  recoveredUpToMs: z.number().optional(),
  /** For a check in which some requests failed or that found a weak spot: the operations that still worked. */
  unaffected: z.array(z.string()).optional(),
  /** For a weak spot: the requests that showed it. Only a run that sends them again can call it fixed. */
  requests: z.array(z.string()).optional(),
  /** By kind of weak spot, what else it took to show it. */
  shownBy: z
    .record(
      z.string(),
      z.object({
        connections: z.number().exactOptional(),
        outageMs: z.number().exactOptional(),
        earlierFaults: z.array(z.enum(FAULT_NAMES)).exactOptional(),
        isByChance: z.literal(true).exactOptional(),
      }),
    )
    .optional(),
});
export type BaselineEntry = z.infer<typeof entrySchema>;

/** Describes the first way, other than a new weak spot, in which the check is worse than `before`; null if there is none. */
export function findRegression(before: BaselineEntry, cell: Cell, after: BaselineEntry): ResilienceMessage | null {
  const failing = operationsIn(cell, isFailing);
  const isBroken = after.state === 'broken';
  const wasWorking = before.state === 'fine' || before.state === 'slower';
  const hasNewFailure = failing.some((operation) => before.unaffected?.includes(operation));
  if (hasNewFailure || (wasWorking && isBroken && cell.fault !== 'cut')) return message('resilience.worse.fails');
  const figures = [
    // The baseline stores no added latency for a check that was `fine`.
    ['addedMs', before.state === 'fine' ? 0 : before.addedMs, before.addedUpToMs, TOLERANCES.regression],
    ['givesUpAfterMs', before.givesUpAfterMs, undefined, TOLERANCES.regression],
    ['longestWaitMs', before.longestWaitMs ?? null, undefined, TOLERANCES.regression],
    ['recoveredMs', before.recoveredMs, before.recoveredUpToMs, TOLERANCES.slowerRecovery],
  ] as const;
  for (const [field, previous, highest, tolerance] of figures) {
    const current = after[field] ?? null;
    if (previous !== null && current !== null && exceeds(current, highest ?? previous, tolerance))
      return message(`resilience.worse.${field}`, { now: formatRoundedMs(current), before: formatRoundedMs(previous) });
  }
  return null;
}

export function toEntry({ rows }: ResilienceReport, edge: ServiceEdge, cell: Cell): BaselineEntry {
  const row = rows.find((one) => isOnEdge(one, edge));
  const { state, weaknesses, unseen } = cell;
  const shownBy = weaknesses.flatMap(({ kind, shownBy: own }) => (own ? [[kind, own] as const] : []));
  const unaffected =
    FIRST_FAULTS.includes(cell.fault) && (state === 'broken' || state === 'weak') ? operationsIn(cell, copes) : [];
  return {
    state,
    weaknesses: [...new Set(weaknesses.map(({ kind }) => kind))].toSorted(),
    ...(unseen && { unseen: unseen.map(({ kind }) => kind).toSorted() }),
    ...addedLatencyOf(row, cell),
    ...timeoutOf(cell),
    ...recoveryTimeOf(row, cell),
    ...(unaffected.length > 0 && { unaffected }),
    ...(state === 'weak' && { requests: requestsOf(cell) }),
    ...(shownBy.length > 0 && { shownBy: Object.fromEntries(shownBy) }),
  };
}

/** A slower operation copes too, for example by falling back after a timeout. */
const copes = ({ state, isCached }: OperationResult): boolean => (state === 'same' || state === 'slower') && !isCached;

/** Names the selected operations, such as `(outside) → web GET /orders`. */
const operationsIn = ({ operations }: Cell, isSelected: (operation: OperationResult) => boolean): string[] =>
  operations
    .filter(isSelected)
    .map(({ from, to, name }) => `${from} → ${to} ${name}`)
    .toSorted();

/** A median jumps if an operation has a fast and a slow path. Each call in a row adds the same delay. */
function addedLatencyOf(row: ConnectionRow | undefined, cell: Cell): Pick<BaselineEntry, 'addedMs' | 'addedUpToMs'> {
  const ranges = cell.operations.flatMap(({ beforeMs, duringMs, highMs = 0, calls, mostCalls = calls }) => {
    if (beforeMs === null || duringMs === null) return [];
    const medianMs = duringMs - beforeMs;
    return { medianMs, topMs: Math.max(highMs - beforeMs, (medianMs * mostCalls) / calls || 0) };
  });
  if (cell.state !== 'slower' || ranges.length === 0) return { addedMs: null };
  const addedMs = Math.round(maxOf(ranges.map(({ medianMs }) => medianMs)));
  const usualCalls = maxOf(cell.operations.map(({ calls }) => calls));
  const growth = Math.max(1, (row?.callsAfterRestart ?? 0) / usualCalls || 1);
  const addedUpToMs = Math.round(growth * maxOf(ranges.map(({ topMs }) => topMs)));
  return { addedMs, ...(addedUpToMs > addedMs && { addedUpToMs }) };
}

function timeoutOf({ fault, patience, weaknesses }: Cell): Pick<BaselineEntry, 'givesUpAfterMs' | 'longestWaitMs'> {
  if (patience === null) return { givesUpAfterMs: null };
  const { givesUpAfterMs, longestWaitMs } = patience;
  const lacksTimeout = fault === 'hung' && weaknesses.some(({ kind }) => kind === 'no-timeout');
  return {
    givesUpAfterMs: givesUpAfterMs && Math.round(givesUpAfterMs),
    ...(lacksTimeout && { longestWaitMs: Math.round(Math.min(longestWaitMs, OVERDUE_MS)) }),
  };
}

function recoveryTimeOf(
  row: ConnectionRow | undefined,
  { fault, recoveredMs, patience }: Cell,
): Pick<BaselineEntry, 'recoveredMs' | 'recoveredUpToMs'> {
  // With rare traffic, the recovery time is mostly the wait for the next request.
  if (row === undefined || recoveredMs === null || (row.traffic && isRare(row.traffic))) return { recoveredMs: null };
  // The fault can end just after a failed attempt, and an exponential backoff then doubles once more.
  const waitMs = 2 * (patience?.longestPauseMs ?? 0) + (patience?.givesUpAfterMs ?? 0);
  // The callee's start takes longer on a busy machine.
  const topMs = (fault === 'restarted' ? 2 : 1) * recoveredMs;
  return { recoveredMs: Math.round(recoveredMs), recoveredUpToMs: Math.round(Math.max(topMs, waitMs)) };
}
