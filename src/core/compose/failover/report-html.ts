/** Writes a failover report as a self-contained HTML file: the results, the settings, and one diagram per trial. */
import { escapeText, htmlPage, paragraph, section, table } from '../../shared/html-page.ts';
import { sequenceSvg } from '../../shared/sequence/export-svg.ts';
import { sequenceInEnglish } from '../../shared/sequence/texts.ts';
import { otherFindings, storeTitle, summaryLine, trialRows } from './report-text.ts';
import { type FailoverReport, type FailoverTrial } from './report.ts';
import { trialSequence } from './sequence.ts';

const OUTCOME_CLASSES: Record<FailoverReport['outcome'], string> = {
  done: 'pass',
  failed: 'fail',
  inconclusive: 'inconclusive',
};

export function failoverReportHtml(report: FailoverReport): string {
  const { project, trials, settings, clientOptions, warnings, notes } = report;
  const title = `Failover report: ${project}`;
  const [head = [], ...rows] = trialRows(report);
  const settingRows = [
    ...Object.entries(settings),
    ...Object.entries(clientOptions).map(([name, value]) => [`${name} (client)`, value]),
  ];
  return htmlPage(title, [
    `<h1>${escapeText(title)}</h1>`,
    paragraph(storeTitle(report)),
    `<p class="verdict ${OUTCOME_CLASSES[report.outcome]}">${escapeText(summaryLine({ ...report, leaderNow: null }))}</p>`,
    table(head, rows),
    ...otherFindings(report).map(({ text }) => `<p class="fail">${escapeText(text)}</p>`),
    ...warnings.map((warning) => `<p class="inconclusive">${escapeText(warning)}</p>`),
    notes.length === 0 ? '' : section('Not covered', notes.map((note) => paragraph(note)).join('')),
    ...trials.map((trial) => trialHtml(report, trial)),
    settingRows.length === 0 ? '' : section('Settings', table([], settingRows, false)),
  ]);
}

function trialHtml(report: FailoverReport, trial: FailoverTrial): string {
  const sequence = trialSequence(report, trial, sequenceInEnglish);
  const texts = [trial.reason, trial.advice?.text].flatMap((text) => (text ? paragraph(text) : []));
  const title = `${trial.fault}: ${trial.verdict.replace('-', ' ')}`;
  return section(title, texts.join('') + (sequence === null ? '' : sequenceSvg(sequence)));
}
