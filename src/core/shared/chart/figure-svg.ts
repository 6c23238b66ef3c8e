/** Draws a figure as a self-contained SVG: titles, axes, data and a legend. */
import type { Figure, FigureMark, LineFigure } from './figure.ts';
import { xScaleOf, yScaleOf, type Scale } from './scales.ts';
import {
  CHARACTER_PX,
  element,
  LEFT,
  PLOT_HEIGHT,
  PRINT,
  RIGHT,
  shortened,
  text,
  WIDTH,
  type Frame,
} from './svg-parts.ts';
import { drawData, type LegendEntry } from './svg-series.ts';

const LINE_PX = 18;
/** The legend lists this many marks. */
const MARKS_LISTED = 12;
const MARK_GAP_PX = 14;

export function figureSvg(figure: Figure, palette = PRINT): string {
  const { title, subtitle } = figure;
  const [xScale, yScale] = scalesOf(figure);
  const top = subtitle === undefined ? 52 : 68;
  const bottom = top + PLOT_HEIGHT;
  const frame: Frame = {
    top,
    bottom,
    palette,
    x: (value) => LEFT + xScale.place(value) * (RIGHT - LEFT),
    y: (value) => bottom - Math.min(1, Math.max(0, yScale.place(value))) * PLOT_HEIGHT,
  };
  const { shapes, legend } = drawData(figure, frame);
  const marks = drawMarks(figure.kind === 'bars' ? [] : (figure.marks ?? []), frame);
  const limits = figure.kind === 'heat' ? [] : (figure.limits ?? []).map((limit) => drawLimit(limit, frame));
  const listed = drawLegend([...legend, ...marks.legend], bottom + 62);
  const height = listed.bottom + 8;
  const parts = [
    element('rect', { width: WIDTH, height, fill: palette.ground }),
    text(shortened(title, (RIGHT - LEFT) / 1.25), { x: LEFT, y: 26, 'font-size': 15, 'font-weight': 600 }),
    subtitle === undefined ? '' : text(shortened(subtitle, RIGHT - LEFT), { x: LEFT, y: 44, fill: palette.dim }),
    ...drawAxes(figure, xScale, yScale, frame),
    ...marks.shapes,
    ...shapes,
    ...limits,
    ...listed.shapes,
  ];
  const root = { xmlns: 'http://www.w3.org/2000/svg', width: WIDTH, height, viewBox: `0 0 ${WIDTH} ${height}` };
  const font = { 'font-family': 'Inter, Helvetica, Arial, sans-serif', 'font-size': 12, fill: palette.text };
  return element('svg', { ...root, role: 'img', 'aria-label': title, ...font }, parts.join(''));
}

/** A point stands for an interval, so a mark in the first or the last one may lie outside the points. */
function withNearMarks({ x, marks = [] }: LineFigure): number[] {
  const [first = 0, second = first + 1, last = first] = [x[0], x[1], x.at(-1)];
  const step = second - first;
  const near = marks.map((mark) => mark.x).filter((at) => at >= first - step && at <= last + step);
  return [...near.filter((at) => at < first), ...x, ...near.filter((at) => at > last)];
}

function scalesOf(figure: Figure): [Scale, Scale] {
  if (figure.kind === 'heat') {
    const bounds = figure.bands.flatMap(({ low, high }) => [low, high]);
    return [xScaleOf(figure.x, figure.xScale, figure.step), yScaleOf(bounds, 'log')];
  }
  const values = [
    ...figure.series.flatMap((series) => [
      ...series.values,
      ...(series.intervals ?? []).map((bar) => bar?.high ?? null),
    ]),
    ...(figure.limits ?? []).map(({ value }) => value),
  ].filter((value) => value !== null);
  if (figure.kind === 'lines') return [xScaleOf(withNearMarks(figure), figure.xScale), yScaleOf(values, figure.yScale)];
  const { categories } = figure;
  const every = Math.ceil(categories.length / 12);
  const room = (every * (RIGHT - LEFT)) / categories.length - 4;
  const ticks = categories.flatMap((name, at) => (at % every === 0 ? { value: at, label: shortened(name, room) } : []));
  return [{ ticks, place: (at) => (at + 0.5) / categories.length }, yScaleOf(values, 'linear')];
}

function drawAxes({ xTitle, yTitle }: Figure, xScale: Scale, yScale: Scale, frame: Frame): string[] {
  const { top, bottom, palette } = frame;
  return [
    ...yScale.ticks.flatMap(({ value, label }) => [
      element('line', { x1: LEFT, x2: RIGHT, y1: frame.y(value), y2: frame.y(value), stroke: palette.grid }),
      text(label, { x: LEFT - 8, y: frame.y(value) + 4, 'text-anchor': 'end', fill: palette.dim }),
    ]),
    ...xScale.ticks.flatMap(({ value, label }) => [
      element('line', { x1: frame.x(value), x2: frame.x(value), y1: bottom, y2: bottom + 4, stroke: palette.dim }),
      text(label, { x: frame.x(value), y: bottom + 18, 'text-anchor': 'middle', fill: palette.dim }),
    ]),
    element('path', { d: `M${LEFT} ${top}V${bottom}H${RIGHT}`, fill: 'none', stroke: palette.dim }),
    text(xTitle, { x: (LEFT + RIGHT) / 2, y: bottom + 38, 'text-anchor': 'middle' }),
    text(yTitle, { transform: `translate(18 ${(top + bottom) / 2}) rotate(-90)`, 'text-anchor': 'middle' }),
  ];
}

function drawLimit({ value, label }: { value: number; label: string }, { y, palette: { failure } }: Frame): string {
  const line = element('line', { x1: LEFT, x2: RIGHT, y1: y(value), y2: y(value), stroke: failure });
  return line + text(label, { x: RIGHT, y: y(value) - 4, 'text-anchor': 'end', fill: failure });
}

/** A mark gets a number, which the legend explains, unless it follows the previous number too closely. */
function drawMarks(marks: readonly FigureMark[], frame: Frame): { shapes: string[]; legend: LegendEntry[] } {
  const { top, bottom, palette } = frame;
  const shapes: string[] = [];
  const legend: LegendEntry[] = [];
  let numberedX = -Infinity;
  for (const mark of marks) {
    const x = frame.x(mark.x);
    if (x < LEFT || x > RIGHT) continue;
    shapes.push(element('line', { x1: x, x2: x, y1: top, y2: bottom, stroke: palette.dim, 'stroke-dasharray': '2 3' }));
    if (mark.label === '' || x - numberedX < MARK_GAP_PX || legend.length === MARKS_LISTED) continue;
    const number = String(legend.length + 1);
    numberedX = x;
    shapes.push(text(number, { x, y: top - 4, 'text-anchor': 'middle', 'font-size': 11 }));
    legend.push({
      name: mark.label,
      swatch: (left, y) => text(`${number}:`, { x: left + 18, y: y + 4, 'text-anchor': 'end' }),
    });
  }
  return { shapes, legend };
}

function drawLegend(entries: readonly LegendEntry[], top: number): { shapes: string[]; bottom: number } {
  let [x, y] = [LEFT, top];
  const shapes = entries.flatMap(({ name, swatch }) => {
    const label = shortened(name, RIGHT - LEFT - 24);
    const width = 24 + label.length * CHARACTER_PX;
    if (x > LEFT && x + width > RIGHT) [x, y] = [LEFT, y + LINE_PX];
    const drawn = [swatch(x, y), text(label, { x: x + 24, y: y + 4 })];
    x += width + 14;
    return drawn;
  });
  return { shapes, bottom: y + LINE_PX / 2 };
}
