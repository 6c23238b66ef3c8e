/** The table of a sweep, and the files of its report. */
import { csvText, type CsvCell } from '../chart/csv-text.ts';
import { figureSvg } from '../chart/figure-svg.ts';
import { digits, fixed, formatCount, wholePercent } from '../format.ts';
import { escapeText, htmlPage, paragraph, section, table } from '../html-page.ts';
import { figureHtml } from '../load/report-html.ts';
import { conclusionOf } from './conclusion.ts';
import { describeLoad, scalingFigures, serversOfStep } from './scaling-figures.ts';
import type { Scaling, ScalingStep } from './scaling.ts';
import type { Estimate } from './step-result.ts';
import type { SweepTranslate } from './sweep-texts.ts';

function estimateText({ value, low, high }: Estimate, format: (value: number) => string, unit: string): string {
  if (value === null) return '–';
  const bound = (end: number | null): string => (end === null ? '∞' : format(end));
  return `${format(value)}${unit}${low === high ? '' : ` (${bound(low)} … ${bound(high)})`}`;
}

const verdictsOf = ({ runs }: ScalingStep) => [
  ...new Set(runs.map(({ summary }) => summary?.verdict ?? 'inconclusive')),
];

/** The first row is the header. */
export function scalingTable({ sweep, steps }: Scaling, t: SweepTranslate): string[][] {
  const hasVerdicts = steps.flatMap(verdictsOf).some((verdict) => verdict !== 'none');
  const head = [
    t(sweep === null ? 'axis-runs' : 'step'),
    t('throughput'),
    'p95',
    t('speed-up'),
    t('failed'),
    t('machine-cpu'),
    t('verdict'),
  ];
  const rows = steps.map((step) => {
    const { name, throughput, p95Ms, speedUp, requests, runs } = step;
    const machine = runs.at(-1)?.machine;
    return [
      name,
      estimateText(throughput, digits, '/s'),
      p95Ms.value === null && requests.failed > 0 ? t('among-failed') : estimateText(p95Ms, digits, ' ms'),
      estimateText(speedUp, (value) => fixed(value, 2), ''),
      formatCount(requests.failed),
      machine === undefined ? '–' : `${wholePercent(machine.busyRatio)} %`,
      verdictsOf(step)
        .map((verdict) => t(`verdict-${verdict}`))
        .join(', '),
    ];
  });
  return [head, ...rows].map((cells) => (hasVerdicts ? cells : cells.slice(0, -1)));
}

export function describeConclusion(scaling: Scaling, t: SweepTranslate): string | null {
  const conclusion = conclusionOf(scaling);
  return conclusion && t(conclusion.text, conclusion.values);
}

const ESTIMATES = { throughput_per_s: 'throughput', p95_ms: 'p95Ms', speed_up: 'speedUp' } as const;

function summaryCsv({ sweep, steps }: Scaling): string {
  const names = Object.keys(ESTIMATES).flatMap((name) => [name, `${name}_low`, `${name}_high`]);
  const counts = ['succeeded', 'failed', 'sent_with_warmup', 'machine_cpu_ratio', 'verdict'];
  const rows = steps.map((step): CsvCell[] => [
    step.value,
    ...Object.values(ESTIMATES).flatMap((field) => [step[field].value, step[field].low, step[field].high]),
    step.requests.succeeded,
    step.requests.failed,
    step.requests.sent,
    step.runs.at(-1)?.machine?.busyRatio ?? null,
    verdictsOf(step).join(' '),
  ]);
  return csvText([[stepColumn(sweep), ...names, ...counts], ...rows]);
}

/** Not the service's name, which may be `server`. */
const stepColumn = (sweep: Scaling['sweep']): string => sweep?.kind ?? 'run';

function perServerCsv(scaling: Scaling): string {
  const rows = scaling.steps.flatMap((step) =>
    serversOfStep(step, scaling).map(({ server, requests, isEstimate }) => [
      step.value,
      server,
      requests,
      String(isEstimate === true),
    ]),
  );
  return csvText([[stepColumn(scaling.sweep), 'server', 'requests', 'estimated'], ...rows]);
}

export function scalingHtml(scaling: Scaling, t: SweepTranslate): string {
  const { sweep, steps } = scaling;
  const title =
    sweep === null ? t('title') : `${t('title')}: ${sweep.name} = ${steps.map(({ value }) => value).join(', ')}`;
  const [head = [], ...rows] = scalingTable(scaling, t);
  const conclusion = describeConclusion(scaling, t);
  const servers = steps.flatMap((step) =>
    serversOfStep(step, scaling).map(({ server, requests }) => [
      step.name,
      server,
      requests === null ? '–' : formatCount(requests),
    ]),
  );
  return htmlPage(title, [
    `<h1>${escapeText(title)}</h1>`,
    paragraph(describeLoad(scaling, t) ?? ''),
    conclusion === null ? '' : `<p><strong>${escapeText(conclusion)}</strong></p>`,
    table(head, rows),
    ...Object.values(scalingFigures(scaling, t)).map(figureHtml),
    servers.length === 0 ? '' : section(t('served-chart'), table([head[0] ?? '', t('server'), t('counts')], servers)),
  ]);
}

/** By file name. */
export function scalingFiles(scaling: Scaling, t: SweepTranslate): Record<string, string> {
  const charts = Object.entries(scalingFigures(scaling, t)).map(([name, figure]) => [
    `${name}.svg`,
    `${figureSvg(figure)}\n`,
  ]);
  return {
    'summary.csv': summaryCsv(scaling),
    'per-server.csv': perServerCsv(scaling),
    ...Object.fromEntries(charts),
    'report.html': scalingHtml(scaling, t),
  };
}
