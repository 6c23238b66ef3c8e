/** Builds the trace spans of a finished task from its recorded history. */
import {
  formatTraceparent,
  isSampled,
  readTraceparent,
  spanIdOf,
  traceIdOf,
} from '../../../shared/algorithms/trace-context.ts';
import type { LeaseToken } from '../../protocol/compute-messages.ts';
import type { SamplingReason, TraceSpan, TracePart } from '../../../shared/protocol/traces.ts';
import type { Finished } from './core-types.ts';
import type { TaskHistoryEvent, TaskSpec } from '../queue/task-row.ts';

export const rootSpanId = (task: string): string => spanIdOf(`task ${task}`);
/**
 * Returns an attempt's span id. It is derived from the lease token, so that the worker's spans can name their parent.
 */
export const attemptSpanId = ([epoch, n]: LeaseToken): string => spanIdOf(`lease ${epoch}.${n}`);
export const traceOf = ({ id, traceparent }: Pick<TaskSpec, 'id' | 'traceparent'>): string =>
  readTraceparent(traceparent)?.traceId ?? traceIdOf(id);
/** True when the client sent a sampled trace context. */
export const isTraceRequested = ({ traceparent }: Pick<TaskSpec, 'traceparent'>): boolean =>
  traceparent !== undefined && isSampled(traceparent);

/** Returns the trace context that an attempt passes to its worker. */
export function attemptContext(spec: Pick<TaskSpec, 'id' | 'traceparent'>, token: LeaseToken): string {
  return formatTraceparent({ traceId: traceOf(spec), parentId: attemptSpanId(token), sampled: isTraceRequested(spec) });
}

/**
 * Returns the spans that the master records for a finished task. `node` is the master's name, and `because` the reason
 * for which the task was sampled.
 */
export function taskTrace(finished: Finished, node: string, because: SamplingReason): TracePart {
  const { row, series, acceptedAtMs, finishedAtMs } = finished;
  const root: TraceSpan = {
    id: rootSpanId(row.id),
    parent: readTraceparent(row.traceparent)?.parentId ?? null,
    name: 'request',
    node,
    startMs: acceptedAtMs,
    endMs: finishedAtMs,
    outcome: finished.outcome === 'error' ? 'error' : 'ok',
    ...(row.error === null ? {} : { note: row.error }),
  };
  return {
    trace: traceOf(row),
    part: root.id,
    series,
    kind: row.kind,
    subject: row.id,
    atMs: acceptedAtMs,
    durationMs: finishedAtMs - acceptedAtMs,
    outcome: root.outcome,
    because,
    spans: [root, ...attemptSpans(finished, root, node)],
  };
}

/** Returns a queue span and an attempt span for each attempt since the last redrive. */
function attemptSpans(
  { row, finishedAtMs, serviceMs, startedAtMs, outcome }: Finished,
  root: TraceSpan,
  node: string,
): TraceSpan[] {
  const spans: TraceSpan[] = [];
  // Each `leased` event starts an attempt, which lasts until the next event or, if there is none, the end of the task.
  const history = sinceLastRedrive(row.history ?? []);
  let queuedMs = root.startMs;
  history.forEach((event, at) => {
    if (event.what === 'retried') queuedMs = event.atMs;
    if (event.what !== 'leased') return;
    const next = history[at + 1];
    const isLast = next === undefined;
    const { worker, token, atMs } = event;
    const id = attemptSpanId(token);
    spans.push(childSpan(root, `queue ${id}`, { name: 'queue', node, startMs: queuedMs, endMs: atMs, outcome: 'ok' }));
    const attempt: TraceSpan = {
      id,
      parent: root.id,
      name: 'attempt',
      node: worker,
      startMs: atMs,
      endMs: next?.atMs ?? finishedAtMs,
      outcome: 'ok',
    };
    if (next?.what === 'retried') Object.assign(attempt, { outcome: 'error', note: next.reason });
    else if (outcome === 'error') attempt.outcome = 'error';
    spans.push(attempt);
    if (isLast && serviceMs !== null) spans.push(executionSpan(attempt, serviceMs, startedAtMs));
  });
  return spans;
}

function sinceLastRedrive(history: readonly TaskHistoryEvent[]): readonly TaskHistoryEvent[] {
  const redriven = history.findLastIndex(({ what }) => what === 'redriven');
  return history.slice(redriven + 1).filter(({ what }) => what !== 'failed');
}

/** Returns the span of the execution. When the worker did not report its start, the span is centred in the attempt. */
function executionSpan(attempt: TraceSpan, serviceMs: number, startedAtMs: number | null): TraceSpan {
  const slackMs = Math.max(0, attempt.endMs - attempt.startMs - serviceMs);
  const startMs = startedAtMs ?? attempt.startMs + slackMs / 2;
  const span = {
    name: 'execute',
    node: attempt.node,
    startMs,
    endMs: startMs + serviceMs,
    outcome: attempt.outcome,
  } as const;
  return { ...childSpan(attempt, 'execute', span), ...(startedAtMs === null ? { centred: true as const } : {}) };
}

/** Creates a child span. Its id is derived from `idKey`, which must be unique among the parent's children. */
function childSpan(parent: TraceSpan, idKey: string, span: Omit<TraceSpan, 'id' | 'parent'>): TraceSpan {
  return { id: spanIdOf(`${parent.id} ${idKey}`), parent: parent.id, ...span };
}

/** Returns a partial trace with only the `commit` span, which lasts from a task's submission until it is on disk. */
export function commitTrace(spec: TaskSpec, node: string, startMs: number, endMs: number): TracePart {
  const parent = rootSpanId(spec.id);
  const id = spanIdOf(`${parent} commit`);
  return {
    trace: traceOf(spec),
    part: id,
    series: 'task-durable',
    kind: spec.kind,
    subject: spec.id,
    atMs: startMs,
    durationMs: endMs - startMs,
    outcome: 'ok',
    because: 'asked',
    spans: [{ id, parent, name: 'commit', node, startMs, endMs, outcome: 'ok' }],
  };
}
