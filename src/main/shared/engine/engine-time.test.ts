import { expect, test } from 'vitest';
import { EngineTime } from './engine-time.ts';

const HOUR_MS = 3_600_000;

test('converts engine timestamps correctly while its clock is behind, and after it is corrected', () => {
  const time = new EngineTime();
  time.record(100_000, 100_300);
  expect([time.behindMs, time.toPanel(99_000)]).toEqual([0, 99_000]);
  // The computer slept for an hour, and the virtual machine's clock did not advance.
  time.record(105_000, 105_000 + HOUR_MS);
  expect(time.behindMs).toBe(HOUR_MS);
  expect([time.toPanel(99_000), time.toPanel(106_000)]).toEqual([99_000, 106_000 + HOUR_MS]);
  // The clock was corrected two seconds after the last sample.
  time.record(110_000 + HOUR_MS, 110_000 + HOUR_MS);
  expect(time.behindMs).toBe(0);
  const stamps = [99_000, 106_000, 107_500 + HOUR_MS, 111_000 + HOUR_MS];
  expect(stamps.map((stamp) => time.toPanel(stamp))).toEqual([99_000, 106_000 + HOUR_MS, ...stamps.slice(2)]);
});

test('detects clock skew only beyond the measurement tolerance', () => {
  const time = new EngineTime();
  time.record(100_000, 101_200);
  expect([time.behindMs, time.isSkewed(100_000, 101_200), time.isSkewed(100_000, 105_000)]).toEqual([0, false, true]);
});
