/** A figure's data as a table: a row for each x or category, and a column for each series. */
import { csvText, type CsvCell } from './csv-text.ts';
import type { Figure } from './figure.ts';
import { localTime } from './scales.ts';

type Column = { name: string; cells: readonly CsvCell[] };

export function figureCsv(figure: Figure): string {
  const keys = keysOf(figure);
  const columns = [{ name: figure.xTitle, cells: keys }, ...columnsOf(figure)];
  return csvText([
    columns.map(({ name }) => name),
    ...keys.map((_, at) => columns.map(({ cells }) => cells[at] ?? null)),
  ]);
}

function keysOf(figure: Figure): readonly CsvCell[] {
  if (figure.kind === 'bars') return figure.categories;
  return figure.xScale === 'clock' ? figure.x.map(localTime) : figure.x;
}

function columnsOf(figure: Figure): Column[] {
  const bound = (value: number): number => Number(value.toPrecision(3));
  if (figure.kind === 'heat')
    return figure.bands.map(({ low, high, counts }) => ({
      name: `${figure.yTitle}: ${bound(low)} … ${bound(high)}`,
      cells: counts,
    }));
  return figure.series.flatMap(({ name, values, intervals }) => [
    { name: `${figure.yTitle}: ${name}`, cells: values },
    ...(intervals === undefined ? [] : (['low', 'high'] as const)).map((end) => ({
      name: `${name}: ${end === 'low' ? '2.5' : '97.5'} %`,
      cells: (intervals ?? []).map((interval) => interval?.[end] ?? null),
    })),
  ]);
}
