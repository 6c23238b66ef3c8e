/**
 * Summary of a run: counts, percentiles from merged histograms, validity, verdict. In the per-second rows, `offered`
 * counts the requests that were due, `lag` is how late they were sent, and `wake` is how late the generator's timer
 * fired.
 */
import { quantile } from '#algorithms/histogram.ts';
import { finite, evaluateThreshold, type ThresholdResult, type Unobserved } from './evaluate-threshold.ts';
import { addedDelayMs, areCountsExact, GENERATOR_ERRORS, survives, type AffectedRun } from './generator-effects.ts';
import { corrected, mergeAll, populationOf, quantileMs, type Population } from './latency-counts.ts';
import {
  UNINTERRUPTED,
  workloadGaps,
  type InconclusiveReason,
  type Interruptions,
  type LoadCoverage,
} from './load-coverage.ts';
import type { LoadPlan } from './load-plan.ts';
import { errorsIn, outageMsIn, redirectCount, redirectsIn, resentIn, total, type LoadSecond } from './load-second.ts';

/** Latency percentiles in ms. A value is null if there were no requests, or if it falls among the failed requests. */
export type Percentiles = Record<'p50Ms' | 'p90Ms' | 'p95Ms' | 'p99Ms' | 'p999Ms' | 'maxMs', number | null>;

/**
 * Why a run is invalid: the generator was the bottleneck, or it measured redirects instead of the page. `value` is the
 * measurement that broke `limit`; for a generator error, it is the number of affected requests.
 */
export type Invalidity = {
  rule: 'lag' | 'not-sent' | 'wake' | 'redirected' | (typeof GENERATOR_ERRORS)[number];
  value: number;
  limit: number;
};

/**
 * The verdict on a run. `all-failed` means that no request succeeded, and applies even without a threshold. `none`
 * means that the plan has no threshold.
 */
export type LoadVerdict = 'pass' | 'fail' | 'all-failed' | 'inconclusive' | 'invalid' | 'none';

/** Little's law, L = λ·W, over the measured seconds: `ratio` is L / (λ·W), 1 in a steady state. */
export type LittlesLaw = { inFlight: number; perSecond: number; latencyMs: number; ratio: number | null };

export type LoadSummary = {
  measuredMs: number;
  offered: number;
  sent: number;
  notSent: number;
  ok: number;
  failed: number;
  errors: Record<string, number>;
  /** Redirect counts (see `LoadSecond`). Absent in runs saved by earlier versions. */
  redirects?: Record<string, number>;
  /** Successful requests that needed a second connection (see `LoadSecond`). Absent if there were none. */
  resent?: number;
  offeredPerSecond: number;
  okPerSecond: number;
  /** Latencies from the scheduled time to the response. This is the main result of an open-loop run. */
  intended: Percentiles;
  service: Percentiles;
  /**
   * The latencies that a single closed-loop client would measure, without and with correction for coordinated omission.
   */
  naive: Percentiles;
  naiveCorrected: Percentiles;
  /** Number of requests that the single closed-loop client behind `naive` would have sent. */
  naiveCount: number;
  lagP99Ms: number | null;
  wakeP99Ms: number | null;
  inFlightMax: number;
  littlesLaw: LittlesLaw;
  workers: { worker: string; ok: number; p50Ms: number | null; p95Ms: number | null; p99Ms: number | null }[];
  /** Why the latencies are unreliable. The verdict is then `invalid`, unless they could not have changed it. */
  invalid: Invalidity[];
  judgements: ThresholdResult[];
  verdict: LoadVerdict;
  /**
   * The reasons for an `inconclusive` verdict; empty for any other verdict. This field and `coverage` are absent in
   * runs saved by earlier versions.
   */
  inconclusive?: InconclusiveReason[];
  coverage?: LoadCoverage;
};

/** The measured seconds: without the warm-up and the final drain. */
export function measured(seconds: readonly LoadSecond[], plan: LoadPlan): LoadSecond[] {
  const untilSecond = Math.ceil(plan.durationMs / 1_000);
  return seconds.filter(({ second }) => second >= 0 && second < untilSecond);
}

/**
 * Which latency the thresholds apply to. `intended` is measured from the scheduled time, `service` from the actual send
 * time.
 */
export type Basis = 'intended' | 'service';

/** A closed loop has no schedule, so its latencies are measured from the send time. */
export const basisOf = (plan: LoadPlan): Basis => (plan.loop.kind === 'open' ? 'intended' : 'service');

/** The run's main result: the latencies that its thresholds apply to, and its failures. */
export function headline(seconds: readonly LoadSecond[], plan: LoadPlan): Population {
  return latenciesOf(seconds, basisOf(plan));
}

function latenciesOf(seconds: readonly LoadSecond[], basis: Basis): Population {
  const answered = seconds.map((row) => row[basis]);
  return populationOf(answered, total(seconds, 'failed'));
}

/**
 * Returns the latencies and failures of the requests due in one second of a finished run. Requests that were abandoned
 * when the run was stopped count as failed.
 */
export function populationDue(row: LoadSecond, basis: Basis): Population {
  const { counts, succeeded } = populationOf([row[basis]]);
  return { counts, succeeded, failed: row.offered - succeeded };
}

export function summarise(
  plan: LoadPlan,
  all: readonly LoadSecond[],
  interruptions: Interruptions = UNINTERRUPTED,
): LoadSummary {
  const seconds = measured(all, plan);
  const afterWarmup = all.filter((row) => row.second >= 0);
  const population = headline(seconds, plan);
  const sum = (field: Parameters<typeof total>[1]) => total(seconds, field);
  // A stop or a request limit can end the run early. The measured time therefore ends with the last scheduled request.
  const sending = seconds.slice(0, seconds.findLastIndex((row) => row.offered > 0) + 1);
  const measuredMs = Math.min(plan.durationMs, total(sending, 'watchedMs'));
  const offered = sum('offered');
  const naive = mergeAll(seconds.map((row) => row.naive));
  const naivePopulation = populationOf([naive]);
  const intervalUs = offered === 0 ? 0 : (measuredMs * 1_000) / offered;
  const errors = errorsIn(afterWarmup);
  const unanswered = offered - population.succeeded - population.failed;
  const redirects = redirectsIn(seconds);
  const outageRatio = measuredMs === 0 ? 0 : outageMsIn(seconds) / measuredMs;
  const gaps = workloadGaps(plan, all, { ...interruptions, measuredMs });
  const resent = resentIn(seconds);
  const unobserved = { unanswered, redirects: redirectCount(seconds), outageRatio, resent };
  const evaluation = evaluate(plan, population, unobserved, gaps);
  // A generator that fell behind makes the run invalid, unless the verdict can be trusted anyway.
  const isHarmless = VERDICT_HOLDS_DESPITE[evaluation.verdict] ?? (() => false);
  const shortfalls = generatorShortfalls(plan, seconds);
  const invalid = [
    ...generatorErrors(errors),
    ...redirectInvalidities(plan, { redirects, ok: population.succeeded }),
    ...shortfalls.filter((shortfall) => !isHarmless(shortfall, plan, evaluation.reasons)),
  ];
  const affected = { plan, seconds, population, offered, notSent: sum('notSent'), errors, invalid };
  const { judgements, verdict, reasons } = invalid.length === 0 ? evaluation : despite(evaluation, affected);
  const decided = judgements.filter((item) => item.verdict !== 'inconclusive').length;
  return {
    measuredMs,
    offered,
    // Count requests by when they were due. Summing `sent` would miss those sent just after the measured period.
    sent: offered - sum('notSent'),
    notSent: sum('notSent'),
    ok: population.succeeded,
    failed: sum('failed'),
    errors,
    redirects,
    ...(resent > 0 && { resent }),
    offeredPerSecond: perSecond(offered, measuredMs),
    okPerSecond: perSecond(population.succeeded, measuredMs),
    intended: percentilesOf(latenciesOf(seconds, 'intended')),
    service: percentilesOf(latenciesOf(seconds, 'service')),
    naive: percentilesOf(naivePopulation),
    naiveCorrected: percentilesOf(populationOf([corrected(naive, intervalUs)])),
    naiveCount: naivePopulation.succeeded,
    lagP99Ms: p99MsOf(seconds, 'lag'),
    wakeP99Ms: p99MsOf(seconds, 'wake'),
    inFlightMax: seconds.reduce((most, row) => Math.max(most, row.inFlight), 0),
    littlesLaw: littlesLaw(seconds),
    workers: byWorker(seconds),
    invalid,
    judgements,
    verdict,
    inconclusive: reasons,
    coverage: { plannedMs: plan.durationMs, ...interruptions, unanswered, thresholds: judgements.length, decided },
  };
}

/** What remains of an evaluation despite the generator's problems. It is `invalid` if they could have changed it. */
function despite(evaluation: Evaluation, run: AffectedRun): Evaluation {
  const undecided = (result: ThresholdResult): ThresholdResult => ({ ...result, verdict: 'inconclusive' });
  const surviving = evaluation.judgements.filter((result) => survives(result, run));
  const stands =
    evaluation.judgements.length === 0
      ? isDelayNegligible(run)
      : surviving.length === evaluation.judgements.length || surviving.some(({ verdict }) => verdict === 'fail');
  if (!stands) return { verdict: 'invalid', judgements: evaluation.judgements.map(undecided), reasons: [] };
  const judgements = evaluation.judgements.map((result) => (surviving.includes(result) ? result : undecided(result)));
  return { ...evaluation, judgements };
}

/** A run without thresholds reports its p95, of which the generator's delay may be this fraction. */
const DELAY_RATIO_MAX = 0.1;

function isDelayNegligible({ plan, seconds, population, invalid }: AffectedRun): boolean {
  const p95Ms = quantileMs(population, 0.95) ?? 0;
  return areCountsExact(plan, invalid) && addedDelayMs(plan, seconds, 0.95) <= DELAY_RATIO_MAX * p95Ms;
}

const perSecond = (requests: number, ms: number): number => (ms > 0 ? (requests * 1_000) / ms : 0);

/** The fraction of the completed requests that failed, as in an error threshold; null if none has completed. */
export const errorRatioOf = ({ ok, failed }: LoadSummary): number | null =>
  ok + failed === 0 ? null : failed / (ok + failed);

export function percentilesOf(population: Population): Percentiles {
  const at = (q: number) => finite(quantileMs(population, q));
  return { p50Ms: at(0.5), p90Ms: at(0.9), p95Ms: at(0.95), p99Ms: at(0.99), p999Ms: at(0.999), maxMs: at(1) };
}

function p99MsOf(seconds: readonly LoadSecond[], field: 'lag' | 'wake'): number | null {
  const us = quantile(mergeAll(seconds.map((row) => row[field])), 0.99);
  return us === null ? null : us / 1_000;
}

function byWorker(seconds: readonly LoadSecond[]): LoadSummary['workers'] {
  const names = new Set(seconds.flatMap((row) => Object.keys(row.workers)));
  return [...names]
    .map((worker) => {
      const population = populationOf(seconds.map((row) => row.workers[worker] ?? []));
      const { p50Ms, p95Ms, p99Ms } = percentilesOf(population);
      return { worker, ok: population.succeeded, p50Ms, p95Ms, p99Ms };
    })
    .sort((a, b) => a.worker.localeCompare(b.worker, 'en', { numeric: true }));
}

function littlesLaw(seconds: readonly LoadSecond[]): LittlesLaw {
  const watchedMs = total(seconds, 'watchedMs');
  const errors = Object.values(errorsIn(seconds)).reduce((sum, times) => sum + times, 0);
  const ended = total(seconds, 'ok') + errors;
  const inFlight = watchedMs > 0 ? total(seconds, 'inFlightMs') / watchedMs : 0;
  const rate = perSecond(ended, watchedMs);
  const latencyMs = ended > 0 ? total(seconds, 'serviceMs') / ended : 0;
  const expected = (rate * latencyMs) / 1_000;
  return { inFlight, perSecond: rate, latencyMs, ratio: expected > 0 ? inFlight / expected : null };
}

const LAG_FLOOR_MS = 2;
const LAG_RATIO = 0.01;
const SENT_RATIO_MIN = 0.999;
const WAKE_MAX_MS = 10;

/**
 * Returns the send lag, in milliseconds, above which the run is invalid. It is 1% of the strictest latency threshold,
 * but at least 2 ms.
 */
export function lagLimitMs(plan: LoadPlan): number {
  const limits = plan.thresholds.flatMap((limit) => (limit.metric === 'latency' ? [limit.limitMs] : []));
  return limits.length === 0 ? LAG_FLOOR_MS : Math.max(LAG_FLOOR_MS, Math.min(...limits) * LAG_RATIO);
}

const generatorErrors = (errors: Record<string, number>): Invalidity[] =>
  GENERATOR_ERRORS.flatMap((rule) => (errors[rule] === undefined ? [] : [{ rule, value: errors[rule], limit: 0 }]));

/** If more than this fraction of responses are redirects, the run did not measure the page behind them. */
const REDIRECTED_MAX = 0.5;

type Redirected = Pick<LoadSummary, 'redirects' | 'ok'>;

const redirectRatio = ({ redirects = {}, ok }: Redirected): number =>
  Math.min(1, redirectCount([{ redirects }]) / Math.max(1, ok));

export const isMostlyRedirects = (summary: Redirected): boolean => redirectRatio(summary) > REDIRECTED_MAX;

function redirectInvalidities({ thresholds }: LoadPlan, responses: Redirected): Invalidity[] {
  if (thresholds.length === 0 || !isMostlyRedirects(responses)) return [];
  return [{ rule: 'redirected', value: redirectRatio(responses), limit: REDIRECTED_MAX }];
}

/** Returns the signs that the generator fell behind: late requests, unsent requests or a late timer. */
export function generatorShortfalls(plan: LoadPlan, seconds: readonly LoadSecond[]): Invalidity[] {
  const [offered, notSent] = [total(seconds, 'offered'), total(seconds, 'notSent')];
  const violations: Invalidity[] = [];
  const lag = p99MsOf(seconds, 'lag') ?? 0;
  const limit = lagLimitMs(plan);
  // Send lag applies only to an open loop, because a closed loop has no schedule.
  if (plan.loop.kind === 'open' && lag > limit) violations.push({ rule: 'lag', value: lag, limit });
  const sentRatio = offered === 0 ? 1 : (offered - notSent) / offered;
  if (sentRatio < SENT_RATIO_MIN) violations.push({ rule: 'not-sent', value: sentRatio, limit: SENT_RATIO_MIN });
  const wake = p99MsOf(seconds, 'wake') ?? 0;
  if (wake > WAKE_MAX_MS) violations.push({ rule: 'wake', value: wake, limit: WAKE_MAX_MS });
  return violations;
}

/**
 * A passing run tolerates generator lag of up to this multiple of the lag limit. With more lag, the target did not quite
 * get the planned load, so each pass needs a margin as wide as the generator's delay.
 */
const LATENESS_FACTOR_MAX = 10;

type IsHarmless = (reason: Invalidity, plan: LoadPlan, inconclusive: readonly InconclusiveReason[]) => boolean;

/** For each verdict: the generator shortfalls that are beside the point, and are not reported. */
const VERDICT_HOLDS_DESPITE: Partial<Record<LoadVerdict, IsHarmless>> = {
  // Generator lag only makes the target look slower, so a pass can still be trusted.
  pass: ({ rule, value, limit }) => rule !== 'not-sent' && value <= limit * LATENESS_FACTOR_MAX,
  // If the run was stopped or paused, or its target was closed, it is inconclusive with or without generator lag.
  inconclusive: ({ rule }, _, reasons) =>
    rule !== 'not-sent' && reasons.some((item) => item === 'stopped' || item === 'target-closed' || item === 'paused'),
  // If all requests failed, unsent requests are caused by the target: it hung until the in-flight limit was reached.
  // Generator lag below the request timeout cannot have caused the failures.
  'all-failed': ({ rule, value }, { timeoutMs }) => rule === 'not-sent' || value < timeoutMs,
};

type Evaluation = {
  judgements: ThresholdResult[];
  verdict: LoadVerdict;
  reasons: InconclusiveReason[];
};

/**
 * Evaluates the thresholds and derives the run's verdict. `gaps` lists the reasons why the target got only part of the
 * planned load. With a gap, the run cannot pass, but it can still fail.
 */
function evaluate(
  { thresholds }: LoadPlan,
  population: Population,
  unobserved: Unobserved,
  gaps: readonly InconclusiveReason[],
): Evaluation {
  const results = thresholds.map((threshold) => evaluateThreshold(threshold, population, unobserved));
  const judgements = results.map(({ result }): ThresholdResult =>
    result.verdict === 'pass' && gaps.length > 0 ? { ...result, verdict: 'inconclusive' } : result,
  );
  const conclusive = (verdict: Evaluation['verdict']): Evaluation => ({ judgements, verdict, reasons: [] });
  const inconclusive = (...more: InconclusiveReason[]): Evaluation => ({
    judgements,
    verdict: 'inconclusive',
    reasons: [...new Set([...gaps, ...more])],
  });
  if (population.succeeded === 0) {
    if (population.failed > 0) return conclusive('all-failed');
    return inconclusive(unobserved.unanswered > 0 ? 'no-responses' : 'no-requests');
  }
  // A run without thresholds only generates traffic, so it is normal to stop it early. It is inconclusive only if the
  // system under test was shut down.
  if (thresholds.length === 0) return gaps.includes('target-closed') ? inconclusive() : conclusive('none');
  if (judgements.some(({ verdict }) => verdict === 'fail')) return conclusive('fail');
  if (judgements.every(({ verdict }) => verdict === 'pass')) return conclusive('pass');
  return inconclusive(...results.flatMap(({ inconclusiveReason }) => inconclusiveReason ?? []));
}
