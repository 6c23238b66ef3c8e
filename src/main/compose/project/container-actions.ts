/** Actions on the containers of a Compose project. */
import { failedOutcome, toOrreryError } from '#protocol/errors.ts';
import type { NodeOutcome } from '#contract/contract.ts';
import type { Actor, JournalBody } from '#core/shared/state/journal.ts';
import type { ContainerAction } from '../../shared/engine/docker/docker-engine-projects.ts';

export const isStart = (action: ContainerAction): boolean => action === 'start' || action === 'restart';

/** Returns the journal event saying that this action was requested. Null for actions that take effect immediately. */
export function requestEventFor(node: string, action: ContainerAction, by: Actor): JournalBody | null {
  switch (action) {
    case 'kill':
      return { type: 'node-kill-asked', node, by };
    case 'stop':
    case 'restart':
      return { type: 'node-stop-asked', node, restart: action === 'restart', by };
    case 'start':
      return { type: 'node-respawn-asked', node, by };
    default:
      return null;
  }
}

/** Runs `work` for all nodes concurrently, except that each waits for those of its `predecessors` that are among them. */
export function outcomesOf(
  nodes: readonly string[],
  work: (node: string) => Promise<void>,
  predecessors: (node: string) => string[],
): Promise<NodeOutcome[]> {
  const started = new Map<string, Promise<void>>();
  const run = (node: string): Promise<void> => {
    const earlier = predecessors(node).filter((other) => nodes.includes(other));
    const done = started.get(node) ?? Promise.allSettled(earlier.map(run)).then(() => work(node));
    started.set(node, done);
    return done;
  };
  return Promise.all(
    [...new Set(nodes)].map(async (node): Promise<NodeOutcome> => {
      try {
        await run(node);
        return { node, ok: true };
      } catch (cause) {
        return failedOutcome(node, toOrreryError(cause, 'Orrery'));
      }
    }),
  );
}
