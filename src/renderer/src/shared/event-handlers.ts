/** Helpers for React event handlers that start asynchronous work. */
import type { FormEvent } from 'react';

/** Starts work without awaiting it. A rejection is a bug, and is reported as an uncaught error. */
export function fireAndForget(work: Promise<unknown>): void {
  work.catch(reportError);
}

/** Form submit handler that runs `act` instead of navigating. */
export const onFormSubmit =
  (act: () => unknown) =>
  (event: FormEvent): void => {
    event.preventDefault();
    act();
  };
