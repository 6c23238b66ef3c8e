/** The event journal, plus snapshots of the cluster state so that startup need not replay every event. */
import { SNAPSHOT_VERSION, type ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import type { Db } from './database.ts';

/** Retention limits: the number of cluster runs, of events across all runs, and of snapshots. */
const RUNS_KEPT = 50;
const EVENTS_KEPT = 200_000;
const SNAPSHOTS_KEPT = 20;

type Row = { seq: number; hlc: string; at_ms: number; body: string };

export function journalTable(db: Db) {
  const selectEvents = (clauses: string) => `SELECT seq, hlc, at_ms, body FROM journal ${clauses}`;
  const insert = db.prepare<[number, string, number, string, string]>(
    'INSERT OR IGNORE INTO journal (seq, hlc, at_ms, type, body) VALUES (?, ?, ?, ?, ?)',
  );
  const newest = db.prepare<[], Row>(selectEvents('ORDER BY seq DESC LIMIT 1'));
  const after = db.prepare<[number, number], Row>(selectEvents('WHERE seq > ? ORDER BY seq LIMIT ?'));
  const before = db.prepare<[number, number], Row>(selectEvents('WHERE seq < ? ORDER BY seq DESC LIMIT ?'));
  const between = db.prepare<[number, number, number], Row>(
    selectEvents('WHERE at_ms >= ? AND at_ms < ? ORDER BY seq DESC LIMIT ?'),
  );
  const ofType = db.prepare<[string, number, number], Row>(
    selectEvents('WHERE type = ? AND seq > ? ORDER BY seq LIMIT ?'),
  );
  const nthNewestStart = db.prepare<[number], { seq: number }>(
    `SELECT seq FROM journal WHERE type = 'cluster-starting' AND json_extract(body, '$.adopted') = 0
     ORDER BY seq DESC LIMIT 1 OFFSET ?`,
  );
  const deleteBefore = db.prepare<[number]>('DELETE FROM journal WHERE seq < ?');
  const insertSnapshot = db.prepare<[number, number, string]>(
    'INSERT OR REPLACE INTO snapshots (seq, shape, picture) VALUES (?, ?, ?)',
  );
  const newestSnapshot = db.prepare<[number, number], { picture: string }>(
    'SELECT picture FROM snapshots WHERE seq <= ? AND shape = ? ORDER BY seq DESC LIMIT 1',
  );
  const dropSnapshots = db.prepare<[number]>(
    'DELETE FROM snapshots WHERE seq NOT IN (SELECT seq FROM snapshots ORDER BY seq DESC LIMIT ?)',
  );
  /** Deletes old events, keeping at most the newest `keep.runs` cluster runs and the newest `keep.events` events. */
  const trim = (keep: { runs: number; events: number }) => {
    const oldestRun = nthNewestStart.get(keep.runs - 1)?.seq ?? 0;
    const oldestEvent = (newest.get()?.seq ?? 0) - keep.events + 1;
    deleteBefore.run(Math.max(oldestRun, oldestEvent));
  };
  return {
    /** Startup state: the newest snapshot that this build can read, and all later events. */
    past() {
      const last = newest.get();
      const row = newestSnapshot.get(last?.seq ?? 0, SNAPSHOT_VERSION);
      const snapshot = row === undefined ? null : (JSON.parse(row.picture) as ClusterSnapshot);
      const since = after.all(snapshot?.seq ?? 0, EVENTS_KEPT).map(toEvent);
      return { lastSeq: last?.seq ?? 0, lastHlc: last?.hlc ?? null, snapshot, events: since };
    },
    append: db.transaction((added: readonly JournalEvent[]) => {
      for (const { seq, hlc, atMs, body } of added) insert.run(seq, hlc, atMs, body.type, JSON.stringify(body));
    }),
    after: ({ seq, limit }: { seq: number; limit: number }) => after.all(seq, limit).map(toEvent),
    /** Up to `limit` events before `seq`, newest first. A `seq` of null starts at the newest event. */
    before: ({ seq, limit }: { seq: number | null; limit: number }) =>
      before.all(seq ?? Number.MAX_SAFE_INTEGER, limit).map(toEvent),
    /** The newest `limit` events of the range, oldest first. */
    between: ({ fromMs, toMs, limit }: { fromMs: number; toMs: number; limit: number }) =>
      between.all(fromMs, toMs, limit).toReversed().map(toEvent),
    /** Up to `limit` events of one type after `afterSeq`, oldest first. */
    ofType: ({ type, afterSeq, limit }: { type: string; afterSeq: number; limit: number }) =>
      ofType.all(type, afterSeq, limit).map(toEvent),
    /** Sequence number of the latest cluster start, or null. Reattaching to a running cluster is not a start. */
    runStart: () => nthNewestStart.get(0)?.seq ?? null,
    trim,
    /** Saves a snapshot and applies the retention limits. */
    snapshot(snapshot: ClusterSnapshot) {
      insertSnapshot.run(snapshot.seq, SNAPSHOT_VERSION, JSON.stringify(snapshot));
      dropSnapshots.run(SNAPSHOTS_KEPT);
      trim({ runs: RUNS_KEPT, events: EVENTS_KEPT });
    },
  };
}

const toEvent = (row: Row): JournalEvent => ({
  seq: row.seq,
  hlc: row.hlc,
  atMs: row.at_ms,
  body: JSON.parse(row.body) as JournalEvent['body'],
});
