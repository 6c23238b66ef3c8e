/** Waits once for the jobs of all writes, so that a project without any is not given that time after each. */
import { callKey, isWrite } from '../../resilience/experiments/model/calls.ts';
import { POLL_PERIOD_MS } from '../../resilience/experiments/model/times.ts';
import type { ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import type { Context, Tester } from '../lab/tester.ts';

/** With fewer, the one wait saves little. */
const WRITES_MIN = 4;

const keysOf = (calls: readonly ExperimentCall[]): string => String(calls.filter(isWrite).map(callKey).toSorted());

/**
 * The writes that end with their response; none if the project shows any sign of a job. A job either runs between two requests, or
 * falls into one, whose calls then differ from those in the smoke test. The last write is sent first, because a later one may
 * cancel the timer of an earlier one.
 */
export async function promptAmong(
  { bench: { gates, blocked, writes } }: Context,
  tester: Pick<Tester, 'attempt'>,
  all: readonly number[],
): Promise<number[]> {
  const prompt: number[] = [];
  for (const write of all.length < WRITES_MIN ? [] : all.toReversed()) {
    if (gates.hasWorkedAlone) return [];
    const { responses, calls } = await tester.attempt({ write, sent: [write] }, () =>
      write === all[0] ? POLL_PERIOD_MS : 0,
    );
    if (!responses[0]?.isAcknowledged) continue;
    if (keysOf(calls) !== keysOf(writes.learned[write]?.ownCalls ?? [])) return [];
    prompt.push(write);
  }
  return gates.hasWorkedAlone || blocked.list.length > 0 ? [] : prompt;
}
