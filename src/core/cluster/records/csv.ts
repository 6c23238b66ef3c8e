/** Parses CSV (RFC 4180) with any separator, and with CRLF or LF line endings. */
import { OrreryError } from '#protocol/errors.ts';

/**
 * A parsed row. `line` is the line on which it starts, counted from 1. Unquoted cells are trimmed; `raw` holds the
 * untrimmed cells if they differ.
 */
export type CsvRow = { line: number; cells: string[]; raw?: string[] };

/**
 * Parses text into rows in linear time, skipping empty lines. A file without any LF may use CR line endings, as on
 * classic Mac OS. Throws `unprocessable` for an unclosed quote.
 */
export function parseCsv(text: string, separator = ','): CsvRow[] {
  const delimiters = { separator, lineEnd: text.includes('\n') ? '\n' : '\r' };
  const rows: CsvRow[] = [];
  // Skip a byte order mark.
  let at = text.startsWith('\ufeff') ? 1 : 0;
  let line = 1;
  while (at < text.length) {
    const row: CsvRow = { line, cells: [] };
    const raw: string[] = [];
    let isQuoted = false;
    for (;;) {
      const quote = quoteAt(text, at);
      const cell = quote === null ? plainCell(text, at, delimiters) : quotedCell(text, quote, line, delimiters);
      isQuoted ||= quote !== null;
      row.cells.push(quote === null ? cell.text.trim() : cell.text);
      raw.push(cell.text);
      line += cell.lines;
      at = cell.end;
      if (text[at] !== separator) break;
      at += 1;
    }
    if (text[at] === '\r' && text[at + 1] === '\n') at += 1;
    at += 1;
    line += 1;
    if (raw.some((cell, column) => cell !== row.cells[column])) row.raw = raw;
    // Skip an empty line. A line with only `""` is not empty.
    if (row.cells.length > 1 || row.cells[0] !== '' || isQuoted) rows.push(row);
  }
  return rows;
}

type Delimiters = { separator: string; lineEnd: string };
/** A parsed cell. `end` is the offset just after it, and `lines` is the number of line breaks inside it. */
type Cell = { text: string; end: number; lines: number };

/** Returns the position of the cell's opening quote, skipping leading spaces; null if the cell is not quoted. */
function quoteAt(text: string, from: number): number | null {
  let at = from;
  while (text[at] === ' ') at += 1;
  return text[at] === '"' ? at : null;
}

function plainCell(text: string, from: number, { separator, lineEnd }: Delimiters): Cell {
  let end = from;
  while (
    end < text.length &&
    text[end] !== separator &&
    text[end] !== lineEnd &&
    !(text[end] === '\r' && text[end + 1] === '\n')
  )
    end += 1;
  return { text: text.slice(from, end), end, lines: 0 };
}

/**
 * Parses a quoted cell. Text between the closing quote and the next separator is appended to the cell instead of being
 * rejected.
 */
function quotedCell(text: string, from: number, line: number, delimiters: Delimiters): Cell {
  let content = '';
  for (let at = from + 1; ;) {
    const quote = text.indexOf('"', at);
    if (quote < 0) throw new OrreryError('unprocessable', { reason: `the quote on line ${line} is never closed` });
    content += text.slice(at, quote);
    if (text[quote + 1] !== '"') {
      const rest = plainCell(text, quote + 1, delimiters);
      return {
        text: content + (rest.text.trim() === '' ? '' : rest.text),
        end: rest.end,
        lines: content.split(delimiters.lineEnd).length - 1,
      };
    }
    content += '"';
    at = quote + 2;
  }
}
