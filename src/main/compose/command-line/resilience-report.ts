/** Prints the report of the `resilience` command, and compares it with a baseline. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ResilienceRun } from '#contract/resilience-schema.ts';
import {
  compareWithBaseline,
  describeComparison,
  type Baseline,
  type BaselineDifference,
} from '#core/compose/resilience/baseline/baseline.ts';
import { outcomeOf } from '#core/compose/resilience/baseline/outcome.ts';
import { reportHtml } from '#core/compose/resilience/formats/report-html.ts';
import { reportJson } from '#core/compose/resilience/formats/report-json.ts';
import { reportJunit } from '#core/compose/resilience/formats/report-junit.ts';
import { reportMarkdown } from '#core/compose/resilience/formats/report-markdown.ts';
import { fixLine, unconfirmedLine } from '#core/compose/resilience/formats/heading.ts';
import { reportText } from '#core/compose/resilience/formats/report-text.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import { englishText, joinMessages } from '#core/compose/resilience/texts/texts.ts';
import { EXIT, type ExitCode } from '../../shared/command-line/exit.ts';
import type { CommandPorts } from '../../shared/command-line/ports.ts';
import type { CheckCommand } from './resilience-check-command.ts';
import { offerLines } from './resilience-offer.ts';
import { withFile } from '../../shared/command-line/user-files.ts';
import { saveBaseline, waysToPass, type BaselineOptions } from './resilience-baseline.ts';

export type OutputOptions = BaselineOptions & { report?: string; junit?: string; verbose?: true; json?: true };
/** Returns the exit code. `run` is missing for a replay. */
export type PrintReport = (
  report: ResilienceReport,
  run?: Pick<ResilienceRun, 'outputs' | 'offer'> & { hasMetLimit: boolean },
) => ExitCode;

const WIDTH = 110;

export function reportPrinter(
  ports: CommandPorts,
  options: OutputOptions,
  loaded: Baseline | null,
  { terminal, missing, file: command }: CheckCommand,
): PrintReport {
  const shown = { command: terminal, missing, folder: path.join(process.cwd(), path.sep) };
  const { baseline: file = '', report: page, junit, json, verbose: isVerbose = false } = options;
  return (report, { outputs, offer, hasMetLimit } = { outputs: {}, hasMetLimit: false }) => {
    const { baseline, acceptsAll, remark } = saveBaseline(options, loaded, report);
    const comparison = baseline && compareWithBaseline(baseline, report);
    const outcome = acceptsAll
      ? report.end === 'stopped' && !hasMetLimit
        ? 'inconclusive'
        : 'done'
      : outcomeOf(report, comparison, hasMetLimit);
    const unsent = (baseline?.requests ?? []).filter((one) => !report.requests?.some(({ request }) => request === one));
    const [worse = [], notCompared = [], added = []] = [
      comparison?.worse,
      comparison?.notCompared,
      comparison?.added,
    ].map(describeDifferences);
    const fixed = comparison?.fixed.map(fixLine) ?? [];
    const summary = comparison && joinMessages(describeComparison(comparison, file));
    const text = json
      ? ''
      : reportText(report, { width: process.stdout.columns || WIDTH, isVerbose, outputs, ...shown });
    const remarks = [
      ...(unsent.length === 0
        ? []
        : [`${file} was written with requests that this run did not send: ${unsent.join(', ')}.`]),
      ...(summary === null ? [] : [`${summary}.`]),
    ];
    const compared = [
      ...fixed.filter((line) => !text.includes(line)),
      ...worse.map((line) => `worse than ${file}: ${line}`),
      ...notCompared.map((line) => `not compared: ${line}`),
      ...added,
      ...remarks,
    ];
    // `needsRequests` is a documented field, which no baseline fills any more.
    const described = { summary, worse, notCompared, needsRequests: [], unsent, added, fixed };
    const unconfirmed = comparison?.unconfirmed.map(unconfirmedLine);
    const lines = json
      ? [
          JSON.stringify({
            ...reportJson(report),
            outcome,
            worse,
            baseline: comparison && { ...comparison, ...described, unconfirmed },
            links: offer?.links ?? [],
          }),
        ]
      : [text, ...offerLines(offer, report), ...(offer?.links.length && compared.length > 0 ? [''] : []), ...compared];
    ports.stdout(`${lines.join('\n')}\n`);
    for (const line of [remark ?? [], waysToPass(report, comparison, outcome, file !== '')].flat())
      ports.stderr(`${line}\n`);
    const gate = { report, outcome, comparison, remarks };
    if (junit !== undefined) withFile(junit, () => writeFileSync(junit, reportJunit(gate)));
    if (page !== undefined) {
      const isMarkdown = /\.(?:md|markdown)$/i.test(page);
      const content = isMarkdown
        ? reportMarkdown(gate, command)
        : reportHtml(report, command, [...fixed, ...compared], outcome);
      withFile(page, () => writeFileSync(page, content));
    }
    return EXIT[outcome];
  };
}

function describeDifferences(differences: readonly BaselineDifference[] = []): string[] {
  return differences.map(({ edge, fault, said }) => `${edge}, ${fault}: ${englishText(said)}`);
}
