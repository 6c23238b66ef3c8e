/**
 * Conversations of real clients and servers, recorded with scripts/generate/record-conversation.ts: MariaDB 10.11 with mysql2,
 * NATS 2.9 with its client for Node, Mosquitto 2.0 with its own clients, RabbitMQ 3.10 with Pika and Qpid Proton,
 * Memcached 1.6 with pymemcache (text) and MemJS (binary).
 */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { FIN } from './packet.ts';
import { Wire } from './packets.testing.ts';
import { recorded, type Segment } from './recorded.testing.ts';

/** The tap's counts for a conversation. */
function countsOf(segments: readonly Segment[]) {
  const wire = new Wire();
  const beganMs = wire.nowMs;
  const ends = (connection: number) => ({ peer: '10.0.0.2', peerPort: 40_000 + connection, localPort: 1_000 });
  const connections = new Set(segments.map(([connection]) => connection));
  for (const connection of connections) wire.open(ends(connection));
  for (const [connection, from, atMs, text] of segments) {
    wire.nowMs = beganMs + atMs;
    wire.send({ ...ends(connection), isOutgoing: from === 'callee', text });
  }
  for (const connection of connections)
    for (const isOutgoing of [false, true]) wire.send({ ...ends(connection), isOutgoing, flags: FIN });
  const [flow, ...others] = wire.take();
  expect(others).toEqual([]);
  if (flow === undefined) throw new Error('nothing was counted');
  const { protocol, requests, pushed, errors, unclear, latency, commands } = flow;
  return {
    protocol,
    requests,
    pushed,
    errors,
    unclear,
    timed: latency.reduce((sum, [, count]) => sum + count, 0),
    commands: Object.fromEntries(commands.map((command) => [command.name, command.requests])),
  };
}

const CONVERSATIONS: Record<string, ReturnType<typeof countsOf>> = {
  mariadb: {
    protocol: 'mysql',
    requests: 8,
    pushed: 0,
    errors: 2,
    unclear: 0,
    timed: 8,
    commands: { 'INSERT orders': 4, 'SELECT orders': 2, 'CREATE orders': 1, 'SELECT missing': 1 },
  },
  nats: {
    protocol: 'nats',
    requests: 18,
    pushed: 7,
    errors: 1,
    unclear: 0,
    timed: 4,
    commands: {
      'PUB orders.*.paid': 4,
      'MSG orders.*.paid': 4,
      'PUB price': 3,
      'MSG price': 3,
      'PUB _INBOX': 3,
      'PUB nobody': 1,
    },
  },
  'memcached-text': {
    protocol: 'memcached',
    requests: 22,
    pushed: 0,
    errors: 1,
    unclear: 0,
    timed: 21,
    commands: {
      set: 9,
      get: 3,
      incr: 2,
      delete: 2,
      add: 1,
      gets: 1,
      cas: 1,
      touch: 1,
      stats: 1,
      version: 1,
    },
  },
  'memcached-binary': {
    protocol: 'memcached',
    requests: 15,
    pushed: 0,
    errors: 1,
    unclear: 0,
    timed: 15,
    commands: { get: 5, set: 4, incr: 2, delete: 2, add: 1, stats: 1 },
  },
  mosquitto: {
    protocol: 'mqtt',
    requests: 10,
    pushed: 4,
    errors: 0,
    unclear: 0,
    timed: 5,
    commands: { 'receive rooms/*/warm': 4, 'PUBLISH rooms/*/warm': 4, 'PUBLISH rooms/*/cold': 1, SUBSCRIBE: 1 },
  },
  'rabbitmq-amqp-0-9-1': {
    protocol: 'amqp',
    requests: 23,
    pushed: 7,
    errors: 2,
    unclear: 0,
    timed: 13,
    commands: {
      'publish orders': 7,
      'deliver orders': 7,
      'publish nowhere': 1,
      'declare queue': 2,
      'open channel': 3,
      confirm: 1,
      consume: 1,
      cancel: 1,
    },
  },
  'rabbitmq-amqp-1.0': {
    protocol: 'amqp-1.0',
    requests: 10,
    pushed: 5,
    errors: 0,
    unclear: 0,
    timed: 5,
    commands: { 'send /queue/invoices': 5, 'receive /queue/invoices': 5 },
  },
};

test.each(Object.entries(CONVERSATIONS))('the counts of %s match the recording', (name, figures) => {
  expect(countsOf(recorded(name))).toEqual(figures);
});

/**
 * The same bytes, resegmented: consecutive data in one direction may be split and joined anywhere. The first
 * message of each end stays whole, because every client sends it in one write.
 */
function recut(segments: readonly Segment[], lengths: Iterator<number>): Segment[] {
  const turns: [number, 'caller' | 'callee', number, string][] = [];
  for (const [connection, from, atMs, text] of segments) {
    const last = turns.findLast(([one]) => one === connection);
    if (last?.[1] === from && last === turns.at(-1)) last[3] += text;
    else turns.push([connection, from, atMs, text]);
  }
  const greeted = new Set<string>();
  return turns.flatMap(([connection, from, atMs, text]) => {
    const parts: Segment[] = [];
    const end = `${connection} ${from}`;
    if (!greeted.has(end)) {
      greeted.add(end);
      return [[connection, from, atMs, text]];
    }
    for (let at = 0; at < text.length;) {
      const length = lengths.next().value ?? text.length;
      parts.push([connection, from, atMs, text.slice(at, at + length)]);
      at += length;
    }
    return parts;
  });
}

test.each(Object.entries(CONVERSATIONS))(
  'the counts of %s do not depend on how its segments are split',
  (name, figures) => {
    const segments = recorded(name);
    fc.assert(
      fc.property(fc.infiniteStream(fc.integer({ min: 9, max: 2_000 })), (lengths) => {
        const { requests, errors } = countsOf(recut(segments, lengths));
        expect({ requests, errors }).toEqual({ requests: figures.requests, errors: figures.errors });
      }),
      { numRuns: 30 },
    );
  },
);
