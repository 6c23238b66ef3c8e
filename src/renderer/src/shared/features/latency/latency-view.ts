/** View model of the Latency page: time ranges, chart points and event markers. */
import type { LatencyHistory, LatencyPoint } from '#core/shared/latency/latency-history.ts';
import type { HeatColumn } from '#core/shared/load/load-series.ts';
import { HEAT_ROWS } from '#core/shared/load/load-series.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { TONE_COLOURS, type EventText } from '../../parts/describe-event.ts';
import { timelineMarks } from '../../parts/describe-incident.ts';
import { formatClock } from '../../ui/format-clock.ts';
import type { Colour } from '../../ui/canvas.ts';

/** The selectable time ranges: their length (`ms`) and their refresh interval (`everyMs`). */
export const LATENCY_RANGES = [
  { key: '5m', ms: 300_000, everyMs: 1_000 },
  { key: '30m', ms: 1_800_000, everyMs: 3_000 },
  { key: '3h', ms: 3 * 3_600_000, everyMs: 10_000 },
  { key: '24h', ms: 86_400_000, everyMs: 30_000 },
  { key: '7d', ms: 7 * 86_400_000, everyMs: 60_000 },
] as const;
export type LatencyRange = (typeof LATENCY_RANGES)[number];

/** Lists every time step from `fromMs` to `toMs`. Steps without data have a null point, so that charts show a gap. */
export function steps({ points, stepMs }: LatencyHistory, fromMs: number, toMs: number) {
  const pointsByTime = new Map(points.map((point) => [point.atMs, point]));
  const result: { atMs: number; point: LatencyPoint | null }[] = [];
  for (let atMs = Math.ceil(fromMs / stepMs) * stepMs; atMs < toMs; atMs += stepMs)
    result.push({ atMs, point: pointsByTime.get(atMs) ?? null });
  return result;
}

export function heatColumns({ points }: LatencyHistory): HeatColumn[] {
  return points.map(({ atMs, heat }) => {
    const cells = Array.from({ length: HEAT_ROWS }, () => 0);
    for (const [row, count] of heat) cells[row] = count;
    return { second: atMs / 1_000, cells };
  });
}

/** An event marker on a chart. */
export type ChartMark = { atMs: number; colour: Colour; description: EventText };

/** Markers for events that changed the system; requests are excluded. */
export const marksOf = (events: readonly JournalEvent[]): ChartMark[] =>
  timelineMarks(events.filter(({ body }) => body.type !== 'request-sent')).flatMap(({ atMs, description }) =>
    description.tone === 'plain' ? [] : [{ atMs, colour: TONE_COLOURS[description.tone], description }],
  );

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;

/** Formatter for time axis labels, with a precision that suits the range. */
export function timeText(spanMs: number): (second: number) => string {
  return (second) => {
    const at = new Date(second * 1_000);
    // `time` starts with `HH:MM`.
    const time = formatClock(second * 1_000);
    const isMidnight = at.getHours() === 0 && at.getMinutes() === 0;
    const showsDate = spanMs > 48 * HOUR_MS || (spanMs > 12 * HOUR_MS && isMidnight);
    if (showsDate) return `${at.getDate()}.${at.getMonth() + 1}. ${time.slice(0, 2)} h`;
    return spanMs > 10 * MINUTE_MS ? time.slice(0, 5) : time;
  };
}
