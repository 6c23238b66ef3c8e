/** Writes unique values to a database at a fixed rate, and records the outcome of each write. */
import { messageOf } from '../../shared/protocol/errors.ts';
import type { ClientWrite, WriterSpec } from '../../shared/protocol/store-client.ts';
import { REQUEST_TIMEOUT_MS, type StoreAdapter } from './adapter.ts';
import { NotSent, withTimeout } from './connections.ts';

const WRITE_INTERVAL_MS = 50;
const REPORT_INTERVAL_MS = 200;
const ERROR_LENGTH_MAX = 120;
/** Slightly longer than the adapters' timeout, so that an adapter times out and cleans up first. */
const WRITE_TIMEOUT_MS = REQUEST_TIMEOUT_MS + 100;

/**
 * Returns a test value as it is stored in the database: `<key>/<value>`, where `key` names the set of values that it
 * belongs to.
 */
export const storedValue = (key: string, value: string): string => `${key}/${value}`;

/** Starts writing. Returns a function that stops the loop and resolves once every write has been reported. */
export function startWriteLoop(
  adapter: Pick<StoreAdapter, 'openWriter' | 'isRejection'>,
  spec: WriterSpec,
  report: (writes: ClientWrite[]) => void,
): () => Promise<void> {
  const writer = adapter.openWriter(spec);
  const inFlight = new Set<Promise<unknown>>();
  const finished: ClientWrite[] = [];
  let count = 0;

  async function write(value: string): Promise<void> {
    const record: ClientWrite = { value, node: null, startMs: Date.now(), endMs: 0, outcome: 'acknowledged' };
    try {
      await withTimeout(
        writer.write(storedValue(spec.key, value), (node) => (record.node = node)),
        WRITE_TIMEOUT_MS,
      );
    } catch (error) {
      record.outcome = error instanceof NotSent || adapter.isRejection(error) ? 'failed' : 'unknown';
      record.error = messageOf(error).slice(0, ERROR_LENGTH_MAX);
    }
    finished.push({ ...record, endMs: Date.now() });
  }

  const flush = () => finished.length > 0 && report(finished.splice(0));
  const reportTimer = setInterval(flush, REPORT_INTERVAL_MS);
  const writeTimer = setInterval(() => {
    if (inFlight.size >= writer.inFlightMax) return;
    const pending: Promise<unknown> = write(`${spec.prefix}${(count += 1)}`).finally(() => inFlight.delete(pending));
    inFlight.add(pending);
  }, WRITE_INTERVAL_MS);

  return async () => {
    clearInterval(writeTimer);
    await Promise.all(inFlight);
    clearInterval(reportTimer);
    flush();
    writer.close();
  };
}
