/** Diagrams as self-contained SVG documents, which also serve as inline images in HTML reports. */
import { describeRow, drawBackground, drawHeader, drawLegend, drawRow } from './draw.ts';
import { layOut } from './layout.ts';
import { COLOURS, type Palette } from './palette.ts';
import type { Sequence } from './sequence.ts';
import { drawText } from './shapes.ts';
import { element, serialize, type SvgElement } from './svg-element.ts';
import { wrapText } from './text-fit.ts';

const WIDTH = 1_160;
export const MARGIN = 16;
const TITLE_SIZE = 16;
const TITLE_LINE_HEIGHT = 24;

/**
 * Elements carry the light-theme colours as attributes, which every SVG viewer and editor supports. A style sheet
 * overrides them in dark mode.
 */
export const palette: Palette = (name) => COLOURS[name].light;
const darkRules = Object.values(COLOURS).flatMap(({ light, dark }) =>
  ['fill', 'stroke'].map((paint) => `.sequence [${paint}="${light}"]{${paint}:${dark}}`),
);
const STYLE = `@media(prefers-color-scheme:dark){${darkRules.join('')}}`;

export const groupAt = (top: number, children: readonly SvgElement[]): SvgElement =>
  element('g', { transform: `translate(${MARGIN} ${top})` }, ...children);

export function sequenceSvg(sequence: Sequence): string {
  const layout = layOut(sequence, WIDTH);
  const legend = drawLegend(sequence, layout, palette);
  const title = wrapText(sequence.title, { width: layout.width, fontSize: TITLE_SIZE, linesMax: 2 });
  const titleStyle = { 'font-size': TITLE_SIZE, 'font-weight': 600, fill: palette('text') };
  const headerTop = MARGIN + title.length * TITLE_LINE_HEIGHT + 8;
  const bodyTop = headerTop + layout.headerHeight;
  const legendTop = bodyTop + layout.bodyHeight + 8;
  const [width, height] = [layout.width + 2 * MARGIN, legendTop + legend.height + MARGIN];
  const rows = layout.rows.map((row) =>
    element(
      'g',
      { role: 'listitem' },
      element('title', {}, describeRow(row, layout).join('\n')),
      // An invisible rectangle, so that hovering anywhere on the row shows the tooltip.
      element('rect', { y: row.top, width: layout.width, height: row.height, fill: 'none', 'pointer-events': 'all' }),
      ...drawRow(row, layout, palette),
    ),
  );
  const titleLines = title.flatMap((line, index) => drawText([line], 0, index * TITLE_LINE_HEIGHT, titleStyle));
  return svgDocument({ title: sequence.title, width, height }, [
    groupAt(MARGIN, titleLines),
    groupAt(headerTop, drawHeader(layout, palette)),
    groupAt(bodyTop, [...drawBackground(layout, palette), element('g', { role: 'list' }, ...rows)]),
    groupAt(legendTop, legend.elements),
  ]);
}

export function svgDocument(
  frame: { title: string; width: number; height: number },
  content: readonly SvgElement[],
): string {
  const { title, width, height } = frame;
  const attributes = {
    xmlns: 'http://www.w3.org/2000/svg',
    class: 'sequence',
    viewBox: `0 0 ${width} ${height}`,
    width,
    height,
    role: 'group',
    'aria-label': title,
    'font-family': 'Inter, Helvetica, Arial, Liberation Sans, sans-serif',
  };
  const ground = element('rect', { width, height, rx: 8, fill: palette('raised') });
  return serialize(element('svg', attributes, element('style', {}, STYLE), ground, ...content));
}
