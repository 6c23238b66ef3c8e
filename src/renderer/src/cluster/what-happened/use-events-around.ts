/**
 * Provides the journal events around a timestamp. Uses the events in memory if they reach back far enough, and
 * otherwise fetches them from the journal.
 */
import { useEffect, useState } from 'react';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { callPanel } from '../../shared/actions.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useEvents } from '../../shared/stores/cluster-store.ts';

/**
 * How much of the journal to load before and after the timestamp. The range must cover both the detection of a failure
 * and its repair.
 */
const BEFORE_MS = 60_000;
const AFTER_MS = 180_000;
const PAGE_SIZE = 1_000;
const PAGES_MAX = 10;

/** Returns events oldest first, or null while they load. With `atMs` null, it returns the live events. */
export function useEventsAround(atMs: number | null): readonly JournalEvent[] | null {
  const live = useEvents();
  const [oldest] = live;
  const isCovered = atMs === null || reachesBack(oldest, atMs);
  const [fetched, setFetched] = useState<readonly JournalEvent[] | null>(null);
  useEffect(() => {
    if (!isCovered && atMs !== null) fireAndForget(fetchAround(atMs).then(setFetched));
  }, [isCovered, atMs]);
  return isCovered ? live : fetched;
}

/** Whether the events in memory, which begin with `oldest`, include those that lead up to `atMs`. */
function reachesBack(oldest: JournalEvent | undefined, atMs: number): boolean {
  if (oldest === undefined) return false;
  // If they begin with the cluster's start, there are no earlier events to fetch.
  const beginsAtClusterStart = oldest.body.type === 'cluster-starting';
  return oldest.atMs <= (beginsAtClusterStart ? atMs : atMs - BEFORE_MS);
}

async function fetchAround(atMs: number): Promise<JournalEvent[]> {
  const [fromMs, toMs] = [Math.floor(atMs - BEFORE_MS), Math.ceil(atMs + AFTER_MS)];
  const events = (await callPanel('journal.between', { fromMs, toMs, limit: PAGE_SIZE })) ?? [];
  // A full page holds only the newest events of the range, so keep fetching older pages.
  for (let pages = 1; pages < PAGES_MAX; pages++) {
    const wasLastPageFull = events.length === pages * PAGE_SIZE;
    const [oldest] = events;
    if (!wasLastPageFull || oldest === undefined || oldest.atMs < fromMs) break;
    const page = (await callPanel('journal.page', { beforeSeq: oldest.seq, limit: PAGE_SIZE })) ?? [];
    events.unshift(...page.toReversed());
  }
  return events;
}
