import { setTimeout as delay } from 'node:timers/promises';
import type { ObservedRequest } from '#core/compose/project/requests.ts';
import { REPORTED_WITHIN_MS } from '#core/compose/resilience/facts/calls.ts';
import type { Noted } from '#core/compose/workload/learned-requests.ts';
import { callsOutside } from '#core/compose/workload/request-effects.ts';
import type { Trials } from './learning-trials.ts';

/** Finds out with a single copy whether a read caused a later call to the outside. If so, it becomes a write. */
export async function hasOutsideJob(read: Noted, trials: Trials, calls: readonly ObservedRequest[]): Promise<boolean> {
  const { notebook, signal } = trials.context;
  const lagMs = notebook.outsideLagMs(read);
  if (lagMs === null) return false;
  const before = new Set(calls.filter(callsOutside));
  await trials.readOnce(read);
  await delay(lagMs + 3 * REPORTED_WITHIN_MS, undefined, { signal });
  const caused = calls.filter((call) => call.seenBy === 'caller' && callsOutside(call) && !before.has(call));
  return notebook.checkRead(read, caused);
}
