/** Learns which Redis keys were written, from the invalidations for client-side caches. These need no change of a setting. */
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import { hostOf, withTimeout } from '../connections.ts';
import { GREETING_TIMEOUT_MS } from '../readers/reader.ts';
import { ReplyError, type RedisConnection } from '../readers/redis-connection.ts';
import { connect } from '../readers/redis.ts';
import { SCRATCH_KEY } from './redis-keys.ts';

export class RedisWatch {
  #subscription: { host: string; connection: RedisConnection } | null = null;
  #written: Set<string> | 'all' = 'all';

  /** The names written in any database since the last call. `all` after a flush, a lost connection, or before version 6. */
  async take(server: StoreServer): Promise<Set<string> | 'all'> {
    const { host, connection } = this.#subscription ?? {};
    // The reply follows the invalidations of all acknowledged writes.
    const isAlive =
      connection &&
      host === hostOf(server) &&
      (await withTimeout(connection.send('PING'), GREETING_TIMEOUT_MS).catch(() => false));
    if (!isAlive) await this.#subscribe(server);
    const written = this.#written;
    this.#written = new Set();
    return written;
  }

  /** For when the result of `take` was not used. */
  forget(): void {
    this.#written = 'all';
  }

  async #subscribe(server: StoreServer): Promise<void> {
    this.#subscription?.connection.close();
    this.#subscription = null;
    this.forget();
    const connection = await connect(server, () => undefined, 0);
    connection.onMessage = (keys) => {
      if (keys === null) this.forget();
      else if (this.#written !== 'all')
        for (const key of keys as string[]) if (key !== SCRATCH_KEY) this.#written.add(key);
    };
    try {
      await connection.send(
        'CLIENT',
        'TRACKING',
        'ON',
        'BCAST',
        'REDIRECT',
        await connection.send<number>('CLIENT', 'ID'),
      );
      await connection.send('SUBSCRIBE', '__redis__:invalidate');
      this.#subscription = { host: hostOf(server), connection };
    } catch (error) {
      connection.close();
      if (!(error instanceof ReplyError)) throw error;
    }
  }
}
