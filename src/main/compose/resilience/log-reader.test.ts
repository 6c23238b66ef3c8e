import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import type { Client, LogPush } from '#contract/contract.ts';
import { readLogs } from './log-reader.ts';

/** Reads a log whose `normal` lines precede the first trial. Resolves when the reader has taken or refused all others. */
async function read(normal: string[], unusual: Iterable<string>) {
  const [closing, done] = [new AbortController(), Promise.withResolvers<void>()];
  onTestFinished(() => closing.abort());
  const [run, texts] = [{ startedAtMs: 1, trialCount: 0, timeline: { exits: [] } }, new Map<string, string>()];
  let atMs = Date.UTC(3000);
  const line = (text: string): LogPush => ({ atMs: (atMs += 100), stream: 'stdout', text });
  async function* stream(): AsyncGenerator<LogPush> {
    try {
      yield* ['', ...normal].map(line);
      take(atMs + 1);
      run.trialCount = 1;
      for (const text of unusual) yield line(text);
    } finally {
      done.resolve();
    }
    await once(closing.signal, 'abort');
  }
  const client = { stream, call: () => Promise.reject(new Error('no project')) } as unknown as Client;
  const take = readLogs({ client, closed: closing.signal, run, texts }, [
    { node: 'api-1', service: { service: 'api' } },
  ]);
  await done.promise;
  await setImmediate();
  const events = take(Infinity);
  await setImmediate();
  return { events: [...events, ...take(Infinity)], texts: [...texts.values()] };
}

test('records where unusual lines come from, and keeps their text out of the events', async () => {
  const failure = (id: number): string => `db.go:12: order ${id} failed for hunter-two: ECONNRESET`;
  const { events, texts } = await read(
    ['error: no avatar for user 7'],
    [failure(1), failure(22), 'error: no avatar for user 81'],
  );
  expect(texts).toEqual(['order 1 failed for hunter-two: ECONNRESET']);
  expect(events).toMatchObject([
    { service: 'api', patterns: [{ source: 'db.go:12', code: 'ECONNRESET' }], entries: { length: 2 } },
  ]);
  expect(JSON.stringify(events)).not.toContain('hunter');
});

test('a silent log stays open', async () => expect((await read([], [])).events).toEqual([]));

test('closes a log of 100 MB after about 1 MB, and says that lines are skipped', async () => {
  let count = 0;
  function* flood(): Generator<string> {
    for (; count < 100_000; count += 1) yield 'x'.repeat(1_000);
  }
  expect((await read([], flood())).events).toMatchObject([{ isSkipping: true }]);
  expect(count).toBeLessThan(1_000);
});

test('an unreadable log is not taken for a silent one', async () => {
  const unreadable = {
    [Symbol.iterator](): never {
      throw new Error('configured logging driver does not support reading');
    },
  };
  expect((await read([], unreadable)).events).toMatchObject([{ isSkipping: true }]);
});
