import { expect, test } from 'vitest';
import { CallPositions } from './call-positions.ts';

function nameOf(redacted: string): string {
  const decoded = { commands: ['UPDATE t'], queries: [{ redacted, statement: redacted }] };
  const packet = { bytes: new Uint8Array(), payloadStart: 0, payloadEnd: 0 };
  return new CallPositions().next('postgres', packet as never, decoded as never, 0).name;
}

test.each([
  ['INSERT INTO t (a, b) VALUES (?, NULL)', 'INSERT INTO t (b, a) VALUES (NULL, ?)', true],
  ['UPDATE t SET a = $1, b = $2', 'UPDATE t SET b = $1, a = $2', true],
  ['UPDATE t SET a = ?', 'UPDATE t SET a = NULL', false],
  ['UPDATE t SET a = a - ?, b = b + ?', 'UPDATE t SET a = a + ?, b = b - ?', false],
])('%s and %s are one position: %s', (one, other, isSame) => {
  expect(nameOf(one) === nameOf(other)).toBe(isSame);
});

test.each([
  ['SELECT Move(id, ?) FROM accounts', 'write'],
  ['SELECT count(*), remove(id) FROM accounts', 'read'],
  ['SELECT move FROM accounts', 'read'],
])('beside a function `move` that writes, %s is a %s', (main, role) => {
  const query = { main, sql: main, redacted: main, statement: main, name: 'SELECT accounts' };
  const decoded = { commands: [query.name], queries: [query] };
  const packet = { bytes: new Uint8Array(), payloadStart: 0, payloadEnd: 0 };
  expect(new CallPositions(new Set(['move'])).next('postgres', packet as never, decoded as never, 0).role).toBe(role);
});
