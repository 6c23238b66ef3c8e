/** Writes a load test's report as a self-contained HTML file. */
import { digits, fixed, formatDuration } from '../format.ts';
import type { LoadMark, LoadRun } from './load-run.ts';
import { pointsOf, secondAt, secondsPerPoint, wholeSeconds } from './load-series.ts';
import { basisOf, type LoadSummary } from './load-summary.ts';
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
import { type Chart, chartSvg, escapeText, htmlPage, type ReportLine, section, table } from '../html-page.ts';
import { type ReportTranslate, reportInEnglish } from './report-texts.ts';

const POINTS_MAX = 600;
const COLOURS = ['#5f95f0', '#b07cf0', '#e0952b', '#d9534f'];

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
  const body = [
    `<h1>${escapeText(run.name)}</h1>`,
    verdictHtml(run, t),
    run.note === '' ? '' : section(t('note'), `<p>${escapeText(run.note)}</p>`),
    summary === null ? '' : resultHtml(run, summary, t),
    section(t('over-time'), chartsHtml(run, t, marksOf(run, describeMark))),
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

function planTable({ plan, startedAtMs }: LoadRun, t: ReportTranslate, formatTime: (atMs: number) => string): string {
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
  if (body.type === 'monitor-event')
    return 'node' in body.event ? `${body.event.type} ${body.event.node}` : body.event.type;
  return 'node' in body ? `${body.type} ${body.node}` : body.type;
}

const marksOf = (run: LoadRun, describeMark: (mark: LoadMark) => string): Chart['marks'] =>
  run.marks.map((mark) => ({ second: secondAt(run.seconds, mark.atMs), label: describeMark(mark) }));

export function chartsHtml(run: LoadRun, t: ReportTranslate, marks: Chart['marks']): string {
  const quantiles = [0.5, 0.95, 0.99];
  const rows = wholeSeconds(run.seconds);
  const points = pointsOf(rows, { quantiles, step: secondsPerPoint(rows.length, POINTS_MAX) });
  const seconds = points.map((point) => point.second);
  const colour = (index: number) => COLOURS[index % COLOURS.length] ?? '#888';
  const rates: ReportLine[] = [
    { name: t('offered'), colour: '#888', values: points.map((point) => point.offered), dash: '4 3' },
    { name: t('ok'), colour: colour(0), values: points.map((point) => point.ok) },
    { name: t('failed'), colour: colour(3), values: points.map((point) => point.errors + point.notSent) },
  ];
  const basis = basisOf(run.plan);
  const latencies: ReportLine[] = quantiles.map((q, index) => ({
    name: `p${q * 100}`,
    colour: colour(index),
    values: points.map((point) => point[basis][index] ?? null),
  }));
  const limits = run.plan.thresholds.flatMap((limit) =>
    limit.metric === 'latency' ? [{ value: limit.limitMs, label: formatThreshold(limit) }] : [],
  );
  const legend = (lines: ReportLine[]) =>
    `<p class="legend">${lines.map((line) => `<span><i style="background:${line.colour}"></i>${escapeText(line.name)}</span>`).join('')}</p>`;
  return [
    `<h3>${escapeText(t('requests-chart'))}</h3>`,
    legend(rates),
    chartSvg({ label: t('requests-chart'), seconds, lines: rates, log: false, limits: [], marks }),
    `<h3>${escapeText(t('latency-chart'))}</h3>`,
    legend(latencies),
    chartSvg({ label: t('latency-chart'), seconds, lines: latencies, log: true, limits, marks }),
  ].join('\n');
}
