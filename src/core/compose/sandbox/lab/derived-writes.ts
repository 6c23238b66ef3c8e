/** Adds a request that no smoke test has sent, with the state from which it starts. */
import type { EventOf } from '../../resilience/recording/events.ts';
import type { AddressedRequest } from '../../workload/addressed-request.ts';
import type { FreshCopy } from '../journey/fresh-copies.ts';
import type { Context } from './tester.ts';
import type { FollowUp } from '../journey/writes.ts';

export type Traits = Omit<EventOf<'write-derived'>, 'type' | 'atMs' | 'write' | 'of'>;

/** Adds a write that is judged as `parent` is. Returns its number. */
export function derive(
  { bench, record }: Context,
  parent: number,
  sent: AddressedRequest | FreshCopy | FollowUp,
  state: number,
  traits: Traits = {},
): number {
  const write = bench.writes.derive(parent, sent, state);
  record({ type: 'write-derived', write, of: parent, ...traits });
  return write;
}
