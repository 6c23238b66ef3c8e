import { expect, test } from 'vitest';
import { callsOf, normalOf, query, request, usually } from '../facts/traffic.testing.ts';
import type { Audit } from './audit.ts';
import { isAudited } from './write-path.ts';

const QUEUE = { from: 'api', to: 'redis', port: 6_379 };
const redis = callsOf({ ...QUEUE, protocol: 'redis', command: 'LPOP' }, 1);
const audit = {
  writers: [0],
  requests: [],
  destinations: [{ place: { store: 'db' } }],
  ledger: { stores: new Set(['db', 'redis']) },
} as unknown as Audit;

test.each([
  ['only reads', { command: 'SELECT orders' }, false],
  ['writes', { command: 'INSERT receipts', write: 'once' }, true],
] as const)('whether a queue is audited if its worker runs in the web service, and %s', (_, job, expected) => {
  const normal = normalOf(
    usually((atMs) => [
      request(atMs, 40, { command: 'POST /orders', own: 0 }),
      query(atMs + 5, 5, { command: 'INSERT orders', write: 'once' }),
      redis(atMs + 20, 1, { command: 'RPUSH', write: 'once' }),
      redis(atMs + 400),
      query(atMs + 410, 5, job),
    ]),
  );
  const usage = normal.usage(QUEUE);
  expect(usage && isAudited(normal, audit, usage, new Set())).toBe(expected);
});
