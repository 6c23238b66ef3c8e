/** Tells a queue in Redis from the application's data beside it. A call does not name its key, so this goes by commands. Pure. */
import type { Change, ExperimentCall } from '../../recording/experiment-events.ts';

type Command = Pick<ExperimentCall, 'isBlocking'> & { command?: string | null };

/** A heartbeat, a count or a cache does not make a Redis a queue. A call without a name may do anything. */
export const mayMoveJob = ({ isBlocking, command = null }: Command): boolean =>
  isBlocking === true || command === null || /^(?:EVAL|FCALL|X)|PUSH|POP|MOVE|^(?:[LZ]REM|ZADD)$/.test(command);

/**
 * Whether a change in the Redis of a queue is the write's own. All are if it hands no job over. Otherwise that holds for a stock or
 * a count, because the queue's numbers only rise, in its scripts or in its workers. `writes` are its usual write calls.
 */
export function isOwnKey({ store, cells }: Change, writes: readonly ExperimentCall[]): boolean {
  const own = writes.filter(({ to }) => to === store);
  if (own.every(({ isJob }) => isJob)) return false;
  if (writes.every(({ isJob }) => !isJob) && !own.some(mayMoveJob)) return true;
  const isPlain = own.every(({ isJob, command }) => !isJob && !/^EVAL|PUSH$/.test(command ?? ''));
  return Object.values(cells).some(({ by = 0, isTime }) => !isTime && (by < 0 || (by > 0 && isPlain)));
}
