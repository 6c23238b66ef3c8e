/** Highlights the selected trace's edges and nodes in the graph. */
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import { useHighlightedHops } from '../../stores/highlight-store.ts';
import type { GraphEdge } from './edge-routing.ts';
import styles from './edges.module.css';
import { inflate } from './geometry.ts';
import { boxOf, type Layout } from './layout.ts';

export function TraceHighlight({ edges, layout }: { edges: readonly GraphEdge[]; layout: Layout }) {
  const hops = useHighlightedHops();
  if (hops.length === 0) return null;
  const ends = hops.flatMap(({ from, to }) => {
    const [start, end] = [layout.elementOf.get(from), layout.elementOf.get(to)];
    return start === undefined || end === undefined ? [] : [[start, end] as const];
  });
  const traversed = new Set(
    ends.flatMap(([a, b]) => [edgeName({ from: a.id, to: b.id }), edgeName({ from: b.id, to: a.id })]),
  );
  const cards = [...new Set(ends.flat())].filter(({ kind }) => kind === 'node');
  return (
    <g className={styles['trace']} data-testid="trace-path">
      {edges
        .filter(({ id }) => traversed.has(id))
        .map(({ id, paths }) => (
          <path key={id} data-edge={id} d={paths.startStub + paths.line + paths.endArrow} />
        ))}
      {cards.map((card) => {
        const { left, right, top, bottom } = inflate(boxOf(card), 2);
        return <rect key={card.id} x={left} y={top} width={right - left} height={bottom - top} rx={10} />;
      })}
    </g>
  );
}
