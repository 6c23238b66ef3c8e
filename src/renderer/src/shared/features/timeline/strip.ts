/** Draws the timeline: event markers on top, rate and p95 lines below. */
import type { OverallPoint } from '../../stores/latency-history.ts';
import { prepareCanvas, strokeLine, type Colours } from '../../ui/canvas.ts';
import { formatClock } from '../../ui/format-clock.ts';
import { TONE_COLOURS, type EventText } from '../../parts/describe-event.ts';
import type { FaultSpan } from '../../parts/fault-spans.ts';
import { niceMax } from '#core/shared/chart/scales.ts';
import { ticks, xOf, type TimeScale } from '../../ui/time-scale.ts';

export const STRIP_MS = 300_000;
const MARKS_HEIGHT = 18;
const AXIS_HEIGHT = 18;

/** An event marker on the timeline. The description's tone sets the marker's colour and height. */
export type TimelineMark = { atMs: number; description: EventText };
/**
 * A line on the timeline. Its y axis extends to at least `topMin`, so that a single request does not look like a spike.
 */
type Line = { colour: string; values: readonly (number | null)[]; topMin: number };

export function drawStrip(
  canvas: HTMLCanvasElement,
  content: {
    fromMs: number;
    nowMs: number;
    marks: readonly TimelineMark[];
    faults: readonly FaultSpan[];
    points: readonly OverallPoint[];
    colours: Colours;
  },
): void {
  const surface = prepareCanvas(canvas);
  if (!surface) return;
  const { context, width, height } = surface;
  const { fromMs, nowMs, marks, faults, points, colours } = content;
  const scale: TimeScale = { fromMs, toMs: nowMs, width };
  const base = height - AXIS_HEIGHT;
  drawAxis(context, scale, height, colours);
  drawFaults(context, scale, faults, colours);
  drawMarks(context, scale, marks, colours);
  const area = { scale, top: MARKS_HEIGHT + 4, base: base - 1 };
  const rates = points.map((point) => point.perSecond);
  const p95s = points.map((point) => point.p95Ms);
  drawLine(context, area, points, { colour: colours.compute, values: rates, topMin: 5 });
  drawLine(context, area, points, { colour: colours.unknown, values: p95s, topMin: 10 });
}

function drawAxis(context: CanvasRenderingContext2D, scale: TimeScale, height: number, colours: Colours): void {
  context.font = '12px "JetBrains Mono Variable", monospace';
  context.textAlign = 'center';
  context.fillStyle = colours.dim;
  context.strokeStyle = colours.line;
  context.lineWidth = 1;
  context.beginPath();
  for (const at of ticks(scale, 110)) {
    const x = Math.round(xOf(scale, at)) + 0.5;
    context.moveTo(x, 0);
    context.lineTo(x, height - AXIS_HEIGHT);
    // Labels include seconds, since ticks can be less than a minute apart.
    if (x > 34 && x < scale.width - 34) context.fillText(formatClock(at), x, height - 6);
  }
  context.stroke();
}

function drawMarks(
  context: CanvasRenderingContext2D,
  scale: TimeScale,
  marks: readonly TimelineMark[],
  colours: Colours,
): void {
  // Draw error markers last, so that nothing hides them.
  for (const tone of ['plain', 'ok', 'asked', 'retry', 'error'] as const) {
    context.fillStyle = colours[TONE_COLOURS[tone]];
    const markHeight = tone === 'plain' ? 6 : tone === 'error' ? 14 : 10;
    for (const mark of marks) {
      if (mark.description.tone !== tone || mark.atMs < scale.fromMs) continue;
      context.fillRect(Math.round(xOf(scale, mark.atMs)) - 1, MARKS_HEIGHT - markHeight, 2, markHeight);
    }
  }
}

/** Shades the period of each fault over the chart's full height, behind the lines. */
function drawFaults(
  context: CanvasRenderingContext2D,
  scale: TimeScale,
  faults: readonly FaultSpan[],
  colours: Colours,
): void {
  const height = context.canvas.clientHeight - AXIS_HEIGHT;
  context.beginPath();
  for (const { fromMs, toMs } of faults) {
    if ((toMs ?? scale.toMs) < scale.fromMs) continue;
    const x = Math.max(0, xOf(scale, fromMs));
    context.rect(x, 0, Math.max(2, xOf(scale, toMs ?? scale.toMs) - x), height);
  }
  // Fill all rectangles in one call, so that overlapping faults are not darker.
  context.fillStyle = colours.retry;
  context.globalAlpha = 0.14;
  context.fill();
  context.globalAlpha = 1;
}

type Area = { scale: TimeScale; top: number; base: number };

function drawLine(context: CanvasRenderingContext2D, area: Area, points: readonly OverallPoint[], line: Line): void {
  const largest = Math.max(0, ...line.values.map((value) => value ?? 0));
  if (largest === 0) return;
  const max = niceMax(Math.max(largest, line.topMin));
  context.strokeStyle = line.colour;
  context.lineWidth = 1.25;
  strokeLine(
    context,
    points.map(({ startMs }, index) => {
      const value = line.values[index] ?? null;
      if (value === null) return null;
      return { x: xOf(area.scale, startMs), y: area.base - (value / max) * (area.base - area.top) };
    }),
  );
}
