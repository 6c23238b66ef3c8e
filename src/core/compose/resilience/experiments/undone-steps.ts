/** A request deletes a post's tags, and inserts the same ones. Its normal outcome shows neither step. Pure. */
import type { Change, ExperimentCall } from '../recording/experiment-events.ts';

/** The verbs of the writes to a table, in order and in lower case. */
const verbsOn = (calls: readonly ExperimentCall[], { store, table }: Pick<Change, 'store' | 'table'>): string =>
  calls
    .flatMap(({ to, role, command }) =>
      role === 'write' && to === store && command?.endsWith(` ${table}`) ? command.split(' ', 1) : [],
    )
    .join(' ')
    .toLowerCase();

/** Whether these calls delete rows of the table, and then add some that stay. */
export const replacesRows = (calls: readonly ExperimentCall[], place: Pick<Change, 'store' | 'table'>): boolean =>
  /delete.*insert(?!.*delete)/.test(verbsOn(calls, place));

/**
 * The changes that the usual `calls` would have taken back: replaced rows, and a number or a flag that the request updates twice. One that
 * rises from zero, or comes with a time, is a lock or a count of attempts. A retry shows whether that does harm.
 */
export const transientIn = (calls: readonly ExperimentCall[], changes: readonly Change[]): Change[] =>
  changes.flatMap((change) => {
    if (change.op !== 'update') return replacesRows(calls, change) ? change : [];
    const cells = Object.entries(change.cells);
    const own = calls.filter(({ isJob }) => !isJob);
    if (!/update.*update/.test(verbsOn(own, change)) || cells.some(([, { isTime }]) => isTime)) return [];
    return { ...change, cells: Object.fromEntries(cells.filter(([, { wasSet }]) => wasSet)) };
  });
