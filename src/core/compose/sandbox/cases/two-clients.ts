/** Races two clients that send the same kind of write: for the last item, with records of their own, and as two users. */
import type { Setup } from '../../resilience/recording/experiment-events.ts';
import {
  cartClientOf,
  clientOf,
  mayUseUp,
  sessionClientsOf,
  siblingClientsOf,
  twoClients,
  usersOf,
  type Client,
  type Start,
} from './clients.ts';
import { lastItemsOf, repeatsInTurn, underLoweredLimits, type Search } from './last-items.ts';
import type { OtherUser } from '../journey/other-users.ts';
import type { Context, Tester } from '../lab/tester.ts';
import type { Pair } from './variants.ts';

/**
 * Why a race was left out: the application refused a kind of second client, the smoke test has only one user, the write
 * depends on files or memory, or a limit in the data could not be lowered.
 */
export type Gap = 'one-client' | 'one-user' | 'unrestored' | 'fixed-limit';

/** The second client of a race that has run. */
type Raced = { client: Client; pair: Pair };

/** Races the write with each kind of second client. `race` returns false unless both are valid. */
export async function raceClients(
  context: Context,
  tester: Tester,
  write: number,
  race: (...pair: Pair) => Promise<boolean>,
): Promise<Set<Gap>> {
  const { writes } = context.bench;
  const cart = cartClientOf(context, write);
  const users = usersOf(context, write, cart);
  const clientsOf = (otherUsers: OtherUser[]): Client[] =>
    otherUsers.map(({ copies }) => clientOf(context, write, ...copies));
  const freshCopy = writes.freshCopyOf(write);
  const besideFirst = (client: Client): Start => ({
    client,
    state: writes.stateOf(write),
    isLast: false,
    first: freshCopy ? (cart?.copy ?? freshCopy) : writes.learned[write]?.original?.request,
  });
  const racesAny = async (setup: Setup, starts: Start[]): Promise<Raced | null> => {
    for (const start of starts) {
      const pair = await twoClients(context, write, start, setup);
      if (pair !== null && (await race(...pair))) return { client: start.client, pair };
    }
    return null;
  };
  const newUsers = clientsOf(users.flat().filter(({ isNew }) => isNew));
  const searches = await lastItemsOf(context, write, cart, newUsers);
  const lastItems = searches.flatMap(({ start }) => start ?? []);
  // Two equal checkouts lock the same cart, and so hide that two different ones take the same invoice number.
  const otherStarts = [...(cart ? [cart] : []), ...siblingClientsOf(context, write, cart)].map(besideFirst);
  const gaps = new Set<Gap>(freshCopy ? ['unrestored'] : []);
  for (const start of lastItems) if (!(await racesAny('last-item', [start]))) gaps.add('one-client');
  for (const start of otherStarts) if (!(await racesAny('records', [start]))) gaps.add('one-client');
  // Two equal cards share their unique title, which hides that two different ones take the same position.
  const distinct = searches.filter(({ client, repeats }) => !freshCopy && repeats && client.copy?.steps.length === 0);
  for (const { client } of distinct) if (!(await racesAny('texts', [besideFirst(client)]))) gaps.add('one-client');
  if (
    context.experiments.hasIdentity(write) &&
    searches.length > 0 &&
    searches.every(({ repeats, start }) => !repeats && !start)
  )
    gaps.add('one-client');
  let rival: Raced | null = null;
  for (const group of users) {
    const raced = await racesAny('users', clientsOf(group).map(besideFirst));
    if (raced === null) gaps.add(group.length > 0 ? 'one-client' : 'one-user');
    rival ??= raced;
  }
  rival ??= await racesAny('sessions', sessionClientsOf(context, write).map(besideFirst));
  const raceLowered = async (lowered: Search[]): Promise<void> => {
    for await (const pair of underLoweredLimits(context, tester, write, lowered))
      if (pair === null || !(await race(...pair))) gaps.add('fixed-limit');
  };
  await raceLowered(searches);
  if (
    !rival ||
    !mayUseUp(context, write) ||
    searches.some(({ client, repeats }) => repeats && newUsers.includes(client))
  )
    return gaps;
  // One user's requests may wait for that user's lock. A limit that has refused that user need not hold for another.
  for (const start of lastItems) await racesAny('last-item', [{ ...start, rival: rival.client, isLast: false }]);
  const first = clientOf(context, write, ...(freshCopy ? [cart?.copy ?? freshCopy] : []));
  await raceLowered([{ ...rival, start: null, repeats: await repeatsInTurn(context, write, first, rival.client) }]);
  return gaps;
}
