/** The findings and every check: of the open project, or of a saved run. */
import type { ResilienceState } from '#contract/resilience-schema.ts';
import { mergeReports } from '#core/compose/resilience/result/comparison.ts';
import { Findings } from './findings/Findings.tsx';
import { Matrix } from './Matrix.tsx';
import { latestOf } from './results-view.ts';
import { WriteTable } from './writes/WriteTable.tsx';

/** `isLive`: whether it belongs to the open project, so that its findings can be retested. */
export function Results({ state, isLive = false }: { state: ResilienceState; isLive?: boolean }) {
  const { report, progress, run } = state;
  const known = report ?? progress?.report;
  if (known === undefined) return null;
  const isOutdated = latestOf(state) === null;
  const writes = <WriteTable report={known} texts={run?.outputs ?? {}} {...{ progress, isOutdated }} />;
  return (
    <>
      {isOutdated && writes}
      <Findings state={state} isLive={isLive}>
        {!isOutdated && writes}
      </Findings>
      <Matrix
        report={progress?.report ? mergeReports(report, progress.report) : known}
        progress={progress}
        isOutdated={isOutdated && progress?.report === undefined}
      />
    </>
  );
}
