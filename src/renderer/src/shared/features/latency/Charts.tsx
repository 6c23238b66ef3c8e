/** Percentile, heat map and rate charts with a shared time axis, cursor and event markers. */
import { useMemo } from 'react';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import type { LatencyHistory } from '#core/shared/latency/latency-history.ts';
import { withUnit } from '#core/shared/chart/figure.ts';
import { REPORT_TEXTS } from '#core/shared/load/report-texts.ts';
import { axisCount, axisMs, formatCount, formatMs, formatRate } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { describeFault } from '../../parts/describe-fault.ts';
import { faultsAt, faultSpans, type FaultSpan } from '../../parts/fault-spans.ts';
import { FaultStrip } from '../../parts/FaultStrip.tsx';
import { colourOf, quantileLabel } from '../../parts/QuantileButtons.tsx';
import { showEventsAt } from '../../stores/navigation-store.ts';
import { useEventsBetween } from '../../stores/events-between.ts';
import { useEvents } from '../../stores/cluster-store.ts';
import { formatTimestamp } from '../../ui/format-clock.ts';
import { HeatMap } from '../../ui/HeatMap.tsx';
import { GUTTER, RIGHT, type PlotMark } from '../../ui/plot.ts';
import { useCursor } from '../../ui/chart-cursor.ts';
import { TimeChart, type ChartLine } from '../../ui/TimeChart.tsx';
import plots from '../../ui/plots.module.css';
import { ReadoutLine, ReadoutValue } from '../../ui/Readout.tsx';
import { heatColumns, marksOf, steps, timeText, type ChartMark } from './latency-view.ts';

type Props = {
  title: string;
  history: LatencyHistory;
  quantiles: readonly number[];
  fromMs: number;
  toMs: number;
  /** Events before this time belong to an earlier cluster or project, and are not marked. Null marks them all. */
  sinceMs: number | null;
};

export function Charts({ title, history, quantiles, fromMs, toMs, sinceMs }: Props) {
  const { stepMs } = history;
  const span = useMemo(() => ({ from: fromMs / 1_000, to: toMs / 1_000 }), [fromMs, toMs]);
  const pick = (second: number): void => showEventsAt(second * 1_000);
  const { cursor, setCursor, onKeyDown } = useCursor(span, stepMs / 1_000, pick);
  const events = useEventsBetween(fromMs, toMs);
  const marks = useMemo(() => marksOf(events).filter(({ atMs }) => atMs >= (sinceMs ?? 0)), [events, sinceMs]);
  const faults = useFaults(events, fromMs);
  const timeSteps = useMemo(() => steps(history, fromMs, toMs), [history, fromMs, toMs]);
  const chartMarks = useMemo(() => plotMarks(marks, 'savedLabel'), [marks]);
  const labelledMarks = useMemo(() => plotMarks(marks, 'label'), [marks]);
  const { seconds, percentiles, rate } = useLines(timeSteps, stepMs, quantiles);
  const times = useMemo(() => timeText(toMs - fromMs), [fromMs, toMs]);
  const columns = useMemo(() => heatColumns(history), [history]);
  const shared = { span, marks: chartMarks, cursor, onPoint: setCursor, onPick: pick };
  const savedAs = { subtitle: title, epochS: 0 };
  return (
    <div
      className={plots['charts']}
      role="group"
      tabIndex={0}
      aria-label={t('latency.charts', { series: title })}
      onKeyDown={onKeyDown}
    >
      <Readout {...{ stepped: timeSteps, stepMs, quantiles, marks, faults, cursor }} />
      <TimeChart
        {...shared}
        seconds={seconds}
        marks={labelledMarks}
        caption={t('latency.percentiles')}
        label={t('latency.chart-label', { series: title })}
        savedAs={{ ...savedAs, title: t(REPORT_TEXTS.latency), yTitle: withUnit(t(REPORT_TEXTS.latency), 'ms') }}
        height={200}
        axis="log"
        format={axisMs}
        lines={percentiles}
      />
      <FaultStrip
        spans={faults}
        from={fromMs}
        to={toMs}
        cursor={cursor === null ? null : cursor * 1_000}
        left={GUTTER}
        right={RIGHT}
        caption={<p className={plots['caption']}>{t('faults.strip')}</p>}
      />
      <HeatMap
        {...shared}
        savedAs={savedAs}
        caption={t('latency.heat')}
        height={132}
        columns={columns}
        step={stepMs / 1_000}
      />
      <TimeChart
        {...shared}
        seconds={seconds}
        caption={t('latency.rate')}
        label={t('latency.rate')}
        savedAs={{ ...savedAs, title: t(REPORT_TEXTS.throughput), yTitle: t(REPORT_TEXTS['requests-chart']) }}
        height={100}
        axis="linear"
        format={axisCount}
        formatTime={times}
        lines={rate}
      />
    </div>
  );
}

const plotMarks = (marks: readonly ChartMark[], field: 'label' | 'savedLabel'): PlotMark[] =>
  marks.map(({ atMs, colour, description }) => ({ second: atMs / 1_000, colour, [field]: description.text }));

/** Chart series, memoised until there are new measurements. */
function useLines(timeSteps: Steps, stepMs: number, quantiles: readonly number[]) {
  // Plot each value at the midpoint of its step.
  const seconds = useMemo(() => timeSteps.map(({ atMs }) => (atMs + stepMs / 2) / 1_000), [timeSteps, stepMs]);
  const percentiles = useMemo<ChartLine[]>(
    () =>
      quantiles.map((q, index) => ({
        name: quantileLabel(q),
        colour: colourOf(q),
        values: timeSteps.map(({ point }) => point?.values[index] ?? null),
      })),
    [quantiles, timeSteps],
  );
  const rate = useMemo<ChartLine[]>(
    () => [{ name: t('latency.requests'), colour: 'compute', values: ratesOf(timeSteps, stepMs) }],
    [timeSteps, stepMs],
  );
  return { seconds, percentiles, rate };
}

/**
 * Returns the fault intervals to draw. Prefers the recent events in memory if they reach back to `fromMs`. Unlike
 * `inRange`, they also cover faults that began before the range.
 */
function useFaults(inRange: readonly JournalEvent[], fromMs: number): FaultSpan[] {
  const recent = useEvents();
  const recentCoversRange = (recent[0]?.atMs ?? Infinity) <= fromMs;
  return useMemo(() => faultSpans(recentCoversRange ? recent : inRange), [recentCoversRange, recent, inRange]);
}

type Steps = ReturnType<typeof steps>;
/**
 * Returns the request rate of each time step. A step without data has rate 0, or null if it precedes the first
 * measurement.
 */
function ratesOf(timeSteps: Steps, stepMs: number): (number | null)[] {
  const firstMeasuredIndex = timeSteps.findIndex(({ point }) => point !== null);
  return timeSteps.map(({ point }, at) => (at < firstMeasuredIndex ? null : ((point?.count ?? 0) * 1_000) / stepMs));
}

type ReadoutProps = {
  stepped: Steps;
  stepMs: number;
  quantiles: readonly number[];
  marks: readonly ChartMark[];
  faults: readonly FaultSpan[];
  cursor: number | null;
};

const LABELS_MAX = 4;

function Readout({ stepped: timeSteps, stepMs, quantiles, marks, faults, cursor }: ReadoutProps) {
  if (cursor === null) return <ReadoutLine>{t('latency.cursor-none')}</ReadoutLine>;
  const atMs = cursor * 1_000;
  const point = timeSteps.findLast((step) => step.atMs <= atMs)?.point ?? null;
  const labels = [
    ...faultsAt(faults, atMs).map(({ spec }) => describeFault(spec)),
    ...marks.filter((mark) => Math.abs(mark.atMs - atMs) <= stepMs).map((mark) => mark.description.text),
  ];
  return (
    <ReadoutLine>
      <strong>{formatTimestamp(atMs)}</strong>
      <ReadoutValue name={t('latency.requests')} value={formatCount(point?.count ?? 0)} />
      <ReadoutValue name={t('latency.per-second')} value={formatRate(((point?.count ?? 0) * 1_000) / stepMs)} />
      {quantiles.map((q, index) => {
        const name = quantileLabel(q);
        return <ReadoutValue key={q} name={name} value={formatMs(point?.values[index])} />;
      })}
      {labels.length > 0 && (
        <em>
          {labels.slice(0, LABELS_MAX).join(' · ')}
          {labels.length > LABELS_MAX && ` · ${t('latency.more', { count: labels.length - LABELS_MAX })}`}
        </em>
      )}
    </ReadoutLine>
  );
}
