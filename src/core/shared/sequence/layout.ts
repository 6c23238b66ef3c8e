/**
 * Positions a sequence diagram in three columns: times, lanes and explanations. Every step has a row of its own and
 * every text is wrapped to its cell, so no two texts overlap. Rows show order, not duration: a millisecond and a minute
 * take the same space, and the time column gives the true times.
 */
import { fixed } from '../format.ts';
import { lanesOf, type Lane, type Sequence, type Span, type SpanKind, type Step } from './sequence.ts';
import { textWidth, wrapText } from './text-fit.ts';

export const FONT_SIZE = { title: 14, small: 12.5 } as const;
export const LINE_HEIGHT = 17;
export const TIME_COLUMN_WIDTH = 92;
/**
 * How far the shaded band of a fault extends beyond the outermost lifelines that it covers. Labels keep this distance
 * from a lifeline, so that they do not touch the band's edge.
 */
export const BAND_MARGIN = 14;
const LANE_WIDTH = { min: 112, max: 190 };
const EXPLANATION_WIDTH_MIN = 260;
const ROW_PADDING = 5;
const ROW_HEIGHT_MIN = 36;
/**
 * Space above the first row and below the last. It shows the spans, such as faults, that start before the first row or
 * end after the last.
 */
const BODY_MARGIN = 8;

export type LaneLayout = { lane: Lane; x: number; width: number; title: string[] };

/**
 * The position and texts of one row. `y` is the vertical position of the arrow, or the centre of the note. The string
 * arrays hold wrapped lines.
 */
export type RowLayout = {
  step: Step;
  top: number;
  height: number;
  y: number;
  time: string[];
  label: string[];
  title: string[];
  reason: string[];
};

/**
 * The box of a lasting state, such as a fault, on adjacent lanes. `left` and `right` are the x positions of its
 * outermost lifelines.
 */
export type SpanLayout = { kind: SpanKind; left: number; right: number; top: number; bottom: number };

/**
 * The positions of everything in a diagram. The header and the body are drawn separately, so each has its own origin.
 */
export type SequenceLayout = {
  width: number;
  headerHeight: number;
  bodyHeight: number;
  laneWidth: number;
  explanationX: number;
  lanes: LaneLayout[];
  rows: RowLayout[];
  spans: SpanLayout[];
};

/** A time relative to the diagram's zero: `+4.120 s`, `−0.350 s`. */
export function formatOffset(offsetMs: number): string {
  const wholeMs = Math.round(offsetMs);
  const sign = wholeMs === 0 ? '' : wholeMs < 0 ? '−' : '+';
  return `${sign}${fixed(Math.abs(wholeMs) / 1_000, Math.abs(wholeMs) < 100_000 ? 3 : 1)}\u00a0s`;
}

/**
 * Positions a diagram. The result is wider than `availableWidth` if the lanes would otherwise be too narrow to read.
 */
export function layOut(sequence: Sequence, availableWidth: number): SequenceLayout {
  const count = Math.max(1, sequence.lanes.length);
  const evenWidth = Math.floor(((availableWidth - TIME_COLUMN_WIDTH) * 0.58) / count);
  const laneWidth = Math.min(LANE_WIDTH.max, Math.max(LANE_WIDTH.min, evenWidth));
  const explanationX = TIME_COLUMN_WIDTH + count * laneWidth + 12;
  const width = Math.max(availableWidth, explanationX + EXPLANATION_WIDTH_MIN);
  const lanes = sequence.lanes.map((lane, index) => layOutLane(lane, index, laneWidth));
  const rows: RowLayout[] = [];
  let top = BODY_MARGIN;
  for (const step of sequence.steps.toSorted((a, b) => a.atMs - b.atMs)) {
    const row = layOutRow(step, sequence.zeroMs, { top, laneWidth, explanationWidth: width - explanationX - 8 });
    rows.push(row);
    top += row.height;
  }
  const bodyHeight = top + BODY_MARGIN;
  const headerLines = Math.max(1, ...lanes.map(({ title }) => title.length));
  const spans = sequence.spans.flatMap((span) => layOutSpan(span, lanes, rows, bodyHeight));
  const headerHeight = headerLines * LINE_HEIGHT + 12;
  return { width, headerHeight, bodyHeight, laneWidth, explanationX, lanes, rows, spans };
}

function layOutLane(lane: Lane, index: number, laneWidth: number): LaneLayout {
  const title = wrapText(lane.title, { width: laneWidth - 18, fontSize: FONT_SIZE.small, linesMax: 2 });
  const widest = Math.max(64, ...title.map((line) => textWidth(line, FONT_SIZE.small)));
  const x = TIME_COLUMN_WIDTH + (index + 0.5) * laneWidth;
  return { lane, x, width: Math.min(laneWidth - 8, widest + 28), title };
}

type RowSpace = { top: number; laneWidth: number; explanationWidth: number };

function layOutRow(step: Step, zeroMs: number, { top, laneWidth, explanationWidth }: RowSpace): RowLayout {
  const [start, end] = [step.atMs, step.endMs ?? step.atMs].map((atMs) => formatOffset(atMs - zeroMs));
  const time = step.when === undefined && start !== end ? [`${start}`, `${end}`] : [step.when ?? `${start}`];
  const label = wrapText(step.label, { width: laneWidth - 2 * BAND_MARGIN, fontSize: FONT_SIZE.small, linesMax: 2 });
  // Wrap the title to 94% of the width, because it may be drawn in bold, which is wider.
  const title = wrapText(step.title, { width: explanationWidth * 0.94, fontSize: FONT_SIZE.title, linesMax: 3 });
  const reason = wrapText(step.reason ?? '', { width: explanationWidth, fontSize: FONT_SIZE.small, linesMax: 5 });
  const labelHeight = label.length * LINE_HEIGHT;
  const textHeight = Math.max(time.length, title.length + reason.length) * LINE_HEIGHT;
  const height = Math.max(ROW_HEIGHT_MIN, Math.max(textHeight, labelHeight + 8) + 2 * ROW_PADDING);
  // An arrow runs below its label, and the two together are centred in the row.
  const y = top + Math.round(height / 2 + (step.kind === 'arrow' ? labelHeight / 2 - 1 : 0));
  return { step, top, height, y, time, label, title, reason };
}

function layOutSpan(
  span: Span,
  lanes: readonly LaneLayout[],
  rows: readonly RowLayout[],
  height: number,
): SpanLayout[] {
  const top = span.fromMs === null ? 0 : heightAt(span.fromMs, span, rows, height);
  const bottom = span.toMs === null ? height : heightAt(span.toMs, span, rows, height);
  const spans: SpanLayout[] = [];
  lanes.forEach(({ lane, x }, index) => {
    if (!span.lanes.includes(lane.id) || bottom <= top) return;
    const previous = spans.at(-1);
    // Merge a fault on adjacent lanes into one band. Other spans are drawn per lane.
    if (span.kind === 'fault' && previous !== undefined && previous.right === lanes[index - 1]?.x) previous.right = x;
    else spans.push({ kind: span.kind, left: x, right: x, top, bottom });
  });
  return spans;
}

/**
 * Returns the y position at which a span, such as a fault, starts or ends. If one of the span's participants has a step
 * at exactly `atMs`, the position is at that step. Otherwise it is the top of the next row.
 */
function heightAt(atMs: number, span: Span, rows: readonly RowLayout[], height: number): number {
  const ownRow = rows.find(({ step }) => step.atMs === atMs && lanesOf(step).some((id) => span.lanes.includes(id)));
  return ownRow?.y ?? rows.find(({ step }) => step.atMs >= atMs)?.top ?? height;
}
