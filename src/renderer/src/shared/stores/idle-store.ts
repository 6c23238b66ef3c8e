/**
 * Idle detection. The window is idle when there is no user input and no cluster activity other than heartbeats. It then
 * throttles updates and stops animating, so that an open window uses almost no CPU.
 */
import { navigationStore } from './navigation-store.ts';

const IDLE_AFTER_MS = 4_000;
/** Refresh interval while idle. */
export const IDLE_INTERVAL_MS = 5_000;
const INPUTS = ['pointermove', 'pointerdown', 'keydown', 'wheel', 'focus'] as const;

let activeAtMs = Date.now();
const wakeListeners = new Set<() => void>();

export const isHidden = (): boolean => globalThis.document?.hidden ?? false;

/**
 * Whether the window is idle. A hidden window is always idle. A visible window that shows the Heartbeats page is never
 * idle.
 */
export const isWindowIdle = (): boolean =>
  isHidden() || (Date.now() - activeAtMs > IDLE_AFTER_MS && navigationStore.getState().page !== 'heartbeats');

/** Records activity, which ends or postpones idling. */
export function markActive(): void {
  const wasIdle = isWindowIdle();
  activeAtMs = Date.now();
  if (wasIdle && !isWindowIdle()) wakeAll();
}

function wakeAll(): void {
  for (const wake of wakeListeners) wake();
}

/** Calls `wake` whenever the window stops being idle. Returns a disposer. */
export function onWake(wake: () => void): () => void {
  wakeListeners.add(wake);
  return () => wakeListeners.delete(wake);
}

/**
 * Runs `callback` every `everyMs` while visible, less often when idle, and immediately on waking. Returns a disposer.
 */
export function repeat(callback: () => void, everyMs: number): () => void {
  const schedule = () => setTimeout(tick, isWindowIdle() ? Math.max(everyMs, IDLE_INTERVAL_MS) : everyMs);
  const tick = (): void => {
    clearTimeout(timer);
    timer = schedule();
    if (!isHidden()) callback();
  };
  let timer = schedule();
  const stopListening = onWake(tick);
  return () => {
    clearTimeout(timer);
    stopListening();
  };
}

/** Ends the idle state on any user input, and when the window becomes visible. */
export function watchInput(): void {
  for (const input of INPUTS) window.addEventListener(input, markActive, { capture: true, passive: true });
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) return;
    activeAtMs = Date.now();
    wakeAll();
  });
}

/**
 * How long animations pause. This is long enough to confirm and paint a node kill, but too short for the user to
 * notice.
 */
const ANIMATION_PAUSE_MS = 120;
let animationsPausedUntilMs = 0;

/**
 * Briefly freezes the graph's animations, so that the result of the user's action is painted sooner. Without a graphics
 * card, each animation frame takes several milliseconds of the main thread.
 */
export function pauseAnimations(): void {
  animationsPausedUntilMs = performance.now() + ANIMATION_PAUSE_MS;
}

export const areAnimationsPaused = (): boolean => performance.now() < animationsPausedUntilMs;
