/** Converts a call tree to the trace format of the built-in cluster, so that both are stored and shown alike. Pure. */
import { spanIdOf } from '#algorithms/trace-context.ts';
import type { SamplingReason, TraceSpan, TracePart } from '#protocol/traces.ts';
import type { Call } from './call.ts';
import { collapseCalls, slowestRow, type CallRow } from './collapse-calls.ts';
import { isDoubtful, type RequestTree } from './request-tree.ts';

/** Maximum number of spans in a trace. Further calls are omitted. */
const MAX_SPANS = 500;
/** Repeated calls are drawn one by one up to this number; more would be narrower than a pixel. */
const MAX_INTERVALS = 100;

export function traceOf(tree: RequestTree, because: SamplingReason): TracePart {
  const { call } = tree;
  const id = idOf(call);
  const spans: TraceSpan[] = [];
  const root = collapseCalls(tree);
  const slowest = slowestRow(root);
  const add = (row: CallRow, parent: string | null): void => {
    if (spans.length >= MAX_SPANS) return;
    const span = spanOf(
      row,
      `${id}${spans.length.toString(16)}`,
      parent,
      row === slowest?.row ? slowest.percent : null,
    );
    spans.push(span);
    for (const child of row.children) add(child, span.id);
  };
  add(root, null);
  return {
    trace: `${id}${spanIdOf(`${id}.`)}`,
    part: id,
    series: 'connection',
    kind: call.kind,
    subject: call.kind,
    atMs: call.sentMs,
    durationMs: call.returnedMs - call.sentMs,
    outcome: outcomeOf(call),
    because,
    ...(isDoubtful(tree) && { isDoubtful: true }),
    spans,
  };
}

function spanOf(row: CallRow, id: string, parent: string | null, slowestPercent: number | null): TraceSpan {
  const { call, intervals, durationMs, isCentred, certainty, gap } = row;
  const { from, to, kind, statement, injectedDelayMs } = call;
  const repeats = {
    count: intervals.length,
    durationMs,
    intervals: intervals.length <= MAX_INTERVALS ? intervals : [],
  };
  return {
    id,
    parent,
    name: 'call',
    node: to,
    startMs: intervals[0]?.startMs ?? 0,
    endMs: intervals.reduce((latestMs, { endMs }) => Math.max(latestMs, endMs), -Infinity),
    outcome: outcomeOf(call),
    ...(isCentred && { centred: true }),
    call: {
      title: kind,
      from,
      certainty,
      gap,
      ...(statement !== undefined && { statement }),
      ...(repeats.count > 1 && { repeats }),
      ...(injectedDelayMs !== undefined && { injectedDelayMs }),
      ...(slowestPercent !== null && { slowestPercent }),
    },
  };
}

/** Returns an id derived from the call, so that a request that is emitted again while in flight keeps its id. */
const idOf = ({ from, to, kind, sentMs }: Call): string => spanIdOf(`${from} ${to} ${kind} ${sentMs}`);
const outcomeOf = ({ hasFailed, isWaiting }: Call): TraceSpan['outcome'] =>
  hasFailed ? 'error' : isWaiting ? 'unknown' : 'ok';
