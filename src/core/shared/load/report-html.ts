/** Writes a load test's report as a self-contained HTML file. */
import { digits, fixed, formatDuration } from '../format.ts';
import type { LoadMark, LoadRun } from './load-run.ts';
import { secondAt } from './load-series.ts';
import type { LoadSummary } from './load-summary.ts';
import { describeTarget, formatShape, formatThreshold } from './plan-text.ts';
import {
  coverageText,
  errorRatioText,
  inconclusiveTexts,
  invalidText,
  thresholdTexts,
  latencyViews,
  latencyText,
  percentileText,
  PERCENTILE_NAMES,
} from './report-numbers.ts';
import type { Figure, FigureMark } from '../chart/figure.ts';
import { figureSvg } from '../chart/figure-svg.ts';
import { escapeText, htmlPage, section, table } from '../html-page.ts';
import { runFigures } from './run-figures.ts';
import { servedFigure } from './served-by.ts';
import { type ReportTranslate, reportInEnglish } from './report-texts.ts';

type ReportOptions = {
  translate?: ReportTranslate;
  describeMark?: (mark: LoadMark) => string;
  /** Formats a wall-clock time for the reader's locale. */
  formatTime: (atMs: number) => string;
};

/** Renders the report. Also works for a run that failed before it measured anything. */
export function reportHtml(
  run: LoadRun,
  { translate: t = reportInEnglish, describeMark = plainMark, formatTime }: ReportOptions,
): string {
  const { summary } = run;
  const served = servedFigure(run, t);
  const body = [
    `<h1>${escapeText(run.name)}</h1>`,
    verdictHtml(run, t),
    run.note === '' ? '' : section(t('note'), `<p>${escapeText(run.note)}</p>`),
    summary === null ? '' : resultHtml(run, summary, t),
    section(t('over-time'), chartsHtml(run, t, marksOf(run, describeMark))),
    served === null ? '' : figureHtml(served),
    section(t('title'), planTable(run, t, formatTime)),
    run.marks.length === 0 ? '' : section(t('happened'), marksTable(run, describeMark)),
  ];
  return htmlPage(`${t('title')}: ${run.name}`, body);
}

function verdictHtml({ summary, failure, isTunnelled }: LoadRun, t: ReportTranslate): string {
  if (summary === null) return `<p class="verdict fail">${escapeText(failure ?? '')}</p>`;
  const { verdict, invalid } = summary;
  const reasons = invalid.map((entry) => `<li>${escapeText(invalidText(entry, t))}</li>`).join('');
  const why =
    invalid.length === 0
      ? ''
      : `<p>${escapeText(t(verdict === 'invalid' ? 'why-invalid' : 'why-verdict-stands'))}</p><ul>${reasons}</ul>`;
  const notes = [...inconclusiveTexts(summary, t), coverageText(summary, t), isTunnelled ? t('tunnel') : null]
    .map((text) => (text === null ? '' : `<p>${escapeText(text)}</p>`))
    .join('');
  return `<p class="verdict ${verdict}">${escapeText(t(`verdict-${verdict}`))}</p>${why}${notes}`;
}

function resultHtml(run: LoadRun, summary: LoadSummary, t: ReportTranslate): string {
  const thresholdRows = summary.judgements.map((result) => {
    const { limit, value, interval, margin, verdict } = thresholdTexts(result, summary, t);
    return [formatThreshold(result.threshold), limit, value, interval, margin, verdict];
  });
  const head = ['', t('limit'), t('value'), t('interval'), t('margin'), t('verdict')];
  return [
    thresholdRows.length === 0 ? '' : section(t('thresholds'), table(head, thresholdRows)),
    section(t('latency'), latencyTable(run, summary, t)),
    section(t('counts'), countsTable(run, summary, t)),
    workersTable(summary, t),
  ].join('\n');
}

export function latencyTable(run: LoadRun, summary: LoadSummary, t: ReportTranslate): string {
  return table(
    ['', ...PERCENTILE_NAMES.map(([name]) => name)],
    latencyViews(run.plan, summary).map(({ view, values }) => [
      t(view),
      ...PERCENTILE_NAMES.map(([, key]) => percentileText(summary, values[key], t)),
    ]),
  );
}

export function countsTable(run: LoadRun, summary: LoadSummary, t: ReportTranslate): string {
  const { littlesLaw } = summary;
  const rate = (perSecond: number) => `${digits(perSecond)} ${t('per-second')}`;
  const law = `${digits(littlesLaw.inFlight)} = ${digits(littlesLaw.perSecond)}/s × ${digits(littlesLaw.latencyMs)} ms`;
  return table(
    [],
    [
      [t('offered'), String(summary.offered), rate(summary.offeredPerSecond)],
      [t('sent'), String(summary.sent), ''],
      [t('not-sent'), String(summary.notSent), ''],
      [t('ok'), String(summary.ok), rate(summary.okPerSecond)],
      [t('failed'), String(summary.failed), errorRatioText(summary)],
      ...Object.entries(summary.errors).map(([kind, times]) => [`${t('errors')}: ${kind}`, String(times), '']),
      ...Object.entries(summary.redirects ?? {}).map(([where, times]) => [
        `${t('redirects')}: ${where}`,
        String(times),
        '',
      ]),
      [t('lag'), latencyText(summary.lagP99Ms ?? 0, t), ''],
      [t('wake'), latencyText(summary.wakeP99Ms ?? 0, t), ''],
      ...(run.cpuS === null ? [] : [[t('cpu'), `${digits(run.cpuS)} s`, '']]),
      [t('littles'), law, littlesLaw.ratio === null ? '' : `× ${fixed(littlesLaw.ratio, 2)}`],
    ],
  );
}

function workersTable({ workers }: LoadSummary, t: ReportTranslate): string {
  if (workers.length === 0) return '';
  const rows = workers.map((entry) => [
    entry.worker,
    String(entry.ok),
    latencyText(entry.p50Ms, t),
    latencyText(entry.p95Ms, t),
    latencyText(entry.p99Ms, t),
  ]);
  return section(t('workers'), table([t('worker'), t('ok'), 'p50', 'p95', 'p99'], rows));
}

export function planTable(
  { plan, startedAtMs }: LoadRun,
  t: ReportTranslate,
  formatTime: (atMs: number) => string,
): string {
  const { loop } = plan;
  const arrival =
    loop.kind === 'open'
      ? [
          [t('arrivals'), t('open')],
          [t('rate'), `${loop.rate}/s`],
          [t('shape'), formatShape(loop.shape)],
        ]
      : [
          [t('arrivals'), t('closed')],
          [t('users'), String(loop.users)],
          [t('think'), formatDuration(loop.thinkMs)],
        ];
  return table(
    [],
    [
      [t('target'), describeTarget(plan.target)],
      ...arrival,
      [t('duration'), formatDuration(plan.durationMs)],
      [t('warmup'), formatDuration(plan.warmupMs)],
      [t('timeout'), formatDuration(plan.timeoutMs)],
      [t('seed'), plan.seed],
      [t('started'), formatTime(startedAtMs)],
    ],
    false,
  );
}

function marksTable(run: LoadRun, describeMark: (mark: LoadMark) => string): string {
  const rows = run.marks.map((mark) => [`${fixed(secondAt(run.seconds, mark.atMs), 1)} s`, describeMark(mark)]);
  return table([], rows, false);
}

export function plainMark({ body }: Pick<LoadMark, 'body'>): string {
  if (body.type === 'load-rate-changed') return `${body.rate}/s`;
  if (body.type === 'monitor-event')
    return 'node' in body.event ? `${body.event.type} ${body.event.node}` : body.event.type;
  return 'node' in body ? `${body.type} ${body.node}` : body.type;
}

export const marksOf = (run: LoadRun, describeMark: (mark: LoadMark) => string = plainMark): FigureMark[] =>
  run.marks.map((mark) => ({ x: secondAt(run.seconds, mark.atMs), label: describeMark(mark) }));

export const figureHtml = (figure: Figure): string => `<figure>${figureSvg(figure)}</figure>`;

export const chartsHtml = (run: LoadRun, t: ReportTranslate, marks: readonly FigureMark[]): string =>
  Object.values(runFigures(run, t, marks))
    .map(figureHtml)
    .join('\n');
