/** The audit's access to the stores of the open project. */
import { OrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { Reading, ReadingScope } from '#core/compose/resilience/recording/reading.ts';

export type AuditStores = {
  /** A store's problem goes into `unread`. Rejects only if the stores were closed, or no project is open. */
  read(scope: ReadingScope): Promise<Reading>;
};

/**
 * The first `read` finds the stores and starts a store client, which ends when `closed` aborts. `login` is tried before the
 * credentials in the project's containers.
 */
export function openAuditStores(
  client: Client,
  prefix: string,
  closed: AbortSignal,
  {
    user = process.env['ORRERY_STORE_USER'],
    password = process.env['ORRERY_STORE_PASSWORD'],
  }: { user?: string | undefined; password?: string | undefined } = {},
): AuditStores {
  let opened: Promise<number> | null = null;
  const open = (): Promise<number> => {
    const { promise, resolve, reject } = Promise.withResolvers<number>();
    const keepOpen = async (): Promise<void> => {
      const login = { ...(user && { user }), ...(password && { password }) };
      for await (const reader of client.stream('stores.reader', login, closed)) resolve(reader);
      throw new OrreryError('store-client-failed', { reason: 'the reader was closed' });
    };
    keepOpen().catch(reject);
    return promise;
  };
  return {
    async read(scope) {
      closed.throwIfAborted();
      return client.call('stores.read', { reader: await (opened ??= open()), prefix, scope }, { signal: closed });
    },
  };
}
