/** Writes a table as CSV for spreadsheets and plotting scripts. */

export type CsvCell = string | number | null;

export const FORMULA = /^\s*[=+\-@＝＋－＠]/;

/** An apostrophe keeps a spreadsheet from evaluating a text as a formula. */
function cellText(cell: CsvCell): string {
  if (typeof cell !== 'string') return cell === null || !Number.isFinite(cell) ? '' : String(Number(cell.toFixed(3)));
  const text = FORMULA.test(cell) ? `'${cell}` : cell;
  return /[",;\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export const csvText = (rows: readonly (readonly CsvCell[])[]): string =>
  rows.map((cells) => `${cells.map(cellText).join(',')}\n`).join('');
