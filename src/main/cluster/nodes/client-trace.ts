/** Builds the client span for the trace of a request that the panel sends for the user. */
import { formatTraceparent, spanIdOf, traceIdOf } from '#algorithms/trace-context.ts';
import type { TraceSpan, TracePart } from '#protocol/traces.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';

/** The latency series under which each kind of request is stored. */
const SERIES = {
  calculate: 'task-sync',
  weather: 'task-sync',
  'record-put': 'record-put',
  'record-get': 'record-get',
  'record-delete': 'record-delete',
  'record-import': 'record-put',
} as const;

const clientSpan = (id: string): string => spanIdOf(`client ${id}`);

/** Builds the `traceparent` header for a request. The trace id is derived from the request's UUID, `id`. */
export function clientContext(id: string): string {
  return formatTraceparent({ traceId: traceIdOf(id), parentId: clientSpan(id), sampled: true });
}

/**
 * Builds the panel's contribution to a request's trace: a single client span. `endMs` is the wall-clock time of the
 * response.
 */
export function clientPart({ id, kind, subject, outcome, answer, tookMs }: UserRequest, endMs: number): TracePart {
  const span: TraceSpan = {
    id: clientSpan(id),
    parent: null,
    name: 'client',
    node: 'client',
    startMs: endMs - tookMs,
    endMs,
    outcome,
    ...(outcome === 'ok' ? {} : { note: answer }),
  };
  const { startMs: atMs } = span;
  const series = SERIES[kind];
  return {
    trace: traceIdOf(id),
    part: span.id,
    series,
    subject,
    atMs,
    durationMs: tookMs,
    outcome,
    // Why the trace is retained: the user sent this request.
    because: 'asked',
    spans: [span],
  };
}
