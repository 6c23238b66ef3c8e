/**
 * Stores sampled traces. Each row is a trace part: the spans that one node recorded. The `because` column holds the
 * reason for retaining the trace. When the table is full, randomly sampled traces (`chance`) are evicted first, then
 * the oldest.
 */
import type { TracePart } from '#protocol/traces.ts';
import { groupsOf, type TraceHead, type TraceQuery } from '#core/shared/latency/trace-query.ts';
import type { Db } from './database.ts';

export const TRACE_TABLE = `CREATE TABLE traces (
     trace TEXT NOT NULL,
     part TEXT NOT NULL,
     at_ms INTEGER NOT NULL,
     duration_ms REAL NOT NULL,
     outcome TEXT NOT NULL,
     because TEXT NOT NULL,
     body TEXT NOT NULL,
     PRIMARY KEY (trace, part)
   ) STRICT, WITHOUT ROWID;
   CREATE INDEX traces_times ON traces (at_ms);
   CREATE INDEX traces_durations ON traces (duration_ms);`;

const PARTS_MAX = 20_000;
/** When the table exceeds its limit, this many additional rows are deleted, so that trimming is rarely needed. */
const TRIM_EXTRA_PARTS = 1_000;
/** How many of the slowest traces are scanned when filtering by group. */
const SEARCHED_MAX = 5_000;

export function traceTable(db: Db) {
  const put = db.prepare<[string, string, number, number, string, string, string]>(
    'INSERT OR REPLACE INTO traces (trace, part, at_ms, duration_ms, outcome, because, body) VALUES (?, ?, ?, ?, ?, ?, ?)',
  );
  const slowest = db.prepare<[number, number, string, number], { body: string }>(
    `SELECT body FROM traces WHERE at_ms >= ? AND at_ms < ? AND outcome <> ?
     ORDER BY duration_ms DESC LIMIT ?`,
  );
  const read = db.prepare<[string], { body: string }>('SELECT body FROM traces WHERE trace = ? ORDER BY at_ms');
  const count = db.prepare<[], { parts: number }>('SELECT count(*) AS parts FROM traces');
  const drop = db.prepare<[number]>(
    `DELETE FROM traces WHERE (trace, part) IN
     (SELECT trace, part FROM traces ORDER BY because = 'chance' DESC, at_ms LIMIT ?)`,
  );
  return {
    add: db.transaction((parts: readonly TracePart[]) => {
      for (const part of parts) {
        const { trace, atMs, durationMs, outcome, because } = part;
        put.run(trace, part.part, Math.floor(atMs), durationMs, outcome, because, JSON.stringify(part));
      }
    }),
    /** Lists the traces that match a query, slowest first. */
    list({ fromMs, toMs, by, group, failedOnly, limit }: TraceQuery): TraceHead[] {
      const scanLimit = group === null ? limit : SEARCHED_MAX;
      // The third argument is the outcome to exclude; '' excludes none.
      const parts = slowest.all(fromMs, toMs, failedOnly ? 'ok' : '', scanLimit).map(toPart);
      const matching = group === null ? parts : parts.filter((part) => groupsOf(part, by).has(group));
      return matching.slice(0, limit).map(({ spans, ...head }) => ({ ...head, node: spans[0]?.node ?? '' }));
    },
    /** All parts of a trace, oldest first. */
    read: (trace: string) => read.all(trace).map(toPart),
    trim() {
      const excess = (count.get()?.parts ?? 0) - PARTS_MAX;
      if (excess > 0) drop.run(excess + TRIM_EXTRA_PARTS);
    },
  };
}

const toPart = ({ body }: { body: string }): TracePart => JSON.parse(body) as TracePart;
