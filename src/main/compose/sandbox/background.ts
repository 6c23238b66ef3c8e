/** Watches the idle project, to learn the calls that it makes without any request. */
import { setTimeout as delay } from 'node:timers/promises';
import { callKey, isWrite } from '#core/compose/resilience/experiments/normal-outcome.ts';
import { POLL_PERIOD_MS } from '#core/compose/resilience/experiments/patience.ts';
import { SLOW_PERIOD_MS, slowlyPolled, type IdleCall } from '#core/compose/resilience/experiments/slow-polls.ts';
import { recurringCalls } from '#core/compose/resilience/experiments/stray-calls.ts';
import type { ExperimentCall } from '#core/compose/resilience/recording/experiment-events.ts';
import type { Bench } from './bench.ts';

type Watcher = Pick<Bench, 'gates' | 'signal' | 'setting'>;

/** `sinceMs` is how long the watch has already lasted. */
async function watch({ gates, signal }: Watcher, forMs: number, sinceMs = 0): Promise<IdleCall[]> {
  const [idle, startMs] = [[] as IdleCall[], Date.now() - sinceMs];
  gates.decide = ({ call }) => (idle.push({ call, atMs: Date.now() - startMs }), 'pass');
  await delay(forMs, undefined, { signal });
  gates.decide = () => 'pass';
  return idle;
}

/** Notes the calls of both of the first two periods, other than `usual`. Returns the new writes among them. */
function addRecurring(
  { gates }: Watcher,
  idle: readonly IdleCall[],
  periodMs: number,
  usual: readonly ExperimentCall[] = [],
): ExperimentCall[] {
  const callsIn = (period: number): ExperimentCall[] =>
    idle.flatMap(({ call, atMs }) => (Math.floor(atMs / periodMs) === period ? call : []));
  const found = recurringCalls(callsIn(0), callsIn(1), usual).filter((call) => !gates.background.has(callKey(call)));
  for (const call of found) gates.background.add(callKey(call));
  return found.filter(isWrite);
}

/** Before the first experiment. Only a second slow period tells a slow poll from the last job of the smoke test. */
export async function watchPolls(watcher: Watcher): Promise<{ polls: ExperimentCall[]; slowQueues: Set<string> }> {
  const idle = await watch(watcher, SLOW_PERIOD_MS);
  const polls = addRecurring(watcher, idle, POLL_PERIOD_MS);
  if (slowlyPolled(watcher.setting, idle, SLOW_PERIOD_MS).size === 0) return { polls, slowQueues: new Set() };
  const more = await watch(watcher, SLOW_PERIOD_MS, SLOW_PERIOD_MS);
  return { polls, slowQueues: slowlyPolled(watcher.setting, [...idle, ...more], 2 * SLOW_PERIOD_MS) };
}

/** Once a loop that is slower than the usual polls has fallen into a write's repeats. */
export const watchSlowLoops = async (watcher: Watcher, usual: readonly ExperimentCall[]): Promise<ExperimentCall[]> =>
  addRecurring(watcher, await watch(watcher, 2 * SLOW_PERIOD_MS), SLOW_PERIOD_MS, usual);
