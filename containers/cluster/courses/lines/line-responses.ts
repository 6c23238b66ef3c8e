/**
 * Converts between tasks and the text lines of the line-based TCP protocol (the course's protocol D). Every response
 * ends in three words: the worker (`-` if none), the response time, and `ms`.
 */
import { parseExpression } from '../../algorithms/expression.ts';
import type { OrreryError } from '../../../shared/protocol/errors.ts';
import type { RowView } from '../../master/decisions/core-types.ts';
import { isFinal, type TaskSpec } from '../../master/queue/task-row.ts';

/** An expression becomes a calculator task, any other text an echo task. */
export function specOfLine(id: string, text: string): TaskSpec {
  const isExpression = text.trim() !== '' && parseExpression(text).ok;
  return isExpression
    ? { id, kind: 'calculator', form: 'expression', payload: text, keyed: false }
    : { id, kind: 'echo', form: 'kind', payload: text, keyed: false };
}

/** Formats the response for a task, which may be unfinished if the wait timed out. */
export function lineOfTask(row: RowView, tookMs: number): string {
  if (!isFinal(row)) return withEnding(`pending: it goes on as task ${row.id}`, row.worker, tookMs);
  return withEnding(row.state === 'DONE' ? String(row.result) : `failed: ${row.error ?? ''}`, row.worker, tookMs);
}

export function lineOfError(error: OrreryError, tookMs: number): string {
  return withEnding(`error: ${error.message}`, null, tookMs);
}

function withEnding(text: string, worker: string | null, tookMs: number): string {
  // A response is always one line, even if an error message has several.
  return `${text.replaceAll(/[\r\n]+/g, ' ')} ${worker ?? '-'} ${tookMs.toFixed(1)} ms\n`;
}
