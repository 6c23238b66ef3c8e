/** Writes scenario results as a self-contained HTML file: expected and actual values, timeline and load charts. */
import { chartsHtml, countsTable, latencyTable, plainMark } from '../load/report-html.ts';
import { escapeText, htmlPage, section, table } from '../html-page.ts';
import { reportInEnglish as t } from '../load/report-texts.ts';
import { sequenceSvg } from '../sequence/export-svg.ts';
import { sequenceInEnglish } from '../sequence/texts.ts';
import { violationSequence } from '../sequence/violation-sequence.ts';
import {
  describeAction,
  describeCoverage,
  describeExpected,
  describeActual,
  describeOperations,
} from './result-text.ts';
import type { ScenarioEntry, ScenarioResult } from './scenario-result.ts';

/** Renders the report. `formatTime` formats a wall-clock time for the reader's locale. */
export function scenariosHtml(
  results: readonly (ScenarioResult & { file: string })[],
  formatTime: (atMs: number) => string,
): string {
  const scenarios = results.map((result) => scenarioHtml(result, formatTime));
  if (results.length === 1) return htmlPage(results[0]?.name ?? '', scenarios);
  const verdicts = results.map(({ name, verdict, coverage }) => [name, verdict, describeCoverage(coverage)]);
  return htmlPage('Scenarios', [table(['Scenario', 'Verdict', 'Coverage'], verdicts, false), ...scenarios]);
}

function scenarioHtml(result: ScenarioResult & { file: string }, formatTime: (atMs: number) => string): string {
  const { name, about, verdict, judged, timeline, load, file, seed, startedAtMs, guarantees } = result;
  const entries = timeline.map((entry) => ({ ...entry, text: describeEntry(entry) }));
  const timelineRows = entries.map((entry) => [
    `${(entry.runMs / 1_000).toFixed(1)} s`,
    entry.kind === 'step' ? String(entry.number) : '',
    entry.text,
  ]);
  const marks = entries.flatMap(({ kind, runMs, text }) => (kind === 'event' ? [] : { x: runMs / 1_000, label: text }));
  const zeroMs = timeline[0] === undefined ? startedAtMs : timeline[0].atMs - timeline[0].runMs;
  const violations = guarantees.flatMap(({ name: guarantee, violation }) => {
    if (violation === null) return [];
    const lines = describeOperations(violation, zeroMs).map((line) => `<li>${escapeText(line)}</li>`);
    const diagram = sequenceSvg(violationSequence(guarantee, violation, result, sequenceInEnglish));
    return section(guarantee, `<p>${escapeText(violation.sentence)}</p>${diagram}<ul>${lines.join('')}</ul>`);
  });
  return [
    `<h1>${escapeText(name)}</h1>`,
    `<p class="verdict ${verdict}">${escapeText(t(`verdict-${verdict}`))}</p>`,
    `<p>${describeCoverage(result.coverage)}</p>`,
    about === null ? '' : `<p>${escapeText(about)}</p>`,
    table(
      ['Expected', 'Actual', ''],
      judged.map((check) => [describeExpected(check.expected), describeActual(check), t(`verdict-${check.verdict}`)]),
      false,
    ),
    ...violations,
    load === null ? '' : section(t('over-time'), chartsHtml(load, t, marks)),
    load?.summary
      ? section(t('latency'), latencyTable(load, load.summary, t)) +
        section(t('counts'), countsTable(load, load.summary, t))
      : '',
    section('Timeline', table([], timelineRows, false)),
    `<p>${escapeText(`${file}, seed ${seed}, ${formatTime(startedAtMs)}`)}</p>`,
  ].join('\n');
}

function describeEntry(entry: ScenarioEntry): string {
  if (entry.kind === 'event') return plainMark(entry);
  if (entry.kind === 'violation') return `${entry.guarantee}: ${entry.violation.sentence}`;
  return [describeAction(entry.action), entry.note].filter(Boolean).join(': ');
}
