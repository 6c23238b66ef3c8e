/** Measures and wraps text without a browser. Widths are upper estimates for Inter, Helvetica and Arial. */

const graphemes = new Intl.Segmenter('en', { granularity: 'grapheme' });
const charactersOf = (text: string): string[] => Array.from(graphemes.segment(text), ({ segment }) => segment);

/** Character widths in em; the first matching class applies. */
const WIDTHS: readonly [characters: RegExp, em: number][] = [
  [/^[ \u00a0\u202fijlI.,:;!|'’]/, 0.31],
  [/^[frt()[\]/\\]/, 0.42],
  [/^[-"“”*]/, 0.5],
  [/^[mwMW%@…—→œæ]/, 1.02],
  [/^[A-ZÀ-Þ]/, 0.76],
  [/^[a-zß-ÿ]/, 0.61],
  [/^[ -\u03ff–−]/, 0.68],
];
/** Width in em of any character that `WIDTHS` does not match, such as other scripts and emoji. */
const WIDEST_EM = 1.3;

const widthEm = (character: string): number => WIDTHS.find(([pattern]) => pattern.test(character))?.[1] ?? WIDEST_EM;

export const textWidth = (text: string, fontSize: number): number =>
  charactersOf(text).reduce((sum, character) => sum + widthEm(character), 0) * fontSize;

export type TextBox = { width: number; fontSize: number; linesMax: number };

/** Text beyond this length cannot fit into any box, so it is not measured. */
const CHARACTERS_MAX = 1_000;

/** Breaks text into lines that fit the box. Long words are split, and text that does not fit ends in an ellipsis. */
export function wrapText(text: string, { width, fontSize, linesMax }: TextBox): string[] {
  const fits = (line: string): boolean => textWidth(line, fontSize) <= width;
  const lines: string[] = [];
  // Split at ordinary whitespace only, so that lines never break at a non-breaking space.
  for (const word of text.slice(0, CHARACTERS_MAX).match(/[^ \t\r\n]+/g) ?? []) {
    const last = lines.at(-1);
    if (last !== undefined && fits(`${last} ${word}`)) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(...splitWord(word, width / fontSize));
  }
  if (lines.length <= linesMax) return lines;
  const [lastLine = ''] = splitWord(lines[linesMax - 1] ?? '', width / fontSize - widthEm('…'));
  return [...lines.slice(0, linesMax - 1), `${lastLine}…`];
}

function splitWord(word: string, lineEm: number): string[] {
  const parts: string[] = [];
  let [part, usedEm] = ['', 0];
  for (const character of charactersOf(word)) {
    if (part !== '' && usedEm + widthEm(character) > lineEm) {
      parts.push(part);
      [part, usedEm] = ['', 0];
    }
    part += character;
    usedEm += widthEm(character);
  }
  return [...parts, part];
}
