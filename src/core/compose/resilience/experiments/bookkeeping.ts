/** Any request may count itself, or note its address in the session. One that leaves only that has failed cleanly. Pure. */
import type { Experiment } from '../recording/experiment-events.ts';
import { differencesOf } from './differences.ts';
import { lastingCallIn } from './lasting-calls.ts';
import type { NormalOutcome } from './normal-outcome.ts';

/** Whether the request has failed, and has only updated rows. */
export function mayBeBookkeeping(normal: NormalOutcome, experiment: Experiment): boolean {
  const left = normal.compared(experiment.changes);
  const hasFailed = experiment.responses.every(({ isAcknowledged }) => !isAcknowledged);
  return hasFailed && left.length > 0 && left.every(({ op }) => op === 'update') && !lastingCallIn(normal, experiment);
}

/** It must have left all that `read` leaves from the same state, because a read may also complete the write's work. */
export const failsAsRead = (normal: NormalOutcome, experiment: Experiment, read: Experiment | undefined): boolean =>
  read !== undefined &&
  mayBeBookkeeping(normal, experiment) &&
  differencesOf(normal.compared(read.changes), normal.compared(experiment.changes)).length === 0;
