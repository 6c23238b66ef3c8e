/** Renders a report for a terminal: the findings first, then what the requests depend on, and what was not tested. Pure. */
import { settingsFor } from '../advice/settings.ts';
import { edgeText, isService } from '../edge.ts';
import { isEvaluated, isFailing } from '../facts/operations.ts';
import { requestLines } from '../facts/preflight.ts';
import { describeCell, isInconclusive, type Cell, type CellState } from '../claims/cell.ts';
import {
  checksToRepeat,
  fixesOf,
  unconfirmedIn,
  type Fix,
  type Unconfirmed,
  type WeakSpot,
} from '../result/comparison.ts';
import { edgeLabel, headlineOf, unseenLines, untestedLines } from '../result/coverage.ts';
import { checksOf, findingsOf, type FindingGroup, type ResilienceReport } from '../result/report.ts';
import { englishText, joinMessages } from '../texts/texts.ts';

export const SIGNS: Record<CellState, string> = { fine: '✓', slower: '~', broken: '✗', weak: '!', unclear: '?' };
const LEGEND = '✓ fine  ~ slower  ✗ fails (expected)  ! weak spot  ? inconclusive';
/** A finding describes this many of its weak spots, and only names the others. */
const DESCRIBED_MAX = 3;

export type TextOptions = {
  width: number;
  /** Also lists every check. */
  isVerbose?: boolean;
  /** The command that runs these checks again, without `--only` and `--faults`. */
  command?: string;
  /** The last output of each service that exited. */
  outputs?: Readonly<Record<string, string>>;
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
    ...findingsOf(report).map((group, index) => findingLines(report, group, index + 1, options)),
    options.isVerbose && report.requests?.length ? ['Requests', ...requestLines(report)] : [],
    dependencyLines(report, options.width),
    checkLines.length === 0 ? [] : options.isVerbose ? [...checkLines, '', LEGEND] : ['Inconclusive', ...checkLines],
    [...unseenLines(report), ...untestedLines(report), ...report.notes.map((note) => `Note: ${englishText(note)}`)].map(
      (line) => wrap('', `${line}.`, options.width, 2),
    ),
  ];
  return sections.flatMap((lines) => (lines.length === 0 ? [] : lines.join('\n'))).join('\n\n');
}

export const fixLine = ({ edge, fault, now, was }: Fix): string =>
  `Fixed: ${edgeText(edge)}, ${fault}: ${englishText(now)} (was: ${englishText(was)}).`;

export const unconfirmedLine = ({ edge, fault, was, reason }: Unconfirmed): string =>
  `Fix not confirmed: ${edgeText(edge)}, ${fault}: ${englishText(reason)} (was: ${englishText(was)}).`;

/** What became of the weak spots of the run before. */
export const retestLines = (report: ResilienceReport): string[] => [
  ...fixesOf(report).map(fixLine),
  ...unconfirmedIn(report).map(unconfirmedLine),
];

const cellText = (cell: Cell): string => joinMessages(describeCell(cell));

function findingLines(
  report: ResilienceReport,
  { title, remedy, weaknesses }: FindingGroup,
  number: number,
  options: TextOptions,
): string[] {
  const { width, outputs = {}, command = 'orrery resilience .' } = options;
  const line = (label: string, text: string): string => wrap(`   ${label.padEnd(7)}`, text, width);
  const [described, named] =
    weaknesses.length > DESCRIBED_MAX + 1
      ? [weaknesses.slice(0, DESCRIBED_MAX), weaknesses.slice(DESCRIBED_MAX)]
      : [weaknesses, []];
  const seen = described.flatMap(({ said, edge, topic }) => {
    const output = topic === 'caller-ends' ? outputs[edge.from] : undefined;
    return [`${englishText(said)}.`, ...(output === undefined ? [] : [`Its last output: ${output}`])];
  });
  const also =
    named.length === 0 ? [] : [`The same on ${named.map(({ edge }) => edgeLabel(report, edge)).join(', ')}.`];
  const settings = new Set(
    weaknesses.flatMap((weakness) => settingsFor(report, weakness).map(({ sentence }) => sentence)),
  );
  return [
    `${number}. ${englishText(title)}`,
    ...[...seen, ...also].map((text, index) => line(index === 0 ? 'Seen:' : '', text)),
    ...[englishText(remedy), ...settings].map((text, index) => line(index === 0 ? 'Fix:' : '', text)),
    // The command is not wrapped, so that it can be pasted.
    `   Check: ${command} ${checkOptions(report, weaknesses)}`,
  ];
}

/** The options that repeat what led to these weak spots. Double quotes work in every shell. */
export function checkOptions(report: ResilienceReport, weakSpots: readonly WeakSpot[]): string {
  const { edges, faults } = checksToRepeat(report, weakSpots);
  const only = new Set(edges.map((edge) => `--only ${isService(edge) ? edge.from : `"${edge.from} -> ${edge.to}"`}`));
  return `${[...only].join(' ')} --faults ${faults.join(',')}`;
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
    const needed = new Set(group.flatMap(({ edge, operation }) => (isFailing(operation) ? edge.to : [])));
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
