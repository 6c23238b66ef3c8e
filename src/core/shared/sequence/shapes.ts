/** The shapes that a sequence diagram and its legend share: text, arrows and spans. */
import { BAND_MARGIN, FONT_SIZE, LINE_HEIGHT, type SpanLayout } from './layout.ts';
import type { ColourName, Palette } from './palette.ts';
import type { ArrowStyle } from './sequence.ts';
import { element, type SvgAttributes, type SvgElement } from './svg-element.ts';

/** Draws lines of text downwards from `top`. */
export const drawText = (lines: readonly string[], x: number, top: number, style: SvgAttributes): SvgElement[] =>
  lines.map((line, index) =>
    element('text', { x, y: top + index * LINE_HEIGHT + 13, 'font-size': FONT_SIZE.small, ...style }, line),
  );

/** How an arrow style is drawn. `head` is the SVG path of the arrowhead, with its tip at the origin, pointing right. */
type ArrowLook = { colour: ColourName; width: number; dash: string; head: string; isFilled: boolean };

export const ARROW_LOOKS: Record<ArrowStyle, ArrowLook> = {
  plain: { colour: 'text', width: 1.5, dash: 'none', head: 'M-8 -5L0 0L-8 5', isFilled: false },
  success: { colour: 'ok', width: 2, dash: 'none', head: 'M-9 -4.5L0 0L-9 4.5Z', isFilled: true },
  lost: { colour: 'error', width: 3, dash: 'none', head: 'M-11 -6L0 0L-11 6', isFilled: false },
  violation: { colour: 'error', width: 3, dash: 'none', head: 'M-11 -5L-1 5M-11 5L-1 -5', isFilled: false },
  unknown: { colour: 'unknown', width: 2, dash: '7 5', head: 'M0 0a4 4 0 1 0 -8 0a4 4 0 1 0 8 0', isFilled: false },
  failure: { colour: 'dim', width: 2, dash: '0.1 5', head: 'M-4 -6V6', isFilled: false },
};

export function drawArrow(
  style: ArrowStyle,
  line: { from: number; to: number; y: number },
  palette: Palette,
): SvgElement {
  const { colour, width, dash, head, isFilled } = ARROW_LOOKS[style];
  const { from, to, y } = line;
  const direction = Math.sign(to - from);
  const stroke = { stroke: palette(colour), 'stroke-linecap': 'round', 'stroke-linejoin': 'round' };
  const shaftEnd = style === 'plain' || style === 'lost' ? to : to - direction * (style === 'violation' ? 14 : 9);
  return element(
    'g',
    { ...stroke, 'stroke-width': width },
    element('path', { d: `M${from} ${y}H${shaftEnd}`, 'stroke-dasharray': dash }),
    element('path', {
      d: head,
      transform: `translate(${to} ${y}) scale(${direction} 1)`,
      fill: isFilled ? palette(colour) : 'none',
    }),
  );
}

export function drawSpan(span: SpanLayout, palette: Palette): SvgElement {
  const { kind, left, right, top, bottom } = span;
  const box = (margin: number, style: SvgAttributes): SvgElement =>
    element('rect', { x: left - margin, y: top, width: right - left + 2 * margin, height: bottom - top, ...style });
  switch (kind) {
    case 'fault':
      return box(BAND_MARGIN, {
        rx: 6,
        fill: palette('retry-soft'),
        stroke: palette('retry'),
        'stroke-dasharray': '4 4',
      });
    case 'leader':
      return box(4, { rx: 2, fill: palette('accent') });
    case 'busy':
      return box(4, { rx: 2, fill: palette('hover'), stroke: palette('dim') });
    case 'down':
      return element('path', {
        d: `M${left} ${top}V${bottom}`,
        stroke: palette('line-strong'),
        'stroke-width': 2,
        'stroke-dasharray': '2 6',
      });
  }
}
