/** Finds the queues whose worker polls too rarely for the usual wait, such as an outbox that is read every 5 s. Pure. */
import type { Experiment, ExperimentCall } from '../recording/experiment-events.ts';
import { placeOf } from './encode.ts';
import { callKey, isWrite, type Setting } from './normal-outcome.ts';
import { POLL_PERIOD_MS } from './patience.ts';
import { tableOf } from './points.ts';

/** Many loops run every 5 s. A much slower one cannot fall into both plain repeats. */
export const SLOW_PERIOD_MS = 5_300;

/** `atMs` counts from the start of the watch. */
export type IdleCall = { call: ExperimentCall; atMs: number };
type Stores = Pick<Setting, 'stores' | 'keyStores'>;

/** The call's table. A call to a key store does not name its key, so the whole store stands for it. */
function queueOf({ stores, keyStores }: Stores, call: ExperimentCall): string | null {
  if (keyStores.includes(call.to)) return isWrite(call) ? call.to : null;
  const table = tableOf(call);
  return stores.includes(call.to) && table !== (call.command ?? '') ? placeOf({ store: call.to, table }) : null;
}

/** The queues to which the idle project has made a call in each slow period of the watch, but not in each usual one. */
export function slowlyPolled(stores: Stores, idle: readonly IdleCall[], watchedMs: number): Set<string> {
  const slow = [...Map.groupBy(idle, ({ call }) => callKey(call)).values()].filter((same) => {
    const times = [...same.map(({ atMs }) => atMs), watchedMs];
    const gapMs = times.reduce((longest, atMs, index) => Math.max(longest, atMs - (times[index - 1] ?? 0)), 0);
    return gapMs > POLL_PERIOD_MS && gapMs <= SLOW_PERIOD_MS;
  });
  return new Set(slow.flat().flatMap(({ call }) => queueOf(stores, call) ?? []));
}

/** `fed`: the request has written to one of `queues`. `taken`: a job has written to the same one. */
export function useOf(stores: Stores, queues: ReadonlySet<string>, { calls }: Experiment): 'none' | 'fed' | 'taken' {
  const { job = [], request = [] } = Object.groupBy(calls.filter(isWrite), ({ isJob }) => (isJob ? 'job' : 'request'));
  const fed = request.map((call) => queueOf(stores, call)).filter((queue) => queue !== null && queues.has(queue));
  if (fed.length === 0) return 'none';
  return job.some((call) => fed.includes(queueOf(stores, call))) ? 'taken' : 'fed';
}
