/** Saves and reads load runs. A day-long run is large, so its per-second rows are transferred in chunks. */
import { OrreryError } from '#protocol/errors.ts';
import { inChunks, CHUNK_ROWS, type LoadPush, type LoadRun } from '#core/shared/load/load-run.ts';
import type { LoadSecond } from '#core/shared/load/load-second.ts';
import type { Store } from '../store/store.ts';

export async function saveRun(store: Store, { seconds, ...run }: LoadRun): Promise<void> {
  await store.request('loads', 'save', run);
  for (const chunk of inChunks(seconds)) {
    const rows = chunk.map((row) => ({ second: row.second, body: JSON.stringify(row) }));
    await store.request('loads', 'saveSeconds', run.run, rows);
  }
}

/**
 * Streams a stored run in chunks of rows. The last chunk also carries the events marked on the run's timeline. Throws
 * not-found for an unknown run.
 */
export async function* readRun(store: Store, run: string): AsyncGenerator<LoadPush> {
  const stored = await store.request('loads', 'read', run);
  if (stored === null) throw new OrreryError('not-found', { what: `Run ${run}` });
  const { marks, ...head } = stored;
  let after = -Infinity;
  for (;;) {
    const rows = await store.request('loads', 'readSeconds', run, after, CHUNK_ROWS);
    const more = rows.length === CHUNK_ROWS;
    const seconds = rows.map(({ body }) => JSON.parse(body) as LoadSecond);
    yield { head, progress: null, seconds, marks: more ? [] : marks, more };
    if (!more) return;
    after = rows.at(-1)?.second ?? after;
  }
}
