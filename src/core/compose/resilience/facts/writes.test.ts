import { expect, test } from 'vitest';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { DB, GAVE_UP, query, RESET, timelineOf } from './traffic.testing.ts';
import { isWriteRequest, mayWrite, servedCalls } from './writes.ts';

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
