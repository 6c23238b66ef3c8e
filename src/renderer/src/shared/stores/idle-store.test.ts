import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { navigationStore } from './navigation-store.ts';
import { isWindowIdle, onWake, markActive } from './idle-store.ts';

beforeEach(() => {
  vi.useFakeTimers({ now: 1_000_000 });
  markActive();
});
afterEach(() => {
  vi.useRealTimers();
  navigationStore.setState({ page: 'topology' });
});

test('the window goes idle without input, and activity wakes it once', () => {
  const wake = vi.fn();
  onWake(wake);
  expect(isWindowIdle()).toBe(false);
  vi.advanceTimersByTime(5_000);
  expect(isWindowIdle()).toBe(true);
  markActive();
  markActive();
  expect(isWindowIdle()).toBe(false);
  expect(wake).toHaveBeenCalledTimes(1);
});

test('the window never goes idle on the Heartbeats page', () => {
  navigationStore.setState({ page: 'heartbeats' });
  vi.advanceTimersByTime(5_000);
  expect(isWindowIdle()).toBe(false);
});
