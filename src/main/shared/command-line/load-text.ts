/** Formats a load test's plan, progress and result as text for the terminal. */
import {
  isOver,
  type LoadProgress,
  type LoadPush,
  type LoadRun,
  type LoadRunHead,
} from '#core/shared/load/load-run.ts';
import { total, type LoadSecond } from '#core/shared/load/load-second.ts';
import { basisOf, measured, type LoadSummary } from '#core/shared/load/load-summary.ts';
import { populationOf } from '#core/shared/load/latency-counts.ts';
import { pointsOf } from '#core/shared/load/load-series.ts';
import { withoutSecrets } from '#core/shared/load/redact-plan.ts';
import type { LoadPlan } from '#core/shared/load/load-plan.ts';
import { describeTarget, formatShape, formatThreshold } from '#core/shared/load/plan-text.ts';
import {
  coverageText,
  inconclusiveTexts,
  invalidTexts,
  thresholdTexts,
  latencyViews,
  latencyText,
  PERCENTILE_NAMES,
  percentileText,
} from '#core/shared/load/report-numbers.ts';
import { reportInEnglish as t } from '#core/shared/load/report-texts.ts';
import { digits, formatDuration } from '#core/shared/format.ts';
import { servedNote, serversOf } from '#core/shared/load/served-by.ts';
import type { CommandPorts } from './ports.ts';

export function describePlan(plan: LoadPlan): string {
  const { target, loop, durationMs, thresholds } = withoutSecrets(plan);
  return [
    describeTarget(target),
    describeArrivals(loop),
    `for ${formatDuration(durationMs)}`,
    ...thresholds.map(formatThreshold),
  ].join(', ');
}

/** Describes a closed loop by its number of users, and an open loop by its rate and, unless Poisson, its shape. */
function describeArrivals(loop: LoadPlan['loop']): string {
  if (loop.kind === 'closed') return `${loop.users} ${loop.users === 1 ? 'user' : 'users'}`;
  return loop.shape.kind === 'poisson' ? `${loop.rate}/s` : `${loop.rate}/s, ${formatShape(loop.shape)}`;
}

/** One line of progress. `rows` holds the statistics of each second of the run, by the number of that second. */
function describeProgress(
  head: LoadRunHead,
  { runMs, inFlight }: LoadProgress,
  rows: ReadonlyMap<number, LoadSecond>,
): string {
  // The requests of the last whole second are still in flight, so show the one before it.
  const second = Math.floor(runMs / 1_000) - 2;
  const row = rows.get(second);
  const [point] = row === undefined ? [] : pointsOf([row], { quantiles: [0.95] });
  // Latency counts from the scheduled time in an open loop, and from the send time in a closed loop.
  const latencyQuantiles = point?.[basisOf(head.plan)];
  const p95 = latencyQuantiles?.[0] ?? null;
  const p95Text = p95 === null ? '–' : `${digits(p95)} ms`;
  const elapsedSeconds = Math.round(runMs / 1_000);
  const totalSeconds = Math.round(head.plan.durationMs / 1_000);
  const failed = total(measured([...rows.values()], head.plan), 'failed');
  // The p95 has only the requests that have completed, which are the fast ones.
  const pending = row === undefined ? 0 : row.offered - row.failed - populationOf([row.intended]).succeeded;
  const isUnknown = row !== undefined && pending + row.failed > 0.05 * row.offered;
  const latency = `p95 ${isUnknown && p95 !== null ? `over ${p95Text}` : p95Text}`;
  return `${elapsedSeconds} of ${totalSeconds} s: ${point?.ok ?? 0}/s, ${inFlight} in flight, ${latency}, ${failed} failed`;
}

/**
 * The result of a run: its verdict, one line per threshold, and then its statistics. `lag` is how late the generator
 * sent its requests. `Little` checks Little's law: the requests in flight should equal throughput × latency.
 */
export function describeRun(run: LoadRun, summary: LoadSummary): string {
  const { littlesLaw, lagP99Ms } = summary;
  const coverage = coverageText(summary, t);
  return [
    `${t(`verdict-${summary.verdict}`)}  ${run.name}`,
    ...invalidTexts(summary, t).map((text) => `  ${text}`),
    ...inconclusiveTexts(summary, t).map((text) => `  ${text}`),
    ...summary.judgements.map((result) => {
      const { value, interval, verdict } = thresholdTexts(result, summary, t);
      return `  ${verdict.padEnd(13)} ${formatThreshold(result.threshold)}: ${value} (${interval})`;
    }),
    ...(run.isTunnelled ? [`note       ${t('tunnel')}`] : []),
    ...(coverage === null ? [] : [`coverage   ${coverage}`]),
    `requests   ${summary.offered} due, ${summary.sent} sent, ${summary.ok} succeeded (${digits(summary.okPerSecond)}/s), ${summary.failed} failed`,
    ...Object.entries(summary.errors).map(([kind, times]) => `           ${times} × ${kind}`),
    ...Object.entries(summary.redirects ?? {}).map(([where, times]) => `redirects  ${times} × ${where}`),
    ...latencyLines(run, summary),
    `lag        p99 ${latencyText(lagP99Ms ?? 0, t)}`,
    `Little     ${digits(littlesLaw.inFlight)} in flight, ${digits(littlesLaw.perSecond)}/s × ${digits(littlesLaw.latencyMs)} ms (ratio ${littlesLaw.ratio?.toFixed(2) ?? '–'})`,
    ...summary.workers.map(
      (stats) => `${stats.worker.padEnd(10)} ${stats.ok} succeeded, p95 ${latencyText(stats.p95Ms, t)}`,
    ),
    ...servedLines(run),
  ].join('\n');
}

function servedLines(run: LoadRun): string[] {
  const servers = run.served === undefined ? [] : serversOf(run);
  const counts = servers.map(({ server, requests }) => `${server} ${requests ?? 'not captured'}`);
  return servers.length === 0 ? [] : [`served     ${counts.join(', ')} (${servedNote(servers, t).toLowerCase()})`];
}

/**
 * Labels for the ways to measure latency. `intended` counts from the scheduled time, and `service` from the send time.
 * `naive` is what a closed loop would measure. `corrected` is `naive` adjusted for coordinated omission (the requests
 * that a closed loop fails to send while it waits).
 */
const VIEWS = { intended: 'intended', service: 'service', naive: 'closed', corrected: 'corrected' } as const;

function latencyLines(run: LoadRun, summary: LoadSummary): string[] {
  return latencyViews(run.plan, summary).map(({ view, values }) => {
    const percentiles = PERCENTILE_NAMES.map(([label, key]) => `${label} ${percentileText(summary, values[key], t)}`);
    return `${VIEWS[view].padEnd(10)} ${percentiles.join(', ')}`;
  });
}

const PROGRESS_INTERVAL_MS = 5_000;

export function progressPrinter(ports: CommandPorts): (push: LoadPush, rows: ReadonlyMap<number, LoadSecond>) => void {
  let nextMs = PROGRESS_INTERVAL_MS;
  return ({ head, progress }, rows) => {
    if (head === null || progress === null || progress.runMs < nextMs || isOver(head.state)) return;
    nextMs = progress.runMs - (progress.runMs % PROGRESS_INTERVAL_MS) + PROGRESS_INTERVAL_MS;
    ports.stderr(`${describeProgress(head, progress, rows)}\n`);
  };
}
