/** What the sandbox needs from each system. Unlike a reader, a tracker writes to its store. */
import { setTimeout as delay } from 'node:timers/promises';
import {
  STAYS_OPEN,
  type Addition,
  type RowChange,
  type TrackedTable,
} from '../../../shared/protocol/store-changes.ts';
import type { Login, StoreServer } from '../../../shared/protocol/store-client.ts';
import { Unreadable } from '../readers/reader.ts';

/** Covers the first copy of a large table. */
export const WORK_TIMEOUT_MS = 600_000;
/** How long a restore waits for the application's transactions, and for replicas. */
export const WAIT_MS = 3_000;
const POLL_INTERVAL_MS = 5;
/** More rows than this would not fit into the store client's memory. */
export const CHANGED_ROWS_MAX = 100_000;
export const LISTED_ROWS_MAX = 500;

export const refusal = (cause: string): Unreadable => new Unreadable('place', cause);

export const BUSY = refusal(`${STAYS_OPEN} for more than ${WAIT_MS / 1_000} s`);
export const TOO_MANY_CHANGES = refusal(`more than ${CHANGED_ROWS_MAX.toLocaleString('en')} rows have changed`);
export const LOG_LOST = refusal('it has lost its data, including the saved states');
export const NOT_PERMITTED = refusal(
  "the user may not track its changes; give an administrator's login in ORRERY_STORE_USER and ORRERY_STORE_PASSWORD",
);
export const REPLICA_BEHIND = refusal(`a replica did not catch up within ${WAIT_MS / 1_000} s`);
export const schemaChanged = (tables: readonly string[]): Unreadable =>
  refusal(`all was restored except what has been dropped or altered since: ${tables.join(', ')}`);

export type TableChange = Omit<RowChange, 'store'>;
export type ListedTable = Omit<TrackedTable, 'store'>;

/** The caller replaces `server` when the store has a new address or primary. `others` are further logins that it accepts. */
export type Target = { server: StoreServer; readonly others: readonly Login[]; readonly home: string | null };

/** Its methods are called one at a time. State numbers grow with each save. */
export type Tracker = {
  changes(): Promise<TableChange[]>;
  save(state: number): Promise<void>;
  restore(state: number): Promise<void>;
  /** The last `LISTED_ROWS_MAX` rows by their key, each as an insertion. None for a table that is unknown or has no key. */
  rows?(table: string): Promise<TableChange[]>;
  /** Tracked as the application's writes are. */
  add?(addition: Addition): Promise<void>;
  /** From now on, the table is tracked without triggers. */
  spare?(table: string): Promise<void>;
  /** Skips this many numbers of each sequence, until the next restore. */
  skipIds?(count: number): Promise<void>;
  pause?(ms: number): Promise<void>;
  fail?(ms: number): Promise<void>;
  expire?(ms: number): Promise<void>;
  /** A key for each wait for a lock, which stays the same while that lasts. */
  lockWaits?(ports?: readonly number[]): Promise<string[]>;
  /** The names of the application's SQL functions that may change rows. */
  writingFunctions?(): Promise<string[]>;
  /** As of the last call. A store of keys has none. */
  tables?(): ListedTable[];
};

export type TrackedSystem = {
  isAdministrator(server: StoreServer): Promise<boolean>;
  /** Replaces whatever an earlier tracker has left in the store. */
  start(target: Target): Promise<Tracker>;
  closeIdle(): void;
};

/** Throws `failure` if the condition does not hold within `WAIT_MS`. */
export async function waitUntil(holds: () => Promise<boolean>, failure: Unreadable): Promise<void> {
  for (const endsAtMs = Date.now() + WAIT_MS; !(await holds()); await delay(POLL_INTERVAL_MS))
    if (Date.now() > endsAtMs) throw failure;
}

export const batchesOf = <Item>(items: readonly Item[], size: number): Item[][] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, index) => items.slice(index * size, (index + 1) * size));
