/**
 * Fresh copies of a write, for state that no restore puts back: a name that is also a folder, or a cart in a session that
 * lives in memory. Such a copy has other texts, or repeats the steps that led up to the write.
 */
import { hashText } from '#algorithms/text-hash.ts';
import { placeOf, placeUsedBy } from '../../resilience/experiments/model/places.ts';
import { isInsert } from '../../resilience/experiments/model/calls.ts';
import type { Experiment, ExperimentCall } from '../../resilience/recording/experiment-events.ts';
import type { HttpResponse } from '../../resilience/recording/response-classifier.ts';
import { isFreeText, markableOf, type BodyField } from '../../workload/body-fields.ts';
import { templateOf } from '../../workload/carried-values.ts';
import { ownIdsOf, renamedIdsOf, renameIn, withOtherIdentity } from '../../workload/delivery-identity.ts';
import { fieldsIn, isAuthenticated, type Captured, type Noted } from '../../workload/learned-requests.ts';
import {
  ChainCopy,
  chainOf,
  chainsOf,
  markStep,
  plainStep,
  sinceSessionBegan,
  type Step,
} from '../../workload/write-steps.ts';
import { AddressedRequest } from '../../workload/addressed-request.ts';

/** Null unless the response is a success like `original`. */
export type Fetch = (request: AddressedRequest, original: HttpResponse) => Promise<HttpResponse | null>;
/** Gives a request new cookies and tokens, wherever it has those of the smoke test. */
export type Renew = (request: AddressedRequest) => AddressedRequest;
export type Prepared = {
  request: AddressedRequest;
  /** Another write, with the ids and cookies that this copy's steps have received. */
  adapt?(step: Step): AddressedRequest;
  renew?: Renew;
};
export type FreshCopy = {
  /** The state before its first step. */
  state: number;
  /** Empty if only its texts are fresh. */
  steps: Noted[];
  /** Whether its steps write in the session of the smoke test, instead of beginning one of their own. */
  sharesSession?: boolean;
  /** Sends the steps. Null if one of them fails. */
  prepare(mark: string, fetch: Fetch): Promise<Prepared | null>;
};
/** All requests of the smoke test, oldest first, each with the state before it and the tables that it appended to or changed. */
export type History = ReadonlyMap<Noted, { state: number; appended: string[]; changed?: string[]; lowered?: string[] }>;

/** A mail address may name a user, and no mail leaves a sandbox. */
const AS_SENT = { keepsRecipients: true };

/** Eight digits that differ from mark to mark. */
export const digitsOf = (mark: string): string => String(1e7 + (hashText(mark, 0) % 9e7));

/**
 * Whether a repeat has created a record where the smoke test only changed one. A session in memory may have lost its cart, and
 * the repeat then runs other code.
 */
export function beginsAnew(
  { changed, appended, ownCalls = [] }: { changed: string[]; appended: string[]; ownCalls?: ExperimentCall[] },
  { calls, changes }: Pick<Experiment, 'calls' | 'changes'>,
): boolean {
  const insertsInto = (made: readonly ExperimentCall[], place: string): boolean =>
    made.some((call) => !call.isJob && isInsert(call) && placeUsedBy(call) === place);
  return changes
    .flatMap((row) => (row.op === 'insert' ? placeOf(row) : []))
    .filter((place) => changed.includes(place) && !appended.includes(place))
    .some((place) => insertsInto(calls, place) && !insertsInto(ownCalls, place));
}

/** Placeholders stand for the ids that name a record, so those stay. */
export const textsOf = ({ noted, captured }: Step): BodyField[] =>
  noted.kind === 'write' ? markableOf(fieldsIn(captured)).filter(({ value }) => value !== '') : [];

/** In a write that adds no row, an id more likely names a record of the seed data. */
function renamedIn(history: History, steps: readonly Step[], mark: string): Map<string, string> {
  const [exchanges, digits] = [[...history.keys()].map(({ captured }) => captured), digitsOf(mark)];
  const adding = steps.filter(({ noted }) => history.get(noted)?.appended.length);
  return new Map(adding.flatMap(({ noted }) => renamedIdsOf(noted.captured, exchanges, digits)));
}

/** Gives a variant of `write` an identity of its own. */
export function asOtherRequest(history: History, write: Step, variant: Captured): Captured {
  const renamed = renamedIn(history, [write], `${variant.startUs} ${variant.body}`);
  const headers = variant.headers.map(([name, value]): [string, string] => [name, renameIn(value, renamed)]);
  return { ...variant, headers, body: renameIn(variant.body, renamed) };
}

/** `steps` ends with the write. */
export function freshCopyOf(history: History, steps: readonly Step[], fieldsOf: typeof textsOf = () => []): FreshCopy {
  const marked = steps.map((step, index) => markStep(step, fieldsOf(step), steps.length - 1 - index, AS_SENT));
  const [earlier, write] = [marked.slice(0, -1), marked.at(-1)];
  return {
    state: history.get(steps[0]?.noted as Noted)?.state ?? 0,
    steps: earlier.map(({ noted }) => noted),
    sharesSession:
      earlier.some(({ noted }) => noted.kind === 'write') &&
      steps.every(({ noted }) => isAuthenticated(noted.captured)),
    async prepare(mark, fetch) {
      const copy = new ChainCopy(marked, mark, renamedIn(history, steps, mark));
      const requestOf = (step: (typeof marked)[number]): AddressedRequest =>
        new AddressedRequest(copy.request(step), { service: step.captured.node, port: step.captured.port });
      for (const step of earlier) {
        const response = await fetch(requestOf(step), step.noted.captured.response);
        // Another user's write may only mention this one, and not be needed.
        if (response === null && step.isForeign) continue;
        if (response === null || !copy.receive(step, response)) return null;
      }
      if (!write) return null;
      return {
        request: requestOf(write),
        adapt: (step) => requestOf(markStep(step, [], 0, AS_SENT)),
        renew: ({ spec, target }) => new AddressedRequest(copy.renew(write, spec), target),
      };
    },
  };
}

/** The cheapest first. A text may also be a state or the name of a thing, so fewer texts are tried after all. */
export function* freshCopiesOf(history: History, write: Step): Generator<FreshCopy> {
  const all = textsOf(write);
  const choices = new Map([all, all.filter(isFreeText), all.slice(0, 1)].map((fields) => [fields.length, fields]));
  choices.delete(0);
  for (const fields of choices.values()) yield freshCopyOf(history, [write], () => fields);
  const labels = [...history.keys()].map(({ label }) => label);
  for (const { steps } of chainsOf([...history.keys()], write.noted, labels)) {
    // What the smoke test has set up before, such as a product or a coupon, is in the state, where two clients can share it.
    const sessionSteps = sinceSessionBegan(steps);
    if (sessionSteps.length < steps.length) yield freshCopyOf(history, sessionSteps);
    yield freshCopyOf(history, steps);
    yield freshCopyOf(history, steps, (step) => textsOf(step).filter(isFreeText));
  }
}

/**
 * In the second copy the first write has other texts, for a record whose name is unique, and in the third also other ids of the
 * client's own. Empty if no step writes.
 */
function underEachName(history: History, steps: readonly Step[]): FreshCopy[] {
  const first = steps.slice(0, -1).find(({ noted }) => noted.kind === 'write');
  if (first === undefined) return [];
  const renamedAs = (template: Step): FreshCopy =>
    freshCopyOf(history, steps.with(steps.indexOf(first), template), (step) =>
      step === template ? textsOf(step) : [],
    );
  const ids = ownIdsOf(
    first.captured,
    [...history.keys()].map(({ captured }) => captured),
  );
  const withOtherIds: FreshCopy['prepare'] = (mark, fetch) =>
    renamedAs({ ...first, captured: withOtherIdentity(first.captured, ids, digitsOf(`${mark} renamed`)) }).prepare(
      mark,
      fetch,
    );
  const renamed = renamedAs(first);
  return [
    freshCopyOf(history, steps),
    ...(textsOf(first).length > 0 ? [renamed] : []),
    ...(ids.length > 0 ? [{ ...renamed, prepare: withOtherIds }] : []),
  ];
}

/**
 * For each record that the write names, the copies that name a new one of its kind and keep the others: another member for
 * the same post. A record in the path stays if another named one belongs to it.
 */
export function siblingsOf(history: History, write: Step): FreshCopy[][] {
  const sources = [...new Set(write.carried.map(({ source }) => source))];
  const isOwner = (source: Noted): boolean =>
    write.carried.some((carried) => carried.source === source && write.captured.target.includes(carried.placeholder)) &&
    sources.some((candidate) => candidate !== source && templateOf(candidate, [source], () => true).carried.length > 0);
  return sources
    .filter((source) => !isOwner(source))
    .map((source) => underEachName(history, [plainStep(source), write]));
}

/**
 * The steps that give another client a cart of its own: those from the latest unshared write that supplied an id. `isShared`
 * names the steps whose result both clients must use, such as the one that creates the product.
 */
export function ownCartsOf(history: History, write: Step, isShared: (step: Step) => boolean): FreshCopy[] {
  const steps = chainOf([...history.keys()], write.noted, 'values', () => true);
  const suppliers = steps.filter(({ noted }) => write.carried.some(({ source }) => source === noted));
  const start = steps.indexOf((suppliers.findLast((step) => !isShared(step)) ?? suppliers.at(-1)) as Step);
  const userSteps = steps.slice(Math.max(0, start)).filter((step) => step.noted === write.noted || !isShared(step));
  return underEachName(history, userSteps);
}
