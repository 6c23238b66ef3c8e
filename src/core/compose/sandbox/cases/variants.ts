/** Derives the cases that a smoke test does not contain: two writes on one record, one on two records, swapped records, other texts, numbers or fields, and an edit during a job. */
import { lettersOf } from '../../resilience/experiments/model/places.ts';
import { fillTemplate } from '../../workload/carried-values.ts';
import type { Captured, Noted } from '../../workload/learned-requests.ts';
import { otherChoices } from '../../workload/other-choices.ts';
import { otherFields, otherKey } from '../../workload/other-fields.ts';
import { otherNumbers } from '../../workload/other-numbers.ts';
import { swappedRecords } from '../../workload/swapped-records.ts';
import { asOtherRequest, freshCopyOf, textsOf, type History } from '../journey/fresh-copies.ts';
import { requestOf } from '../journey/learned-writes.ts';
import { swappedUsers } from '../journey/swapped-users.ts';
import type { Context } from '../lab/tester.ts';
import type { FollowUp } from '../journey/writes.ts';
import { derive, type Traits } from '../lab/derived-writes.ts';

export type Pair = [number, number];

const NUMBERS_MAX = 3;
const FIELDS_MAX = 4;
const CHOICES_MAX = 4;

function stepsBefore({ history, noted }: { history: History; noted: Noted }): Noted[] {
  const steps = [...history.keys()];
  return steps.slice(0, steps.indexOf(noted));
}

/** Adds another request of the write's kind, to be sent from its state. */
function variantOf(context: Context, write: number, captured: Captured, traits: Traits = {}): number {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  const request = requestOf(template ? asOtherRequest(template.history, template, captured) : captured);
  return derive(context, write, request, writes.stateOf(write), traits);
}

/** Adds the same write, to be sent from another state. */
export function inState(
  { bench, experiments, record }: Context,
  variant: number,
  state: number,
  traits: Traits = {},
): number {
  const write = bench.writes.move(variant, state);
  record({ type: 'write-derived', write, of: experiments.parentOf(variant), ...traits });
  return write;
}

/**
 * A smoke test pays one order and cancels another. Returns `partner` with the ids that `write` has from the same kind of
 * step, so that both concern one order; null if they share no such step, or already do.
 */
export function onSameRecord(context: Context, write: number, partner: number): number | null {
  const { writes } = context.bench;
  const [firstTemplate, template] = [write, partner].map((index) => writes.learned[index]?.template);
  const counterpartOf = (source: Noted): Noted =>
    firstTemplate?.carried.find((carried) => carried.source.label === source.label)?.source ?? source;
  if (writes.freshCopyOf(write) || !template?.carried.some(({ source }) => counterpartOf(source) !== source))
    return null;
  const captured = fillTemplate(template, (source) => counterpartOf(source).captured.response);
  return captured && derive(context, partner, requestOf(captured), writes.stateOf(write), { setup: 'same-record' });
}

/**
 * A smoke test adds two admins and removes one. Returns the write once for each record that it names, with the latest other
 * one from the same kind of step.
 */
export function onOtherRecords(context: Context, write: number): number[] {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  if (!template || writes.freshCopyOf(write)) return [];
  const earlier = stepsBefore(template);
  const sources = new Set(template.carried.map(({ source }) => source));
  return [...sources].flatMap((source) => {
    const supplier = earlier.findLast((step) => step.label === source.label && !sources.has(step));
    const captured =
      supplier && fillTemplate(template, (noted) => (noted === source ? supplier : noted).captured.response);
    return captured ? variantOf(context, write, captured, { setup: 'records' }) : [];
  });
}

/** A smoke test edits the first line of an order. Returns the writes that may edit another. */
export function* withOtherChoices(context: Context, write: number): Generator<number> {
  const { writes } = context.bench;
  const { template, hasIdentity } = writes.learned[write] ?? {};
  if (!template || hasIdentity || writes.freshCopyOf(write)) return;
  const earlier = stepsBefore(template).map(({ captured }) => captured);
  for (const chosen of otherChoices(template.captured, earlier).slice(0, CHOICES_MAX)) {
    const captured = fillTemplate({ ...template, captured: chosen }, (source) => source.captured.response);
    if (captured) yield variantOf(context, write, captured, { setup: 'choice' });
  }
}

/** Returns `later` for the record that `write` creates in each experiment; null unless the smoke test sends it to such a record. */
export function asFollowUp(context: Context, write: number, later: number): number | null {
  const { writes } = context.bench;
  const [firstTemplate, template] = [write, later].map((index) => writes.learned[index]?.template);
  const isOwn = (source: Noted): boolean => source.label === firstTemplate?.noted.label;
  if (!template?.carried.some(({ source }) => isOwn(source)) || writes.freshCopyOf(write)?.steps.length) return null;
  const requestAfter: FollowUp['requestAfter'] = (response) => {
    const captured = fillTemplate(template, (source) => (isOwn(source) ? response : source.captured.response));
    return captured ? requestOf(captured) : undefined;
  };
  return derive(context, later, { of: write, requestAfter }, writes.stateOf(write));
}

/** Returns a webhook from the states after later writes to its tables. A PUT may overwrite those, even if it is signed. */
export function afterLaterWrites(context: Context, write: number): number[] {
  const { original, laterStates = [] } = context.bench.writes.learned[write] ?? {};
  if (original?.request.spec.method !== 'POST' || context.bench.writes.freshCopyOf(write)) return [];
  return laterStates.map((state) => derive(context, write, original.request, state, { isLate: true }));
}

/** A smoke test moves one folder into another. Returns the write that moves the second into the first. */
export function withRecordsSwapped(context: Context, write: number): number[] {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  if (!template || writes.freshCopyOf(write)) return [];
  return swappedRecords(template.noted.captured, stepsBefore(template)).map((captured) =>
    variantOf(context, write, captured, { setup: 'swapped' }),
  );
}

/** In a smoke test, one admin demotes another. Returns the write in which the second demotes the first. */
export function withUsersSwapped(context: Context, write: number): number[] {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  if (!template || writes.freshCopyOf(write)) return [];
  return swappedUsers(template.history, template).map((captured) =>
    variantOf(context, write, captured, { setup: 'mutual' }),
  );
}

/** Returns the write with other texts; null if it has none. */
export async function withOtherTexts(context: Context, write: number): Promise<number | null> {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  const texts = template ? textsOf(template) : [];
  if (!template || texts.length === 0 || writes.freshCopyOf(write)) return null;
  // An ORM writes only what differs, so a text that a form sends unchanged would rightly keep the other request's value.
  const updates = context.experiments.normalOf(write).effect.filter(({ op }) => op === 'update');
  const columns = updates.flatMap(({ cells }) => Object.keys(cells).map(lettersOf));
  const edited = texts.filter(({ name }) => columns.includes(lettersOf(/(\w*)\]?$/.exec(name)?.[1] ?? '')));
  const prepared = await writes.prepare(
    freshCopyOf(template.history, [template], edited.length > 0 ? () => edited : textsOf),
  );
  return prepared && derive(context, write, prepared.request, writes.stateOf(write), { setup: 'texts' });
}

/** A smoke test changes one setting. Returns the writes that may change another field of that record instead. */
export function* withOtherFields(context: Context, write: number): Generator<number> {
  const { writes } = context.bench;
  const { template } = writes.learned[write] ?? {};
  if (!template || writes.freshCopyOf(write)) return;
  const { method, body } = template.noted.captured;
  // A transfer also updates rows, but is no edit: it would lack its amount.
  const isEdited = (column: string): boolean => method !== 'POST' || lettersOf(body).includes(`"${lettersOf(column)}"`);
  const edits = context.experiments
    .normalOf(write)
    .effect.some(({ op, cells }) => op === 'update' && Object.keys(cells).some(isEdited));
  if (!edits && !rewritesText(context, write)) return;
  const exchanges = [...template.history.keys()].map(({ captured }) => captured);
  for (const captured of otherFields(template.noted.captured, exchanges).slice(0, FIELDS_MAX))
    yield variantOf(context, write, captured, { setup: 'fields' });
}

/** A smoke test sets one label of a record. Returns the write that sets another. */
export function withOtherKey(context: Context, write: number): number[] {
  const { writes, values } = context.bench;
  const { template, hasIdentity } = writes.learned[write] ?? {};
  if (!template || hasIdentity || writes.freshCopyOf(write)) return [];
  const updates = context.experiments.normalOf(write).effect.filter(({ op }) => op === 'update');
  const isStored = (name: string): boolean =>
    updates
      .flatMap(({ cells }) => Object.entries(cells))
      .some(([column, { to }]) => column.endsWith(`.${name}`) || values.hasKey(to, name));
  const captured = otherKey(template.noted.captured, isStored);
  return captured ? [variantOf(context, write, captured, { setup: 'fields' })] : [];
}

/** The writes that may store another value after this one. The last is the same again, which moves a counter. */
export async function* withOtherValues(context: Context, write: number): AsyncGenerator<number> {
  const { writes } = context.bench;
  const reworded = await withOtherTexts(context, write);
  if (reworded !== null) yield reworded;
  const { template } = writes.learned[write] ?? {};
  const renumbered = template && !writes.freshCopyOf(write) ? otherNumbers(template.noted.captured) : [];
  for (const captured of renumbered.slice(0, NUMBERS_MAX)) yield variantOf(context, write, captured);
  yield write;
}

/** Whether it changes a text of an existing row. Equal requests cannot overwrite each other's text, as two keys of one JSON column do. */
export const rewritesText = ({ experiments }: Context, write: number): boolean =>
  experiments
    .normalOf(write)
    .effect.some(
      ({ op, cells }) =>
        op === 'update' && Object.values(cells).some(({ by, isLabel }) => by === undefined && !isLabel),
    );
