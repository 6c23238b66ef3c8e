/** Recognizes the new rows that a failed request has marked as such. `usual` are the changes of requests without a fault. Pure. */
import type { Change, ChangedCell } from '../recording/experiment-events.ts';
import { placeOf } from './encode.ts';

function differsFromAll(
  row: Change,
  usual: readonly Change[],
  differs: (own: ChangedCell, other: ChangedCell) => boolean,
): boolean {
  const models = usual.filter((one) => one.op === 'insert' && placeOf(one) === placeOf(row));
  const differsFrom = ({ cells }: Change): boolean =>
    Object.entries(row.cells).some(([name, cell]) => cells[name] !== undefined && differs(cell, cells[name]));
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
