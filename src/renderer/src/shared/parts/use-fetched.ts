/** The hook with which a page fetches what the snapshot does not hold. */
import { useCallback, useEffect, useEffectEvent, useRef, useState } from 'react';
import type { OrreryError } from '#protocol/errors.ts';
import { useCluster } from '../stores/cluster-store.ts';
import { keepFresh, type Fresh } from '../stores/keep-fresh.ts';

export type Fetched<T> = {
  /** The latest response; undefined before the first. It stays while later fetches fail. */
  value: T | undefined;
  /** Why the latest fetch failed; null once one succeeds. */
  error: OrreryError | null;
  /** Fetches again now, as after a write that the journal does not record. */
  refresh: () => void;
};

type Options<T> = {
  /** For data that changes without an event: the delay until the next fetch, or null if this value is final. */
  pollMs?: (value: T) => number | null;
  /** Keeps the previous input's value until the next one arrives, so that a list does not flicker during typing. */
  keepsPrevious?: boolean;
};

type Result<T> = { fetch: unknown; run: string | null; value: T | undefined; error: OrreryError | null };

/**
 * Returns the result of `fetch`, which `keepFresh` keeps current. A result belongs to the function and the cluster that
 * produced it, so wrap `fetch` in `useCallback` with its inputs. Null fetches nothing.
 */
export function useFetched<T>(fetch: (() => Promise<T>) | null, options: Options<T> = {}): Fetched<T> {
  const run = useCluster((snapshot) => snapshot.run);
  const [result, setResult] = useState<Result<T> | null>(null);
  const fresh = useRef<Fresh | null>(null);
  const pollMs = useEffectEvent((value: T) => options.pollMs?.(value) ?? null);
  useEffect(() => {
    if (fetch === null) return;
    let value: T | undefined;
    const current = keepFresh({
      fetch,
      pollMs: (latest) => pollMs(latest),
      onValue(latest) {
        value = latest;
        setResult({ fetch, run, value, error: null });
      },
      onError: (error) => setResult({ fetch, run, value, error }),
    });
    fresh.current = current;
    return () => current.stop();
  }, [fetch, run]);
  const refresh = useCallback(() => fresh.current?.refresh(), []);
  const isCurrent = result !== null && result.run === run && (result.fetch === fetch || options.keepsPrevious === true);
  return isCurrent ? { value: result.value, error: result.error, refresh } : { value: undefined, error: null, refresh };
}
