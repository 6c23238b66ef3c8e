/** The clients that can send a write beside the smoke test's own: with other records, as another user, or in another session. */
import type { Noted } from '../../workload/learned-requests.ts';
import type { Step } from '../../workload/write-steps.ts';
import { placeOf } from '../../resilience/experiments/model/places.ts';
import type { NormalOutcome } from '../../resilience/experiments/noise/normal-outcome.ts';
import { ITEMS_MAX, limitsOf } from '../../resilience/experiments/model/limits.ts';
import { jobsMs } from '../../resilience/experiments/waiting/patience.ts';
import type { Setup } from '../../resilience/recording/experiment-events.ts';
import type { AddressedRequest } from '../../workload/addressed-request.ts';
import { restore, untilQuiet } from '../lab/bench.ts';
import { ownCartsOf, siblingsOf, type FreshCopy } from '../journey/fresh-copies.ts';
import { inNewSession, otherUsersOf, type OtherUser } from '../journey/other-users.ts';
import type { Context } from '../lab/tester.ts';
import { inState, type Pair } from './variants.ts';
import { derive } from '../lab/derived-writes.ts';

/** A request, and the state after the steps that lead up to it. */
type Ready = { request: AddressedRequest; state: number };
/** How another client sends the write. Without `copy`, it sends the same request. `ready` was prepared from the write's own state. */
export type Client = { copy: FreshCopy | undefined; prepare(): Promise<AddressedRequest | undefined>; ready?: Ready };
/** Where two clients begin. `isLast`: an earlier step refuses the next one. `first` and `rival` each take the place of one client. */
export type Start = {
  client: Client;
  state: number;
  isLast: boolean;
  first?: AddressedRequest | FreshCopy | undefined;
  rival?: Client;
};

const CART_STEPS_MAX = 4;

const rowsOf = (normal: NormalOutcome): NormalOutcome['effect'] =>
  normal.effect.filter((row) => !normal.isInQueue(row));

/** The numbers that the write lowers, each with how many more times it can do so before the number is negative. */
export function stocksOf(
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

/** As in `attendees.3`. */
const LIST_ITEM = /\.\d+(?:\.|$)/;

export const mayUseUp = (context: Context, write: number): boolean =>
  stocksOf(context, write, Infinity).length > 0 ||
  rowsOf(context.experiments.normalOf(write)).some(
    ({ op, cells }) =>
      op === 'insert' ||
      Object.entries(cells).some(([name, { by = 0, wasNull }]) => by > 0 || (wasNull && LIST_ITEM.test(name))),
  );

/** A template has placeholders for the ids of other records, which are no limits. */
export function limitsIn({ bench: { writes } }: Context, write: number, step: Noted): number[] {
  const { captured } = writes.learned.find(({ template }) => template?.noted === step)?.template ?? step;
  return limitsOf(captured.body, writes.learned[write]?.template?.captured.body ?? '');
}

/** The steps that have created the records to which the write refers. */
export const suppliersOf = ({ bench }: Context, write: number): Noted[] =>
  bench.writes.learned[write]?.template?.carried.map(({ source }) => source) ?? [];

const addsTo = ({ bench }: Context, write: number, step: Noted, places: { place: string }[]): boolean =>
  places.some(({ place }) => bench.writes.learned[write]?.template?.history.get(step)?.appended.includes(place));

/** Keeps to the first of `copies` that the application accepts. Without any, it sends the same request. */
export function clientOf({ bench: { writes } }: Context, write: number, ...copies: FreshCopy[]): Client {
  let untried = copies;
  async function prepare(): Promise<AddressedRequest | undefined> {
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
export function sharingClientsOf(context: Context, write: number): Client[] {
  const { writes } = context.bench;
  const [freshCopy, learned] = [writes.freshCopyOf(write), writes.learned[write]];
  if (freshCopy || !learned) return freshCopy?.steps.length === 0 ? [clientOf(context, write, freshCopy)] : [];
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
export function cartClientOf(context: Context, write: number): Client | null {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  const isShared = ({ noted }: Step): boolean => addsTo(context, write, noted, stocksOf(context, write));
  const carts = template ? ownCartsOf(template.history, template, isShared) : [];
  const freshCopy = writes.freshCopyOf(write);
  // A fresh copy starts before its steps, where the name is still free. The fewer they are, the more two clients share.
  const isShorter = freshCopy?.steps.length && freshCopy.steps.length < (carts[0]?.steps.length ?? 0);
  const copies = freshCopy ? [(!isShorter && carts[0]) || freshCopy] : carts;
  return copies[0]?.steps.length ? clientOf(context, write, ...copies) : null;
}

/** The clients that differ from the smoke test's in one record, other than `cart`. */
export function siblingClientsOf(context: Context, write: number, cart: Client | null): Client[] {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  const [only, more] = (cart?.copy?.steps ?? []).filter(({ kind }) => kind === 'write');
  return (template && !writes.freshCopyOf(write) ? siblingsOf(template.history, template) : [])
    .filter(([copy]) => copy && (more !== undefined || copy.steps[0] !== only))
    .map((copies) => clientOf(context, write, ...copies));
}

/** The writes just before it that change nothing lasting but `places`. They may fill a cart that no id names. */
function stepsInto(
  { bench: { writes }, experiments }: Context,
  write: number,
  places: readonly string[] = [],
): Noted[] {
  const { template } = writes.learned[write] ?? {};
  const steps = [...(template?.history ?? [])].filter(
    ([{ kind, captured }]) => kind === 'write' && !writes.queries.has(captured),
  );
  const earlier = steps.slice(
    0,
    Math.max(
      0,
      steps.findIndex(([noted]) => noted === template?.noted),
    ),
  );
  const allowed = [...places, ...(experiments.setting.shortLived ?? [])];
  const start = earlier.findLastIndex(([, { changed = [] }]) => changed.some((place) => !allowed.includes(place)));
  return earlier
    .slice(start + 1)
    .slice(-CART_STEPS_MAX)
    .map(([noted]) => noted);
}

/** A user's own steps are those that fill a cart, and those that add the rows which the write changes, other than a stock. */
export function usersOf(context: Context, write: number, cart: Client | null): OtherUser[][] {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  const changed = rowsOf(context.experiments.normalOf(write)).flatMap((change) =>
    change.op === 'insert' ? [] : { place: placeOf(change) },
  );
  const isOwn = (step: Noted): boolean =>
    [cart?.copy, writes.freshCopyOf(write)].some((copy) => copy?.steps.includes(step)) ||
    (addsTo(context, write, step, changed) && !addsTo(context, write, step, stocksOf(context, write)));
  const stocks = stocksOf(context, write, Infinity).map(({ place }) => place);
  const filling = stepsInto(
    context,
    write,
    changed.flatMap(({ place }) => (stocks.includes(place) ? [] : place)),
  );
  return template
    ? otherUsersOf(template.history, template, isOwn, (step) => isOwn(step) || filling.includes(step))
    : [];
}

/** A cart in the session is the same one for all of its requests, so another cart needs another session. */
export function sessionClientsOf(context: Context, write: number): Client[] {
  const { writes } = context.bench;
  const [{ template } = {}, freshCopy] = [writes.learned[write], writes.freshCopyOf(write)];
  const steps = freshCopy ? (freshCopy.sharesSession ? freshCopy.steps : []) : stepsInto(context, write);
  const copy = template && steps.length > 0 && inNewSession(template.history, template, steps);
  return copy ? [clientOf(context, write, copy)] : [];
}

/** The time in which the jobs end that the steps of these clients start. */
export function stepJobsMs({ bench, experiments }: Context, clients: Client[]): number {
  const steps = new Set(clients.flatMap(({ copy }) => copy?.steps ?? []));
  const sent = bench.writes.learned.flatMap(({ template }, index) =>
    template && steps.has(template.noted) ? index : [],
  );
  return Math.max(0, ...sent.map((sentWrite) => jobsMs(experiments.normalOf(sentWrite))));
}

/** Saves the state once the jobs of the steps have ended. One that is pending in a state would race with every experiment. */
export async function saveReady(context: Context, write: number, clients: Client[], state: number): Promise<number> {
  const { bench, experiments } = context;
  const ownMs = state === bench.writes.stateOf(write) ? 0 : jobsMs(experiments.normalOf(write));
  await untilQuiet(bench, Math.max(ownMs, stepJobsMs(context, clients)));
  return bench.stores.save();
}

/** Two clients that are ready to send the write in `state`. Null if one of them cannot get there. */
export async function twoClients(context: Context, write: number, start: Start, setup: Setup): Promise<Pair | null> {
  const { bench } = context;
  const { client, state, isLast, rival = client } = start;
  const traits = { setup, ...(isLast && { isLast }) };
  const { copy, prepare } = client;
  if (copy && bench.writes.freshCopyOf(write))
    return [
      derive(context, write, start.first ?? copy, state, traits),
      derive(context, write, rival.copy ?? copy, state),
    ];
  const pairOf = (first: AddressedRequest | FreshCopy, second: Ready): Pair => [
    derive(context, write, first, second.state, traits),
    derive(context, write, second.request, second.state),
  ];
  if (start.first && client.ready) return pairOf(start.first, client.ready);
  await restore(bench, state);
  const [first, request] = [start.first ?? (await prepare()), await rival.prepare()];
  const ready = await saveReady(context, write, start.first ? [rival] : [client, rival], state);
  return first && request ? pairOf(first, { request, state: ready }) : null;
}

/** The write from a state that has another record of its kind. Null if no step can make one. */
export async function besideSibling(context: Context, write: number): Promise<number | null> {
  const state = context.bench.writes.stateOf(write);
  for (const client of siblingClientsOf(context, write, null)) {
    await restore(context.bench, state);
    if (await client.prepare())
      return inState(context, write, await saveReady(context, write, [client], state), { setup: 'sibling' });
  }
  return null;
}
