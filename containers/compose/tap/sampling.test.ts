import { expect, test } from 'vitest';
import { EVERYTHING, isCaptureWindow, nextSample, SPAN_MS, type SamplingState } from './sampling.ts';

/** The sampling states of the next `spans` windows, at `load` times the packet rate limit. */
function follow(sample: SamplingState, load: number, spans: number, fromMs = 0): SamplingState[] {
  const seen = [];
  for (let span = 0; span < spans; span += 1) seen.push((sample = nextSample(sample, load, fromMs + span * SPAN_MS)));
  return seen;
}

test('captures every window under low load, and one in several under high load', () => {
  expect(follow(EVERYTHING, 0.75, 3)).toEqual([EVERYTHING, EVERYTHING, EVERYTHING]);
  const busy = follow(EVERYTHING, 1.5, 8);
  expect(busy.map(({ oneIn }) => oneIn)).toEqual([4, 4, 4, 4, 4, 4, 4, 4]);
  expect(busy.map(isCaptureWindow)).toEqual([true, false, false, false, true, false, false, false]);
});

test('taps capture the same windows, regardless of their start time and load', () => {
  const [busy, busier] = [1.5, 7.5].map((load, index) =>
    follow(EVERYTHING, load, 16 - index * 3, index * 3 * SPAN_MS)
      .map(isCaptureWindow)
      .slice(-8),
  );
  expect(busier?.filter(Boolean)).toHaveLength(1);
  expect(busy?.filter((isIn, span) => isIn && busier?.[span])).toHaveLength(1);
});

test('returns to full capture step by step, and does not flap near the limit', () => {
  const busy: SamplingState = { oneIn: 4, turn: 0 };
  expect(nextSample(busy, 1.25, 0).oneIn).toBe(4);
  expect(new Set(follow(busy, 0.25, 8).map(({ oneIn }) => oneIn))).toEqual(new Set([2, 1]));
});
