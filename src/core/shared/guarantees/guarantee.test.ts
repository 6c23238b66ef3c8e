import { expect, test } from 'vitest';
import { guaranteeResult, type Violation } from './guarantee-result.ts';
import { guaranteeSchema } from './guarantee.ts';

const register = {
  kind: 'register',
  name: 'settings survive',
  target: 'api:8080',
  write: { request: 'PUT /settings/{key}', body: '{value}' },
  read: { request: 'GET /settings/{key}' },
};

test('a minimal guarantee is completed with defaults', () => {
  expect(guaranteeSchema.parse(register)).toEqual({ ...register, clients: 5, keys: 5, rate: 50, timeout: 2_000 });
});

test.each([
  ['an unknown kind', { ...register, kind: 'map' }],
  ['a request of another kind', { ...register, add: register.write }],
  ['a path without a method', { ...register, read: { request: '/settings/{key}' } }],
  ['a duration without a unit', { ...register, timeout: '2' }],
])('rejects %s', (_, given) => {
  expect(guaranteeSchema.safeParse(given).success).toBe(false);
});

test('numbers may be written in quotes', () => {
  const given = { ...register, clients: '4', keys: '2', rate: '20/s', write: { ...register.write, done: ['201'] } };
  expect(guaranteeSchema.parse(given)).toMatchObject({ clients: 4, keys: 2, rate: 20, write: { done: [201] } });
});

const redis = { ...register, write: { request: 'SET {key} {value}' }, read: { request: 'GET {key}' } };

test.each([
  [{ ...redis, target: 'mysql://primary:3306' }, 'mysql:// is not supported'],
  [{ ...redis, target: 'mongodb://primary' }, 'write a command as JSON'],
  [{ ...redis, target: 'mongodb://primary/db?w=1' }, 'options after ? are not supported'],
  [{ ...redis, target: ['postgres://a', 'b:5432'] }, 'the same scheme'],
  [{ ...redis, target: 'postgres://a', read: { request: 'SELECT * FROM "{key}"' } }, 'can only stand for values'],
  [{ ...redis, target: ['redis://a:6379', 'mongodb+srv://b'] }, 'mongodb+srv:// is not supported'],
  [{ ...redis, target: 'rediss://a:6379' }, 'rediss:// is not supported'],
  [{ ...register, target: 'redis://a:6379' }, 'this is an HTTP request'],
  [{ ...redis, read: { request: 'SELECT v FROM t' } }, 'SQL needs a postgres:// target'],
  [{ ...redis, read: { request: 'EVAL "return 1 0' } }, 'a quote is not closed'],
])('rejects an unsupported protocol: %j', (given, message) => {
  expect(guaranteeSchema.safeParse(given).error?.issues[0]?.message).toContain(message);
});

const counts = {
  operations: 12,
  unknownOutcomes: 2,
  writes: 6,
  reads: 4,
  keys: 2,
  keysReadAtEnd: 2,
  firstWriteAtMs: 1,
  lost: 0,
  violations: 0,
  lastViolationAtMs: 0,
  hasReadOwnWrite: true,
  lastRead: null,
  lastFailure: null,
  gap: null,
};

test.each([
  [{}, 'kept', '6 writes and 4 reads agree; the final read covered 2 of 2 keys.'],
  [{ writes: 0, lastFailure: 'api is down.' }, 'unknown', 'No write was acknowledged. Last response: api is down.'],
  [{ reads: 0 }, 'unknown', 'No read succeeded.'],
  [{ keysReadAtEnd: 1 }, 'unknown', 'The final read covered only 1 of 2 keys.'],
  [{ hasReadOwnWrite: false }, 'unknown', 'No read returned a written value: check both requests, and `value`.'],
  [{ gap: 'Stopped.' }, 'unknown', 'Stopped.'],
])('with %j the verdict is %s', (evidence, verdict, reason) => {
  expect(guaranteeResult(register, { ...counts, ...evidence }, null)).toMatchObject({ verdict, reason });
});

test('a violation takes precedence over everything else', () => {
  const violation: Violation = { atMs: 1, key: 'a', sentence: 'Lost.', operations: [] };
  expect(guaranteeResult(register, { ...counts, reads: 0, keysReadAtEnd: 1 }, violation)).toMatchObject({
    verdict: 'broken',
    reason: 'Lost.',
    counts: { lost: null },
    violation,
  });
  expect(guaranteeResult(register, { ...counts, lost: 3, violations: 1 }, violation).reason).toBe(
    '3 of 6 acknowledged writes lost; 2 unknown outcomes; 1 violation. First: Lost.',
  );
});
