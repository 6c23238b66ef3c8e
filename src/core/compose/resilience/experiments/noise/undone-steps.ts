/** A request deletes a post's tags, and inserts the same ones. Its normal outcome shows neither step. Pure. */
import type { Change, ExperimentCall } from '../../recording/experiment-events.ts';
import { tableOf } from '../model/places.ts';

type Place = Pick<Change, 'store' | 'table'>;

/** The verbs of the writes to a table, in order and in lower case. */
const verbsOn = (calls: readonly ExperimentCall[], { store, table }: Place): string =>
  calls
    .flatMap(({ to, role, command }) =>
      role === 'write' && to === store && command?.endsWith(` ${table}`) ? command.split(' ', 1) : [],
    )
    .join(' ')
    .toLowerCase();

/** Whether these calls delete rows of the table, and then add some that stay. */
export const replacesRows = (calls: readonly ExperimentCall[], place: Place): boolean =>
  /delete.*insert(?!.*delete)/.test(verbsOn(calls, place));

function updatesTwice(calls: readonly ExperimentCall[], place: Place): boolean {
  const requestCalls = calls.filter(({ isJob }) => !isJob);
  return /update.*update/.test(verbsOn(requestCalls, place));
}

/** The tables in which these calls may take a step back. */
export const transientPlacesOf = (calls: readonly ExperimentCall[]): Place[] =>
  calls
    .flatMap(({ to, role, command }) => (role === 'write' ? { store: to, table: tableOf({ command }) } : []))
    .filter((place) => replacesRows(calls, place) || updatesTwice(calls, place));

/**
 * The changes that the usual `calls` would have taken back: replaced rows, and a number or a flag that the request updates twice. One that
 * rises from zero, or comes with a time, is a lock or a count of attempts. A retry shows whether that does harm.
 */
export const transientIn = (calls: readonly ExperimentCall[], changes: readonly Change[]): Change[] =>
  changes.flatMap((change) => {
    if (change.op !== 'update') return replacesRows(calls, change) ? change : [];
    const cells = Object.entries(change.cells);
    if (!updatesTwice(calls, change) || cells.some(([, { isTime }]) => isTime)) return [];
    return { ...change, cells: Object.fromEntries(cells.filter(([, { wasSet }]) => wasSet)) };
  });
