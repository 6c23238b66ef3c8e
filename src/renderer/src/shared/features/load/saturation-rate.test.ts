import { expect, test } from 'vitest';
import { bucketOf } from '#algorithms/histogram.ts';
import type { LoadSecond } from '#core/shared/load/load-second.ts';
import { saturationRate } from './saturation-rate.ts';

const second = (at: number, offered: number, latencyMs: number, failed = 0): LoadSecond => ({
  second: at,
  atMs: at * 1_000,
  offered,
  sent: offered,
  notSent: 0,
  ok: offered - failed,
  failed,
  errors: {},
  inFlight: 0,
  inFlightMs: 0,
  watchedMs: 1_000,
  serviceMs: 0,
  intended: [[bucketOf(latencyMs * 1_000), offered - failed]],
  service: [],
  naive: [],
  lag: [],
  wake: [],
  workers: {},
  ready: null,
});

test('the saturation rate is the rate in the first of three consecutive slow or failing seconds', () => {
  const rising = [100, 200, 300, 400, 500, 600].map((rate, at) => second(at, rate, rate >= 400 ? 900 : 20));
  expect(saturationRate(rising)).toBe(400);
  const failing = [100, 200, 300, 400].map((rate, at) => second(at, rate, 20, rate >= 200 ? 10 : 0));
  expect(saturationRate(failing)).toBe(200);
});

test('a single slow second is not saturation', () => {
  expect(saturationRate([second(0, 100, 20), second(1, 200, 900), second(2, 300, 20), second(3, 400, 20)])).toBeNull();
});

test('an unresponsive target is saturated, even if the run stopped before any timeout', () => {
  const rows = [100, 200, 300, 400, 500].map((rate, at) => second(at, rate, 20));
  const silent = rows.map((row) => (row.second < 2 ? row : { ...row, ok: 0, intended: [] }));
  expect(saturationRate(silent)).toBe(300);
});
