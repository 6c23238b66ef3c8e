/** Watches the idle project, to learn the calls that it makes without any request. */
import { callKey, isWrite } from '../../resilience/experiments/model/calls.ts';
import { POLL_PERIOD_MS } from '../../resilience/experiments/model/times.ts';
import {
  jobWritesIn,
  lateWritesIn,
  SLOW_PERIOD_MS,
  slowlyPolled,
  type TimedCall,
} from '../../resilience/experiments/waiting/late-jobs.ts';
import { recurringCalls } from '../../resilience/experiments/noise/stray-calls.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import type { Bench } from './bench.ts';

type Watcher = Pick<Bench, 'gates' | 'clock' | 'setting'>;

const CATCH_UP_MS = 200;

async function watch({ gates, clock }: Watcher, forMs: number): Promise<TimedCall[]> {
  const idle: TimedCall[] = [];
  gates.decide = ({ call }) => (idle.push({ call, atMs: clock.now() }), 'pass');
  for (const endMs = clock.now() + forMs; clock.now() < endMs; await gates.catchUp())
    await clock.sleep(Math.min(CATCH_UP_MS, endMs - clock.now()));
  gates.decide = () => 'pass';
  return idle;
}

/** Notes the calls of both of the first two periods, other than `usual`. Returns the new writes among them. */
function addRecurring(
  { gates }: Watcher,
  idle: readonly TimedCall[],
  startMs: number,
  periodMs: number,
  usual: readonly ExperimentCall[] = [],
): ExperimentCall[] {
  const callsIn = (period: number): ExperimentCall[] =>
    idle.flatMap(({ call, atMs }) => (Math.floor((atMs - startMs) / periodMs) === period ? call : []));
  const found = recurringCalls(callsIn(0), callsIn(1), usual).filter((call) => !gates.background.has(callKey(call)));
  for (const call of found) gates.background.add(callKey(call));
  return found.filter(isWrite);
}

/** Before the first experiment. The last jobs of the smoke test run meanwhile, so the calls are added to `smoke`. */
export async function watchPolls(
  watcher: Watcher,
  smoke: TimedCall[],
): Promise<{ polls: ExperimentCall[]; late: Bench['late'] }> {
  const { setting, gates, clock } = watcher;
  const startMs = clock.now();
  let idle = await watch(watcher, SLOW_PERIOD_MS);
  const polls = addRecurring(watcher, idle, startMs, POLL_PERIOD_MS);
  const slowPolls = (): Map<string, string> => slowlyPolled(setting, idle, startMs, clock.now());
  // Only a second period tells a slow poll from such a job.
  if (slowPolls().size > 0) idle = idle.concat(await watch(watcher, SLOW_PERIOD_MS));
  for (const timed of idle) smoke.push(timed);
  const slow = slowPolls();
  const known = new Set([...gates.background, ...slow.keys()]);
  return { polls, late: { polls: slow, writes: lateWritesIn(setting, smoke, known), jobs: jobWritesIn(smoke, known) } };
}

/** Once a loop that is slower than the usual polls has fallen into a write's repeats. */
export async function watchSlowLoops(watcher: Watcher, usual: readonly ExperimentCall[]): Promise<ExperimentCall[]> {
  const startMs = watcher.clock.now();
  return addRecurring(watcher, await watch(watcher, 2 * SLOW_PERIOD_MS), startMs, SLOW_PERIOD_MS, usual);
}

/** The write calls that the project is known to make without any request. */
export const pollsOf = ({ gates, late }: Bench): ExperimentCall[] =>
  [...gates.jobs].flatMap(([key, call]) => (gates.background.has(key) || late.polls.has(key) ? call : []));
