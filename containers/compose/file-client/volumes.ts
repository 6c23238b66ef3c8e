/** Tracks the files of a copy's volumes as one store, and each SQLite file among them as a store of its own. */
import { messageOf } from '../../shared/protocol/errors.ts';
import { FILES, type FileListing, type FileRoot, type FileStep } from '../../shared/protocol/file-client.ts';
import type { Row, RowChange } from '../../shared/protocol/store-changes.ts';
import { Contents } from './contents.ts';
import { isDatabase, parentOf, statOf, type Entry } from './entries.ts';
import { FileTracker } from './file-tracker.ts';
import { bytesOf, type Kernel } from './kernel.ts';
import { Mirror } from './mirror.ts';
import { SqliteTracker } from './sqlite-tracker.ts';
import { UntrackedDatabases } from './untracked-databases.ts';

/** Any other name of a folder may be an id, a date, or the beginning of a digest. */
const WORD = /^(?![a-f]+$)[a-z_.-]{3,}$/i;
const TABLE_DEPTH_MAX = 3;

const textOf = (path: string): string => bytesOf(path).toString();

export class Volumes {
  readonly #roots: readonly FileRoot[];
  readonly #scratch: string;
  readonly #files: FileTracker;
  /** By path. */
  readonly #databases = new Map<string, { store: string; tracker: SqliteTracker }>();
  readonly #untracked = new UntrackedDatabases();
  readonly #mirror: Mirror;

  constructor(roots: readonly FileRoot[], kernel: Kernel, scratch: string) {
    this.#roots = roots.map((root) => ({ ...root, folder: Buffer.from(root.folder).toString('latin1') }));
    this.#scratch = scratch;
    const connections = {
      has: (path: string) => this.#databases.get(path)?.tracker.isConnected === true,
      close: (path: string) => this.#databases.get(path)?.tracker.close(),
    };
    const folders = this.#roots.flatMap(({ folder, searchedExcept }) => (searchedExcept ? [] : folder));
    // Its journal lies beside it, in the container.
    for (const path of folders.filter((one) => statOf(one)?.isFile() && isDatabase(one)))
      this.#untracked.add(path, 'it is mounted as a single file; mount its folder');
    this.#files = new FileTracker(
      folders.filter((one) => statOf(one)?.isDirectory()),
      {
        kernel,
        contents: new Contents(scratch),
        connections,
      },
    );
    this.#mirror = new Mirror(this.#roots, this.#files, kernel);
  }

  database(store: string): SqliteTracker {
    const found = this.#present.find((one) => one.store === store);
    if (found === undefined) throw new Error(`${store} does not exist in this state`);
    return found.tracker;
  }

  async save(state: number): Promise<FileListing> {
    this.#mirror.catchUp();
    this.#files.save(state);
    for (const { tracker } of this.#present) await tracker.save(state);
    const added: Pick<FileListing, 'tables'> = { tables: [] };
    for (const path of this.#files.databases) added.tables.push(...(await this.#adopt(path, state)));
    for (const { folder, searchedExcept } of this.#roots)
      if (searchedExcept) this.#untracked.search(folder, (path) => this.#shown(path) === searchedExcept);
    return {
      ...added,
      databases: [...this.#databases.values()].map(({ store }) => store),
      untracked: [...this.#untracked.known].map(([path, { cause }]) => ({ service: this.#shown(path), cause })),
      unmanaged: [...this.#files.unmanaged].map((path) => this.#shown(path)),
    };
  }

  async restore(state: number): Promise<void> {
    this.#files.restore(state);
    for (const { tracker } of this.#present) await tracker.restore(state);
  }

  changes(): RowChange[] {
    this.#mirror.catchUp();
    const files = this.#files.changes().map(({ path, before, after }) => {
      const rowOf = (entry: Entry | undefined): Row | null =>
        entry && entry.kind !== 'folder' ? { path: this.#shown(path), content: textOf(entry.content) } : null;
      return { store: FILES, table: this.#tableOf(path), key: ['path'], before: rowOf(before), after: rowOf(after) };
    });
    return [
      ...this.#present.flatMap(({ store, tracker }) => tracker.changes().map((one) => ({ store, ...one }))),
      ...files,
    ];
  }

  steps(): FileStep[] {
    const offsetMs = Number(process.hrtime.bigint()) / 1e6 - Date.now();
    const writes = [...this.#files.takeEvents()]
      .filter(([path]) => !this.#databases.has(path))
      .map(([path, atMs]) => ({ store: FILES, path, command: `WRITE ${this.#tableOf(path)}`, atMs }))
      .toSorted((a, b) => a.atMs - b.atMs);
    return [
      ...this.#present.flatMap(({ tracker, ...place }) =>
        tracker.takeStatements().map((one) => ({ ...place, ...one })),
      ),
      ...this.#untracked.takeWrites().map((write) => ({ ...write, store: this.#shown(write.path), command: 'WRITE' })),
      ...new Map(writes.map((one) => [one.command, one])).values(),
    ]
      .map(({ path, atMs, ...step }) => ({ ...step, root: this.#rootOf(path), atMs: atMs + offsetMs }))
      .toSorted((a, b) => a.atMs - b.atMs);
  }

  settle(): void {
    this.#mirror.settle();
    this.#files.adopt();
  }

  close(): void {
    for (const one of [this.#mirror, this.#files, ...this.#present.map(({ tracker }) => tracker)]) one.close();
  }

  get #present(): { path: string; store: string; tracker: SqliteTracker }[] {
    return [...this.#databases].flatMap(([path, database]) => (statOf(path) ? { path, ...database } : []));
  }

  /** Returns the tables of a database that is new. */
  async #adopt(path: string, state: number): Promise<FileListing['tables']> {
    if (this.#databases.has(path) || this.#untracked.known.has(path)) return [];
    const name = textOf(path.slice(path.lastIndexOf('/') + 1));
    const isTaken = !name.includes('.') || [...this.#databases.values()].some((one) => one.store === name);
    const [store, tracker] = [isTaken ? this.#shown(path) : name, new SqliteTracker(textOf(path), this.#scratch)];
    try {
      await tracker.save(state);
      this.#databases.set(path, { store, tracker });
      return tracker.tables().map((table) => ({ store, ...table }));
    } catch (error) {
      tracker.close();
      this.#untracked.add(path, messageOf(error));
      return [];
    }
  }

  #rootOf(path: string): number {
    return this.#roots.findIndex(({ folder }) => `${path}/`.startsWith(`${folder}/`));
  }

  /** The path as the services know it. */
  #shown(path: string): string {
    const { folder = '', target = '' } = this.#roots[this.#rootOf(path)] ?? {};
    return target + textOf(path.slice(folder.length));
  }

  /** The files of one folder are one table, also if they are spread over folders with generated names. */
  #tableOf(path: string): string {
    const { folder = '', target = '' } = this.#roots[this.#rootOf(path)] ?? {};
    const names = parentOf(path)
      .slice(folder.length)
      .split('/')
      .slice(1, TABLE_DEPTH_MAX + 1);
    const generated = names.findIndex((name) => !WORD.test(name));
    return [target, ...(generated < 0 ? names : names.slice(0, generated))].join('/').replaceAll(' ', '_');
  }
}
