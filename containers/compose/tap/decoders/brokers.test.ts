import { expect, test } from 'vitest';
import type { Decoder } from './decoder.ts';
import { memcached } from './memcached.ts';
import { mongodb } from './mongodb.ts';
import { mqtt } from './mqtt.ts';
import { nats } from './nats.ts';
import { recognize } from './protocols.ts';

const bytes = (text: string) => Uint8Array.from(text, (letter) => letter.charCodeAt(0));
const talk = ({ request, response, unsolicited }: Decoder) => ({
  ask: (text: string) => request(bytes(text), 0, text.length),
  hear: (text: string) => response(bytes(text), 0, text.length),
  tell: (text: string) => unsolicited?.(bytes(text), 0, text.length),
});

const i32 = (value: number) =>
  String.fromCharCode(value & 255, (value >> 8) & 255, (value >> 16) & 255, (value >> 24) & 255);
const document = (fields: string) => `${i32(fields.length + 5)}${fields}\0`;
const text = (name: string, value: string) => `\x02${name}\0${i32(value.length + 1)}${value}\0`;
const int = (name: string, value: number) => `\x10${name}\0${i32(value)}`;
const ok = (value: 0 | 1) => `\x01ok\0\0\0\0\0\0\0${value === 1 ? '\xf0\x3f' : '\0\0'}`;
/** A MongoDB message. */
const mongo = (id: number, responseTo: number, fields: string, flags = 0) => {
  const content = `${i32(flags)}\0${document(fields)}`;
  return `${i32(content.length + 16)}${i32(id)}${i32(responseTo)}${i32(2013)}${content}`;
};

test('MongoDB: commands are named with their collections, and failures are detected', () => {
  const { ask, hear } = talk(mongodb.decoder());
  const find = mongo(7, 0, text('find', 'orders') + text('$db', 'shop'));
  const ping = mongo(8, 0, int('ping', 1));
  const unconfirmed = mongo(9, 0, text('insert', 'logs'), 2);
  expect(ask(unconfirmed + find + ping)).toMatchObject({
    count: 3,
    streams: [7, 8],
    commands: ['find orders', 'ping', 'insert logs'],
  });
  const found = mongo(1, 7, `\x03cursor\0${document(`\x04firstBatch\0${document(ok(0))}`)}${ok(1)}`);
  const failed = mongo(2, 8, ok(0) + text('errmsg', 'no') + int('code', 112));
  const duplicate = document(int('index', 0) + int('code', 11_000));
  const rejected = mongo(3, 9, `${int('n', 0)}\x04writeErrors\0${document(`\x030\0${duplicate}`)}${ok(1)}`);
  expect(hear(found + failed + rejected)?.streams).toEqual([
    { stream: 7, isError: false },
    { stream: 8, isError: true, errorCode: '112' },
    { stream: 9, isError: true, errorCode: '11000' },
  ]);
});

test('MongoDB: driver housekeeping is not a request, but a failed login is an error', () => {
  const { ask, tell } = talk(mongodb.decoder());
  expect(ask(mongo(1, 0, int('hello', 1)))).toBe('ignore');
  expect(ask(mongo(2, 0, int('saslStart', 1)))).toBe('ignore');
  expect(tell(mongo(3, 1, ok(0)))).toMatchObject({ errors: 0 });
  expect(tell(mongo(4, 2, ok(0)))).toMatchObject({ errors: 1 });
});

test('MongoDB: getMore is timed on an ordinary cursor, but not on a change stream', () => {
  const more = (id: number) => mongo(id, 0, `\x12getMore\0${i32(5)}${i32(0)}${text('collection', 'orders')}`);
  const batch = (id: number, rest: string) =>
    mongo(id + 1, id, `\x03cursor\0${document(`\x04nextBatch\0${document('')}${rest}`)}${ok(1)}`);
  const { ask, hear } = talk(mongodb.decoder());
  for (const [id, rest] of [
    [1, ''],
    [3, ''],
    [5, `\x03postBatchResumeToken\0${document('')}`],
  ] as const) {
    expect(ask(more(id))).toMatchObject({ isTimed: true, commands: ['getMore'] });
    hear(batch(id, rest));
  }
  expect(ask(more(7))).toMatchObject({ isTimed: false });
  const other = talk(mongodb.decoder());
  const stage = document(`\x03$changeStream\0${document('')}`);
  other.ask(mongo(1, 0, `${text('aggregate', 'orders')}\x04pipeline\0${document(`\x030\0${stage}`)}`));
  expect(other.ask(more(2))).toMatchObject({ isTimed: false });
  expect(other.ask(mongo(3, 0, text('find', 'orders')))).toMatchObject({ isTimed: true });
});

/** An MQTT packet. */
const packet = (first: number, content: string) => `${String.fromCharCode(first, content.length)}${content}`;
const publish = (quality: 0 | 1, topic: string, id = '') =>
  packet(0x30 + quality * 2, `\0${String.fromCharCode(topic.length)}${topic}${id}17`);

test('MQTT: messages in both directions are named by topic, and rejections are errors', () => {
  const { ask, hear, tell } = talk(mqtt.decoder());
  expect(ask(packet(0x10, '\0\x04MQTT\x04\x02\0\x3c\0\0') + packet(0xc0, ''))).toBe('ignore');
  expect(
    ask(publish(0, 'rooms/12/warm') + publish(1, 'alarm', '\0\x05') + packet(0x82, '\0\x06\0\x01#\x01')),
  ).toMatchObject({
    count: 3,
    streams: [5, 6],
    commands: ['PUBLISH alarm', 'SUBSCRIBE', 'PUBLISH rooms/*/warm'],
  });
  expect(hear(packet(0x40, '\0\x05') + packet(0x90, '\0\x06\x80') + publish(0, 'alarm'))).toMatchObject({
    streams: [
      { stream: 5, isError: false },
      { stream: 6, isError: true },
    ],
    messages: ['receive alarm'],
  });
  expect(tell(packet(0x20, '\0\x05'))).toMatchObject({ errors: 1 });
});

test('NATS: messages are named by subject, replies match their requests, and errors are counted', () => {
  const { ask, hear, tell } = talk(nats.decoder());
  expect(ask('CONNECT {"verbose":false}\r\nSUB _INBOX.a.* 1\r\nPING\r\n')).toBe('ignore');
  expect(
    ask('PUB orders.17.paid 5\r\nhello\r\nPUB price _INBOX.a.1 1\r\n?\r\nPUB tax _INBOX.a.2 0\r\n\r\n'),
  ).toMatchObject({
    count: 3,
    commands: ['PUB price', 'PUB tax', 'PUB orders.*.paid'],
  });
  const [price, tax] = ['MSG _INBOX.a.1 1 2\r\n17\r\n', 'HMSG _INBOX.a.2 1 16 16\r\nNATS/1.0 503\r\n\r\n\r\n'];
  expect(hear(`${price}MSG news 2 0\r\n\r\n${tax}`)).toMatchObject({
    streams: [{ isError: false }, { isError: true }],
    messages: ['MSG news'],
  });
  expect(tell("-ERR 'Permissions Violation'\r\n")).toMatchObject({ errors: 1, messages: [] });
});

test.each([
  [mongo(7, 0, text('find', 'orders')), 'mongodb'],
  // Its length prefix looks like a TLS record header.
  [mongo(7, 0, text('find', 'x'.repeat(749))), 'mongodb'],
  [packet(0x10, '\0\x04MQTT\x05\x02\0\x3c\0\0\0'), 'mqtt'],
  [publish(0, 'rooms/12/warm'), 'mqtt'],
  [packet(0xc0, ''), 'mqtt'],
  ['0 apples\n', null],
  ['CONNECT {"lang":"go"}\r\nPING\r\n', 'nats'],
  ['PUB orders 5\r\nhello\r\n', 'nats'],
  ['PUB orders 5\r\nhello there', null],
  ['PING\r\n', null],
  ['SUB orders 1\r\n', null],
])('%j is detected as %s', (said, protocol) => expect(recognize(bytes(said), 0, said.length)).toBe(protocol));

test('a negative length is not a frame', () => {
  expect(talk(nats.decoder()).ask('PUB a -13\r\n')).toBeNull();
  expect(talk(memcached.decoder()).ask('set a 0 0 -17\r\n')).toBeNull();
});
