/** What an interrupted request leaves that no complete one does: a row that says it is unfinished, a state in between, a lock. Pure. */
import type { Change, ChangedCell, Experiment, ExperimentCall } from '../../recording/experiment-events.ts';
import { placeOf, placeUsedBy } from '../model/places.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { createsKey, isWrite } from '../model/calls.ts';

const insertsInto = (changes: readonly Change[], place: Pick<Change, 'store' | 'table'>): Change[] =>
  changes.filter(({ op, store, table }) => op === 'insert' && table === place.table && store === place.store);

/** Whether a new row has another state than each of the `usual` ones, or a time where they have none, such as `deleted_at`. */
export function isMarked(row: Change, usual: readonly Change[]): boolean {
  const marks = (cell: ChangedCell, counterpart: Partial<ChangedCell> = {}): boolean =>
    (cell.isTime === true && !counterpart.isTime) ||
    (Boolean(cell.isLabel && counterpart.isLabel && !cell.isNumbered) &&
      cell.masked === undefined &&
      cell.to !== counterpart.to);
  const models = insertsInto(usual, row);
  const differsFrom = ({ cells }: Change): boolean =>
    Object.entries(row.cells).some(([name, cell]) => marks(cell, cells[name]));
  return row.op === 'insert' && models.length > 0 && models.every(differsFrom);
}

/** The marked rows, and the new rows that refer to them, such as the items of an unpaid order. */
export function unfinishedIn(changes: readonly Change[], usual: readonly Change[]): Change[] {
  const rows = changes.filter((row) => isMarked(row, usual));
  const refersTo = (row: Change, parent: Change): boolean =>
    placeOf(row) !== placeOf(parent) &&
    Object.values(row.cells).filter(({ to, masked }) => masked !== undefined && to === parent.key).length >
      Number(row.key === parent.key);
  for (const parent of rows)
    rows.push(...changes.filter((row) => row.op === 'insert' && !rows.includes(row) && refersTo(row, parent)));
  return rows;
}

/** Whether one of these calls may add to the table or key. A call to a key store does not name its key. */
export const writesTo = (
  { setting }: NormalOutcome,
  calls: readonly ExperimentCall[],
  place: Pick<Change, 'store' | 'table'>,
): boolean =>
  calls.some((call) =>
    setting.keyStores.includes(place.store)
      ? call.to === place.store && createsKey(call)
      : isWrite(call) && placeUsedBy(call) === placeOf(place),
  );

/** Whether the write normally adds a row or key here, and removes it again. */
export const isLockIn = (normal: NormalOutcome, place: Pick<Change, 'store' | 'table'>): boolean =>
  normal.effect.every((row) => placeOf(row) !== placeOf(place)) && writesTo(normal, normal.calls, place);

export const holdsTime = ({ cells }: Change): boolean => Object.values(cells).some(({ isTime }) => isTime);

/** Whether a lock holds a time that may end it. That of a key ends nothing unless something reads it. */
export function isLease(normal: NormalOutcome, { calls }: Experiment, row: Change): boolean {
  const reads = ({ to, command }: ExperimentCall): boolean =>
    to === row.store && !/^(?:SET|H?SETNX|H?DEL|UNLINK|P?EXPIRE|PING|INFO)$/.test(command ?? '');
  const isLock = row.op === 'update' ? writesTo(normal, normal.calls, row) : isLockIn(normal, row);
  return isLock && holdsTime(row) && (!normal.setting.keyStores.includes(row.store) || calls.some(reads));
}

/** The served calls from the fault on. They show how the application has reacted. */
export function reactionsIn({ action, calls }: Experiment): ExperimentCall[] {
  const isFaulted = (call: ExperimentCall): boolean =>
    call.from === action?.point.from && call.to === action.point.to && call.name === action.point.name;
  const faulted = calls.filter(isFaulted)[action?.point.nth ?? 0];
  return faulted ? calls.slice(calls.indexOf(faulted) + 1).filter(({ isUnserved }) => !isUnserved) : [];
}
