/** The SQLite files that cannot be tracked. Their times still show which requests write to them, so that those get no verdict. */
import { isDatabase, isLeftOut, pathsIn, statOf } from './entries.ts';

/** Some readers create an empty write-ahead log. */
const writtenMsOf = (path: string): number =>
  Math.max(0, ...[path, `${path}-wal`].map(statOf).map((stats) => (stats?.size ? stats.mtimeMs : 0)));

export class UntrackedDatabases {
  /** By path. */
  readonly known = new Map<string, { cause: string; writtenMs: number }>();
  readonly #plainFiles = new Set<string>();

  add(path: string, cause: string): void {
    if (!this.known.has(path)) this.known.set(path, { cause, writtenMs: writtenMsOf(path) });
  }

  /** Adds the databases at or below `path`. */
  search(path: string, isTracked: (path: string) => boolean): void {
    if (this.known.has(path) || this.#plainFiles.has(path) || isLeftOut(path) || isTracked(path)) return;
    const stats = statOf(path);
    if (stats?.isDirectory()) for (const entry of pathsIn(path)) this.search(entry, isTracked);
    if (!stats?.isFile() || stats.size === 0) return;
    if (isDatabase(path)) this.add(path, 'it lies outside the folder in which Orrery runs');
    else this.#plainFiles.add(path);
  }

  /** Those that have changed since the last call. */
  takeWrites(): { path: string; atMs: number }[] {
    return [...this.known].flatMap(([path, database]) => {
      const [earlierMs, atMs] = [database.writtenMs, writtenMsOf(path)];
      database.writtenMs = atMs;
      return atMs > earlierMs ? { path, atMs } : [];
    });
  }
}
