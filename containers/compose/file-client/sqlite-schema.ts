/** The tables of a SQLite database, and the triggers with which it logs their changes and fails a chosen statement. */
import type { DatabaseSync } from 'node:sqlite';
import { TRACKING_NAMESPACE } from '../../shared/protocol/store-changes.ts';

export const [LOG, STEPS, FAULT] = ['log', 'steps', 'fault'].map((name) => `${TRACKING_NAMESPACE}_${name}`) as [
  string,
  string,
  string,
];
/** Takes several seconds. */
const STALL =
  '(WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100000000) SELECT count(*) FROM n)';

export type SqliteTable = {
  name: string;
  /** The row id, or else the primary key. */
  identity: string[];
  /** Begins with `identity`. Generated columns are left out. */
  columns: string[];
  key: string[];
  /** For each unique index on plain columns, their names and collations. */
  unique: { name: string; coll: string }[][];
  references: Record<string, string>;
  /** A virtual table keeps its data there, in a form that depends on how it was written. It is restored, but not compared.
   * SQLite may refuse to open a database that has a trigger on it. */
  isShadow: boolean;
};

/** The log's `existed` of a row that a statement has deleted. It is otherwise 0 or 1. */
export const DELETED = 2;
export const ROW_ID = '_rowid_';
export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;
const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;
export const columnList = (names: readonly string[], prefix = ''): string =>
  names.map((name) => prefix + (name === ROW_ID ? name : quoted(name))).join(', ');

const select = <Row>(db: DatabaseSync, sql: string, ...values: string[]): Row[] =>
  db.prepare(sql).all(...values) as Row[];

export function tablesOf(db: DatabaseSync): SqliteTable[] {
  const listed = select<{ name: string; type: string; wr: number }>(
    db,
    `SELECT name, type, wr FROM pragma_table_list WHERE schema = 'main' AND type IN ('table', 'shadow') ORDER BY name`,
  );
  return listed
    .filter(({ name }) => !name.startsWith('sqlite_') && !name.startsWith(TRACKING_NAMESPACE))
    .map(({ name, type, wr: lacksRowId }) => {
      const all = select<{ name: string; pk: number }>(
        db,
        'SELECT * FROM pragma_table_xinfo(?) WHERE NOT hidden',
        name,
      );
      const key = all.filter(({ pk }) => pk > 0).map((column) => column.name);
      const identity = lacksRowId ? key : [ROW_ID];
      const unique = select<{ name: string }>(
        db,
        'SELECT * FROM pragma_index_list(?) WHERE "unique" AND NOT partial',
        name,
      )
        .map((index) =>
          select<SqliteTable['unique'][0][0]>(db, 'SELECT * FROM pragma_index_xinfo(?) WHERE key', index.name),
        )
        .filter((parts) => parts.every((part) => part.name !== null));
      const foreign = select<{ from: string; table: string }>(
        db,
        'SELECT "from", "table" FROM pragma_foreign_key_list(?) GROUP BY id HAVING count(*) = 1',
        name,
      );
      return {
        name,
        identity,
        columns: [...new Set([...identity, ...all.map((column) => column.name)])],
        key,
        unique: lacksRowId ? unique : [[{ name: ROW_ID, coll: 'BINARY' }], ...unique],
        references: Object.fromEntries(foreign.map(({ from, table }) => [from, table])),
        isShadow: type === 'shadow',
      };
    });
}

/**
 * The log has each row as it was before a change, or its identity if it did not exist. A `REPLACE` deletes rows without their
 * triggers, so the rows in its way are logged too. The failure is no `RAISE`, which applications take for a duplicate.
 */
export function triggersOf({ name, identity, columns, unique }: SqliteTable): string {
  const into = (existed: number, count: number): string =>
    `INSERT INTO ${LOG} (name, existed, ${Array.from({ length: count }, (_, index) => `c${index}`).join(', ')})
     SELECT ${literal(name)}, ${existed},`;
  const conflicts = unique.map((parts) =>
    parts
      .map((part) => `${columnList([part.name])} = ${columnList([part.name], 'NEW.')} COLLATE ${quoted(part.coll)}`)
      .join(' AND '),
  );
  const old = (existed: number): string => `${into(existed, columns.length)} ${columnList(columns, 'OLD.')};`;
  const replaced = `${into(1, columns.length)} ${columnList(columns)} FROM ${quoted(name)} WHERE (${conflicts.join(') OR (')});`;
  const added = `${into(0, identity.length)} ${columnList(identity, 'NEW.')};`;
  const step = (verb: string): string => {
    const command = literal(`${verb} ${name}`);
    return `SELECT CASE WHEN stalls THEN ${STALL} WHEN abs(stalls - 9223372036854775807 - 1) THEN RAISE(ABORT, '') END
         FROM ${FAULT} WHERE command = ${command} AND nth = (SELECT count(*) FROM ${STEPS} WHERE command = ${command});
         INSERT INTO ${STEPS} (command, day) VALUES (${command}, julianday('now'));`;
  };
  return Object.entries({
    'BEFORE INSERT': step('INSERT') + replaced,
    'AFTER INSERT': added,
    'BEFORE UPDATE': step('UPDATE') + old(1) + replaced + added,
    'BEFORE DELETE': step('DELETE') + old(DELETED),
  })
    .map(([event, body]) => {
      const trigger = quoted(`${TRACKING_NAMESPACE} ${event} ${name}`);
      return `CREATE TRIGGER ${trigger} ${event} ON ${quoted(name)} BEGIN ${body} END;`;
    })
    .join('\n');
}

export type SchemaObject = { type: string; name: string; tbl_name: string; sql: string };

/** Orrery's own, or the application's, in the order of their creation. */
export const objectsOf = (db: DatabaseSync, whose: 'orrery' | 'application'): SchemaObject[] =>
  select<SchemaObject>(db, 'SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE sql IS NOT NULL').filter(
    ({ name }) => name.startsWith(TRACKING_NAMESPACE) === (whose === 'orrery'),
  );

export const dropping = (objects: readonly SchemaObject[]): string =>
  objects.map(({ type, name }) => `DROP ${type} IF EXISTS ${quoted(name)};`).join('');

/**
 * Replaces whatever an earlier tracker has left. SQLite fires the newest trigger first, so a new row is logged before the
 * application's own trigger can change it. A suite that empties every table must not empty the log.
 */
export function installation(db: DatabaseSync, tables: readonly SqliteTable[]): string {
  const width = Math.max(1, ...tables.map(({ columns }) => columns.length));
  return `${dropping(objectsOf(db, 'orrery'))}
    CREATE TABLE ${LOG} (name, existed, ${Array.from({ length: width }, (_, index) => `c${index}`).join(', ')});
    CREATE TABLE ${STEPS} (command, day);
    CREATE TABLE ${FAULT} (command, nth, stalls);
    CREATE TRIGGER ${LOG}_guard BEFORE DELETE ON ${LOG}
      WHEN NOT EXISTS (SELECT 1 FROM ${FAULT} WHERE command IS NULL) BEGIN SELECT RAISE(IGNORE); END;
    ${tables.flatMap((table) => (table.isShadow ? [] : triggersOf(table))).join('\n')}`;
}

export const CLEARING = `INSERT INTO ${FAULT} DEFAULT VALUES; DELETE FROM ${LOG}; DELETE FROM ${STEPS}; DELETE FROM ${FAULT};`;
