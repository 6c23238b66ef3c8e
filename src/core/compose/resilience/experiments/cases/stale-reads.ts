/** What the smoke test's reads show of a write, and whether a simultaneous request leaves an old value in a cache. Pure. */
import type { Row, RowChange } from '#protocol/store-changes.ts';
import { linesOfPage } from '../../../workload/html-page.ts';
import { parseJson } from '../../../workload/json-text.ts';
import type { Change, Experiment } from '../../recording/experiment-events.ts';
import type { HttpResponse } from '../../recording/response-classifier.ts';
import { differencesOf } from '../model/differences.ts';
import { placeOf } from '../model/places.ts';
import { leavesOf } from '../model/outlines.ts';

/** The recording keeps each field that changes. */
const FIELDS_MAX = 1_000;
const INDEX = '(read)';
export const STATUS = '(status)';

export type Read = { service: string; name: string; response: HttpResponse | null };

/** The fields of a page are its texts, numbered. */
function rowOf({ response }: Read, index: number): Row {
  const body = response?.body ?? '';
  const content = parseJson(body) ?? { text: linesOfPage(body) };
  const fields = Object.fromEntries(
    leavesOf(content)
      .slice(0, FIELDS_MAX)
      .map(([path, value]) => [path || 'body', value]),
  );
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

/** The reads that respond differently after an acknowledged write. */
export const readsShowing = ({ responses, shown = [] }: Experiment): string[] =>
  responses.every(({ isAcknowledged }) => isAcknowledged) ? shown.filter(differs).map(placeOf) : [];

/** Whether the reads tell two writes `inTurn` from the first `alone`. Otherwise no order of the two can leave them stale. */
export const showsSecond = (alone: Experiment, inTurn: Experiment): boolean =>
  inTurn.responses.every(({ isAcknowledged }) => isAcknowledged) &&
  differencesOf(alone.shown ?? [], inTurn.shown ?? []).some(
    (difference) => difference.op === 'update' && !difference.seen?.isTime,
  );
