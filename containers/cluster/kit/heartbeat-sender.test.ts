import { describe, expect, test } from 'vitest';
import { OrreryError } from '../../shared/protocol/errors.ts';
import { HeartbeatSender } from './heartbeat-sender.ts';
import { ManualClock } from './manual-clock.testing.ts';
import type { FrameConnection, Frame, FrameHead } from './ports.ts';

/** A connection whose other end answers each heartbeat with `answer`, or loses it. */
function fakeConnection(answer: (head: FrameHead) => FrameHead | null) {
  const sent: FrameHead[] = [];
  const closers: ((reason: string) => void)[] = [];
  const connection: FrameConnection = {
    peer: 'master',
    open: true,
    send: () => expect.unreachable(),
    reply: () => expect.unreachable(),
    onFrame: () => {},
    onClose: (listener) => void closers.push(listener),
    close: () => closers.forEach((listener) => listener('closed')),
    request(head): Promise<Frame> {
      sent.push(head);
      const reply = answer(head);
      if (reply === null) return Promise.reject(new OrreryError('outcome-unknown'));
      return Promise.resolve({ head: reply, body: new Uint8Array(0) });
    },
  };
  return { connection, sent };
}

function setUp() {
  const clock = new ManualClock(1_000);
  const sender = new HeartbeatSender({
    clock,
    incarnation: () => 9,
    inFlight: () => 2,
    extra: () => ({ holding: ['t1'] }),
  });
  return { clock, sender };
}

describe('heartbeats', () => {
  test('are sent immediately and then at every interval', () => {
    const { clock, sender } = setUp();
    const { connection, sent } = fakeConnection(() => null);
    sender.start(connection, 250);
    clock.advance(500);
    expect(sent).toHaveLength(3);
    expect(sent[0]).toMatchObject({
      t: 'heartbeat',
      incarnation: 9,
      seq: 1,
      inFlight: 2,
      eventLoopLagMs: 0,
      holding: ['t1'],
    });
    expect(sent[0]?.['rssBytes']).toBeGreaterThan(0);
  });

  test("adopt the interval in the monitor's reply, but not from a closed connection", async () => {
    const { clock, sender } = setUp();
    let heartbeatIntervalMs: unknown = 250;
    const first = fakeConnection(() => ({ t: 'heard', heartbeatIntervalMs }));
    sender.start(first.connection, 250);
    await Promise.resolve();
    clock.advance(250);
    expect(first.sent).toHaveLength(2);
    heartbeatIntervalMs = 50;
    clock.advance(250);
    await Promise.resolve();
    // The third response carried the new interval, which applies immediately.
    clock.advance(100);
    expect(first.sent).toHaveLength(6);
    heartbeatIntervalMs = 'nonsense';
    clock.advance(50);
    await Promise.resolve();
    clock.advance(50);
    expect(first.sent).toHaveLength(8);
    heartbeatIntervalMs = 10;
    clock.advance(50);
    first.connection.close();
    const second = fakeConnection(() => null);
    sender.start(second.connection, 1_000);
    await Promise.resolve();
    clock.advance(1_000);
    expect([first.sent.length, second.sent.length]).toEqual([9, 2]);
  });

  test('stop when the connection is lost, and continue their sequence on a new one', () => {
    const { clock, sender } = setUp();
    const first = fakeConnection(() => null);
    const second = fakeConnection(() => null);
    sender.start(first.connection, 250);
    clock.advance(250);
    first.connection.close();
    clock.advance(5_000);
    expect(first.sent.map(({ seq }) => seq)).toEqual([1, 2]);
    sender.start(second.connection, 250);
    first.connection.close();
    clock.advance(250);
    expect(second.sent.map(({ seq }) => seq)).toEqual([3, 4]);
    sender.stop();
    clock.advance(5_000);
    expect(second.sent).toHaveLength(2);
    expect(clock.waiting).toBe(0);
  });
});
