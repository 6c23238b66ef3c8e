/** The overall result of a run, from which its exit code follows. Pure. */
import type { BaselineComparison } from './baseline.ts';
import { isExcluded, isUnchosen } from '../experiments/model/write-row.ts';
import { unconfirmedIn } from '../result/comparison.ts';
import { coverageOf } from '../result/coverage.ts';
import { invalidatesRun } from '../facts/preflight.ts';
import { certainFindingsOf, writesWithoutVerdict } from '../result/open-results.ts';
import type { ResilienceReport } from '../result/report.ts';

export type Outcome = 'done' | 'failed' | 'inconclusive';

const hasNote = ({ notes }: ResilienceReport, name: string): boolean =>
  notes.some(({ text }) => text === `resilience.${name}`);

const hasFailed = ({ leftWorking }: ResilienceReport): boolean => leftWorking === false;

/** There may be more shards than writes. */
const isEmptyShard = ({ sandbox, writes = [], faults, end }: ResilienceReport): boolean =>
  sandbox?.shard !== undefined &&
  end === 'complete' &&
  faults.length === 0 &&
  writes.length > 0 &&
  writes.every(isExcluded);

/** Whether a run can vouch for the checks that it has reached, so that it can become a baseline. */
export function isSound(report: ResilienceReport): boolean {
  const { end, requests = [], unobserved = [], writes = [], sandbox } = report;
  return !(
    hasFailed(report) ||
    end === 'aborted' ||
    coverageOf(report).judged === 0 ||
    // A request that got no response, or whose credentials were rejected, has tested nothing.
    requests.some(invalidatesRun) ||
    // The connections of such a container may be missing.
    unobserved.length > 0 ||
    // A user who names a write, or a `--read`, relies on its verdict.
    (!sandbox?.shard && writes.some(isUnchosen) && writes.some((row) => row.reason && !isExcluded(row))) ||
    (hasNote(report, 'note.reads-untested') && hasNote(report, 'note.data-untested')) ||
    writes.some(({ reason }) => reason?.text === 'resilience.write.untested.error')
  );
}

/**
 * Without a baseline, `comparison` is null: no weak spot is accepted, and no write without a verdict is known. With one, a run
 * that `hasMetLimit` of time passes on the checks that it has reached.
 */
export function outcomeOf(
  report: ResilienceReport,
  comparison: BaselineComparison | null,
  hasMetLimit = false,
): Outcome {
  if (hasFailed(report) || (comparison?.worse ?? certainFindingsOf(report)).length > 0) return 'failed';
  if (isEmptyShard(report)) return 'done';
  // A smoke test that has failed may not have reached all of its writes. A baseline knows them.
  const hasGaps =
    comparison === null
      ? writesWithoutVerdict(report).length + unconfirmedIn(report).length > 0 ||
        ['no-store', 'command-failed'].some((name) => hasNote(report, `write.${name}`))
      : comparison.notCompared.length + comparison.untested.length > 0 ||
        comparison.compared + (hasMetLimit ? comparison.added.length : 0) === 0;
  const isCutShort = report.end === 'stopped' && !(hasMetLimit && comparison !== null);
  return hasGaps || isCutShort || !isSound(report) ? 'inconclusive' : 'done';
}
