/** Divides a project's results into those of its last run, which count, and earlier ones. Pure. */
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { isEarlier, withoutEarlier } from '#core/compose/resilience/result/earlier-results.ts';
import type { Finding } from '#core/compose/resilience/result/finding.ts';
import { findingsOf } from '#core/compose/resilience/result/findings.ts';
import { checksOf, type ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { writeFindingsOf } from '#core/compose/resilience/result/write-findings.ts';
import { retestKeys } from './retest.ts';

type Results = Pick<ResilienceState, 'report' | 'run' | 'progress'>;

/** The last run by itself. Null if a later one has begun without a result, because that may have applied edits. */
export function latestOf({ report, run }: Results): ResilienceReport | null {
  if (report === null || run === undefined) return report && withoutEarlier(report);
  return run.report?.startedAtMs === report.startedAtMs ? run.report : null;
}

/** Every finding that is not known to be fixed. */
export const openFindings = (report: ResilienceReport | null): Finding[] =>
  report === null ? [] : [...findingsOf(report), ...writeFindingsOf(report.sandbox?.earlier)];

/** `current` are those of the run in progress, or else of the last one. */
export function splitFindings(results: Results): { current: Finding[]; earlier: Finding[] } {
  const own = results.progress === null ? latestOf(results) : results.progress.report;
  const current = own ? findingsOf(own) : [];
  const shown = new Set(current.flatMap(retestKeys));
  const earlier = openFindings(results.report).filter((finding) => !retestKeys(finding).every((key) => shown.has(key)));
  return { current, earlier };
}

export const countEarlier = (report: ResilienceReport): number =>
  checksOf(report).filter(({ cell }) => isEarlier(report, cell)).length;
