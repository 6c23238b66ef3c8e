/**
 * The audit learns the normal outcome from the program under test, so a defect that became permanent would look normal.
 * Baselines and retests therefore pin the destinations. This is a stored format. Pure.
 */
import { z } from 'zod';
import { message, type ResilienceMessage } from '../message.ts';

export const pinnedDestination = z.object({
  request: z.string(),
  name: z.string(),
  amount: z.number(),
  /** What all of its rows end in, such as `status=done`. */
  states: z.array(z.string()).exactOptional(),
  /** Set if some writes go wrong there without any fault. */
  isUneven: z.literal(true).exactOptional(),
});
export type PinnedDestination = z.infer<typeof pinnedDestination>;

const describe = ({ amount, states = [] }: PinnedDestination): string => [`×${amount}`, ...states].join(', ');

/** One message for each destination of `before` that has gone or changed. A new one is no change. */
export function changedDestinations(
  before: readonly PinnedDestination[],
  now: readonly PinnedDestination[],
): ResilienceMessage[] {
  return before.flatMap((old) => {
    const { request, name, amount, states = [] } = old;
    const current = now.find((one) => one.request === request && one.name === name);
    if (current === undefined) return message('resilience.audit.gone', { request, name });
    if (current.isUneven && !old.isUneven) return message('resilience.audit.worse', { request, name });
    return current.amount === amount && states.every((state) => current.states?.includes(state))
      ? []
      : message('resilience.audit.changed', { request, name, now: describe(current), before: describe(old) });
  });
}
