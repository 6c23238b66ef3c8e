import type { JournalEvent } from '#core/shared/state/journal.ts';

/**
 * Merges the older events that the user loaded (`history`) with the store's sliding window of `recent` events. Returns
 * `history` itself if nothing is new.
 */
export function mergeEvents(
  history: readonly JournalEvent[],
  recent: readonly JournalEvent[],
): readonly JournalEvent[] {
  const [first] = recent;
  if (history.length === 0) return recent;
  if (first === undefined || history.at(-1)?.seq === recent.at(-1)?.seq) return history;
  return [...history.filter(({ seq }) => seq < first.seq), ...recent];
}
