/** Redrive: puts failed tasks (dead letters) back in the queue. */
import { REDRIVE_MAX, REDRIVE_SAMPLE } from '../../../shared/protocol/tasks.ts';
import type { MasterResponse, MasterEventOf } from './core-types.ts';
import type { MasterLogEntry } from '../queue/log-entry.ts';
import type { MasterOutbox } from './outbox.ts';
import { rejectOnFullDisk } from './tasks-core.ts';
import { depth, redrive } from '../queue/task-queue.ts';
import type { TaskRow } from '../queue/task-row.ts';
import { matcherOf } from '../queue/task-search.ts';

/** Requeues the selected failed tasks. They will finish a second time, so they are also counted as accepted again. */
export function onRedrive(out: MasterOutbox, event: MasterEventOf<'redrive'>): void {
  const { request, preview } = event;
  const { state, nowMs } = out;
  const { rows, skipped } = select(out, event);
  const selected = rows.slice(0, REDRIVE_MAX);
  const remaining = rows.length - selected.length;
  const sample = selected.slice(0, REDRIVE_SAMPLE).map((row) => ({ ...row }));
  const response: MasterResponse = { kind: 'redriven', count: selected.length, remaining, skipped, sample };
  if (preview) {
    out.respond(request, response);
    return;
  }
  if (rejectOnFullDisk(out, request)) return;
  const { waiting, inFlight } = depth(state.queue);
  if (waiting + inFlight + selected.length > state.settings.depthMax) {
    out.reject(request, 'too-many', { what: 'The task queue', limit: state.settings.depthMax, retryAfterS: 1 });
    return;
  }
  const entries: MasterLogEntry[] = [];
  for (const row of selected) {
    entries.push(...redrive(state.queue, row, nowMs));
    state.counters.accept();
  }
  out.respond(request, response, entries);
}

/** Selects failed tasks by `ids` or, if that is null, by `filter`. `skipped` lists the ids that name no failed task. */
function select(out: MasterOutbox, { ids, filter }: MasterEventOf<'redrive'>): { rows: TaskRow[]; skipped: string[] } {
  const { rows } = out.state.queue;
  if (ids === null) {
    const matches = matcherOf(filter);
    return { rows: [...rows.values()].filter((row) => row.state === 'DEAD' && matches(row)), skipped: [] };
  }
  const uniqueIds = [...new Set(ids)];
  const deadRows = uniqueIds.flatMap((id) => rows.get(id) ?? []).filter(({ state }) => state === 'DEAD');
  const deadIds = new Set(deadRows.map(({ id }) => id));
  return { rows: deadRows, skipped: uniqueIds.filter((id) => !deadIds.has(id)) };
}
