/** Fits a suggested timeout to the timeouts that were measured upstream, and to the calls that block. Pure. */
import type { ServiceEdge } from '../edge.ts';
import type { CallerTiming } from '../facts/caller-timing.ts';
import { elapsedMs, isBlockingRead, isHousekeeping, maxOf, nameOf } from '../facts/calls.ts';
import type { OperationResult } from '../facts/operations.ts';
import type { Usage } from '../facts/usage.ts';

export type TimedCell = {
  fault: string;
  patience?: Pick<CallerTiming, 'givesUpAfterMs'> | null;
  operations?: readonly Pick<OperationResult, 'from' | 'state' | 'beforeMs' | 'duringMs'>[];
};
type Row = ServiceEdge & { cells: readonly TimedCell[] };

/** A request that fails sooner than this under a hang met a circuit breaker or a full pool, not a timeout. */
const MIN_TIMEOUT_MS = 400;
/** Normal requests must fit into a suggested timeout this many times. */
const HEADROOM = 3;
/** A busy worker's reads return at once, so they do not show how long an idle one blocks: up to 10 s in BullMQ. */
const IDLE_BLOCK_MS = 10_000;
/** A timeout exceeds the longest block by about this much, and is a multiple of it. */
const BLOCK_MARGIN_MS = 5_000;

/** The longest blocking read or long poll in normal operation, which ended at `untilMs`. Undefined if there was none. */
export function longestBlockMs(
  { calls, longPolls }: Pick<Usage, 'calls' | 'longPolls'>,
  untilMs: number,
): number | undefined {
  const blocking = calls.filter(
    (call) => isBlockingRead(call) || (longPolls.has(nameOf(call)) && !isHousekeeping(call)),
  );
  return blocking.length === 0 ? undefined : Math.round(maxOf(blocking.map((call) => elapsedMs(call, untilMs))));
}

/** The shortest response timeout that lets a connection's blocking calls end by themselves. */
export const timeoutFloorMs = (blockMs: number | undefined): number =>
  blockMs === undefined ? 0 : (Math.round(Math.max(blockMs, IDLE_BLOCK_MS) / BLOCK_MARGIN_MS) + 1) * BLOCK_MARGIN_MS;

/**
 * The longest timeout that suits a connection: half of the shortest one among its caller's clients, which leaves time
 * for a fallback or an error response. Infinity if none was measured.
 */
export function timeoutLimitMs(rows: readonly Row[], row: Row): number {
  const hung = ({ cells }: Row): TimedCell[] => cells.filter(({ fault }) => fault === 'hung');
  const direct = rows.flatMap((one) => (one.to === row.from ? hung(one) : []));
  const operations = hung(row).flatMap((cell) => cell.operations ?? []);
  // While this connection hung, the requests from upstream failed after the shortest timeout on their path.
  const upstream = operations.filter(({ from, state }) => from !== row.from && state === 'fails');
  const measuredMs = [
    ...direct.flatMap(({ patience }) => patience?.givesUpAfterMs ?? []),
    ...upstream.flatMap(({ duringMs }) => (duringMs !== null && duringMs >= MIN_TIMEOUT_MS ? duringMs : [])),
  ];
  const shortestMs = Math.min(...measuredMs);
  const normalMs = Math.max(0, ...operations.map(({ beforeMs }) => beforeMs ?? 0));
  return Math.min(Math.max(shortestMs / 2, HEADROOM * normalMs), 0.8 * shortestMs);
}

/** Whether the setting has a timeout that blocking calls can run into. */
export const hasResponseTimeout = (code: string): boolean => /\{\d+ m?s\}/.test(code);

/**
 * Fills in a setting's timeouts. Many settings accept only whole seconds, so those are at least 1. `floorMs` outweighs
 * `limitMs`, because a timeout below it fails without any fault.
 */
export const withTimeouts = (code: string, limitMs: number, floorMs: number): string =>
  code.replaceAll(/\{(\d+) (m?s)( to connect)?\}/g, (_, example: string, unit: string, toConnect?: string) => {
    // Coarse steps keep the advice the same from run to run.
    const stepMs = limitMs < 500 ? 50 : 250;
    const roundedMs = Math.max(1, Math.round(limitMs / stepMs)) * stepMs;
    const inUnit = (ms: number): number => (unit === 'ms' ? ms : Math.floor(ms / 1_000));
    const minimum = toConnect === undefined ? inUnit(floorMs) : 0;
    return String(Math.max(1, minimum, Math.min(Number(example), inUnit(roundedMs))));
  });
