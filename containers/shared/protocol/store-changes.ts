/** The store client's call that saves, restores and compares a store's state. It writes, so it is only for a disposable copy. */
import type { Login, StoreServer } from './store-client.ts';
import type { ReadableSystem, ReadFailure } from './store-reading.ts';

/** Numeric types are numbers where that is exact. Long or binary values are a prefix and a digest; the rest is stable text. */
export type Cell = string | number | boolean | null;
export type Row = Record<string, Cell>;

export type RowChange = {
  /** The service's name. */
  store: string;
  /** The table, collection or key pattern. */
  table: string;
  /** The names of the key columns; empty if it has none. */
  key: string[];
  /** The columns that a sequence fills, other than a key of one column. */
  serials?: string[];
  /** For a key that expires, the longer of the times that it had left before and after the change. */
  ttlMs?: number;
  before: Row | null;
  after: Row | null;
};

/** `references` has the table to which each foreign key of a single column refers, by that column. */
export type TrackedTable = Pick<RowChange, 'store' | 'table'> & { references: Record<string, string> };

/** The schema or database that holds the change logs, or else the beginning of their names. */
export const TRACKING_NAMESPACE = 'orrery_tracking';

/** Begins the cause of a restore that has timed out. */
export const STAYS_OPEN = 'a transaction or lock of the application was open';

/** Adds whole numbers, by column, to the row that has this `key`. */
export type Addition = { table: string; key: Row; amounts: Record<string, number> };

export type TrackingAction =
  /** If the server's own login is no administrator's, the first of `logins` that is one takes its place. */
  | { type: 'start'; data: 'disposable'; logins: Login[] }
  | { type: 'changes' }
  /** With `ports`, only the waits of connections from these source ports count, as far as the server tells them apart. */
  | { type: 'locks'; ports?: number[] }
  | { type: 'rows'; table: string }
  | { type: 'skip-ids'; count: number }
  | { type: 'spare'; table: string }
  | ({ type: 'add' } & Addition)
  | { type: 'pause' | 'fail' | 'expire'; ms: number }
  | { type: 'save' | 'restore'; state: number };

export type TrackingRequest = {
  system: ReadableSystem;
  store: string;
  server: StoreServer;
  home: string | null;
  action: TrackingAction;
};

/**
 * `start` also lists the `tables` and `writingFunctions`, and `locks` sets `hasLockWait` if the system can tell. `refused`: the server was reached, so
 * that a search for its new address or primary would not help.
 */
export type TrackingResult =
  | {
      status: 'done';
      changes: RowChange[];
      tables?: TrackedTable[];
      writingFunctions?: string[];
      hasLockWait?: boolean;
    }
  | { status: 'refused'; cause: string }
  | ReadFailure;

export type TrackingCalls = { track: [TrackingRequest, TrackingResult] };
