/** Builds a datanode's spans for a traced request. Each `context` parameter is a W3C traceparent. */
import { formatTraceparent, readTraceparent, spanIdOf } from '../../shared/algorithms/trace-context.ts';
import type { ReplicationHop } from '../protocol/store-messages.ts';
import type { TraceSpan } from '../../shared/protocol/traces.ts';

/** The node and the start and end of a span, in ms on that node's wall clock. */
type Interval = Pick<TraceSpan, 'node' | 'startMs' | 'endMs'>;

const serveId = (context: string): string => spanIdOf(`${context} serve`);
const hopId = (context: string, to: string): string => spanIdOf(`${context} to ${to}`);
const parentOf = (context: string): string | null => readTraceparent(context)?.parentId ?? null;

/** Creates the span from a request's arrival at this node until its response is sent. */
export function serveSpan(context: string, interval: Interval): TraceSpan {
  return { id: serveId(context), parent: parentOf(context), name: 'serve', ...interval, outcome: 'ok' };
}

/** Creates the child spans of a write's `serveSpan` on the primary: one per follower and one for the local fsync. */
export function replicationSpans(context: string, node: string, hops: readonly ReplicationHop[]): TraceSpan[] {
  return hops.map(({ to, startMs, endMs }) => ({
    id: hopId(context, to),
    parent: serveId(context),
    name: to === node ? 'fsync' : 'prepare',
    node: to,
    startMs,
    endMs,
    outcome: 'ok',
  }));
}

/** Returns the traceparent to send with a PREPARE (a replicated write) to the follower `to`. */
export function prepareContext(context: string, to: string): string {
  const parsed = readTraceparent(context);
  return parsed === null ? context : formatTraceparent({ ...parsed, parentId: hopId(context, to) });
}

/** Creates a follower's span from the arrival of a PREPARE until its entry is on disk. */
export function syncSpan(context: string, interval: Interval): TraceSpan {
  return { id: spanIdOf(`${context} sync`), parent: parentOf(context), name: 'fsync', ...interval, outcome: 'ok' };
}
