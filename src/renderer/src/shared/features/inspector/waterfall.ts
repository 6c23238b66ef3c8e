/** Merges the spans that several nodes recorded for a trace into one tree, flattened in depth-first order. */
import type { TraceSpan, TracePart } from '#protocol/traces.ts';
import type { HighlightedHop } from '../../stores/highlight-store.ts';

export type WaterfallRow = { span: TraceSpan; depth: number };
export type Waterfall = { startMs: number; endMs: number; rows: WaterfallRow[] };

/** Builds the waterfall, or returns null if there are no spans. A span whose parent is missing becomes a root. */
export function waterfallOf(parts: readonly TracePart[]): Waterfall | null {
  const spans = [...new Map(parts.flatMap((part) => part.spans).map((span) => [span.id, span])).values()];
  const [first] = spans;
  if (first === undefined) return null;
  const spanIds = new Set(spans.map(({ id }) => id));
  const children = Map.groupBy(spans, ({ parent }) => (parent !== null && spanIds.has(parent) ? parent : null));
  const rows: WaterfallRow[] = [];
  const add = (parent: string | null, depth: number): void => {
    const inOrder = [...(children.get(parent) ?? [])].sort((a, b) => a.startMs - b.startMs);
    for (const span of inOrder) {
      rows.push({ span, depth });
      add(span.id, depth + 1);
    }
  };
  add(null, 0);
  return {
    startMs: Math.min(...spans.map(({ startMs }) => startMs)),
    endMs: Math.max(...spans.map(({ endMs }) => endMs)),
    rows,
  };
}

/** Returns the caller and callee of each hop between nodes, in the order of the waterfall's rows. */
export function hopsOf({ rows }: Waterfall): HighlightedHop[] {
  const nodes = new Map(rows.map(({ span }) => [span.id, span.node]));
  return rows.flatMap(({ span: { parent, node, call } }) => {
    const from = call?.from ?? nodes.get(parent ?? '') ?? CLIENT;
    return from === node ? [] : { from, to: node };
  });
}

/** ID of the graph node that represents clients of Orrery's own cluster. */
const CLIENT = 'client';
