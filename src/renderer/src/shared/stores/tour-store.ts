/** State of the guided tour: its current step, and the user's progress in earlier sessions. */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { getClient } from '../bridge.ts';
import { clusterStore } from './cluster-store.ts';

/** localStorage key that is set once the user has finished or skipped the tour in this browser. */
const STORAGE_KEY = 'orrery.tour';
/**
 * Name of the server-side setting that holds the current step, or `SEEN` after the tour. localStorage alone is not
 * enough, because it is lost when `orrery serve` moves to another port.
 */
const SETTING = 'tour';
const SEEN = 'seen';

/**
 * `step` is null while the tour is hidden, and `over` while its final banner is shown. Only journal events with a
 * sequence number above `after` can complete the step. `last` is the sequence number of the event that completed the
 * previous step.
 */
export type Tour<Step extends string = string> = { step: Step | 'over' | null; after: number; last: number | null };

export const tourStore = createStore<Tour>(() => ({ step: null, after: 0, last: null }));

/** Moves the tour to `step`. `last` is the sequence number of the event that completed the previous step. */
export function showStep(step: string | null, last: number | null = null): void {
  tourStore.setState({ step, after: clusterStore.getState().snapshot.seq, last });
  const isSeen = step === null || step === 'over';
  if (isSeen) markSeen();
  getClient()
    .call('settings.write', { name: SETTING, value: isSeen ? SEEN : step })
    // Ignore a failed save. The tour then just resumes at an earlier step.
    .catch(() => undefined);
}

export const useTour = (): Tour => useStore(tourStore);

/** The step at which the tour was left, or `first` for a new user. Null if the tour was finished or skipped. */
export async function savedStep(first: string): Promise<string | null> {
  if (wasSeen()) return null;
  const { [SETTING]: saved } = await getClient().call('settings.read', undefined);
  if (saved === SEEN || wasSeen()) return null;
  return typeof saved === 'string' ? saved : first;
}

export function wasSeen(): boolean {
  try {
    return globalThis.localStorage.getItem(STORAGE_KEY) !== null;
  } catch {
    return false;
  }
}

function markSeen(): void {
  try {
    globalThis.localStorage.setItem(STORAGE_KEY, SEEN);
  } catch {
    // Ignore the error: localStorage may be unavailable in private browsing, and the server-side setting also records
    // that the tour was seen.
  }
}
