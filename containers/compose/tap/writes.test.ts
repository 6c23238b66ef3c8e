import { expect, test } from 'vitest';
import { Wire } from './packets.testing.ts';
import { setsInsertId } from './writes.ts';

const resp = (line: string) =>
  `*${line.split(' ').length}\r\n${line.replaceAll(/(\S+) ?/g, (_, word: string) => `$${word.length}\r\n${word}\r\n`)}`;
const le32 = (value: number) => String.fromCharCode(value & 255, value >> 8, 0, 0);
const pg = (kind: string, body: string) =>
  `${kind}${le32(body.length + 4)
    .split('')
    .reverse()
    .join('')}${body}`;
const sql = (text: string) => pg('Q', `${text}\0`);
const execute = (name: string, value: string) => pg('B', `\0${name}\0${value}`) + pg('E', '\0') + pg('S', '');
const prepared = (name: string, value: string) =>
  pg('P', `${name}\0INSERT INTO t VALUES ($1)\0\0\0`) + execute(name, value);
const post = (headers: string, body: string) => `POST /orders HTTP/1.1\r\n${headers}Content-Length: 3\r\n\r\n${body}`;
const bson = (fields: string) => `${le32(fields.length + 5)}${fields}\0`;

function mongo(command: string, fields: string, id = 1): string {
  const body = `\0\0\0\0\0${bson(`\x02${command}\0${le32(2)}t\0${fields}`)}`;
  return `${le32(body.length + 16)}${le32(id)}${le32(0)}${le32(2_013)}${body}`;
}

/** Sends each request on a connection of its own, and returns the log's lines. */
function logged(requests: readonly string[], salt = 'a') {
  const wire = new Wire();
  wire.traffic.log.switch(true, salt);
  for (const [index, text] of requests.entries())
    wire.send({ peer: '10.0.0.2', peerPort: 40_000 + index, localPort: 1, text });
  const { requests: groups } = wire.traffic.log.take((wire.nowMs + 2_000) * 1_000);
  return groups.flatMap(({ write, each }) => each.map((line) => ({ write, hash: line[7] })));
}

test.each([
  [sql('insert into orders default values'), 'once'],
  [sql("BEGIN; INSERT INTO t VALUES ('on conflict'); COMMIT"), 'once'],
  [sql('WITH o AS (INSERT INTO t VALUES (1) RETURNING id) SELECT * FROM o'), 'once'],
  [sql('UPDATE "t" SET a = 1, "n" = "t"."n" + 1 WHERE id = 7'), 'once'],
  [sql('UPDATE "public"."Product" SET "stock" = ("public"."Product"."stock" - $1) WHERE id = $2'), 'once'],
  [sql('UPDATE t SET n = COALESCE(n, 0) - 1 WHERE n > 0'), 'once'],
  [sql('INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET n = t.n + 1'), 'once'],
  [sql('INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET n = excluded.n + 1'), 'idempotent'],
  [sql('INSERT IGNORE INTO t VALUES (1)'), 'idempotent'],
  [sql('UPDATE t SET n = n + 1, version = 4 WHERE id = 7 AND version = 3'), 'idempotent'],
  [sql("UPDATE t SET name = COALESCE('x', name), n = m + 1"), 'idempotent'],
  [sql('DELETE FROM t'), 'idempotent'],
  [sql('SELECT n + 1 FROM t FOR UPDATE'), undefined],
  [sql(`INSERT INTO t VALUES ${'(1),'.repeat(1_000)}(1) ON CONFLICT DO NOTHING`), undefined],
  [prepared('s', '1'), 'once'],
  [resp('incrby n 2'), 'once'],
  [resp('SET n 2'), 'idempotent'],
  [resp('PUBLISH orders 2'), 'idempotent'],
  ['PUB orders 1\r\n2\r\n', 'idempotent'],
  [resp('GET n'), undefined],
  ['incr n 1\r\n', 'once'],
  [post('', 'abc'), 'once'],
  [post('Idempotency-Key: 1\r\n', 'abc'), 'idempotent'],
  ['POST /orders HTTP/1.1\r\nHost: a', undefined],
  ['POST /graphql HTTP/1.1\r\n\r\n', undefined],
  [mongo('insert', ''), 'once'],
  [mongo('insert', '\x12txnNumber\0\x01\0\0\0\0\0\0\0'), 'idempotent'],
  [mongo('update', `\x03$inc\0${bson('')}`), 'once'],
  [mongo('update', `\x03$set\0${bson('')}`), 'idempotent'],
])('%#: the kind of write', (request, write) => {
  expect(logged([request]).map((line) => line.write)).toEqual([write]);
});

test.each([
  ['PostgreSQL', prepared('s1', 'x'), prepared('s2', 'x'), prepared('s1', 'y')],
  ['Redis', resp('INCR a'), resp('INCR a') + resp('GET b'), resp('INCR b')],
  ['memcached', 'incr a 1\r\n', 'incr a 1\r\n', 'incr b 1\r\n'],
  ['HTTP', post('X-Try: 1\r\n', 'abc'), post('X-Try: 2\r\n', 'abc'), post('X-Try: 1\r\n', 'abd')],
  [
    'MongoDB',
    mongo('insert', `\x10lsid\0${le32(1)}`),
    mongo('insert', `\x10lsid\0${le32(2)}`, 2),
    mongo('insert', `\x10n\0${le32(1)}`),
  ],
])('%s: a repeated write has the same hash, unlike another write or another salt', (_, ...requests) => {
  const [first, repeated, other] = logged(requests).flatMap(({ hash }) => hash ?? []);
  expect([repeated, other]).toEqual([first, expect.any(String)]);
  expect([other, logged(requests, 'b')[0]?.hash]).not.toContain(first);
});

test('a write whose body comes later has no hash', () => {
  expect(logged([post('', '')])).toEqual([{ write: 'once', hash: undefined }]);
});

test.each([
  ['UPDATE ids SET value = LAST_INSERT_ID(value + ?)', true],
  ['INSERT INTO tags (name) VALUES (?) ON DUPLICATE KEY UPDATE id = last_insert_id (id)', true],
  ['INSERT INTO items (order_id) VALUES (LAST_INSERT_ID( ))', false],
])('whether %s sets the id in its response', (redacted, expected) => {
  expect(setsInsertId({ redacted })).toBe(expected);
});
