/** Searches for the states in which a write fits exactly once more. */
import type { RowChange } from '#protocol/store-changes.ts';
import { placeOf } from '../../resilience/experiments/model/places.ts';
import { REPEATS_MAX } from '../../resilience/experiments/model/limits.ts';
import { endsWithResponse, jobsMs } from '../../resilience/experiments/waiting/patience.ts';
import { hasJobs } from '../../resilience/experiments/noise/steps.ts';
import type { AddressedRequest } from '../../workload/addressed-request.ts';
import { IDLE_MS, QUIET_MS, restore, untilQuiet } from '../lab/bench.ts';
import {
  clientOf,
  limitsIn,
  mayUseUp,
  saveReady,
  stepJobsMs,
  sharingClientsOf,
  stocksOf,
  suppliersOf,
  twoClients,
  type Client,
  type Start,
} from './clients.ts';
import { atLastItem, findLimits } from './lowered-limits.ts';
import { otherIdentitiesOf } from './near-duplicates.ts';
import type { Context, Tester } from '../lab/tester.ts';
import type { Pair } from './variants.ts';

/**
 * `start` is where exactly one more fits; null if that adds nothing to the plain `twice`. `repeats` are the changes of the client's
 * first two writes; null unless it has taken effect more than once. `pair` takes the place of two such clients.
 */
export type Search = { client: Client; start: Start | null; repeats: RowChange[][] | null; pair?: Pair };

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
      client.ready = { request, state: await saveReady(context, write, [client], writes.stateOf(write)) };
    if (!request || states.length === left || !(await writes.send(write, { request })).response.isAcknowledged) break;
    await untilQuiet(bench, 0, endsWithResponse(normal) ? IDLE_MS : QUIET_MS);
    const changes = await stores.changes();
    if (!hasJobs(normal) && changedPlaces(changes) === 0) break;
    if (repeats.length < 2) repeats.push(changes);
    states.push(state);
  }
  await untilQuiet(bench, 0);
  // A job in memory or in a broker outlasts a restore, and would become part of the next experiment.
  const pendingMs = Math.max(jobsMs(normal), stepJobsMs(context, [client]));
  for (let waits = 0; waits <= states.length && bench.gates.quietMs < pendingMs; waits += 1)
    await untilQuiet(bench, pendingMs);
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

export async function lastItemsOf(
  context: Context,
  write: number,
  cart: Client | null,
  newUsers: Client[],
): Promise<Search[]> {
  if (!mayUseUp(context, write)) return [];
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

/** What the write changes when `first` and then `rival` send it. Either may be able to do so only once. */
export async function repeatsInTurn(
  context: Context,
  write: number,
  first: Client,
  rival: Client,
): Promise<Search['repeats']> {
  const turns = [first, rival];
  const prepare = async (): Promise<AddressedRequest | undefined> => turns.shift()?.prepare();
  const { repeats } = await lastItemOf(context, write, { copy: undefined, prepare }, 1);
  await untilQuiet(context.bench, stepJobsMs(context, [first, rival]));
  return repeats;
}

/** The pairs that compete for the last item under a lowered limit. Two carts do not wait for each other, so they come first. */
export async function* underLoweredLimits(
  context: Context,
  tester: Tester,
  write: number,
  searches: Search[],
): AsyncGenerator<Pair | null> {
  const tried = new Set<string>();
  for (const { client, repeats, pair: known } of searches.toReversed()) {
    const limits = (repeats ? await findLimits(context, write, repeats) : []).filter(
      (limit) => !tried.has(JSON.stringify(limit)),
    );
    const start = { client, state: context.bench.writes.stateOf(write), isLast: false };
    const pair = limits.length > 0 && (known ?? (await twoClients(context, write, start, 'last-item')));
    if (!pair) continue;
    for (const limit of limits) {
      tried.add(JSON.stringify(limit));
      yield* atLastItem(context, tester, pair, limit);
    }
  }
}
