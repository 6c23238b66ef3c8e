/** What the parts of a figure's drawing share: its size, its colours and its elements. */
import { escapeText } from '../html-page.ts';

export const WIDTH = 560;
export const [LEFT, RIGHT] = [68, 536];
export const PLOT_HEIGHT = 220;
/** The mean width of a character at 12 px, with a margin. */
export const CHARACTER_PX = 6.8;

export type Palette = Record<'ground' | 'text' | 'dim' | 'grid' | 'failure', string>;

export const PRINT: Palette = { ground: '#fff', text: '#1b2026', dim: '#57616d', grid: '#dde0e5', failure: '#c02b2b' };

/** Mostly Okabe and Ito's colours, which colour-blind readers can tell apart. They show on white and on black. */
const SERIES_COLOURS = ['#1f7fc4', '#e69f00', '#009e73', '#cc79a7', '#56b4e9', '#8a6d3b', '#7b61c9', '#8c8c8c'];
export const seriesColour = (index: number): string => SERIES_COLOURS[index % SERIES_COLOURS.length] ?? '#888';

export type Attributes = Record<string, string | number | undefined>;

/** XML allows no control characters. */
const escapeXml = (words: string): string => escapeText(words.replaceAll(/\p{Cc}/gu, ' '));

/** `content` is markup. */
export function element(tag: string, attributes: Attributes, content = ''): string {
  const written = Object.entries(attributes).map(([name, value]) => {
    if (value === undefined) return '';
    return ` ${name}="${typeof value === 'number' ? Number(value.toFixed(2)) : escapeXml(value)}"`;
  });
  return `<${tag}${written.join('')}${content === '' ? '/>' : `>${content}</${tag}>`}`;
}

export const text = (words: string, attributes: Attributes): string => element('text', attributes, escapeXml(words));

export function shortened(words: string, widthPx: number): string {
  const [characters, room] = [Array.from(words), Math.floor(widthPx / CHARACTER_PX)];
  return characters.length <= room ? words : `${characters.slice(0, Math.max(1, room - 1)).join('')}…`;
}

/** The plot area. `x` and `y` convert values to pixels. */
export type Frame = {
  top: number;
  bottom: number;
  x(value: number): number;
  y(value: number): number;
  palette: Palette;
};
