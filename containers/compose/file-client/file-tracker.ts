/** Saves, restores and compares the files in some folders. After its start, it looks only at the paths that have had an event. */
import { StateTree } from '../store-client/trackers/state-tree.ts';
import type { Contents } from './contents.ts';
import {
  isDatabase,
  isLeftOut,
  isSameEntry,
  parentOf,
  pathsIn,
  readEntry,
  removeEntry,
  statOf,
  writeEntry,
  type Entry,
} from './entries.ts';
import type { FolderWatch, Kernel } from './kernel.ts';

export type FileChange = { path: string; before: Entry | undefined; after: Entry | undefined };

/** Closing any descriptor of a file ends all locks of this process on it, so a connected database must not be opened. */
export type Connections = { has(path: string): boolean; close(path: string): void };

export class FileTracker {
  /** The SQLite files, as of the last save or restore. */
  readonly databases = new Set<string>();
  /** The folders of an embedded store, such as LevelDB. Its program would not survive a restore. */
  readonly unmanaged = new Set<string>();
  readonly #parts: { kernel: Kernel; contents: Contents; connections: Connections };
  readonly #roots: readonly string[];
  readonly #watch: FolderWatch;
  readonly #tree = new StateTree<FileChange[]>([]);
  /** As of the last save or restore. */
  readonly #saved = new Map<string, Entry>();
  /** What has been read since. */
  readonly #read = new Map<string, Entry | undefined>();
  /** By folder, every path that it has ever had. */
  readonly #children = new Map<string, Set<string>>();
  /** The paths that differ between some states. */
  readonly #versioned = new Set<string>();
  /** The paths that the application has not written itself. They belong to the next state, but are no change. */
  readonly #given = new Set<string>();
  /** The open files that have had an event since the last save. */
  readonly #open = new Set<string>();
  /** By path, when it changed. */
  #events = new Map<string, number>();

  constructor(roots: readonly string[], parts: { kernel: Kernel; contents: Contents; connections: Connections }) {
    [this.#roots, this.#parts, this.#watch] = [roots, parts, parts.kernel.watch()];
    for (const root of roots) this.#visit(root);
    this.#accept();
    this.#events.clear();
  }

  changes(): FileChange[] {
    this.#catchUp();
    const isFile = ({ before, after }: FileChange): boolean =>
      [before, after].some((one) => one && one.kind !== 'folder');
    return this.#differences.filter((change) => isFile(change) && !this.#given.has(change.path));
  }

  /** The files that have changed since the last call, each with the time of that. */
  takeEvents(): Map<string, number> {
    this.#catchUp();
    const events = this.#events;
    this.#events = new Map();
    return events;
  }

  /** The next change of this path is not the application's. */
  expect(path: string): void {
    this.#given.add(path);
  }

  save(state: number): void {
    this.#catchUp();
    const changes = this.#accept();
    for (const { path } of changes) this.#versioned.add(path);
    this.#tree.add(state, changes);
  }

  /** Makes each changed file that is equal in all states a part of them all. */
  adopt(): void {
    this.#catchUp();
    for (const { path, after } of this.#differences) if (!this.#versioned.has(path)) this.#keep(path, after);
  }

  adoptExpected(): void {
    if (this.#given.size === 0) return;
    this.#catchUp();
    for (const path of this.#given) this.#keep(path, this.#entryAt(path));
    this.#given.clear();
  }

  restore(state: number): void {
    this.#catchUp();
    const { undo, redo, arrive } = this.#tree.routeTo(state);
    const wanted = new Map([
      ...[this.#differences, ...undo].flat().map(({ path, before }) => [path, before] as const),
      ...redo.flat().map(({ path, after }) => [path, after] as const),
    ]);
    const paths = [...wanted.keys()].filter((path) => !isSameEntry(this.#entryAt(path), wanted.get(path))).toSorted();
    const free = paths.filter((path) => this.#isFree(path));
    for (const path of free.toReversed()) {
      const present = this.#entryAt(path);
      const isOverwritten = present?.kind === 'file' && wanted.get(path)?.kind === 'file';
      // A folder may still hold a file that is in use.
      const isNeeded = present?.kind === 'folder' && pathsIn(path).some((one) => !isLeftOut(one));
      if (present && !isOverwritten && !isNeeded) removeEntry(path, present);
    }
    for (const path of free) {
      const entry = wanted.get(path);
      if (entry && statOf(parentOf(path))) writeEntry(path, entry, this.#parts.contents);
    }
    this.#catchUp();
    this.#accept();
    this.#events.clear();
    arrive();
  }

  close(): void {
    this.#watch.close();
  }

  #isFree(path: string): boolean {
    this.#parts.connections.close(path);
    return !this.unmanaged.has(parentOf(path)) && !(statOf(path)?.isFile() && this.#useOf(path) !== 'closed');
  }

  #useOf(path: string): ReturnType<Kernel['useOf']> {
    return unlessGone(() => this.#parts.kernel.useOf(path)) ?? 'closed';
  }

  #entryAt(path: string): Entry | undefined {
    return this.#read.has(path) ? this.#read.get(path) : this.#saved.get(path);
  }

  get #differences(): FileChange[] {
    return [...this.#read]
      .map(([path, after]) => ({ path, before: this.#saved.get(path), after }))
      .filter(({ before, after }) => !isSameEntry(before, after))
      .filter(({ path, after }) => after?.kind === 'database' || !this.unmanaged.has(parentOf(path)));
  }

  #keep(path: string, entry: Entry | undefined): void {
    if (entry === undefined) this.#saved.delete(path);
    else this.#saved.set(path, entry);
    if (entry?.kind === 'database') this.databases.add(path);
    else this.databases.delete(path);
  }

  /** Takes the present files for the saved ones. A lock counts only now, because a request may hold one for a moment. */
  #accept(): FileChange[] {
    for (const path of this.#open) if (this.#useOf(path) === 'locked') this.unmanaged.add(parentOf(path));
    const changes = this.#differences;
    for (const { path, after } of changes) this.#keep(path, after);
    for (const paths of [this.#read, this.#given, this.#open]) paths.clear();
    return changes;
  }

  #catchUp(): void {
    const paths = this.#watch.drain()?.filter((one) => !isLeftOut(one));
    const all = paths ?? this.#roots;
    for (const path of all) this.#visit(path, paths === undefined);
  }

  /** A folder that is new, moved or gone has no events for what it holds, and so is read whole. */
  #visit(path: string, isWhole = false): void {
    const { contents, connections } = this.#parts;
    const [stats, previous, folder] = [statOf(path), this.#entryAt(path), parentOf(path)];
    const isSqlite = stats?.isFile() === true && (connections.has(path) || unlessGone(() => isDatabase(path)) === true);
    if (stats?.isFile() && !isSqlite) {
      if (this.unmanaged.has(folder)) return;
      // Its last event is still to come.
      if (this.#useOf(path) !== 'closed') return void this.#open.add(path);
    }
    this.#open.delete(path);
    const entry = stats && unlessGone(() => readEntry(path, stats, contents, isSqlite));
    this.#read.set(path, entry);
    this.#children.set(folder, (this.#children.get(folder) ?? new Set<string>()).add(path));
    if (entry?.kind === 'folder' || previous?.kind === 'folder') {
      if (entry?.kind === 'folder' && !this.#watch.add(path) && previous?.kind === 'folder' && !isWhole) return;
      const inner = new Set([...(stats?.isDirectory() ? pathsIn(path) : []), ...(this.#children.get(path) ?? [])]);
      for (const one of inner) if (!isLeftOut(one)) this.#visit(one, true);
    } else if (!isSameEntry(previous, entry) && !this.#given.has(path) && !this.unmanaged.has(folder))
      this.#events.set(path, (stats ?? statOf(folder))?.ctimeMs ?? Date.now());
  }
}

/** The application may delete a file at any moment, and that has an event of its own. */
function unlessGone<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    if (!['ENOENT', 'ENOTDIR', 'ELOOP', 'EISDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    return undefined;
  }
}
