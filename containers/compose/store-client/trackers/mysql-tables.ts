/** Describes the tables of a MySQL or MariaDB server, and writes the SQL that reads and writes their rows without loss. */
import { escape } from 'mysql2';
import type { Cell, Row } from '../../../shared/protocol/store-changes.ts';
import { isTrackingName } from '../readers/table-names.ts';
import { bytesCell, numberCell, textCell } from './cells.ts';

/** A value's bytes in hexadecimal. Text is in UTF-8, and numbers and times are text. */
export type Hex = string | null;
/** Returns the rows of the last statement, with every value as text. */
export type Query = <Values extends (string | null)[] = string[]>(sql: string) => Promise<Values[]>;

export type Column = { name: string; type: string; isGenerated: boolean; isFlag: boolean };
/** An index's columns, each with the length of its prefix. */
type Index = { columns: Column[]; definition: string };
/** A foreign key that changes the child's rows when the parent's change. */
export type Cascade = { child: Table; columns: Column[]; referenced: Column[] };

export type Table = {
  database: string;
  name: string;
  from: string;
  /** Changes with its name and columns. */
  layout: string;
  columns: Column[];
  /** The columns of its best index, by which rows are found. */
  locator: Column[];
  /** The locator's names, if it identifies a row. */
  key: string[];
  indexes: string[];
  isTransactional: boolean;
  isPartitioned: boolean;
  cascades: Cascade[];
  /** By column, the table to which a foreign key of that column alone refers. */
  parents: Map<string, Table>;
};

export const quote = (...names: string[]): string => names.map((name) => `\`${name.replaceAll('`', '``')}\``).join('.');

export const errorNumberOf = (error: unknown): number => (error as { errno?: number } | null)?.errno ?? 0;

const LEFT_OUT = '@orrery_left_out';

/** The condition that a column of `information_schema` names none of the server's own databases, and none that is left out. */
export const isApplications = (column: string): string =>
  `${column} NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys')
    AND FIND_IN_SET(CAST(HEX(${column}) AS BINARY), CAST(COALESCE(${LEFT_OUT}, '') AS BINARY)) = 0`;

/** Hides these databases from the session's later queries. */
export const leaveOut = (databases: readonly string[]): string =>
  `SET ${LEFT_OUT} = '${databases.map((name) => Buffer.from(name).toString('hex').toUpperCase()).join()}'`;

const NUMBER = /^((tiny|small|medium|big)?int|decimal|float|double|bit|year)$/;
const BINARY = /binary|blob|geom|point|linestring|polygon|vector/;

/** `row` is `NEW.` or `OLD.` in a trigger, which runs in the application's time zone. */
export function hexOf({ name, type }: Column, row = ''): string {
  const column = row + quote(name);
  if (BINARY.test(type)) return `HEX(CAST(${column} AS BINARY))`;
  // A float's own text has only six digits.
  const exact = type === 'float' ? `${column} + 0e0` : type === 'bit' ? `${column} + 0` : column;
  const isLocal = type === 'timestamp' && row !== '';
  return `HEX(CONVERT(${isLocal ? `CONVERT_TZ(${column}, @@session.time_zone, '+00:00')` : exact} USING utf8mb4))`;
}

/** All values as one text, in which `N` stands for null. */
export const packed = (hexes: readonly string[]): string =>
  `CONCAT_WS(',', ${hexes.map((hex) => `IFNULL(${hex}, 'N')`).join(', ')})`;
export const unpack = (text: string): Hex[] => text.split(',').map((hex) => (hex === 'N' ? null : hex));
export const packedColumns = (columns: readonly Column[], row = ''): string =>
  packed(columns.map((column) => hexOf(column, row)));

export function literalOf({ type }: Column, hex: Hex | undefined): string {
  if (hex === null || hex === undefined) return 'NULL';
  if (NUMBER.test(type)) return Buffer.from(hex, 'hex').toString();
  return `${BINARY.test(type) ? '_binary' : '_utf8mb4'} X'${hex}'`;
}

/** The condition that the columns have one of these packed values. */
export function matching(columns: readonly Column[], values: readonly string[]): string {
  const equals = (value: string) => {
    const hexes = unpack(value);
    return columns.map((column, index) => `${quote(column.name)} <=> ${literalOf(column, hexes[index])}`).join(' AND ');
  };
  return columns.length === 0 ? 'TRUE' : `(${values.map(equals).join(' OR ') || 'FALSE'})`;
}

/** The packed values of some columns of a packed row. */
export function partOf({ columns }: Table, image: string, part: readonly Column[]): string {
  const hexes = image.split(',');
  return part.map((column) => hexes[columns.indexOf(column)]).join();
}

function cellOf({ type, isFlag }: Column, hex: Hex | undefined): Cell {
  if (hex === null || hex === undefined) return null;
  const bytes = Buffer.from(hex, 'hex');
  if (isFlag && /^[01]$/.test(bytes.toString())) return bytes.toString() === '1';
  if (NUMBER.test(type)) return numberCell(bytes.toString());
  return BINARY.test(type) ? bytesCell(bytes) : textCell(bytes.toString());
}

/** The cell of a short binary value, such as a UUID, is a literal already. */
export const cellLiteral = ({ type }: Column, cell: Cell | undefined): string =>
  BINARY.test(type) && typeof cell === 'string' && /^0x[\da-f]+$/.test(cell) ? cell : escape(cell);

export function rowOf({ columns }: Table, image: string): Row {
  const hexes = unpack(image);
  return Object.fromEntries(columns.map((column, index) => [column.name, cellOf(column, hexes[index])]));
}

/** The rows of a view of `information_schema`, by quoted table. Separate queries are far quicker than a join here. */
async function byTable(query: Query, view: string, columns: string, rest: string): Promise<Map<string, string[][]>> {
  const schema = view === 'referential_constraints' ? 'constraint_schema' : 'table_schema';
  const rows = await query(
    `SELECT ${schema}, table_name, ${columns} FROM information_schema.${view} WHERE ${isApplications(schema)} ${rest}`,
  );
  const groups = Map.groupBy(rows, ([database = '', table = '']) => quote(database, table));
  return new Map([...groups].map(([from, group]) => [from, group.map((row) => row.slice(2))]));
}

const named = (columns: readonly Column[], names: readonly (string | null | undefined)[]): Column[] =>
  names.flatMap((name) => columns.find((column) => column.name.toLowerCase() === name?.toLowerCase()) ?? []);

/** The best comes first. `rows` have the index's name, whether it is unique, and a column with its prefix and nullability. */
function indexesOf(columns: Column[], rows: string[][]): (Index & { isKey: boolean })[] {
  const indexes = [...Map.groupBy(rows, ([name]) => name)].flatMap(([name, parts]) => {
    const own = named(
      columns,
      parts.map(([, , column]) => column),
    );
    const isKey = parts.every(([, isRepeatable, , , isNullable]) => isRepeatable === '0' && isNullable !== 'YES');
    const definition = parts
      .map(([, , column, length]) => quote(column ?? '') + (length ? `(${length})` : ''))
      .join(', ');
    // An index may have an expression in place of a column.
    return own.length < parts.length
      ? []
      : { columns: own, definition, isKey, rank: name === 'PRIMARY' ? 0 : isKey ? 1 : 2 };
  });
  return indexes.toSorted((a, b) => a.rank - b.rank);
}

/** By quoted table, a row for each column of its foreign keys. */
type ForeignKeys = Map<string, string[][]>;

const readForeignKeys = (query: Query): Promise<ForeignKeys> =>
  byTable(
    query,
    'key_column_usage',
    'constraint_name, column_name, referenced_table_schema, referenced_table_name, referenced_column_name',
    'AND referenced_table_name IS NOT NULL ORDER BY ordinal_position',
  );

function addParents(tables: Map<string, Table>, references: ForeignKeys): void {
  for (const child of tables.values())
    for (const [only = [], ...more] of Map.groupBy(references.get(child.from) ?? [], ([name]) => name).values()) {
      const [, column = '', database = '', name = ''] = only;
      const parent = tables.get(quote(database, name));
      if (parent !== undefined && more.length === 0) child.parents.set(column, parent);
    }
}

/** A child's shadow also gets the index by which its rows are found from the parent. */
async function addCascades(
  query: Query,
  tables: Map<string, Table>,
  indexes: Map<Table, Index[]>,
  references: ForeignKeys,
): Promise<void> {
  const rules = await byTable(
    query,
    'referential_constraints',
    'constraint_name',
    `AND CONCAT(delete_rule, update_rule) REGEXP 'CASCADE|SET'`,
  );
  for (const child of tables.values())
    for (const [constraint] of rules.get(child.from) ?? []) {
      const parts = (references.get(child.from) ?? []).filter(([name]) => name === constraint);
      const parent = tables.get(quote(parts[0]?.[2] ?? '', parts[0]?.[3] ?? ''));
      const columns = named(
        child.columns,
        parts.map(([, column]) => column),
      );
      parent?.cascades.push({
        child,
        columns,
        referenced: named(
          parent.columns,
          parts.map((part) => part[4]),
        ),
      });
      const index = indexes
        .get(child)
        ?.find((candidate) => columns.every((column, at) => candidate.columns[at] === column));
      if (index !== undefined && !child.indexes.includes(index.definition)) child.indexes.push(index.definition);
    }
}

export async function readTables(query: Query): Promise<Table[]> {
  const listed = await byTable(
    query,
    'tables',
    'table_schema, table_name, engine, create_options',
    `AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED')`,
  );
  const allColumns = await byTable(
    query,
    'columns',
    'column_name, data_type, column_type, extra',
    'ORDER BY ordinal_position',
  );
  const allIndexes = await byTable(
    query,
    'statistics',
    'index_name, non_unique, column_name, sub_part, nullable',
    `AND index_type IN ('BTREE', 'HASH') ORDER BY seq_in_index`,
  );
  const tables = new Map<string, Table>();
  const indexes = new Map<Table, Index[]>();
  for (const [from, [[database = '', name = '', engine, options] = []]] of listed) {
    if (isTrackingName(name)) continue;
    const described = allColumns.get(from) ?? [];
    // Hibernate's substitute for a sequence. It advances outside the request's transaction, and reserves ranges of ids.
    if (described.map(([column]) => column).join() === 'next_val') continue;
    const columns = described.map(([column = '', type = '', fullType = '', extra = '']) => ({
      name: column,
      type,
      isGenerated: /(VIRTUAL|STORED) GENERATED/.test(extra),
      isFlag: /^(?:tinyint|bit)\(1\)/.test(fullType),
    }));
    const own = indexesOf(columns, allIndexes.get(from) ?? []);
    const locator = own[0]?.columns ?? [];
    const table: Table = {
      database,
      name,
      from,
      layout: JSON.stringify([from, described, locator]),
      columns,
      locator,
      key: own[0]?.isKey ? locator.map((column) => column.name) : [],
      indexes: own.slice(0, 1).map(({ definition }) => definition),
      isTransactional: engine === 'InnoDB',
      isPartitioned: options?.includes('partitioned') === true,
      cascades: [],
      parents: new Map(),
    };
    tables.set(from, table);
    indexes.set(table, own);
  }
  const references = await readForeignKeys(query);
  addParents(tables, references);
  await addCascades(query, tables, indexes, references);
  return [...tables.values()];
}
