/** Names the table that a row lies in, or that a call uses. Pure. */
import type { Change, ExperimentCall } from '../../recording/experiment-events.ts';

/** Equal for a column and its field, as for `is_open` and `isOpen`. */
export const lettersOf = (name: string): string => name.replaceAll('_', '').toLowerCase();
/** Whether the column is named after the table, as `company_id` and `company` are after `companies`. */
export function isNamedAfter(column: string, table: string): boolean {
  const stem = lettersOf(column).replace(/id$/, '');
  return stem !== '' && [stem, stem.replace(/y$/, 'ies')].some((name) => lettersOf(table).includes(name));
}
export const tableOf = ({ command }: Pick<ExperimentCall, 'command'>): string => command?.split(' ').at(-1) ?? '';
export const placeOf = ({ store, table }: Pick<Change, 'store' | 'table'>): string => `${store}: ${table}`;
export const placeUsedBy = (call: Pick<ExperimentCall, 'to' | 'command'>): string =>
  placeOf({ store: call.to, table: tableOf(call) });

/** The existing rows that are updated or deleted, and so locked. */
const rewrittenRowsIn = (changes: readonly Change[]): Set<string> =>
  new Set(changes.flatMap((change) => (change.op === 'insert' ? [] : `${placeOf(change)} ${change.key}`)));

/** How many existing rows both change. */
export function sharedRowsOf(a: readonly Change[], b: readonly Change[]): number {
  const rows = rewrittenRowsIn(a);
  return [...rewrittenRowsIn(b)].filter((row) => rows.has(row)).length;
}
