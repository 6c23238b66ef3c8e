/** The store client's call that finds a server's role, and a login for it. */
import type { Login } from './store-client.ts';

export const READABLE_SYSTEMS = ['postgres', 'mysql', 'mongodb', 'redis'] as const;
export type ReadableSystem = (typeof READABLE_SYSTEMS)[number];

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

export type ReadingCalls = {
  /** Tries each login, in plain text and with TLS, until one is accepted. */
  probe: [{ system: ReadableSystem; address: string; port: number; logins: Login[] }, ServerProbe];
};

/** Whether a name is that of a key, such as `user_id`. Many schemas do not declare their foreign keys. */
export const isKeyName = (name: string): boolean => /(^|_)id$/i.test(name) || /[a-z]I[dD]$/.test(name);
