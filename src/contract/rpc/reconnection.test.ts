import fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { WINDOW } from './frames.ts';
import { createClient } from './client.ts';
import { createMemoryPair, type MemoryPair } from './memory-channel.ts';
import { serveChannel } from './server.ts';
import { event, fakeHandlers, flush, forever, readSome, reason, settled, setUp } from './bridge.testing.ts';

/** A random step: usually a message delivery or a read, rarely a disconnection. */
const move = fc.oneof(
  { weight: 20, arbitrary: fc.constant('toServer' as const) },
  { weight: 40, arbitrary: fc.constant('toClient' as const) },
  { weight: 40, arbitrary: fc.constant('read' as const) },
  { weight: 1, arbitrary: fc.constant('cut' as const) },
);

describe('a lost connection', () => {
  test('rejects pending calls, notifies listeners and is restored', async () => {
    let asked = 0;
    const { client, pair } = setUp({
      'cluster.kept': () => (asked++ === 0 ? new Promise(() => {}) : Promise.resolve([])),
    });
    const states: boolean[] = [];
    client.onConnection((connected) => states.push(connected));
    const outcome = reason(client.call('cluster.kept', undefined));
    await settled();
    pair().cut();
    expect(await outcome).toMatchObject({ code: 'disconnected', definite: false });
    expect(await client.call('cluster.kept', undefined)).toEqual([]);
    expect(states).toEqual([false, true, false, true]);
  });

  test('is detected by the keep-alive, which does not drop an idle server', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    try {
      let hangs = false;
      const client = createClient(
        () => {
          const pair = createMemoryPair({ auto: true });
          if (!hangs) serveChannel(pair.server, fakeHandlers());
          const send = (text: string) => hangs || pair.client.send(text);
          return Promise.resolve({ ...pair.client, send, close: () => undefined });
        },
        { keepAlive: true, sleep: settled },
      );
      const states: boolean[] = [];
      let silentMs = 0;
      client.onConnection((connected, silent = 0) => {
        states.push(connected);
        silentMs = Math.max(silentMs, silent);
      });
      const pass = async (seconds: number) => {
        for (let second = 0; second < seconds; second += 1) {
          vi.advanceTimersByTime(1_000);
          await settled();
        }
      };
      await pass(120);
      expect(states).toEqual([false, true]);
      hangs = true;
      const call = reason(client.call('cluster.kept', undefined));
      await pass(26);
      expect(states.slice(0, 3)).toEqual([false, true, false]);
      expect(silentMs).toBe(25_000);
      expect(await call).toMatchObject({ code: 'disconnected' });
      client.close();
    } finally {
      vi.useRealTimers();
    }
  });

  test('neither loses nor repeats journal items, wherever it is cut', async () => {
    const produced: number[] = [];
    const { client, pair, pairs } = setUp(
      {
        'journal.follow': async function* ({ afterSeq }) {
          for (let seq = (afterSeq ?? 0) + 1; seq <= 300; seq += 1) {
            produced.push(seq);
            yield [event(seq)];
          }
        },
      },
      { auto: false },
    );
    const reading = readSome(client, 300);
    await settled();
    // Each connection carries a few more messages than the last, then drops with the rest in flight.
    for (let steps = 1; pairs.length < 25; steps += 1) {
      for (let step = 0; step < steps; step += 1) {
        await settled();
        if (!pair().step('toClient')) pair().step('toServer');
      }
      const count = pairs.length;
      pair().cut();
      while (pairs.length === count) await settled();
    }
    await flushUntil(reading, pair);
    expect(await reading).toEqual(Array.from({ length: 300 }, (_, index) => index + 1));
    expect(produced.length).toBeGreaterThan(300);
  });

  test('preserves order and the flow-control window under any interleaving of messages, reads and cuts', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(move, { minLength: 50, maxLength: 400 }), async (moves) => {
        let furthest = 0;
        const { client, pair, pairs } = setUp(
          {
            'journal.follow': async function* ({ afterSeq }) {
              for (let seq = (afterSeq ?? 0) + 1; ; seq += 1) {
                furthest = Math.max(furthest, seq);
                yield [event(seq)];
              }
            },
          },
          { auto: false },
        );
        const reader = new AbortController();
        const items = client.stream('journal.follow', { afterSeq: 0 }, reader.signal)[Symbol.asyncIterator]();
        const seen: number[] = [];
        let reading: Promise<unknown> | null = null;
        await settled();
        for (const next of moves) {
          if (next === 'cut') {
            const count = pairs.length;
            pair().cut();
            while (pairs.length === count) await settled();
          } else if (next === 'read') {
            reading ??= items.next().then(({ value, done }) => {
              reading = null;
              if (done) return;
              seen.push(...(value as JournalEvent[]).map(({ seq }) => seq));
            });
          } else pair().step(next);
          await settled();
          expect(furthest - seen.length).toBeLessThanOrEqual(WINDOW);
        }
        reader.abort();
        await reading;
        client.close();
        expect(seen).toEqual(seen.map((_, index) => index + 1));
      }),
      { numRuns: 40 },
    );
  });

  test('reopens a stream with only the remaining credits', async () => {
    const opened: unknown[] = [];
    let produced = 0;
    const { client, pair, pairs } = setUp({
      'journal.follow': async function* (input) {
        opened.push(input);
        for (;;) yield [event((produced += 1))];
      },
    });
    const items = client.stream('journal.follow', { afterSeq: 0 }, forever)[Symbol.asyncIterator]();
    await items.next();
    while (produced < WINDOW) await settled();
    await settled();
    pair().cut();
    while (pairs.length < 2) await settled();
    await settled();
    // One item was consumed, which frees one slot in the window.
    expect({ opened, produced }).toEqual({ opened: [{ afterSeq: 0 }, { afterSeq: WINDOW }], produced: WINDOW + 1 });
    await items.return?.();
  });

  test('is retried with exponential backoff, and calls during a failed attempt are rejected', async () => {
    const { client, pair, sleeps, refuseNext, pairs } = setUp({ 'cluster.kept': () => Promise.resolve([]) });
    await client.call('cluster.kept', undefined);
    refuseNext(8);
    pair().cut();
    expect(await reason(client.call('cluster.kept', undefined))).toMatchObject({ code: 'disconnected' });
    while (pairs.length < 2) await settled();
    expect(sleeps).toEqual([25, 50, 100, 200, 400, 800, 1_000, 1_000, 1_000]);
  });

  test('is not restored after close', async () => {
    const { client, pairs } = setUp({
      'samples.follow': async function* () {
        yield await new Promise<never>(() => {});
      },
    });
    const items = client.stream('samples.follow', undefined, forever)[Symbol.asyncIterator]();
    const next = reason(Promise.resolve(items.next()));
    await settled();
    client.close();
    expect(await next).toMatchObject({ code: 'disconnected' });
    expect(await reason(client.call('cluster.kept', undefined))).toMatchObject({ code: 'disconnected' });
    await settled();
    expect(pairs.length).toBe(1);
  });
});

async function flushUntil(done: Promise<unknown>, pair: () => MemoryPair): Promise<void> {
  const finished = done.then(() => true);
  while (!(await Promise.race([finished, flush(pair()).then(() => false)])));
}
