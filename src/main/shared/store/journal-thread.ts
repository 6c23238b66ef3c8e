/** The worker thread that owns the panel's database, so that disk I/O never blocks the window. */
import { parentPort, workerData } from 'node:worker_threads';
import type { ErrorBody } from '#protocol/errors.ts';
import { asJournalFailure } from './database.ts';
import { openTables, type StartupState, type StoreOptions } from './open-tables.ts';

/** A request to run one table operation; null tells the thread to exit. */
export type ThreadRequest = { id: number; table: string; op: string; input: unknown[] } | null;
/**
 * The result or failure of a request. The thread first sends an unsolicited response with id 0, which carries the
 * startup state.
 */
export type ThreadResponse = { id: number; output?: unknown; failure?: ErrorBody };

function respond(id: number, perform: () => unknown): void {
  let message: ThreadResponse;
  try {
    message = { id, output: perform() };
  } catch (error) {
    message = { id, failure: asJournalFailure(error).toBody() };
  }
  parentPort?.postMessage(message);
}

respond(0, (): StartupState => {
  const { past, perform, close } = openTables(workerData as StoreOptions);
  parentPort?.on('message', (request: ThreadRequest) => {
    if (request !== null) return respond(request.id, () => perform(request.table, request.op, request.input));
    close();
    parentPort?.close();
  });
  return past;
});
