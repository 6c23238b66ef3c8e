/** Renders a report for a terminal: the findings first, then what the requests depend on, and what was not tested. Pure. */
import { sequenceInEnglish } from '../../../shared/sequence/texts.ts';
import { isEvaluated, isFailing } from '../facts/operations.ts';
import { requestLines } from '../facts/preflight.ts';
import { describeCell, isInconclusive, type Cell, type CellState } from '../claims/cell.ts';
import { edgeLabel, headlineOf, notesOf, unseenLines, untestedLines } from '../result/coverage.ts';
import { raceTable } from '../legacy/stored-tables.ts';
import type { Finding } from '../result/finding.ts';
import { findingsOf } from '../result/findings.ts';
import { checksOf, resultsWithout, type ResilienceReport } from '../result/report.ts';
import { englishText, joinMessages } from '../texts/texts.ts';
import { GAP } from './credentials.ts';
import { checkOptions, findingRows, ignoreOffer, logTexts, type RowOptions } from './finding-rows.ts';
import { retestLines } from './heading.ts';
import { WRITE_LEGEND, signLines, writeTable } from './write-table.ts';

/** Requests may be slower, or fail cleanly, while a dependency is down. That is no weak spot. */
export const SIGNS: Record<CellState, string> = { fine: '✓', slower: '✓', broken: '✓', weak: '!', unclear: '?' };
const LEGEND = '✓ passed  ! weak spot  ? inconclusive';
/** About one screen. */
const FINDING_LINES_MAX = 50;

export type TextOptions = RowOptions & {
  width: number;
  /** The command that runs these checks again, without `--only` and `--faults`. */
  command?: string;
  /** What the gaps in that command stand for. */
  missing?: readonly string[];
};

export function reportText(report: ResilienceReport, options: TextOptions): string {
  const checks = checksOf(report);
  const listed = options.isVerbose ? checks : checks.filter(({ cell }) => isInconclusive(cell));
  const labelWidth = Math.max(0, ...listed.map(({ edge }) => edgeLabel(report, edge).length));
  const checkLines = listed.map(({ edge, cell }, index) => {
    const label = listed[index - 1]?.edge === edge ? '' : edgeLabel(report, edge);
    return wrap(
      `${label.padEnd(labelWidth)}  ${cell.fault.padEnd(9)}  ${SIGNS[cell.state]} `,
      cellText(cell),
      options.width,
    );
  });
  const sections = [
    retestLines(report),
    [`${headlineOf(report)}.`],
    ...fittedFindings(report, options),
    writeLines(report, options),
    options.isVerbose && report.requests?.length ? ['Requests', ...requestLines(report)] : [],
    dependencyLines(report, options.width),
    checkLines.length === 0 ? [] : options.isVerbose ? [...checkLines, '', LEGEND] : ['Inconclusive', ...checkLines],
    [
      ...unseenLines(report),
      ...untestedLines(report),
      ...notesOf(report).map((note) => `Note: ${englishText(note)}`),
    ].map((line) => wrap('', `${line}.`, options.width, 2)),
  ];
  return joinSections(sections);
}

function aligned(table: readonly string[][]): string[] {
  const widths = table[0]?.map((_, column) => Math.max(...table.map((row) => row[column]?.length ?? 0))) ?? [];
  return table.map((row) =>
    row
      .map((text, column) => text.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

function writeLines(report: ResilienceReport, { width, isVerbose, outputs }: TextOptions): string[] {
  const rows = aligned(writeTable(report));
  const checks = signLines(report, isVerbose, outputs).map((line) => wrap('', `${line}.`, width, 2));
  return rows.length === 0 ? [] : [...rows, WRITE_LEGEND, ...(checks.length === 0 ? [] : ['', ...checks])];
}

const joinSections = (sections: readonly string[][]): string =>
  sections.flatMap((lines) => (lines.length === 0 ? [] : lines.join('\n'))).join('\n\n');

const cellText = (cell: Cell): string => joinMessages(describeCell(cell));

/** Findings that do not fit on a screen are printed in their brief form, and if need be without empty lines. */
function fittedFindings(report: ResilienceReport, options: TextOptions): string[][] {
  const findings = findingsOf(report);
  const fits = (sections: string[][]): boolean => joinSections(sections).split('\n').length <= FINDING_LINES_MAX;
  const full = findingSections(report, findings, options);
  if (options.isVerbose || fits(full)) return [...full, hintLines(findings, options)];
  const briefly = { ...options, isBrief: true };
  const brief = findingSections(report, findings, briefly);
  return [...(fits(brief) ? brief : [brief.flat()]), hintLines(findings, briefly)];
}

function hintLines(findings: readonly Finding[], { width, isVerbose, isBrief, missing = [] }: TextOptions): string[] {
  const hasMore = isBrief || findings.some(({ isToReview, settings }) => isToReview || settings.length > 0);
  const mayIgnore = isBrief && findings.some((finding) => ignoreOffer(finding).length > 0);
  const hints = [
    findings.length > 0 && missing.length > 0 ? `In a Check command, replace ${GAP} with ${missing.join('; ')}.` : [],
    mayIgnore ? '--ignore-destination NAME leaves out data that is expendable.' : [],
    hasMore && !isVerbose ? '--verbose adds details, further advice, and each setting’s documentation.' : [],
  ].flat();
  return hints.length === 0 ? [] : [wrap('', hints.join(' '), width)];
}

function findingSections(report: ResilienceReport, findings: readonly Finding[], options: TextOptions): string[][] {
  const { width, isVerbose, command = 'orrery resilience .' } = options;
  const { certain = [], toReview = [] } = Object.groupBy(findings, (one) => (one.isToReview ? 'toReview' : 'certain'));
  // The command is not wrapped, so that it can be pasted.
  const check = (...some: Finding[]): string => `   Check: ${command} ${checkOptions(report, some)}`;
  const full = (finding: Finding): string[] => [
    `${findings.indexOf(finding) + 1}. ${englishText(finding.title)}${finding.isKnown ? ', still there' : ''} (docs/weak-spots.md#${finding.kind})`,
    ...rowLines(finding, options),
    check(finding),
  ];
  const brief = (finding: Finding): string => {
    const [logged] = finding.kind === 'crashes' ? logTexts(finding, options) : [];
    return wrap(
      '   - ',
      `${englishText(finding.title)}: ${joinMessages(finding.seen)}.${logged ? ` Log: ${logged}` : ''}`,
      width,
    );
  };
  const review =
    toReview.length === 0
      ? []
      : isVerbose
        ? [['To review'], ...toReview.map(full)]
        : [['To review', ...toReview.map(brief), check(...toReview)]];
  return [...certain.map(full), ...review];
}

function rowLines(finding: Finding, options: TextOptions): string[] {
  const proof = finding.weaknesses[0]?.race;
  const race = proof && raceTable(proof, sequenceInEnglish);
  const prefix = (label = ''): string => `   ${label.padEnd(7)}`;
  return findingRows(finding, options).flatMap(({ label, texts }) => [
    ...texts.map((text, index) => {
      const wrapped = wrap(prefix(index === 0 ? `${label}:` : ''), text, options.width, label === 'Log' ? 12 : 10);
      return label === 'Log' && options.isBrief ? wrapped.replace(/\n[^]*/, '…') : wrapped;
    }),
    ...(label === 'When' && race ? aligned([race.head, ...race.rows]).map((line) => prefix() + line) : []),
  ]);
}

/** For each request from upstream, the services without which it fails. */
function dependencyLines(report: ResilienceReport, width: number): string[] {
  const outages = checksOf(report).filter(
    ({ cell }) => (cell.fault === 'hung' || cell.fault === 'refused') && !isInconclusive(cell),
  );
  const uses = outages.flatMap(({ edge, cell }) =>
    cell.operations
      .filter((one) => one.from !== edge.from && isEvaluated(one))
      .map((operation) => ({ edge, operation })),
  );
  const byRequest = [...Map.groupBy(uses, ({ operation }) => `${operation.name} on ${operation.to}`)];
  const nameWidth = Math.max('Request'.length, ...byRequest.map(([name]) => name.length));
  const lines = byRequest.map(([name, group]) => {
    const needed = new Set(
      group.flatMap(({ edge, operation }) => {
        const cells = outages.flatMap((outage) => (outage.edge === edge ? outage.cell : []));
        return resultsWithout(cells, operation).some(isFailing) ? edge.to : [];
      }),
    );
    return wrap(
      `${name.padEnd(nameWidth)}  `,
      needed.size === 0 ? 'none of the tested services' : [...needed].join(', '),
      width,
    );
  });
  return lines.length === 0 ? [] : [`${'Request'.padEnd(nameWidth)}  Fails without`, ...lines];
}

/** Wraps `text` at spaces, after `prefix`. A word that is too long for a line, such as a link, stays whole. */
function wrap(prefix: string, text: string, width: number, indent = prefix.length): string {
  const lines = [prefix];
  for (const [index, word] of text.split(' ').entries()) {
    const line = lines.pop() ?? '';
    if (index === 0) lines.push(line + word);
    else if (line.length + 1 + word.length <= width) lines.push(`${line} ${word}`);
    else lines.push(line, ' '.repeat(indent) + word);
  }
  return lines.join('\n');
}
