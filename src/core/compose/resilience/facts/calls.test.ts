import { expect, test } from 'vitest';
import {
  elapsedMs,
  hasFailedBy,
  hasResponse,
  isBlockingRead,
  isBroker,
  isDatabase,
  isFailedConnect,
  isHousekeeping,
  isInFlightAt,
  isOpaque,
  latestEnd,
  nameOf,
} from './calls.ts';
import { query, request, RESET, SENT } from './traffic.testing.ts';

test('a call without a command is named by its protocol', () => {
  expect([query(0), query(0, 1, { command: null })].map(nameOf)).toEqual(['SELECT items', 'postgres']);
});

test('a call is in flight until its end, and a one-way message never is', () => {
  const calls = [query(0, 99), query(0, 100), query(0, 101), query(0, Infinity), query(0, 200, SENT)];
  expect(calls.map((call) => isInFlightAt(call, 100))).toEqual([false, false, true, true, false]);
});

test('a call has not failed before its end', () => {
  expect([query(0, 50, RESET), query(0, 150, RESET), query(0, 50)].map((call) => hasFailedBy(call, 100))).toEqual([
    true,
    false,
    false,
  ]);
});

test('the time of a call is counted up to a limit', () => {
  const calls = [query(10, 20), query(10, 200), query(10, Infinity), query(150, 20)];
  expect(calls.map((call) => elapsedMs(call, 100))).toEqual([20, 90, 90, 0]);
});

test('outcomes are responses, failed connection attempts, or neither', () => {
  const calls = (['answered', 'error', 'refused', 'unanswered', 'reset', 'gave-up'] as const).map((outcome) =>
    query(0, 1, { outcome }),
  );
  expect(calls.filter(hasResponse).map(({ outcome }) => outcome)).toEqual(['answered', 'error']);
  expect(calls.filter(isFailedConnect).map(({ outcome }) => outcome)).toEqual(['refused', 'unanswered']);
});

test('only whole names of probes and logins are housekeeping', () => {
  const probes = ['PING', 'hello', 'CLIENT SETINFO', 'saslStart', 'SELECT', 'ApiVersions'];
  const others = [null, 'SELECT items', 'GET /ping', 'pinged', 'INSERT SELECT'];
  expect([...probes, ...others].filter((command) => isHousekeeping(query(0, 1, { command })))).toEqual(probes);
});

test('only Redis has blocking reads', () => {
  const blocking = ['BLPOP', 'BRPOPLPUSH', 'BZPOPMIN', 'XREADGROUP'];
  const commands = [...blocking, 'BITCOUNT', 'GET', 'JSON.BLOB', null];
  expect(commands.filter((command) => isBlockingRead(query(0, 1, { protocol: 'redis', command })))).toEqual(blocking);
  expect(isBlockingRead(query(0, 1, { command: 'BLPOP' }))).toBe(false);
});

test('protocols are opaque, of a database, of a broker, or none of those', () => {
  const groups = [
    ['tls', 'tcp'],
    ['postgres', 'mysql', 'mongodb'],
    ['amqp', 'amqp-1.0', 'kafka', 'nats', 'mqtt'],
  ];
  const all = [...groups.flat(), 'http', 'redis'];
  expect([isOpaque, isDatabase, isBroker].map((isOfKind) => all.filter(isOfKind))).toEqual(groups);
});

test('the latest end counts the requests that had begun, and one in flight never ends', () => {
  const endBy = latestEnd([request(10, 500), request(20, 10), request(600, 1_000)], 1_000);
  expect([9, 10, 25, 599, 600].map(endBy)).toEqual([-Infinity, 510, 510, 510, Infinity]);
});
