/** React hook that polls a value while the page is visible. */
import { useEffect, useRef, useState } from 'react';
import { fireAndForget } from '../event-handlers.ts';
import { repeat } from '../stores/idle-store.ts';

/**
 * Polls `fetchValue` and returns its latest result, or undefined before the first. Failed polls are ignored.
 * `fetchValue` must be referentially stable. Polling stops when `shouldContinue` returns false, and restarts when
 * `again` changes.
 */
export function usePolled<T>(
  fetchValue: () => Promise<T>,
  shouldContinue: (response: T) => boolean,
  { again, everyMs = 1_000 }: { again?: unknown; everyMs?: number } = {},
): T | undefined {
  const shouldContinueRef = useRef(shouldContinue);
  useEffect(() => {
    shouldContinueRef.current = shouldContinue;
  }, [shouldContinue]);
  const [state, setState] = useState<{ fetchValue: unknown; response: T } | null>(null);
  useEffect(() => {
    let isActive = true;
    let isInFlight = false;
    const poll = async (): Promise<void> => {
      if (isInFlight) return;
      isInFlight = true;
      try {
        const response = await fetchValue();
        if (!isActive) return;
        setState({ fetchValue, response });
        if (!shouldContinueRef.current(response)) stop();
      } catch {
        // Ignore the error and retry on the next poll. The connection banner reports a lost connection.
      } finally {
        isInFlight = false;
      }
    };
    const stop = repeat(() => fireAndForget(poll()), everyMs);
    fireAndForget(poll());
    return () => {
      isActive = false;
      stop();
    };
  }, [fetchValue, again, everyMs]);
  // Never return the result of a previous `fetchValue`.
  return state?.fetchValue === fetchValue ? state.response : undefined;
}
