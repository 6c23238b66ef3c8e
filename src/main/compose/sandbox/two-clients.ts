/** Prepares the races of two clients that send the same kind of write: for the last item, with records of their own, and as two users. */
import type { RowChange } from '#protocol/store-changes.ts';
import type { Noted } from '#core/compose/workload/learned-requests.ts';
import type { Step } from '#core/compose/workload/write-steps.ts';
import { placeOf } from '#core/compose/resilience/experiments/encode.ts';
import type { NormalOutcome } from '#core/compose/resilience/experiments/normal-outcome.ts';
import { ITEMS_MAX, limitsOf, REPEATS_MAX } from '#core/compose/resilience/experiments/limits.ts';
import { endsWithResponse, jobsMs } from '#core/compose/resilience/experiments/patience.ts';
import { hasJobs } from '#core/compose/resilience/experiments/points.ts';
import type { Setup } from '#core/compose/resilience/recording/experiment-events.ts';
import type { ProjectRequest } from '../resilience/project-request.ts';
import { IDLE_MS, QUIET_MS, restore, untilQuiet } from './bench.ts';
import { ownCartsOf, siblingsOf, type FreshCopy } from './fresh-copies.ts';
import { atLastItem, findLimits } from './lowered-limits.ts';
import { otherIdentitiesOf } from './near-duplicates.ts';
import { otherUsersOf, type OtherUser } from './other-users.ts';
import type { Context, Tester } from './tester.ts';
import { derive, inState, type Pair } from './variants.ts';

/** A request, and the state after the steps that lead up to it. */
type Ready = { request: ProjectRequest; state: number };
/** How another client sends the write. Without `copy`, it sends the same request. `ready` was prepared from the write's own state. */
type Client = { copy: FreshCopy | undefined; prepare(): Promise<ProjectRequest | undefined>; ready?: Ready };
/** Where two clients begin. `isLast`: an earlier step refuses the next one. `first` takes the place of the first client. */
type Start = { client: Client; state: number; isLast: boolean; first?: ProjectRequest | FreshCopy | undefined };
/**
 * `start` is where exactly one more fits; null if that adds nothing to the plain `twice`. `repeats` are the changes of the client's
 * first two writes; null unless it has taken effect more than once.
 */
type Search = { client: Client; start: Start | null; repeats: RowChange[][] | null };

const rowsOf = (normal: NormalOutcome): NormalOutcome['effect'] =>
  normal.effect.filter(({ store }) => !normal.isQueue(store));

/** The numbers that the write lowers, each with how many more times it can do so before the number is negative. */
function stocksOf(
  { experiments, bench }: Context,
  write: number,
  countMax = ITEMS_MAX,
): { place: string; count: number }[] {
  return experiments
    .normalOf(write)
    .effect.flatMap((change) => Object.values(change.cells).map((cell) => ({ ...cell, place: placeOf(change) })))
    .flatMap(({ from, by = 0, place }) =>
      from !== undefined && by < 0 ? { place, count: Math.floor(Number(bench.values.textOf(from)) / -by) } : [],
    )
    .filter(({ count }) => count >= 1 && count <= countMax);
}

/** A template has placeholders for the ids of other records, which are no limits. */
function limitsIn({ bench: { writes } }: Context, write: number, step: Noted): number[] {
  const { captured } = writes.learned.find(({ template }) => template?.noted === step)?.template ?? step;
  return limitsOf(captured.body, writes.learned[write]?.template?.captured.body ?? '');
}

/** The steps that have created the records to which the write refers. */
const suppliersOf = ({ bench }: Context, write: number): Noted[] =>
  bench.writes.learned[write]?.template?.carried.map(({ source }) => source) ?? [];

const addsTo = ({ bench }: Context, write: number, step: Noted, places: { place: string }[]): boolean =>
  places.some(({ place }) => bench.writes.learned[write]?.template?.history.get(step)?.appended.includes(place));

/** Keeps to the first of `copies` that the application accepts. Without any, it sends the same request. */
function clientOf({ bench: { writes } }: Context, write: number, ...copies: FreshCopy[]): Client {
  let untried = copies;
  async function prepare(): Promise<ProjectRequest | undefined> {
    for (const copy of untried) {
      const prepared = await writes.prepare(copy);
      if (prepared === null) continue;
      untried = [copy];
      return prepared.request;
    }
    return copies.length === 0 ? writes.learned[write]?.original?.request : undefined;
  }
  return { copy: copies[0], prepare };
}

/**
 * The clients that share the smoke test's record, such as its show. The cheapest first: with the same request, with other
 * texts, and with another record of their own, such as a member.
 */
function sharingClientsOf(context: Context, write: number): Client[] {
  const { writes } = context.bench;
  const [own, learned] = [writes.freshCopyOf(write), writes.learned[write]];
  if (own || !learned) return own?.steps.length === 0 ? [clientOf(context, write, own)] : [];
  const { template } = learned;
  const suppliers = suppliersOf(context, write);
  const limited = suppliers.filter((step) => limitsIn(context, write, step).length > 0);
  // What the smoke test has done to the shared record since then is not done again.
  const isShared = ({ noted, carried }: Step): boolean =>
    suppliers.includes(noted) ? limited.includes(noted) : carried.some(({ source }) => limited.includes(source));
  const copies = [
    ...[...learned.freshCopies()].filter(({ steps }) => steps.length === 0),
    ...(template && limited.length > 0 ? ownCartsOf(template.history, template, isShared) : []),
  ];
  return [clientOf(context, write), ...copies.map((copy) => clientOf(context, write, copy))];
}

/** The client with a cart of its own. Null if no step makes one. */
function cartClientOf(context: Context, write: number): Client | null {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  const isShared = ({ noted }: Step): boolean => addsTo(context, write, noted, stocksOf(context, write));
  const carts = template ? ownCartsOf(template.history, template, isShared) : [];
  const own = writes.freshCopyOf(write);
  // A fresh copy starts before its steps, where the name is still free.
  const copies = own ? [carts[0] ?? own] : carts;
  return copies[0]?.steps.length ? clientOf(context, write, ...copies) : null;
}

/** The clients that differ from the smoke test's in one record, other than `cart`. */
function siblingClientsOf(context: Context, write: number, cart: Client | null): Client[] {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  const [only, more] = (cart?.copy?.steps ?? []).filter(({ kind }) => kind === 'write');
  return (template && !writes.freshCopyOf(write) ? siblingsOf(template.history, template) : [])
    .filter(([copy]) => copy && (more !== undefined || copy.steps[0] !== only))
    .map((copies) => clientOf(context, write, ...copies));
}

/** A user's own steps are those that fill a cart, and those that add the rows which the write changes, other than a stock. */
function usersOf(context: Context, write: number, cart: Client | null): OtherUser[][] {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  const changed = rowsOf(context.experiments.normalOf(write)).flatMap((change) =>
    change.op === 'insert' ? [] : { place: placeOf(change) },
  );
  const isOwn = (step: Noted): boolean =>
    [cart?.copy, writes.freshCopyOf(write)].some((copy) => copy?.steps.includes(step)) ||
    (addsTo(context, write, step, changed) && !addsTo(context, write, step, stocksOf(context, write)));
  return template ? otherUsersOf(template.history, template, isOwn) : [];
}

/** Saves the state once the jobs of the steps have ended. One that is pending in a state would race with every experiment. */
async function saveReady(
  { bench, experiments }: Context,
  write: number,
  client: Client,
  state: number,
): Promise<number> {
  const steps = new Set(client.copy?.steps);
  const sent = bench.writes.learned.flatMap(({ template }, one) => (template && steps.has(template.noted) ? one : []));
  if (state !== bench.writes.stateOf(write)) sent.push(write);
  await untilQuiet(bench, Math.max(0, ...sent.map((one) => jobsMs(experiments.normalOf(one)))));
  return bench.stores.save();
}

/** Two clients that are ready to send the write in `state`. Null if one of them cannot get there. */
async function twoClients(context: Context, write: number, start: Start, setup: Setup): Promise<Pair | null> {
  const { bench } = context;
  const { client, state, isLast } = start;
  const traits = { setup, ...(isLast && { isLast }) };
  const { copy, prepare } = client;
  if (copy && bench.writes.freshCopyOf(write))
    return [derive(context, write, start.first ?? copy, state, traits), derive(context, write, copy, state)];
  const pairOf = (first: ProjectRequest | FreshCopy, second: Ready): Pair => [
    derive(context, write, first, second.state, traits),
    derive(context, write, second.request, second.state),
  ];
  if (start.first && client.ready) return pairOf(start.first, client.ready);
  await restore(bench, state);
  const [first, request] = [start.first ?? (await prepare()), await prepare()];
  const ready = await saveReady(context, write, client, state);
  return first && request ? pairOf(first, { request, state: ready }) : null;
}

/** Repeats a write until it is refused or ignored, has used up a number that it lowers, or has passed `limit`. */
async function lastItemOf(context: Context, write: number, client: Client, limit: number): Promise<Search> {
  const { bench, experiments } = context;
  const { stores, writes } = bench;
  const normal = experiments.normalOf(write);
  const places = new Set(normal.effect.map(placeOf));
  const changedPlaces = (changes: RowChange[]): number =>
    new Set(changes.map(placeOf).filter((place) => places.has(place))).size;
  const left = Math.min(...stocksOf(context, write).map(({ count }) => count));
  await restore(bench, writes.stateOf(write));
  const states: number[] = [];
  const repeats: RowChange[][] = [];
  const repeatsMax = left === Infinity ? limit : left;
  let isLast = false;
  while (states.length <= repeatsMax) {
    const [state, request] = [await stores.save(), await client.prepare()];
    isLast = !request;
    if (request && states.length === 0 && client.copy?.steps.length && !writes.freshCopyOf(write))
      client.ready = { request, state: await saveReady(context, write, client, writes.stateOf(write)) };
    if (!request || states.length === left || !(await writes.send(write, { request })).response.isAcknowledged) break;
    await untilQuiet(bench, 0, endsWithResponse(normal) ? IDLE_MS : QUIET_MS);
    const changes = await stores.changes();
    if (!hasJobs(normal) && changedPlaces(changes) === 0) break;
    if (repeats.length < 2) repeats.push(changes);
    states.push(state);
  }
  await untilQuiet(bench, 0);
  // A job in memory or in a broker outlasts a restore, and would become part of the next experiment.
  for (let waits = 0; waits <= states.length && bench.gates.quietMs < jobsMs(normal); waits += 1)
    await untilQuiet(bench, jobsMs(normal));
  if (states.length > repeatsMax)
    return { client, start: null, repeats: changedPlaces(await stores.changes()) === places.size ? repeats : null };
  const [state, canRepeat] = [states.at(-1), states.length > 1];
  const start = state !== undefined && (canRepeat || client.copy) ? { client, state, isLast } : null;
  return { client, start, repeats: canRepeat ? repeats : null };
}

/** Where the last item of the smoke test's own record is left, such as the last seat of its show. */
async function sharedLastItemOf(
  context: Context,
  write: number,
  cart: Client | null,
  clients: Client[],
): Promise<Search | null> {
  const steps = [...suppliersOf(context, write), ...(cart?.copy?.steps ?? [])];
  const limit = Math.max(REPEATS_MAX, ...new Set(steps.flatMap((step) => limitsIn(context, write, step))));
  let [found, search]: [Start | null, Search | null] = [null, null];
  for (const client of clients) {
    search = await lastItemOf(context, write, client, limit);
    found = search.start ?? found;
    // A client whose second request is refused may only be a duplicate, so the next kind is tried too.
    if (search.repeats) break;
  }
  return search && { ...search, start: found };
}

async function lastItemsOf(
  context: Context,
  write: number,
  cart: Client | null,
  newUsers: Client[],
): Promise<Search[]> {
  const mayUseUp = rowsOf(context.experiments.normalOf(write)).some(
    ({ op, cells }) => op === 'insert' || Object.values(cells).some(({ by = 0 }) => by > 0),
  );
  if (!mayUseUp && stocksOf(context, write, Infinity).length === 0) return [];
  const shared = await sharedLastItemOf(context, write, cart, [...sharingClientsOf(context, write), ...newUsers]);
  // These get a search of their own, because an id of the client's may also name the record that has the limit.
  const identities = shared?.repeats && !shared.client.copy ? [] : otherIdentitiesOf(context, write);
  return [
    shared,
    await sharedLastItemOf(
      context,
      write,
      cart,
      identities.map((copy) => clientOf(context, write, copy)),
    ),
    cart && (await lastItemOf(context, write, cart, REPEATS_MAX)),
  ].filter((search) => search !== null);
}

/** The pairs that compete for the last item under a lowered limit. Two carts do not wait for each other, so they come first. */
async function* underLoweredLimits(
  context: Context,
  tester: Tester,
  write: number,
  searches: Search[],
): AsyncGenerator<Pair | null> {
  const tried = new Set<string>();
  for (const { client, repeats } of searches.toReversed()) {
    const limits = (repeats ? await findLimits(context, write, repeats) : []).filter(
      (one) => !tried.has(JSON.stringify(one)),
    );
    const start = { client, state: context.bench.writes.stateOf(write), isLast: false };
    const pair = limits.length > 0 && (await twoClients(context, write, start, 'last-item'));
    if (!pair) continue;
    for (const limit of limits) {
      tried.add(JSON.stringify(limit));
      yield* atLastItem(context, tester, pair, limit);
    }
  }
}

/** The write from a state that has another record of its kind. Null if no step can make one. */
export async function besideSibling(context: Context, write: number): Promise<number | null> {
  const state = context.bench.writes.stateOf(write);
  for (const client of siblingClientsOf(context, write, null)) {
    await restore(context.bench, state);
    if (await client.prepare())
      return inState(context, write, await saveReady(context, write, client, state), { setup: 'sibling' });
  }
  return null;
}

/**
 * Why a race was left out: the application refused a kind of second client, the smoke test has only one user, the write
 * depends on files or memory, or a limit in the data could not be lowered.
 */
export type Gap = 'one-client' | 'one-user' | 'unrestored' | 'fixed-limit';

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
  const clientsOf = (some: OtherUser[]): Client[] => some.map(({ copies }) => clientOf(context, write, ...copies));
  const own = writes.freshCopyOf(write);
  const besideFirst = (client: Client): Start => ({
    client,
    state: writes.stateOf(write),
    isLast: false,
    first: own ? (cart?.copy ?? own) : writes.learned[write]?.original?.request,
  });
  const racesAny = async (setup: Setup, starts: Start[]): Promise<boolean> => {
    for (const start of starts) {
      const pair = await twoClients(context, write, start, setup);
      if (pair !== null && (await race(...pair))) return true;
    }
    return false;
  };
  const searches = await lastItemsOf(context, write, cart, clientsOf(users.flat().filter(({ isNew }) => isNew)));
  const lastItems = searches.flatMap(({ start }) => start ?? []);
  // Two equal checkouts lock the same cart, and so hide that two different ones take the same invoice number.
  const others = [...(cart ? [cart] : []), ...siblingClientsOf(context, write, cart)].map(besideFirst);
  const gaps = new Set<Gap>(own ? ['unrestored'] : []);
  for (const start of lastItems) if (!(await racesAny('last-item', [start]))) gaps.add('one-client');
  for (const start of others) if (!(await racesAny('records', [start]))) gaps.add('one-client');
  // Two equal cards share their unique title, which hides that two different ones take the same position.
  const distinct = searches.filter(({ client, repeats }) => !own && repeats && client.copy?.steps.length === 0);
  for (const { client } of distinct) if (!(await racesAny('texts', [besideFirst(client)]))) gaps.add('one-client');
  if (
    context.experiments.hasIdentity(write) &&
    searches.length > 0 &&
    searches.every(({ repeats, start }) => !repeats && !start)
  )
    gaps.add('one-client');
  for (const some of users)
    if (!(await racesAny('users', clientsOf(some).map(besideFirst))))
      gaps.add(some.length > 0 ? 'one-client' : 'one-user');
  for await (const pair of underLoweredLimits(context, tester, write, searches))
    if (pair === null || !(await race(...pair))) gaps.add('fixed-limit');
  return gaps;
}
