/** An RPC interface sends its reads as POST too. Such a query may fill a cache, but its repeat writes nothing. */
import { callKey, endsTransaction, isWrite, setsExpiry } from '../../resilience/experiments/model/calls.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import type { Captured } from '../../workload/learned-requests.ts';
import { restore, untilQuiet, type Bench } from '../lab/bench.ts';
import type { Step } from '../journey/journey.ts';
import { contentOf, possibleQueriesIn, requestOf } from '../journey/learned-writes.ts';

/** Each is sent twice. */
const TRIED_MAX = 50;

/** A session may be prolonged, and a rate limit may count. A proxy or a service that passes the request on is judged by its own calls. */
export function onlyReads(calls: readonly ExperimentCall[]): boolean {
  const isHarmless = (call: ExperimentCall): boolean =>
    endsTransaction(call) || setsExpiry(call) || call.command === 'INCR' || calls.some(({ from }) => from === call.to);
  return calls.some(({ role }) => role === 'read') && calls.filter(isWrite).every(isHarmless);
}

async function isQuery(bench: Bench, state: number, captured: Captured): Promise<boolean> {
  const { gates, writes } = bench;
  const send = async (): Promise<boolean> => {
    const response = await writes.fetch(requestOf(captured), 1);
    await untilQuiet(bench, 0);
    await gates.catchUp();
    return response?.status === captured.status;
  };
  const calls: ExperimentCall[] = [];
  await restore(bench, state);
  await send();
  gates.decide = ({ call, isEntry }) => {
    if (!isEntry && (!call.isJob || call.write) && !(isWrite(call) && gates.background.has(callKey(call))))
      calls.push(call);
    return 'pass';
  };
  return (await send().finally(() => (gates.decide = () => 'pass'))) && onlyReads(calls);
}

export async function findQueries(bench: Bench, steps: readonly Step[]): Promise<Set<Captured>> {
  const queries = new Set<Captured>();
  const equal = Map.groupBy(possibleQueriesIn(steps), ({ captured }) => captured && contentOf(captured));
  for (const group of [...equal.values()].slice(0, TRIED_MAX)) {
    // No job is pending at the last of several polls.
    const { captured, state = 0 } = group.at(-1) ?? {};
    // A state that cannot be restored is reported in the row of its own write.
    if (captured && (await isQuery(bench, state, captured).catch(() => false)))
      for (const step of group) queries.add(step.captured ?? captured);
  }
  return queries;
}
