/** The baseline file of the `resilience` command: reads it, writes it, and says what it would take to pass. */
import { realpathSync, statSync } from 'node:fs';
import { withAccepted } from '#core/compose/resilience/baseline/accept.ts';
import {
  BASELINE_BYTES_MAX,
  baselineText,
  checkBaselineSize,
  compareWithBaseline,
  isOlder,
  readBaseline,
  textOf,
  type Baseline,
  type BaselineComparison,
} from '#core/compose/resilience/baseline/baseline.ts';
import { isSound, type Outcome } from '#core/compose/resilience/baseline/outcome.ts';
import { listOf } from '#core/compose/resilience/experiments/model/names.ts';
import { coverageOf } from '#core/compose/resilience/result/coverage.ts';
import { idOf } from '#core/compose/resilience/result/finding.ts';
import { findingsOf } from '#core/compose/resilience/result/findings.ts';
import { writesWithoutVerdict } from '#core/compose/resilience/result/open-results.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { throwUsageError } from '#core/shared/input/parse-values.ts';
import { checkOutput, readAtMost, withFile } from '../../shared/command-line/user-files.ts';
import { newKindsIn } from '#core/compose/resilience/baseline/gate.ts';
import { writeAtomicSync } from '#containers/shared/atomic-write.ts';
import { rotated } from '#core/compose/resilience/baseline/rotation.ts';

export type BaselineOptions = {
  baseline?: string;
  accept?: string;
  reason?: string;
  shard?: string;
  time?: string;
  write?: string[];
};

/** Returns null without the option, or if the file does not exist yet but can be created. Throws `bad-usage`. */
export function loadBaseline({ baseline: file, accept, reason = '', shard, time }: BaselineOptions): Baseline | null {
  if ((accept !== undefined || reason !== '') && (!accept?.trim() || reason.trim() === '' || file === undefined))
    throwUsageError('to accept a finding, give --accept, --reason and --baseline');
  if (file === undefined) return null;
  const stats = withFile(file, () => statSync(file, { throwIfNoEntry: false }));
  const exists = stats !== undefined && !stats.isDirectory();
  // Throws if the path is a folder or cannot be written.
  if (!exists || accept !== undefined || time !== undefined) checkOutput(file);
  if (!exists && shard !== undefined) throwUsageError(`${file} does not exist: write it in a run without --shard`);
  if (!exists) return null;
  const bytes = withFile(file, () => readAtMost(file, BASELINE_BYTES_MAX + 1));
  checkBaselineSize(bytes.length, file);
  const baseline = readBaseline(bytes, file);
  if (accept !== undefined && isOlder(baseline))
    throwUsageError(`${file} is from an earlier Orrery: write it again before you accept a finding`);
  return baseline;
}

/** A narrowed run does not know which checks are due. */
const isWhole = ({ shard, write = [] }: BaselineOptions): boolean => shard === undefined && write.length === 0;

/** `baseline` is the one to compare with. `acceptsAll` is set if the file was written from the whole report. */
export type Saved = { baseline: Baseline | null; acceptsAll?: true; remark?: string };

/** Writes a file that is missing, adds the finding of `--accept`, or notes which checks have had their turn under `--time`. */
export function saveBaseline(options: BaselineOptions, baseline: Baseline | null, report: ResilienceReport): Saved {
  const { baseline: file, accept, reason = '' } = options;
  if (file === undefined) return { baseline };
  if (baseline === null && !isSound(report))
    return { baseline, remark: `did not write ${file}: the run was incomplete or inconclusive` };
  const write = (text: string): void =>
    withFile(file, () => writeAtomicSync(baseline ? realpathSync(file) : file, text, 0o666));
  if (baseline !== null && accept === undefined) {
    const isOwnTurn = options.time !== undefined && isWhole(options) && isSound(report) && !isOlder(baseline);
    const text = isOwnTurn && textOf(rotated(baseline, report, compareWithBaseline(baseline, report)));
    if (text === false || text === textOf(baseline)) return { baseline };
    write(text);
    return {
      baseline,
      remark: `updated ${file}: keep it, and the next run begins with the checks that this one left out`,
    };
  }
  if (accept === undefined) {
    write(baselineText(report));
    const { judged, checks } = coverageOf(report);
    const remark = `wrote ${file} with ${report.end === 'stopped' ? `the ${judged} checks that ended` : `${judged} of ${checks} checks`}: commit it, and later runs are compared with it`;
    return { baseline, acceptsAll: true, remark };
  }
  const finding = findingsOf(report).find((one) => idOf(one) === accept.trim().toLowerCase());
  if (finding === undefined) return { baseline, remark: `did not change ${file}: this run has no finding ${accept}` };
  const next = withAccepted(baseline, report, finding, reason.trim());
  write(textOf(next));
  return { baseline: next, remark: `accepted ${idOf(finding)} in ${file}: commit it` };
}

/** What makes the run pass, other than a fix. */
export function waysToPass(
  report: ResilienceReport,
  comparison: BaselineComparison | null,
  outcome: Outcome,
  hasBaseline: boolean,
): string[] {
  const ids = findingsOf(report).map((finding, index) => `${index + 1} is ${idOf(finding)}`);
  const untested = listOf(comparison?.untested ?? writesWithoutVerdict(report));
  const all = hasBaseline ? '' : ' --baseline FILE accepts all of today’s results.';
  const hasNew = comparison?.worse.some((one) => newKindsIn(one).length > 0) ?? ids.length > 0;
  if (outcome === 'failed' && hasNew)
    return [`To accept one finding, add --baseline FILE --accept ID --reason TEXT (${ids.join(', ')}).${all}`];
  return outcome === 'inconclusive' && untested ? [`No verdict, and no baseline knows that: ${untested}.${all}`] : [];
}
