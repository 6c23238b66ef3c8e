import { checksOf, type ResilienceReport } from './report.ts';

/** Those of the `texts` to which the log lines of these reports refer. */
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
  const keys = new Set(lines.map(({ key }) => key));
  return Object.fromEntries([...texts].filter(([key]) => keys.has(key)));
}
