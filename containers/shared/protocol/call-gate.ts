/**
 * A tap's gate reports every call that its container receives, and holds each write until the panel decides on it. The
 * sandbox uses it to cut or delay one particular call.
 */
import type { TapProtocol, TapWrite } from './tap.ts';

export type GateScope = {
  /** Calls from these addresses bypass the gate. It needs at least one address of each IP version in use. */
  except: readonly string[];
  /** Where other containers listen. The container's own calls to these ports stay in the kernel, which is faster. */
  serverPorts?: readonly number[];
  /** The SQL functions that may change rows. A `SELECT` that calls one is a write. */
  writingFunctions?: readonly string[];
};

/** Stands for tables whose names are not known, such as those behind a view. */
export const ANY_TABLE = '*';

/** In place of the name of the reads that wait for a verdict, it holds all of them, and each start of a transaction. */
export const EVERY_READ = '*';

export type GatedCall = {
  id: number;
  /** The caller's address and source port, which identify the connection. */
  peer: string;
  callerPort: number;
  port: number;
  protocol: TapProtocol;
  /** A digest that is equal for calls that differ only in their values. */
  name: string;
  /** Such as `INSERT orders`; null if the protocol or the statement is unknown. */
  command: string | null;
  /** `write` is every call that is not plainly something else. Those wait for a verdict. */
  role: 'login' | 'setup' | 'read' | 'begin' | 'write';
  /** `blocking`: the response may take arbitrarily long, as from an empty queue. */
  response: 'prompt' | 'blocking' | 'none';
  write?: TapWrite;
  /** A read that waits for a verdict too, because the panel has asked for its name. */
  isHeld?: true;
  /** A write to PostgreSQL that may depend on other rows, because it has a subquery or calls a function. */
  readsToo?: true;
  /** A write to MySQL with `LAST_INSERT_ID(…)`. If its table has any trigger, its response lacks that value. */
  setsInsertId?: true;
  /** A transaction is open after it, although no call with the role `begin` may have come. */
  isInTransaction?: true;
  /** Equal for the calls of one MongoDB transaction, which belongs to no connection. */
  session?: string;
  /** The tables of its joins and subqueries, as the statement spells them. */
  joins?: string[];
  /** The first word of a Redis command's key, such as `cart` for `cart:17`. */
  keyword?: string;
};

/**
 * A call has `ended` when its response begins, or its connection closes. `hash` is salted, and equal for HTTP writes with
 * the same idempotency key, or else the same content. `content` is equal for those with the same body, apart from its times and UUIDs.
 * `hasKey`: that key is in the body. A store's events arrive in
 * batches, so only `atMs` orders those of different taps. It is on the monotonic clock of the containers' kernel. `issued`
 * has the ids in the response to an HTTP write.
 * Without autocommit, only MySQL's response shows that a call `isInTransaction`.
 */
export type GateEvent = { atMs: number } & (
  | { type: 'call'; call: GatedCall }
  | {
      type: 'ended';
      id: number;
      hash?: string;
      content?: string;
      hasKey?: true;
      isInTransaction?: true;
      hasFailed?: true;
    }
  /** The caller has closed the connection of a call that is still held. */
  | { type: 'abandoned'; id: number }
  | { type: 'issued'; id: number; ids: string[] }
);

/**
 * `cut-before` resets the connection in place of the call. `cut-after` closes it in place of the response, as a proxy or a
 * restarting server does. Several clients retry after that, but not after a reset. `hold-after` delivers the call, and holds
 * its response until a second verdict. `unavailable` responds to an HTTP/1 request with status 503, and does not deliver it.
 */
export type GateVerdict = 'pass' | 'cut-before' | 'cut-after' | 'hold-after' | 'unavailable';
