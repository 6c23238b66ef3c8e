/**
 * A provider in the project sends its webhook some time after a write, of which it is then a job. But no restore reaches the
 * provider, so it may take each repeat for a duplicate, and send nothing. Such a webhook is tested as a write of its own.
 */
import { LATE_MS_MAX } from '../../resilience/experiments/waiting/late-jobs.ts';
import { isWrite } from '../../resilience/experiments/model/calls.ts';
import { POLL_PERIOD_MS } from '../../resilience/experiments/model/times.ts';
import { hasOwnIdentity } from '../../workload/delivery-identity.ts';
import { kindOf, type Captured } from '../../workload/learned-requests.ts';
import { POLL_MS, restore, untilQuiet, type Bench } from '../lab/bench.ts';
import type { Journey } from '../journey/journey.ts';
import { LATER_STATES_MAX, requestOf, type LearnedWrite } from '../journey/learned-writes.ts';
import { loneWriteOf } from '../journey/lone-writes.ts';
import type { Choice } from '../journey/write-choice.ts';

/** Each costs a repeat of its write, and a wait. */
const CALLBACKS_MAX = 5;

/** Its `state` is still that before `cause`, the write which it has followed after `lateMs`. */
export type Callback = LearnedWrite & { node: string; cause: Captured; lateMs: number };

/** The first of each kind of request that has come from within the project, after a write's response, to a service that takes writes. */
export function possibleCallbacksIn(
  { steps, internal }: Pick<Journey, 'steps' | 'internal'>,
  choice: Choice,
): Callback[] {
  const sent = steps.flatMap(({ captured }) => captured ?? []);
  const all = internal.flatMap((captured): Callback | [] => {
    const index = steps.findLastIndex((step) => step.captured !== null && step.captured.startUs < captured.startUs);
    const { captured: cause, state = 0, sentMs = 0 } = steps[index] ?? {};
    if (!cause || cause.endUs > captured.startUs || kindOf(captured) !== 'write') return [];
    const write = sent.some(({ node }) => node === captured.node) && loneWriteOf(captured, 'write', state, choice);
    if (!write || write.reason) return [];
    const later = steps.slice(index + 1, index + 1 + LATER_STATES_MAX);
    return {
      ...write,
      sentMs,
      hasIdentity: hasOwnIdentity(captured, sent),
      laterStates: later.flatMap(({ stateAfter }) => stateAfter ?? []),
      node: captured.node,
      cause,
      lateMs: (captured.startUs - cause.endUs) / 1_000,
    };
  });
  return all
    .filter(
      (callback) => all.find(({ label }) => label === callback.label) === callback && callback.lateMs <= LATE_MS_MAX,
    )
    .slice(0, CALLBACKS_MAX);
}

/** The state that a repeat of its cause leaves. Null if the callback comes again. */
async function stateBefore(bench: Bench, { state, node, cause, lateMs }: Callback): Promise<number | null> {
  const { gates, stores, writes, clock } = bench;
  await restore(bench, state);
  const seen = { hasCome: false };
  gates.decide = ({ call, callee }) => {
    seen.hasCome ||= callee === node && call.isJob === true && call.isHttp === true && isWrite(call);
    return 'pass';
  };
  try {
    await writes.fetch(requestOf(cause), 1);
    const deadlineMs = clock.now() + 2 * lateMs + POLL_PERIOD_MS;
    while (!seen.hasCome && clock.now() < deadlineMs) await clock.sleep(POLL_MS);
    await untilQuiet(bench, 0);
  } finally {
    gates.decide = () => 'pass';
  }
  return seen.hasCome ? null : stores.save();
}

/** Those that no repeat brings back. One that a pattern names stays in any case, so that a row says why it is not tested. */
export async function missedCallbacksAmong(bench: Bench, possible: readonly Callback[]): Promise<LearnedWrite[]> {
  const missed: LearnedWrite[] = [];
  for (const callback of possible) {
    // A state that cannot be restored is reported in the row of its own write.
    const state = await stateBefore(bench, callback).catch(() => null);
    if (state !== null || callback.patterns.length > 0) missed.push({ ...callback, state: state ?? callback.state });
  }
  return missed;
}
