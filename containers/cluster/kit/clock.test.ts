import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { steadyTime, systemClock } from './clock.ts';
import { ManualClock } from './manual-clock.testing.ts';

describe('steady time', () => {
  const setUp = () => {
    const clock = new ManualClock();
    let wallMs = 1_000_000;
    const now = steadyTime({ ...methodsOf(clock), nowMs: () => wallMs });
    return { now, clock, setWall: (ms: number) => (wallMs = ms), wall: () => wallMs };
  };

  test('starts at wall-clock time and advances with the monotonic clock', () => {
    const { now, clock } = setUp();
    clock.advance(250);
    expect(now()).toBe(1_000_250);
  });

  test('does not go back with the wall clock', () => {
    const { now, clock, setWall } = setUp();
    setWall(500_000);
    clock.advance(10);
    expect(now()).toBe(1_000_010);
  });

  test('catches up with the wall clock after the machine sleeps', () => {
    const { now, setWall } = setUp();
    setWall(1_600_000);
    expect(now()).toBe(1_600_000);
  });
});

describe('the system clock', () => {
  test('fires once, or not at all when cancelled', async () => {
    const fired: string[] = [];
    await new Promise<void>((resolve) => {
      const cancel = systemClock.after(1, () => fired.push('cancelled'));
      systemClock.after(5, () => {
        fired.push('kept');
        resolve();
      });
      cancel();
    });
    expect(fired).toEqual(['kept']);
  });

  test('supports delays of several months', () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const dayMs = 86_400_000;
    const fired: string[] = [];
    systemClock.after(60 * dayMs, () => fired.push('after'));
    systemClock.after(60 * dayMs, () => fired.push('cancelled'))();
    const cancel = systemClock.every(40 * dayMs, () => fired.push('every'));
    vi.advanceTimersByTime(39 * dayMs);
    expect(fired).toEqual([]);
    vi.advanceTimersByTime(42 * dayMs);
    expect(fired).toEqual(['every', 'after', 'every']);
    cancel();
  });

  test('keeps to its schedule and reports how late it was', () => {
    vi.useFakeTimers({ now: 0, toFake: ['setTimeout', 'clearTimeout', 'Date'] });
    let blockedMs = 0;
    const now = vi.spyOn(performance, 'now').mockImplementation(() => Date.now() + blockedMs);
    onTestFinished(() => {
      now.mockRestore();
      vi.useRealTimers();
    });
    const ticks: { dueMs: number; lateMs: number }[] = [];
    systemClock.every(20, (lateMs) => {
      ticks.push({ dueMs: systemClock.monotonicMs() - lateMs, lateMs });
      // The first callback blocks the event loop.
      blockedMs = 50;
    });
    while (ticks.length < 4) vi.advanceTimersToNextTimer();
    // The tick at 60 ms is skipped, and the later ones are back on the 20 ms grid.
    expect(ticks.map(({ dueMs }) => dueMs)).toEqual([20, 40, 80, 100]);
    // Like real timers, fake ones turn a delay of 0 into 1 ms.
    expect(ticks.map(({ lateMs }) => lateMs)).toEqual([0, 31, 0, 0]);
  });
});

function methodsOf(clock: ManualClock) {
  return {
    monotonicMs: () => clock.monotonicMs(),
    after: clock.after.bind(clock),
    every: clock.every.bind(clock),
  };
}

test('a deadline that has passed fires without a warning', async () => {
  const warn = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => warn.mockRestore());
  await new Promise<void>((resolve) => systemClock.after(-5, resolve));
  expect(warn).not.toHaveBeenCalled();
});
