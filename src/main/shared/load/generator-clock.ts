/** Time and timers of the load generator. */
import { isWindows } from '#containers/shared/platform.ts';

export type GeneratorClock = {
  /** How many milliseconds late a timer may fire on an idle machine. */
  slackMs: number;
  /** Monotonic time in ms. */
  nowMs: () => number;
  /** Calls back after `ms`. Returns a function that cancels the timer. */
  after(ms: number, callback: () => void): () => void;
  /** Calls back after the next poll for I/O. */
  immediate(callback: () => void): void;
  /** Blocks the thread. */
  block(ms: number): void;
};

/**
 * Assumed timer resolution on Windows: its default tick of 64 Hz. Measuring it would not help, because Chromium can
 * change the resolution during a run.
 */
export const WINDOWS_TICK_MS = 1_000 / 64;

const NEVER_NOTIFIED = new Int32Array(new SharedArrayBuffer(4));

export const SYSTEM_CLOCK: GeneratorClock = {
  slackMs: isWindows() ? WINDOWS_TICK_MS : 0,
  nowMs: () => performance.now(),
  after(ms, callback) {
    const timer = setTimeout(callback, Math.max(0, ms));
    return () => clearTimeout(timer);
  },
  immediate: (callback) => void setImmediate(callback),
  block: (ms) => void Atomics.wait(NEVER_NOTIFIED, 0, 0, ms),
};
