/**
 * Computes a connection's rates and latencies from recent reports of its tap (packet capture sidecar). Pure. Steady
 * traffic is measured over a short sliding window, so that a failure shows at once. Rare traffic, such as one scrape
 * every 15 s, would miss that window, so it is measured over its last few bursts of requests instead.
 */
import { quantile, type Buckets } from '#algorithms/histogram.ts';
import type { TapCommandCounts } from '#protocol/tap.ts';
import type { Rates, CommandStats } from '../../shared/services/traffic.ts';
import { mergeAll } from '../../shared/load/latency-counts.ts';

const WINDOW_MS = 5_000;
/** Requests that follow a pause of at least this length begin a new burst. */
const BURST_GAP_MS = 1_750;
/** Number of recent bursts kept. The rate of rare traffic is averaged over them. */
const BURSTS_MAX = 4;
/**
 * Rare traffic counts as stopped after this many periods without a request. A period is the mean interval between
 * bursts.
 */
const STOPPED_AFTER_PERIODS = 3;
/** Number of commands reported per connection, most frequent first. */
const COMMANDS_MAX = 8;

/** The traffic counts of one connection in one tap report. */
export type Slice = {
  atMs: number;
  requests: number;
  pushed: number;
  failed: number;
  unclear: number;
  bytes: number;
  latency: Buckets;
  commands: TapCommandCounts[];
  sampledOneIn: number;
  missed: number;
};
/** Requests that arrived close together, and their responses. `endMs` is the time of the last request. */
type Burst = { startMs: number; endMs: number; slices: readonly Slice[] };
/**
 * A connection's recent reports, stored in two forms. `window` holds the last few seconds and measures steady traffic.
 * `bursts` measures rare traffic.
 */
export type History = { window: readonly Slice[]; bursts: readonly Burst[] };
export const NO_HISTORY: History = { window: [], bursts: [] };

export const windowAt = ({ window }: History, nowMs: number): Slice[] =>
  window.filter(({ atMs }) => atMs > nowMs - WINDOW_MS);

export const withSlice = (history: History, slice: Slice): History => ({
  window: [...windowAt(history, slice.atMs), slice],
  bursts: burstsAfter(history.bursts, slice),
});

/** Whether a burst has lasted longer than the sliding window, and so counts as steady traffic. */
const isSteady = ({ startMs, endMs }: Burst): boolean => endMs - startMs >= WINDOW_MS;

/**
 * Adds a slice to the last burst, or begins a new burst after a pause. Once a burst becomes steady traffic, the sliding
 * window measures it, so its slices and all other bursts are dropped.
 */
function burstsAfter(bursts: readonly Burst[], slice: Slice): readonly Burst[] {
  const { atMs, requests, failed, latency } = slice;
  const last = bursts.at(-1);
  if (requests > 0 && (last === undefined || atMs - last.endMs >= BURST_GAP_MS)) {
    const earlier = bursts.filter((burst) => !isSteady(burst));
    return [...earlier, { startMs: atMs, endMs: atMs, slices: [slice] }].slice(-BURSTS_MAX);
  }
  if (last === undefined || requests + failed + latency.length === 0) return bursts;
  const extended = { ...last, endMs: requests > 0 ? atMs : last.endMs, slices: [...last.slices, slice] };
  return isSteady(extended) ? [{ ...extended, slices: [] }] : bursts.with(-1, extended);
}

/**
 * Computes a connection's current rates. `observedMs` is how long the project has been observed. The window is
 * shortened to that time, so that the first rates are not too low.
 */
export function ratesAt(history: History, nowMs: number, observedMs: number): Rates {
  const recent = windowAt(history, nowMs);
  const windowMs = Math.min(WINDOW_MS, Math.max(1_000, observedMs));
  const { slices, overMs } = rareTrafficAt(history.bursts, nowMs) ?? { slices: recent, overMs: windowMs };
  const perS = (count: (slice: Slice) => number, source = slices, ms = overMs): number =>
    (1_000 * source.reduce((total, slice) => total + count(slice), 0)) / ms;
  const latency = mergeLatencies(slices);
  return {
    requestsPerS: perS(({ requests }) => requests),
    pushedPerS: perS(({ pushed }) => pushed),
    failedPerS: perS(({ failed }) => failed),
    unclearPerS: perS(({ unclear }) => unclear),
    sampledOneIn: Math.max(1, ...recent.map(({ sampledOneIn }) => sampledOneIn)),
    isIncomplete: recent.some(({ missed }) => missed > 0),
    // Always measure the byte rate over the sliding window. Bytes also flow between bursts of requests, as in a long
    // download.
    bytesPerS: perS(({ bytes }) => bytes, recent, windowMs),
    p50Ms: quantileMs(latency, 0.5),
    p99Ms: quantileMs(latency, 0.99),
    commands: commandsOf(slices, overMs / 1_000),
  };
}

/**
 * Returns the slices from which to compute the rates of rare traffic, and the time that they cover (`overMs`). Returns
 * null if the sliding window should be used instead. If there is only one burst or the traffic has stopped, `overMs` is
 * infinite. The rates are then 0, but the last burst's commands and latencies are still shown.
 */
function rareTrafficAt(bursts: readonly Burst[], nowMs: number): { slices: readonly Slice[]; overMs: number } | null {
  const [first, second] = bursts;
  const last = bursts.at(-1);
  if (first === undefined || last === undefined || isSteady(last)) return null;
  const spanMs = last.startMs - first.startMs;
  const periodMs = spanMs / Math.max(1, bursts.length - 1);
  // If the last burst is still growing, it may be the start of steady traffic. Use the sliding window, because
  // averaging over a long period would understate its rate.
  const isGrowing = last.endMs - last.startMs >= 1_000 && nowMs - last.endMs < BURST_GAP_MS;
  if (isGrowing) return null;
  if (second !== undefined && nowMs - last.endMs < periodMs * STOPPED_AFTER_PERIODS) {
    const slices = bursts.slice(1).flatMap((burst) => burst.slices);
    // If the next burst is overdue, measure up to now, so that the rate declines.
    return { slices, overMs: Math.max(spanMs, nowMs - second.startMs) };
  }
  const isInWindow = last.slices.some(({ atMs }) => atMs > nowMs - WINDOW_MS);
  return isInWindow ? null : { slices: last.slices, overMs: Infinity };
}

const mergeLatencies = (parts: readonly { latency: Buckets }[]): Buckets =>
  mergeAll(parts.map(({ latency }) => latency));

function quantileMs(latency: Buckets, q: number): number | null {
  const us = quantile(latency, q);
  return us === null ? null : us / 1_000;
}

function commandsOf(slices: readonly Slice[], overS: number): CommandStats[] {
  const byName = Map.groupBy(
    slices.flatMap(({ commands }) => commands),
    ({ name }) => name,
  );
  const totals = [...byName].map(([name, counts]) => ({
    name,
    requests: counts.reduce((sum, { requests }) => sum + requests, 0),
    errors: counts.reduce((sum, { errors }) => sum + errors, 0),
    counts,
  }));
  const mostFrequent = totals.sort((a, b) => b.requests - a.requests).slice(0, COMMANDS_MAX);
  return mostFrequent.map(({ name, requests, errors, counts }) => ({
    name,
    requestsPerS: requests / overS,
    failedPerS: errors / overS,
    p50Ms: quantileMs(mergeLatencies(counts), 0.5),
  }));
}
