/** Filters of task lists and redrives. */
import { isChunkKind } from '../../../shared/protocol/functions.ts';
import { DEFAULT_TENANT, type TaskFilter } from '../../../shared/protocol/tasks.ts';
import { isDemo, type TaskRow } from './task-row.ts';

/** Returns a predicate for rows. `search` is matched in id, payload, result and error, ignoring case. */
export function matcherOf({ search, kind, worker, batch, tenant }: TaskFilter): (row: Readonly<TaskRow>) => boolean {
  const needle = search?.toLowerCase();
  return (row) =>
    !isDemo(row) &&
    !isChunkKind(row.kind) &&
    (kind === undefined || row.kind === kind) &&
    (worker === undefined || row.worker === worker) &&
    (batch === undefined || row.batch === batch) &&
    (tenant === undefined || (row.tenant ?? DEFAULT_TENANT) === tenant) &&
    (needle === undefined || textOf(row).toLowerCase().includes(needle));
}

function textOf({ id, payload, result, error }: Readonly<TaskRow>): string {
  const payloadText = typeof payload === 'string' ? payload : JSON.stringify(payload);
  return `${id}\n${payloadText}\n${result ?? ''}\n${error ?? ''}`;
}
