/** Reads a store that consists of databases with tables or collections. Each system supplies a `Catalog`. */
import { fieldOfChecksum } from '../../../shared/protocol/number-fields.ts';
import { fieldOfState, isStateName, NULL, STATES, stateOfField } from '../../../shared/protocol/row-state.ts';
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import type { FoundMarks, ReadRequest, ServerReading, ServerScope } from '../../../shared/protocol/store-reading.ts';
import { LargePlaces } from './large-places.ts';
import { stateLabelOf } from './marked-rows.ts';
import { MarkSearch } from './marks.ts';
import {
  explain,
  isExact,
  OUT_OF_TIME,
  PARTLY_FORBIDDEN,
  STORE_BUDGET_MS,
  TOO_SLOW,
  Unreadable,
  type StoreReader,
} from './reader.ts';
import { isTrackingName, nameOf, quote, type TablePath } from './table-names.ts';

const GIB = 1024 ** 3;
/** A search of the whole store skips larger tables. A table that is requested by name has only the timeout. */
const TABLE_BYTES_MAX = GIB;
const TOO_LARGE = new Unreadable('place', `it is larger than ${TABLE_BYTES_MAX / GIB} GiB`);

/** The tables whose search has timed out, by store and name. Trying them again would delay every search of the store. */
const tooSlow = new Set<string>();

/** A smaller table is always read in full. */
const LARGE_TABLE_ROWS = 50_000;

/** For each large table: its highest key at the run's first search. */
const largeTables = new LargePlaces<RowKey>();

/** A primary key that usually grows with each insert. Only the system that returned it can interpret it. */
type RowKey = object | bigint | number;

/** What to read of a table. A null field is the number of rows. `after` limits the search to higher keys. */
export type Wanted = {
  prefix: string;
  search: MarkSearch | null;
  fields: 'all' | (string | null)[];
  after?: RowKey | undefined;
};

export type TableContent = FoundMarks & { numbers: Map<string | null, number> };

export type Table = TablePath & {
  bytes: number;
  /** Null if the table has been dropped. */
  read(wanted: Wanted): Promise<TableContent | null>;
  /** The highest key; null if the keys are not of a kind that grows. */
  lastKey?(): Promise<RowKey | null>;
};

export type Catalog = Required<Pick<StoreReader, 'databases' | 'translate'>> & {
  /** The schema that names leave out; null if the system has no schemas. */
  defaultSchema: string | null;
  /** `isComplete` is false if the server may hide further tables from the login. */
  tables(server: StoreServer, database: string): Promise<{ tables: Table[]; isComplete: boolean }>;
  /** Null if there is no such table. */
  table(server: StoreServer, path: TablePath): Promise<Table | null>;
};

/** The inverse of `nameOf`. */
function pathOf(name: string, home: string | null, { defaultSchema }: Catalog): TablePath | null {
  const parts = [...name.matchAll(/"((?:[^"]|"")*)"|[^.]+/g)].map(
    ([bare, quoted]) => quoted?.replaceAll('""', '"') ?? bare,
  );
  const table = parts.pop();
  const schema = defaultSchema === null ? null : (parts.pop() ?? defaultSchema);
  const database = parts.pop() ?? home;
  return table === undefined || database === null ? null : { database, schema, table };
}

class TableReading {
  readonly result: ServerReading = { marks: [], numbers: [], unread: [] };
  readonly #catalog: Catalog;
  readonly #request: ReadRequest;
  readonly #search: MarkSearch;
  readonly #endsAtMs = Date.now() + STORE_BUDGET_MS;

  constructor(catalog: Catalog, request: ReadRequest) {
    this.#catalog = catalog;
    this.#request = request;
    this.#search = new MarkSearch(request.prefix);
  }

  async readAll(): Promise<void> {
    const { server, home, prefix } = this.#request;
    const tables: Table[] = [];
    for (const database of await this.#catalog.databases(server))
      await this.#attempt(`${quote(database)}.*`, async () => {
        const listing = await this.#catalog.tables(server, database);
        tables.push(...listing.tables.filter(({ schema, table }) => ![schema, table].some(isTrackingName)));
        if (!listing.isComplete) throw PARTLY_FORBIDDEN;
      });
    // Smallest first, so that as few tables as possible are left when the time is used up.
    for (const table of tables.toSorted((a, b) => a.bytes - b.bytes)) {
      const name = nameOf(table, home, this.#catalog);
      await this.#attempt(name, async () => {
        if (table.bytes > TABLE_BYTES_MAX) throw TOO_LARGE;
        const key = this.#keyOf(name);
        if (tooSlow.has(key)) throw TOO_SLOW;
        const content = await this.#read(name, table, { prefix, search: this.#search, fields: 'all' }).catch(
          (error: unknown) => {
            if (explain(this.#catalog, error) === TOO_SLOW) tooSlow.add(key);
            throw error;
          },
        );
        if (content === null) return;
        const { numbers, ...found } = content;
        const { serials, expires } = found;
        if ((numbers.get(null) ?? 0) >= LARGE_TABLE_ROWS) {
          const lastKey = (await table.lastKey?.()) ?? null;
          if (lastKey !== null) largeTables.add(key, lastKey, serials);
        }
        if (serials.length > 0) this.result.marks.push({ name, ...found });
        for (const [field, value] of expires ? [] : numbers)
          if (isExact(value)) this.result.numbers.push({ name, field, value });
      });
    }
  }

  async readSome(scope: Exclude<ServerScope, 'all'>): Promise<void> {
    const { server, home, prefix } = this.#request;
    for (const name of new Set([...scope.marks, ...scope.numbers.map((number) => number.name)]))
      await this.#attempt(name, async () => {
        const search = scope.marks.includes(name) ? this.#search : null;
        const fields = scope.numbers.filter((number) => number.name === name).map(({ field }) => field);
        const path = pathOf(name, home, this.#catalog);
        const table = path && (await this.#catalog.table(server, path));
        const content =
          table && (await this.#read(name, table, { prefix, search, fields }, scope.isInterim && fields.length === 0));
        const { numbers, ...found } = content ?? { numbers: null, serials: [], expires: false };
        const states = [...(numbers?.keys() ?? [])].filter((field) => stateOfField(field) !== null);
        const values = [...fields, ...states].map((field) => ({ name, field, value: numbers?.get(field) ?? 0 }));
        if (values.some(({ value }) => !Number.isFinite(value))) throw new Unreadable('place', 'a sum is not finite');
        if (search !== null) this.result.marks.push({ name, ...found });
        this.result.numbers.push(...values);
      });
  }

  #read(name: string, table: Table, wanted: Wanted, isInterim = false): Promise<TableContent | null> {
    if (wanted.search === null) return table.read(wanted);
    return largeTables.search(this.#keyOf(name), isInterim, (after) => table.read({ ...wanted, after }));
  }

  #keyOf(name: string): string {
    const { system, store, prefix } = this.#request;
    return JSON.stringify([system, store, prefix, name]);
  }

  /** Records a problem of this place, and rejects with a problem of the whole server. */
  async #attempt(name: string, read: () => Promise<void>): Promise<void> {
    try {
      if (Date.now() > this.#endsAtMs) throw OUT_OF_TIME;
      await read();
    } catch (error) {
      const problem = explain(this.#catalog, error);
      if (problem.reach !== 'place') throw problem;
      this.result.unread.push({ name, cause: problem.message });
    }
  }
}

export async function readTables(catalog: Catalog, request: ReadRequest): Promise<ServerReading> {
  const reading = new TableReading(catalog, request);
  await (request.scope === 'all' ? reading.readAll() : reading.readSome(request.scope));
  return reading.result;
}

/** By column: the expression for its exact value if it is numeric, and that for its label. */
type Expressions = Record<'values' | 'labels', ReadonlyMap<string, string>>;
/** Returns the rows for a list of expressions, and the clauses that follow `FROM`. */
type Select = (expressions: string, clauses?: string) => Promise<unknown[][]>;

/** A checksum adds the squares of the values modulo this prime. Each fits into a 32-bit integer. */
const MODULUS = 9973;
/** PostgreSQL selects at most 1,664 expressions, and a table may have 1,600 columns. */
const EXPRESSIONS_MAX = 1_664;

/** Counts and sums in one SQL statement, and counts by state in another. */
export async function sqlNumbers(
  { fields }: Wanted,
  { values, labels }: Expressions,
  select: Select,
): Promise<TableContent['numbers']> {
  const isWanted = (field: string | null): boolean => fields === 'all' || fields.includes(field);
  const sums = [...values].map(([column, value]) => [column, `sum(${value})`] as const);
  const checksums = [...values].map(
    ([column, value]) => [fieldOfChecksum(column), `sum((${value} % ${MODULUS}) * (${value} % ${MODULUS}))`] as const,
  );
  const wanted = [[null, 'count(*)'] as const, ...sums, ...checksums]
    .filter(([field]) => isWanted(field))
    .slice(0, EXPRESSIONS_MAX);
  const [row] = wanted.length === 0 ? [] : await select(wanted.map(([, expression]) => expression).join(', '));
  const numbers = wanted.map(([field], index) => [field, Number(row?.[index] ?? 0)] as const);
  return new Map([...numbers, ...(isWanted(STATES) ? await stateCounts(labels, select) : [])]);
}

/** A column with more labels than this holds data. */
const STATES_MAX = 32;

async function stateCounts(labels: Expressions['labels'], select: Select): Promise<[string, number][]> {
  const columns = [...labels.keys()];
  const column = columns.find((name) => /^(?:state|status)$/i.test(name)) ?? columns.find(isStateName);
  if (column === undefined) return [];
  const rows = await select(`${labels.get(column)}, count(*)`, `GROUP BY 1 LIMIT ${STATES_MAX + 1}`);
  if (rows.length > STATES_MAX) return [];
  const counts = new Map([[STATES, 0]]);
  for (const [value, count] of rows)
    for (const field of [STATES, fieldOfState(value === null ? NULL : stateLabelOf(column, value))])
      counts.set(field, (counts.get(field) ?? 0) + Number(count));
  return [...counts];
}
