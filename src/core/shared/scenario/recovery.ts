/** Measures how long latency and errors take to return to their baseline after a fault. */
import { populationOf, quantileMs } from '../load/latency-counts.ts';
import { redirectCount, redirectsIn, total, type LoadSecond } from '../load/load-second.ts';
import { type Basis, isMostlyRedirects, populationDue } from '../load/load-summary.ts';
import { TOLERANCES, toleratedMs } from '../statistics.ts';

/** Seconds before the first fault that form the baseline. */
const BASELINE_S = 10;
const BASELINE_MIN_S = 2;
/**
 * A second counts as disturbed if more than this fraction of its requests fail, or if its p95 latency is too far above
 * the baseline.
 */
const FAILED_RATIO = 0.01;
/** The system has recovered after this many consecutive undisturbed seconds. */
const QUIET_S = 3;
const P95 = 0.95;

/**
 * The outcome of a recovery measurement. `ms` counts from the fault.
 * - `recovered`: `ms` is the time until recovery, or 0 if no request was affected.
 * - `ongoing`: requests were still affected when the load ended, after `ms`.
 * - `no-baseline`: too little was measured before the fault.
 * - `too-few-seconds`: too little was measured after the fault.
 * - `redirected`: most responses before the fault were redirects, so the load did not reach the page behind them.
 */
export type Recovery =
  | { kind: 'recovered' | 'ongoing'; ms: number }
  | { kind: 'no-baseline' | 'too-few-seconds' | 'redirected' };

/** What makes a second count as disturbed. */
export type DisturbanceSigns = 'errors' | 'errors-and-latency';

/**
 * Measures the recovery from a fault. A fault's effect may be delayed, so the search for recovery starts after the last
 * outage: two or more consecutive seconds with errors or high latency.
 * @param basis whether latency counts from a request's scheduled time or from its send time
 * @param faultS start of the fault, in seconds of run time
 * @param faultsS starts of all faults. Outages after the next fault belong to that one.
 */
export function recoveryOf(
  rows: readonly LoadSecond[],
  basis: Basis,
  faultS: number,
  faultsS: readonly number[],
  signs: DisturbanceSigns = 'errors-and-latency',
): Recovery {
  const nextS = Math.min(...faultsS.filter((otherS) => otherS > faultS));
  // The baseline precedes the first fault, because the effect of an earlier fault would inflate it.
  const firstSecond = Math.floor(Math.min(...faultsS));
  const before = rows.filter(({ second }) => second >= Math.max(0, firstSecond - BASELINE_S) && second < firstSecond);
  const baselineMs = quantileMs(populationOf(before.map((row) => row[basis])), P95);
  if (before.length < BASELINE_MIN_S || baselineMs === null) return { kind: 'no-baseline' };
  if (isMostlyRedirects({ redirects: redirectsIn(before), ok: total(before, 'ok') })) return { kind: 'redirected' };
  const after = rows.filter(({ second }) => second >= Math.floor(faultS));
  const limitMs = signs === 'errors' ? Infinity : toleratedMs(baselineMs, TOLERANCES.notRecovered);
  // A target that starts to redirect after the fault, to a login or error page for example, has not recovered.
  const disturbed = disturbedSeconds(after, basis, { limitMs, redirectsFail: redirectCount(before) === 0 });
  const lastOutage = after.findLastIndex(
    ({ second }, at) => second < Math.floor(nextS) && disturbed[at] === true && disturbed[at + 1] === true,
  );
  // Find the first stretch of `QUIET_S` undisturbed seconds. At the end of the run, a shorter stretch also matches.
  const quietIndex = after.findIndex((_, at) => at > lastOutage && !disturbed.slice(at, at + QUIET_S).includes(true));
  const last = after.at(-1);
  if (last === undefined) return { kind: 'too-few-seconds' };
  const firstQuiet = after[quietIndex];
  if (firstQuiet === undefined) return { kind: 'ongoing', ms: (last.second + 1 - faultS) * 1_000 };
  const sinceQuiet = after.slice(quietIndex);
  const hasNoRequests = sinceQuiet.every(({ offered }) => offered === 0);
  if (sinceQuiet.length < QUIET_S || hasNoRequests) return { kind: 'too-few-seconds' };
  return { kind: 'recovered', ms: Math.max(0, firstQuiet.second - faultS) * 1_000 };
}

/** For each row, whether its second is disturbed. A row's `offered` is the number of requests that were due in it. */
function disturbedSeconds(
  rows: readonly LoadSecond[],
  basis: Basis,
  { limitMs, redirectsFail }: { limitMs: number; redirectsFail: boolean },
): boolean[] {
  let isDisturbed = false;
  return rows.map((row) => {
    const due = populationDue(row, basis);
    const failed = due.failed + (redirectsFail ? redirectCount([row]) : 0);
    // A second without requests may mean that all closed-loop users are stuck waiting. It counts as disturbed if
    // requests are in flight, or if the previous second was disturbed.
    if (row.offered === 0) isDisturbed ||= row.inFlight > 0;
    else isDisturbed = failed > row.offered * FAILED_RATIO || (quantileMs(due, P95) ?? 0) > limitMs;
    return isDisturbed;
  });
}
