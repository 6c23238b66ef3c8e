/** An engine whose clock is an hour behind, like a virtual machine's clock after the computer has slept. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { PanelBench } from './panel.testing.ts';

const HOUR_MS = 3_600_000;

let bench: PanelBench;
beforeEach(() => (bench = new PanelBench({ beats: true })));
afterEach(() => bench.close());

test("converts the monitors' timestamps to panel time before publishing them", async () => {
  bench.fake.engine.time.record(Date.now() - HOUR_MS, Date.now());
  const panel = await bench.running();
  const abort = new AbortController();
  const beats: number[] = [];
  for await (const pushes of panel.handlers['samples.follow']({ afterMs: null, restMs: 0 }, abort.signal)) {
    beats.push(...pushes.flatMap(({ sample }) => sample.beats.map(({ atMs }) => atMs)));
    if (beats.length > 0) break;
  }
  abort.abort();
  // The fake uses our own clock for its timestamps.
  expect(Math.round(((beats[0] ?? 0) - Date.now()) / HOUR_MS)).toBe(1);
});
