/** Delivers a request again after a fault, as its sender would: until it has met what the fault left. */
import { callKey } from '../../resilience/experiments/model/calls.ts';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import type { Bench } from './bench.ts';
import type { SeenCall } from '../calls/gates.ts';
import type { Clock } from '../host.ts';

type Response = Experiment['responses'][number];
/** What a delivery has called: the service at which the fault struck, and any store. */
type Reach = { hasReachedFault: boolean; hasReachedStore: boolean };
export type Sender = {
  send(): Promise<Response>;
  /** The services that the latest delivery has called. */
  reach(): Reach;
  /** Whether the application responds like this on purpose, as to a duplicate. */
  isDeliberate(response: Response): boolean;
};

/** Longer than most circuit breakers stay open. */
const AVAILABLE_MS = 35_000;
/** A failure that lasts this long is not that of a pool with a dead connection, or of a client that is still connecting. */
const STEADY_MS = 2_000;
const PAUSE_MS = 200;

export function reachOf({ gates, setting }: Bench, seen: readonly SeenCall[], faulted: string | undefined): Reach {
  const called = seen.flatMap(({ call }) => (call.isJob || gates.background.has(callKey(call)) ? [] : call.to));
  return {
    hasReachedFault: called.some((service) => service === faulted),
    hasReachedStore: called.some((service) => setting.stores.includes(service)),
  };
}

/**
 * An application that is still reconnecting may respond with any status, and may look up a session first, even where the fault was.
 * A client error from a store that outlasts the whole wait is taken for a lock that has not expired yet.
 */
export async function redeliver(sender: Sender, clock: Clock): Promise<{ response: Response; isServed: boolean }> {
  let reachedMs = Infinity;
  for (const deadlineMs = clock.now() + AVAILABLE_MS; ;) {
    const response = await sender.send();
    if (response.isAcknowledged) return { response, isServed: true };
    // A store's tap reports reads in batches.
    await clock.sleep(PAUSE_MS);
    const { hasReachedFault, hasReachedStore } = sender.reach();
    reachedMs = hasReachedFault ? Math.min(reachedMs, clock.now()) : Infinity;
    const isDeliberate = (hasReachedFault || hasReachedStore) && sender.isDeliberate(response);
    if (isDeliberate || clock.now() - reachedMs >= STEADY_MS) return { response, isServed: true };
    if (clock.now() > deadlineMs) return { response, isServed: hasReachedStore && (response.status ?? 500) < 500 };
  }
}
