/** Writes temporary records for the guided tour's repair step, so that the repair has data to transfer. */
import { once } from 'node:events';
import { removeRecords, writeRecords } from '../../shared/load/run-records.ts';

/** The records are stored like those of a load test with this run name, under `load/tour/`. */
const RUN = 'tour';
const VALUE_BYTES = 1_000;

export class TourRecords {
  /** For each tour step in progress, a function that deletes its records. */
  readonly #cleanups = new Set<() => Promise<unknown>>();

  /**
   * Writes `count` records, yields once, and deletes the records when `signal` aborts. This is a stream, so that the
   * records are also deleted if the window closes during the tour step.
   */
  async *hold(master: string, count: number, signal: AbortSignal): AsyncGenerator<null> {
    const written = writeRecords(master, RUN, { kind: 'record', action: 'put', keys: count, valueBytes: VALUE_BYTES });
    let removed: Promise<unknown> | undefined;
    const cleanUp = () => (removed ??= Promise.allSettled([written]).then(() => removeRecords(master, RUN, count)));
    this.#cleanups.add(cleanUp);
    try {
      await written;
      if (removed !== undefined) return;
      yield null;
      if (!signal.aborted) await once(signal, 'abort');
    } finally {
      await cleanUp();
      this.#cleanups.delete(cleanUp);
    }
  }

  /** Deletes the records now. Call it before the cluster stops, or they would be kept as if they were the user's. */
  async removeAll(): Promise<void> {
    await Promise.all([...this.#cleanups].map((cleanUp) => cleanUp()));
  }
}
