/** A job and a later request to its record, each held while the other runs. */
import { expect, test } from 'vitest';
import type { Row } from '#protocol/store-changes.ts';
import { at, call, inserted, Notes, updated } from '../experiments.testing.ts';
import { mayCancel, staleEditsOf } from './follow-ups.ts';

const WRITES = ['POST /sites', 'PATCH /sites/*'].map((request) => ({ request, appended: [] }));
const BUILD = call('UPDATE sites', { from: 'worker', isJob: true });
const BUILT = { id: 7, theme: 'light', page: 'light', state: 'built' };
const site = (cells: Row) => [inserted('sites', { ...BUILT, ...cells })];

function notesOf(edit: Row, calls = [call('SELECT sites'), call('UPDATE sites')]): Notes {
  const notes = new Notes(WRITES)
    .learn(0, { rows: site({}), calls: [call('INSERT sites'), BUILD] })
    .learn(1, { rows: [updated('sites', BUILT, edit)], calls });
  notes.run({ write: 0, sent: [0, 1] }, { rows: site(edit) });
  return notes;
}

test('an edit is held over the job only if it reads the row first', () => {
  const editsOf = ({ experiments }: Notes) => staleEditsOf(experiments.normalOf(0), experiments.normalOf(1));
  expect(editsOf(notesOf({ theme: 'dark' }))).toMatchObject([{ point: { from: 'api' }, job: { from: 'worker' } }]);
  expect(editsOf(notesOf({ theme: 'dark' }, [call('UPDATE sites')]))).toEqual([]);
});

test.each([
  ['keeps the job’s result', {}, { theme: 'dark' }, null],
  ['overwrites it', {}, { theme: 'dark', page: null }, 'race'],
  ['has made the job wait, which then does something else', { page: null }, { theme: 'dark', page: 'dark' }, null],
])('an edit that %s', (_, interim, final, kind) => {
  const notes = notesOf({ theme: 'dark' });
  const plan = { write: 0, sent: [0, 1], action: at('stale-edit', call('UPDATE sites')) };
  expect(notes.experiments.judge(notes.run(plan, { interim: site(interim), rows: site(final) })).kind).toBe(kind);
});

test.each([
  ['runs again', { page: 'dark' }, null],
  ['gives up', { page: null, state: 'queued' }, null],
  ['stores its old result as the last', {}, 'race'],
])('an edit asks for the job again, which %s', (_, final, kind) => {
  const notes = notesOf({ theme: 'dark', page: 'dark' }, [call('UPDATE sites'), BUILD]);
  const seen = {
    interim: site({ theme: 'dark', page: null, state: 'queued' }),
    rows: site({ theme: 'dark', ...final }),
  };
  const plan = { write: 0, sent: [0, 1], action: at('follow-up', BUILD) };
  expect(notes.experiments.judge(notes.run(plan, seen)).kind).toBe(kind);
});

test.each([
  ['is overwritten', 'cancelled', 'built', 200, 'race'],
  ['stays', 'cancelled', 'cancelled', 200, null],
  ['is completed by the job', 'cancelling', 'cancelled', 200, null],
  ['is refused during the job too', 'building', 'built', 409, null],
])('a cancellation that is refused after the job, and %s', (_, interim, final, status, kind) => {
  const cancelled = [updated('sites', { ...BUILT, state: 'building' }, { state: interim.replace('building', 'off') })];
  const notes = new Notes(WRITES)
    .learn(0, { rows: site({}), calls: [call('INSERT sites'), BUILD] })
    .learn(1, { rows: cancelled, calls: [call('UPDATE sites')] });
  notes.run({ write: 0, sent: [0, 1] }, { rows: site({}), statuses: [200, 409] });
  const race = notes.run(
    { write: 0, sent: [0, 1], action: at('follow-up', BUILD) },
    { interim: site({ state: interim }), rows: site({ state: final }), statuses: [200, status] },
  );
  expect(mayCancel(notes.experiments.normalOf(0), notes.experiments.normalOf(1))).toBe(true);
  expect(notes.experiments.judge(race).kind).toBe(kind);
});

test.each([
  ['overwrites the sum with its stale one', [], 90, 'race'],
  ['does so beside the receipt of the top-up', [call('INSERT receipts', { from: 'worker', isJob: true })], 90, 'race'],
  ['subtracts from the new sum', [], 140, null],
  ['gives up', [], 150, null],
  ['may have served both requests', [BUILD], 90, null],
])('a top-up adds to a number while the job waits to lower it, and the job %s', (_, jobs, final, kind) => {
  const credits = (to: number, from = 100) => [updated('sites', { id: 7, credits: from }, { credits: to })];
  const notes = new Notes(WRITES)
    .learn(0, { rows: credits(90), calls: [call('INSERT builds'), BUILD] })
    .learn(1, { rows: credits(140, 90), calls: [call('UPDATE sites'), ...jobs] });
  notes.run({ write: 0, sent: [0, 1] }, { rows: credits(140) });
  const plan = { write: 0, sent: [0, 1], action: at('follow-up', BUILD) };
  expect(notes.experiments.judge(notes.run(plan, { interim: credits(150), rows: credits(final) })).kind).toBe(kind);
});
