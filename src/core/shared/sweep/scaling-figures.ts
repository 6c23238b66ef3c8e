/** The charts of a sweep, or of runs that are compared by name. */
import { withUnit, type Figure, type Series } from '../chart/figure.ts';
import { formatDuration } from '../format.ts';
import type { ServerRequests } from '../load/load-run.ts';
import { describeTarget, formatThreshold } from '../load/plan-text.ts';
import { byName, servedNote, serversOf } from '../load/served-by.ts';
import type { Scaling, ScalingStep } from './scaling.ts';
import type { SweepTranslate } from './sweep-texts.ts';

/** A step's servers. Those of runs with one name are added up. */
export function serversOfStep({ runs }: ScalingStep, { sweep }: Scaling): ServerRequests[] {
  const all = runs.flatMap((run) => serversOf(run, sweep?.name));
  return [...Map.groupBy(all, ({ server }) => server).values()].map((parts) =>
    parts.reduce((sum, part) => ({
      ...sum,
      ...part,
      requests: sum.requests === null || part.requests === null ? null : sum.requests + part.requests,
    })),
  );
}

function axisTitle({ sweep, steps }: Scaling, t: SweepTranslate): string {
  if (sweep?.kind !== 'replicas') return t(`axis-${sweep?.kind ?? 'runs'}`);
  return steps[0]?.runs[0]?.served === undefined && sweep.name === 'workers'
    ? t('axis-workers')
    : t('axis-replicas', { name: sweep.name });
}

/** What all steps of a sweep have in common. */
export function describeLoad({ sweep, steps }: Scaling, t: SweepTranslate): string | undefined {
  const plan = steps[0]?.runs[0]?.plan;
  if (sweep === null || plan === undefined) return undefined;
  const { loop, target, durationMs } = plan;
  const load = loop.kind === 'closed' ? t('user-count', { users: loop.users }) : `${loop.rate}/s`;
  return [describeTarget(target), ...(sweep.kind === 'rate' ? [] : [load]), formatDuration(durationMs)].join(' · ');
}

/** By the name of its file. */
export function scalingFigures(scaling: Scaling, t: SweepTranslate): Record<string, Figure> {
  const { sweep, steps } = scaling;
  const [first] = steps;
  if (first === undefined) return {};
  const x = steps.map(({ value }) => Number(value));
  const common = { subtitle: describeLoad(scaling, t), xTitle: axisTitle(scaling, t) };
  const bars = { ...common, kind: 'bars', categories: steps.map(({ value }) => String(value)) } as const;
  const base =
    sweep === null || sweep.kind === 'policy'
      ? bars
      : ({ ...common, kind: 'lines', x, xScale: 'steps', yScale: 'linear' } as const);
  const measuredSeries = (name: string, field: 'throughput' | 'p95Ms' | 'speedUp'): Series => ({
    name: t('with-interval', { name }),
    values: steps.map((step) => step[field].value),
    intervals: steps.map((step) => (step[field].value === null ? null : step[field])),
  });
  const reference = (name: string, values: number[]): Series => ({ name, values, isReference: true });
  const limits = (sweep === null ? [] : (first.runs[0]?.plan.thresholds ?? [])).flatMap((limit) =>
    limit.metric === 'latency' && limit.quantile === 0.95
      ? { value: limit.limitMs, label: formatThreshold(limit) }
      : [],
  );
  const offered = sweep?.kind === 'rate' ? [reference(t('offered'), x)] : [];
  const perServer = perServerSeries(scaling);
  const note = servedNote(
    steps.flatMap((step) => serversOfStep(step, scaling)),
    t,
  );
  return {
    throughput: {
      ...base,
      title: t('throughput'),
      yTitle: t('requests-chart'),
      series: [...offered, measuredSeries(t('ok'), 'throughput')],
    },
    p95: {
      ...base,
      title: t('p95-chart'),
      yTitle: withUnit(t('latency'), 'ms'),
      series: [measuredSeries('p95', 'p95Ms')],
      limits,
    },
    ...(perServer.length > 0 && {
      'per-server': { ...bars, title: t('served-chart'), subtitle: note, yTitle: t('counts'), series: perServer },
    }),
    ...(sweep?.kind === 'replicas' && {
      'speed-up': {
        ...base,
        title: t('speed-up'),
        yTitle: t('speed-up-axis', { first: first.name }),
        series: [
          reference(
            t('ideal'),
            x.map((value) => value / Number(first.value)),
          ),
          measuredSeries(t('speed-up'), 'speedUp'),
        ],
      },
    }),
  };
}

function perServerSeries(scaling: Scaling): Series[] {
  const byStep = scaling.steps.map((step) => serversOfStep(step, scaling));
  const names = [...new Set(byStep.flat().map(({ server }) => server))].sort(byName);
  return names.map((name) => ({
    name,
    values: byStep.map((servers) => servers.find(({ server }) => server === name)?.requests ?? null),
  }));
}
