/** Keeps fetched data current: fetches again when the journal advances, and retries while a node is unavailable. */
import { toOrreryError, type OrreryError } from '#protocol/errors.ts';
import { clusterStore } from './cluster-store.ts';
import { connectionStore } from './connection-store.ts';
import { isHidden, isWindowIdle, onWake, IDLE_INTERVAL_MS } from './idle-store.ts';

/** Minimum time between a response and the next fetch, so that a burst of events causes few fetches. */
const GAP_MS = 400;
/** The backoff after a server error doubles. A node that comes up is an event, which ends the wait. */
const BACKOFF_MS = { first: 1_000, max: 16_000 };

export type Freshness<T> = {
  /** Must not write to the journal itself, or it would never stop. */
  fetch(): Promise<T>;
  onValue(value: T): void;
  onError?(error: OrreryError): void;
  /** For data that changes without an event: the delay until the next fetch, or null if this value is final. */
  pollMs?(value: T): number | null;
};

/** `refresh` fetches as soon as possible, as after a write that the journal does not record. */
export type Fresh = { refresh(): void; stop(): void };

/** Fetches now, and again after every journal event, reconnection and server error. One fetch is in flight at most. */
export function keepFresh<T>({ fetch, onValue, onError, pollMs }: Freshness<T>): Fresh {
  let state: 'fetching' | 'cooling' | 'waiting' | 'stopped' = 'waiting';
  /** Whether the data may have changed since the last fetch began. */
  let isStale = false;
  let gap: ReturnType<typeof setTimeout> | undefined;
  let poll: ReturnType<typeof setTimeout> | undefined;
  let isPolling = false;
  let failures = 0;

  const invalidate = (): void => {
    isStale = true;
    if (state === 'waiting' && !isHidden()) start();
  };
  const finish = (deliver: () => number | null): void => {
    if (state === 'stopped') return;
    state = 'cooling';
    gap = setTimeout(() => {
      state = 'waiting';
      if (isStale) invalidate();
    }, GAP_MS);
    const delayMs = deliver();
    isPolling = delayMs !== null;
    if (delayMs !== null) poll = setTimeout(invalidate, isWindowIdle() ? Math.max(delayMs, IDLE_INTERVAL_MS) : delayMs);
  };
  const succeed = (value: T): number | null => {
    failures = 0;
    onValue(value);
    return pollMs?.(value) ?? null;
  };
  const fail = (error: OrreryError): number | null => {
    onError?.(error);
    // A rejected request would be rejected again, until an event changes the cluster.
    if (error.status < 500) return null;
    failures += 1;
    return Math.min(BACKOFF_MS.max, BACKOFF_MS.first * 2 ** (failures - 1));
  };
  function start(): void {
    clearTimeout(gap);
    clearTimeout(poll);
    state = 'fetching';
    isStale = false;
    fetch().then(
      (value) => finish(() => succeed(value)),
      (error: unknown) => finish(() => fail(toOrreryError(error, 'Orrery'))),
    );
  }

  const onChange = (): void => {
    failures = 0;
    invalidate();
  };
  const disposers = [
    clusterStore.subscribe(({ snapshot }, before) => snapshot !== before.snapshot && onChange()),
    connectionStore.subscribe(({ connected }) => connected && onChange()),
    onWake(() => (isStale || isPolling) && invalidate()),
  ];
  start();
  return {
    refresh: () => (state === 'cooling' || state === 'waiting' ? start() : invalidate()),
    stop() {
      state = 'stopped';
      clearTimeout(gap);
      clearTimeout(poll);
      for (const dispose of disposers) dispose();
    },
  };
}
