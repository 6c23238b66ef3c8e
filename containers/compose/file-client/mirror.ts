/** Repeats in a copy what a test suite does in the host's folder, such as adding a file for the application to import. */
import fs from 'node:fs';
import { copyTree } from '../copier/trees.ts';
import { isDatabase, isLeftOut, pathsIn, statOf } from './entries.ts';
import type { FileTracker } from './file-tracker.ts';
import { bytesOf, type FolderWatch, type Kernel } from './kernel.ts';
import type { FileRoot } from '../../shared/protocol/file-client.ts';

const POLL_MS = 10;

export class Mirror {
  readonly #watch: FolderWatch;
  readonly #files: FileTracker;
  readonly #timer = setInterval(() => this.catchUp(), POLL_MS);
  #roots: readonly FileRoot[];
  #isSettled = false;

  constructor(roots: readonly FileRoot[], files: FileTracker, kernel: Kernel) {
    [this.#roots, this.#files, this.#watch] = [roots, files, kernel.watch()];
    const follow = (folder: string): void => {
      if (isLeftOut(folder) || !statOf(folder)?.isDirectory()) return;
      this.#watch.add(folder);
      for (const path of pathsIn(folder)) follow(path);
    };
    for (const { source } of roots) if (source !== undefined) follow(source);
  }

  catchUp(): void {
    for (const path of (this.#roots.length > 0 && this.#watch.drain()) || [])
      try {
        this.#copy(path);
      } catch {
        // The path has changed again, and has another event.
      }
    if (this.#isSettled) this.#files.adoptExpected();
  }

  /** From now on, a change of a source is the user's edit, and belongs to every state. */
  settle(): void {
    [this.#roots, this.#isSettled] = [this.#roots.filter(({ isOverlay }) => isOverlay), true];
    if (this.#roots.length === 0) this.close();
  }

  close(): void {
    clearInterval(this.#timer);
    this.#watch.close();
  }

  #copy(from: string): void {
    const { source = '', folder: copy = '' } = this.#roots.find((one) => from.startsWith(`${one.source}/`)) ?? {};
    const [to, stats] = [copy + from.slice(source.length), statOf(from)];
    if (source === '' || isLeftOut(from) || this.#files.databases.has(to) || (stats?.isFile() && isDatabase(from)))
      return;
    const present = statOf(to);
    for (const path of stats === undefined && present?.isDirectory() ? pathsIn(to) : [])
      this.#copy(source + path.slice(copy.length));
    this.#files.expect(to);
    if (stats?.isDirectory()) {
      if (!this.#watch.add(from)) return;
      if (present === undefined) copyTree(bytesOf(from), bytesOf(to), { isShared: false, links: new Map() });
      for (const path of pathsIn(from)) this.#copy(path);
      return;
    }
    if (!(stats?.isFile() && present?.isFile())) fs.rmSync(bytesOf(to), { recursive: true, force: true });
    copyTree(bytesOf(from), bytesOf(to), { isShared: false, links: new Map() });
  }
}
