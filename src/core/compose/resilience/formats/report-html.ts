/**
 * Renders a report as one self-contained HTML page: the findings with their evidence, then every check. A container's
 * output is left out, because it may hold secrets. Pure.
 */
import { escapeText, htmlPage, paragraph, section, table } from '../../../shared/html-page.ts';
import { sequenceSvg } from '../../../shared/sequence/export-svg.ts';
import { sequenceInEnglish } from '../../../shared/sequence/texts.ts';
import { weaknessSequence } from '../../diagrams/weakness-sequence.ts';
import { differenceRows } from '../experiments/report/difference-rows.ts';
import { storedTables } from '../legacy/stored-tables.ts';
import type { FaultName } from '../recording/events.ts';
import { describeCell, type Cell, type CellState } from '../claims/cell.ts';
import { edgeLabel, notesOf, unseenLines, untestedLines } from '../result/coverage.ts';
import { outcomeOf } from '../baseline/outcome.ts';
import { checkOptions, findingRows } from './finding-rows.ts';
import type { Finding } from '../result/finding.ts';
import { findingsOf } from '../result/findings.ts';
import { headingOf, type Heading } from './heading.ts';
import { WRITE_LEGEND, signLines, writeTable } from './write-table.ts';
import { connectionFaultsOf, faultsOf, type ReportedWeakness, type ResilienceReport } from '../result/report.ts';
import { englishText, joinMessages } from '../texts/texts.ts';

const PASSED = { name: 'Passed', className: 'pass' };
const STATES: Record<CellState, { name: string; className: string }> = {
  fine: PASSED,
  slower: PASSED,
  broken: PASSED,
  weak: { name: 'Weak spot', className: 'fail' },
  unclear: { name: 'Inconclusive', className: 'inconclusive' },
};

const TONES: Record<Heading['verdict'], string> = {
  passed: 'pass',
  'weak spots remain': 'fail',
  failed: 'fail',
  inconclusive: 'inconclusive',
};

const TIME = new Intl.DateTimeFormat('en-GB', { dateStyle: 'long', timeStyle: 'short', timeZone: 'UTC' });
const STYLE = `<style>td{vertical-align:top;overflow-wrap:anywhere}table{table-layout:fixed;margin:8px 0}
dl{display:grid;grid-template-columns:48px minmax(0,1fr);gap:6px 16px}dt{color:var(--dim)}dd,dd>p,dd>table{margin:0}</style>`;

/** `command` repeats the run. `comparison` holds the lines that compare it with a baseline. */
export function reportHtml(
  report: ResilienceReport,
  command: string,
  comparison: readonly string[] = [],
  outcome = outcomeOf(report, null),
): string {
  const { project, startedAtMs, rows, services = [], requests = [] } = report;
  const findings = findingsOf(report);
  const { verdict, headline, retest } = headingOf(report, outcome);
  const title = `Resilience of ${project}`;
  const remarks = [...unseenLines(report), ...untestedLines(report), ...notesOf(report).map(englishText)].map((line) =>
    paragraph(`${line}.`),
  );
  const connections = rows.map((row) => ({ label: edgeLabel(report, row), cells: row.cells }));
  const callers = services.map(({ service, cells }) => ({ label: service, cells }));
  const responses = requests.map(({ request, status }) => [request, String(status ?? 'no response')]);
  const [head, ...writes] = writeTable(report);
  return htmlPage(title, [
    STYLE,
    `<h1>${escapeText(title)}: ${verdict}</h1>`,
    `<p class="none">${TIME.format(startedAtMs)} UTC</p>`,
    `<p class="verdict ${TONES[verdict]}">${escapeText(headline)}</p>`,
    ...[...new Set([...retest, ...comparison])].map(paragraph),
    ...findings.map((group, index) => findingHtml(report, group, index + 1, command)),
    head === undefined
      ? ''
      : section(
          'Writes',
          [table(head, writes, false), ...[WRITE_LEGEND, ...signLines(report)].map(paragraph)].join(''),
        ),
    section(
      'Checks',
      matrix('Connection', connectionFaultsOf(rows), connections) +
        matrix('Service', faultsOf(services.find(({ isKilled }) => isKilled) ?? {}), callers),
    ),
    remarks.length === 0 ? '' : section('Notes', remarks.join('')),
    responses.length === 0 ? '' : section('Requests', table(['Request', 'Status without a fault'], responses, false)),
  ]);
}

function findingHtml(report: ResilienceReport, finding: Finding, number: number, command: string): string {
  const { title, weaknesses, isToReview, isKnown, writes } = finding;
  const rows = findingRows(finding, { isVerbose: true }).map(({ label, texts }) => {
    const content = label === 'Rows' && writes ? differencesHtml(writes) : texts.map(paragraph).join('');
    return `<dt>${label}</dt><dd>${content}</dd>`;
  });
  const evidence = weaknesses.map((weakness, index) => {
    const [content, summary] = [evidenceHtml(weakness), escapeText(`Evidence: ${englishText(weakness.said)}`)];
    return content === ''
      ? ''
      : `<details${index === 0 ? ' open' : ''}><summary>${summary}</summary>${content}</details>`;
  });
  const check = `<p>Check: <code>${escapeText(`${command} ${checkOptions(report, [finding])}`)}</code></p>`;
  return section(
    `${number}. ${englishText(title)}${isKnown ? ', still there' : ''}${isToReview ? ' (to review)' : ''}`,
    [`<dl>${rows.join('')}</dl>`, ...evidence, check].join(''),
  );
}

function differencesHtml({ differences, runMs }: NonNullable<Finding['writes']>): string {
  const rows = differenceRows(differences, runMs).map(({ subject, expected, seen }) => [
    subject,
    englishText(expected),
    englishText(seen),
  ]);
  return table(['Table', 'Expected', 'Seen'], rows, false);
}

function evidenceHtml(weakness: ReportedWeakness): string {
  const sequence = weaknessSequence(weakness, sequenceInEnglish, englishText);
  return [
    ...storedTables(weakness, sequenceInEnglish).map(
      ({ title, head, rows }) => paragraph(title) + table(head, rows, false),
    ),
    sequence === null ? '' : sequenceSvg(sequence),
  ].join('');
}

function matrix(subject: string, faults: readonly FaultName[], rows: { label: string; cells: Cell[] }[]): string {
  if (rows.length === 0) return '';
  const cellHtml = (cell: Cell | undefined): string => {
    if (cell === undefined) return '<td class="none">not tested</td>';
    const { name, className } = STATES[cell.state];
    return `<td><span class="${className}">${name}</span><br>${escapeText(joinMessages(describeCell(cell)))}</td>`;
  };
  const body = rows.map(({ label, cells }) => {
    const results = faults.map((fault) => cellHtml(cells.find((cell) => cell.fault === fault)));
    return `<tr><td>${escapeText(label)}</td>${results.join('')}</tr>`;
  });
  const head = [subject, ...faults].map((name) => `<th>${name}</th>`).join('');
  return `<table><thead><tr>${head}</tr></thead><tbody>${body.join('')}</tbody></table>`;
}
