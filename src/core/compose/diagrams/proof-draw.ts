/** Draws the timeline of an audit's proof. The window and the HTML report show the same elements. */
import { fixed } from '../../shared/format.ts';
import type { Proof } from '../resilience/audit/proof.ts';
import { placeKey } from '../resilience/recording/reading.ts';
import { FONT_SIZE, formatOffset, LINE_HEIGHT } from '../../shared/sequence/layout.ts';
import type { ColourName, Palette } from '../../shared/sequence/palette.ts';
import { ROW_HEIGHT, SIGNS, STRIP_MARGIN } from './proof-layout.ts';
import type { Column, PlacedColumn, ProofLayout, Sign, Strip } from './proof-layout.ts';
import { proofTexts } from './proof-texts.ts';
import { drawText } from '../../shared/sequence/shapes.ts';
import { element, type SvgAttributes, type SvgElement } from '../../shared/sequence/svg-element.ts';
import { textWidth } from '../../shared/sequence/text-fit.ts';
import type { TranslateSequence } from '../../shared/sequence/texts.ts';

const TICK_DISTANCE = 84;
const LEGEND_SIGN_WIDTH = 10;

const seconds = (ms: number): string => `${fixed(ms / 1_000, 1).replace('-', '−')}\u00a0s`;
const box = (half: number, top: number, height: number): string => `M${-half} ${top}h${2 * half}v${height}H${-half}Z`;

/** Each sign has its own shape, so that none depends on colour. `path` is centred on the origin, `half` to each side. */
const LOOKS: Record<Sign, { colour: ColourName; stroke?: number; path(half: number): string }> = {
  acknowledged: { colour: 'ok', path: (half) => `M${-half} 3L0 -4L${half} 3Z` },
  failed: { colour: 'dim', path: (half) => box(half, -1, 2) },
  unanswered: { colour: 'unknown', stroke: 1.25, path: () => 'M2.5 0a2.5 2.5 0 1 0 -5 0a2.5 2.5 0 1 0 5 0' },
  stored: { colour: 'ok', path: (half) => box(half, -3, 6) },
  absent: { colour: 'dim', path: () => box(1, -1, 2) },
  missing: { colour: 'error', stroke: 1.75, path: (half) => `M${-half} -5L${half} 5M${half} -5L${-half} 5` },
  doubled: { colour: 'error', path: (half) => box(half, -7, 6) + box(half, 1, 6) },
  stuck: { colour: 'error', stroke: 1.5, path: (half) => box(half - 0.5, -4, 8) },
};

const isError = (sign: Sign): boolean => LOOKS[sign].colour === 'error';

/** Red is kept for the writes that this weak spot counts. Others may only be late, or belong to another weak spot. */
function drawSign(sign: Sign, at: { x: number; y: number; width: number }, isWrong: boolean, palette: Palette) {
  const look = LOOKS[sign];
  const colour = palette(isError(sign) && !isWrong ? 'dim' : look.colour);
  // What is in order recedes.
  const opacity = look.colour === 'ok' && !isWrong ? 0.62 : 1;
  const paint = look.stroke ? { fill: 'none', stroke: colour, 'stroke-width': look.stroke } : { fill: colour, opacity };
  const half = Math.min(8, at.width - 2) / 2;
  return element('path', { d: look.path(half), transform: `translate(${at.x + at.width / 2} ${at.y})`, ...paint });
}

/** The rectangle of a column, through all rows. */
export const frameOf = ({ x, top }: PlacedColumn, { pitch, rows }: ProofLayout) => ({
  x,
  y: top,
  width: pitch,
  height: rows.length * ROW_HEIGHT,
});

export function drawColumn(column: PlacedColumn, layout: ProofLayout, palette: Palette): SvgElement[] {
  const { x, top, signs, isWrong } = column;
  const ground = isWrong ? { fill: palette('error'), 'fill-opacity': 0.16 } : { fill: 'none', 'pointer-events': 'all' };
  return [
    element('rect', { ...frameOf(column, layout), ...ground }),
    ...signs.map((sign, row) =>
      drawSign(sign, { x, y: top + (row + 0.5) * ROW_HEIGHT, width: layout.pitch }, isWrong, palette),
    ),
  ];
}

/** Outlines the write whose sequence diagram is shown. */
export const drawSelection = (column: PlacedColumn, layout: ProofLayout, palette: Palette): SvgElement =>
  element('rect', {
    ...frameOf(column, layout),
    rx: 2,
    fill: 'none',
    stroke: palette('accent'),
    'stroke-width': 1.5,
    'pointer-events': 'none',
  });

/** Draws everything but the columns: the names of the rows, their counts, the fault and the times. */
export function drawAxes(layout: ProofLayout, palette: Palette, t: TranslateSequence): SvgElement[] {
  const { rows, strips, summaryX } = layout;
  const inRow = (text: string, x: number, top: number, row: number, style: SvgAttributes): SvgElement[] =>
    drawText(text === '' ? [] : [text], x, top + row * ROW_HEIGHT + 1, style);
  const counts = { fill: palette('error'), 'font-weight': 600 };
  return strips.flatMap((strip, index) => [
    ...rows.flatMap(({ label, summary }, row) => [
      ...inRow(label, 0, strip.top, row, { fill: palette(row === 0 ? 'dim' : 'text') }),
      ...inRow(index === 0 ? summary : '', summaryX, strip.top, row, counts),
    ]),
    ...drawFault(strip, layout, palette, t),
    ...drawTimes(strip, layout, palette),
  ]);
}

/** A bracket above the writes that were sent under the fault, and a line at which the service exited. */
function drawFault({ top, fault, exit }: Strip, layout: ProofLayout, palette: Palette, t: TranslateSequence) {
  const [colour, labelTop] = [palette('retry'), top - STRIP_MARGIN.top - 2];
  const line = (d: string): SvgElement => element('path', { d, fill: 'none', stroke: colour, 'stroke-width': 1.5 });
  const label = (text: string, x: number): SvgElement[] =>
    drawText([text], Math.min(x, layout.width - textWidth(text, FONT_SIZE.small)), labelTop, { fill: colour });
  const hook = (isEnd: boolean): string => (isEnd ? 'v4v-4' : '');
  const bracket =
    fault === null ? [] : [line(`M${fault.left} ${top - 3}${hook(fault.starts)}H${fault.right}${hook(fault.ends)}`)];
  const bottom = top + layout.rows.length * ROW_HEIGHT;
  const name = t(proofTexts.fault, { time: seconds(layout.faultMs) });
  const hasRoom = fault?.starts && (exit === null || exit.x > fault.left + textWidth(name, FONT_SIZE.small));
  return [
    ...bracket,
    ...(hasRoom ? label(name, fault.left) : []),
    ...(exit ? [line(`M${exit.x} ${labelTop + 4}V${bottom}`), ...label(t(proofTexts.exit, exit), exit.x + 5)] : []),
  ];
}

/** When some of the writes were sent, since the fault began. */
function drawTimes({ top, columns }: Strip, { rows, pitch }: ProofLayout, palette: Palette): SvgElement[] {
  const y = top + rows.length * ROW_HEIGHT + 0.5;
  const left = columns[0]?.x ?? 0;
  const ticks = columns.filter((_, index) => index % Math.ceil(TICK_DISTANCE / pitch) === 0);
  const d = `M${left} ${y}h${columns.length * pitch}${ticks.map(({ x }) => `M${x + pitch / 2} ${y}v4`).join('')}`;
  const style = { 'text-anchor': 'middle', 'font-size': 11.5, 'font-variant': 'tabular-nums', fill: palette('dim') };
  return [
    element('path', { d, stroke: palette('line-strong') }),
    ...ticks.flatMap(({ x, write }) => drawText([seconds(write.atMs)], x + pitch / 2, y + 3, style)),
  ];
}

/** Explains the signs that occur, below the strips. `height` includes the strips. */
export function drawProofLegend(layout: ProofLayout, palette: Palette, t: TranslateSequence) {
  const columns = layout.strips.flatMap((strip) => strip.columns);
  const left = columns[0]?.x ?? 0;
  const elements: SvgElement[] = [];
  let [x, top] = [left, layout.height];
  const entries = [
    ...SIGNS.map((sign) => ({ sign, isWrong: isError(sign), text: t(proofTexts[sign]) })),
    ...SIGNS.filter(isError).map((sign) => ({
      sign,
      isWrong: false,
      text: t(proofTexts.other, { sign: t(proofTexts[sign]) }),
    })),
  ];
  for (const { sign, isWrong, text } of entries) {
    if (!columns.some((one) => one.signs.includes(sign) && (!isError(sign) || one.isWrong === isWrong))) continue;
    const width = LEGEND_SIGN_WIDTH + 4 + Math.ceil(textWidth(text, FONT_SIZE.small));
    if (x + width > layout.width) [x, top] = [left, top + LINE_HEIGHT];
    const at = { x, y: top + LINE_HEIGHT / 2, width: LEGEND_SIGN_WIDTH };
    elements.push(drawSign(sign, at, isWrong, palette));
    elements.push(...drawText([text], x + LEGEND_SIGN_WIDTH + 4, top, { fill: palette('dim') }));
    x += width + 12;
  }
  return { elements, height: top + LINE_HEIGHT + 2 };
}

/** A write in words, for tooltips and screen readers: `zq00012, +1.204 s: 201 acknowledged; db: orders missing`. */
export function describeColumn({ write, signs }: Column, { destinations }: Proof, t: TranslateSequence): string {
  const [response, ...held] = signs.map((sign) => t(proofTexts[sign]));
  const places = destinations.map((place, index) => `${placeKey(place)} ${held[index]}`);
  const status = [write.status ?? [], response].flat().join(' ');
  return `${write.mark}, ${formatOffset(write.atMs)}: ${[status, ...places].join('; ')}`;
}
