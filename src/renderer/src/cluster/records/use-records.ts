/** Fetches the record list and single records, and keeps them current. */
import { useCallback, useEffect, useEffectEvent, useRef, useState } from 'react';
import type { RecordSummary } from '#containers/cluster/protocol/records.ts';
import { getClient } from '../../shared/bridge.ts';
import { useFetched } from '../../shared/parts/use-fetched.ts';
import { onSample } from '../../shared/stores/samples-store.ts';

/** `prefix` matches the start of keys exactly. `search` ignores case and accents, and also looks into values. */
export type RecordFilter = { prefix: string; search: string };

export const isFiltered = ({ prefix, search }: RecordFilter): boolean => prefix !== '' || search !== '';

const PAGE_SIZE = 500;
/** Catches up with writes whose samples were dropped, as in a hidden window. */
const POLL_MS = 30_000;
const REFRESH_DELAY_MS = 500;
/** Under continuous writes, a long list keeps the store busy for at most this fraction of the time. */
const REFRESH_LOAD_MAX = 0.1;

/** Writes by other programs are not in the journal, but their latencies are in the samples. */
function useRefreshAfterWrites(refresh: () => void, delayMs: number): void {
  const currentDelayMs = useEffectEvent(() => delayMs);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const stop = onSample(({ sample }) => {
      if (!sample.latencies.some(({ series }) => series === 'record-put' || series === 'record-delete')) return;
      timer ??= setTimeout(() => {
        timer = undefined;
        refresh();
      }, currentDelayMs());
    });
    return () => {
      stop();
      clearTimeout(timer);
    };
  }, [refresh]);
}

type Listing = { filter: RecordFilter; records: RecordSummary[]; hasMore: boolean; tookMs: number };

/** Reads pages until there are `count` records, the list ends, or it is no longer needed. */
async function listRecords(filter: RecordFilter, count: number, isNeeded: () => boolean): Promise<Listing> {
  const startedMs = performance.now();
  const records: RecordSummary[] = [];
  let after: string | null = null;
  const pageAfter = (key: string | null) =>
    getClient().call('records.list', { ...filter, after: key, limit: PAGE_SIZE });
  do {
    const page = await pageAfter(after);
    // A recording has only the first page, and gives it for every request.
    if (after !== null && page.next === after) break;
    records.push(...page.records);
    after = page.next;
  } while (after !== null && records.length < count && isNeeded());
  return { filter, records, hasMore: after !== null, tookMs: performance.now() - startedMs };
}

/** The records that match `filter`, which must keep its identity between renders. */
export function useRecordList(filter: RecordFilter) {
  const [extent, setExtent] = useState({ filter, count: PAGE_SIZE });
  const count = extent.filter === filter ? extent.count : PAGE_SIZE;
  const shownFilter = useRef<RecordFilter | null>(null);
  useEffect(() => {
    shownFilter.current = filter;
    return () => {
      shownFilter.current = null;
    };
  }, [filter]);
  const list = useCallback(() => listRecords(filter, count, () => shownFilter.current === filter), [filter, count]);
  const { value, error, refresh } = useFetched(list, {
    keepsPrevious: true,
    pollMs: () => POLL_MS,
  });
  useRefreshAfterWrites(refresh, Math.max(REFRESH_DELAY_MS, (value?.tookMs ?? 0) / REFRESH_LOAD_MAX));
  const isLoaded = value?.filter === filter;
  const records = value?.records ?? [];
  const hasMore = isLoaded && value.hasMore;
  const loadedCount = records.length;
  // Every fetch begins at the first key. Doubling keeps the cost of scrolling to the end linear.
  const loadMore = useCallback(() => {
    if (hasMore && loadedCount >= count) setExtent({ filter, count: 2 * loadedCount });
  }, [filter, hasMore, loadedCount, count]);
  return { records, isLoaded, hasMore, error, refresh, loadMore };
}
export type RecordList = ReturnType<typeof useRecordList>;

/** The value is null if the record does not exist. */
export function useRecord(key: string) {
  const read = useCallback(() => getClient().call('records.read', { key }), [key]);
  const fetched = useFetched(read, { pollMs: () => POLL_MS });
  useRefreshAfterWrites(fetched.refresh, REFRESH_DELAY_MS);
  return fetched;
}
