/** Saves and reads load runs. A day-long run is large, so its per-second rows are transferred in chunks. */
import { OrreryError } from '#protocol/errors.ts';
import { inChunks, CHUNK_ROWS, type LoadPush, type LoadRun, type LoadRunHead } from '#core/shared/load/load-run.ts';
import type { LoadSecond } from '#core/shared/load/load-second.ts';
import type { Store } from '../store/store.ts';

/** The setting that holds the head of the run in progress. */
const RUNNING = 'load-in-progress';

export function noteRunning(store: Store, head: LoadRunHead): void {
  // Without the note, only a crash would go unrecorded.
  store.request('settings', 'write', { name: RUNNING, value: head }).catch(() => undefined);
}

/** Lists the run that was in progress when the last panel crashed. Its measurements are lost. */
export async function saveCrashedRun(store: Store): Promise<void> {
  const head = (await store.request('settings', 'read'))[RUNNING] as LoadRunHead | null | undefined;
  if (!head || (await store.request('loads', 'read', head.run)) !== null) return;
  const failure = 'Orrery ended while it ran';
  await saveRun(store, { ...head, state: 'failed', failure, endedAtMs: head.startedAtMs, seconds: [], marks: [] });
}

export async function saveRun(store: Store, { seconds, ...run }: LoadRun): Promise<void> {
  await store.request('loads', 'save', run);
  await store.request('settings', 'write', { name: RUNNING, value: null });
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
