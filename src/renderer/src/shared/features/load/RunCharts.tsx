/** A load run's time charts: the overview, and the detailed ones with their shared axis and cursor. */
import { SegmentedControl, Select } from '@mantine/core';
import { type ComponentProps, type ReactNode, useMemo, useState } from 'react';
import { withUnit } from '#core/shared/chart/figure.ts';
import type { LoadMark, LoadRun } from '#core/shared/load/load-run.ts';
import { secondAt, type LoadPoint } from '#core/shared/load/load-series.ts';
import { basisOf } from '#core/shared/load/load-summary.ts';
import { formatThreshold, quantileName } from '#core/shared/load/plan-text.ts';
import { axisCount, axisMs, axisSeconds, axisWhole, formatMs, formatRate } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { FaultStrip } from '../../parts/FaultStrip.tsx';
import { colourOf as quantileColour, QuantileButtons, quantileLabel, QUANTILES } from '../../parts/QuantileButtons.tsx';
import { describeEvent } from '../../parts/describe-event.ts';
import { faultSpans } from '../../parts/fault-spans.ts';
import { HeatMap } from '../../ui/HeatMap.tsx';
import { Section } from '../../ui/layout.tsx';
import { TimeChart, type ChartLine } from '../../ui/TimeChart.tsx';
import { legendStyle, type Colour } from '../../ui/canvas.ts';
import { GUTTER, RIGHT, type PlotMark, type PlotRange } from '../../ui/plot.ts';
import plots from '../../ui/plots.module.css';
import type { EventImpact } from './event-costs.ts';
import { translateReport } from './export-run.ts';
import { Readout } from './RunReadout.tsx';
import styles from './load.module.css';
import { cachedHeat, cachedPoints, failingPeriods, stepOf } from './load-points.ts';

/** Where latency is measured from: the request's scheduled time (`intended`) or its actual send time (`service`). */
const BASES = ['intended', 'service', 'both'] as const;
type Basis = (typeof BASES)[number];

const OVERVIEW_QUANTILES = [0.5, 0.95];

/** The throughput, and the latencies that the thresholds apply to. Failing seconds are shaded and incidents labelled. */
export function OverviewChart({ run, incidents }: { run: LoadRun; incidents: readonly EventImpact[] }) {
  const { plan, seconds } = run;
  const [cursor, setCursor] = useState<number | null>(null);
  const points = useMemo(() => cachedPoints(seconds), [seconds]);
  const failures = useMemo(() => failingPeriods(seconds), [seconds]);
  const marks = useMemo(
    () =>
      incidents.map(({ mark, second }, at) => ({
        second,
        colour: markColour(mark),
        label: `${at + 1} ${describeEvent(mark, run.marks)?.text ?? ''}`,
        savedLabel: describeEvent(mark, run.marks)?.text ?? '',
      })),
    [incidents, run.marks],
  );
  const unlabelledMarks = useMemo(
    () => marks.map(({ second, colour, savedLabel }) => ({ second, colour, savedLabel })),
    [marks],
  );
  const chosen = useMemo(() => {
    const limited = plan.thresholds.flatMap((limit) => (limit.metric === 'latency' ? limit.quantile : []));
    const shown = [...OVERVIEW_QUANTILES, ...limited];
    return new Set(QUANTILES.map(({ q }) => q).filter((q) => shown.includes(q)));
  }, [plan.thresholds]);
  const { from, to } = spanOf(run);
  const span = useMemo(() => ({ from, to }), [from, to]);
  const view = { run, points, cursor, chosen, basis: basisOf(plan) };
  const legend = (
    <span className="row">
      {translateReport('latency')}
      {[...chosen].map((q) => (
        <span key={q} className="drawn" style={legendStyle(quantileColour(q))}>
          {quantileLabel(q)}
        </span>
      ))}
      {failures.length > 0 && <span className={styles['failing']}>{t('load.chart.failing')}</span>}
    </span>
  );
  return (
    <Section title={t('load.chart.overview')}>
      <RateChart {...{ run, span, marks, points, cursor }} onPoint={setCursor} />
      <LatencyChart
        {...view}
        {...{ span, failures }}
        marks={unlabelledMarks}
        onPoint={setCursor}
        caption={legend}
        formatTime={axisSeconds}
      />
      <Readout {...view} faults={faultSpans(run.marks)} />
    </Section>
  );
}

export function RunCharts({ run, workers }: { run: LoadRun; workers: readonly string[] }) {
  const { plan, seconds } = run;
  const isOpen = plan.loop.kind === 'open';
  const [chosen, setChosen] = useState<ReadonlySet<number>>(new Set([0.5, 0.95, 0.99]));
  const [basis, setBasis] = useState<Basis>('intended');
  // The empty string selects all workers.
  const [worker, setWorker] = useState('');
  const [cursor, setCursor] = useState<number | null>(null);
  const points = useMemo(() => cachedPoints(seconds), [seconds]);
  const filtered = useMemo(() => (worker === '' ? points : cachedPoints(seconds, worker)), [seconds, points, worker]);
  const marks = useMemo(() => plotMarksOf({ marks: run.marks, seconds }), [run.marks, seconds]);
  const faults = useMemo(() => faultSpans(run.marks), [run.marks]);
  const { from, to } = spanOf(run);
  const span = useMemo(() => ({ from, to }), [from, to]);
  // A closed loop does not schedule its requests. Its latency is therefore always measured from the send time, which is
  // the `service` basis.
  const runBasis = isOpen ? basis : 'service';
  // Per-worker latencies exist only for the `intended` basis, which measures from the request's scheduled time.
  const latencyBasis = worker === '' ? runBasis : 'intended';
  const shared = { run, span, marks, cursor, onPoint: setCursor };
  const caption = <LatencyCaption basis={latencyBasis} chosen={chosen} choose={setChosen} />;
  return (
    <Section
      title={translateReport('over-time')}
      aside={
        <span className="row end">
          {isOpen && (
            <SegmentedControl
              aria-label={t('load.basis')}
              title={t('load.basis-hint')}
              data={BASES.map((value) => ({ value, label: t(`load.basis.${value}`) }))}
              value={latencyBasis}
              disabled={worker !== ''}
              onChange={setBasis}
            />
          )}
          {workers.length > 1 && (
            <Select
              aria-label={translateReport('worker')}
              data={[
                { value: '', label: t('tasks.all-workers') },
                ...workers.map((value) => ({ value, label: value })),
              ]}
              value={worker}
              onChange={(value) => setWorker(value ?? '')}
              w={140}
            />
          )}
        </span>
      }
    >
      <Readout run={run} points={points} faults={faults} cursor={cursor} chosen={chosen} basis={runBasis} />
      <LatencyChart {...shared} points={filtered} chosen={chosen} caption={caption} basis={latencyBasis} />
      <FaultStrip
        spans={faults}
        {...span}
        place={(atMs) => secondAt(seconds, atMs)}
        cursor={cursor}
        left={GUTTER}
        right={RIGHT}
        caption={<p className={plots['caption']}>{t('faults.strip')}</p>}
      />
      <HeatChart {...shared} field={runBasis === 'service' ? 'service' : 'intended'} />
      <ErrorsChart {...shared} points={points} />
      {points.some(({ ready }) => ready !== null) && <WorkersChart {...shared} points={points} />}
    </Section>
  );
}

function LatencyCaption({ basis, ...buttons }: { basis: Basis } & ComponentProps<typeof QuantileButtons>) {
  return (
    <span className="row between">
      {`${translateReport('latency')} · ${t(`load.basis.${basis}`)}`}
      <QuantileButtons {...buttons} />
    </span>
  );
}

type Shared = {
  run: LoadRun;
  span: PlotRange;
  marks: readonly PlotMark[];
  cursor: number | null;
  onPoint: (second: number | null) => void;
};
type ChartProps = Shared & { points: readonly LoadPoint[] };

/** Returns the x value of each point: the middle of its second. */
const useSeconds = (points: readonly LoadPoint[]) => useMemo(() => points.map(({ second }) => second + 0.5), [points]);
const lastComplete = (points: readonly LoadPoint[]): LoadPoint | undefined => points.at(-2) ?? points.at(-1);

function RateChart({ run, points, ...shared }: ChartProps) {
  const last = lastComplete(points);
  const values = last ? [last.offered, last.ok, last.errors].map((rate) => formatRate(rate)).join(', ') : '–';
  const lines = useMemo<ChartLine[]>(
    () => [
      { name: translateReport('offered'), colour: 'dim', values: points.map((point) => point.offered), dashed: true },
      { name: translateReport('ok'), colour: 'compute', values: points.map((point) => point.ok) },
      { name: translateReport('failed'), colour: 'error', values: points.map((point) => point.errors + point.notSent) },
    ],
    [points],
  );
  return (
    <TimeChart
      {...shared}
      seconds={useSeconds(points)}
      caption={t('load.chart.rate')}
      label={t('load.chart.latest', { chart: t('load.chart.rate'), values })}
      savedAs={{ title: translateReport('throughput'), subtitle: run.name, yTitle: translateReport('requests-chart') }}
      height={110}
      lines={lines}
      axis="linear"
      format={axisCount}
    />
  );
}

type LatencyProps = ChartProps & {
  chosen: ReadonlySet<number>;
  caption: ReactNode;
  failures?: readonly PlotRange[];
  formatTime?: (second: number) => string;
  basis: Basis;
};

function LatencyChart({ points, chosen, basis, run, ...shared }: LatencyProps) {
  const last = lastComplete(points);
  const latest = QUANTILES.flatMap(({ q }, index) => {
    const value = last?.[basis === 'service' ? 'service' : 'intended'][index];
    return chosen.has(q) && typeof value === 'number' ? [`${quantileName(q)} ${formatMs(value)}`] : [];
  });
  const lines = useMemo(() => latencyLines(points, chosen, basis), [points, chosen, basis]);
  const { thresholds } = run.plan;
  const limits = useMemo(
    () =>
      thresholds.flatMap((limit) =>
        limit.metric === 'latency' ? [{ value: limit.limitMs, label: formatThreshold(limit) }] : [],
      ),
    [thresholds],
  );
  const title = translateReport('latency');
  return (
    <TimeChart
      {...shared}
      seconds={useSeconds(points)}
      label={t('load.chart.latest', { chart: title, values: latest.join(', ') || '–' })}
      savedAs={{ title: translateReport('latency-chart'), subtitle: run.name, yTitle: withUnit(title, 'ms') }}
      height={180}
      lines={lines}
      limits={limits}
      axis="log"
      format={axisMs}
    />
  );
}

function latencyLines(points: readonly LoadPoint[], chosen: ReadonlySet<number>, basis: Basis): ChartLine[] {
  return QUANTILES.flatMap(({ q, colour }, index) => {
    if (!chosen.has(q)) return [];
    const line = (field: 'intended' | 'service'): ChartLine => ({
      name: basis === 'both' ? `${quantileLabel(q)} · ${t(`load.basis.${field}`)}` : quantileLabel(q),
      colour,
      values: points.map((point) => point[field][index] ?? null),
      dashed: basis === 'both' && field === 'service',
    });
    return [...(basis === 'service' ? [] : [line('intended')]), ...(basis === 'intended' ? [] : [line('service')])];
  });
}

function HeatChart({ run, field, ...shared }: Shared & { field: 'intended' | 'service' }) {
  const { seconds } = run;
  const columns = useMemo(() => cachedHeat(seconds, field), [seconds, field]);
  return (
    <HeatMap
      {...shared}
      savedAs={{ subtitle: run.name }}
      caption={t('load.chart.heat')}
      height={120}
      columns={columns}
      step={stepOf(seconds)}
    />
  );
}

const KIND_COLOURS: readonly Colour[] = ['error', 'retry', 'unknown', 'accent', 'storage', 'dim'];

const colourOf = (index: number): Colour => KIND_COLOURS[index % KIND_COLOURS.length] ?? 'error';

/** Chart of errors over time, with one line per error kind. Renders nothing if there are no errors. */
function ErrorsChart({ run, points, ...shared }: ChartProps) {
  const seconds = useSeconds(points);
  const lines = useMemo(() => {
    const kinds = [...new Set(points.flatMap((point) => Object.keys(point.kinds)))].sort();
    return kinds.map((name, index) => ({
      name,
      colour: colourOf(index),
      values: points.map((point) => point.kinds[name] ?? 0),
    }));
  }, [points]);
  if (lines.length === 0) return null;
  const title = t('load.chart.errors');
  return (
    <TimeChart
      {...shared}
      seconds={seconds}
      caption={
        <>
          {title}
          {lines.map(({ name, colour }) => (
            <span key={name} className="mono drawn" style={legendStyle(colour)}>
              {name}
            </span>
          ))}
        </>
      }
      label={t('load.chart.latest', { chart: title, values: lines.map(({ name }) => name).join(', ') })}
      savedAs={{ title, subtitle: run.name, yTitle: translateReport('requests-chart') }}
      height={72}
      lines={lines}
      axis="linear"
      format={axisCount}
      formatTime={axisSeconds}
    />
  );
}

function WorkersChart({ run, points, ...shared }: ChartProps) {
  const seconds = useMemo(() => points.map(({ second }) => second), [points]);
  const lines = useMemo<ChartLine[]>(
    () => [{ name: t('load.chart.workers'), colour: 'ok', values: points.map((point) => point.ready), stepped: true }],
    [points],
  );
  const title = t('load.chart.workers');
  return (
    <TimeChart
      {...shared}
      seconds={seconds}
      caption={title}
      savedAs={{ title, subtitle: run.name, yTitle: title }}
      label={t('load.chart.latest', { chart: title, values: String(points.at(-1)?.ready ?? '–') })}
      height={72}
      lines={lines}
      axis="linear"
      format={axisWhole}
      formatTime={axisSeconds}
    />
  );
}

const FAILURE_EVENTS: ReadonlySet<string> = new Set(['node-kill-asked', 'node-exited', 'node-failed', 'engine-lost']);

const plotMarksOf = ({ marks, seconds }: Pick<LoadRun, 'marks' | 'seconds'>): PlotMark[] =>
  marks.map((mark) => ({
    second: secondAt(seconds, mark.atMs),
    colour: markColour(mark),
    savedLabel: describeEvent(mark, marks)?.text ?? '',
  }));

function markColour({ body }: LoadMark): Colour {
  if (FAILURE_EVENTS.has(body.type)) return 'error';
  if (body.type === 'node-paused') return body.paused ? 'error' : 'ok';
  if (body.type === 'fault-asked' || body.type === 'fault-ended') return 'retry';
  if (body.type === 'monitor-event' && body.event.type === 'scaling-decided') return 'accent';
  if (body.type === 'monitor-event') return body.event.type === 'member-dead' ? 'error' : 'retry';
  return body.type === 'node-ready' ? 'ok' : 'accent';
}

/**
 * Returns the range of the time axis in seconds, starting with the warm-up. It spans the planned duration. If the run
 * has ended or has a request limit, it spans only the data so far, and at least 5 s.
 */
function spanOf({ plan, endedAtMs, seconds }: LoadRun): PlotRange {
  const last = (seconds.at(-1)?.second ?? 0) + 1;
  const planned = plan.requestsMax === null && endedAtMs === null ? plan.durationMs / 1_000 : 5;
  return { from: Math.min(-plan.warmupMs / 1_000, seconds[0]?.second ?? 0), to: Math.max(last, planned) };
}
