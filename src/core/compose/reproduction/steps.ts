/** Chooses the requests of the smoke test that a script sends before its writes. Pure. */
import { markableOf } from '../workload/body-fields.ts';
import { DISTINCTIVE, templateOf, type Offer, type Template } from '../workload/carried-values.ts';
import { fieldsIn, headerOf, pathOf, type Noted } from '../workload/learned-requests.ts';
import { fromByteString, toByteString } from '../workload/shell-words.ts';
import { cookieIssuers, isLogin } from '../workload/write-steps.ts';
import { MARKER } from './shell.ts';

/** All requests of the smoke test, oldest first, each with the tables that it appended to or changed. */
export type History = ReadonlyMap<Noted, { appended: string[]; changed?: string[] }>;
/** `names` must differ in each run of the steps. The second request of a race gets records of its own from the steps `again`. */
export type Steps = { setup: Noted[]; names: string[]; again?: Noted[] };

/** A longer script is no use in a bug report. */
const STEPS_MAX = 40;
const SUPPLIERS_MAX = 3;
const BODY_BYTES_MAX = 16_384;
/** The fields that a unique constraint may cover. */
const NAME = /name|title|slug|handle|mail|login|sku|code|key|ref/i;

export const asWord = (text: string): RegExp =>
  new RegExp(
    `(?<![\\w.@-])${text.replaceAll(/[^\w]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`)}(?![\\w@-])`,
    'g',
  );

export const isPlainText = ({ captured: { body } }: Noted): boolean =>
  body.length <= BODY_BYTES_MAX && !body.includes(MARKER) && toByteString(fromByteString(body)) === body;

const sends = ({ captured }: Noted, text: string): boolean => asWord(text).test(`${captured.target} ${captured.body}`);

const knownNames = new WeakMap<Noted, string[]>();

/** The names that the smoke test has made up for the records of this step. */
export const namesOf = (history: History, step: Noted): string[] =>
  knownNames.get(step) ?? knownNames.set(step, findNames(history, step)).get(step) ?? [];

function findNames(history: History, step: Noted): string[] {
  if (step.kind !== 'write' || !history.get(step)?.appended.length) return [];
  const all = [...history.keys()];
  const isKnown = (name: string): boolean =>
    all
      .slice(0, all.indexOf(step))
      .some((one) => sends(one, name) || asWord(name).test(one.captured.response.body ?? ''));
  return markableOf(fieldsIn(step.captured)).flatMap(({ name, value }) =>
    NAME.test(name) && value.length > 1 && !isKnown(value) ? value : [],
  );
}

const idsCreatedBy = (steps: readonly Noted[]): string[] =>
  steps
    .slice(-STEPS_MAX)
    .flatMap(({ kind, records }) => (kind === 'write' && records?.created.map(({ id }) => id)) || []);

/** Whether the read's path names a record of these steps. A query may be ignored or inexact, and then lists the user's records too. */
export const addressesOwnRecord = ({ captured }: Noted, earlier: readonly Noted[]): boolean =>
  idsCreatedBy(earlier).some((id) => DISTINCTIVE.test(id) && pathOf(captured).split('/').includes(id));

/** Only a field in JSON has a record around it, by which a script can tell whose id it is. */
const isInRecord = ([part, ...keys]: readonly string[]): boolean => part === 'body' && keys.length > 0;

/** A read may supply the id of a row that an earlier step has created, if it asks for a record of those steps or searches for its name. */
export function scriptTemplateOf(history: History, step: Noted, earlier: readonly Noted[]): Template {
  const ids = new Set(idsCreatedBy(earlier));
  const names = (): string[] => earlier.slice(-STEPS_MAX).flatMap((one) => namesOf(history, one));
  const isOwn = ({ source, value, path }: Offer): boolean =>
    ids.has(value) &&
    sends(step, value) &&
    (addressesOwnRecord(source, earlier) || (isInRecord(path) && names().some((name) => sends(source, name))));
  return templateOf(step, earlier, () => true, isOwn);
}

/** The earlier steps whose ids, tokens or names it sends. */
const suppliersOf = (history: History, step: Noted, earlier: readonly Noted[]): Noted[] => [
  ...scriptTemplateOf(history, step, earlier).carried.map(({ source }) => source),
  ...earlier.slice(-STEPS_MAX).filter((one) => namesOf(history, one).some((name) => sends(step, name))),
];

/** For each record of the write, the latest first: the steps that give a second client another one, and all that builds on it. */
export function withOtherRecords(history: History, steps: Steps, write: Noted): Steps[] {
  const { setup } = steps;
  const own = suppliersOf(history, write, setup);
  const records = setup.filter((step) => own.includes(step) && history.get(step)?.appended.length && !isLogin(step));
  return records
    .toReversed()
    .slice(0, SUPPLIERS_MAX)
    .map((record) => {
      const again = [record];
      for (const [index, step] of setup.entries())
        if (suppliersOf(history, step, setup.slice(0, index)).some((one) => again.includes(one))) again.push(step);
      return { ...steps, again };
    });
}

/**
 * The steps to try, the fewest first: those that supply the writes' values, then also those that change the same tables, and then all
 * writes. Each comes before `start`, from whose state the experiment began.
 */
export function* stepsFor(history: History, start: Noted, writes: readonly Noted[]): Generator<Steps> {
  const all = [...history.keys()];
  const before = all.slice(0, all.indexOf(start)).filter((one) => one.captured.status < 400 && isPlainText(one));
  const needed = new Set<Noted>();
  const add = (step: Noted): void => {
    if (needed.has(step) || needed.size > STEPS_MAX) return;
    needed.add(step);
    const earlier = before.includes(step) ? before.slice(0, before.indexOf(step)) : before;
    const hasCookies = headerOf(step.captured, 'cookie') !== '';
    [
      ...suppliersOf(history, step, earlier),
      ...cookieIssuers(step, earlier),
      ...earlier.filter((one) => hasCookies && isLogin(one)),
    ].forEach(add);
  };
  const tables = writes.flatMap((one) => history.get(one)?.changed ?? []);
  const earlierWrites = before.filter(({ kind }) => kind === 'write');
  const related = earlierWrites.filter((one) => history.get(one)?.changed?.some((table) => tables.includes(table)));
  for (const seeds of [writes, related, earlierWrites]) {
    const { size } = needed;
    seeds.forEach(add);
    if (needed.size > STEPS_MAX) return;
    if (needed.size === size) continue;
    const [setup, names] = [
      before.filter((one) => needed.has(one)),
      [...needed].flatMap((one) => namesOf(history, one)),
    ];
    if (names.length > 0) yield { setup, names };
    yield { setup, names: [] };
  }
}
