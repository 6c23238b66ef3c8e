/** For tests: a store on the calling thread, because starting a worker takes longer than most tests. */
import { setImmediate as turn } from 'node:timers/promises';
import { openTables, type StoreOptions } from './open-tables.ts';
import type { Store } from './store.ts';

export async function openInThreadStore(options: StoreOptions): Promise<Store> {
  const { past, perform, close } = openTables(options);
  return {
    opened: structuredClone(past),
    async request(table, op, ...input) {
      // Mimic a worker thread: inputs are cloned and the response is asynchronous.
      const sent = structuredClone(input);
      await turn();
      return structuredClone(perform(table, op, sent)) as never;
    },
    async close() {
      await turn();
      close();
    },
  };
}
