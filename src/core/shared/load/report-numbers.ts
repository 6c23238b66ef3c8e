/** Formats a load test's results, for the command line, the window and the HTML report. */
import { digits, fixed, percent, trimmed } from '../format.ts';
import type { LoadPlan, Threshold } from './load-plan.ts';
import type { ThresholdResult } from './evaluate-threshold.ts';
import { errorRatioOf, type Invalidity, type LoadSummary, type Percentiles } from './load-summary.ts';
import type { ReportTranslate } from './report-texts.ts';

/** Shown in place of a value that was not measured. */
const NOTHING = '–';

/** Formats a latency in ms. Null means that the percentile falls among the failed requests. */
export const latencyText = (value: number | null, t: ReportTranslate): string =>
  value === null ? t('among-failed') : `${digits(value)} ms`;

/** Formats a latency percentile, or a dash if the run had no requests. */
export const percentileText = ({ offered }: LoadSummary, value: number | null, t: ReportTranslate): string =>
  offered === 0 ? NOTHING : latencyText(value, t);

/** Formats the percentage of failed requests, like the value of an error threshold; empty if none has completed. */
export function errorRatioText(summary: LoadSummary): string {
  const ratio = errorRatioOf(summary);
  return ratio === null ? '' : percent(ratio);
}

const inUnit = (threshold: Threshold, value: number): string =>
  threshold.metric === 'latency' ? `${digits(value)} ms` : percent(value);

/**
 * Formats the limit, value, confidence interval and margin of a threshold. The margin is how far the value is below the
 * limit, as a percentage of the limit.
 */
export function thresholdTexts(result: ThresholdResult, { offered }: LoadSummary, t: ReportTranslate) {
  const { threshold, value, low, high } = result;
  const limit = threshold.metric === 'latency' ? threshold.limitMs : threshold.limitShare;
  const bound = (edge: number | null) => (edge === null ? '∞' : inUnit(threshold, edge));
  return {
    limit: inUnit(threshold, limit),
    value: offered === 0 ? NOTHING : value === null ? t('among-failed') : inUnit(threshold, value),
    interval: offered === 0 ? NOTHING : `${bound(low)} … ${bound(high)}`,
    margin:
      value === null || limit === 0
        ? NOTHING
        : `${value > limit ? '−' : ''}${digits(Math.abs(1 - value / limit) * 100)} %`,
    verdict: t(`verdict-${result.verdict}`),
  };
}

export function invalidText({ rule, value, limit }: Invalidity, t: ReportTranslate): string {
  const formatValue = (number: number) => {
    if (rule === 'not-sent') return fixed(number * 100, 2);
    if (rule === 'redirected') return trimmed(number * 100, 0);
    return rule === 'lag' || rule === 'wake' ? digits(number) : String(number);
  };
  return t(`invalid-${rule}`, { value: formatValue(value), limit: formatValue(limit) });
}

/** Explains a run's `invalid` list, with an introduction if the verdict holds anyway. */
export const invalidTexts = ({ invalid, verdict }: LoadSummary, t: ReportTranslate): string[] => [
  ...(invalid.length === 0 || verdict === 'invalid' ? [] : [t('why-verdict-stands')]),
  ...invalid.map((reason) => invalidText(reason, t)),
];

export const inconclusiveTexts = ({ inconclusive = [] }: LoadSummary, t: ReportTranslate): string[] =>
  inconclusive.map((reason) => t(`inconclusive-${reason}`));

/** Describes how much time and how many requests the verdict covers; null for runs saved by earlier versions. */
export function coverageText(
  { coverage, measuredMs, offered, notSent, resent }: LoadSummary,
  t: ReportTranslate,
): string | null {
  if (coverage === undefined) return null;
  const { plannedMs, unanswered, thresholds, decided } = coverage;
  return [
    t('coverage-time', { measured: trimmed(measuredMs / 1_000, 1), planned: trimmed(plannedMs / 1_000, 1) }),
    t('coverage-requests', { completed: offered - notSent - unanswered, offered }),
    ...(resent === undefined ? [] : [t('coverage-resent', { resent })]),
    ...(thresholds === 0 ? [] : [t('coverage-thresholds', { decided, thresholds })]),
  ].join(', ');
}

export const PERCENTILE_NAMES = [
  ['p50', 'p50Ms'],
  ['p90', 'p90Ms'],
  ['p95', 'p95Ms'],
  ['p99', 'p99Ms'],
  ['p99.9', 'p999Ms'],
  ['max', 'maxMs'],
] as const;

/**
 * Returns the ways of measuring latency that are shown for a run. An open loop has four: from the scheduled time
 * (`intended`), from the send time (`service`), as a closed loop would have measured it (`naive`), and `naive`
 * corrected for coordinated omission. A closed loop has no schedule, and so nothing to correct by: it shows only `service`.
 */
export function latencyViews(
  plan: LoadPlan,
  { intended, service, naive, naiveCorrected }: LoadSummary,
): { view: 'intended' | 'service' | 'naive' | 'corrected'; values: Percentiles }[] {
  if (!isOpen(plan)) return [{ view: 'service', values: service }];
  return [
    { view: 'intended', values: intended },
    { view: 'service', values: service },
    { view: 'naive', values: naive },
    { view: 'corrected', values: naiveCorrected },
  ];
}

export const isOpen = (plan: LoadPlan): boolean => plan.loop.kind === 'open';
