/**
 * Keeps a function's workers alive and on its current version. A replacement goes one worker at a time: a successor
 * starts, and only when it has joined does an outdated worker drain. The pool is therefore never short of a worker.
 */
export type PoolWorker = {
  node: string;
  /** `killed` is at the user's request, and `crashed` any other exit. A `leaving` worker has joined, and is draining. */
  state: 'starting' | 'joined' | 'leaving' | 'killed' | 'crashed';
  isOutdated: boolean;
  /** Whether it was started to replace an outdated worker, and has not done so yet. */
  isSuccessor: boolean;
};

export type PoolConditions = {
  /** The autoscaler replaces dead workers itself. */
  isScaled: boolean;
  /** A run needs a worker to end. */
  hasRun: boolean;
};

/** `settle` ends a succession, and drains the `outdated` worker if one is left. */
export type PoolAction =
  | { kind: 'start-successor' | 'start-worker' }
  | { kind: 'respawn'; node: string }
  | { kind: 'settle'; successor: string; outdated: string | null };

/** Returns the next action, or null if there is nothing to do now. */
export function planPool(workers: readonly PoolWorker[], { isScaled, hasRun }: PoolConditions): PoolAction | null {
  const live = workers.filter(({ state }) => state === 'starting' || state === 'joined');
  if (!isScaled) {
    const isStranded = hasRun && live.length === 0;
    const dead = workers.find(({ state }) => state === 'crashed' || (state === 'killed' && isStranded));
    if (dead !== undefined) return { kind: 'respawn', node: dead.node };
    if (isStranded) return { kind: 'start-worker' };
  }
  const outdated = live.filter(({ isOutdated }) => isOutdated);
  const successors = workers.filter(({ isSuccessor }) => isSuccessor);
  if (successors.length === 0) return outdated.length === 0 ? null : { kind: 'start-successor' };
  const successor = successors.find(({ state }) => state !== 'starting');
  if (successor === undefined) return null;
  if (successor.state === 'killed' || successor.state === 'crashed' || outdated.length === 0)
    return { kind: 'settle', successor: successor.node, outdated: null };
  // A worker that has not joined cannot be drained, and removing it could lose a request that it has just taken.
  const oldest = outdated.find(({ state }) => state === 'joined');
  return oldest === undefined ? null : { kind: 'settle', successor: successor.node, outdated: oldest.node };
}
