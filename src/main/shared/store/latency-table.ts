/**
 * Stores the latency history: one histogram per time window, series, kind and node. The history is kept in several
 * resolutions (`TIERS`, finest first), each with a window length (`windowMs`) and a retention time (`keptMs`).
 */
import {
  historyOf,
  stepFor,
  tierFor,
  TIERS,
  type LatencyHistory,
  type LatencyQuery,
  type LatencyRow,
  type Tier,
} from '#core/shared/latency/latency-history.ts';
import { packCounts, unpackCounts } from '#core/shared/latency/packed-counts.ts';
import { mergeAll } from '#core/shared/load/latency-counts.ts';
import type { Db } from './database.ts';

export const LATENCY_TABLE = `CREATE TABLE latencies (
     window_ms INTEGER NOT NULL,
     start_ms INTEGER NOT NULL,
     series TEXT NOT NULL,
     kind TEXT NOT NULL,
     node TEXT NOT NULL,
     counts BLOB NOT NULL,
     PRIMARY KEY (window_ms, start_ms, series, kind, node)
   ) STRICT, WITHOUT ROWID;
   CREATE INDEX journal_times ON journal (at_ms);`;

/** Row limit per resolution, however many nodes there are; the oldest rows are dropped first. */
const ROWS_MAX = 100_000;

type Row = { start_ms: number; series: string; kind: string; node: string; counts: Uint8Array };

export function latencyTable(db: Db) {
  const selectCounts = db.prepare<[number, number, string, string, string], { counts: Uint8Array }>(
    'SELECT counts FROM latencies WHERE window_ms = ? AND start_ms = ? AND series = ? AND kind = ? AND node = ?',
  );
  const put = db.prepare<[number, number, string, string, string, Uint8Array]>(
    'INSERT OR REPLACE INTO latencies (window_ms, start_ms, series, kind, node, counts) VALUES (?, ?, ?, ?, ?, ?)',
  );
  const between = db.prepare<[number, number, number], Row>(
    'SELECT start_ms, series, kind, node, counts FROM latencies WHERE window_ms = ? AND start_ms >= ? AND start_ms < ?',
  );
  const oldest = db.prepare<[number], number | null>('SELECT min(start_ms) FROM latencies WHERE window_ms = ?').pluck();
  const anyBetween = db.prepare<[number, number, number]>(
    'SELECT 1 FROM latencies WHERE window_ms = ? AND start_ms > ? AND start_ms <= ? LIMIT 1',
  );
  /** Returns the finest resolution that suits the query's length and still holds all data in the queried range. */
  function tierOf({ fromMs, toMs }: LatencyQuery): Tier {
    const candidates = TIERS.slice(TIERS.indexOf(tierFor(toMs - fromMs)));
    /** Whether this resolution stores a histogram that ends after `fromMs` and no later than `untilMs`. */
    const hasWindowEndingBy = ({ windowMs }: Tier, untilMs: number): boolean =>
      Boolean(anyBetween.get(windowMs, fromMs - windowMs, untilMs - windowMs));
    const isComplete = ({ windowMs }: Tier): boolean => {
      const dataStartMs = oldest.get(windowMs) ?? toMs;
      // This resolution is incomplete if another one holds older data within the queried range.
      return !candidates.some((other) => hasWindowEndingBy(other, dataStartMs));
    };
    return candidates.find(isComplete) ?? TIERS[0];
  }
  const drop = db.prepare<[number, number]>('DELETE FROM latencies WHERE window_ms = ? AND start_ms < ?');
  const nthNewest = db.prepare<[number, number], { start_ms: number }>(
    'SELECT start_ms FROM latencies WHERE window_ms = ? ORDER BY start_ms DESC LIMIT 1 OFFSET ?',
  );
  return {
    /**
     * Merges the rows into the histograms of every resolution. Rows may belong to any time window, including past ones.
     */
    add: db.transaction((rows: readonly LatencyRow[]) => {
      for (const { windowMs } of TIERS) {
        for (const { startMs, series, kind, node, counts } of rows) {
          const start = Math.floor(startMs / windowMs) * windowMs;
          const existing = selectCounts.get(windowMs, start, series, kind, node);
          const sum = existing === undefined ? counts : mergeAll([unpackCounts(existing.counts), counts]);
          put.run(windowMs, start, series, kind, node, packCounts(sum));
        }
      }
    }),
    read(query: LatencyQuery): LatencyHistory {
      const tier = tierOf(query);
      const stepMs = stepFor(query.toMs - query.fromMs, tier);
      const fromMs = Math.floor(query.fromMs / stepMs) * stepMs;
      return historyOf(between.all(tier.windowMs, fromMs, query.toMs).map(toRow), query, stepMs);
    },
    /** Applies each resolution's retention time and row limit. */
    trim(nowMs: number) {
      for (const { windowMs, keptMs } of TIERS) {
        // The start time of the newest row that does not fit within ROWS_MAX; -1 if all rows fit.
        const excessStartMs = nthNewest.get(windowMs, ROWS_MAX)?.start_ms ?? -1;
        drop.run(windowMs, Math.max(nowMs - keptMs - windowMs, excessStartMs + 1));
      }
    },
  };
}

const toRow = ({ start_ms, series, kind, node, counts }: Row): LatencyRow => ({
  startMs: start_ms,
  series: series as LatencyRow['series'],
  kind,
  node,
  counts: unpackCounts(counts),
});
