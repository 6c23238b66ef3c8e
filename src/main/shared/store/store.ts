/** The main thread's client of the worker thread that owns the database. */
import { Worker } from 'node:worker_threads';
import { OrreryError, messageOf } from '#protocol/errors.ts';
import { entryFile } from '../own-files.ts';
import type { ThreadResponse, ThreadRequest } from './journal-thread.ts';
import type { StartupState, StoreOptions, Tables } from './open-tables.ts';

type Input<Operation> = Operation extends (...input: infer Given) => unknown ? Given : never;
type Output<Operation> = Operation extends (...input: never[]) => infer Result ? Result : never;

export type Store = {
  readonly opened: StartupState;
  /** Runs one table operation in the database thread. Operations run in FIFO order. Rejects with `journal-failed`. */
  request<Table extends keyof Tables, Op extends keyof Tables[Table] & string>(
    table: Table,
    op: Op,
    ...input: Input<Tables[Table][Op]>
  ): Promise<Output<Tables[Table][Op]>>;
  close(): Promise<void>;
};

/**
 * Opens the database in a worker thread. Rejects with `journal-failed`, or `format-unknown` if a later release wrote
 * it.
 */
export async function openStore(workerData: StoreOptions): Promise<Store> {
  const worker = new Worker(entryFile('./store/journal-thread.ts'), { workerData, name: 'journal' });
  const exited = new Promise((resolve) => worker.once('exit', resolve));
  const pendingById = new Map<number, PromiseWithResolvers<unknown>>();
  let nextId = 0;
  let exitError: OrreryError | null = null;
  const responseTo = (id: number): Promise<unknown> => {
    const pending = Promise.withResolvers<unknown>();
    pendingById.set(id, pending);
    return pending.promise;
  };
  const end = (reason: string) => {
    exitError ??= new OrreryError('journal-failed', { reason });
    for (const pending of pendingById.values()) pending.reject(exitError);
    pendingById.clear();
  };
  worker.on('message', ({ id, output, failure }: ThreadResponse) => {
    const pending = pendingById.get(id);
    pendingById.delete(id);
    if (failure === undefined) pending?.resolve(output);
    else pending?.reject(new OrreryError(failure.code, failure.details));
  });
  worker.on('error', (error) => end(messageOf(error)));
  worker.on('exit', (code) => end(`its thread ended (${code})`));
  const send = (request: ThreadRequest) => worker.postMessage(request);
  return {
    // The thread sends its startup state unprompted, as response 0.
    opened: (await responseTo(nextId++)) as StartupState,
    async request(table, op, ...input) {
      if (exitError !== null) throw exitError;
      const id = nextId++;
      send({ id, table, op, input });
      return (await responseTo(id)) as never;
    },
    async close() {
      // Null tells the thread to exit.
      send(null);
      await exited;
    },
  };
}
