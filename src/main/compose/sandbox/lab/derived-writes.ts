/** Adds a request that no smoke test has sent, with the state from which it starts. */
import type { EventOf } from '#core/compose/resilience/recording/events.ts';
import type { ProjectRequest } from '../../resilience/project-request.ts';
import type { FreshCopy } from '../journey/fresh-copies.ts';
import type { Context } from './tester.ts';
import type { FollowUp } from '../journey/writes.ts';

export type Traits = Omit<EventOf<'write-derived'>, 'type' | 'atMs' | 'write' | 'of'>;

/** Adds a write that is judged as `parent` is. Returns its number. */
export function derive(
  { bench, record }: Context,
  parent: number,
  sent: ProjectRequest | FreshCopy | FollowUp,
  state: number,
  traits: Traits = {},
): number {
  const write = bench.writes.derive(parent, sent, state);
  record({ type: 'write-derived', atMs: Date.now(), write, of: parent, ...traits });
  return write;
}
