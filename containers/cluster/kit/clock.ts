import type { Clock } from './ports.ts';

/** Longest delay that `setTimeout` supports; with a longer one it fires immediately. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  after(delayMs, callback) {
    if (delayMs > TIMER_MS_MAX) {
      const rearm = (): void => void (cancel = systemClock.after(delayMs - TIMER_MS_MAX, callback));
      let cancel = systemClock.after(TIMER_MS_MAX, rearm);
      return () => cancel();
    }
    // A deadline may have passed, and Node warns of a negative delay.
    const timer = setTimeout(callback, Math.max(0, delayMs));
    return () => clearTimeout(timer);
  },
  every(intervalMs, callback) {
    let dueMs = performance.now() + intervalMs;
    let cancelTimer = systemClock.after(intervalMs, fire);
    let cancelled = false;
    function fire(): void {
      const nowMs = performance.now();
      const lateMs = Math.max(0, nowMs - dueMs);
      // Skip ticks that were missed while the event loop was blocked.
      dueMs += intervalMs * (1 + Math.floor(lateMs / intervalMs));
      callback(lateMs);
      if (!cancelled) cancelTimer = systemClock.after(dueMs - performance.now(), fire);
    }
    return () => {
      cancelled = true;
      cancelTimer();
    };
  },
};

/**
 * Returns a clock that serves as both wall time (for display and storage) and monotonic time (for leases and failure
 * detection). Its value is the wall time at startup plus the elapsed monotonic time. It never goes backward. It jumps
 * forward with the wall clock, because the monotonic clock may stop during system sleep.
 */
export function steadyTime(clock: Pick<Clock, 'nowMs' | 'monotonicMs'>): () => number {
  let offsetMs = clock.nowMs() - clock.monotonicMs();
  let lastMs = Number.NEGATIVE_INFINITY;
  return () => {
    const monotonicMs = clock.monotonicMs();
    const aheadMs = clock.nowMs() - (monotonicMs + offsetMs);
    if (aheadMs > RESYNC_MS) offsetMs += aheadMs;
    lastMs = Math.max(lastMs, monotonicMs + offsetMs);
    return lastMs;
  };
}

/** `steadyTime` jumps forward once the wall clock is ahead of it by more than this. */
const RESYNC_MS = 1_000;
