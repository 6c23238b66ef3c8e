/** The schema of a load test's plan: target, arrivals, duration, thresholds. */
import { z } from 'zod';
import { PLAN_LIMITS } from './load-plan.ts';

/** Requests per second. */
const rate = z.number().min(0).max(PLAN_LIMITS.rateMax);
const timeMs = z.number().min(0).max(PLAN_LIMITS.durationMsMax);

/**
 * How the rate changes over time. `constant` spaces requests evenly; all other shapes use random (Poisson) arrivals.
 */
const shape = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('constant') }),
  z.strictObject({ kind: z.literal('poisson') }),
  /** Starts at the base rate, and switches to each step's rate at that step's time. */
  z.strictObject({
    kind: z.literal('step'),
    steps: z
      .array(z.strictObject({ atMs: timeMs, rate }))
      .min(1)
      .max(100),
  }),
  /** Linear from the base rate to `toRate` over the whole duration. */
  z.strictObject({ kind: z.literal('ramp'), toRate: rate }),
  z.strictObject({ kind: z.literal('spike'), rate, atMs: timeMs, forMs: timeMs }),
  /** Oscillates around the base rate, clamped at zero. */
  z.strictObject({ kind: z.literal('sine'), amplitude: rate, periodMs: timeMs.min(10) }),
]);

/**
 * `open`: requests arrive on schedule, regardless of responses. `closed`: each user waits for its response, thinks and
 * sends again, so a slow server reduces its own load.
 */
const loop = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('open'), rate, shape }),
  z.strictObject({
    kind: z.literal('closed'),
    users: z.number().int().min(1).max(PLAN_LIMITS.usersMax),
    thinkMs: z.number().min(0).max(3_600_000),
  }),
]);

/** Simulated service time of each task. If null, each task is a calculation instead. */
const work = z
  .strictObject({
    serviceMs: z.number().min(0).max(60_000),
    distribution: z.enum(['constant', 'exponential', 'bimodal']),
  })
  .nullable();

const headerValue = z.string().max(8_000);
/** HTTP headers by name. A header with several values is sent once for each value. */
export const httpHeaders = z.record(z.string().max(200), z.union([headerValue, z.array(headerValue).max(100)]));

/** Fields of a request's body. Without an encoding, `body` is text and is sent as UTF-8. */
export const requestBody = {
  body: z
    .string()
    .max((PLAN_LIMITS.bodyBytesMax / 3) * 4)
    .nullable(),
  bodyEncoding: z.literal('base64').exactOptional(),
};

const target = z.discriminatedUnion('kind', [
  /** Submits tasks to the running cluster and waits for each task's result. */
  z.strictObject({ kind: z.literal('sync'), work }),
  /** Submits tasks and waits only until each is stored durably in the queue. */
  z.strictObject({ kind: z.literal('durable'), work }),
  /** Calls a loaded function and waits for its result. `payload` is JSON, and may have placeholders. If it is empty, it is `{input}`, or else `{n}`. */
  z.strictObject({ kind: z.literal('function'), name: z.string().min(1).max(64), payload: z.string().max(65_536) }),
  /** Writes or reads the run's own records. A read test creates them first; they are deleted at the end. */
  z.strictObject({
    kind: z.literal('record'),
    action: z.enum(['put', 'get']),
    keys: z.number().int().min(1).max(2_000),
    valueBytes: z.number().int().min(0).max(65_536),
  }),
  z.strictObject({
    kind: z.literal('http'),
    method: z.string().min(1).max(20),
    /** The URL. Any `user:password@` in it is sent as an Authorization header. */
    url: z.url({ protocol: /^https?$/ }).max(2_000),
    headers: httpHeaders,
    ...requestBody,
    insecure: z.boolean().exactOptional(),
    /** Status codes that count as success. Default: 200 to 399. */
    good: z.array(z.number().int().min(100).max(599)).max(50).exactOptional(),
  }),
]);

/** A pass criterion. Requests that failed or were not sent count as slower than any limit. */
const threshold = z.discriminatedUnion('metric', [
  z.strictObject({
    metric: z.literal('latency'),
    quantile: z.number().gt(0).lt(1),
    limitMs: z.number().gt(0).max(PLAN_LIMITS.timeoutMsMax),
  }),
  /** A `limitShare` of 0 means that no request may fail. */
  z.strictObject({ metric: z.literal('errors'), limitShare: z.number().min(0).max(1) }),
]);

export const loadPlan = z.strictObject({
  target,
  loop,
  /** Length of the measured phase, which follows the warm-up. Times in a shape are relative to its start. */
  durationMs: z.number().min(PLAN_LIMITS.durationMsMin).max(PLAN_LIMITS.durationMsMax),
  /** Length of the warm-up, which runs at the initial rate and is excluded from all results. */
  warmupMs: z.number().min(0).max(600_000),
  timeoutMs: z.number().min(10).max(PLAN_LIMITS.timeoutMsMax),
  /** Requests beyond this in-flight limit are dropped and counted as not sent. */
  inFlightMax: z.number().int().min(1).max(PLAN_LIMITS.inFlightMax),
  /** Ends the run after this many requests; null: no limit. */
  requestsMax: z.number().int().min(1).nullable(),
  /** The path of a file whose values fill the placeholders of the request. */
  inputs: z.string().min(1).max(4_096).exactOptional(),
  /** The `{n}` of the first request, if it is not 1. */
  firstNumber: z.number().int().min(1).exactOptional(),
  seed: z.string().min(1).max(100),
  /** Open loop: how many times a failed request is retried, without backoff. Each attempt counts as a request. */
  retries: z.number().int().min(0).max(PLAN_LIMITS.retriesMax).exactOptional(),
  thresholds: z.array(threshold).max(PLAN_LIMITS.thresholdsMax),
  /** Set if the run is part of a guided experiment (freeze-experiment.ts). */
  experiment: z.literal('freeze').exactOptional(),
});
