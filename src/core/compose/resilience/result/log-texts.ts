import { valueIdsIn } from '../experiments/report/difference-rows.ts';
import { valueKey } from '../experiments/model/write-row.ts';
import { checksOf, type ResilienceReport } from './report.ts';
import { knownWrites } from './write-retest.ts';

/** Those of the `texts` to which the log lines and the rows of these reports refer. */
export function logTextsOf(
  texts: ReadonlyMap<string, string>,
  ...reports: (ResilienceReport | null)[]
): Record<string, string> {
  const lines = reports
    .flatMap((report) => (report === null ? [] : checksOf(report)))
    .flatMap(({ cell: { weaknesses, strips = [] } }) => [
      ...weaknesses.flatMap(({ circumstances }) => circumstances?.log ?? []),
      ...strips.flatMap(({ calls }) => calls.flatMap(({ log }) => log)),
    ]);
  const cells = reports.flatMap(knownWrites).flatMap((row) => row.cells);
  const ofWrites = cells
    .flatMap(({ weaknesses }) => weaknesses)
    .flatMap(({ log, differences, runMs }) => [
      ...log.map(({ key }) => key),
      ...valueIdsIn(differences).map((id) => valueKey(runMs, id)),
    ]);
  const keys = new Set([...[...lines, ...cells.flatMap(({ log = [] }) => log)].map(({ key }) => key), ...ofWrites]);
  return Object.fromEntries([...texts].filter(([key]) => keys.has(key)));
}
