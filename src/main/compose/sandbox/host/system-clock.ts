import { setTimeout as delay } from 'node:timers/promises';
import type { Clock } from '#core/compose/sandbox/host.ts';

/** A timeout that has lost its race stays pending, and must not keep the process alive. */
export const systemClock = (signal?: AbortSignal): Clock => ({
  now: () => Date.now(),
  sleep: (ms) => delay(ms, undefined, { ref: false, ...(signal && { signal }) }),
});
