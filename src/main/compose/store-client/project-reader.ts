/** Reads a project's stores for the audit. */
import type { Login, StoreResult } from '#protocol/store-client.ts';
import type { ServerScope } from '#protocol/store-reading.ts';
import type { Place, Reading, ReadingScope } from '#core/compose/resilience/recording/reading.ts';
import type { ReadableProject } from './readable-servers.ts';
import { StoreDirectory, type Store } from './store-directory.ts';

function scopeOf({ name, kind }: Store, scope: ReadingScope): ServerScope | null {
  if (scope === 'all') return scope;
  const isHere = (place: Place) => place.store === name && place.kind === kind;
  const marks = scope.marks.filter(isHere).map((place) => place.name);
  const numbers = scope.numbers.filter(isHere).map((number) => ({ name: number.name, field: number.field }));
  return marks.length + numbers.length === 0 ? null : { ...scope, marks, numbers };
}

export class ProjectReader {
  readonly #directory: StoreDirectory;

  constructor(project: ReadableProject, given: Login) {
    this.#directory = new StoreDirectory(project, given);
  }

  async read(prefix: string, scope: ReadingScope): Promise<Reading> {
    const places = scope === 'all' ? [] : [...scope.marks, ...scope.numbers].filter(({ kind }) => kind !== 'request');
    const isUnknown = ({ store, kind }: Place) =>
      !this.#directory.stores.some((known) => known.name === store && known.kind === kind);
    if (scope === 'all' || places.some(isUnknown)) await this.#directory.search();
    const missing =
      scope === 'all' ? this.#directory.problems.keys() : places.filter(isUnknown).map(({ store }) => store);
    const reading: Reading = { stores: [], marks: [], numbers: [], unread: [] };
    for (const store of new Set(missing))
      reading.unread.push({
        store,
        name: null,
        cause: this.#directory.problems.get(store) ?? 'no running store of this name was found',
      });
    const results = this.#directory.stores.map(async (store) => {
      const own = scopeOf(store, scope);
      return own === null ? [] : [{ ...store, result: await this.#readStore(store, prefix, own) }];
    });
    for (const { name: store, kind, result } of (await Promise.all(results)).flat()) {
      if (result.status !== 'read') {
        reading.unread.push({ store, name: null, cause: result.cause });
        continue;
      }
      reading.stores.push(store);
      reading.marks = reading.marks.concat(result.marks.map((entry) => ({ store, kind, ...entry })));
      reading.numbers = reading.numbers.concat(result.numbers.map((entry) => ({ store, kind, ...entry })));
      reading.unread = reading.unread.concat(result.unread.map((entry) => ({ store, ...entry })));
    }
    // One container may run two systems, of which only one was read.
    const isRead = (store: string) => !reading.unread.some((entry) => entry.store === store && entry.name === null);
    return { ...reading, stores: [...new Set(reading.stores)].filter(isRead) };
  }

  close(): Promise<void> {
    return this.#directory.close();
  }

  #readStore(store: Store, prefix: string, scope: ServerScope): Promise<StoreResult<'read'>> {
    const { name, home, primary } = store;
    return this.#directory.onPrimary(store, (client, server) =>
      client.call('read', { system: primary.server.system, store: name, server, home, prefix, scope }),
    );
  }
}
