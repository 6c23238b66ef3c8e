/** What it takes to find a system's primary and a login for it, before its changes are tracked. */
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import { causeOf, TimedOut } from '../connections.ts';

export const STATEMENT_TIMEOUT_MS = 20_000;
/** Longer than the statement timeout, so that it ends only a call to a server that does not respond. */
export const RESPONSE_TIMEOUT_MS = STATEMENT_TIMEOUT_MS + 5_000;
/** Timeout of a connection attempt, and of a call that reads no data. */
export const GREETING_TIMEOUT_MS = 5_000;
export const LOCK_TIMEOUT_MS = 2_000;
/** Connections are closed soon, because an open one delays PostgreSQL's smart shutdown. */
export const IDLE_TIMEOUT_MS = 1_000;

/** A failure whose message is safe to report. A server's own message may quote data or a user's name. */
export class Unreadable extends Error {
  /** `place`: other places may still be readable. `login`, `transport`: another one may work. `server`: nothing does. */
  readonly reach: 'place' | 'login' | 'transport' | 'server';

  constructor(reach: Unreadable['reach'], cause: string) {
    super(cause);
    this.reach = reach;
  }
}

export const LOGIN_REJECTED = new Unreadable('login', 'the login was rejected');
export const FORBIDDEN = new Unreadable('place', 'the user may not read it');
export const TOO_SLOW = new Unreadable('place', `reading it took more than ${STATEMENT_TIMEOUT_MS / 1_000} s`);
export const LOCKED = new Unreadable('place', `it was locked for more than ${LOCK_TIMEOUT_MS / 1_000} s`);
export const NOT_READY = new Unreadable('server', 'it is starting or shutting down');
export const NO_CONNECTION_LEFT = new Unreadable('server', 'it has no free connection');
export const NEEDS_TLS = new Unreadable('transport', 'it requires TLS');
export const CONNECTION_LOST = new Unreadable('transport', 'it closed the connection');
const NEEDS_CERTIFICATE = new Unreadable('server', 'it requires a TLS client certificate');

export const serverError = (code: string | number): Unreadable => new Unreadable('place', `it returned error ${code}`);

export type Role = { status: 'primary' | 'replica'; cluster: string | null } | { status: 'no-data' };

export type StoreReader = {
  /** Rejects unless the login is accepted. */
  role(server: StoreServer): Promise<Role>;
  /** The databases that the login can see, without the system's. Left out if names have no qualifier. */
  databases?(server: StoreServer): Promise<string[]>;
  /** Translates an error response of the server; null for any other error. */
  translate(error: unknown): Unreadable | null;
  closeIdle(): void;
  /** Whether a login that needs TLS is rejected like a wrong password when it comes in plain text. */
  hidesTlsRequirement?: boolean;
};

/** Explains any error of a reader, without its text. */
export function explain(reader: Pick<StoreReader, 'translate'>, thrown: unknown): Unreadable {
  const error = causeOf(thrown);
  if (error instanceof Unreadable) return error;
  const translated = reader.translate(error);
  if (translated !== null) return translated;
  const { code = '', message = '' } = (error ?? {}) as { code?: unknown; message?: string };
  const text = `${String(code)} ${message}`;
  if (text.includes('ECONNREFUSED')) return new Unreadable('server', 'it refuses connections');
  if (/alert.(certificate.required|bad.certificate|handshake.failure)/i.test(text)) return NEEDS_CERTIFICATE;
  if (error instanceof TimedOut || /E(HOST|NET)UNREACH|timed? ?out/i.test(text))
    return new Unreadable('server', 'it does not respond');
  return CONNECTION_LOST;
}
