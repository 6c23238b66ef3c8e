/** A request during the job of a new record, against simulated designs of both. */
import { expect, test } from 'vitest';
import type { Row, RowChange } from '#protocol/store-changes.ts';
import { call, Notes } from '../experiments/experiments.testing.ts';
import { followUpHoldsOf } from '../experiments/cases/follow-ups.ts';

/** Each table has at most one row. */
type Db = { videos?: Row | undefined; frames?: Row | undefined };
/** `read` is the record as it was when the job began. */
type Job = (db: Db, read: Row | undefined) => Db;
type Request = (db: Db) => Db;

const CREATED: Db = { videos: { id: 7, title: 'Old', state: 'new', seconds: null, shown: null } };
const FRAME = { id: 30, video_id: 7 };
const RESULT = { state: 'ready', seconds: 90 };

const set =
  (columns: (video: Row) => Row): Request =>
  (db) => ({ ...db, videos: db.videos && { ...db.videos, ...columns(db.videos) } });
const [rename, archive] = [set(() => ({ title: 'New' })), set(() => ({ state: 'archived' }))];
const publish = set(({ seconds = null }) => ({ shown: seconds }));
const remove: Request = () => ({});
const clearFrames: Request = (db) => ({ ...db, frames: undefined });

const savesAll: Job = (db, read) => ({ frames: FRAME, videos: db.videos && { ...read, ...RESULT } });
const savesOwn: Job = (db) => ({ ...set(() => RESULT)(db), frames: FRAME });
const upserts: Job = (db, read) => ({ ...db, videos: { ...read, ...db.videos, ...RESULT } });
const checksAgain: Job = (db, read) => (db.videos?.['state'] === 'new' ? savesOwn(db, read) : db);

const changesOf = (before: Db, after: Db): RowChange[] =>
  (['videos', 'frames'] as const)
    .map((table) => ({ store: 'db', table, key: ['id'], before: before[table] ?? null, after: after[table] ?? null }))
    .filter((row) => JSON.stringify(row.before) !== JSON.stringify(row.after));

/** What the job has undone. */
function undoneBy(job: Job, request: Request, status = 200, isRefusedAfterJob = false): string[] {
  const done = job(CREATED, CREATED.videos);
  const calls = [call('INSERT videos'), call('UPDATE videos', { from: 'worker', isJob: true, connection: 1 })];
  const notes = new Notes(['POST /videos', 'later'].map((name) => ({ request: name, appended: [] })))
    .learn(0, { rows: changesOf({}, done), calls })
    .learn(1, { rows: changesOf(done, request(done)) });
  const [action, ...more] = followUpHoldsOf(notes.experiments.normalOf(0), notes.experiments.normalOf(1));
  expect([action?.point.from, more]).toEqual(['worker', []]);
  const [plan, interim] = [{ write: 0, sent: [0, 1] }, status === 200 ? request(CREATED) : CREATED];
  const refused = { rows: changesOf({}, done), statuses: [201, 409] };
  notes.run(plan, isRefusedAfterJob ? refused : { rows: changesOf({}, request(done)) });
  const held = notes.run(
    { ...plan, ...(action && { action }) },
    { interim: changesOf({}, interim), rows: changesOf({}, job(interim, CREATED.videos)), statuses: [201, status] },
  );
  return notes.experiments.judge(held).differences.map(({ table, column }) => column ?? table);
}

test.each([
  ['saves the whole row undoes a new title', savesAll, rename, 'title'],
  ['sets a state without a condition undoes another', savesOwn, archive, 'state'],
  ['adds rows leaves them without their record', savesOwn, remove, 'frames'],
  ['upserts brings a deleted record back', upserts, remove, 'videos'],
])('a job that %s', (_, job, request, undone) => {
  expect(undoneBy(job, request)).toEqual([undone]);
});

test('a job that checks its record again is never accused, although it then ends differently', () => {
  for (const request of [rename, archive, publish, remove, clearFrames])
    expect(undoneBy(checksAgain, request)).toEqual([]);
});

test('a request may be refused until the job has ended', () => {
  expect(undoneBy(savesAll, rename, 409)).toEqual([]);
});

test('a request that is refused after the job must still stay if it has come in time', () => {
  expect([savesOwn, checksAgain].map((job) => undoneBy(job, archive, 200, true))).toEqual([['state'], []]);
});
