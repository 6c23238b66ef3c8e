/** Connection pooling and timeouts for the adapters. */
import { messageOf } from '../../shared/protocol/errors.ts';
import type { StoreServer } from '../../shared/protocol/store-client.ts';

/**
 * Thrown if there was no connection, which means that the command was certainly not executed. `cause` is the database
 * library's error.
 */
export class NotSent extends Error {}

export class TimedOut extends Error {}

export async function withTimeout<Result>(work: Promise<Result>, timeoutMs: number): Promise<Result> {
  const { promise, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new TimedOut(`no response within ${timeoutMs} ms`)), timeoutMs);
  try {
    return await Promise.race([work, promise]);
  } finally {
    clearTimeout(timer);
  }
}

/** The address to connect to. Throws while the server's container is down. */
export function hostOf({ node, addresses: [address] }: StoreServer): string {
  if (address === undefined) throw new NotSent(`${node} is not running`);
  return address;
}

type Driver<Connection> = {
  /** Opens a connection, and calls `onClosed` if it later breaks. */
  open(server: StoreServer, onClosed: () => void): Promise<Connection>;
  close(connection: Connection): void;
  /** Whether a connection can be used again after this error. */
  survives(error: unknown): boolean;
};

type Pooled<Connection> = { key: string; connection: Connection; usedAtMs: number };

const IDLE_TIMEOUT_MS = 30_000;

/** A connection pool. Each connection serves one caller at a time, so a blocked command does not delay others. */
export class ConnectionPool<Connection> {
  readonly #driver: Driver<Connection>;
  readonly #idle = new Set<Pooled<Connection>>();

  constructor(driver: Driver<Connection>, idleTimeoutMs = IDLE_TIMEOUT_MS) {
    this.#driver = driver;
    setInterval(() => this.closeIdle(idleTimeoutMs), idleTimeoutMs).unref();
  }

  /** Runs `work` on an idle or new connection to `server`. Throws `NotSent` if no connection can be opened. */
  async use<Result>(
    server: StoreServer,
    timeoutMs: number,
    work: (connection: Connection) => Promise<Result>,
  ): Promise<Result> {
    const pooled = await this.#take(server, timeoutMs);
    let isUsable = true;
    try {
      return await withTimeout(work(pooled.connection), timeoutMs);
    } catch (error) {
      isUsable = this.#driver.survives(error);
      throw error;
    } finally {
      pooled.usedAtMs = Date.now();
      if (isUsable) this.#idle.add(pooled);
      else this.#driver.close(pooled.connection);
    }
  }

  closeIdle(idleForMs = 0): void {
    for (const pooled of this.#idle) {
      if (Date.now() - pooled.usedAtMs < idleForMs) continue;
      this.#idle.delete(pooled);
      this.#driver.close(pooled.connection);
    }
  }

  async #take(server: StoreServer, timeoutMs: number): Promise<Pooled<Connection>> {
    const key = JSON.stringify([hostOf(server), server.port, server.login, server.tls]);
    for (const idle of this.#idle) if (idle.key === key && this.#idle.delete(idle)) return idle;
    let pooled: Pooled<Connection> | undefined;
    const opening = this.#driver.open(server, () => {
      if (pooled !== undefined) this.#idle.delete(pooled);
    });
    try {
      pooled = { key, connection: await withTimeout(opening, timeoutMs), usedAtMs: 0 };
      return pooled;
    } catch (cause) {
      // The connection may still open after the timeout. If it does, close it.
      opening.then((late) => this.#driver.close(late)).catch(() => undefined);
      throw new NotSent(messageOf(cause), { cause });
    }
  }
}

/** Returns the database library's original error, unwrapping `NotSent` if necessary. */
export const causeOf = (error: unknown): unknown => (error instanceof NotSent ? error.cause : error);
