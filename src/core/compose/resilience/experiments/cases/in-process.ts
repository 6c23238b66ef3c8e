/** Which faults can meet a call that crosses no network. Pure. */
import type { Action } from '../../recording/experiment-events.ts';
import { isInProcess, pointKey } from '../model/calls.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';

/** A statement to SQLite can fail, or stall until a kill. The write lock holds a request only at its first one. */
export function canInject({ calls }: NormalOutcome, { type, point, isBusy, isAtOnce, awaitsJobs }: Action): boolean {
  if (!isInProcess(point)) return true;
  if (type !== 'hold') return type === 'cut-before' || type === 'cut-always' || (type === 'kill' && !isBusy);
  const first = calls.find(({ to }) => to === point.to);
  return first !== undefined && !first.isJob && pointKey(first) === pointKey(point) && !isAtOnce && !awaitsJobs;
}
