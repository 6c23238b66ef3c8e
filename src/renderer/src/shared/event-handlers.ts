/** Helpers for React event handlers that start asynchronous work. */
import type { FormEvent, MouseEvent } from 'react';

/** Starts work without awaiting it. A rejection is a bug, and is reported as an uncaught error. */
export function fireAndForget(work: Promise<unknown>): void {
  work.catch(reportError);
}

/**
 * Creates a click handler for a toggle button, such as one that changes from Start to Stop. It ignores the second click
 * of a double click, which would undo the first.
 */
export const onSingleClick =
  (act: () => Promise<unknown>) =>
  ({ detail }: MouseEvent): void => {
    if (detail < 2) fireAndForget(act());
  };

/** Form submit handler that runs `act` instead of navigating. */
export const onFormSubmit =
  (act: () => unknown) =>
  (event: FormEvent): void => {
    event.preventDefault();
    act();
  };
