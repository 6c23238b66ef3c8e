/** The store client's calls for the audit, which only read. Their results have names, counts and the states of rows. */
import type { RowState } from './row-state.ts';
import type { Login, StoreServer } from './store-client.ts';

export const READABLE_SYSTEMS = ['postgres', 'mysql', 'mongodb', 'redis'] as const;
export type ReadableSystem = (typeof READABLE_SYSTEMS)[number];

/** Serial numbers have a fixed width, so that no mark is the beginning of another. */
export const SERIAL_DIGITS = 5;

/** Why a server could not be read. `cause` is an English phrase, and never the server's own message, which may quote data. */
export type ReadFailure = { status: 'denied' | 'failed'; cause: string };

export type ServerProbe =
  | {
      status: 'primary' | 'replica';
      /** Equal for a primary and its replicas; null if the server does not reveal it. */
      cluster: string | null;
      /** The index of the accepted login. */
      login: number;
      tls: boolean;
      /** The database whose tables are named without a qualifier. */
      home: string | null;
    }
  /** A Redis Sentinel or a MongoDB arbiter. */
  | { status: 'no-data' }
  | ReadFailure;

/** `isInterim`: a complete reading will follow, so this one may leave out the old rows of a large table. */
export type ServerScope =
  | 'all'
  | { marks: string[]; numbers: { name: string; field: string | null }[]; isInterim?: boolean | undefined };

/** The marks in one place. A serial number occurs once for each row, document, key or element that has it. */
export type FoundMarks = {
  serials: number[];
  expires: boolean;
  /** The rows that belong to a single write, grouped by their state. */
  states?: { state: RowState; serials: number[] }[];
  /** The store keeps these entries for consumers. */
  isQueue?: true;
};

export type ServerReading = {
  marks: ({ name: string } & FoundMarks)[];
  numbers: { name: string; field: string | null; value: number }[];
  unread: { name: string; cause: string }[];
};

export type ReadRequest = {
  system: ReadableSystem;
  /** The store's name, which stays the same when another of its servers becomes the primary. */
  store: string;
  server: StoreServer;
  home: string | null;
  prefix: string;
  scope: ServerScope;
};

export type ReadingCalls = {
  /** Tries each login, in plain text and with TLS, until one is accepted. */
  probe: [{ system: ReadableSystem; address: string; port: number; logins: Login[] }, ServerProbe];
  /** Reads marks and numbers from a primary. */
  read: [ReadRequest, ({ status: 'read' } & ServerReading) | ReadFailure];
};

/** Whether a name is that of a key, such as `user_id`. Many schemas do not declare their foreign keys. */
export const isKeyName = (name: string): boolean => /(^|_)id$/i.test(name) || /[a-z]I[dD]$/.test(name);
