/** Fits a suggested timeout to the timeouts that were measured upstream. Pure. */
import type { ServiceEdge } from '../edge.ts';
import type { CallerTiming } from '../facts/caller-timing.ts';
import type { OperationResult } from '../facts/operations.ts';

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

/** Fills in a setting's timeouts. Many settings accept only whole seconds, so those are at least 1. */
export const withTimeouts = (code: string, limitMs: number): string =>
  code.replaceAll(/\{(\d+) (m?s)\}/g, (_, example: string, unit: string) => {
    // Coarse steps keep the advice the same from run to run.
    const stepMs = limitMs < 500 ? 50 : 250;
    const roundedMs = Math.max(1, Math.round(limitMs / stepMs)) * stepMs;
    return String(Math.min(Number(example), unit === 'ms' ? roundedMs : Math.max(1, Math.floor(roundedMs / 1_000))));
  });
