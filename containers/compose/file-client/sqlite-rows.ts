/** Reads the rows that a SQLite database has logged, and writes them back. Values keep their exact types. */
import type { DatabaseSync, SQLOutputValue, StatementSync } from 'node:sqlite';
import { isDeepStrictEqual } from 'node:util';
import type { Cell } from '../../shared/protocol/store-changes.ts';
import { bytesCell, numberCell, pairRows, textCell } from '../store-client/trackers/cells.ts';
import {
  CHANGED_ROWS_MAX,
  LISTED_ROWS_MAX,
  TOO_MANY_CHANGES,
  type TableChange,
} from '../store-client/trackers/tracker.ts';
import {
  columnList,
  DELETED,
  dropping,
  LOG,
  objectsOf,
  quoted,
  ROW_ID,
  triggersOf,
  type SqliteTable,
} from './sqlite-schema.ts';

/** In the order of its table's `columns`. */
type Values = SQLOutputValue[];
/** A row that does not exist is undefined. */
export type RowVersion = { table: SqliteTable; identity: Values; values: Values | undefined };
export type RowDifference = Omit<RowVersion, 'values'> &
  Record<'before' | 'after', Values | undefined> & {
    /** Set if `after` is another row, which has got the id of the deleted `before`. */
    isReused?: true;
  };

/** Whether the key of this row is its row id, which SQLite gives out again after a deletion. */
const hasIdAsKey = ({ key, columns, identity }: SqliteTable, values: Values | undefined): boolean =>
  identity[0] === ROW_ID &&
  key.length === 1 &&
  values !== undefined &&
  values[columns.indexOf(key[0] ?? '')] === values[0];

const textOf = (values: Values): string =>
  JSON.stringify(
    values.map((one) => [typeof one, one instanceof Uint8Array ? Buffer.from(one).toString('hex') : String(one)]),
  );
export const rowKey = ({ table, identity }: Omit<RowVersion, 'values'>): string => table.name + textOf(identity);

const matching = ({ name, identity }: SqliteTable): string =>
  `FROM ${quoted(name)} WHERE (${columnList(identity)}) = (${identity.map(() => '?').join(', ')})`;

const exact = (db: DatabaseSync, sql: string): StatementSync => {
  const statement = db.prepare(sql);
  statement.setReadBigInts(true);
  statement.setReturnArrays(true);
  return statement;
};

/** The rows of these tables that differ from when the log was cleared. */
export function differencesIn(db: DatabaseSync, tables: ReadonlyMap<string, SqliteTable>): RowDifference[] {
  const [first, deleted] = [new Map<string, RowVersion>(), new Set<string>()];
  for (const [name, existed, ...cells] of exact(
    db,
    `SELECT * FROM ${LOG}`,
  ).iterate() as Iterable<unknown> as Iterable<Values>) {
    const table = tables.get(String(name));
    if (table === undefined) continue;
    const row = { table, identity: cells.slice(0, table.identity.length) };
    if (Number(existed) === DELETED) deleted.add(rowKey(row));
    if (first.has(rowKey(row))) continue;
    first.set(rowKey(row), { ...row, values: existed ? cells.slice(0, table.columns.length) : undefined });
    if (first.size > CHANGED_ROWS_MAX) throw TOO_MANY_CHANGES;
  }
  return [...Map.groupBy(first.values(), ({ table }) => table)].flatMap(([table, rows]) => {
    const present = exact(db, `SELECT ${columnList(table.columns)} ${matching(table)}`);
    return rows.flatMap(({ identity, values: before }): RowDifference[] => {
      const row = { table, identity, before, after: present.get(...identity) as Values | undefined };
      if (row.after && deleted.has(rowKey(row)) && hasIdAsKey(table, before)) return [{ ...row, isReused: true }];
      return isDeepStrictEqual(before, row.after) ? [] : [row];
    });
  });
}

/** These tables have no log, so they are read whole. */
export const shadowRowsOf = (db: DatabaseSync, tables: Iterable<SqliteTable>): Map<string, RowVersion> =>
  allRowsOf(
    db,
    [...tables].filter(({ isShadow }) => isShadow),
  );

/** By `rowKey`. */
export function allRowsOf(db: DatabaseSync, tables: readonly SqliteTable[]): Map<string, RowVersion> {
  const rows = tables.flatMap((table) => {
    const all = exact(db, `SELECT ${columnList(table.columns)} FROM ${quoted(table.name)}`).all();
    return (all as unknown as Values[]).map((values) => ({
      table,
      identity: values.slice(0, table.identity.length),
      values,
    }));
  });
  return new Map(rows.map((row) => [rowKey(row), row]));
}

export const differencesBetween = (old: Map<string, RowVersion>, now: Map<string, RowVersion>): RowDifference[] =>
  [...new Map([...old, ...now])]
    .map(([key, { table, identity }]) => ({
      table,
      identity,
      before: old.get(key)?.values,
      after: now.get(key)?.values,
    }))
    .filter(({ before, after }) => !isDeepStrictEqual(before, after));

/** The application's triggers are off meanwhile, because the rows that they have written are among these. */
export function writeRows(db: DatabaseSync, rows: Iterable<RowVersion>): void {
  const byTable = Map.groupBy(rows, ({ table }) => table);
  const triggers = objectsOf(db, 'application').filter(({ type }) => type === 'trigger');
  for (const [table, own] of byTable) {
    const isOnTable = ({ tbl_name: name }: { tbl_name: string }): boolean =>
      name.toLowerCase() === table.name.toLowerCase();
    const theirs = triggers.filter(isOnTable);
    if (theirs.length > 0) db.exec(dropping([...theirs, ...objectsOf(db, 'orrery').filter(isOnTable)]));
    const remove = db.prepare(`DELETE ${matching(table)}`);
    for (const { identity } of own) remove.run(...identity);
    const marks = table.columns.map(() => '?').join(', ');
    const insert = db.prepare(`INSERT INTO ${quoted(table.name)} (${columnList(table.columns)}) VALUES (${marks})`);
    for (const { values } of own) if (values) insert.run(...values);
    for (const sql of theirs.length > 0 ? [...theirs.map((one) => one.sql), triggersOf(table)] : []) db.exec(sql);
  }
}

function cellOf(value: SQLOutputValue | undefined): Cell {
  if (typeof value === 'bigint') return numberCell(String(value));
  if (typeof value === 'string') return textCell(value);
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
  return value ? bytesCell(Buffer.from(value)) : null;
}

/** A `REPLACE` gives a row another row id, so rows are paired by their keys. */
export function changesOf(differences: readonly RowDifference[]): TableChange[] {
  const gone = differences.flatMap((one) => (one.isReused ? { ...one, after: undefined } : []));
  return [...paired(gone), ...paired(differences.map((one) => (one.isReused ? { ...one, before: undefined } : one)))];
}

function paired(differences: readonly RowDifference[]): TableChange[] {
  const rows = differences.flatMap(({ table: { name, key, columns }, before, after }) =>
    [before, after].flatMap((values, isAfter) => {
      const cells = columns.flatMap((column, index) =>
        column === ROW_ID ? [] : [[column, cellOf(values?.[index])] as const],
      );
      return values ? { table: name, key, row: Object.fromEntries(cells), count: isAfter ? 1 : -1 } : [];
    }),
  );
  const equal = Map.groupBy(rows, ({ table, row }) => JSON.stringify([table, row]));
  return pairRows(
    [...equal.values()].flatMap((same) => {
      const count = same.reduce((sum, one) => sum + one.count, 0);
      return same[0] && count !== 0 ? { ...same[0], count } : [];
    }),
  );
}

export function lastRowsOf(db: DatabaseSync, table: SqliteTable): TableChange[] {
  const order = table.identity.map((name) => `${columnList([name])} DESC`).join(', ');
  const sql = `SELECT ${columnList(table.columns)} FROM ${quoted(table.name)} ORDER BY ${order} LIMIT ${LISTED_ROWS_MAX}`;
  const rows = exact(db, sql).all() as unknown as Values[];
  return changesOf(rows.map((after) => ({ table, identity: [], before: undefined, after })));
}
