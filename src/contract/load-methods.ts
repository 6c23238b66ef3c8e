/** The calls of load tests and sweeps. */
import { z } from 'zod';
import { PLAN_LIMITS } from '#core/shared/load/load-plan.ts';
import type { LoadPush, LoadRunHead } from '#core/shared/load/load-run.ts';
import { sweepSchema, type SweepState } from '#core/shared/sweep/sweep.ts';
import * as inputs from './inputs.ts';
import { call, nothing, stream } from './methods.ts';

export const loadMethods = {
  'load.start': call<{ run: string }>()(inputs.loadStart),
  'load.pause': call<null>()(z.strictObject({ paused: z.boolean() })),
  /** Sets the rate for the rest of an open loop's run. */
  'load.set-rate': call<null>()(z.strictObject({ rate: z.number().gt(0).max(PLAN_LIMITS.rateMax) })),
  /** Stops sending load. The run ends when the requests in flight complete, or after two seconds. Also stops a sweep. */
  'load.stop': call<null>()(nothing),
  /** Streams the current or most recent load test: its full state first, then updates. */
  'load.follow': stream<LoadPush>()(nothing),
  /** Lists saved load tests, newest first. */
  'load.list': call<LoadRunHead[]>()(nothing),
  /** Streams the results of a saved load test, and ends after the last row. */
  'load.read': stream<LoadPush>()(inputs.loadRunId),
  'load.annotate': call<true>()(inputs.loadAnnotation),
  /** Deletes a run. `load.restore` brings it back until Orrery quits. */
  'load.remove': call<true>()(inputs.loadRunId),
  'load.restore': call<true>()(inputs.loadRunId),

  /** Repeats a load test for each value of a parameter, and then restores that. Each step is saved as a run. */
  'sweep.start': call<{ id: string }>()(inputs.loadStart.extend({ sweep: sweepSchema })),
  'sweep.stop': call<null>()(nothing),
  /** Streams the state of the current or most recent sweep; null if none has run yet. */
  'sweep.follow': stream<SweepState | null>()(nothing),
} as const;
