/** Derives the cases that a smoke test does not contain: two writes on one record, other texts, two carts, and the last item. */
import { fillTemplate } from '#core/compose/workload/carried-values.ts';
import type { Noted } from '#core/compose/workload/learned-requests.ts';
import { placeOf } from '#core/compose/resilience/experiments/encode.ts';
import { jobsMs } from '#core/compose/resilience/experiments/patience.ts';
import { message } from '#core/compose/resilience/message.ts';
import type { ProjectRequest } from '../resilience/project-request.ts';
import { freshCopyOf, ownCartsOf, textsOf, type FreshCopy } from './fresh-copies.ts';
import { untilQuiet } from './lab.ts';
import { requestOf } from './learned-writes.ts';
import type { Context } from './tester.ts';

/** A larger stock is not used up. */
const ITEMS_MAX = 100;
/** A limit that shows in no number, such as on the keys of an account, is searched for up to here. */
const LIMIT_MAX = 5;

type Pair = [number, number];

function derive(
  { bench, record }: Context,
  parent: number,
  sent: ProjectRequest | FreshCopy,
  state: number,
  isLast = false,
): number {
  const write = bench.writes.derive(parent, sent, state);
  record({ type: 'write-derived', atMs: Date.now(), write, of: parent, ...(isLast && { isLast }) });
  return write;
}

/**
 * A smoke test pays one order and cancels another. Returns `other` with the ids that `write` has from the same kind of
 * step, so that both concern one order; null if they share no such step, or already do.
 */
export function onSameRecord(context: Context, write: number, other: number): number | null {
  const { writes } = context.bench;
  const [own, template] = [write, other].map((one) => writes.learned[one]?.template);
  const counterpartOf = (source: Noted): Noted =>
    own?.carried.find((one) => one.source.label === source.label)?.source ?? source;
  if (writes.freshCopyOf(write) || !template?.carried.some(({ source }) => counterpartOf(source) !== source))
    return null;
  const captured = fillTemplate(template, (source) => counterpartOf(source).captured.response);
  return captured && derive(context, other, requestOf(captured), writes.stateOf(write));
}

/**
 * Equal requests cannot overwrite each other's text, as two keys of one JSON column do. Returns the write with other texts;
 * null unless it changes a text of an existing row.
 */
export async function withOtherTexts(context: Context, write: number): Promise<number | null> {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  const updates = context.experiments.normalOf(write).effect.filter(({ op }) => op === 'update');
  const rewritesText = updates.some(({ cells }) =>
    Object.values(cells).some(({ by, isLabel }) => by === undefined && !isLabel),
  );
  if (!template || !rewritesText || textsOf(template).length === 0 || writes.freshCopyOf(write)) return null;
  const prepared = await writes.prepare(freshCopyOf(template.history, [template], textsOf));
  return prepared && derive(context, write, prepared.request, writes.stateOf(write));
}

/** The numbers that the write lowers, each with how many more times it can do so before the number is negative. */
function stocksOf({ experiments, bench }: Context, write: number): { place: string; count: number }[] {
  return experiments
    .normalOf(write)
    .effect.flatMap((change) => Object.values(change.cells).map((cell) => ({ ...cell, place: placeOf(change) })))
    .flatMap(({ from, by = 0, place }) =>
      from !== undefined && by < 0 ? { place, count: Math.floor(Number(bench.values.textOf(from)) / -by) } : [],
    )
    .filter(({ count }) => count >= 1 && count <= ITEMS_MAX);
}

/** How another client sends the write. Without `copy`, it sends the same request. */
type Client = { copy: FreshCopy | undefined; prepare(): Promise<ProjectRequest | undefined> };

/** Gives the client a cart of its own if it needs one: the first kind that the application accepts. */
async function clientOf(context: Context, write: number): Promise<Client> {
  const { bench } = context;
  const { writes } = bench;
  const { template, original } = writes.learned[write] ?? {};
  const createsStock = (step: Noted): boolean =>
    stocksOf(context, write).some(({ place }) => template?.history.get(step)?.appended.includes(place));
  const [cart, renamed] = template ? ownCartsOf(template.history, template, createsStock) : [];
  let copy = cart ?? writes.freshCopyOf(write);
  // A fresh copy starts before its steps, where the name is still free, and its steps may leave something in memory.
  if (cart && renamed && !writes.freshCopyOf(write)) {
    await untilQuiet(bench, 0);
    await bench.stores.restore(writes.stateOf(write));
    if ((await writes.prepare(cart)) === null) copy = renamed;
  }
  return { copy, prepare: async () => (copy ? await writes.prepare(copy) : original)?.request };
}

/** Two clients that are ready to send the write in `state`. Null if one of them cannot get there. */
async function twoClients(
  context: Context,
  write: number,
  { copy, prepare }: Client,
  { state, isLast }: Start,
): Promise<Pair | null> {
  const { bench } = context;
  if (copy && bench.writes.freshCopyOf(write))
    return [derive(context, write, copy, state, isLast), derive(context, write, copy, state)];
  await untilQuiet(bench, 0);
  await bench.stores.restore(state);
  const [first, second] = [await prepare(), await prepare()];
  if (!first || !second) return null;
  await untilQuiet(bench, 0);
  const ready = await bench.stores.save();
  return [derive(context, write, first, ready, isLast), derive(context, write, second, ready)];
}

/** `isLast`: an earlier step refuses the next client. */
type Start = { state: number; isLast: boolean };

/**
 * Repeats a write until it is refused, or has used up a number that it lowers. Returns the state in which exactly one more
 * fits. Null if that adds nothing to the plain `twice`.
 */
async function lastItemOf(context: Context, write: number, { copy, prepare }: Client): Promise<Start | null> {
  const { bench } = context;
  const { stores, writes } = bench;
  const left = Math.min(...stocksOf(context, write).map(({ count }) => count));
  await untilQuiet(bench, 0);
  await stores.restore(writes.stateOf(write));
  const states: number[] = [];
  let isLast = false;
  while (states.length <= left) {
    if (left === Infinity && states.length > LIMIT_MAX) return null;
    const [state, request] = [await stores.save(), await prepare()];
    isLast = !request;
    if (!request || states.length === left || !(await writes.send(write, request)).response.isAcknowledged) break;
    states.push(state);
    await untilQuiet(bench, 0);
  }
  const state = states.at(-1);
  return state === undefined || (states.length === 1 && !copy) ? null : { state, isLast };
}

/** The races of two clients: for the last item, and with a cart each. Each pair is to be run before the next is prepared. */
export async function* clientPairsOf(context: Context, write: number): AsyncGenerator<Pair> {
  const { bench, experiments, record } = context;
  const normal = experiments.normalOf(write);
  const effect = normal.effect.filter(({ store }) => !normal.isQueue(store));
  const addsRows = effect.some(({ op }) => op === 'insert');
  const raisesNumber = effect.some(({ cells }) => Object.values(cells).some(({ by = 0 }) => by > 0));
  if (!addsRows && !raisesNumber && stocksOf(context, write).length === 0) return;
  const client = await clientOf(context, write);
  const last = await lastItemOf(context, write, client);
  // A job that a service holds in memory outlasts a restore, and would become part of the next experiment.
  await untilQuiet(bench, jobsMs(normal));
  // Two equal checkouts lock the same cart, and so hide that two different ones take the same invoice number.
  const usual = addsRows && client.copy?.steps.length ? { state: bench.writes.stateOf(write), isLast: false } : null;
  let isRefused = false;
  for (const start of [last, usual].filter((one) => one !== null)) {
    const pair = await twoClients(context, write, client, start);
    if (pair === null) isRefused = true;
    else yield pair;
  }
  const note = message('resilience.write.one-client', { request: bench.writes.learned[write]?.label ?? '' });
  if (isRefused) record({ type: 'note', atMs: Date.now(), note });
}
