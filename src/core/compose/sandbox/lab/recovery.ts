/** Waits until a write works again after a fault. */
import type { Clock } from '../host.ts';

export type Repeat = { status: number | null; isNormal: boolean };

/** How long a service may take to work again, without and with a restart. */
const [RECOVERY_MS, RESTART_MS] = [20_000, 90_000];
const REJECTIONS_MAX = 10;

/**
 * Throws if the write keeps getting a client error, because no restart renews a token or a signature that has expired. A
 * service that has just started may respond with 404 until it has loaded its routes.
 */
export async function worksAgain(clock: Clock, repeat: () => Promise<Repeat>, hasRestarted: boolean): Promise<boolean> {
  const startMs = clock.now();
  for (let attempts = 1; clock.now() - startMs < (hasRestarted ? RESTART_MS : RECOVERY_MS); attempts += 1) {
    const { status, isNormal } = await repeat();
    if (isNormal) return true;
    const isStarting = hasRestarted && clock.now() - startMs < RECOVERY_MS;
    if (status !== null && status >= 400 && status < 500 && attempts >= REJECTIONS_MAX && !isStarting)
      throw new Error(`the write now gets status ${status} without a fault`);
  }
  return false;
}
