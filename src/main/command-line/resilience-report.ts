/** Prints the report of the `resilience` command, and compares it with a baseline. */
import { statSync, writeFileSync } from 'node:fs';
import {
  BASELINE_BYTES_MAX,
  baselineText,
  checkBaselineSize,
  compareWithBaseline,
  describeComparison,
  readBaseline,
  type Baseline,
  type BaselineDifference,
} from '#core/resilience/report/baseline.ts';
import { coverageOf } from '#core/resilience/report/coverage.ts';
import { outcomeOf } from '#core/resilience/report/outcome.ts';
import { reportHtml } from '#core/resilience/report/report-html.ts';
import { reportJson } from '#core/resilience/report/report-json.ts';
import { fixLine, reportText } from '#core/resilience/report/report-text.ts';
import type { ResilienceReport } from '#core/resilience/report/report.ts';
import { englishText, joinMessages } from '#core/resilience/report/texts.ts';
import { EXIT, type ExitCode } from './exit.ts';
import type { CommandPorts } from './ports.ts';
import { checkOutput, readAtMost, withFile } from './user-files.ts';

export type OutputOptions = { baseline?: string; report?: string; verbose?: true; json?: true };
/** Returns the exit code. `outputs` holds the last output of each service that exited. */
export type PrintReport = (report: ResilienceReport, outputs?: Record<string, string>) => ExitCode;

const WIDTH = 110;

/** Checks the page's file at once, so that an unusable one is refused before the run. Throws `bad-usage`. */
export function reportPrinter(
  ports: CommandPorts,
  options: OutputOptions,
  baseline: Baseline | null,
  command: string,
): PrintReport {
  const { baseline: file = '', report: page, json, verbose: isVerbose = false } = options;
  checkOutput(page);
  return (report, outputs = {}) => {
    const comparison = baseline && compareWithBaseline(baseline, report);
    const outcome = outcomeOf(report, comparison);
    const [worse = [], notCompared = [], added = []] = [
      comparison?.worse,
      comparison?.notCompared,
      comparison?.added,
    ].map(describeDifferences);
    const fixed = comparison?.fixed.map(fixLine) ?? [];
    const summary = comparison && joinMessages(describeComparison(comparison, file));
    const text = json
      ? ''
      : reportText(report, { width: process.stdout.columns ?? WIDTH, isVerbose, command, outputs });
    const compared = [
      ...fixed.filter((line) => !text.includes(line)),
      ...worse.map((line) => `worse than ${file}: ${line}`),
      ...notCompared.map((line) => `not compared: ${line}`),
      ...added,
      ...(summary === null ? [] : [`${summary}.`]),
    ];
    const lines = json
      ? [
          JSON.stringify({
            ...reportJson(report),
            outcome,
            worse,
            baseline: comparison && { ...comparison, summary, worse, notCompared, added, fixed },
          }),
        ]
      : [text, ...compared];
    ports.stdout(`${lines.join('\n')}\n`);
    if (file !== '' && baseline === null) saveBaseline(ports, file, report, outcome === 'done');
    if (page !== undefined)
      withFile(page, () => writeFileSync(page, reportHtml(report, command, [...fixed, ...compared])));
    return EXIT[outcome];
  };
}

/** Returns null if the file does not exist yet but can be created. Throws `bad-usage`. */
export function loadBaseline(file: string): Baseline | null {
  const stats = withFile(file, () => statSync(file, { throwIfNoEntry: false }));
  if (stats === undefined || stats.isDirectory()) {
    // Throws if the path is a folder or cannot be written.
    checkOutput(file);
    return null;
  }
  const bytes = withFile(file, () => readAtMost(file, BASELINE_BYTES_MAX + 1));
  checkBaselineSize(bytes.length, file);
  return readBaseline(bytes, file);
}

function describeDifferences(differences: readonly BaselineDifference[] = []): string[] {
  return differences.map(({ edge, fault, said }) => `${edge}, ${fault}: ${englishText(said)}`);
}

function saveBaseline(ports: CommandPorts, file: string, report: ResilienceReport, isConclusive: boolean): void {
  if (!isConclusive) return ports.stderr(`did not write ${file}: the run was incomplete or inconclusive\n`);
  withFile(file, () => writeFileSync(file, baselineText(report)));
  const { judged, checks } = coverageOf(report);
  ports.stderr(`wrote ${file} with ${judged} of ${checks} checks: commit it, and later runs are compared with it\n`);
}
