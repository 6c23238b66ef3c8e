/** Renders a log line as a terminal would: ANSI colours, cursor movement and carriage returns. Pure. */

/** The theme colours that replace ANSI colours, so that logs are legible in both light and dark themes. */
export type TerminalColour = 'error' | 'ok' | 'retry' | 'accent' | 'unknown' | 'compute' | 'dim';
export type TextStyle = { colour: TerminalColour | null; isBold: boolean };
export type Piece = TextStyle & { text: string };

const PLAIN: TextStyle = { colour: null, isBold: false };
/**
 * The theme colour for each basic ANSI colour, in code order: black, red, green, yellow, blue, magenta, cyan, white.
 */
const ANSI_COLOURS: readonly (TerminalColour | null)[] = [
  'dim',
  'error',
  'ok',
  'retry',
  'accent',
  'unknown',
  'compute',
  null,
];

/**
 * Cursor movement commands cannot go past this column. The limit bounds memory, since each skipped column takes a cell.
 */
const COLUMN_MAX = 500;
const ESCAPE = String.fromCodePoint(0x1b);
const BELL = String.fromCodePoint(0x07);

/** Matches a CSI sequence, an OSC sequence (title, link), another escape sequence, or a single character. */
const TOKEN = new RegExp(
  [
    String.raw`${ESCAPE}\[([0-?]*)[ -/]*([@-~])`,
    String.raw`${ESCAPE}\][^${BELL}${ESCAPE}]*(?:${BELL}|${ESCAPE}\\)`,
    `${ESCAPE}[ -/]*[0-~]`,
    String.raw`([\s\S])`,
  ].join('|'),
  'gu',
);

/** Bidi control characters, which reorder text and can spoof a file name. */
const BIDI_CONTROL = /[\u202A-\u202E\u2066-\u2069]/;

/** Escapes bidi control characters in untrusted text. */
export const escapeBidi = (text: string): string =>
  text.replaceAll(
    new RegExp(BIDI_CONTROL, 'gu'),
    (character) => `[U+${character.charCodeAt(0).toString(16).toUpperCase()}]`,
  );

/**
 * Returns the line as runs of equally styled text. Of the CSI commands, it handles `m` (set style), `K` (erase in
 * line), `G` (move to column), `C` (move right) and `D` (move left).
 */
export function terminalLine(text: string): Piece[] {
  // One cell per screen column. Moving the cursor back lets later characters overwrite earlier ones.
  const cells: Piece[] = [];
  let column = 0;
  let style = PLAIN;
  // A token is a single `character`, or a CSI `command` with its `parameters`. Other escape sequences are ignored.
  for (const [, parameters = '', command, character] of text.matchAll(TOKEN)) {
    if (character === '\r') column = 0;
    else if (character === '\b') column = Math.max(0, column - 1);
    else if (character !== undefined && isPrintable(character)) {
      while (cells.length < column) cells.push({ ...PLAIN, text: ' ' });
      cells[column] = { ...style, text: escapeBidi(character) };
      column += 1;
    } else if (command === 'm') style = styleAfter(style, parameters.split(/[;:]/).map(Number));
    else if (command === 'K') erase(cells, column, Number(parameters));
    else if (command !== undefined) column = columnAfter(column, command, Number(parameters) || 1);
  }
  return mergeCells(cells);
}

const isPrintable = (character: string): boolean => character >= ' ' || character === '\t';

/** Returns the cursor's column after a CSI command. A command that is not a supported movement leaves it unchanged. */
function columnAfter(column: number, command: string, amount: number): number {
  // `G` numbers columns from 1.
  if (command === 'G') return Math.min(COLUMN_MAX, Math.max(0, amount - 1));
  // Printed text may already have taken the cursor past COLUMN_MAX. Moving right must not pull it back.
  if (command === 'C') return Math.max(column, Math.min(COLUMN_MAX, column + amount));
  if (command === 'D') return Math.max(0, column - amount);
  return column;
}

/** Applies the ANSI "Erase in Line" command. `mode` is 0 (cursor to end), 1 (start to cursor) or 2 (whole line). */
function erase(cells: Piece[], column: number, mode: number): void {
  if (mode === 1) cells.fill({ ...PLAIN, text: ' ' }, 0, column + 1);
  else if (mode === 2) cells.length = 0;
  else cells.length = Math.min(cells.length, column);
}

/**
 * Applies SGR codes: 0 reset, 1 bold, 2 faint, 22 not bold, 39 default colour, 30–37 and 90–97 basic colours. 38 and 48
 * set an extended foreground or background colour, as `2;r;g;b` or `5;index`. Backgrounds are skipped.
 */
function styleAfter(before: TextStyle, codes: readonly number[]): TextStyle {
  let style = before;
  for (let at = 0; at < codes.length; at += 1) {
    const code = codes[at] ?? 0;
    if (code === 0) style = PLAIN;
    else if (code === 1) style = { ...style, isBold: true };
    else if (code === 2) style = { ...style, colour: 'dim' };
    else if (code === 22) style = { ...style, isBold: false };
    else if (code === 39) style = { ...style, colour: null };
    else if ((code >= 30 && code < 38) || (code >= 90 && code < 98))
      style = { ...style, colour: ANSI_COLOURS[code % 10] ?? null };
    else if (code === 38 || code === 48) {
      const isTrueColour = codes[at + 1] === 2;
      if (code === 38)
        style = { ...style, colour: isTrueColour ? ofRgb(codes.slice(at + 2, at + 5)) : ofIndex(codes[at + 2] ?? 7) };
      at += isTrueColour ? 4 : 2;
    }
  }
  return style;
}

/**
 * Maps an ANSI 256-colour index to a theme colour. The palette has 16 named colours, then a 6×6×6 RGB cube, then greys.
 */
function ofIndex(index: number): TerminalColour | null {
  if (index < 16) return ANSI_COLOURS[index % 8] ?? null;
  if (index >= 232) return index < 244 ? 'dim' : null;
  const cube = index - 16;
  return ofRgb([Math.floor(cube / 36), Math.floor(cube / 6) % 6, cube % 6]);
}

/**
 * Returns the theme colour for an RGB colour. It first picks the basic ANSI colour that has the same dominant channels.
 */
function ofRgb(rgb: readonly number[]): TerminalColour | null {
  const brightest = Math.max(...rgb);
  const bits = rgb.map((part) => (part > 0.6 * brightest ? 1 : 0));
  // A basic colour's number is a bit mask of its channels: red is 1, green 2 and blue 4.
  return ANSI_COLOURS[(bits[0] ?? 0) + 2 * (bits[1] ?? 0) + 4 * (bits[2] ?? 0)] ?? null;
}

function mergeCells(cells: readonly Piece[]): Piece[] {
  const pieces: Piece[] = [];
  for (const cell of cells) {
    const last = pieces.at(-1);
    if (last !== undefined && last.colour === cell.colour && last.isBold === cell.isBold) last.text += cell.text;
    else pieces.push({ ...cell });
  }
  return pieces;
}
