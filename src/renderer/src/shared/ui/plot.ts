/** Geometry shared by time charts, so that stacked charts align on one axis. */
import type { Colour } from './canvas.ts';

/** Chart margins in px. The left gutter holds the axis labels. */
export const GUTTER = 56;
export const RIGHT = 12;
export const TOP = 8;

/** The range of a time axis, in seconds since the start of a run or since the Unix epoch. */
export type PlotRange = { from: number; to: number };

/** A vertical marker. A chart writes `label` above it, as far as there is room. Only a saved chart has `savedLabel`. */
export type PlotMark = { second: number; colour: Colour; label?: string; savedLabel?: string };

export const xOfSecond = (width: number, { from, to }: PlotRange, second: number): number =>
  GUTTER + ((second - from) / Math.max(1e-9, to - from)) * (width - GUTTER - RIGHT);

/** Inverse of `xOfSecond`; null outside the plot area. */
export function secondAtX(width: number, { from, to }: PlotRange, x: number): number | null {
  const fraction = (x - GUTTER) / (width - GUTTER - RIGHT);
  return fraction < 0 || fraction > 1 ? null : from + fraction * (to - from);
}

const MARK_GAP_MIN_PX = 8;

/**
 * Drops each marker that is too close to the previous one of the same colour, so that a burst of events does not hide
 * the chart.
 */
export function sparseMarks(marks: readonly PlotMark[], width: number, span: PlotRange): PlotMark[] {
  const lastX = new Map<Colour, number>();
  return marks.filter(({ second, colour }) => {
    const x = xOfSecond(width, span, second);
    if (second < span.from || second > span.to || Math.abs(x - (lastX.get(colour) ?? -Infinity)) < MARK_GAP_MIN_PX)
      return false;
    lastX.set(colour, x);
    return true;
  });
}

/** Advance width of a character of a marker's label, in px. The labels use the monospaced font. */
const LABEL_CHARACTER_PX = 7.2;

export type MarkLabel = { x: number; text: string; anchor: 'start' | 'end'; colour: Colour };

/** The first words of `label` and an ellipsis, in at most `length` characters; null if not even one word fits. */
function firstWords(label: string, length: number): string | null {
  const end = label.lastIndexOf(' ', length - 1);
  return end <= 0 ? null : `${label.slice(0, end).replace(/[\s:,·]+$/, '')}…`;
}

/**
 * Places the labels of markers, given in time order, on one line without overlap. A label starts at its marker, or ends
 * there if that side has more room for it, and loses whole words to fit.
 */
export function markLabels(marks: readonly PlotMark[], width: number, span: PlotRange): MarkLabel[] {
  const labelled = marks.filter(({ second, label }) => label !== undefined && second >= span.from && second <= span.to);
  const xs = labelled.map(({ second }) => xOfSecond(width, span, second));
  const charactersIn = (px: number): number => Math.floor(px / LABEL_CHARACTER_PX) - 1;
  let takenToX = GUTTER;
  return labelled.flatMap(({ label = '', colour }, at) => {
    const x = xs[at] ?? 0;
    const [left, right] = [charactersIn(x - takenToX), charactersIn((xs[at + 1] ?? width) - x)];
    const anchor = right >= Math.min(label.length, left) ? 'start' : 'end';
    const room = anchor === 'start' ? right : left;
    const text = label.length <= room ? label : firstWords(label, room);
    if (text === null) return [];
    takenToX = anchor === 'start' ? x + text.length * LABEL_CHARACTER_PX : x;
    return { x, text, anchor, colour };
  });
}
