/** Aggregates the monitors' latency histograms and traces, and writes them to the store once per time window. */
import {
  TIERS,
  keyedHistograms,
  type LatencyHistory,
  type LatencyKey,
  type LatencyQuery,
  type LatencyRow,
} from '#core/shared/latency/latency-history.ts';
import type { TracePart } from '#protocol/traces.ts';
import type { TraceHead, TraceQuery } from '#core/shared/latency/trace-query.ts';
import type { SamplePush } from '#contract/contract.ts';
import { settleAll } from '../engine/concurrency.ts';
import type { Store } from '../store/store.ts';

const FLUSH_MS = TIERS[0].windowMs;

export type LatencyService = ReturnType<typeof createLatencyService>;

/** Creates the service, which buffers its data and flushes it to `store` every two seconds. */
export function createLatencyService(store: Pick<Store, 'request'>) {
  /** Histograms that have not been written yet, one per time window and key. `counts` maps a bucket to its count. */
  let pendingRows = new Map<string, { key: LatencyKey; startMs: number; counts: Map<number, number> }>();
  let parts: TracePart[] = [];
  let timer: NodeJS.Timeout | null = null;

  async function flush(): Promise<void> {
    if (timer !== null) clearTimeout(timer);
    timer = null;
    const pendingParts = parts;
    parts = [];
    const rows: LatencyRow[] = [...pendingRows.values()].map(({ key, startMs, counts }) => ({
      ...key,
      startMs,
      counts: [...counts].sort((a, b) => a[0] - b[0]),
    }));
    pendingRows = new Map();
    await settleAll([
      ...(pendingParts.length > 0 ? [store.request('traces', 'add', pendingParts)] : []),
      ...(rows.length > 0 ? [store.request('latencies', 'add', rows)] : []),
    ]);
  }

  /**
   * Flushes and ignores errors, because the journal already reports database failures. A failed write leaves a gap in
   * the latency history.
   */
  function flushQuietly(): void {
    flush().catch(() => null);
  }

  function flushSoon(): void {
    if (pendingRows.size > 0 || parts.length > 0) timer ??= setTimeout(flushQuietly, FLUSH_MS);
  }

  return {
    /** Adds a monitor's sample: its histograms, and the trace parts that the monitor retained (`kept`). */
    take({ monitor, receivedAtMs, sample }: SamplePush) {
      const startMs = Math.floor(receivedAtMs / FLUSH_MS) * FLUSH_MS;
      for (const { key, buckets } of keyedHistograms(sample, monitor)) {
        const name = `${startMs} ${key.series} ${key.kind} ${key.node}`;
        let row = pendingRows.get(name);
        if (row === undefined) {
          row = { key, startMs, counts: new Map() };
          pendingRows.set(name, row);
        }
        for (const [bucket, count] of buckets) row.counts.set(bucket, (row.counts.get(bucket) ?? 0) + count);
      }
      parts.push(...(sample.kept ?? []));
      flushSoon();
    },
    /** Reads the latency history, after flushing pending data so that it is current. Rejects with `journal-failed`. */
    async history(query: LatencyQuery): Promise<LatencyHistory> {
      await flush();
      return store.request('latencies', 'read', query);
    },
    /** Adds a trace part (one process's spans of a trace) that the panel itself recorded. */
    note(part: TracePart) {
      parts.push(part);
      flushSoon();
    },
    /** Lists stored traces, slowest first, after flushing pending data. */
    async traces(query: TraceQuery): Promise<TraceHead[]> {
      await flush();
      return store.request('traces', 'list', query);
    },
    async trace(trace: string): Promise<TracePart[]> {
      await flush();
      return store.request('traces', 'read', trace);
    },
    /** Flushes pending data, and resolves when that has finished or failed. */
    close: () => flush().catch(() => null),
  };
}
