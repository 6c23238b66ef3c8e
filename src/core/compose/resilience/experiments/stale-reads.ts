/** What the smoke test's reads show of a write, and whether a simultaneous request leaves an old value in a cache. Pure. */
import type { Cell, Row, RowChange } from '#protocol/store-changes.ts';
import { parseJson } from '../../workload/json-text.ts';
import { message } from '../message.ts';
import type { Change, Experiment } from '../recording/experiment-events.ts';
import type { HttpResponse } from '../recording/response-classifier.ts';
import { differencesOf, type Difference } from './differences.ts';
import { placeOf } from './encode.ts';
import type { Judgement } from './judge.ts';
import type { NormalOutcome } from './normal-outcome.ts';

/** The recording keeps each field that changes. */
const FIELDS_MAX = 1_000;
const DEPTH_MAX = 8;
const [INDEX, STATUS] = ['(read)', '(status)'];

export type Read = { service: string; name: string; response: HttpResponse | null };

function fieldsOf(value: unknown, path: string[]): [string, Cell][] {
  if (typeof value !== 'object' || value === null || path.length >= DEPTH_MAX)
    return [[path.join('.') || 'body', typeof value === 'object' ? JSON.stringify(value) : (value as Cell)]];
  return Object.entries(value).flatMap(([name, one]) => fieldsOf(one, [...path, name]));
}

/** The fields of a page are its texts, numbered. */
function rowOf({ response }: Read, index: number): Row {
  const body = response?.body ?? '';
  const content = parseJson(body) ?? { text: body.split(/<[^<>]*>|\n/).flatMap((text) => text.trim() || []) };
  const fields = Object.fromEntries(fieldsOf(content, []).slice(0, FIELDS_MAX));
  return { ...fields, [INDEX]: index, [STATUS]: String(response?.status) };
}

/** Each response as a row, so that it is recorded and compared as a store's rows are. */
export const shownChanges = (before: readonly Read[], after: readonly Read[]): RowChange[] =>
  after.map((read, index) => ({
    store: read.service,
    table: read.name,
    key: [INDEX],
    before: rowOf(before[index] ?? read, index),
    after: rowOf(read, index),
  }));

const differs = ({ cells }: Change): boolean => Object.keys(cells).length > 0;

/** Lets the responses stand for the keys of `store` that expire. */
export const asChangesOf = (store: string, shown: readonly Change[]): Change[] =>
  shown.filter(differs).map((change) => ({ ...change, store }));

/**
 * A field is stale if it still has its value from before the write, although it has another in each of the `references`, whose
 * reads came only before and after the write. So a cache that is never cleared passes, and so does a clock or a counter.
 */
export function judgeReads(references: readonly Experiment[], experiment: Experiment): Judgement {
  const { shown = [] } = experiment;
  const stale = references.map((reference) => {
    const expected = reference.shown ?? [];
    // An error lacks the new fields too.
    const failed = failedIn(experiment, reference);
    const answered = shown.filter((read) => !failed.includes(read));
    const keys = new Set(answered.map(({ key }) => key));
    const compared = expected.filter(({ key }) => keys.has(key));
    return differencesOf(compared, answered).filter(({ type }) => type === 'missing');
  });
  return judgeStale(stale, references, experiment);
}

/** Judges a request whose call to a cache was cut. What it has stored beside its usual rows may be a job that clears the entry later. */
export function judgeInvalidation(
  normal: NormalOutcome,
  references: readonly Experiment[],
  experiment: Experiment,
): Judgement {
  const judgement = judgeReads(references, experiment);
  if (judgement.kind === null) return judgement;
  const remarks = differencesOf(normal.effect, normal.compared(experiment.changes));
  return { ...judgement, kind: 'lost-work', trigger: 'left-entry', remarks };
}

/** A list has the entries of two writes in the order of their commits or their jobs. A text that has only changed places is not stale. */
const withoutReordered = (fields: readonly Difference[]): Difference[] =>
  fields.filter(
    (one) =>
      one.op !== 'update' ||
      one.expected?.by !== undefined ||
      !fields.some(
        (other) =>
          other.op === 'update' && placeOf(other) === placeOf(one) && other.seen && other.seen.to === one.expected?.to,
      ),
  );

/**
 * A field is stale if the rows are those of both writes `inTurn`, and it still shows what the first write leaves `alone`. Other
 * rows mean another order, or a race that `twice` reports.
 */
export function judgeOvertaken(
  normal: NormalOutcome,
  [alone]: readonly Experiment[],
  inTurn: readonly Experiment[],
  experiment: Experiment,
): Judgement {
  const { shown = [], changes } = experiment;
  const moved = differencesOf(alone?.shown ?? [], shown);
  const stale = inTurn.map((reference) =>
    differencesOf(normal.compared(reference.changes), normal.compared(changes)).some(
      ({ store, op }) => op === 'update' && !normal.setting.keyStores.includes(store),
    )
      ? []
      : withoutReordered(differencesOf(reference.shown ?? [], shown)).filter((one) => !hasField(moved, one)),
  );
  return judgeStale(stale, inTurn, experiment);
}

/**
 * Takes the updates that a failed request has not stored, and that a read shows all the same. A field has to go from the column's
 * old value to its new one, which a clock does not.
 */
export function judgeRolledBack(normal: NormalOutcome, { responses, changes, shown = [] }: Experiment): Judgement {
  const undone = differencesOf(normal.effect, normal.compared(changes)).filter(
    ({ op, type }) => op === 'update' && type === 'missing',
  );
  if (responses[0]?.isAcknowledged || undone.length === 0) return unlessFailed([]);
  const fields = differencesOf([], shown).filter((field) => undone.some((update) => shows(field, update)));
  if (fields.length === 0) return unlessFailed(shown.filter(({ cells }) => STATUS in cells));
  const differences = undone.filter((update) => fields.some((field) => shows(field, update)));
  return { kind: 'partial-write', trigger: 'rolled-back', differences, shown: fields, remarks: [] };
}

function shows(field: Difference, update: Difference): boolean {
  if (field.op !== 'update' || update.op !== 'update' || field.column === STATUS) return false;
  const [{ seen }, { expected }] = [field, update];
  if (seen?.edit !== undefined) return seen.edit === expected?.edit;
  return seen?.from === expected?.from && seen?.to === expected?.to;
}

/** Passes, unless there are reads that have failed. They say nothing about their cache. */
function unlessFailed(reads: readonly Change[]): Judgement {
  const names = [...new Set(reads.map(placeOf))].join(', ');
  const doubt = message('resilience.write.unread', { names });
  return { kind: null, differences: [], remarks: [], ...(names && { doubt }) };
}

/** The reads whose status is neither that from before the write, nor that of the reference. */
function failedIn({ shown = [] }: Experiment, reference: Experiment): Change[] {
  const usualOf = (key: number): number | undefined =>
    reference.shown?.find((one) => one.key === key)?.cells[STATUS]?.to;
  return shown.filter(({ key, cells }) => ![undefined, usualOf(key)].includes(cells[STATUS]?.to));
}

const hasField = (some: readonly Difference[], one: Difference): boolean =>
  some.some((other) => placeOf(other) === placeOf(one) && other.column === one.column);

/** Takes the fields that are stale by each reference. */
function judgeStale(
  [first = [], ...others]: readonly Difference[][],
  [reference]: readonly Experiment[],
  experiment: Experiment,
): Judgement {
  if (!reference || !experiment.responses.every(({ isAcknowledged }) => isAcknowledged)) return unlessFailed([]);
  const differences = first.filter((one) => others.every((stale) => hasField(stale, one)));
  if (differences.length > 0) return { kind: 'race', differences, remarks: [] };
  return unlessFailed(failedIn(experiment, reference).filter((one) => readsShowing(reference).includes(placeOf(one))));
}

/** The reads that respond differently after an acknowledged write. */
export const readsShowing = ({ responses, shown = [] }: Experiment): string[] =>
  responses.every(({ isAcknowledged }) => isAcknowledged) ? shown.filter(differs).map(placeOf) : [];

/** Whether the reads tell two writes `inTurn` from the first `alone`. Otherwise no order of the two can leave them stale. */
export const showsSecond = (alone: Experiment, inTurn: Experiment): boolean =>
  inTurn.responses.every(({ isAcknowledged }) => isAcknowledged) &&
  differencesOf(alone.shown ?? [], inTurn.shown ?? []).some((one) => one.op === 'update' && !one.seen?.isTime);
