import { describe, expect, test } from 'vitest';
import { fahrenheit, downsample } from './weather-points.ts';

describe('downsampling', () => {
  const points = Array.from({ length: 1_000 }, (_, at) => at);
  test('keeps at most the limit, evenly spaced, including both ends', () => {
    const left = downsample(points, 150);
    expect(left).toHaveLength(150);
    expect([left[0], left.at(-1)]).toEqual([0, 999]);
    const gaps = left.slice(1).map((point, at) => point - (left[at] ?? 0));
    expect(Math.max(...gaps) - Math.min(...gaps)).toBeLessThanOrEqual(1);
  });
  test('leaves a short list unchanged', () => {
    expect(downsample([1, 2, 3])).toEqual([1, 2, 3]);
    expect(downsample([])).toEqual([]);
  });
});

test('fahrenheit', () => {
  expect([fahrenheit(-40), fahrenheit(0), fahrenheit(100)]).toEqual([-40, 32, 212]);
});
