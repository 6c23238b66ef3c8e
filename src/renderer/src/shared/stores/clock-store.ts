/** Shared UI clock for elapsed times. Ticks four times a second while the window is visible. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { repeat } from './idle-store.ts';

const CLOCK_MS = 250;

let offsetMs = 0;

/** Current time, or the recording's time during playback. */
export const windowNowMs = (): number => Date.now() + offsetMs;

const clockStore = createStore<{ nowMs: number }>(() => ({ nowMs: windowNowMs() }));

export function startClock(): void {
  repeat(() => clockStore.setState({ nowMs: windowNowMs() }), CLOCK_MS);
}

/** Calls `listener` on every tick. */
export function onClock(listener: () => void): void {
  clockStore.subscribe(listener);
}

/**
 * Shifts the UI clock by `ms` from wall-clock time, so that playback shows the recording's time. The offset is 0 when
 * live.
 */
export function setClockOffset(ms: number): void {
  offsetMs = ms;
}

/** Current time, rounded down to `stepMs` (at least CLOCK_MS), so that the caller re-renders once per step. */
export function useNowMs(stepMs = CLOCK_MS): number {
  return useStore(clockStore, (state) => Math.floor(state.nowMs / stepMs) * stepMs);
}
