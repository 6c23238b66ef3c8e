/** A run as a gate in CI: its outcome, and its weak spots by how they relate to the baseline. Pure. */
import { connectionKey, isService, normalizeEdge, type ServiceEdge } from '../edge.ts';
import type { FaultName } from '../recording/events.ts';
import type { BaselineComparison, BaselineDifference } from './baseline.ts';
import { checksShowing } from '../result/comparison.ts';
import type { Outcome } from './outcome.ts';
import { weaknessesOf, type ReportedWeakness, type ResilienceReport } from '../result/report.ts';

export type Gate = {
  report: ResilienceReport;
  outcome: Outcome;
  /** Null without a baseline. */
  comparison: BaselineComparison | null;
  /** Sentences that sum up the comparison. */
  remarks: readonly string[];
};

export const isAbout = (difference: BaselineDifference, edge: ServiceEdge, fault: FaultName): boolean =>
  difference.fault === fault &&
  normalizeEdge(difference.edge) === normalizeEdge(isService(edge) ? edge.from : connectionKey(edge));

/** The kinds of weak spots that a check has, and its entry in the baseline lacks. */
export const newKindsIn = ({ said }: BaselineDifference): string[] =>
  said.values?.['kinds'] === undefined ? [] : String(said.values['kinds']).split(', ');

/** A weak spot is new if any check shows it that did not in the baseline. Without a baseline, all are new. */
export function sortWeakSpots({ report, comparison }: Gate): Record<'added' | 'known', ReportedWeakness[]> {
  const differences = [...(comparison?.worse ?? []), ...(comparison?.added ?? [])];
  const isNew = (weakness: ReportedWeakness): boolean =>
    comparison === null ||
    checksShowing(report, weakness).some(({ edge, cell }) =>
      differences.some((one) => isAbout(one, edge, cell.fault) && newKindsIn(one).includes(weakness.kind)),
    );
  const { added = [], known = [] } = Object.groupBy(weaknessesOf(report), (one) => (isNew(one) ? 'added' : 'known'));
  return { added, known };
}
