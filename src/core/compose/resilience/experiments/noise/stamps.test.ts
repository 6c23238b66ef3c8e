/** Columns such as `deleted_at`, whose value varies while its presence is a part of the outcome. */
import { expect, test } from 'vitest';
import { at, call, inserted, Notes, updated, type Seen } from '../experiments.testing.ts';
import { retryOf } from '../judge/experiments.ts';
import { renewedByFew, renewedIn } from './stamps.ts';

const WRITES = ['POST /a', 'POST /b'].map((request) => ({ request, appended: [] }));
const CUT = { write: 0, sent: [0], action: at('cut-before', call('UPDATE invites')) };
const INVITE = { id: 1, role: 'guest', used_at: null };

let ticks = 0;
const used = (more = {}) => updated('invites', INVITE, { used_at: `12:00:${(ticks += 1)}`, ...more });
const member = inserted('members', { id: 40 });

function kindUnderCut(seen: Seen, rewritten: string[] = []) {
  const notes = new Notes(WRITES, { rewritten }).learn(0, { rows: [member, used()] }, { rows: [member, used()] });
  return notes.experiments.judge(notes.run(CUT, seen)).kind;
}

test('a stamp must be there, with any value', () => {
  expect(kindUnderCut({ rows: [member, used()] })).toBeNull();
  expect(kindUnderCut({ rows: [member] })).toBe('lost-work');
  expect(kindUnderCut({ rows: [member], statuses: [500] })).toBe('partial-write');
});

test('a time of last use may be lost', () => {
  expect(kindUnderCut({ rows: [member] }, ['db: invites.used_at'])).toBeNull();
});

test.each([
  ['a read leaves too', [used()], null],
  ['no read leaves', [], 'partial-write'],
])('a failed request leaves only a stamp that %s', (_, byRead, kind) => {
  const notes = new Notes(WRITES).learn(0, { rows: [member, used()] }, { rows: [member, used()] });
  notes.record({ type: 'write-derived', atMs: 0, write: 9, of: 0, isRead: true });
  notes.run({ write: 9, sent: [9] }, { rows: byRead });
  expect(notes.experiments.judge(notes.run(CUT, { rows: [used()], statuses: [500] })).kind).toBe(kind);
});

test('a late webhook may renew its stamp', () => {
  const notes = new Notes(WRITES.map((one) => ({ ...one, hasIdentity: true }))).learn(
    0,
    { rows: [used()] },
    { rows: [used()] },
  );
  notes.record({ type: 'write-derived', atMs: 0, write: 9, of: 0, isLate: true });
  const kindOf = (row: ReturnType<typeof used>) =>
    notes.experiments.judge(notes.run({ write: 9, sent: [9] }, { rows: [row] })).kind;
  expect(kindOf(updated('invites', { ...INVITE, used_at: '11:00:00' }, { used_at: '13:00:00' }))).toBeNull();
  expect(kindOf(used())).toBe('repeated-write');
});

test('an edit must not take a stamp away, also after the references were repeated', () => {
  const edit = updated('invites', INVITE, { role: 'admin' });
  const notes = new Notes(WRITES).learn(0, { rows: [used()] }, { rows: [used()] }).learn(1, { rows: [edit] });
  for (const sent of [
    [0, 1],
    [1, 0],
    [0, 1],
    [1, 0],
  ])
    notes.run({ write: 0, sent }, { rows: [used({ role: 'admin' })] });
  const plan = { write: 0, sent: [1, 0], action: at('hold', call('UPDATE invites')) };
  const kindOf = (row: typeof edit) => notes.experiments.judge(notes.run(plan, { rows: [row] })).kind;
  expect([kindOf(edit), kindOf(used({ role: 'admin' }))]).toEqual(['race', null]);
});

const secret = () => `$2b$10$abcdefghijklmnop${(ticks += 1)}`;
const rotated = () => updated('invites', { id: 1, hash: 'old' }, { hash: secret() });

test.each([
  [['db: invites.hash'], 'lost-work'],
  [[], null],
])('a secret stays as it was, and the renewed columns are %j', (renewed, kind) => {
  const notes = new Notes(WRITES, { renewed }).learn(0, { rows: [member, rotated()] }, { rows: [member, rotated()] });
  const kinds = [[member], [member, rotated()]].map((rows) => notes.experiments.judge(notes.run(CUT, { rows })).kind);
  expect(kinds).toEqual([kind, null]);
});

test('a random value of a new row must be there', () => {
  const calls = [call('INSERT invites'), call('UPDATE invites')];
  const seen = (code: string | null, made = calls) => ({ rows: [inserted('invites', { id: 900, code })], calls: made });
  const notes = new Notes(WRITES).learn(0, seen(secret()), seen(secret()));
  const kinds = [null, secret()].map(
    (code) => notes.experiments.judge(notes.run(CUT, seen(code, calls.slice(0, 1)))).kind,
  );
  expect(kinds).toEqual(['lost-work', null]);
});

test('a secret and a future date are renewed, unless reads or most writes do that too', () => {
  const after = {
    hash: secret(),
    until: '2026-02-01 10:00',
    at: '2026-01-01T10:00:00.000Z',
    data: '{"token":"abcdefghijklmnopqrs"}',
  };
  const renewed = renewedIn(
    [updated('users', { id: 1, hash: '', until: '', at: '', data: '' }, after)],
    Date.parse('2026-01-01'),
  );
  expect(renewedByFew([{ renewed }, {}])).toEqual(['db: users.hash', 'db: users.until']);
  expect(renewedByFew([{ renewed }, { renewedBefore: renewed }])).toEqual([]);
  expect(renewedByFew([{ renewed }, { renewed }, {}])).toEqual([]);
});

test.each([
  [200, 'review'],
  [409, 'weak'],
])('a failed request leaves only a stamp, and its retry gets %i', (status, state) => {
  const notes = new Notes(WRITES).learn(0, { rows: [member, used()] }, { rows: [member, used()] });
  const cut = notes.run(CUT, { rows: [used()], statuses: [500] });
  notes.run(retryOf(CUT), { rows: status === 200 ? [member, used()] : [used()], statuses: [500, status] });
  expect(notes.experiments.judge(cut).state).toBe(state);
});

test('a hash is renewed also if it begins with its scheme in braces, as in Spring Security', () => {
  const after = { hash: `{bcrypt}${secret()}` };
  expect(renewedIn([updated('users', { id: 1, hash: '' }, after)], Date.parse('2026-01-01'))).toEqual([
    'db: users.hash',
  ]);
});
