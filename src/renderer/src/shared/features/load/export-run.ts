/** Exports a run as an HTML report, per-second CSV or full JSON. */
import type { LoadRun } from '#core/shared/load/load-run.ts';
import { reportCsv } from '#core/shared/load/report-csv.ts';
import { reportHtml } from '#core/shared/load/report-html.ts';
import { REPORT_TEXTS, type ReportTranslate } from '#core/shared/load/report-texts.ts';
import { t } from '../../messages/i18n.ts';
import { describeEvent } from '../../parts/describe-event.ts';
import { fileNameOf, saveFile } from '../../save-file.ts';

export type ExportKind = 'html' | 'csv' | 'json';

export const translateReport: ReportTranslate = (key, values) => t(REPORT_TEXTS[key], values);

const TYPES: Record<ExportKind, string> = { html: 'text/html', csv: 'text/csv', json: 'application/json' };

export function exportRun(run: LoadRun, kind: ExportKind): void {
  saveFile(fileNameOf(run.name, kind), new Blob([textOf(run, kind)], { type: TYPES[kind] }));
}

function textOf(run: LoadRun, kind: ExportKind): string {
  if (kind === 'csv') return reportCsv(run);
  if (kind === 'json') return `${JSON.stringify(run, null, 1)}\n`;
  return reportHtml(run, {
    translate: translateReport,
    describeMark: (mark) => describeEvent(mark, run.marks)?.text ?? mark.body.type,
    formatTime: (atMs) => new Date(atMs).toLocaleString(),
  });
}
