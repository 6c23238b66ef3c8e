/** The list of loaded functions, and the batches that hold the chunks of their runs. */
import { RUN_TENANT } from '../../../shared/protocol/functions.ts';
import type { MasterLogEntry } from '../queue/log-entry.ts';
import { removeTasks } from '../queue/task-queue.ts';
import type { TaskRow, TaskSpec } from '../queue/task-row.ts';
import { acceptBatch, createBatch } from './batches-core.ts';
import type { MasterEffect, MasterEventOf } from './core-types.ts';
import type { MasterOutbox } from './outbox.ts';
import { respondToAll } from './outcomes.ts';
import { changeAutoscaler } from './scaling-core.ts';
import { tune } from './tuning-core.ts';

/** Queued calls of a function that is no longer loaded stay, and run when it is loaded again. */
export function onSetFunctions(out: MasterOutbox, { request, change }: MasterEventOf<'set-functions'>): void {
  const { queue, settings } = out.state;
  for (const { id, tenant } of queue.batches.values()) {
    if (tenant !== RUN_TENANT || change.runs.includes(id)) continue;
    const chunks = [...queue.rows.values()].filter(({ batch }) => batch === id);
    out.persist(cancel(out, chunks, id));
  }
  const scaled = settings.autoscaler.function;
  const hasLostPool = scaled !== undefined && !change.names.includes(scaled);
  if (hasLostPool) changeAutoscaler(out, { enabled: false, function: null });
  tune(out, request, { functions: change.names });
}

/** Idempotent, because the panel repeats a request whose response was lost. */
export function onChangeChunks(out: MasterOutbox, { request, run, change }: MasterEventOf<'change-chunks'>): void {
  const { queue } = out.state;
  const stored = change.remove.flatMap((id) => queue.rows.get(id) ?? []).filter(({ batch }) => batch === run);
  if (stored.length > 0) out.persist(cancel(out, stored, null));
  const tasks = change.add
    .filter(({ id }) => !queue.rows.has(id))
    .map((chunk): TaskSpec => ({ ...chunk, form: 'kind', keyed: false }));
  const batch =
    queue.batches.get(run) ??
    createBatch({ id: run, name: null, hash: '', tenant: RUN_TENANT, sealed: false }, out.nowMs);
  acceptBatch(out, request, { ...batch, updatedAtMs: out.nowMs }, tasks);
}

/** Removes tasks in any state, and also `batch` unless it is null. */
function cancel(out: MasterOutbox, rows: TaskRow[], batch: string | null): MasterLogEntry[] {
  const effects: MasterEffect[] = [];
  for (const row of rows) {
    const holder = out.state.membership.members.get(row.lease?.worker ?? '');
    if (holder !== undefined && row.lease !== null) out.send(holder, { t: 'cancel', tokens: [row.lease.token] });
    respondToAll(out, row, { kind: 'refused', code: 'not-found', details: { what: `Task ${row.id}` } }, effects);
  }
  out.do(...effects);
  return removeTasks(out.state.queue, rows, batch);
}
