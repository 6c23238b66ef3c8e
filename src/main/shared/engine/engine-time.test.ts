import fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { EngineTime } from './engine-time.ts';

const HOUR_MS = 3_600_000;
/** The delays of requests and of their responses. */
const roundTrips = fc.array(fc.tuple(fc.nat(2_000), fc.nat(2_000)), { minLength: 1 });

function measure(behindMs: number, delays: readonly [number, number][]): EngineTime {
  const time = new EngineTime();
  let nowMs = 10 * HOUR_MS;
  for (const [thereMs, backMs] of delays) time.record(nowMs + thereMs - behindMs, nowMs, (nowMs += thereMs + backMs));
  return time;
}

test('an engine on the same clock is never converted, however slowly it responds', () => {
  fc.assert(
    fc.property(roundTrips, (delays) => !measure(0, delays).hasDiffered),
    { seed: 1 },
  );
});

test('the error is at most the fastest one-way delay', () => {
  fc.assert(
    fc.property(fc.integer({ min: -HOUR_MS, max: HOUR_MS }), roundTrips, (behindMs, delays) => {
      const fastestMs = Math.min(...delays.map(([thereMs, backMs]) => (behindMs > 0 ? thereMs : backMs)));
      expect(Math.abs(measure(behindMs, delays).behindMs - behindMs)).toBeLessThanOrEqual(fastestMs + 1);
    }),
    { seed: 1 },
  );
});

test('the first offset also applies to earlier times, and only a large one counts as skew', () => {
  const time = new EngineTime();
  time.record(100_000, 100_300);
  expect([time.toPanel(5), time.toEngine(305), time.isSkewed]).toEqual([305, 5, false]);
  time.record(101_000, 107_000);
  expect(time.isSkewed).toBe(true);
});

test('converts timestamps from before, during and after a period in which the clock was behind', () => {
  const time = new EngineTime();
  time.record(100_000, 100_000);
  // The computer slept for an hour, and the virtual machine's clock did not advance.
  time.record(105_000, 105_000 + HOUR_MS);
  // The clock was corrected two seconds after that reading.
  time.record(110_000 + HOUR_MS, 110_000 + HOUR_MS);
  const stamps = [99_000, 106_000, 107_500 + HOUR_MS, 111_000 + HOUR_MS];
  const converted = stamps.map((stamp) => time.toPanel(stamp));
  expect(converted).toEqual([99_000, 106_000 + HOUR_MS, ...stamps.slice(2)]);
  expect(converted.map((panelMs) => time.toEngine(panelMs))).toEqual(stamps);
});

test('drift does not change earlier timestamps', () => {
  const time = new EngineTime();
  time.record(100_000, 100_500);
  time.record(101_000, 101_520);
  expect([time.toPanel(100_999), time.toPanel(101_000)]).toEqual([101_499, 101_520]);
  // It is measured more often while it lasts.
  expect(time.isMeasurementDue(101_600)).toBe(true);
  time.record(102_000, 102_520);
  expect([time.isMeasurementDue(102_600), time.isMeasurementDue(103_600)]).toEqual([false, true]);
});

test('a message from the future moves the offset at once, and a late one needs a round trip', () => {
  const time = new EngineTime();
  time.record(100_000, 100_000);
  expect([time.receive(100_200, 100_230), time.receive(100_400, 106_400), time.behindMs]).toEqual([true, false, 0]);
  expect([time.receive(113_000, 107_000), time.behindMs]).toEqual([true, -6_000]);
});

test('after the clock is set back, a time that occurs twice is never in the future, and a pinned one stays', () => {
  vi.useFakeTimers({ toFake: ['Date'], now: 100_300 });
  onTestFinished(() => void vi.useRealTimers());
  const time = new EngineTime();
  time.record(100_000, 100_000);
  time.pin(97_000);
  time.record(94_300, 100_300);
  expect([time.toPanel(94_200), time.toPanel(99_900)]).toEqual([100_200, 99_900]);
  // Another tap's report from before the step.
  expect([time.receive(100_250, 100_300), time.behindMs]).toEqual([true, 6_000]);
  vi.setSystemTime(110_000);
  expect([time.toPanel(99_900), time.toPanel(97_000)]).toEqual([105_900, 97_000]);
});
