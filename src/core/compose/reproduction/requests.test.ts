import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { noted } from '../workload/captured.testing.ts';
import type { Noted } from '../workload/learned-requests.ts';
import { Requests } from './requests.ts';
import { stepsFor, withOtherRecords, type Steps } from './steps.ts';

const JSON_TYPE: [string, string] = ['Content-Type', 'application/json'];
const TOKEN = 'eyJhbGciOiJIUzI1NiJ9.c2Vzc2lvbg.a1b2c3d4e5f6';
const post = (path: string, body: object, reply: object = {}, ...headers: [string, string][]): Noted =>
  noted(`POST ${path}`, { headers: [JSON_TYPE, ...headers], body: JSON.stringify(body), reply });

/** The requests of the first script for the last of these. */
function requestsOf(...all: Noted[]): Requests {
  const [history, write] = [
    new Map(all.map((one) => [one, { appended: [one.label], changed: [one.label] }])),
    all.at(-1) as Noted,
  ];
  const [steps] = stepsFor(history, write, [write]);
  return new Requests(history, steps as NonNullable<typeof steps>, [write]);
}

/** The arguments that a real shell gives to `send`. */
const argumentsOf = (command: string, env: object): string[] =>
  execFileSync('sh', ['-c', `send() { printf '%s\\0' "$@"; }; ${command}`], {
    env: { ...env },
    encoding: 'utf8',
  }).split('\0');

test('credentials are variables, and a token comes from its login', () => {
  const bearer: [string, string] = ['Authorization', `Bearer ${TOKEN}`];
  const { setup, writes, secrets } = requestsOf(
    post('/login', { user: 'ada', password: 'correct horse' }, { token: TOKEN }),
    post('/notes', { text: 'unrelated' }, { id: 3 }, bearer),
    post(
      '/hooks/k3y9a8b7c6d5e4f3a2b1?api_key=open-sesame',
      {},
      {},
      bearer,
      ['X-Api-Key', 'master'],
      ['Cookie', 'sid=abc'],
    ),
  );
  const values = ['correct horse', 'k3y9a8b7c6d5e4f3a2b1', 'master', 'open-sesame', 'sid=abc'];
  expect(secrets.map(({ value }) => value).toSorted()).toEqual(values);
  const script = [...setup, ...writes].join('\n');
  for (const absent of [...values, TOKEN, 'unrelated']) expect(script).not.toContain(absent);
  expect(script).toContain(`v1_token=$(field '.body | fromjson | .["token"]')`);
});

test('a name that the smoke test has made up is new in each run, and ids come from the responses', () => {
  const { setup, writes } = requestsOf(
    post('/repos', { name: 'demo' }),
    post('/repos/demo/labels', { color: 'red' }, { id: 12 }),
    post('/repos/demo/labels/12/pin', {}),
  );
  const env = { URL_WEB_80: 'http://web', run: 'r1', v1_id: '99' };
  expect(argumentsOf(setup[0] ?? '', env)).toContain('{"name":"r1demo"}');
  expect(argumentsOf(writes[0] ?? '', env)).toContain('http://web/repos/r1demo/labels/99/pin');
});

test('the second client of a race gets another record, and shares the rest', () => {
  const all = [
    post('/repos', { name: 'demo' }),
    post('/repos/demo/issues', { title: 'Crash' }, { id: 12 }),
    post('/repos/demo/issues/12/labels', {}),
  ];
  const [history, write] = [new Map(all.map((one) => [one, { appended: [one.label] }])), all[2] as Noted];
  const [steps] = stepsFor(history, write, [write]);
  const urls = withOtherRecords(history, steps as Steps, write).map((one) => {
    const { setup, writes } = new Requests(history, one, [write, write]);
    expect(setup.filter((line) => /^v\d_id=/.test(line))).toHaveLength(2);
    const env = { URL_WEB_80: '', run: 'r1', v1_id: '1', v2_id: '2' };
    return writes.map((command) => argumentsOf(command, env)[3]);
  });
  expect(urls).toEqual([
    ['/repos/r1demo/issues/1/labels', '/repos/r1demo/issues/2/labels'],
    ['/repos/r1demo/issues/1/labels', '/repos/r1bdemo/issues/2/labels'],
  ]);
});

test('the text of a request stays text', () => {
  const body = { note: `'; echo "$HOME" $(id) \`id\` \\ \n` };
  expect(argumentsOf(requestsOf(post('/notes', body)).writes[0] ?? '', {})).toContain(JSON.stringify(body));
});

test.each([
  ['the order that the script has created', '/orders/order_01J8ZQ4X7K2M', '$v'],
  ['a list, which may begin with the user’s own record', '/orders', 'pay_01J8ZQ4X9T5W'],
])('an id from a read of %s', (_, read, expected) => {
  const [order, payment] = ['order_01J8ZQ4X7K2M', 'pay_01J8ZQ4X9T5W'];
  const records = { created: [order, payment].map((id) => ({ place: 'db: rows', id })), referenced: [] };
  const { writes } = requestsOf(
    { ...post('/orders', {}, { id: order }), records },
    noted(`GET ${read}`, { reply: { payments: [{ id: payment }] } }),
    post(`/payments/${payment}/capture`, {}),
  );
  expect(writes[0]).toContain(expected);
});

test('an id from a search is that of the script’s own record, wherever the search lists it', { tags: ['jq'] }, () => {
  const id = 'item_01J8ZQ4X9T5W';
  const { setup } = requestsOf(
    { ...post('/products', { sku: 'lamp' }), records: { created: [{ place: 'db: items', id }], referenced: [] } },
    noted('GET /items?q=lamp', { reply: { items: [{ id, sku: 'lamp' }] } }),
    post(`/items/${id}/stock`, {}),
  );
  const filter = /\$\(field '(.*)'\)/.exec(setup.join('\n'))?.[1] ?? '';
  const idAmong = (...items: object[]): string =>
    execFileSync('jq', ['-r', '--arg', 'run', 'r1', filter], {
      input: JSON.stringify({ body: JSON.stringify({ items }) }),
      encoding: 'utf8',
    }).trim();
  const theirs = { id: 'theirs', sku: 'lamp', related: [{ sku: 'r1lamp' }] };
  expect([idAmong(theirs, { id: 'ours', sku: 'r1lamp' }), idAmong(theirs)]).toEqual(['ours', '']);
});
