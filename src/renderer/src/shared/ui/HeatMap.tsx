/**
 * Latency heat map over time. Drawn on a canvas because it has thousands of cells. Each column's `cells` are request
 * counts by latency bucket (row), fastest first.
 */
import { useElementSize } from '@mantine/hooks';
import { useCallback } from 'react';
import { HEAT_ROWS, heatRowMs, heatRowOf, type HeatColumn } from '#core/shared/load/load-series.ts';
import { withUnit, type HeatFigure } from '#core/shared/chart/figure.ts';
import { REPORT_TEXTS } from '#core/shared/load/report-texts.ts';
import { t } from '../messages/i18n.ts';
import { axisMs } from '#core/shared/format.ts';
import { Canvas, type Draw } from './Canvas.tsx';
import { prepareCanvas, strokeRule, type Colours, type Surface } from './canvas.ts';
import { GUTTER, RIGHT, sparseMarks, TOP, xOfSecond, type PlotMark, type PlotRange } from './plot.ts';
import { pointerHandlers, type PointerProps } from './chart-cursor.ts';
import plots from './plots.module.css';
import { Savable } from './Savable.tsx';
import { timeAxisOf, type SavedAs } from './time-figure.ts';

type Heat = {
  span: PlotRange;
  columns: readonly HeatColumn[];
  /** Seconds per column. */
  step: number;
  marks: readonly PlotMark[];
};

type Props = Heat &
  PointerProps & { caption: string; height: number; cursor: number | null; savedAs: Omit<SavedAs, 'title'> };

const BOTTOM = 6;
const AXIS_MS = [0.1, 1, 10, 100, 1_000, 10_000];

export function HeatMap({ caption, height, cursor, span, columns, step, marks, savedAs, ...pointerProps }: Props) {
  const { ref, width, height: drawnHeight } = useElementSize();
  const draw = useCallback<Draw>(
    (canvas, colours) => drawHeat(canvas, { span, columns, step, marks }, colours),
    [span, columns, step, marks],
  );
  const title = t('chart.heat');
  return (
    <Savable title={title} figure={() => figureOf({ span, columns, step, marks }, { ...savedAs, title })}>
      <p className={plots['caption']}>{caption}</p>
      <div
        ref={ref}
        className={plots['plot']}
        style={{ height: `calc(${height}px * var(--chart-scale))` }}
        {...pointerHandlers(width, { span, ...pointerProps })}
      >
        <Canvas draw={draw} width={width} height={drawnHeight} label={caption} />
        {cursor !== null && <i className={plots['cursor']} style={{ left: xOfSecond(width, span, cursor) }} />}
      </div>
    </Savable>
  );
}

function figureOf({ columns, step, marks }: Heat, savedAs: SavedAs): HeatFigure {
  const { from, to } = usedRows(columns);
  const bands = Array.from({ length: to - from }, (_, at) => ({
    low: heatRowMs(from + at),
    high: heatRowMs(from + at + 1),
    counts: columns.map(({ cells }) => cells[from + at] ?? 0),
  }));
  const seconds = columns.map(({ second }) => second);
  const titles = { yTitle: withUnit(t(REPORT_TEXTS.latency), 'ms'), countTitle: t(REPORT_TEXTS.counts) };
  return { ...timeAxisOf(savedAs, seconds, marks), ...titles, kind: 'heat', step, bands };
}

function drawHeat(canvas: HTMLCanvasElement, { span, columns, step, marks }: Heat, colours: Colours): void {
  const surface = prepareCanvas(canvas);
  if (surface === null) return;
  const { context, width } = surface;
  const base = surface.height - BOTTOM;
  const rowRange = usedRows(columns);
  const rowHeight = (base - TOP) / Math.max(1, rowRange.to - rowRange.from);
  // Returns a row's lower edge. Rows are stacked upwards from `base`, the bottom of the plot.
  const y = (row: number): number => base - (row - rowRange.from) * rowHeight;
  const logMaxCount = Math.log1p(columns.reduce((max, column) => Math.max(max, ...column.cells), 1));
  context.save();
  context.beginPath();
  context.rect(GUTTER, 0, width - RIGHT - GUTTER, surface.height);
  context.clip();
  if (span.from < 0) {
    // Shade the warm-up, which is excluded from the statistics.
    context.fillStyle = colours.line;
    context.globalAlpha = 0.35;
    context.fillRect(GUTTER, TOP, xOfSecond(width, span, 0) - GUTTER, base - TOP);
  }
  context.fillStyle = colours.compute;
  for (const column of columns) {
    const x = xOfSecond(width, span, column.second);
    const next = xOfSecond(width, span, column.second + step);
    column.cells.forEach((count, row) => {
      if (count === 0) return;
      // Shade the cell by its count. The log scale and the minimum opacity keep a single outlier visible.
      context.globalAlpha = 0.18 + 0.82 * (Math.log1p(count) / logMaxCount);
      context.fillRect(x, y(row + 1), Math.max(1, next - x + 0.5), rowHeight + 0.5);
    });
  }
  context.globalAlpha = 1;
  context.setLineDash([2, 3]);
  for (const { second, colour } of sparseMarks(marks, width, span)) {
    const x = Math.round(xOfSecond(width, span, second)) + 0.5;
    strokeRule(context, colours[colour], { x, y: TOP }, { x, y: base });
  }
  context.restore();
  drawAxis(surface, colours, rowRange, y);
}

/** Returns the range of non-empty rows, padded by one row on each side. If all are empty, returns the lower half. */
function usedRows(columns: readonly HeatColumn[]): { from: number; to: number } {
  let from = HEAT_ROWS;
  let to = 0;
  for (const { cells } of columns) {
    const first = cells.findIndex((count) => count > 0);
    if (first === -1) continue;
    from = Math.min(from, first);
    to = Math.max(to, cells.findLastIndex((count) => count > 0) + 1);
  }
  const isEmpty = from > to;
  if (isEmpty) return { from: 0, to: HEAT_ROWS / 2 };
  return { from: Math.max(0, from - 1), to: Math.min(HEAT_ROWS, to + 1) };
}

function drawAxis(
  { context }: Surface,
  colours: Colours,
  rowRange: { from: number; to: number },
  y: (row: number) => number,
): void {
  context.font = '12px "JetBrains Mono Variable", monospace';
  context.textAlign = 'right';
  context.textBaseline = 'middle';
  context.fillStyle = colours.dim;
  for (const ms of AXIS_MS) {
    const row = heatRowOf(ms);
    if (row > rowRange.from && row < rowRange.to) context.fillText(axisMs(ms), GUTTER - 6, y(row));
  }
}
