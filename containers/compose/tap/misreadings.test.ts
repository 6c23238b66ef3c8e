/** Traffic that is easy to misread: bursts, capture gaps, unusual client ids and idle connections. */
import { expect, test } from 'vitest';
import { amqp } from './decoders/amqp.ts';
import { kafka } from './decoders/kafka.ts';
import { postgres } from './decoders/postgres.ts';
import { recognize } from './decoders/protocols.ts';
import { Wire } from './packets.testing.ts';

const segment = (text: string) => [Buffer.from(text, 'latin1'), 0, text.length] as const;
const u16 = (value: number): string => String.fromCharCode((value >> 8) & 255, value & 255);
const u32 = (value: number): string => u16(value >> 16) + u16(value);
const sized = (content: string): string => u32(content.length) + content;

function confirmingChannel() {
  const method = (classId: number, id: number, fields: string) =>
    segment(`\x01${u16(1)}${sized(u16(classId) + u16(id) + fields)}\xce`);
  const decoder = amqp.decoder();
  decoder.request(...method(85, 10, '\x01'));
  return {
    decoder,
    publish(): number | undefined {
      const seen = decoder.request(...method(60, 40, '\0\0\0\x04jobs\0'));
      return seen === 'ignore' ? undefined : seen?.streams?.[0];
    },
    ack: (tag: number, flags = '\0') => decoder.response(...method(60, 80, u32(0) + u32(tag) + flags))?.streams,
    nack: (tag: number) => decoder.response(...method(60, 120, `${u32(0)}${u32(tag)}\0`))?.streams,
  };
}

test('AMQP: publishes are confirmed after a burst of more than are tracked', () => {
  const { publish, ack } = confirmingChannel();
  for (let tag = 1; tag <= 1_500; tag += 1) publish();
  ack(1_500, '\x01');
  for (let tag = 1_501; tag <= 1_600; tag += 1) {
    const stream = publish();
    expect(ack(tag)).toEqual([{ stream, isError: false }]);
  }
});

test('AMQP: delivery tags resynchronize after missed publishes', () => {
  const { decoder, publish, ack, nack } = confirmingChannel();
  decoder.miss?.(true);
  decoder.miss?.(false);
  const first = publish();
  expect(ack(11)).toEqual([{ stream: first, isError: false }]);
  const [second, third] = [publish(), publish()];
  expect(nack(12)).toEqual([{ stream: second, isError: true }]);
  expect(ack(13)).toEqual([{ stream: third, isError: false }]);
});

const kafkaRequest = (key: number, version: number, clientId: string, body = '\xff\xff\0\x01\0\0\0\0') =>
  segment(sized(u16(key) + u16(version) + u32(7) + u16(clientId.length) + clientId + body));

test.each(['shop@host (github.com/segmentio/kafka-go)', '', 'caf\xc3\xa9'])('Kafka: client id %j', (clientId) => {
  for (const key of [0, 1, 3, 12, 18]) expect(recognize(...kafkaRequest(key, 3, clientId))).toBe('kafka');
});

test.each([
  ['a ZooKeeper handshake', sized('\0'.repeat(12) + u32(30_000) + '\0'.repeat(8) + sized('\0'.repeat(16)))],
  ['a ZooKeeper read', sized(`${u32(5)}${u32(4)}${sized('/config')}\0`)],
  ['a gRPC message', `\0${u16(12)}\0\0${u32(1)}\0${sized('{"a":1}')}`],
])('Kafka: %s is not Kafka', (_, text) => expect(kafka.isRequest(...segment(text))).toBe(false));

test.each([
  [22, 'InitProducerId', true],
  [68, 'ConsumerGroupHeartbeat', true],
  [71, 'GetTelemetrySubscriptions', true],
  [76, 'ShareGroupHeartbeat', true],
  [78, 'ShareFetch', false],
])('Kafka: API key %i is %s', (key, name, isTimed) =>
  expect(kafka.decoder().request(...kafkaRequest(key, 1, 'app'))).toMatchObject({ commands: [name], isTimed }),
);

test.each([
  ['client', 'PUB orders 2\r\nhi\r\n', false],
  ['server', 'PUB orders 2\r\nhi\r\n', false],
  ['client', 'MSG orders 1 2\r\nhi\r\n', true],
])('NATS: recognized after many pings from the %s, by %j', (pinger, text, isOutgoing) => {
  const ends = { peer: '10.0.0.2', peerPort: 40_000, localPort: 4_222 };
  const wire = new Wire();
  wire.open(ends);
  for (let ping = 0; ping < 20; ping += 1) {
    wire.send({ ...ends, text: 'PING\r\n', isOutgoing: pinger === 'server' });
    wire.send({ ...ends, text: 'PONG\r\n', isOutgoing: pinger !== 'server' });
    wire.nowMs += 1_000;
  }
  wire.send({ ...ends, text, isOutgoing });
  expect(wire.take()).toMatchObject([{ protocol: 'nats', waiting: 0, errors: 0 }]);
});

test.each([
  ['reset_tok_9f8a7b6c5d4e_ada@example.org', 'notify *'],
  ['order_events', 'notify order_events'],
])('PostgreSQL: channel %s is shown as %s', (channel, name) => {
  const content = `${u32(7)}${channel}\0\0`;
  const seen = postgres.decoder().response(...segment(`A${u32(content.length + 4)}${content}`));
  expect(seen?.messages).toEqual([name]);
});
