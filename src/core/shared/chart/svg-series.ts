/** Draws a figure's data, and gives the legend its entries. */
import { trimmed } from '../format.ts';
import type { BarFigure, ErrorBar, Figure, HeatFigure, LineFigure, Series } from './figure.ts';
import { CHARACTER_PX, element, seriesColour, text, type Attributes, type Frame } from './svg-parts.ts';

/** `swatch` draws the entry's sample, 18 px wide, with its left end at `x` and its middle at `y`. */
export type LegendEntry = { name: string; swatch(x: number, y: number): string };
export type Drawing = { shapes: string[]; legend: LegendEntry[] };

/** The part of a category's width that its bars fill. */
const BARS_RATIO = 0.8;
const BAR_WIDTH_MAX = 72;

export function drawData(figure: Figure, frame: Frame): Drawing {
  if (figure.kind === 'heat') return drawHeat(figure, frame);
  const coloured = figure.series.filter(({ isReference, isFailure }) => !isReference && !isFailure);
  const drawings = figure.series.map((series): Drawing => {
    const ownColour = series.isFailure ? frame.palette.failure : seriesColour(coloured.indexOf(series));
    const colour = series.isReference ? frame.palette.dim : ownColour;
    if (figure.kind === 'bars' && !series.isReference) return drawBars(figure, series, colour, frame);
    return drawLine(figure, series, colour, frame);
  });
  return { shapes: drawings.flatMap(({ shapes }) => shapes), legend: drawings.flatMap(({ legend }) => legend) };
}

function drawLine(figure: LineFigure | BarFigure, series: Series, colour: string, frame: Frame): Drawing {
  const { name, values, intervals, dashed, stepped, isReference } = series;
  const xs = (figure.kind === 'lines' ? figure.x : [...values.keys()]).map((value) => frame.x(value));
  const hasPoints = figure.kind === 'lines' && figure.xScale === 'steps' && !isReference;
  const isDrawn = (at: number): boolean => (values[at] ?? null) !== null;
  const dash = dashed || isReference ? '5 4' : undefined;
  const stroke = { fill: 'none', stroke: colour, 'stroke-width': 1.75, 'stroke-dasharray': dash };
  const firstAt = values.findIndex((value) => value !== null);
  const path = values.map((value, at) => {
    if (value === null) return '';
    const [x, y] = [(xs[at] ?? 0).toFixed(1), frame.y(value).toFixed(1)];
    if (series.spansGaps ? at === firstAt : !isDrawn(at - 1)) return `M${x} ${y}`;
    return stepped ? `H${x}V${y}` : `L${x} ${y}`;
  });
  const points = values.flatMap((value, at) => {
    if (value === null || !(hasPoints || (!isDrawn(at - 1) && !isDrawn(at + 1)))) return [];
    const [cx = 0, cy] = [xs[at], frame.y(value)];
    const dot = element('circle', { cx, cy, r: hasPoints ? 3.5 : 2, fill: colour });
    // The label goes to the side that the line leaves free.
    const isRising = (values[at + 1] ?? Infinity) >= value && value > 0;
    const label =
      hasPoints && values.length <= 12 ? valueLabel(value, { x: cx + 6, y: cy + (isRising ? 14 : -7) }, frame) : '';
    return [errorBar(intervals?.[at], cx, colour, frame), dot, label];
  });
  return {
    shapes: [element('path', { d: path.join(''), ...stroke }), ...points],
    legend: [{ name, swatch: (x, y) => element('path', { d: `M${x} ${y}h18`, ...stroke }) }],
  };
}

function drawBars(figure: BarFigure, series: Series, fill: string, frame: Frame): Drawing {
  const all = figure.series.filter(({ isReference }) => !isReference);
  const presentAt = (at: number): Series[] => all.filter(({ values }) => (values[at] ?? null) !== null);
  const mostBars = Math.max(1, ...figure.categories.map((_, at) => presentAt(at).length));
  const width = Math.min(BAR_WIDTH_MAX, (BARS_RATIO * (frame.x(1) - frame.x(0))) / mostBars);
  const shapes = series.values.flatMap((value, at) => {
    if (value === null) return [];
    const present = presentAt(at);
    const middle = frame.x(at) + (present.indexOf(series) - (present.length - 1) / 2) * width;
    const [y, interval] = [frame.y(value), series.intervals?.[at]];
    const bar = element('rect', { x: middle - 0.45 * width, y, width: 0.9 * width, height: frame.bottom - y, fill });
    const labelY = frame.y(interval?.high ?? value) - 4;
    const isUpright = width >= CHARACTER_PX * valueText(value).length;
    const place = isUpright
      ? { x: middle, y: labelY, 'text-anchor': 'middle' }
      : { transform: `translate(${(middle + 3.5).toFixed(1)} ${labelY.toFixed(1)}) rotate(-90)` };
    const label = figure.categories.length <= 12 && width >= 10 ? valueLabel(value, place, frame) : '';
    return [bar, errorBar(interval, middle, frame.palette.text, frame), label];
  });
  return { shapes, legend: [{ name: series.name, swatch: block(fill, 1) }] };
}

function drawHeat({ x, step, bands, countTitle }: HeatFigure, frame: Frame): Drawing {
  const most = Math.max(1, ...bands.map(({ counts }) => Math.max(...counts)));
  // The logarithm and the minimum keep a single outlier visible.
  const opacityOf = (count: number): number => 0.15 + (0.85 * Math.log(count)) / Math.log(Math.max(2, most));
  const fill = seriesColour(0);
  const shapes = bands.flatMap(({ low, high, counts }) =>
    x.flatMap((from, at) => {
      const count = counts[at] ?? 0;
      const size = { width: frame.x(from + step) - frame.x(from), height: frame.y(low) - frame.y(high) };
      const cell = { x: frame.x(from), y: frame.y(high), ...size, fill, 'shape-rendering': 'crispEdges' };
      return count === 0 ? [] : element('rect', { ...cell, 'fill-opacity': opacityOf(count) });
    }),
  );
  const samples = [...new Set([1, Math.round(Math.sqrt(most)), most])];
  return {
    shapes,
    legend: samples.map((count) => ({ name: `${countTitle}: ${count}`, swatch: block(fill, opacityOf(count)) })),
  };
}

const block = (fill: string, opacity: number) => (x: number, y: number) =>
  element('rect', { x, y: y - 5, width: 18, height: 10, fill, 'fill-opacity': opacity });

const valueText = (value: number): string => trimmed(value, value < 10 ? 2 : value < 100 ? 1 : 0);

const valueLabel = (value: number, place: Attributes, { palette }: Frame): string =>
  text(valueText(value), { ...place, 'font-size': 10, fill: palette.dim });

/** An unbounded end runs to the edge of the plot, and has no cap. */
function errorBar(interval: ErrorBar | null | undefined, x: number, stroke: string, frame: Frame): string {
  if (!interval) return '';
  const { low, high } = interval;
  const [from, to] = [low === null ? frame.bottom : frame.y(low), high === null ? frame.top : frame.y(high)];
  const cap = (end: number | null, y: number): string =>
    end === null ? '' : `M${(x - 4).toFixed(1)} ${y.toFixed(1)}h8`;
  const d = `M${x.toFixed(1)} ${from.toFixed(1)}V${to.toFixed(1)}${cap(low, from)}${cap(high, to)}`;
  return element('path', { d, stroke, fill: 'none' });
}
