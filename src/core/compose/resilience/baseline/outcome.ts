/** The overall result of a run, from which its exit code follows. Pure. */
import { isAuditBlocked } from '../audit/summary.ts';
import type { BaselineComparison } from './baseline.ts';
import { isExcluded } from '../experiments/write-row.ts';
import { coverageOf } from '../result/coverage.ts';
import { invalidatesRun } from '../facts/preflight.ts';
import type { ResilienceReport } from '../result/report.ts';

/**
 * Returns the overall result of a run. The run fails if it was aborted, if it left the project broken, or if it is
 * worse than the baseline, for example because of a new weak spot. Without a baseline, `comparison` is null and weak
 * spots do not fail the run.
 */
export function outcomeOf(
  report: ResilienceReport,
  comparison: BaselineComparison | null,
): 'done' | 'failed' | 'inconclusive' {
  if (report.leftWorking === false || report.end === 'aborted' || (comparison?.worse.length ?? 0) > 0) return 'failed';
  if (report.end === 'stopped' || coverageOf(report).judged === 0) return 'inconclusive';
  // The run is inconclusive if one of the user's requests never got a response or had its credentials rejected, because
  // that request tested nothing.
  if (report.requests?.some(invalidatesRun)) return 'inconclusive';
  // The run is inconclusive if a container was not observed, because its connections may be missing from the report.
  if ((report.unobserved ?? []).length > 0) return 'inconclusive';
  // A user who names a write relies on its verdict.
  if (report.writes?.some(isExcluded) && report.writes.some((row) => row.reason && !isExcluded(row)))
    return 'inconclusive';
  if (report.writes?.some(({ reason }) => reason?.text === 'resilience.write.untested.error')) return 'inconclusive';
  // Whoever marks a write relies on its audit.
  if (report.audit !== undefined && isAuditBlocked(report.audit)) return 'inconclusive';
  return comparison !== null && (comparison.notCompared.length > 0 || comparison.compared === 0)
    ? 'inconclusive'
    : 'done';
}
