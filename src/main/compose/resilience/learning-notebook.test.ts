import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import type { ObservedRequest } from '#core/compose/project/requests.ts';
import { captured } from '#core/compose/workload/captured.testing.ts';
import type { Captured } from '#core/compose/workload/learned-requests.ts';
import { operationOf } from '#core/compose/workload/graphql-operation.ts';
import { markStep, plainStep } from '#core/compose/workload/write-steps.ts';
import { REQUEST_LIMITS } from '#core/shared/input/request-spec.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import { isNamed, Notebook } from './learning-notebook.ts';
import { LearningResults } from './learning-results.ts';

const SPAN = { startUs: 10, endUs: 20 };
const INSERT = { command: 'INSERT mails', write: 'once' } as const;
const API = { to: OUTSIDE, protocol: 'tls', port: 443, command: null } as const;
const WEBHOOK = { from: 'provider', to: 'web', protocol: 'http', write: 'once', askedUs: 5 } as const;
const update = (table: string, column: string) =>
  ({
    command: `UPDATE ${table}`,
    statement: `UPDATE ${table} SET "${column}" = ? WHERE id = ?`,
    write: 'idempotent',
  }) as const;

function notebookOf(requests: Captured[], calls: readonly Partial<ObservedRequest>[] = []): Notebook {
  const notebook = new Notebook();
  const defaults = { from: 'web', to: 'db', protocol: 'postgres', seenBy: 'caller', askedUs: 15 };
  const observed = calls.map((call) => ({ ...defaults, ...call }) as ObservedRequest);
  for (const request of requests) notebook.add(request);
  notebook.attribute(observed);
  notebook.findStoringReads(observed);
  return notebook;
}
const firstOf = (...args: Parameters<typeof notebookOf>) =>
  new LearningResults(notebookOf(...args)).list(() => null)[0];

test.each([
  [true, 'adds a row', [INSERT]],
  [true, 'changes a row', [update('users', 'is_subscribed')]],
  [true, 'queues a job', [{ protocol: 'redis', command: 'LPUSH', write: 'once' }]],
  [true, 'sends mail', [{ protocol: 'tcp', command: '', port: 587 }]],
  [true, 'spends credit', [update('users', 'credits_used')]],
  [true, 'changes a balance of tokens', [update('token_balances', 'n'), update('api_tokens', 'remaining')]],
  [true, 'calls an API over TLS', [API]],
  [true, 'calls an API that a job calls too', [API, { ...API, askedUs: 9e6 }]],
  [true, 'calls an API after its response', [{ ...API, askedUs: 9_000 }]],
  [false, 'precedes a call to an API by seconds', [{ ...API, askedUs: 2e6 }]],
  [
    false,
    'reads a hosted database',
    [
      { to: OUTSIDE, command: 'SELECT users' },
      { ...API, protocol: 'dns', port: 53 },
    ],
  ],
  [false, 'touches its session', [update('django_session', 'data'), { ...update('users', 'vu_le'), isTouch: true }]],
  [false, 'fills a cache', [{ protocol: 'redis', command: 'SETEX', write: 'idempotent' }]],
  [false, 'coincides with a webhook', [INSERT, { ...WEBHOOK, endedUs: 18 }]],
  [true, 'adds a row through its own API', [INSERT, { ...WEBHOOK, from: 'web', askedUs: 12, endedUs: 18 }]],
  [true, 'adds a row after a webhook', [INSERT, { ...WEBHOOK, endedUs: 12 }]],
  [false, 'coincides with a job', [INSERT, { ...INSERT, askedUs: 99 }]],
] as const)('is a write: %s for a GET that %s', (isWrite, _, calls) => {
  expect(firstOf([captured('GET /invoices/7', SPAN)], calls)?.isWrite).toBe(isWrite);
});

test('a row that most reads add is an access log, but one row during several reads is not', () => {
  const reads = ['/orders', '/users', '/items'].map((path) => captured(`GET ${path}`, SPAN));
  expect([[INSERT, INSERT, INSERT], [INSERT]].map((calls) => firstOf(reads, calls)?.isWrite)).toEqual([false, true]);
});

test('a GET is not blamed for the row of a simultaneous write', () => {
  expect(firstOf([captured('GET /a', SPAN), captured('POST /a', SPAN)], [INSERT])?.isWrite).toBe(false);
});

/** The labels of the captures that a pattern names. */
const namedBy = (notebook: Notebook, pattern: string): string[] =>
  notebook.history.flatMap((one) => (isNamed(pattern, one) ? one.label : []));

test('a path as sent selects its own capture among those with one label', () => {
  const { history } = notebookOf(['POST /webhook/xq1', 'POST /webhook/xq2'].map((line) => captured(line)));
  expect(history.map((one) => [one.label, isNamed('POST /webhook/xq1', one)])).toEqual([
    ['POST web:80/webhook/*', true],
    ['POST web:80/webhook/*', false],
  ]);
});

const WIKI = ['submit wpText=a&wpSave=1', 'submit wpNewTitle=b&wpMove=1', 'delete wpReason=c'].map((line, startUs) => {
  const [action, body = ''] = line.split(' ');
  return captured(`POST /index.php?title=A&action=${action}`, { body, startUs });
});

test.each([
  ['POST web:80/index.php?title=… #submit.wpSave', [0]],
  ['POST web:80/index.php?title=… #submit.wpMove', [1]],
  ['POST /index.php #delete', [2]],
  ['POST /index.php?title=*&action=delete', [2]],
  ['POST web:80/index.php?title=…', [0, 1, 2]],
  ['POST /index.php #submit', [0, 1]],
  ['POST /index.php #*', [0, 1, 2]],
])('of three writes at one path, %s names %j', (pattern, indexes) => {
  const notebook = notebookOf(WIKI);
  const allowed = namedBy(notebook, pattern);
  expect(allowed.map((label) => WIKI.indexOf(notebook.requests.get(label)?.captured as Captured))).toEqual(indexes);
});

test('equal requests are two writes if only one deletes', () => {
  const requests = [SPAN, { startUs: 30, endUs: 40 }].map((span) => captured('POST /likes', { body: 'id=1', ...span }));
  const notebook = notebookOf(requests, [INSERT, { command: 'DELETE likes', write: 'idempotent', askedUs: 35 }]);
  expect([...notebook.requests.keys()]).toContain('POST web:80/likes #deletes');
});

test.each([
  [WIKI.slice(0, 2), WIKI.slice(1, 2), '#submit.wpMove'],
  [WIKI.slice(0, 1), WIKI.slice(0, 2), '#submit #submit.wpMove'],
])('a later login keeps the labels of the first capture', (first, again, actions) => {
  const later = notebookOf(again);
  later.labelLike(notebookOf(first));
  expect([...later.requests.keys()].map((label) => label.replace(/.* /, '')).join(' ')).toBe(actions);
});

test('an operation is named by its name, its field or its hash', () => {
  const queries = ['mutation Pay { addPayment { id } }', 'mutation { refund { id } }'];
  const notebook = notebookOf(queries.map((query) => captured('POST /graphql', { body: JSON.stringify({ query }) })));
  const hash = createHash('sha256')
    .update(queries[0] ?? '')
    .digest('hex')
    .slice(0, 6);
  const patterns = ['Pay', 'addPayment', `POST web:80/graphql #${hash}`];
  expect(patterns.map((pattern) => namedBy(notebook, pattern))).toEqual(
    patterns.map(() => ['POST web:80/graphql #Pay']),
  );
});

test('a run gets as many writes as it takes, each under its own name, and a note on the others', () => {
  const actions = Array.from({ length: REQUEST_LIMITS.count + 1 }, (_, index) => `do${index}`);
  const notebook = notebookOf(actions.map((action) => captured('POST /api', { body: `action=${action}` })));
  const results = new LearningResults(notebook);
  for (const [label, noted] of notebook.requests) {
    const steps = [markStep(plainStep(noted), [])];
    results.tried.set(label, { steps, traces: [], rejected: null, said: [], connections: [], commands: 0 });
    results.chosen.add(label);
  }
  expect(results.specs.map(operationOf)).toEqual(actions.slice(0, -1));
  expect(results.omissions).toMatchObject([{ values: { names: `POST web:80/api #${actions.at(-1)}` } }]);
});
