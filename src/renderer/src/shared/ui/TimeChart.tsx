/** Time series chart with a linear or log axis, threshold lines and event markers. */
import { useElementSize } from '@mantine/hooks';
import { memo, type ReactNode } from 'react';
import {
  CartesianGrid,
  Line,
  LineChart,
  ReferenceArea,
  ReferenceLine,
  XAxis,
  YAxis,
  type DotItemDotProps,
} from 'recharts';
import type { LineFigure } from '#core/shared/chart/figure.ts';
import { decades, logBoundsOf, niceMax } from '#core/shared/chart/scales.ts';
import type { Colour } from './canvas.ts';
import { GUTTER, markLabels, RIGHT, sparseMarks, TOP, xOfSecond, type PlotMark, type PlotRange } from './plot.ts';
import { pointerHandlers, type PointerProps } from './chart-cursor.ts';
import plots from './plots.module.css';
import { Savable } from './Savable.tsx';
import { timeAxisOf, type SavedAs } from './time-figure.ts';
import { ticks } from './time-scale.ts';

export type ChartLine = {
  name: string;
  colour: Colour;
  values: readonly (number | null)[];
  dashed?: boolean;
  stepped?: boolean;
};
export type ChartLimit = { value: number; label: string };

/** The props that affect the plotted lines. The lines re-render only when these change, not when the pointer moves. */
type PlotProps = {
  span: PlotRange;
  /** The x coordinate of each data point, in seconds. */
  seconds: readonly number[];
  lines: readonly ChartLine[];
  limits?: readonly ChartLimit[];
  marks: readonly PlotMark[];
  /** Periods that are shaded as failing. */
  failures?: readonly PlotRange[];
  axis: 'linear' | 'log';
  format: (value: number) => string;
  /** Formats the time axis labels; if omitted, the axis is hidden. */
  formatTime?: (second: number) => string;
};

/** The chart tracks the pointer only if `onPoint` is given. */
type Props = PlotProps &
  Partial<Omit<PointerProps, 'span'>> & {
    caption: ReactNode;
    label: string;
    height: number;
    savedAs: SavedAs & { yTitle: string };
    cursor?: number | null;
  };

export const AXIS_NUMBERS = { fill: 'var(--dim)', fontSize: 12, fontFamily: 'var(--font-mono)' } as const;
/** Half the width, in pixels, of one digit in the `AXIS_NUMBERS` style. */
const HALF_DIGIT = 3.7;
/** Minimum tick spacing in px, enough for a time label. */
const TICK_GAP = 110;
const LABEL_HEIGHT = 14;

export function TimeChart({ caption, label, height, savedAs, cursor = null, onPoint, onPick, ...plot }: Props) {
  const { ref, width, height: drawnHeight } = useElementSize();
  const { span } = plot;
  return (
    <Savable title={savedAs.title} figure={() => figureOf(plot, savedAs)}>
      {caption !== null && <p className={plots['caption']}>{caption}</p>}
      <div
        ref={ref}
        className={plots['plot']}
        style={{ height: `calc(${height}px * var(--chart-scale))` }}
        role="img"
        aria-label={label}
        {...(onPoint && pointerHandlers(width, { span, onPoint, ...(onPick && { onPick }) }))}
      >
        {width > 0 && <Lines {...plot} width={width} height={drawnHeight} />}
        {cursor !== null && <i className={plots['cursor']} style={{ left: xOfSecond(width, span, cursor) }} />}
      </div>
    </Savable>
  );
}

function figureOf({ seconds, lines, limits = [], marks, axis }: PlotProps, savedAs: Props['savedAs']): LineFigure {
  const series = lines.map(({ colour, ...line }) => ({
    ...line,
    isFailure: colour === 'error',
    isReference: colour === 'dim' && line.dashed === true,
  }));
  return {
    ...timeAxisOf(savedAs, seconds, marks),
    kind: 'lines',
    yTitle: savedAs.yTitle,
    yScale: axis,
    series,
    limits,
  };
}

type Sized = PlotProps & { width: number; height: number };

const Lines = memo(function Lines({ width, height, ...plot }: Sized) {
  const { span, seconds, lines, limits = [], marks, failures = [], axis, formatTime } = plot;
  const labels = markLabels(marks, width, span);
  const top = labels.length === 0 ? TOP : TOP + LABEL_HEIGHT;
  const values = [...lines.flatMap((line) => line.values), ...limits.map(({ value }) => value)];
  const present = values.filter((value) => value !== null);
  const bounds = axis === 'log' ? logBoundsOf(present) : { low: 0, high: niceMax(Math.max(0, ...present)) };
  // Clamp values to the lower bound, because a logarithmic axis cannot show 0.
  const clampToAxis = (value: number | null = null) => (value === null ? null : Math.max(bounds.low, value));
  const rows = seconds.map((second, at) => ({
    second,
    ...Object.fromEntries(lines.map((line, index) => [`v${index}`, clampToAxis(line.values[at])])),
  }));
  return (
    <LineChart
      width={width}
      height={height}
      data={rows}
      margin={{ top, right: RIGHT, bottom: formatTime === undefined ? 8 : 0, left: 0 }}
      accessibilityLayer={false}
    >
      <CartesianGrid stroke="var(--line)" vertical={false} />
      {/* Shade the warm-up, which is excluded from the statistics. */}
      {span.from < 0 && <ReferenceArea x1={span.from} x2={0} fill="var(--line)" fillOpacity={0.35} />}
      {failures.map(({ from, to }) => (
        <ReferenceArea key={from} x1={from} x2={to} fill="var(--error)" fillOpacity={0.15} ifOverflow="hidden" />
      ))}
      {axes(width, bounds, plot)}
      {labels.map(({ x, text, anchor, colour }) => (
        <text key={anchor + x} x={x} y={top - 6} textAnchor={anchor} {...AXIS_NUMBERS} fill={`var(--${colour})`}>
          {text}
        </text>
      ))}
      {sparseMarks(marks, width, span).map(({ second, colour }, at) => (
        <ReferenceLine key={at} x={second} stroke={`var(--${colour})`} strokeDasharray="2 2" />
      ))}
      {lines.map((line, index) => lineOf(line, `v${index}`))}
      {limits.map(({ value, label }) => (
        <ReferenceLine
          key={label}
          y={value}
          stroke="var(--error)"
          label={{ value: label, position: 'insideBottomRight', className: plots['limit'] ?? '' }}
        />
      ))}
    </LineChart>
  );
});

function axes(
  width: number,
  { low, high }: { low: number; high: number },
  { span, axis, format, formatTime }: PlotProps,
) {
  const scale = { fromMs: span.from * 1_000, toMs: span.to * 1_000, width: width - GUTTER - RIGHT };
  // Drop labels that would overflow the chart.
  const labelledTicks = ticks(scale, TICK_GAP)
    .map((ms) => ms / 1_000)
    .filter((second) => xOfSecond(width, span, second) + (formatTime?.(second).length ?? 0) * HALF_DIGIT <= width);
  return (
    <>
      <XAxis
        dataKey="second"
        type="number"
        domain={[span.from, span.to]}
        allowDataOverflow
        ticks={labelledTicks}
        tickFormatter={formatTime ?? String}
        hide={formatTime === undefined}
        height={formatTime === undefined ? 0 : 20}
        stroke="var(--line)"
        tick={AXIS_NUMBERS}
        tickLine={false}
      />
      <YAxis
        width={GUTTER}
        scale={axis}
        domain={[low, high]}
        allowDataOverflow
        ticks={axis === 'log' ? decades(low, high) : [0, high / 2, high]}
        interval={0}
        tickFormatter={format}
        axisLine={false}
        tick={AXIS_NUMBERS}
        tickLine={false}
      />
    </>
  );
}

const lineOf = ({ name, colour, values, dashed, stepped }: ChartLine, column: string) => (
  <Line
    key={name}
    dataKey={column}
    name={name}
    type={stepped ? 'stepAfter' : 'linear'}
    stroke={`var(--${colour})`}
    strokeWidth={1.5}
    {...(dashed && { strokeDasharray: '4 3' })}
    dot={lonePoint(values, `var(--${colour})`)}
    activeDot={false}
    isAnimationActive={false}
  />
);

/** Draws a dot for an isolated value, which has no line segment. */
function lonePoint(values: readonly (number | null)[], fill: string) {
  return function Point({ index: at, cx, cy, key }: DotItemDotProps) {
    const isAlone =
      (values[at] ?? null) !== null && (values[at - 1] ?? null) === null && (values[at + 1] ?? null) === null;
    return isAlone ? <circle key={key} cx={cx} cy={cy} r={2} fill={fill} /> : null;
  };
}
