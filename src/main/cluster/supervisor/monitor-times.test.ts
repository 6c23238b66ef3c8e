import { expect, test } from 'vitest';
import { EngineTime } from '../../shared/engine/engine-time.ts';
import { inPanelTime } from './monitor-times.ts';

const HOUR_MS = 3_600_000;

test('shifts timestamps by the monitor’s clock offset, but not durations or counts', () => {
  const atMs = 1_800_000_000_000;
  const beat = { node: 'worker-1', incarnation: 1, seq: 1, inFlight: 0, atMs, gapMs: 1_000 };
  const nothing = { suspicions: [], edges: [], latencies: [], traces: [], gauges: {} };
  const line = { kind: 'sample' as const, sample: { atMs, intervalMs: 250, beats: [beat], ...nothing } };
  const time = new EngineTime();
  time.record(atMs, atMs, atMs + 300);
  expect(inPanelTime(line, time)).toBe(line);
  time.record(atMs, atMs + HOUR_MS);
  const moved = { atMs: atMs + HOUR_MS, gapMs: 1_000, seq: 1 };
  expect(inPanelTime(line, time)).toMatchObject({ sample: { atMs: atMs + HOUR_MS, intervalMs: 250, beats: [moved] } });
  const store = { mode: 'linearizable', state: 'serving', replicas: 2, minInSync: 2 } as const;
  const short: [number, number][] = [[3, atMs]];
  const snapshot = { kind: 'picture' as const, members: [], views: [] };
  const more = { rereplicationDelayMs: 5_000, repairs: [], short };
  expect(inPanelTime({ ...snapshot, store: { ...store, ...more, waitingFor: [] } }, time)).toMatchObject({
    store: { rereplicationDelayMs: 5_000, short: [[3, atMs + HOUR_MS]] },
  });
});
