import fc from 'fast-check';
import { expect, test } from 'vitest';
import { amqp } from './amqp.ts';
import { amqp1 } from './amqp1.ts';
import { dns, lookupIn } from './dns.ts';
import { frame2 } from '../packets.testing.ts';
import { http } from './http.ts';
import { kafka } from './kafka.ts';
import { mysql } from './mysql.ts';
import { postgres } from './postgres.ts';
import { PROTOCOLS, recognize } from './protocols.ts';
import { redis } from './redis.ts';

const bytes = (text: string) => Uint8Array.from(text, (letter) => letter.charCodeAt(0));
const whole = <T>(read: (bytes: Uint8Array, start: number, end: number) => T, text: string): T => {
  // As in the ring buffer: surrounded by unrelated bytes.
  const all = bytes(`GET${text}GET / HTTP/1.1`);
  return read(all, 3, 3 + text.length);
};
/** A PostgreSQL message. */
const message = (kind: string, content: string) => {
  const length = content.length + 4;
  return `${kind}\0\0${String.fromCharCode(length >> 8, length & 255)}${content}`;
};

test('HTTP: requests and statuses', () => {
  for (const [text, command] of [
    ['DELETE /v1/users/17?soft=1 HTTP/1.1\r\n', 'DELETE /v1/users/*'],
    ['GET http://api:80/jobs/2f1c9a47-aa HTTP/1.1\r\n', 'GET /jobs/*'],
    ['GET /cut-of', 'GET /cut-of'],
  ] as const)
    expect(whole(http.decoder().request, text)).toMatchObject({ count: 1, isTimed: true, commands: [command] });
  for (const text of ['GETTING /', 'get / HTTP/1.1', '{"a":1}', 'LOGIN bob', 'GET', '']) {
    expect(whole(http.decoder().request, text)).toBeNull();
  }
  expect(whole(http.decoder().response, 'HTTP/1.1 404 Not Found\r\n')).toMatchObject({ errors: 0 });
  expect(whole(http.decoder().response, 'HTTP/1.1 502 Bad Gateway\r\n')).toMatchObject({ errors: 1 });
  for (const text of ['HTTP/1.1 100 Continue\r\n', 'HTTP/1.1', '<html>'])
    expect(whole(http.decoder().response, text)).toBeNull();
});

test('Redis: single and pipelined commands, and errors', () => {
  const get = '*2\r\n$3\r\nget\r\n$1\r\na\r\n';
  expect(whole(redis.decoder().request, get)).toMatchObject({ count: 1, isTimed: true, commands: ['GET'] });
  const set = '*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n';
  expect(whole(redis.decoder().request, get + set + get)).toMatchObject({ count: 3, commands: ['GET', 'SET', 'GET'] });
  expect(whole(redis.decoder().request, 'PING\r\n')).toBeNull();
  expect(whole(redis.decoder().response, '$1\r\n1\r\n')).toMatchObject({ errors: 0 });
  expect(whole(redis.decoder().response, '-ERR unknown command\r\n')).toMatchObject({ errors: 1 });
  expect(whole(redis.decoder().response, '+OK\r\n$3\r\na\r\n\r\n%1\r\n+a\r\n:1\r\n$-1\r\n')).toMatchObject({
    count: 4,
    isExact: true,
  });
});

test('Redis: uncaptured commands are estimated, and a long value counts once', () => {
  const get = bytes('*2\r\n$3\r\nGET\r\n$2\r\nab\r\n');
  const captured = new Uint8Array(get.length * 9.5).map((_, index) => get[index % get.length] ?? 0);
  expect(redis.decoder().request(captured, 0, captured.length, get.length * 100)).toMatchObject({ count: 100 });
  const set = bytes('*3\r\n$3\r\nSET\r\n$1\r\na\r\n$5000\r\nxxxxx');
  expect(redis.decoder().request(set, 0, set.length, 5_033)).toMatchObject({ count: 1 });
  expect(redis.decoder().response(bytes('$5000\r\nxxxx'), 0, 11, 1_400)).toMatchObject({ count: 1, isExact: true });
  expect(redis.decoder().response(bytes('*9\r\n$3\r\nabc\r\n'), 0, 13, 100)).toMatchObject({
    count: 1,
    isExact: false,
  });
});

test('Redis: module commands are named, and redirects and NOSCRIPT are not errors', () => {
  const { request, response } = redis.decoder();
  expect(whole(request, '*3\r\n$8\r\nJSON.SET\r\n$1\r\na\r\n$1\r\n1\r\n')).toMatchObject({ commands: ['JSON.SET'] });
  const said = ['-MOVED 3999 10.0.0.3:6379', '-ASK 3999 10.0.0.3:6379', '-NOSCRIPT No matching script.', '-OOM full'];
  expect(said.map((text) => whole(response, `${text}\r\n`)?.errors)).toEqual([0, 0, 0, 1]);
});

test('Redis: pushed messages are not responses', () => {
  const { request, response, unsolicited } = redis.decoder();
  whole(request, '*2\r\n$3\r\nGET\r\n$1\r\na\r\n');
  const [invalidated, value] = ['>2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\na\r\n', '$1\r\n1\r\n'];
  expect(whole(response, invalidated)).toMatchObject({ count: 0, streams: [], messages: [] });
  expect(whole(response, invalidated + value)).toMatchObject({ count: 1, errors: 0 });
  const message = (mark: string) => `${mark}3\r\n$7\r\nmessage\r\n$9\r\norders:17\r\n$2\r\nhi\r\n`;
  expect(whole(response, message('>'))).toMatchObject({ count: 0, messages: ['message orders:*'] });
  // RESP 2 has no marker for push messages.
  expect(whole(request, '*2\r\n$9\r\nSUBSCRIBE\r\n$6\r\norders\r\n')).toMatchObject({ count: 1, expectedResponses: 0 });
  expect(whole(unsolicited ?? (() => null), message('*').repeat(2))).toMatchObject({
    messages: Array(2).fill('message orders:*'),
  });
});

test('Redis: blocking commands are not timed', () => {
  expect(whole(redis.decoder().request, '*3\r\n$5\r\nblpop\r\n$4\r\njobs\r\n$1\r\n0\r\n')).toMatchObject({
    isTimed: false,
  });
});

test('RabbitMQ: replies and publisher confirms match their requests, and broker rejections are errors', () => {
  const frame = (kind: number, content: string) =>
    `${String.fromCharCode(kind, 0, 1, 0, 0, 0, content.length)}${content}\xce`;
  const method = (group: number, number: number, content = '') =>
    frame(1, `\0${String.fromCharCode(group)}\0${String.fromCharCode(number)}${content}`);
  const message = frame(2, 'header') + frame(3, 'hello');
  const publish = method(60, 40, '\0\0\x06orders\x04paid\0') + message;
  const { request, response } = amqp.decoder();
  const ask = (text: string) => whole(request, text);
  const hear = (text: string) => whole(response, text);
  for (const text of ['AMQP\0\0\x09\x01', method(10, 31), frame(8, ''), method(20, 41), method(60, 80)])
    expect(ask(text)).toBe('ignore');
  expect(ask(publish + publish)).toMatchObject({
    count: 2,
    streams: [],
    commands: ['publish orders paid', expect.anything()],
  });
  // `no-wait` suppresses the response.
  expect(ask(method(50, 10, '\0\0\x01q\x10\0\0\0\0'))).toMatchObject({ count: 1, streams: [] });
  expect(ask(method(50, 10, '\0\0\x01q\0\0\0\0\0'))).toMatchObject({ count: 1, streams: [1] });
  expect(hear(method(50, 11))).toMatchObject({ errors: 0, streams: [{ stream: 1, isError: false }] });
  ask(method(85, 10, '\0'));
  hear(method(85, 11));
  expect(ask(publish + publish + publish)).toMatchObject({ streams: [3, 4, 5] });
  // Both ends number the messages from the point where publisher confirms were enabled.
  expect(hear(method(60, 80, '\0\0\0\0\0\0\0\x02\x01'))?.streams).toEqual(
    [3, 4].map((stream) => ({ stream, isError: false })),
  );
  expect(hear(method(60, 120, '\0\0\0\0\0\0\0\x03\0'))?.streams).toEqual([{ stream: 5, isError: true }]);
  const delivery = method(60, 60, `\x02me${'\0'.repeat(9)}\x06orders\x04paid`) + message;
  expect(hear(delivery + delivery)).toMatchObject({ messages: Array(2).fill('deliver orders paid'), streams: [] });
  expect([method(60, 50), method(20, 40), method(10, 50)].map((text) => hear(text)?.errors)).toEqual([1, 1, 1]);
});

test('AMQP 1.0: two sessions may use the same delivery id, and the server may renumber their channels', () => {
  const char = String.fromCharCode;
  const frame = (channel: number, code: number, ...fields: string[]) => {
    const content = fields.join('');
    const body = `\0\x53${char(code)}\xc0${char(content.length + 1, fields.length)}${content}`;
    return `\0\0\0${char(body.length + 8)}\x02\0\0${char(channel)}${body}`;
  };
  const [zero, none, yes, accepted, rejected] = ['\x43', '\x40', '\x41', '\0\x53\x24\x45', '\0\x53\x25\x45'];
  const { request, response } = amqp1.decoder();
  whole(response, frame(7, 0x11, '\x60\0\x01') + frame(8, 0x11, '\x60\0\x02'));
  const sent = whole(request, frame(1, 0x14, zero, zero) + frame(2, 0x14, zero, zero));
  expect(sent).toMatchObject({ count: 2 });
  const [first, second] = (sent as { streams: readonly number[] }).streams;
  const outcomes = frame(8, 0x15, yes, zero, none, yes, rejected) + frame(7, 0x15, yes, zero, none, yes, accepted);
  expect(whole(response, outcomes)?.streams).toEqual([
    { stream: second, isError: true },
    { stream: first, isError: false },
  ]);
});

test('DNS: the queried name, and whether it resolved', () => {
  const said = (flags: string, type: string) => `id${flags}\0\x01\0\0\0\0\0\0\x04Web1\x05local\0\0${type}\0\x01`;
  const { request, response } = dns.decoder();
  expect(whole(request, said('\x01\0', '\x01'))).toEqual({ count: 1, isTimed: true });
  expect(whole(request, said('\x81\x80', '\x01'))).toBeNull();
  expect(whole(response, said('\x81\x83', '\x01'))).toMatchObject({ errors: 1 });
  expect(whole(lookupIn, said('\x81\x83', '\x01'))).toEqual({ host: 'web1.local', isFound: false, addresses: [] });
  expect(whole(lookupIn, said('\x81\x80', '\x1c'))).toEqual({ host: 'web1.local', isFound: true, addresses: [] });
  // Ignores queries and reverse lookups.
  for (const text of [said('\x01\0', '\x01'), said('\x81\x83', '\x0c')]) expect(whole(lookupIn, text)).toBeNull();
});

test('PostgreSQL: simple and prepared queries, logins and errors', () => {
  expect(whole(postgres.decoder().request, message('Q', ' select 1\0'))).toMatchObject({
    isPreparation: false,
    queries: [{ name: 'SELECT' }],
    count: 1,
    isTimed: true,
    expectedResponses: 1,
    commands: ['SELECT'],
  });
  const prepared = [
    message('P', 's1\0INSERT INTO a VALUES ($1)\0\0\0'),
    message('B', '\0s1\0'),
    message('E', '\0\0\0\0\0'),
  ];
  expect(whole(postgres.decoder().request, prepared.join(''))).toMatchObject({ count: 1 });
  expect(whole(postgres.decoder().request, prepared.slice(1).join(''))).toMatchObject({ count: 1 });
  expect(whole(postgres.decoder().request, message('p', 'secret\0'))).toBe('ignore');
  expect(whole(postgres.decoder().request, '\0\0\0\x10\0\x03\0\0user\0bob\0')).toBe('ignore');
  expect(whole(postgres.decoder().response, message('T', 'columns') + message('D', 'row'))).toMatchObject({
    errors: 0,
  });
  expect(whole(postgres.decoder().response, message('1', '') + message('E', 'SERROR\0'))).toMatchObject({ errors: 1 });
  const refused = message('E', 'SFATAL\0VFATAL\0C28P01\0');
  expect(
    [refused, message('D', 'row')].map((text) => whole(postgres.decoder().unsolicited ?? (() => null), text)?.errors),
  ).toEqual([1, 0]);
});

/** A MySQL packet. */
const packet = (number: number, content: string) => `${String.fromCharCode(content.length, 0, 0, number)}${content}`;
const logIn = packet(1, `\xce\xf3\xba\0\0\0\0\0\xe0${'\0'.repeat(19)}\x08\0\0\0root\0`);
const execute = packet(0, '\x17\x01\0\0\0\0\x01\0\0\0\0\x01');

test('MySQL: plain and prepared queries, logins and errors', () => {
  const [query, close] = [packet(0, '\x03select 1'), packet(0, '\x19\x01\0\0\0')];
  expect(whole(mysql.decoder().request, query)).toMatchObject({
    isPreparation: false,
    queries: [{ name: 'SELECT' }],
    expectedResponses: 1,
    count: 1,
    isTimed: true,
    commands: ['SELECT'],
  });
  expect(whole(mysql.decoder().request, close + execute + query)).toMatchObject({ count: 2 });
  for (const text of [logIn, close, packet(0, '\x01')]) expect(whole(mysql.decoder().request, text)).toBe('ignore');
  const [columns, row] = [packet(1, '\x01') + packet(2, '\x03def'), packet(4, '\x011')];
  expect(whole(mysql.decoder().response, columns + row)).toMatchObject({ errors: 0, count: 1, isExact: true });
  const error = '\xff\x1e\x04#42S22Unknown column';
  expect(whole(mysql.decoder().response, packet(1, error))).toMatchObject({ errors: 1, count: 1 });
  expect(whole(mysql.decoder().unsolicited ?? (() => null), packet(2, error))).toMatchObject({ errors: 1 });
  expect(whole(mysql.decoder().response, row)).toBeNull();
});

test('MySQL: a query is named correctly after the attributes that mysql2 sends', () => {
  const trace = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
  const attributes = `\x02\x01\0\x01\xfd\0\x0btraceparent\x05\0\x01n7${trace}\0\0\0\0\0\0\x1c@`;
  for (const before of ['\0\x01', attributes, '\n  '])
    expect(whole(mysql.decoder().request, packet(0, `\x03${before}UPDATE orders SET a = 1`))).toMatchObject({
      commands: ['UPDATE orders'],
    });
});

/** A Kafka request from client `app`; the response header has only the correlation id. */
const toKafka = (call: number, version: number, number: number, content = '') =>
  `\0\0\0${String.fromCharCode(13 + content.length, 0, call, 0, version, 0, 0, 0, number, 0, 3)}app${content}`;
const fromKafka = (number: number) => `\0\0\0\x08\0\0\0${String.fromCharCode(number)}\0\0\0\0`;

test('Kafka: correlation ids, untimed fetches, and Produce without acks', () => {
  const [metadata, fetch] = [toKafka(3, 2, 7), toKafka(1, 11, 8)];
  expect(whole(kafka.decoder().request, metadata)).toMatchObject({
    count: 1,
    isTimed: true,
    streams: [7],
    commands: ['Metadata'],
  });
  expect(whole(kafka.decoder().request, fetch)).toMatchObject({ count: 1, isTimed: false, streams: [8] });
  const produce = (version: number, content: string) => whole(kafka.decoder().request, toKafka(0, version, 9, content));
  // No transactional id, then `acks`: all replicas, or none.
  for (const [version, none] of [
    [7, '\xff\xff'],
    [9, '\0\0'],
  ] as const)
    for (const [copies, streams] of [
      ['\xff\xff', [9]],
      ['\0\0', []],
    ] as const)
      expect(produce(version, none + copies)).toMatchObject({ count: 1, streams });
  expect(whole(kafka.decoder().response, fromKafka(7) + fromKafka(8))?.streams).toMatchObject([
    { stream: 7 },
    { stream: 8 },
  ]);
});

test.each([
  ['GET / HTTP/1.1\r\n', 'http'],
  [toKafka(18, 3, 0), 'kafka'],
  ['\0\0\0\x0b\x0a\x09a protobuf', null],
  // ZooKeeper.
  [`\0\0\0\x2d${'\0'.repeat(12)}\0\0\x75\x30${'\0'.repeat(8)}\0\0\0\x10${'\0'.repeat(17)}`, null],
  [logIn, 'mysql'],
  [execute, 'mysql'],
  [packet(0, '\x03SELECT 1'), 'mysql'],
  [packet(0, '\x0a\x05hello'), null],
  ['\x16\x03\x01\x02\0\x01', 'tls'],
  ['*1\r\n$4\r\nPING\r\n', 'redis'],
  ['\0\0\0\x08\x04\xd2\x16\x2f', 'postgres'],
  [message('Q', 'BEGIN\0'), 'postgres'],
  ['\0\0\0\x10\0\x03\0\x02user\0bob\0', 'postgres'],
  [toKafka(3, 0, 7), 'kafka'],
  [packet(0, '\x03\0\x01SELECT 1'), 'mysql'],
  [packet(0, '\x03\n  SELECT 1'), 'mysql'],
  ['AMQP\0\x01\0\0', 'amqp-1.0'],
  ['AMQP\x03\x01\0\0', 'amqp-1.0'],
  ['AMQP\0\0\x09\x01', 'amqp'],
  ['PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'http2'],
  [frame2(8, 0, 0, '\0\0\0\x09') + frame2(1, 4, 7, '\x83'), 'http2'],
  ['\0\0\0\x05hello', null],
  ['REGISTER datanode1 5001\n', null],
  ['{"type":"heartbeat"}', null],
  ['Query me\n', null],
  ['PUT key value\n', null],
  ['OPTIONS * HTTP/1.1\r\n', 'http'],
  ['PROPFIND /files HTTP/1.1\r\n', 'http'],
  ['MKCALENDAR /work/ HTTP/1.1\r\n', 'http'],
  ['FETCH /work/ now\r\n', null],
  ['CONNECT db:5432 HTTP/1.1\r\n', 'http'],
])('%j is detected as %s', (text, protocol) => expect(whole(recognize, text)).toBe(protocol));

test('no decoder throws on arbitrary bytes', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 400 }), fc.nat(400), fc.nat(400), (content, start, length) => {
      const end = Math.min(content.length, start + length);
      recognize(content, start, end);
      for (const decoder of Object.values(PROTOCOLS).map((protocol) => protocol.decoder())) {
        decoder.request(content, start, end);
        decoder.response(content, start, end);
        decoder.unsolicited?.(content, start, end);
      }
    }),
  );
});
