/**
 * Keeps Orrery processes from disturbing each other's measurements on one Compose project. This is a readers-writer
 * lock: active faults hold it in shared mode, and a resilience run holds it exclusively. It uses SQLite's file locks,
 * which are released even if the process crashes.
 */
import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import Database from 'better-sqlite3';
import { messageOf, OrreryError } from '#protocol/errors.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { Journal } from './journal.ts';

/** The project to lock. `run` is unique to each opening of the project, so it identifies the lock's holder. */
export type LockedProject = Pick<ClusterSnapshot, 'project' | 'engine' | 'run'>;
export type Release = () => void;

/**
 * The exclusive locks that this process holds, keyed by `LockedProject.run`. The map also keeps their handles from
 * being garbage-collected.
 */
const exclusive = new Map<string | null, Database.Database>();

/**
 * Takes the exclusive lock for a resilience run. Throws `run-in-progress` if another Orrery process is running a test
 * or has an active fault, and `home-unwritable` if the lock file cannot be used.
 */
export function lockForRun(target: LockedProject): Release {
  const db = acquire(target, 'exclusive');
  if (db === null) {
    // Find out who holds the lock by trying a shared lock. That fails if the holder is a resilience run, and succeeds
    // if the holder only has active faults.
    const reader = acquire(target, 'shared');
    if (reader === null) throw runInProgress(target);
    reader.close();
    throw new OrreryError('run-in-progress', {
      what: `A fault that another Orrery injected into ${target.project?.name}`,
    });
  }
  exclusive.set(target.run, db);
  return () => {
    exclusive.delete(target.run);
    db.close();
  };
}

/** Takes the shared lock. Throws `run-in-progress` while another Orrery process runs a resilience test. */
export function lockForFaults(target: LockedProject): Release {
  // If this process holds the exclusive lock for a resilience run, its faults need no shared lock.
  if (exclusive.has(target.run)) return () => undefined;
  let db: Database.Database | null;
  try {
    db = acquire(target, 'shared');
  } catch {
    // The lock file is unusable, so continue without a lock. That is safe, because a resilience run cannot start
    // without the file.
    return () => undefined;
  }
  if (db === null) throw runInProgress(target);
  return () => void db.close();
}

/** Holds the shared lock for as long as the journal has an active fault. */
export class FaultLock {
  readonly #journal: Journal;
  readonly #unsubscribe: () => unknown;
  #release: Release | null = null;

  constructor(journal: Journal) {
    this.#journal = journal;
    this.#unsubscribe = journal.onEvent(({ body }) => {
      if (body.type === 'fault-asked') this.#hold();
      if (body.type !== 'fault-ended') return;
      const hasOtherFaults = journal.snapshot().faults.some(({ fault }) => fault !== body.fault);
      if (!hasOtherFaults) this.#drop();
    });
  }

  /** Throws `run-in-progress` if another process holds the exclusive lock. Call it before injecting a fault. */
  check(): void {
    // Take the lock and release it at once.
    lockForFaults(this.#journal.snapshot())();
  }

  /** Whether another Orrery is running a resilience test on the project. */
  isBlocked(): boolean {
    try {
      this.check();
      return false;
    } catch {
      return true;
    }
  }

  close(): void {
    this.#unsubscribe();
    this.#drop();
  }

  #hold(): void {
    try {
      this.#release ??= lockForFaults(this.#journal.snapshot());
    } catch {
      // A resilience run took the lock after `check` passed. Continue without the lock, because the fault is already in
      // the journal and can no longer be rejected.
    }
  }

  #drop(): void {
    this.#release?.();
    this.#release = null;
  }
}

const runInProgress = ({ project }: LockedProject): OrreryError =>
  new OrreryError('run-in-progress', { what: `A resilience or failover test of ${project?.name}` });

/** Takes the lock and returns the database handle that holds it, or null if a conflicting lock is held. */
function acquire(target: LockedProject, mode: 'shared' | 'exclusive'): Database.Database | null {
  let db: Database.Database | undefined;
  try {
    db = new Database(lockFile(target), { timeout: 0 });
    db.exec(mode === 'shared' ? 'BEGIN; SELECT 1 FROM sqlite_master' : 'PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
    return db;
  } catch (cause) {
    db?.close();
    if (cause instanceof Database.SqliteError && cause.code.startsWith('SQLITE_BUSY')) return null;
    throw new OrreryError('home-unwritable', { reason: `${lockFolder()}: ${messageOf(cause)}` }, { cause });
  }
}

/**
 * Folder of the lock files. It is outside the data folder (ORRERY_HOME), because processes with different data folders
 * can work on the same containers.
 */
const lockFolder = (): string => path.join(os.tmpdir(), `orrery-locks-${process.getuid?.() ?? 'user'}`);

function lockFile({ project, engine }: LockedProject): string {
  const folder = lockFolder();
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (process.getuid !== undefined && lstatSync(folder).uid !== process.getuid())
    throw new Error('it belongs to another user');
  const key = createHash('sha256').update(`${engine?.title}\n${project?.name}`).digest('hex');
  return path.join(folder, `${key.slice(0, 16)}.lock`);
}
