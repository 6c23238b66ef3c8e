import { BSON } from 'mongodb';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { GateEvent } from '../../shared/protocol/call-gate.ts';
import { CallGate } from './call-gate.ts';
import { ACK, FIN, SYN } from './packet.ts';
import { packetBytes } from './packets.testing.ts';

const ENDS = { peer: '10.0.0.2', peerPort: 40_000, localPort: 5432 };
const pg = (kind: string, body: string) =>
  `${kind}\0\0${String.fromCharCode((body.length + 4) >> 8, (body.length + 4) & 0xff)}${body}`;
const DONE = pg('C', 'OK\0') + pg('Z', 'I');

const LOGIN: ['caller' | 'callee', string][] = [
  ['caller', '\0\0\0\x12\0\x03\0\0user\0app\0\0'],
  ['callee', pg('R', '\0\0\0\0') + pg('Z', 'I')],
];

/** A connection that has logged in. `settled` has the fate of each packet by its id. */
function connect(login = LOGIN) {
  const [events, settled] = [[] as GateEvent[], new Map<number, string>()];
  const urgent: GateEvent[] = [];
  const emit = (event: GateEvent, mayWait: boolean) => {
    events.push(event);
    if (!mayWait) urgent.push(event);
  };
  const sendPrefix = vi.fn<(packet: unknown, breakAt: number) => void>();
  const gate = new CallGate(
    { emit, settle: ({ id }, action) => settled.set(id, action), sendPrefix, nowMs: () => 0 },
    'salt',
  );
  const sequences = { caller: 1, callee: 1 };
  let lastId = 0;
  const send = (from: 'caller' | 'callee', text: string, { flags = ACK, isRetransmitted = false } = {}) => {
    if (isRetransmitted) sequences[from] -= text.length;
    const isOutgoing = from === 'callee';
    const bytes = packetBytes({ ...ENDS, text, flags, isOutgoing, sequence: sequences[from] });
    sequences[from] += text.length;
    gate.add({ id: (lastId += 1), isOutgoing, bytes });
    return lastId;
  };
  send('caller', '', { flags: SYN });
  for (const [from, text] of login) send(from, text);
  events.length = 0;
  const query = (sql: string, options = {}) => send('caller', pg('Q', `${sql}\0`), options);
  const calls = () => events.flatMap((event) => (event.type === 'call' ? event.call : []));
  return {
    gate,
    events,
    urgent,
    sendPrefix,
    settled,
    send,
    query,
    calls,
    decide: (verdict: Parameters<CallGate['decide']>[1]) => gate.decide(calls().at(-1)?.id ?? 0, verdict),
  };
}

test('a read passes at once, and is reported with its end', () => {
  const { events, settled, send, query } = connect();
  expect(settled.get(query('SELECT id FROM orders'))).toBe('pass');
  expect(settled.get(send('callee', DONE))).toBe('pass');
  expect(events).toMatchObject([
    { type: 'call', call: { command: 'SELECT orders', role: 'read', response: 'prompt', callerPort: 40_000 } },
    { type: 'ended' },
  ]);
});

test.each([
  ['columns', `SELECT DISTINCT "a"."id" FROM (SELECT ${'"Workflow"."name" AS "Workflow_name", '.repeat(120)}`, 'read'],
  ['parameters', `SELECT app.store_items(ARRAY[${'$1, '.repeat(1100)}$2])`, 'write'],
  ['a value', `SELECT store_page('${'text '.repeat(900)}')`, 'write'],
])('a SELECT that is cut off after %s', (_, sql, role) => {
  const { query, calls } = connect();
  query(sql);
  expect(calls().map((call) => call.role)).toEqual([role]);
});

test('a read of the chosen name waits for its verdict', () => {
  const { gate, settled, urgent, send, query, calls, decide } = connect();
  query('SELECT id FROM orders');
  send('callee', DONE);
  gate.heldRead = calls()[0]?.name ?? null;
  expect(settled.get(query('SELECT id FROM users'))).toBe('pass');
  send('callee', DONE);
  const held = query('SELECT id FROM orders');
  expect(settled.has(held)).toBe(false);
  expect(urgent.at(-1)).toMatchObject({ call: { role: 'read', isHeld: true } });
  decide('cut-before');
  expect(settled.get(held)).toBe('cut');
});

test.each([
  ["\n  SELECT\n    current_setting('jit') AS cur, set_config('jit', 'off', false) AS new", 'setup'],
  ["SELECT set_config('role', 'editor', true)", 'setup'],
  ["SELECT book(current_setting('app.user'))", 'write'],
])('%j is %s', (sql, role) => {
  const { events, query } = connect();
  query(sql);
  expect(events).toMatchObject([{ call: { role } }]);
});

test('of a store’s events, only a write is reported at once; of a web server’s, all are', () => {
  const store = connect();
  store.query('SELECT id FROM orders');
  store.send('callee', DONE);
  store.query('DELETE FROM orders');
  expect(store.urgent).toMatchObject([{ call: { command: 'DELETE orders' } }]);
  const web = connect([]);
  web.send('caller', 'GET /orders HTTP/1.1\r\n\r\n');
  web.send('callee', 'HTTP/1.1 204 No Content\r\n\r\n');
  expect(web.urgent.map(({ type }) => type)).toEqual(['call', 'ended']);
});

test('the ids in the response to an HTTP write are reported, unless the request has them too', () => {
  const { send, events, decide } = connect([]);
  send('caller', 'POST /charges HTTP/1.1\r\nContent-Length: 23\r\n\r\n{"order":"order-00042"}');
  decide('pass');
  send('callee', 'HTTP/1.1 200 OK\r\nContent-Length: 37\r\n\r\n');
  send('callee', '{"id":"ch_1","orderId":"order-00042"}');
  expect(events.at(-1)).toMatchObject({ type: 'issued', ids: ['ch_1'] });
});

test('a body that has waited behind its header is released first, so that the server reads both at once', () => {
  const { send, settled, decide } = connect([]);
  const header = send('caller', 'POST /charges HTTP/1.1\r\nContent-Length: 2\r\n\r\n');
  const body = send('caller', '{}');
  decide('pass');
  expect([...settled.keys()].slice(-2)).toEqual([body, header]);
});

test('a request that is held on a reused connection trickles in, so that the server keeps the connection open', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { gate, send, settled, sendPrefix, decide } = connect([]);
  const request = 'POST /orders HTTP/1.1\r\nContent-Length: 0\r\n\r\n';
  const hold = () => (send('caller', request), vi.advanceTimersByTime(2_000));
  hold();
  decide('pass');
  send('callee', 'HTTP/1.1 204 No Content\r\n\r\n');
  expect(sendPrefix).not.toHaveBeenCalled();
  hold();
  const sequence = 1 + request.length;
  gate.add({ id: 99, isOutgoing: false, bytes: packetBytes({ ...ENDS, text: 'PO', sequence }) });
  expect(settled.get(99)).toBe('pass');
  decide('pass');
  vi.advanceTimersByTime(2_000);
  expect(sendPrefix.mock.calls.map(([, breakAt]) => breakAt - sequence)).toEqual([1, 2]);
});

test('a write waits for its verdict, and neither a retransmission nor a FIN overtakes it', () => {
  const { settled, send, query, calls, decide } = connect();
  const insert = 'INSERT INTO orders VALUES (1)';
  const waiting = [query(insert), query(insert, { isRetransmitted: true }), send('caller', '', { flags: ACK | FIN })];
  expect(settled.get(send('caller', ''))).toBe('pass');
  expect(waiting.filter((id) => settled.has(id))).toEqual([]);
  decide('pass');
  expect([...settled].slice(-3)).toEqual(waiting.map((id) => [id, 'pass']));
  expect(calls()).toMatchObject([{ command: 'INSERT orders', role: 'write', write: 'once' }]);
});

test('a call that is cut before it is served never arrives, also when it is sent again', () => {
  const { events, settled, query, decide } = connect();
  const id = query('DELETE FROM orders');
  decide('cut-before');
  expect([settled.get(id), settled.get(query('DELETE FROM orders', { isRetransmitted: true }))]).toEqual([
    'cut',
    'refuse',
  ]);
  expect(events.at(-1)?.type).toBe('ended');
});

test('a call that is cut after it is served arrives, and its response does not', () => {
  const { settled, send, query, decide } = connect();
  const id = query('DELETE FROM orders');
  decide('cut-after');
  expect([id, send('callee', DONE), send('callee', 'more')].map((one) => settled.get(one))).toEqual([
    'pass',
    'close',
    'refuse',
  ]);
});

test.each(['verdict', 'close'])('a held response waits for the next %s', (end) => {
  const { gate, events, settled, send, query, decide } = connect();
  const id = query('DELETE FROM orders');
  decide('hold-after');
  const packets = [id, send('callee', ''), send('callee', DONE), send('callee', DONE, { isRetransmitted: true })];
  const state = () => [...packets.map((one) => settled.get(one)), events.at(-1)?.type];
  expect(state()).toEqual(['pass', 'pass', undefined, undefined, 'call']);
  if (end === 'close') gate.close();
  else decide('pass');
  expect(state()).toEqual(['pass', 'pass', 'pass', 'pass', 'ended']);
});

test('calls that differ only in their values have one name, also in a loop', () => {
  const { send, query, calls, decide } = connect();
  for (const sql of ["INSERT INTO a VALUES ('x')", "INSERT INTO a VALUES ('y')", "INSERT INTO b VALUES ('x')"]) {
    query(sql);
    decide('pass');
    send('callee', DONE);
  }
  const [first, second, other] = calls().map(({ name }) => name);
  expect([second === first, other === first]).toEqual([true, false]);
});

test('closing the gate lets a held call pass', () => {
  const { gate, settled, query } = connect();
  const id = query('DELETE FROM orders');
  gate.close();
  expect(settled.get(id)).toBe('pass');
});

test('of a mail, only the end of its text is a write, and no line of it is a name', () => {
  const { send, calls, settled } = connect([
    ['callee', '220 mail\r\n'],
    ['caller', 'EHLO app\r\n'],
    ['callee', '250-mail\r\n250 PIPELINING\r\n'],
  ]);
  send('caller', 'AUTH LOGIN\r\n');
  send('callee', '334 VXNlcm5hbWU6\r\n');
  send('caller', 'c2VjcmV0\r\n');
  send('callee', '235 ok\r\n');
  send('caller', 'MAIL FROM:<a@example.com>\r\nRCPT TO:<b@example.com>\r\nDATA\r\n');
  send('callee', '250 ok\r\n250 ok\r\n354 go on\r\n');
  const [text, end] = [send('caller', 'Subject: hello\r\n\r\nQUIT now\r\n'), send('caller', '.\r\n')];
  expect(calls().map(({ command, role }) => `${command} ${role}`)).toEqual([
    'AUTH setup',
    'AUTH setup',
    'DATA setup',
    'message write',
  ]);
  expect([settled.get(text), settled.get(end)]).toEqual(['pass', undefined]);
});

test('an HTTP write is identified by its idempotency key, or else by a body that follows its headers', () => {
  const endOf = (body: string, header = '') => {
    const { send, gate, events } = connect([]);
    send('caller', `POST /charges HTTP/1.1\r\nHost: pay\r\n${header}Content-Length: ${body.length}\r\n\r\n`);
    send('caller', body);
    send('caller', body, { isRetransmitted: true });
    gate.decide(1, 'pass');
    send('callee', 'HTTP/1.1 201 Created\r\nContent-Length: 0\r\n\r\n');
    return events.find((event) => event.type === 'ended');
  };
  const hashOf = (body: string, header = '') => endOf(body, header)?.hash;
  const keyed = (key: string, body: string) => hashOf(body, `Idempotency-Key: ${key}\r\n`);
  expect(new Set([hashOf('one'), hashOf('one', 'Traceparent: 1\r\n'), hashOf('two')]).size).toBe(2);
  expect([keyed('a', 'one') === keyed('a', 'two'), keyed('a', 'one') === keyed('b', 'one')]).toEqual([true, false]);
  expect(endOf('{"idempotency_key":"a","at":1}')).toMatchObject({
    hasKey: true,
    hash: hashOf('{"idempotency_key":"a"}'),
  });
  expect(endOf('{"reference":"a"}')?.hasKey).toBeUndefined();
});

const batch = (sql: string) => pg('P', `\0${sql}\0\0\0`) + pg('B', '\0\0\0\0\0\0\0\0') + pg('E', '\0\0\0\0\0');

test.each([
  [['BEGIN', 'INSERT INTO orders VALUES (1)'], 'write', true],
  [['BEGIN', 'SELECT id FROM orders'], 'read', true],
  [['BEGIN', 'INSERT INTO orders VALUES (1)', 'COMMIT'], 'write', undefined],
  [['BEGIN'], 'begin', undefined],
])('the batch %j is a %s, and says whether it leaves a transaction open', (statements, role, isInTransaction) => {
  const { send, calls } = connect();
  send('caller', statements.map(batch).join('') + pg('S', ''));
  expect(calls().map((call) => [call.role, call.isInTransaction])).toEqual([[role, isInTransaction]]);
});

test('a call names the tables that it joins, and one that is too long to read may use any', () => {
  const { query, send, calls } = connect();
  query('SELECT 1 FROM people JOIN trips ON true');
  send('callee', DONE);
  query(`SELECT ${'a, '.repeat(1_500)} b FROM people`);
  expect(calls().map(({ joins }) => joins)).toEqual([['people', 'trips'], ['*']]);
});

const my = (sequenceId: number, body: string) => `${String.fromCharCode(body.length, 0, 0, sequenceId)}${body}`;

test.each([
  ['an OK packet inside a transaction', my(1, '\0\x01\xfc\x10\x27\x01\0\0\0'), true],
  ['an OK packet under autocommit', my(1, '\0\x01\x01\x02\0\0\0'), undefined],
  ['returned rows inside a transaction', my(1, '\x01') + my(2, '\x03def') + my(3, '\xfe\0\0\x01\0\0\0'), true],
])('MySQL tells by %s whether a write has been committed', (_, response, isInTransaction) => {
  const { events, send, decide } = connect([]);
  send('caller', my(0, '\x03INSERT INTO orders VALUES (1)'));
  decide('pass');
  send('callee', response);
  expect(events.flatMap((event) => (event.type === 'ended' ? [event.isInTransaction] : []))).toEqual([isInTransaction]);
});

test.each([
  [`SET AUTOCOMMIT = 1;\nINSERT INTO t VALUES ('${'x'.repeat(4_000)}');`, 'INSERT t', 'write'],
  ['SET @out = NULL; CALL pay(@out); SELECT @out', 'CALL', 'write'],
  ['set transaction isolation level serializable; start transaction;', 'START', 'begin'],
  ["BEGIN; SET LOCAL a = 1; SELECT set_config('role', 'b', true)", 'BEGIN', 'begin'],
  ['SET a = 1; SELECT b FROM t', 'SELECT t', 'read'],
  [`WITH x AS (INSERT INTO t SELECT a FROM u WHERE a IN (${'1,'.repeat(2_000)}`, 'WITH t', 'write'],
  ['WITH x AS (SELECT a FROM u) MERGE INTO t USING x ON true WHEN MATCHED THEN DELETE', 'MERGE t', 'write'],
  ['WITH x AS (SELECT c.* FROM "app"."pay"() c) SELECT count(r) FROM (SELECT * FROM x) r', 'SELECT app.pay', 'write'],
  ['WITH x AS (SELECT * FROM "app"."t") SELECT count(r) FROM (SELECT * FROM x) r', 'SELECT app.t', 'read'],
  ["SELECT a FROM t WHERE words @@ to_tsquery('b')", 'SELECT t', 'read'],
  ['SELECT @@version', 'SELECT', 'setup'],
  ['(SELECT a FROM t) UNION (SELECT a FROM u)', 'SELECT t', 'read'],
  ['COPY t (a) FROM STDIN', 'COPY t', 'write'],
])('%#: the command and the role of a query', (sql, command, role) => {
  const { query, calls } = connect();
  query(sql);
  expect(calls()).toMatchObject([{ command, role }]);
});

test.each([
  [pg('C', 'COMMIT\0'), '', { command: 'COMMIT' }],
  [pg('C', 'BEGIN\0'), '', { command: 'BEGIN' }],
  [pg('I', ''), '', { role: 'setup' }],
  [pg('C', 'ROLLBACK\0'), '', { command: '?', role: 'write' }],
  [pg('C', 'COMMIT\0'), batch('COMMIT') + pg('S', ''), { command: '?' }],
])('%#: a statement that is older than the gate is named by its own response', (response, pipelined, expected) => {
  // JDBC lists no formats for its parameters, and asyncpg one.
  for (const formats of ['\0\0', '\0\x01\0\x01']) {
    const { send, calls, decide } = connect();
    const execute = pg('B', `\0S_1\0${formats}\0\0\0\0`) + pg('E', '\0\0\0\0\0') + pg('S', '');
    send('caller', pipelined + execute);
    decide('pass');
    send('callee', pg('2', '') + response + pg('Z', 'I'));
    send('caller', execute);
    expect(calls()[1]).toMatchObject(expected);
  }
});

test('a write does not end with the responses to what Npgsql sends ahead of it', () => {
  const { send, events, decide } = connect();
  send('caller', pg('Q', 'DISCARD ALL\0') + pg('Q', 'BEGIN\0') + batch('DELETE FROM t') + pg('S', ''));
  decide('pass');
  for (const tag of ['DISCARD ALL\0', 'BEGIN\0']) send('callee', pg('C', tag) + pg('Z', 'T'));
  send('callee', pg('E', 'SERROR\0C40001\0\0') + pg('Z', 'E'));
  expect(events).toMatchObject([{ type: 'call' }, { type: 'ended', hasFailed: true }]);
});

test.each([
  ['an execution', '\x17', true],
  ['an execution', '\x17', false],
  ['a batch', '\xfa', true],
])('%#: %s that is pipelined after its preparation loses its own response from MariaDB', (_, code, isEarly) => {
  const { send, calls, settled, decide } = connect([['caller', my(0, '\x16DELETE FROM t')]]);
  const steps = [
    () => send('caller', my(0, `${code}\xff\xff\xff\xff\0\x01\0\0\0`)),
    () => send('callee', my(1, '\0\x07\0\0\0\0\0\0\0\0\0\0')),
  ];
  for (const step of isEarly ? steps : steps.toReversed()) step();
  decide('cut-after');
  expect(calls()).toMatchObject([{ command: 'DELETE t', role: 'write' }]);
  expect(settled.get(send('callee', my(1, '\0\x01\0\x02\0\0\0')))).toBe('close');
});

test('the reset of a pooled MySQL connection is not a write', () => {
  const { send, calls } = connect([['caller', my(0, '\x03SELECT 1')]]);
  send('caller', my(0, '\x1f') + my(0, '\x03SET NAMES utf8mb4'));
  expect(calls()).toMatchObject([{ role: 'setup' }]);
});

test('the commands of a MongoDB transaction share a session, and a lookup names its collection', () => {
  const lsid = { id: new BSON.UUID() };
  const callOf = (command: object) => {
    const { send, calls } = connect([]);
    const body = BSON.serialize({ ...command, lsid });
    const header = new Int32Array([21 + body.length, 1, 0, 2013, 0]);
    send('caller', Buffer.concat([Buffer.from(header.buffer), Buffer.of(0), body]).toString('latin1'));
    return calls()[0];
  };
  const [insert, lookup, commit, outside] = [
    { insert: 'orders', autocommit: false },
    { aggregate: 'rooms', pipeline: [{ $lookup: { from: 'repairs' } }], autocommit: false },
    { commitTransaction: 1, autocommit: false },
    { insert: 'jobs' },
  ].map(callOf);
  const session = insert?.session ?? expect.fail('no session');
  expect([insert, lookup, commit, outside].map((call) => [call?.session, call?.isInTransaction])).toEqual([
    [session, true],
    [session, true],
    [session, undefined],
    [undefined, undefined],
  ]);
  expect(lookup?.joins).toEqual(['repairs']);
});

test('after an error status in its place, the container gets nothing of the request', () => {
  const { events, settled, send, decide } = connect([]);
  const sent = [send('caller', 'POST /charges HTTP/1.1\r\nContent-Length: 4\r\n\r\n'), send('caller', 'ab')];
  decide('unavailable');
  sent.push(send('callee', 'HTTP/1.1 503 \r\n\r\n'), send('caller', 'cd'), send('caller', ''));
  expect(sent.map((id) => settled.get(id))).toEqual(['unavailable', 'acknowledge', 'pass', 'acknowledge', 'drop']);
  expect(events.map(({ type }) => type)).toEqual(['call', 'ended']);
});
