/** Finds the rate at which a target saturates. */
import { quantileMs } from '#core/shared/load/latency-counts.ts';
import type { LoadSecond } from '#core/shared/load/load-second.ts';
import { populationDue } from '#core/shared/load/load-summary.ts';

const P95_MAX_MS = 500;
const ERROR_RATIO_MAX = 0.01;
/** Consecutive slow or failing seconds that count as saturation. A single one may be noise. */
const SECONDS_IN_A_ROW = 3;

/**
 * Offered rate, per second, at the start of the first three consecutive seconds in which p95 exceeded 500 ms or more
 * than 1 % of requests failed. Null if the target never saturated.
 */
export function saturationRate(seconds: readonly LoadSecond[]): number | null {
  let streakStart: LoadSecond | null = null;
  let streak = 0;
  for (const row of seconds) {
    // Skip the warm-up and seconds without requests.
    if (row.second < 0 || row.offered === 0) continue;
    const results = populationDue(row, 'intended');
    const keepsUp = (quantileMs(results, 0.95) ?? 0) <= P95_MAX_MS && results.failed / row.offered <= ERROR_RATIO_MAX;
    if (keepsUp) streak = 0;
    else {
      streakStart = streak === 0 ? row : streakStart;
      streak += 1;
    }
    if (streak === SECONDS_IN_A_ROW) return streakStart?.offered ?? null;
  }
  return null;
}
