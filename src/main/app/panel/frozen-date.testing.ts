/** For tests of the panel's timeouts, which it derives from `Date.now()`. */
import { onTestFinished, vi } from 'vitest';

/** Stops `Date` for the rest of the test, so that no timeout expires until the returned function advances it. */
export function freezeDate(): (ms: number) => void {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  return (ms) => void vi.setSystemTime(Date.now() + ms);
}
