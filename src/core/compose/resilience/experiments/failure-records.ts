/** Recognizes the new rows that a failed request has marked as such. `usual` are the changes of requests without a fault. Pure. */
import { isKeyName } from '#protocol/store-reading.ts';
import type { Change, ChangedCell } from '../recording/experiment-events.ts';
import { STAMP, type Difference } from './differences.ts';
import { placeOf } from './encode.ts';

function differsFromAll(
  row: Change,
  usual: readonly Change[],
  differs: (own: ChangedCell, other: Partial<ChangedCell>) => boolean,
): boolean {
  const models = usual.filter((one) => one.op === 'insert' && placeOf(one) === placeOf(row));
  const differsFrom = ({ cells }: Change): boolean =>
    Object.entries(row.cells).some(([name, cell]) => differs(cell, cells[name] ?? {}));
  return row.op === 'insert' && models.length > 0 && models.every(differsFrom);
}

/** It has a time where none is usual, such as `deleted_at`. */
export const isWithdrawn = (row: Change, usual: readonly Change[]): boolean =>
  differsFromAll(row, usual, (own, other) => own.isTime === true && !other.isTime);

export const recordsFailure = (row: Change, usual: readonly Change[]): boolean =>
  isWithdrawn(row, usual) ||
  differsFromAll(
    row,
    usual,
    (own, other) => Boolean(own.isLabel && other.isLabel && !own.isNumbered) && own.to !== other.to,
  );

/**
 * The tables in which a job has recorded a failed attempt, beside the `usual` row. If that row refers to nothing, it only
 * says that a job has run. One that does, such as a payment, is a result.
 */
export function attemptLogsIn(changes: readonly Change[], usual: readonly Change[]): string[] {
  const refers = ({ cells }: Change): boolean =>
    Object.entries(cells).some(
      ([name, { masked }]) => masked !== STAMP && (isKeyName(name) || masked !== undefined) && !/^_?id$/i.test(name),
    );
  return changes
    .filter((row) => recordsFailure(row, usual) && !refers(row))
    .map(placeOf)
    .filter((place) => changes.some((row) => placeOf(row) === place && !recordsFailure(row, usual)));
}

/** Returns whether a surplus consists of rows that record a failure. */
export function recordsIn(changes: readonly Change[], usual: readonly Change[]): (one: Difference) => boolean {
  const records = changes.filter((change) => recordsFailure(change, usual)).map(placeOf);
  return (one) =>
    one.op === 'insert' &&
    one.type === 'extra' &&
    one.column === undefined &&
    one.seen - one.expected <= records.filter((place) => place === placeOf(one)).length;
}
