import { expect, test } from 'vitest';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { Call } from '../recording/events.ts';
import { DB, GAVE_UP, query, RESET, timelineOf } from './traffic.testing.ts';
import { commitsOf, isWriteRequest, mayWrite, servedCalls } from './writes.ts';

test('any call may write, unless it plainly does not', () => {
  const reads = ['SELECT items', 'GET', 'HGETALL', 'PING', 'BLPOP', 'MULTI'];
  const others = ['EVALSHA', '?', null, 'INSERT SELECT', 'COMMIT'];
  expect([...reads, ...others].filter((command) => mayWrite(query(0, 1, { protocol: 'redis', command })))).toEqual(
    others,
  );
  expect(mayWrite(query(0, 1, { write: 'once' }))).toBe(true);
});

test('closing a cursor is no write', () => {
  const commands = ['DECLARE', 'FETCH', 'CLOSE', 'CALL'];
  expect(commands.filter((command) => mayWrite(query(0, 1, { protocol: 'postgres', command })))).toEqual(['CALL']);
});

test('a request asks for a change by its method', () => {
  expect(['POST /', 'DELETE /a', 'GET /', 'GET /POST /', 'POSTGRES'].map(isWriteRequest)).toEqual([
    true,
    true,
    false,
    false,
    false,
  ]);
});

/** For each write among the commands, the start of its COMMIT. A command's start is its index. */
function commits(commands: string[], fields: (index: number) => Partial<Call> = () => ({})): (number | null)[] {
  const calls = commands.map((command, index) =>
    query(index, 0.5, {
      command,
      callerPort: 1,
      ...(/INSERT|PUBLISH /.test(`${command} `) && { write: 'once' }),
      ...fields(index),
    }),
  );
  return [...commitsOf(calls).values()].map((commit) => commit?.startMs ?? null);
}

test('a write takes effect with the COMMIT that ends its transaction', () => {
  expect(commits(['INSERT', 'BEGIN', 'INSERT', 'SELECT', 'COMMIT', 'INSERT', 'ROLLBACK', 'COMMIT'])).toEqual([
    null,
    4,
    null,
  ]);
  expect(commits(['INSERT', 'COMMIT', 'INSERT'])).toEqual([1, null]);
  expect(commits(['INSERT', 'SELECT END', 'ENDORSE', 'EXEC'])).toEqual([3]);
  expect(commits(['INSERT', 'COMMIT PREPARED', 'INSERT', 'ROLLBACK END'])).toEqual([null, null]);
  expect(commits(['INSERT', 'COMMIT', 'COMMIT'], (index) => ({ callerPort: index % 2 }))).toEqual([2]);
});

test('idempotent writes and publishes may be repeated', () => {
  expect(commits(['INSERT'], () => ({ write: 'idempotent' }))).toEqual([]);
  expect(commits(['PUBLISH', 'SPUBLISH'])).toEqual([]);
  expect(commits(['INSERT'], () => ({ protocol: 'amqp' }))).toEqual([]);
});

test('a third party has no tap, so a reset by it counts as a cut of a served call', () => {
  const served = (to: string) => {
    const timeline = timelineOf([query(1, 1, { to, ...RESET }), query(2, 1, { to, ...GAVE_UP })]);
    return servedCalls(timeline, { ...DB, to }, { startMs: 0, endMs: 9 }).map(({ outcome, isCut }) => [outcome, isCut]);
  };
  expect(served(OUTSIDE)).toEqual([
    ['answered', true],
    ['gave-up', undefined],
  ]);
  expect(served('db')).toEqual([
    ['reset', undefined],
    ['gave-up', undefined],
  ]);
});
