/** Delivers a request again after a fault, as its sender would: until the application is available. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Experiment } from '#core/compose/resilience/recording/experiment-events.ts';

type Response = Experiment['responses'][number];

/** Longer than most circuit breakers stay open. */
const AVAILABLE_MS = 35_000;
const PAUSE_MS = 200;

/** `storeCalls` counts the calls to the stores so far. A server error without any such call has not met what the fault left. */
export async function redeliver(
  send: () => Promise<Response>,
  storeCalls: () => number,
  signal: AbortSignal,
): Promise<{ response: Response; isServed: boolean }> {
  for (const deadlineMs = Date.now() + AVAILABLE_MS; ;) {
    const [before, response] = [storeCalls(), await send()];
    if ((response.status ?? 500) < 500) return { response, isServed: true };
    // A store's tap reports reads in batches.
    await delay(PAUSE_MS, undefined, { signal });
    const isServed = storeCalls() > before;
    if (isServed || Date.now() > deadlineMs) return { response, isServed };
  }
}
