/** Derives the cases that a smoke test does not contain: two writes on one record, other texts, two carts, and the last item. */
import { fillTemplate } from '#core/compose/workload/carried-values.ts';
import type { Noted } from '#core/compose/workload/learned-requests.ts';
import { placeOf } from '#core/compose/resilience/experiments/encode.ts';
import { jobsMs } from '#core/compose/resilience/experiments/patience.ts';
import { message } from '#core/compose/resilience/message.ts';
import type { ProjectRequest } from '../resilience/project-request.ts';
import { freshCopyOf, ownCartOf, textsOf, type FreshCopy } from './fresh-copies.ts';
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

type Client = { copy: FreshCopy | undefined; prepare(): Promise<ProjectRequest | undefined> };

/** Sends the write as another client would, with a cart of its own if it needs one. */
function clientOf(context: Context, write: number): Client {
  const { writes } = context.bench;
  const { template, original } = writes.learned[write] ?? {};
  const createsStock = (step: Noted): boolean =>
    stocksOf(context, write).some(({ place }) => template?.history.get(step)?.appended.includes(place));
  const cart = template && ownCartOf(template.history, template, createsStock);
  const copy = cart?.steps.length ? cart : writes.freshCopyOf(write);
  return { copy, prepare: async () => (copy ? await writes.prepare(copy) : original)?.request };
}

/** Two clients that are ready to send the write in `state`. Null if one of them cannot get there. */
async function twoClients(context: Context, write: number, state: number, isLast = false): Promise<Pair | null> {
  const { bench, experiments } = context;
  const { copy, prepare } = clientOf(context, write);
  if (copy && bench.writes.freshCopyOf(write))
    return [derive(context, write, copy, state, isLast), derive(context, write, copy, state)];
  await untilQuiet(bench, jobsMs(experiments.normalOf(write)));
  await bench.stores.restore(state);
  const [first, second] = [await prepare(), await prepare()];
  if (!first || !second) {
    const note = message('resilience.write.one-client', { request: bench.writes.learned[write]?.label ?? '' });
    context.record({ type: 'note', atMs: Date.now(), note });
    return null;
  }
  await untilQuiet(bench, 0);
  const ready = await bench.stores.save();
  return [derive(context, write, first, ready, isLast), derive(context, write, second, ready)];
}

const addsRows = ({ experiments }: Context, write: number): boolean =>
  experiments.normalOf(write).effect.some(({ op }) => op === 'insert');

/** Two equal checkouts lock the same cart, and so hide that two different ones take the same invoice number. */
export async function withOwnCarts(context: Context, write: number): Promise<Pair | null> {
  if (!addsRows(context, write) || !clientOf(context, write).copy?.steps.length) return null;
  return twoClients(context, write, context.bench.writes.stateOf(write));
}

/**
 * Repeats a write until it is refused, or has used up a number that it lowers. Returns two copies that start where exactly
 * one more fits. Null if that adds nothing to the plain `twice`.
 */
export async function atLastItem(context: Context, write: number): Promise<Pair | null> {
  const { bench } = context;
  const { stores, writes } = bench;
  const { copy, prepare } = clientOf(context, write);
  const left = Math.min(...stocksOf(context, write).map(({ count }) => count));
  const raisesNumber = context.experiments
    .normalOf(write)
    .effect.some(({ cells }) => Object.values(cells).some(({ by = 0 }) => by > 0));
  if (left === Infinity && !raisesNumber && !addsRows(context, write)) return null;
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
  const lastFitting = states.at(-1);
  return lastFitting === undefined || (states.length === 1 && !copy)
    ? null
    : twoClients(context, write, lastFitting, isLast);
}
