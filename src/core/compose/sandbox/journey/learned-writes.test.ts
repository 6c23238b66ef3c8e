import { expect, test } from 'vitest';
import { call } from '../../resilience/experiments/experiments.testing.ts';
import { compareResponse } from '../../resilience/recording/response-classifier.ts';
import { englishText } from '../../resilience/texts/texts.ts';
import type { Captured } from '../../workload/learned-requests.ts';
import type { Step } from './journey.ts';
import { loginsIn, possibleQueriesIn, refusedIn, whyUnmatched, writesOf } from './learned-writes.ts';
import { isNamed } from '#main/compose/resilience/learning-notebook.ts';
import { EVERY_WRITE } from './write-choice.ts';

function step(line: string, changed: string[] = [], appended: string[] = [], body = '{"text":"a"}'): Step {
  const [method = '', target = ''] = line.split(' ');
  const response = { status: 200, headers: {}, body: '{}' };
  const exchange = { method, target, body, headers: [['content-type', 'application/json']], response, status: 200 };
  const captured = { ...exchange, node: 'web', port: 80, contentType: '', location: '', startUs: 0, endUs: 0 };
  return { name: `${method} web:80${target}`, state: 1, captured: captured as Captured, changed, appended };
}

const journeyOf = (steps: Step[]) => ({ steps, reads: new Map<string, Step>() });
const rowsOf = (steps: Step[], patterns: string[] = [], read?: Step) =>
  writesOf({ steps, reads: new Map(read && [['', read]]) }, { only: patterns, skipped: [], isNamed }, [
    'GET web:80/unsubscribe',
  ]).map(({ label, reason }) => [label, ...(reason ? [englishText(reason)] : [])].join(': '));

test('equal writes have one row, unless one creates what the other edits', () => {
  const create = () => step('POST /save', ['pages', 'revisions'], ['pages', 'revisions']);
  expect(rowsOf([create(), create(), step('POST /save', ['pages', 'revisions'], ['revisions'])])).toEqual([
    'POST web:80/save',
    'POST web:80/save (2)',
  ]);
});

test.each([
  ['the job of the first had not begun', [], 'INSERT orders', 1],
  ['their jobs write to different tables', ['refunds'], 'INSERT orders', 2],
  ['their own calls differ', [], 'UPDATE orders', 2],
])('the rows of two steps of one route, if %s', (_, jobTables, first, rows) => {
  const order = (tables: string[], ownCall: string): Step => ({
    ...step('POST /orders', ['orders', ...tables], ['orders', ...tables]),
    ownCalls: [call(ownCall)],
    jobTables: tables,
  });
  expect(rowsOf([order(jobTables, first), order(['invoices'], 'INSERT orders')])).toHaveLength(rows);
});

function creating(line: string, sent: object, returned: object = {}): Step {
  const one = step(line, ['projects'], ['projects'], JSON.stringify(sent));
  Object.assign(one.captured?.response ?? {}, { body: JSON.stringify(returned) });
  return one;
}

test.each([
  ['s43', { name: 's43' }, {}],
  ['brave-otter', { name: 'Brave Otter', title: 'Projects' }, {}],
  ['garden', { tag: 'garden', title: 'Issues' }, {}],
  ['senor-muller', { name: 'Señor Müller' }, { project: { slug: 'senor-muller' } }],
  ['sugrvo', {}, { code: 'sugrvo' }],
])('a label masks the name %s of a new record, so that the next run has the same', (slug, sent, returned) => {
  const steps = [creating('POST /projects', sent, returned), step(`POST /projects/${slug}/issues`, ['issues'])];
  const label = 'POST web:80/projects/*/issues';
  for (const patterns of [[], [label], [`POST /projects/${slug}/issues`]])
    expect(rowsOf(steps, patterns)[1]).toBe(label);
});

test.each([
  ['a name that a PUT chooses', [creating('PUT /things/silver', {}, { key: 'silver' })], 'PUT web:80/things/*'],
  ['no part of a record', [creating('PUT /users/7/avatar', {}, { name: 'avatar' })], 'PUT web:80/users/*/avatar'],
  ['no route of a PUT', [creating('PUT /profile', {}, { type: 'profile' })], 'PUT web:80/profile'],
  [
    'the name to which a form posts',
    [creating('POST /posts', { slug: 'garden' }), step('POST /posts/garden/')],
    'POST web:80/posts/*/',
  ],
  [
    'no state',
    [creating('POST /orders', {}, { status: 'open' }), step('DELETE /orders/open')],
    'DELETE web:80/orders/open',
  ],
])('a label masks %s', (_, steps, label) => {
  expect(rowsOf(steps).at(-1)).toBe(label);
});

test.each([
  ['choose two methods', 'method', ['card', 'bank', 'card'], 2],
  ['have two names', 'name', ['card', 'bank'], 1],
  ['have two references', 'reference', ['a17', 'b23'], 1],
  ['have many colours', 'colour', ['red', 'green', 'blue', 'black', 'white'], 3],
  ['have a keyword, and then another text', 'method', ['card', 'bank', 'Card 2'], 2],
  ['differ in a flag', 'express', [false, true, true], 2],
  ['add a flag', 'gift', [undefined, true, undefined], 2],
  ['have null, and then a flag', 'gift', [null, true], 2],
  ['have another text, and then two keywords', 'method', ['Card 2', 'card', 'bank'], 2],
  ['differ in a number', 'amount', [5, 500], 1],
])('the rows of payments to one route that %s', (_, name, values, rows) => {
  const pay = (value: unknown) => step('POST /payments', ['payments'], ['payments'], JSON.stringify({ [name]: value }));
  expect(rowsOf(values.map(pay))).toHaveLength(rows);
});

test('a write has its own row if it calls a service that the first of its route did not', () => {
  const order = (callees: string[]): Step => ({
    ...step('POST /orders', ['orders'], ['orders']),
    ownCalls: callees.map((to) => ({ ...call('send'), to })),
  });
  expect(rowsOf([order(['db']), order(['db', 'mail']), order(['mail', 'db'])])).toHaveLength(2);
  expect(rowsOf([order(['db', 'mail']), order(['db'])])).toHaveLength(1);
});

test('a word that the label masks tells two writes apart, and an id does not', () => {
  const rowsAt = (...paths: string[]) => rowsOf(paths.map((path) => step(`POST ${path}`, ['accounts'])));
  expect(rowsAt('/accounts/deposit', '/accounts/withdraw')).toEqual([
    'POST web:80/accounts/*',
    'POST web:80/accounts/* (2)',
  ]);
  expect(rowsAt('/Accounts/Deposit', '/Accounts/Refund')).toHaveLength(2);
  expect(rowsAt('/accounts/7', '/accounts/f3a9c1')).toHaveLength(1);
});

test('an id before a format is no part of a label, and comes from the step that created it', () => {
  const create = step('POST /issues.json', ['issues'], ['issues']);
  Object.assign(create.captured?.response ?? {}, { body: '{"issue":{"id":7}}' });
  const steps = [create, ...[7, 123].map((id) => step(`PUT /issues/${id}.json`, ['issues']))];
  expect(rowsOf(steps)).toEqual(['POST web:80/issues.json', 'PUT web:80/issues/*']);
  const [, edit] = writesOf(journeyOf(steps), { only: ['PUT /issues/*'], skipped: [], isNamed }, []);
  expect([edit?.reason, edit?.template?.carried.map(({ source }) => source.label)]).toEqual([
    null,
    ['POST web:80/issues.json'],
  ]);
  expect(edit?.template?.captured.target).toMatch(/}\.json$/);
});

test('two long paths that differ only at their end can be chosen one by one', () => {
  const article = '/content-manager/collection-types/api::article.article/7/actions';
  const steps = ['publish', 'unpublish'].map((word) => step(`POST ${article}/${word}`, ['articles']));
  const [publish = '', unpublish] = rowsOf(steps);
  expect([publish, unpublish].map((label) => label?.split(' ').at(-1))).toEqual(['#publish', '#unpublish']);
  expect(rowsOf(steps, [publish])).toEqual([publish, `${unpublish}: not chosen`]);
});

test('a login has no row, and a write that was not captured says so', () => {
  const steps = [step('POST /login', [], [], '{"password":"x"}'), { ...step('POST /upload'), captured: null }];
  expect(rowsOf(steps)).toEqual([expect.stringMatching(/^POST web:80\/upload: it could not be captured/)]);
});

test.each([
  ['POST /password/reset', '{"token":"a","password":"x"}', '{"token":"0123456789abcdef"}', 1],
  ['POST /accounts/7/close', '{"password":"x"}', '{}', 1],
  ['POST /auth/refresh', '{"token":"a"}', '{"token":"0123456789abcdef"}', 1],
  ['POST /index.php', '{"password":"x"}', '{"token":"0123456789abcdef"}', 0],
  ['POST /login', '{"password":"x"}', '{}', 0],
  ['POST /index.php', '{"action":"login","password":"x"}', '{}', 0],
  ['POST /bookings', '{"pass":"weekly"}', '{"id":"0123456789abcdef"}', 1],
  ['POST /Login.html', '{"pass":"x"}', '{}', 0],
])('%s with %s, which responds with %s, has %d rows', (line, body, response, count) => {
  const one = step(line, ['users'], [], body);
  Object.assign(one.captured?.response ?? {}, { body: response });
  expect(rowsOf([one])).toHaveLength(count);
});

test.each([
  ['names a record', {}, 'DELETE /mailboxes/0123456789abcdef', 'Bearer old', 2],
  ['is sent as a credential', {}, 'POST /notes', 'Bearer 0123456789abcdef', 1],
  [
    'comes with a cookie, as every write does',
    { 'set-cookie': 'sid=fedcba9876543210fedc' },
    'POST /notes',
    'Bearer old',
    2,
  ],
])('a logged-in user sends a password, and the id in the response %s', (_, headers, line, authorization, count) => {
  const [one, later] = [step('POST /mailboxes', ['mailboxes'], [], '{"password":"x"}'), step(line, ['notes'])];
  Object.assign(one.captured?.response ?? {}, { headers, body: '{"id":"0123456789abcdef"}' });
  Object.assign(later.captured?.response ?? {}, { headers });
  one.captured?.headers.push(['authorization', 'Bearer old']);
  later.captured?.headers.push(['authorization', authorization]);
  expect(rowsOf([one, later])).toHaveLength(count);
});

test('a GET that stores is tested only if it is named, and naming leaves the others out', () => {
  const [steps, read] = [[step('POST /save')], step('GET /unsubscribe', [], [], '')];
  expect(rowsOf(steps, [], read)).toEqual(['POST web:80/save', expect.stringContaining('name it with --write')]);
  expect(rowsOf(steps, ['GET /unsubscribe'], read)).toEqual(['POST web:80/save: not chosen', 'GET web:80/unsubscribe']);
});

test('a flag of the record is no failure if the write leaves it alone, and is one if the write sets it', () => {
  const edit = { ...step('PATCH /addons/1'), keptColumns: ['id', 'is_listed'] };
  const response = (isListed: boolean, isReviewed: boolean) => ({
    status: 200,
    headers: {},
    body: JSON.stringify({ id: 1, isListed, isReviewed }),
  });
  Object.assign(edit.captured ?? {}, { response: response(true, true) });
  const [{ alsoNormal = [] } = {}] = writesOf({ steps: [edit], reads: new Map() }, EVERY_WRITE, []);
  const hasFailed = (seen: ReturnType<typeof response>) =>
    compareResponse(seen, [response(true, true), ...alsoNormal]) === 'failed';
  expect([response(false, true), response(true, false)].map(hasFailed)).toEqual([false, true]);
});

test('the 501st write is listed, and not tested', () => {
  const steps = Array.from({ length: 501 }, (_, index) => step('POST /save', [`table_${index}`]));
  expect(rowsOf(steps).slice(-2)).toEqual([
    'POST web:80/save (500)',
    'POST web:80/save (501): a run tests at most 500 writes',
  ]);
});

test('a poll beside a job may be a query, and the repeat of a write may not', () => {
  const polls = [step('POST /status'), { ...step('POST /status', ['reports']), isIdle: true }];
  const others = [step('POST /hook', ['events']), step('POST /hook'), step('PUT /note')];
  expect(possibleQueriesIn([...others, ...polls])).toEqual(polls);
});

test('a write that ends at the login has a row if it has changed something, and is named otherwise', () => {
  const steps = [step('POST /leave', ['users']), step('POST /orders')];
  for (const { captured } of steps) Object.assign(captured ?? {}, { status: 302, location: '/login' });
  expect([rowsOf(steps), refusedIn(journeyOf(steps))]).toEqual([['POST web:80/leave'], ['POST web:80/orders']]);
});

test('a login has no row, and is named if it has stored something', () => {
  const steps = [
    step('POST /login', ['sessions'], [], '{"password":"secret"}'),
    step('POST /logout'),
    step('POST /orders', ['orders']),
  ];
  expect([rowsOf(steps), loginsIn(journeyOf(steps))]).toEqual([['POST web:80/orders'], ['POST web:80/login']]);
});

test('an update does not stand for a removal', () => {
  expect(rowsOf([[], ['lines']].map((removed) => ({ ...step('PUT /cart', ['lines']), removed })))).toHaveLength(2);
});

test.each(['appended', 'removed'])(
  'a write that has only %s rows does not stand for one that also updates them',
  (op) => {
    const plain = { ...step('PUT /addresses', ['addresses']), [op]: ['addresses'], updated: [] };
    const updating = { ...plain, updated: ['addresses'] };
    expect([rowsOf([plain, updating]).length, rowsOf([updating, plain]).length]).toEqual([2, 1]);
  },
);

test('a pattern without a write names the requests that were refused', () => {
  const refused = step('POST /orders');
  Object.assign(refused.captured ?? {}, { status: 403 });
  expect([[], [refused]].map((steps) => whyUnmatched(['POST /orders'], journeyOf(steps)))).toEqual([
    'no learned write matches POST /orders',
    'no learned write matches POST /orders; these did not succeed in the smoke test: POST web:80/orders',
  ]);
});
