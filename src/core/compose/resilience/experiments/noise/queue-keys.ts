/** Tells a queue in Redis from the application's data beside it, by the commands and by the first word of each key. Pure. */
import type { Change, ExperimentCall } from '../../recording/experiment-events.ts';

type Command = Pick<ExperimentCall, 'isBlocking'> & { command?: string | null };

/** A heartbeat, a count or a cache does not make a Redis a queue. A call without a name may do anything. */
export const mayMoveJob = ({ isBlocking, command = null }: Command): boolean =>
  isBlocking === true || command === null || /^(?:EVAL|FCALL|X)|PUSH|POP|MOVE|^(?:[LZ]REM|ZADD)$/.test(command);

const isScript = ({ command }: ExperimentCall): boolean => /^(?:EVAL|FCALL)/.test(command ?? '');

const namesKey = ({ keyword }: ExperimentCall, table: string): boolean =>
  keyword !== undefined &&
  table
    .toLowerCase()
    .split(/[^a-z_-]+/)
    .includes(keyword.toLowerCase());

/** Whether these calls add to the key. It then holds an amount, also if that equals the id of a new row. */
export const isCounter = ({ store, table }: Change, calls: readonly ExperimentCall[]): boolean =>
  calls.some((call) => call.to === store && /^[HZ]?(?:IN|DE)CR/.test(call.command ?? '') && namesKey(call, table));

/** Whether these calls may write the key, and its first word is none under which they move jobs. A request's script may do either. */
export function isBesideQueue({ store, table }: Change, writes: readonly ExperimentCall[]): boolean {
  const storeWrites = writes.filter(({ to }) => to === store);
  const hasWord = (call: ExperimentCall): boolean => namesKey(call, table);
  const { moving = [], others = [] } = Object.groupBy(storeWrites, (call) =>
    mayMoveJob(call) && (call.isJob || !isScript(call)) ? 'moving' : 'others',
  );
  return (
    moving.some(({ keyword }) => keyword !== undefined) &&
    !moving.some(hasWord) &&
    others.some((call) => hasWord(call) || isScript(call))
  );
}

/**
 * Whether a change in the Redis of a queue is the write's own. All are if it hands no job over. Otherwise that holds for a stock or
 * a count, because the queue's numbers only rise, in its scripts or in its workers. `writes` are its usual write calls.
 */
export function isOwnKey(row: Change, writes: readonly ExperimentCall[]): boolean {
  const storeWrites = writes.filter(({ to }) => to === row.store);
  const moves = Object.values(row.cells).flatMap(({ by, isTime }) => (by && !isTime ? by : []));
  const isElement = 'member' in row.cells || 'index' in row.cells;
  if (!isElement && isBesideQueue(row, writes)) return true;
  if (storeWrites.every(({ isJob }) => isJob)) return false;
  if (writes.every(({ isJob }) => !isJob) && !storeWrites.some(mayMoveJob)) return true;
  const isPlain = storeWrites.every(({ isJob, command }) => !isJob && !/^EVAL|PUSH$/.test(command ?? ''));
  return moves.some((by) => by < 0 || isPlain);
}
