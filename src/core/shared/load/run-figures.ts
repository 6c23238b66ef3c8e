/** A run's charts over time, for its report. */
import { withUnit, type FigureMark, type LineFigure } from '../chart/figure.ts';
import type { LoadRun } from './load-run.ts';
import { pointsOf, secondsPerPoint, wholeSeconds } from './load-series.ts';
import { basisOf } from './load-summary.ts';
import { formatThreshold, quantileName } from './plan-text.ts';
import type { ReportTranslate } from './report-texts.ts';

const POINTS_MAX = 600;
const QUANTILES = [0.5, 0.95, 0.99];

export function runFigures(
  run: LoadRun,
  t: ReportTranslate,
  marks: readonly FigureMark[],
): Record<'throughput' | 'latency', LineFigure> {
  const rows = wholeSeconds(run.seconds);
  const points = pointsOf(rows, { quantiles: QUANTILES, step: secondsPerPoint(rows.length, POINTS_MAX) });
  const x = points.map(({ second }) => second + 0.5);
  const common = { kind: 'lines', subtitle: run.name, x, xScale: 'linear', xTitle: t('run-time'), marks } as const;
  const basis = basisOf(run.plan);
  return {
    throughput: {
      ...common,
      title: t('throughput'),
      yTitle: t('requests-chart'),
      yScale: 'linear',
      series: [
        { name: t('offered'), values: points.map(({ offered }) => offered), isReference: true },
        { name: t('ok'), values: points.map(({ ok }) => ok) },
        { name: t('failed'), values: points.map(({ errors, notSent }) => errors + notSent), isFailure: true },
      ],
    },
    latency: {
      ...common,
      title: t('latency-chart'),
      yTitle: withUnit(t('latency'), 'ms'),
      yScale: 'log',
      series: QUANTILES.map((q, at) => ({
        name: quantileName(q),
        values: points.map((point) => point[basis][at] ?? null),
      })),
      limits: run.plan.thresholds.flatMap((limit) =>
        limit.metric === 'latency' ? [{ value: limit.limitMs, label: formatThreshold(limit) }] : [],
      ),
    },
  };
}
