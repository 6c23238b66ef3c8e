/** A key or a constraint that stops an equal request also hides the write's other races. These requests differ just enough to pass it. */
import { differencesOf } from '../../resilience/experiments/model/differences.ts';
import type { NormalOutcome } from '../../resilience/experiments/noise/normal-outcome.ts';
import type { Experiment } from '../../resilience/recording/experiment-events.ts';
import { listItemsOf } from '../../workload/body-fields.ts';
import { identityFieldsOf, withOtherIdentity } from '../../workload/delivery-identity.ts';
import { otherNumbers } from '../../workload/other-numbers.ts';
import { freshCopyOf, digitsOf, textsOf, type FreshCopy } from '../journey/fresh-copies.ts';
import { requestOf } from '../journey/learned-writes.ts';
import type { Context } from '../lab/tester.ts';
import { derive } from '../lab/derived-writes.ts';

/** How many numbers, and how many texts, are changed one at a time. */
const VARIANTS_MAX = 3;

/** Only two deposits with different idempotency keys can lose an update. */
export function otherIdentitiesOf({ bench: { writes } }: Context, write: number): FreshCopy[] {
  const { template } = writes.learned[write] ?? {};
  if (!template || writes.freshCopyOf(write)) return [];
  const { captured } = template.noted;
  const exchanges = [...template.history.keys()].map((noted) => noted.captured);
  return identityFieldsOf(captured, exchanges).map((fields) => ({
    state: writes.stateOf(write),
    steps: [],
    prepare: async (mark) => ({ request: requestOf(withOtherIdentity(captured, fields, digitsOf(mark))) }),
  }));
}

const onlyUpdates = ({ effect }: NormalOutcome): boolean => effect.every(({ op }) => op === 'update');

/** Whether the second of two equal requests `inTurn` has left out a row that the first has added, or was refused a row that the first has claimed. */
export function stopsDuplicate({ experiments }: Context, inTurn: Experiment): boolean {
  const normal = experiments.normalOf(inTurn.write);
  if (inTurn.responses[1]?.isAcknowledged === false && onlyUpdates(normal)) return true;
  const more = differencesOf(normal.effect, normal.compared(inTurn.changes)).filter(({ type }) => type === 'extra');
  return normal.effect.some(
    ({ op, store, table }) =>
      op === 'insert' &&
      !normal.setting.keyStores.includes(store) &&
      !more.some((difference) => difference.table === table),
  );
}

/**
 * The write with one other text or number at a time, as a sign-up with another address and the same name. Perhaps only the
 * smoke test can sign a request, so its next one of that kind comes first.
 */
export async function* nearDuplicatesOf(context: Context, write: number): AsyncGenerator<number> {
  const { writes } = context.bench;
  const { template, hasIdentity } = writes.learned[write] ?? {};
  if (!template || writes.freshCopyOf(write)) return;
  const { history, noted } = template;
  const next = [...history.keys()].find(
    ({ label, captured }) =>
      label === noted.label && captured.startUs > noted.captured.startUs && captured.body !== noted.captured.body,
  );
  const [state, traits] = [writes.stateOf(write), { setup: 'texts' as const }];
  if (next) yield derive(context, write, requestOf(next.captured), state, traits);
  // The same identity with other content is no request that a client sends.
  if (hasIdentity) return;
  for (const captured of otherNumbers(noted.captured).slice(0, VARIANTS_MAX))
    yield derive(context, write, requestOf(captured), state, traits);
  const texts = textsOf(template);
  // A write that adds a row has already been raced with all of its texts changed.
  const isNew = texts.length > 1 || onlyUpdates(context.experiments.normalOf(write));
  // Two requests that each replace a list may leave the items of both.
  for (const text of [
    ...(isNew ? texts.slice(0, VARIANTS_MAX) : []),
    ...listItemsOf(template.captured.body).slice(0, 1),
  ]) {
    const prepared = await writes.prepare(freshCopyOf(history, [template], () => [text]));
    if (prepared) yield derive(context, write, prepared.request, state, traits);
  }
}
