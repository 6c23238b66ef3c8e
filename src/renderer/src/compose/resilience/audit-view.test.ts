import { afterEach, expect, test } from 'vitest';
import { parseRequests } from '#core/compose/workload/parse-requests.ts';
import { describeAudit, type AuditSummary } from '#core/compose/resilience/audit/summary.ts';
import { setLanguage } from '../../shared/messages/i18n.ts';
import { ignoredIn, readsProblem, scopeOf, usedReads, writesIn } from './audit-view.ts';
import { isAboutRequests } from './resilience-view.ts';

afterEach(() => setLanguage('en'));

const auditIn = (name: string): AuditSummary => ({
  prefix: 'zq',
  writes: 9,
  unread: [],
  requests: [
    {
      request: 'POST /orders',
      isMarked: true,
      destinations: [{ name, amount: 1, lagMs: 0, isCounter: false }],
      rejected: [
        { key: 'db: events', reason: 'ignored' },
        { key: 'redis: cache:*', reason: 'temporary' },
      ],
    },
    { request: 'POST /login', isMarked: false, destinations: [], rejected: [] },
  ],
});

test('a line that is still being typed has no write', () => {
  expect(writesIn('POST web:80/b -d')).toEqual([]);
});

test('a read needs a marked request', () => {
  const reads = parseRequests('GET web:80/orders?q={value}');
  expect(readsProblem(reads, parseRequests('POST web:80/orders'))).toContain('{value}');
  expect(readsProblem(reads, parseRequests('POST web:80/orders?n={value}'))).toBeNull();
});

test('a request has its own destinations beside it, and a write without any is a warning', () => {
  const notes = describeAudit(auditIn('db: orders'), true);
  const check = { status: 200, location: null, services: null, isRedacted: false, problem: null };
  expect(scopeOf({ ...check, request: 'POST web:80/orders' }, notes)).toEqual({
    places: 'db: orders (×1)',
    leftOut: [expect.stringContaining('db: events'), expect.stringContaining('redis: cache:*')],
  });
  expect(scopeOf({ ...check, request: 'GET web:80/orders' }, notes)).toEqual({ places: '', leftOut: [] });
  expect(notes.filter(isAboutRequests).map(({ text }) => text)).toEqual(['resilience.audit.unmarked']);
});

test('a stored report says what its run left out, and whether it had reads', () => {
  expect(ignoredIn({ audit: auditIn('db: orders') })).toBe('db: events');
  expect(usedReads({ audit: auditIn('db: orders') })).toBe(false);
  expect(usedReads({ audit: auditIn('web: GET /orders?q=…') })).toBe(true);
});
