/** Renders a run as Markdown for a pull request or a job summary: what is new first. Pure. */
import { edgeText } from '../edge.ts';
import type { BaselineDifference } from '../baseline/baseline.ts';
import { describeCell, isInconclusive } from '../claims/cell.ts';
import { edgeLabel, notesOf, unseenLines, untestedLines } from '../result/coverage.ts';
import { newKindsIn, sortWeakSpots, type Gate } from '../baseline/gate.ts';
import { checkOptions, findingRows } from './finding-rows.ts';
import { headingOf } from './heading.ts';
import type { Finding } from '../result/finding.ts';
import { trafficFindingsOf } from '../result/findings.ts';
import { checksOf } from '../result/report.ts';
import { writeFindingsOf } from '../result/write-findings.ts';
import { writeCheckLines, writeTable } from './write-table.ts';
import { englishText, joinMessages } from '../texts/texts.ts';

/** What GitHub turns into a link, a mention, a reference or an emoji even if it is escaped. */
const AUTOLINKED = /@|:\/\/|www\.|#\d|\bGH-\d|:[\w+-]+:/i;

const oneLine = (text: string): string => text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, ' ').trim();

function code(text: string): string {
  const fence = '`'.repeat(1 + Math.max(0, ...(text.match(/`+/g) ?? []).map(({ length }) => length)));
  return fence === '`' ? `\`${oneLine(text)}\`` : `${fence} ${oneLine(text)} ${fence}`;
}

/** Names, paths and commands come from the project, so nothing in a sentence may be read as markup. */
const plain = (text: string): string =>
  oneLine(text)
    .replaceAll(/\S+/g, (word) => (AUTOLINKED.test(word) ? code(word) : word.replaceAll(/[\\`*_[\]<>&|~$#]/g, '\\$&')))
    .replace(/^(\d*)([-+=.)])/, '$1\\$2');

const item = (text: string): string => `- ${plain(text)}`;
const section = (title: string, items: readonly string[]): string[] =>
  items.length === 0 ? [] : [`### ${title}`, items.join('\n')];
const tableLines = (rows: readonly string[][]): string[] =>
  rows.flatMap((row, index) => [
    `| ${row.map(plain).join(' | ')} |`,
    ...(index === 0 ? [`|${' --- |'.repeat(row.length)}`] : []),
  ]);
const differenceItem = ({ edge, fault, said }: BaselineDifference): string =>
  item(`${edge}, ${fault}: ${englishText(said)}.`);

/** `command` repeats the run. */
export function reportMarkdown(gate: Gate, command: string): string {
  const { report, outcome, comparison, remarks } = gate;
  const { verdict, headline, retest } = headingOf(report, outcome);
  const { added, known } = sortWeakSpots(gate);
  const differences = [...(comparison?.worse ?? []), ...(comparison?.added ?? [])].filter(
    (one) => newKindsIn(one).length > 0,
  );
  const { addedWrites = [], knownWrites = [] } = Object.groupBy(writeFindingsOf(report.writes), ({ writes }) =>
    comparison === null || differences.some(({ edge }) => writes?.requests.includes(edge))
      ? 'addedWrites'
      : 'knownWrites',
  );
  const seen = ({ title, seen: sentences, isToReview }: Finding): string =>
    `- **${plain(englishText(title))}**${isToReview ? ' (to review)' : ''}: ${plain(joinMessages(sentences))}.`;
  const advised = (finding: Finding): string => {
    const rows = findingRows(finding, { isVerbose: true }).filter(({ label }) => label !== 'Seen');
    const check = code(`${command} ${checkOptions(report, [finding])}`);
    const details = rows.map(
      ({ label, texts }) => `  - ${label}: ${plain(texts.join(['Log', 'Order'].includes(label) ? '; ' : ' '))}`,
    );
    return [seen(finding), ...details, `  - Check: ${check}`].join('\n');
  };
  const fixed = (comparison?.fixed ?? []).map(({ edge, fault, now, was }) =>
    item(`${edgeText(edge)}, ${fault}: ${englishText(now)} (was: ${englishText(was)}).`),
  );
  const inconclusive = checksOf(report).flatMap(({ edge, cell }) =>
    isInconclusive(cell) ? item(`${edgeLabel(report, edge)}, ${cell.fault}: ${joinMessages(describeCell(cell))}.`) : [],
  );
  const notes = [...unseenLines(report), ...untestedLines(report), ...notesOf(report).map(englishText)];
  const otherwiseWorse = (comparison?.worse ?? []).filter((one) => newKindsIn(one).length === 0);
  const blocks = [
    `## Resilience of ${plain(report.project)}: ${verdict}`,
    plain([`${headline}.`, ...remarks].join(' ')),
    ...retest.map(plain),
    ...section(
      comparison === null ? 'Weak spots' : 'New weak spots',
      [...addedWrites, ...trafficFindingsOf(report, added)].map(advised),
    ),
    ...section('Worse than the baseline', otherwiseWorse.map(differenceItem)),
    ...section('Fixed', fixed),
    ...section('Known weak spots', [...knownWrites, ...trafficFindingsOf(report, known)].map(seen)),
    ...section('Writes', tableLines(writeTable(report))),
    ...section('Not compared', (comparison?.notCompared ?? []).map(differenceItem)),
    ...section(
      'To review',
      writeCheckLines(report, 'review').map((line) => item(`${line}.`)),
    ),
    ...section('Inconclusive', [
      ...writeCheckLines(report, 'unclear').map((line) => item(`${line}.`)),
      ...inconclusive,
    ]),
    ...section(
      'Notes',
      notes.map((note) => item(`${note}.`)),
    ),
  ];
  return `${blocks.join('\n\n')}\n`;
}
