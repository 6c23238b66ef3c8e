/** Turns a store's values into cells, and removed and added rows into changes. */
import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import type { Cell, Row } from '../../../shared/protocol/store-changes.ts';
import type { TableChange } from './tracker.ts';

const TEXT_LENGTH_MAX = 2_000;
const PREFIX = { characters: 200, bytes: 16 };

const digestOf = (value: string | Buffer): string => `… sha256:${hash('sha256', value).slice(0, 16)}`;

export const textCell = (text: string): string =>
  text.length <= TEXT_LENGTH_MAX ? text : text.slice(0, PREFIX.characters).toWellFormed() + digestOf(text);

/** Applications also keep text in binary columns; MediaWiki keeps all of it there. */
export function bytesCell(bytes: Buffer): string {
  const text = isUtf8(bytes) ? bytes.toString() : null;
  if (text !== null && !/[^\P{Cc}\t\n\r]/u.test(text)) return textCell(text);
  return `0x${bytes.toString('hex', 0, PREFIX.bytes)}${bytes.length > PREFIX.bytes ? digestOf(bytes) : ''}`;
}

const significantDigits = (text: string): string => text.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '');

/** A number if it has all digits of the text. */
export function numberCell(text: string): Cell {
  const number = Number(text);
  const isSafe = Math.abs(number) <= Number.MAX_SAFE_INTEGER && /\d/.test(text);
  return isSafe && significantDigits(String(number)) === significantDigits(text) ? number : textCell(text);
}

/** `count` is negative for a row that was removed. Only a table without a key has equal rows. */
export type CountedRow = { table: string; key: string[]; serials?: string[]; row: Row; count: number };

/** A removed and an added row with the same key are an update. */
export function pairRows(rows: readonly CountedRow[]): TableChange[] {
  const groups = Map.groupBy(rows, ({ table, key, row }, index) =>
    key.length === 0 ? index : JSON.stringify([table, key, key.map((name) => row[name])]),
  );
  return [...groups.values()].flatMap((group) => {
    const side = (sign: number) =>
      group.flatMap(({ row, count }) => Array.from({ length: Math.max(0, sign * count) }, () => row));
    const [removed, added, { table = '', key = [], serials = [] } = {}] = [side(-1), side(1), group[0]];
    return Array.from({ length: Math.max(removed.length, added.length) }, (_, index) => ({
      table,
      key,
      ...(serials.length > 0 && { serials }),
      before: removed[index] ?? null,
      after: added[index] ?? null,
    }));
  });
}
