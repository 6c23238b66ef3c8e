/**
 * Charts of the worker counts and of the p95 latency against the autoscaler's threshold. They share a cursor, and mark
 * scaling decisions. Their time axis is in seconds since the epoch.
 */
import { useCallback, useMemo, useState } from 'react';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { axisMs, axisWhole, formatMs, formatRate } from '#core/shared/format.ts';
import { getClient } from '../../shared/bridge.ts';
import { t } from '../messages/i18n.ts';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { windowNowMs } from '../../shared/stores/clock-store.ts';
import { elasticNow, type ElasticPoint } from '../../shared/stores/elastic-store.ts';
import { useEvents, useCluster } from '../../shared/stores/cluster-store.ts';
import { useSamplesTick } from '../../shared/stores/samples-store.ts';
import { formatClock } from '../../shared/ui/format-clock.ts';
import { legendStyle } from '../../shared/ui/canvas.ts';
import plots from '../../shared/ui/plots.module.css';
import { useCursor } from '../../shared/ui/chart-cursor.ts';
import { ReadoutLine, ReadoutValue } from '../../shared/ui/Readout.tsx';
import { axisStart } from '../../shared/ui/time-scale.ts';
import { TimeChart, type ChartLine } from '../../shared/ui/TimeChart.tsx';
import { Table, type Column } from '../../shared/ui/Table.tsx';
import { decisionMarks } from './decisions.ts';
import { pastPoints } from './past-points.ts';

const SPAN_S = 600;
const SERIES = [
  { key: 'active', colour: 'compute' },
  { key: 'desired', colour: 'text' },
  { key: 'standby', colour: 'ok' },
  { key: 'starting', colour: 'retry' },
] as const;

type Points = readonly (ElasticPoint | { atMs: number; gap: true })[];

/** The chart line is broken between points that are further apart than this, because samples are missing there. */
const GAP_MS = 3_000;

/** Inserts gap markers where samples are missing. */
function withGaps(points: readonly ElasticPoint[]): Points {
  return points.flatMap((point, at) => {
    const before = points[at - 1];
    const isGap = before !== undefined && point.atMs - before.atMs > GAP_MS;
    return isGap ? [{ atMs: before.atMs + 1_000, gap: true as const }, point] : [point];
  });
}

export function WorkerCharts() {
  useSamplesTick();
  const events = useEvents();
  const allPoints = usePointsWithHistory(events);
  const points = useMemo(() => withGaps(allPoints), [allPoints]);
  const to = (allPoints.at(-1)?.atMs ?? windowNowMs()) / 1_000;
  const sinceMs = useCluster((snapshot) => snapshot.startingSinceMs);
  const from = axisStart(to * 1_000, SPAN_S * 1_000, sinceMs) / 1_000;
  const { cursor, setCursor, onKeyDown } = useCursor({ from, to }, 1);
  const base = useMemo(
    () => ({
      span: { from, to },
      marks: decisionMarks(events).map(({ atMs, colour }) => ({ second: atMs / 1_000, colour })),
      seconds: points.map(({ atMs }) => atMs / 1_000),
    }),
    [from, to, points, events],
  );
  const workers = useMemo(() => workerLines(points), [points]);
  const latency = useMemo(() => latencyLines(points), [points]);
  const thresholdMs = elasticNow().autoscaler?.settings.thresholdMs;
  const limits = useMemo(() => {
    const label = t('elastic.threshold', { ms: formatMs(thresholdMs) });
    return thresholdMs === undefined ? [] : [{ value: thresholdMs, label }];
  }, [thresholdMs]);
  const shared = { ...base, cursor, onPoint: setCursor };
  return (
    <div className={plots['charts']} role="group" tabIndex={0} aria-label={t('elastic.charts')} onKeyDown={onKeyDown}>
      <Legend point={cursor === null ? undefined : allPoints.findLast(({ atMs }) => atMs <= cursor * 1_000)} />
      <TimeChart
        {...shared}
        caption={t('elastic.workers-chart')}
        label={t('elastic.workers-label')}
        savedAs={{ title: t('page.elastic'), yTitle: t('elastic.workers-chart'), epochS: 0 }}
        height={132}
        lines={workers}
        axis="linear"
        format={axisWhole}
      />
      <TimeChart
        {...shared}
        caption={t('elastic.latency-chart')}
        label={t('elastic.latency-chart')}
        savedAs={{ title: t('elastic.latency-chart'), yTitle: 'p95 (ms)', epochS: 0 }}
        height={140}
        lines={latency}
        limits={limits}
        axis="log"
        format={axisMs}
        formatTime={clockAt}
      />
      <PointsTable points={allPoints} />
    </div>
  );
}

/**
 * Returns the chart points: those reconstructed from history, followed by the live ones. The array keeps its identity
 * until a point is added.
 */
function usePointsWithHistory(events: readonly JournalEvent[]): readonly ElasticPoint[] {
  const { points: live } = elasticNow();
  const firstMs = live[0]?.atMs;
  const fetchHistory = useCallback(async () => {
    if (firstMs === undefined) return undefined;
    const span = { fromMs: Math.max(0, firstMs - SPAN_S * 1_000), toMs: firstMs };
    return getClient().call('latency.history', { ...span, quantiles: [0.95], by: 'series', group: 'task-sync' });
  }, [firstMs]);
  // Until the response arrives, the chart shows past worker counts without latencies.
  const latency = useFetched(fetchHistory, { keepsPrevious: true }).value;
  const past = useMemo(() => {
    if (firstMs === undefined) return [];
    return pastPoints(events, latency, { fromMs: firstMs - SPAN_S * 1_000, toMs: firstMs });
  }, [events, firstMs, latency]);
  return useMemo(() => [...past, ...live], [past, live]);
}

function Legend({ point }: { point: ElasticPoint | undefined }) {
  return (
    <ReadoutLine>
      {SERIES.map(({ key, colour }) => (
        <span key={key} className="drawn" style={legendStyle(colour, key === 'desired' ? '2px dashed' : undefined)}>
          {t(`elastic.${key}`)} {point && <b>{point[key] ?? '–'}</b>}
        </span>
      ))}
      {point ? (
        <>
          <ReadoutValue name={t('elastic.arrivals')} value={formatRate(point.ratePerS)} />
          <ReadoutValue name={t('elastic.p95')} value={formatMs(point.p95Ms)} />
          <strong>{formatClock(point.atMs)}</strong>
        </>
      ) : (
        <span>{t('elastic.cursor-none')}</span>
      )}
    </ReadoutLine>
  );
}

const workerLines = (points: Points): ChartLine[] =>
  SERIES.map(({ key, colour }) => ({
    name: t(`elastic.${key}`),
    colour,
    values: points.map((point) => ('gap' in point ? null : point[key])),
    stepped: true,
    dashed: key === 'desired',
  }));

const latencyLines = (points: Points): ChartLine[] => [
  { name: 'p95', colour: 'compute', values: points.map((point) => ('gap' in point ? null : point.p95Ms)) },
];

const clockAt = (second: number): string => formatClock(second * 1_000);

const POINTS_PER_TABLE_ROW = 10;

/** The charts' data as a table: one row per ten seconds, newest first. */
function PointsTable({ points }: { points: readonly ElasticPoint[] }) {
  const [open, setOpen] = useState(false);
  return (
    <details className="pad small" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{t('elastic.as-table')}</summary>
      {open && (
        <Table
          label={t('elastic.as-table')}
          scroll="short"
          isPlain
          rows={points.filter((_, at) => (points.length - 1 - at) % POINTS_PER_TABLE_ROW === 0).reverse()}
          keyOf={({ atMs }) => atMs}
          columns={[
            { title: t('field.at'), num: true, cell: ({ atMs }) => formatClock(atMs) },
            ...SERIES.map(({ key }): Column<ElasticPoint> => ({
              title: t(`elastic.${key}`),
              num: true,
              cell: (point) => point[key] ?? '–',
            })),
            { title: t('elastic.arrivals'), num: true, cell: ({ ratePerS }) => formatRate(ratePerS) },
            { title: t('elastic.p95'), num: true, cell: ({ p95Ms }) => formatMs(p95Ms) },
          ]}
        />
      )}
    </details>
  );
}
