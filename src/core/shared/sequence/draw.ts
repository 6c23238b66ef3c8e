/** Draws a laid-out sequence diagram. The window, the SVG export and the HTML reports all show these elements. */
import {
  FONT_SIZE,
  LINE_HEIGHT,
  TIME_COLUMN_WIDTH,
  type LaneLayout,
  type RowLayout,
  type SequenceLayout,
} from './layout.ts';
import type { ColourName, Palette } from './palette.ts';
import { ARROW_STYLES, SPAN_KINDS, type NoteTone, type Sequence, type Step } from './sequence.ts';
import { ARROW_LOOKS, drawArrow, drawSpan, drawText } from './shapes.ts';
import { element, type SvgElement } from './svg-element.ts';
import { textWidth } from './text-fit.ts';

/** Draws the title box at the top of each lane. */
export function drawHeader({ lanes, headerHeight }: SequenceLayout, palette: Palette): SvgElement[] {
  return lanes.flatMap(({ lane, x, width, title }) => {
    const top = (headerHeight - title.length * LINE_HEIGHT) / 2;
    const frame = { x: x - width / 2, y: 1, width, height: headerHeight - 2, rx: lane.kind === 'client' ? 16 : 4 };
    const fill = palette(lane.kind === 'client' ? 'raised' : 'hover');
    return [
      element('rect', { ...frame, fill, stroke: palette('line-strong') }),
      ...drawText(title, x, top, { 'text-anchor': 'middle', 'font-weight': 600, fill: palette('text') }),
    ];
  });
}

/** Draws everything behind the rows: separators, lifelines, and the shaded spans for faults and node states. */
export function drawBackground(layout: SequenceLayout, palette: Palette): SvgElement[] {
  const { rows, spans, lanes, width } = layout;
  const drawSpans = (isBand: boolean): SvgElement[] =>
    spans.filter(({ kind }) => (kind === 'fault') === isBand).map((span) => drawSpan(span, palette));
  const separators = rows.slice(1).map(({ top }) => `M0 ${top + 0.5}H${width}`);
  const lifelines = lanes.map((lane) => lifelinePath(lane, layout));
  return [
    element('path', { d: separators.join(''), stroke: palette('line') }),
    ...drawSpans(true),
    element('path', { d: lifelines.join(''), stroke: palette('line-strong'), 'stroke-width': 2 }),
    ...drawSpans(false),
  ];
}

/** Returns the SVG path of a lane's vertical line, with gaps where its node is down. */
function lifelinePath({ x }: LaneLayout, { spans, bodyHeight }: SequenceLayout): string {
  const gaps = spans.filter(({ kind, left }) => kind === 'down' && left === x).toSorted((a, b) => a.top - b.top);
  return `M${x} 0${gaps.map(({ top, bottom }) => `V${top}M${x} ${bottom}`).join('')}V${bodyHeight}`;
}

/** Draws one step of the diagram: its time, its arrow or note, and the text in the explanation column. */
export function drawRow(row: RowLayout, layout: SequenceLayout, palette: Palette): SvgElement[] {
  const { step, time, title, reason } = row;
  const topOf = (lines: number): number => row.top + (row.height - lines * LINE_HEIGHT) / 2;
  const textTop = topOf(title.length + reason.length);
  const isAlarming = step.kind === 'arrow' && (step.style === 'violation' || step.style === 'lost');
  const timeStyle = { 'text-anchor': 'end', 'font-variant': 'tabular-nums', fill: palette('dim') };
  const [start = '', ...end] = time;
  return [
    ...drawText([start, ...end.map((text) => `… ${text}`)], TIME_COLUMN_WIDTH - 6, topOf(time.length), timeStyle),
    ...(step.kind === 'arrow' ? drawMessage(step, row, layout, palette) : drawNote(step, row, layout, palette)),
    ...drawText(title, layout.explanationX, textTop, {
      'font-size': FONT_SIZE.title,
      'font-weight': isAlarming ? 600 : 450,
      fill: palette(isAlarming ? 'error' : 'text'),
    }),
    ...drawText(reason, layout.explanationX, textTop + title.length * LINE_HEIGHT, { fill: palette('dim') }),
  ];
}

const laneX = ({ lanes }: SequenceLayout, id: string): number => lanes.find(({ lane }) => lane.id === id)?.x ?? 0;

/**
 * Draws a message arrow. Its label is placed between the sender's lane and the next lane, so that no lifeline crosses
 * the label.
 */
function drawMessage(
  step: Extract<Step, { kind: 'arrow' }>,
  { y, label }: RowLayout,
  layout: SequenceLayout,
  palette: Palette,
): SvgElement[] {
  const [from, to] = [laneX(layout, step.from), laneX(layout, step.to)];
  const direction = Math.sign(to - from);
  const fill = palette(ARROW_LOOKS[step.style].colour);
  const labelX = from + (direction * layout.laneWidth) / 2;
  return [
    drawArrow(step.style, { from, to: to - direction * 6, y }, palette),
    element('circle', { cx: from, cy: y, r: 3.5, fill }),
    ...drawText(label, labelX, y - 4 - label.length * LINE_HEIGHT, {
      'text-anchor': 'middle',
      'font-weight': 500,
      fill,
    }),
  ];
}

const NOTE_COLOURS: Record<NoteTone, { ink: ColourName; ground: ColourName }> = {
  plain: { ink: 'text', ground: 'raised' },
  leader: { ink: 'accent', ground: 'accent-soft' },
  success: { ink: 'ok', ground: 'ok-soft' },
  warning: { ink: 'retry', ground: 'retry-soft' },
  error: { ink: 'error', ground: 'error-soft' },
};

/** Draws a note or a wait as a rounded label on its lane's lifeline. A wait has a dashed outline. */
function drawNote(
  step: Exclude<Step, { kind: 'arrow' }>,
  { y, label }: RowLayout,
  layout: SequenceLayout,
  palette: Palette,
): SvgElement[] {
  const x = laneX(layout, step.lane);
  const { ink, ground } = NOTE_COLOURS[step.kind === 'wait' ? 'plain' : step.tone];
  const width = Math.ceil(Math.max(24, ...label.map((line) => textWidth(line, FONT_SIZE.small)))) + 16;
  const textHeight = label.length * LINE_HEIGHT;
  const frame = { x: x - width / 2, y: y - textHeight / 2 - 3, width, height: textHeight + 6, rx: 11 };
  const outline = {
    stroke: palette(ink),
    'stroke-width': 1.25,
    'stroke-dasharray': step.kind === 'wait' ? '3 3' : 'none',
  };
  return [
    element('rect', { ...frame, ...outline, fill: palette(ground) }),
    ...drawText(label, x, y - textHeight / 2, { 'text-anchor': 'middle', 'font-weight': 600, fill: palette(ink) }),
  ];
}

const LEGEND_LINE_HEIGHT = 24;
const LEGEND_SAMPLE_WIDTH = 36;

/** Draws the legend for the styles that the diagram uses, wrapping it over several lines if necessary. */
export function drawLegend(
  { legend, steps }: Sequence,
  layout: SequenceLayout,
  palette: Palette,
): { elements: SvgElement[]; height: number } {
  const arrows = ARROW_STYLES.filter((style) => steps.some((step) => step.kind === 'arrow' && step.style === style));
  const spans = SPAN_KINDS.filter((kind) => layout.spans.some((span) => span.kind === kind));
  const samples = [
    ...arrows.map((style) => ({
      text: legend[style],
      drawAt: (x: number, y: number) => drawArrow(style, { from: x, to: x + LEGEND_SAMPLE_WIDTH, y }, palette),
    })),
    ...spans.map((kind) => ({
      text: legend[kind],
      drawAt: (x: number, y: number) =>
        drawSpan({ kind, left: x + 22, right: x + 22, top: y - 8, bottom: y + 8 }, palette),
    })),
  ];
  const elements: SvgElement[] = [];
  let [x, y] = [4, LEGEND_LINE_HEIGHT / 2];
  for (const { text, drawAt } of samples) {
    if (text === undefined) continue;
    const width = LEGEND_SAMPLE_WIDTH + 8 + Math.ceil(textWidth(text, FONT_SIZE.small));
    if (x + width > layout.width) [x, y] = [4, y + LEGEND_LINE_HEIGHT];
    const label = drawText([text], x + LEGEND_SAMPLE_WIDTH + 8, y - LINE_HEIGHT / 2, { fill: palette('dim') });
    elements.push(drawAt(x, y), ...label);
    x += width + 12;
  }
  return { elements, height: elements.length === 0 ? 0 : y + LEGEND_LINE_HEIGHT / 2 };
}

/** A row as lines of plain text, for tooltips and screen readers. Nothing in it is shortened. */
export function describeRow({ step, time }: RowLayout, { lanes }: SequenceLayout): string[] {
  const titleOf = (id: string): string => lanes.find(({ lane }) => lane.id === id)?.lane.title ?? id;
  const where = step.kind === 'arrow' ? `${titleOf(step.from)} → ${titleOf(step.to)}` : titleOf(step.lane);
  return [`${time.join(' … ')}, ${where}`, step.title, step.reason ?? '', ...(step.details ?? [])].filter(Boolean);
}
