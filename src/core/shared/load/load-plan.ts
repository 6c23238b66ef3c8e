/** The plan of a load test: its limits and defaults. */
import type { z } from 'zod';
import type { httpHeaders, loadPlan } from './plan-schema.ts';

export type LoadPlan = z.infer<typeof loadPlan>;
export type LoadTarget = LoadPlan['target'];
export type LoadShape = Extract<LoadPlan['loop'], { kind: 'open' }>['shape'];
export type Work = NonNullable<Extract<LoadTarget, { kind: 'sync' }>['work']>;
export type HttpHeaders = z.infer<typeof httpHeaders>;
export type RequestBody = Pick<Extract<LoadTarget, { kind: 'http' }>, 'body' | 'bodyEncoding'>;
export type Threshold = LoadPlan['thresholds'][number];

export const PLAN_LIMITS = {
  rateMax: 100_000,
  usersMax: 5_000,
  durationMsMin: 100,
  durationMsMax: 24 * 3_600_000,
  timeoutMsMax: 60_000,
  inFlightMax: 20_000,
  thresholdsMax: 10,
  retriesMax: 10,
  bodyBytesMax: 3 * 1_048_576,
  inputsMax: 200_000,
  inputCharactersMax: 20_000_000,
} as const;

export const PLAN_DEFAULTS = {
  target: { kind: 'sync', work: null },
  loop: { kind: 'open', rate: 100, shape: { kind: 'poisson' } },
  durationMs: 60_000,
  timeoutMs: 10_000,
  inFlightMax: 4_000,
  requestsMax: null,
} as const satisfies Partial<LoadPlan>;

/** The default warm-up for a duration: a sixth of it in whole seconds, at most ten. */
export function defaultWarmupMs(durationMs: number): number {
  return Math.min(10, Math.floor(durationMs / 6_000)) * 1_000;
}

export function completePlan(overrides: Partial<LoadPlan> & { seed: string }): LoadPlan {
  const durationMs = overrides.durationMs ?? PLAN_DEFAULTS.durationMs;
  return { ...PLAN_DEFAULTS, warmupMs: defaultWarmupMs(durationMs), thresholds: [], ...overrides, durationMs };
}
