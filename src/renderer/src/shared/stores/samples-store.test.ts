import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Beat, EdgeCount } from '#protocol/stream.ts';
import type { SamplePush } from '#contract/contract.ts';
import {
  beatsOf,
  edgeOf,
  forEachEdge,
  resetSamples,
  currentBeatOf,
  lastBeatMsOf,
  rateOf,
  backfillBeats,
  recordSample,
} from './samples-store.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => {
  resetSamples();
  vi.useRealTimers();
});

const edge = (from: string, to: string, sent: number): EdgeCount => ({
  from,
  to,
  sent,
  ok: sent,
  failed: 0,
  inFlight: 0,
});

function take(monitor: SamplePush['monitor'], edges: EdgeCount[], beats: Beat[] = [], atMs = 0): void {
  const sample = { atMs, intervalMs: 250, beats, suspicions: [], edges, latencies: [], traces: [], gauges: {} };
  recordSample({ monitor, receivedAtMs: 0, sample });
}

test('edge counters from before a monitor restart are dropped', () => {
  take('headnode', [edge('client', 'headnode', 3)]);
  take('master', [edge('client', 'master', 9), edge('master', 'worker-1', 9)]);
  take('master', [edge('client', 'master', 0)]);
  expect(edgeOf('client', 'master')?.sent).toBe(0);
  expect(edgeOf('master', 'worker-1')).toBeUndefined();
  expect(edgeOf('client', 'headnode')?.sent).toBe(3);
  const callees: string[] = [];
  forEachEdge(({ to }) => callees.push(to));
  expect(callees.toSorted()).toEqual(['headnode', 'master']);
});

test('the first sample only sets the baseline, but the first request on a new edge counts', () => {
  resetSamples();
  take('headnode', [edge('client', 'headnode', 3)]);
  expect(rateOf('client', 'headnode')).toBe(0);
  take('headnode', [edge('client', 'headnode', 3), edge('datanode-1', 'datanode-2', 1)]);
  expect(rateOf('datanode-1', 'datanode-2')).toBeGreaterThan(0);
});

test('backfilled heartbeats precede live ones, without duplicates', () => {
  const beat: Beat = { node: 'worker-1', incarnation: 1, seq: 3, atMs: 3_000, gapMs: 1_000, inFlight: 0 };
  take('master', [], [beat]);
  const past = (...times: number[]) => times.map((atMs) => ({ atMs, intervalMs: 1_000 }));
  backfillBeats({ 'worker-1': past(1_000, 2_000, 3_000), 'worker-2': past(1_500) });
  expect([...beatsOf('worker-1')]).toMatchObject([
    { atMs: 1_000, gapMs: null },
    { atMs: 2_000, gapMs: 1_000 },
    { atMs: 3_000, gapMs: 1_000 },
  ]);
  expect([...beatsOf('worker-2')]).toEqual([{ atMs: 1_500, gapMs: null, intervalMs: 1_000 }]);
  expect(['worker-1', 'worker-2'].map(lastBeatMsOf)).toEqual([3_000, 1_500]);
});

test('after a gap in the stream, heartbeats are filled in, and a rate is spread over the gap', () => {
  const beatAt = (atMs: number): Beat => ({ node: 'worker-1', incarnation: 1, seq: 1, atMs, gapMs: 1, inFlight: 0 });
  take('master', [edge('client', 'master', 0)], [beatAt(0)]);
  take('master', [edge('client', 'master', 300)], [beatAt(30_000)], 30_000);
  backfillBeats({ 'worker-1': [10_000, 20_000, 30_000].map((atMs) => ({ atMs, intervalMs: 10_000 })) });
  expect([...beatsOf('worker-1')].map(({ atMs }) => atMs)).toEqual([0, 10_000, 20_000, 30_000]);
  expect(rateOf('client', 'master')).toBeCloseTo(10, 1);
});

test('a dead or restarting node has no requests in flight', () => {
  const beat: Beat = { node: 'worker-1', incarnation: 1, seq: 3, atMs: 3_000, gapMs: 1_000, inFlight: 2 };
  take('master', [], [beat]);
  const states = ['ready', 'suspect', 'dead', 'starting'] as const;
  expect(states.map((state) => currentBeatOf({ node: 'worker-1', state })?.inFlight)).toEqual([
    2,
    2,
    undefined,
    undefined,
  ]);
});
