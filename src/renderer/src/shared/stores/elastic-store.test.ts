import { afterEach, expect, test } from 'vitest';
import type { SamplePush } from '#contract/contract.ts';
import { applyElasticSample, resetElastic, trafficFractions } from './elastic-store.ts';

afterEach(resetElastic);

function addSample(atMs: number, totals: Record<string, number>): void {
  const workers = Object.entries(totals).map(([node, dispatched]) => ({ node, dispatched }));
  const sample = { atMs, workers, traces: [], autoscaler: { facts: {}, settings: {} } };
  applyElasticSample({ sample } as unknown as SamplePush);
}

test('traffic fractions cover five seconds, including samples without requests', () => {
  addSample(0, { a: 370, b: 370 });
  addSample(1_000, { a: 373, b: 371 });
  addSample(5_000, { a: 373, b: 371 });
  expect(Object.fromEntries(trafficFractions())).toEqual({ a: 0.75, b: 0.25 });
  addSample(6_000, { a: 373, b: 371 });
  expect(trafficFractions().size).toBe(0);
});

test('a restarted or new worker counts from zero', () => {
  addSample(0, { a: 370 });
  addSample(1_000, { a: 1, b: 3 });
  expect(Object.fromEntries(trafficFractions())).toEqual({ a: 0.25, b: 0.75 });
});
