import { expect, test } from 'vitest';
import type { Trace } from '#protocol/stream.ts';
import type { SamplePush } from '#contract/contract.ts';
import { SampleHub } from './samples.ts';

const push = (receivedAtMs: number, traces: Trace[] = []): SamplePush => ({
  monitor: 'master',
  receivedAtMs,
  sample: {
    atMs: receivedAtMs,
    intervalMs: 250,
    beats: [],
    suspicions: [],
    edges: [],
    latencies: [],
    traces,
    gauges: {},
  },
});
const request: Trace = { id: 'a', series: 'task-sync', atMs: 0, durationMs: 1, outcome: 'ok', hops: [] };
const never = new AbortController().signal;

async function next(items: AsyncIterator<SamplePush[]>): Promise<number[]> {
  const { value } = (await items.next()) as { value: SamplePush[] };
  return value.map(({ receivedAtMs }) => receivedAtMs);
}

test('a resumed stream gets the samples it missed, without duplicates', async () => {
  const hub = new SampleHub();
  for (const atMs of [100, 200, 300]) hub.push(push(atMs));
  expect(await next(hub.follow(never, { afterMs: 100, restMs: 0 }))).toEqual([200, 300]);
});

test('samples are batched for `restMs`, but one with a trace is delivered at once', async () => {
  const hub = new SampleHub();
  const items = hub.follow(never, { afterMs: null, restMs: 500 });
  const first = next(items);
  for (const atMs of [1_000, 1_250, 1_500]) {
    await Promise.resolve();
    hub.push(push(atMs));
  }
  expect(await first).toEqual([1_000, 1_250, 1_500]);
  const second = next(items);
  hub.push(push(1_750));
  hub.push(push(2_000, [request]));
  expect(await second, 'a request waits for nothing').toEqual([1_750, 2_000]);
});
