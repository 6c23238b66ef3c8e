/**
 * Replication and monitoring traffic, recorded between real servers: Redis 8.8 with Sentinel, etcd 3.4, PostgreSQL 18,
 * MongoDB 8.3 and MariaDB 10.11. The numbers of changes are those that the recording's client wrote.
 */
import { expect, test } from 'vitest';
import { FlowPurpose } from '../flow-purpose.ts';
import { FIN } from '../packet.ts';
import { Wire } from '../packets.testing.ts';
import { endsOf, recorded, replay } from '../recorded.testing.ts';

const every = (from: string, intervalMs: number) => ({ from, intervalMs: expect.closeTo(intervalMs, -2) });

test.each([
  // `changes`: the expected counts when captured from the start of the connection, and from `attachMs` on.
  { name: 'redis-replica', attachMs: 5_000, change: 'replicate INCR', changes: [20, 20], beat: every('caller', 1_000) },
  // Ten inserts and one record of running transactions.
  { name: 'postgres-standby', attachMs: 4_000, change: 'WAL data', changes: [11, 11], beat: every('caller', 1_000) },
  // The replica ended at GTID 0-1-14.
  { name: 'mariadb-replica', attachMs: 3_500, change: 'transaction', changes: [14, 10], beat: every('callee', 1_000) },
  // Each member committed 19 entries, of which 2 were its own initial configuration.
  { name: 'etcd-from-leader', attachMs: 5_000, change: 'log entry', changes: [17, 13], beat: every('callee', 100) },
  {
    name: 'mongodb-secondary',
    attachMs: 18_000,
    change: 'oplog entry',
    changes: [29, 10],
    beat: every('caller', 2_000),
  },
])('$name is replication, whenever the tap attaches', ({ name, attachMs, change, changes, beat }) => {
  for (const [index, fromMs] of [0, attachMs].entries()) {
    const { flow, commands } = replay(name, fromMs);
    const counts = { purpose: 'replication', pushed: changes[index], errors: 0, unclear: 0, waiting: 0 };
    expect(flow).toMatchObject({ ...counts, beat });
    expect(commands[change]).toBe(changes[index]);
    // Only real requests have a latency.
    expect(flow.latency.reduce((sum, [, count]) => sum + count, 0)).toBe(flow.requests - flow.pushed);
  }
});

test.each(['redis-sentinel', 'etcd-from-follower', 'mongodb-driver'])(
  '%s is monitoring, whenever the tap attaches',
  (name) => {
    for (const fromMs of [0, 5_000])
      expect(replay(name, fromMs).flow).toMatchObject({ purpose: 'monitoring', errors: 0 });
  },
);

test("a driver's hello to a standalone MongoDB is not monitoring", () => {
  const wire = new Wire();
  for (const [connection, from, , text] of recorded('mongodb-driver'))
    wire.send({ ...endsOf(connection), isOutgoing: from === 'callee', text: text.replaceAll('setName', 'unknown') });
  expect(wire.take().map(({ protocol, purpose }) => [protocol, purpose])).toEqual([['mongodb', undefined]]);
});

test.each(['mariadb', 'nats', 'etcd-client', 'php-fpm'])('%s is ordinary calls', (name) => {
  expect(replay(name).flow.purpose).toBe('calls');
});

test("Sentinel's PING is a heartbeat", () => {
  expect(replay('redis-sentinel').flow.beat).toMatchObject(every('caller', 1_000));
});

test("MongoDB's compressed commands have names, and a link without oplog traffic becomes monitoring", () => {
  const { wire, commands } = replay('mongodb-secondary', 18_000);
  expect(commands).toMatchObject({ replSetHeartbeat: 18, replSetUpdatePosition: 5 });
  const exchange = recorded('mongodb-secondary')
    .filter(([connection]) => connection === 13)
    .slice(-2);
  for (let count = 0; count < 10; count += 1) {
    wire.nowMs += 2_000;
    for (const [connection, from, , text] of exchange)
      wire.send({ ...endsOf(connection), isOutgoing: from === 'callee', text });
  }
  // The oplog has been silent meanwhile, as after a change of the sync source.
  expect(wire.take()).toMatchObject([{ purpose: 'monitoring' }]);
});

test.each([100, 400])(
  'MongoDB heartbeats every %i ms, as in an election, do not make the normal 2 s heartbeats look late',
  (fastMs) => {
    const exchange = recorded('mongodb-secondary')
      .filter(([connection]) => connection === 13)
      .slice(-2);
    const wire = new Wire();
    const beats = [...Array<number>(12).fill(fastMs), ...Array<number>(9).fill(2_000)].map((pauseMs) => {
      wire.nowMs += pauseMs;
      for (const [connection, from, , text] of exchange)
        wire.send({ ...endsOf(connection), isOutgoing: from === 'callee', text });
      return wire.take()[0]?.beat;
    });
    expect(beats).not.toContainEqual(expect.objectContaining({ intervalMs: 100 }));
    expect(beats.at(-1)).toMatchObject(every('caller', 2_000));
  },
);

test("a standby's acknowledgements of regular writes are not heartbeats", () => {
  const segments = recorded('postgres-standby');
  const first = segments.findIndex(([, from, atMs]) => from === 'callee' && atMs > 4_000);
  const [data = '', acknowledgement = ''] = segments.slice(first).map(([, , , text]) => text);
  const wire = new Wire();
  for (let count = 0; count < 10; count += 1) {
    wire.nowMs += 500;
    wire.send({ ...endsOf(1), isOutgoing: true, text: data });
    for (const text of [acknowledgement, acknowledgement]) wire.send({ ...endsOf(1), text });
  }
  expect(wire.take()).toMatchObject([{ purpose: 'replication', pushed: 10, beat: null }]);
});

test('the heartbeats of a replica that closes its stream are not missing', () => {
  const { wire } = replay('redis-replica');
  wire.send({ ...endsOf(2), flags: FIN });
  expect(wire.take()).toMatchObject([{ purpose: 'replication', beat: 'work' }]);
});

test('a replica that also makes calls is an application, and so is the next owner of a member’s address', () => {
  const purpose = new FlowPurpose();
  purpose.noteReplication(100e6);
  purpose.noteCall(90e6);
  expect(purpose.current).toBe('calls');
  purpose.noteMonitoring('member', 200e6);
  purpose.noteCall(201e6);
  expect(purpose.current).toBe('monitoring');
  purpose.noteCall(220e6);
  purpose.noteMonitoring('client', 900e6);
  expect(purpose.current).toBe('calls');
});
