/**
 * The tables of the tracked databases. A statement may call a table `"public"."Order"` or `ORDER`, and the rules need the name
 * that its changed rows have.
 */
import { ANY_TABLE } from '#protocol/call-gate.ts';
import type { RowChange, TrackedTable } from '#protocol/store-changes.ts';
import { placeOf } from '../../resilience/experiments/model/places.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import type { StoredRecords } from '../../workload/learned-requests.ts';

/** A write that refers to a record does so in its first rows. */
const ROWS_MAX = 50;

type Entry = TrackedTable & { hasChanged: boolean };

const plain = (name: string): string => name.replaceAll('"', '').toLowerCase();
const bareOf = (name: string): string => plain(name).split('.').at(-1) ?? '';

/** Zero if it is another table. Of several tenants' tables, the search path leads to the one that has changed. */
function likeness({ table, hasChanged }: Entry, spelled: string): number {
  const [listedName, spelledName] = [plain(table), plain(spelled)];
  if (listedName === spelledName && spelledName.includes('.')) return 8;
  if (listedName !== spelledName && !listedName.endsWith(`.${spelledName}`) && !spelledName.endsWith(`.${listedName}`))
    return 0;
  return 1 + 4 * Number(hasChanged) + Number(listedName === spelledName) + Number(table === spelled);
}

export class Catalog {
  /** By store, and by name without its schema. */
  readonly #stores = new Map<string, Map<string, Entry[]>>();

  /** A database may have no table yet. */
  constructor(databases: readonly string[] = [], tables: readonly TrackedTable[] = []) {
    for (const name of databases) this.#stores.set(name, new Map());
    for (const table of tables) this.#add(table);
  }

  /** Notes the tables in use, also those that have been created since the start. */
  addChanges(changes: readonly RowChange[]): void {
    for (const { store, table } of changes)
      if (this.#stores.has(store))
        (this.#find(store, table) ?? this.#add({ store, table, references: {} })).hasChanged = true;
  }

  /** The call's command and its other tables, by their own names. A name that is no table may be a view of any. */
  resolve(
    { to, command, role }: ExperimentCall,
    joined: readonly string[] = [],
  ): Pick<ExperimentCall, 'command' | 'joins'> {
    if (!this.#stores.has(to) || (role !== 'read' && role !== 'write')) return { command };
    // Under TLS.
    if (command === null) return { command, joins: [ANY_TABLE] };
    const [verb, spelled] = command.split(' ');
    const main = spelled === undefined ? undefined : this.#nameOf(to, spelled);
    const joins = new Set([main, ...joined.map((name) => this.#nameOf(to, name))].flatMap((name) => name ?? []));
    if (main === undefined || main === ANY_TABLE) return { command, ...(joins.size > 0 && { joins: [...joins] }) };
    joins.delete(main);
    return { command: `${verb} ${main}`, ...(joins.size > 0 && { joins: [...joins] }) };
  }

  /** The rows that these changes have added, and those to which their foreign keys refer. */
  recordsIn(changes: readonly RowChange[]): StoredRecords {
    const rows = changes.filter(({ after }) => after !== null).slice(0, ROWS_MAX);
    return {
      created: rows.flatMap(({ store, table, key: [name = ''], before, after }) =>
        before === null ? { place: placeOf({ store, table }), id: String(after?.[name]) } : [],
      ),
      referenced: rows.flatMap(({ store, table, after }) =>
        Object.entries(this.#find(store, table)?.references ?? {}).map(([column, parent]) => ({
          column,
          place: placeOf({ store, table: parent }),
          id: String(after?.[column]),
        })),
      ),
    };
  }

  #nameOf(store: string, spelled: string): string {
    const [best] = (this.#stores.get(store)?.get(bareOf(spelled)) ?? [])
      .filter((entry) => likeness(entry, spelled) > 0)
      .toSorted((a, b) => likeness(b, spelled) - likeness(a, spelled));
    return best?.table ?? ANY_TABLE;
  }

  #find(store: string, name: string): Entry | undefined {
    const alike = this.#stores.get(store)?.get(bareOf(name));
    return alike?.find(({ table }) => table === name);
  }

  #add(table: TrackedTable): Entry {
    const [entry, bare] = [{ ...table, hasChanged: false }, bareOf(table.table)];
    const tables = this.#stores.get(table.store);
    tables?.set(bare, [...(tables.get(bare) ?? []), entry]);
    return entry;
  }
}
