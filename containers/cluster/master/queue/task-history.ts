/** A task's attempt history: storage and API view. */
import type { AttemptsResponse, TaskEventView } from '../../../shared/protocol/tasks.ts';
import { isFinal, statusOf, type TaskHistoryEvent, type TaskRow } from './task-row.ts';

/**
 * Maximum number of history events per task. This is enough for all attempts up to the attempt limit, so only a
 * redriven task can lose old events.
 */
export const HISTORY_MAX = 40;

/** Appends an event to the history. Idempotent, because a replay may repeat what the snapshot contains. */
export function appendHistory(row: TaskRow, event: TaskHistoryEvent): void {
  const { history } = row;
  if (history === undefined) {
    row.history = [event];
    return;
  }
  if (history.some(({ what, atMs }) => what === event.what && atMs === event.atMs)) return;
  history.push(event);
  if (history.length > HISTORY_MAX) history.shift();
}

export function attemptsOf(row: Readonly<TaskRow>): AttemptsResponse {
  const history: TaskEventView[] = [{ what: 'queued', at: iso(row.createdAtMs) }];
  let attempt = 0;
  for (const event of row.history ?? []) {
    if (event.what === 'redriven') attempt = 0;
    if (event.what === 'leased') attempt++;
    history.push(toEventView(event, attempt));
  }
  const at = iso(row.updatedAtMs);
  if (row.state === 'DONE') history.push({ what: 'done', at, result: row.result });
  else if (isFinal(row)) history.push({ what: 'failed', at, reason: row.error });
  return { task: row.id, status: statusOf(row), attempts: row.attempts, history };
}

function toEventView({ atMs, ...event }: TaskHistoryEvent, attempt: number): TaskEventView {
  const at = iso(atMs);
  if (event.what === 'leased') return { ...event, at, attempt, token: event.token.join('.') };
  if (event.what !== 'retried') return { ...event, at };
  return { what: 'retried', at, reason: event.reason, not_before: iso(event.notBeforeMs) };
}

function iso(atMs: number): string {
  return new Date(atMs).toISOString();
}
