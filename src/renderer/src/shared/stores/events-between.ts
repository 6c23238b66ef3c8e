/**
 * Provides the journal events in a time range. Recent ones come from the window's store, and older ones are fetched
 * from the journal.
 */
import { useEffect, useMemo, useState } from 'react';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { getClient } from '../bridge.ts';
import { useEvents } from './cluster-store.ts';

const LIMIT = 1_000;

/** Returns the events in the range, oldest first. Older events are refetched only when `fromMs` moves back in time. */
export function useEventsBetween(fromMs: number, toMs: number): readonly JournalEvent[] {
  const recent = useEvents();
  const recentFromMs = recent[0]?.atMs ?? toMs;
  const [older, setOlder] = useState<{ fromMs: number; events: readonly JournalEvent[] }>({
    fromMs: Infinity,
    events: [],
  });
  const needsOlder = fromMs < Math.min(recentFromMs, older.fromMs);
  useEffect(() => {
    if (!needsOlder) return undefined;
    let isCurrent = true;
    getClient()
      .call('journal.between', { fromMs, toMs: recentFromMs, limit: LIMIT })
      .then((events) => {
        if (isCurrent) setOlder({ fromMs, events });
      })
      // Ignore errors. The charts then just lack markers for the older events.
      .catch(() => null);
    return () => {
      isCurrent = false;
    };
  }, [needsOlder, fromMs, recentFromMs]);
  return useMemo(() => {
    const first = recent[0]?.seq ?? Infinity;
    return [...older.events.filter(({ seq }) => seq < first), ...recent].filter(
      ({ atMs }) => atMs >= fromMs && atMs <= toMs,
    );
  }, [older, recent, fromMs, toMs]);
}
