/** What the panel and the file client exchange. That client saves, restores and compares the volumes of a copy. */
import type { Addition, RowChange, TrackedTable } from './store-changes.ts';

/** The store that has a row for each file. Not a valid service name. */
export const FILES = '(files)';

export const FILE_CLIENT_FOLDERS = { volumes: '/volumes', sources: '/sources', scratch: '/scratch' } as const;

/** Folders of programs and of their caches. A development server breaks if it loses one of their files. */
export const PROGRAM_FOLDERS = ['node_modules', '__pycache__', '.venv', '.cache', '.next', '.nuxt', '.svelte-kit'];

/**
 * The client finds it at `folder`, and the services at `target`. `source` is the host's folder of which it is a copy.
 * An overlay follows its source for good, because it may go on showing a file that was replaced there.
 * A root with `searchedExcept` is not tracked. It is only searched for SQLite databases, outside that path of the services.
 */
export type FileRoot = {
  folder: string;
  target: string;
  source?: string;
  isOverlay?: boolean;
  searchedExcept?: string;
};

/** `databases` are the SQLite files so far. `unmanaged` are the folders in which a program keeps a locked file open. */
export type FileListing = {
  databases: string[];
  tables: TrackedTable[];
  untracked: { service: string; cause: string }[];
  unmanaged: string[];
};

/** A statement that has changed a row, or a change of files. `root` is an index, and `atMs` on the taps' clock. */
export type FileStep = { store: string; root: number; command: string; atMs: number };

/** The `nth` such statement since the last save or restore fails, or else `stalls` for several seconds. */
export type StatementFault = { command: string; nth: number; stalls: boolean };

export type FileCalls = {
  start: [{ roots: FileRoot[] }, FileListing];
  save: [{ state: number }, FileListing];
  restore: [{ state: number }, void];
  changes: [object, RowChange[]];
  /** Those since the last such call, or since the last restore. */
  steps: [object, FileStep[]];
  rows: [{ store: string; table: string }, RowChange[]];
  add: [{ store: string; addition: Addition }, void];
  fail: [{ store: string; fault: StatementFault | null }, void];
  /** Takes or releases the write lock. */
  lock: [{ store: string; isTaken: boolean }, void];
  /** Whether another connection has the write lock. */
  isLocked: [{ store: string }, boolean];
  /** Stops following the sources, other than an overlay's. The files that have changed since the last restore, and in no state, join all states. */
  settle: [object, void];
};
export type FileCall = keyof FileCalls;
