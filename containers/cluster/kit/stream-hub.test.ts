import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { describe, expect, test } from 'vitest';
import { SAMPLE_INTERVAL_MS, type MonitorSample, type StreamLine } from '../../shared/protocol/stream.ts';
import { STREAM_VERSION } from '../protocol/version.ts';
import { ManualClock } from './manual-clock.testing.ts';
import { HttpRequest } from './http/http-types.ts';
import { createStreamHub } from './stream-hub.ts';

const emptySample: MonitorSample = {
  atMs: 0,
  intervalMs: 250,
  beats: [],
  suspicions: [],
  edges: [],
  latencies: [],
  traces: [],
  gauges: {},
};

function setUp() {
  const clock = new ManualClock(1_000);
  let samples = 0;
  const hub = createStreamHub({
    self: { node: 'master', role: 'master', incarnation: 5 },
    clock,
    snapshot: () => ({ kind: 'picture', members: [], views: [] }),
    sample: () => ({ ...emptySample, atMs: ++samples }),
  });
  /** Connects a consumer that reports `unread.bytes` as its backlog. */
  async function join(unread = { bytes: 0 }) {
    const abort = new AbortController();
    const lines: StreamLine[] = [];
    const message = new IncomingMessage(new Socket());
    const request = new HttpRequest(
      message,
      new ServerResponse(message),
      { path: '/stream', search: '' },
      {},
      { respond: () => expect.unreachable(), reject: () => expect.unreachable() },
    );
    const response = await hub.route.handle(request);
    if (response === 'later') expect.unreachable();
    const write = (chunk: string | Uint8Array): boolean => {
      for (const line of chunk.toString().trimEnd().split('\n')) lines.push(JSON.parse(line));
      return true;
    };
    const ended = Promise.resolve(response.stream?.(write, abort.signal, () => unread.bytes)).then(
      () => 'done',
      () => 'cut',
    );
    return { lines, kinds: () => lines.map(({ kind }) => kind), ended, leave: () => abort.abort() };
  }
  return { clock, hub, join, samples: () => samples };
}

describe('the stream', () => {
  test('begins with hello and a snapshot, then events', async () => {
    const { hub, join } = setUp();
    expect(hub.route).toMatchObject({ method: 'GET', path: '/stream', control: true });
    const early = await join();
    hub.publish({ type: 'member-ready', node: 'worker-1', incarnation: 1 });
    const late = await join();
    hub.publish({ type: 'member-left', node: 'worker-1', incarnation: 1 });
    expect(early.kinds()).toEqual(['hello', 'picture', 'event', 'event']);
    expect(late.kinds()).toEqual(['hello', 'picture', 'event']);
    expect(early.lines[0]).toEqual({
      kind: 'hello',
      node: 'master',
      role: 'master',
      incarnation: 5,
      protocol: STREAM_VERSION,
      atMs: 1_000,
    });
    const stamps = early.lines.flatMap((line) => (line.kind === 'event' ? [line.hlc] : []));
    expect([...stamps].sort()).toEqual(stamps);
    expect(new Set(stamps).size).toBe(2);
  });

  test('samples only while there are subscribers, and discards the idle period', async () => {
    const { clock, join, samples } = setUp();
    clock.advance(10 * SAMPLE_INTERVAL_MS);
    expect(samples()).toBe(0);
    const first = await join();
    const second = await join();
    clock.advance(2 * SAMPLE_INTERVAL_MS);
    // One sample was dropped: it would have covered the time without subscribers.
    expect(samples()).toBe(3);
    expect(first.lines.flatMap((line) => (line.kind === 'sample' ? [line.sample.atMs] : []))).toEqual([2, 3]);
    expect(second.kinds()).toEqual(first.kinds());
    first.leave();
    second.leave();
    expect(await first.ended).toBe('done');
    clock.advance(10 * SAMPLE_INTERVAL_MS);
    expect(samples()).toBe(3);
    expect(clock.waiting).toBe(0);
  });

  test('disconnects a consumer that does not read, without affecting the others', async () => {
    const { hub, join } = setUp();
    const unread = { bytes: 0 };
    const slow = await join(unread);
    const fast = await join();
    unread.bytes = 4 * 1024 * 1024 + 1;
    hub.publish({ type: 'member-left', node: 'a', incarnation: 1 });
    expect(await slow.ended).toBe('cut');
    hub.publish({ type: 'member-left', node: 'b', incarnation: 1 });
    expect(slow.kinds()).toHaveLength(3);
    expect(fast.kinds()).toHaveLength(4);
  });

  test('ends for all consumers when the hub closes', async () => {
    const { clock, hub, join } = setUp();
    const consumer = await join();
    hub.close();
    expect(await consumer.ended).toBe('done');
    expect(clock.waiting).toBe(0);
  });
});
