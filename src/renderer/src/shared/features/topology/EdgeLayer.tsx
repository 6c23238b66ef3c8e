/** Draws the graph's edges and their labels in one SVG, below the nodes. */
import { memo, useEffect, useMemo, type MouseEvent } from 'react';
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import { formatCount } from '#core/shared/format.ts';
import { isTombstoned } from '#core/shared/state/cluster-snapshot.ts';
import { t } from '../../messages/i18n.ts';
import { openActionMenu } from '../../parts/ActionMenu.tsx';
import { mainLinks, projectLinks } from '../../parts/project-links.ts';
import { windowNowMs } from '../../stores/clock-store.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { useComparisons } from '../../stores/comparison-store.ts';
import { allConnections, useSamplesTick } from '../../stores/samples-store.ts';
import { selectEdge, useSelection } from '../../stores/selection-store.ts';
import { LABEL_FONT, type EdgeLabel } from './edge-label.ts';
import type { GraphEdge } from './edge-routing.ts';
import { clusterTraffic, NO_TRAFFIC, projectTraffic, type EdgeTraffic } from './edge-traffic.ts';
import { labelRequestOf, lineWidthOf, toneOf, type EdgeState, type EdgeTone } from './edge-views.ts';
import styles from './edges.module.css';
import type { FaultOverlay } from './fault-overlay.ts';
import { boxAt, pointAt, type Box } from './geometry.ts';
import { labelSpaceOf, placeLabels, type PlacedLabel } from './label-placement.ts';
import type { Layout } from './layout.ts';
import { acceptsFaults, touches, type Link } from './links.ts';
import { TraceHighlight } from './TraceHighlight.tsx';

/** An edge stays highlighted this long after a transfer, which may take only milliseconds. */
const TRANSFER_AFTERGLOW_MS = 2_500;

/**
 * If more edges than this leave one node, they count as a bundle, and their rates and latencies are hidden by default.
 */
const UNBUNDLED_EDGES_MAX = 16;

type Props = {
  layout: Layout;
  edges: readonly GraphEdge[];
  overlay: FaultOverlay;
  textScale: number;
  /** Whether edges that the selection does not touch are dimmed. */
  isDimming: boolean;
  /** Called with the labels' bounding boxes after each render, so that animations can avoid covering the labels. */
  onLabelsPlaced: (boxes: Box[]) => void;
};

/**
 * Returns a function that gives a link's current traffic. The calling component renders again whenever new measurements
 * arrive.
 */
function useTraffic(layout: Layout): (link: Link) => EdgeTraffic {
  useSamplesTick();
  const isProject = useCluster((snapshot) => snapshot.project !== null);
  const stores = useCluster((snapshot) => snapshot.replicatedStores);
  if (!isProject) return clusterTraffic(layout);
  const links = mainLinks(projectLinks(allConnections(), stores));
  return (link) => {
    const current = links.get(edgeName(link));
    return current === undefined ? NO_TRAFFIC : projectTraffic(current);
  };
}

function useEdgeStates({ layout, edges, overlay, isDimming }: Props): EdgeState[] {
  const trafficOf = useTraffic(layout);
  const comparisons = useComparisons();
  const selection = useSelection();
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const repairs = useCluster(({ store }) => store.repairs);
  const elementId = (node: string): string => layout.elementOf.get(node)?.id ?? node;
  const down = useMemo(() => nodes.filter(isTombstoned).map(({ node }) => node), [nodes]);
  const transfers = repairs
    .filter(({ end }) => end === null || windowNowMs() - end.atMs < TRANSFER_AFTERGLOW_MS)
    .map(({ from, to }) => [elementId(from), elementId(to)]);
  const selectedNodes = selection.nodes.map(elementId);
  const selectedEdge = selection.edge && edgeName(selection.edge);
  const bySource = Map.groupBy(edges, ({ from }) => from);
  const selectionOf = (edge: GraphEdge): EdgeState['selection'] => {
    if (edge.id === selectedEdge) return 'selected';
    if (touches(edge, selectedNodes)) return 'near';
    return isDimming && !overlay.affected.has(edge.id) ? 'far' : 'none';
  };
  return edges.map((edge) => ({
    edge,
    traffic: trafficOf(edge),
    mark: overlay.marks.get(edge.id) ?? null,
    comparison: edge.kind === 'calls' && overlay.affected.has(edge.id) ? comparisons.get(edge.id) : undefined,
    selection: selectionOf(edge),
    isBundled: edge.kind === 'calls' && (bySource.get(edge.from)?.length ?? 0) > UNBUNDLED_EDGES_MAX,
    isDown: touches(edge, down),
    isTransferring: transfers.some((ends) => ends.includes(edge.from) && ends.includes(edge.to)),
  }));
}

/** `cut` if a partition blocks the edge, `slow` for any other network fault on it, undefined if it has none. */
function faultKindOf({ mark }: EdgeState): LineProps['fault'] {
  if (mark === null) return undefined;
  return mark.cut === null ? 'slow' : 'cut';
}

export function EdgeLayer(props: Props) {
  const { layout, edges, overlay, textScale, onLabelsPlaced } = props;
  const states = useEdgeStates(props);
  const space = useMemo(() => labelSpaceOf(layout, edges), [layout, edges]);
  const labels = placeLabels(
    states.flatMap((state) => labelRequestOf(state, textScale, layout.isDense) ?? []),
    space,
  );
  useEffect(() => onLabelsPlaced(labels.map(({ centre, label }) => boxAt(centre, label))));
  return (
    <svg className={styles['edges']} role="img" aria-label={t('topology.edges')}>
      {states.map((state) => (
        <EdgeLine
          key={state.edge.id}
          edge={state.edge}
          tone={toneOf(state)}
          width={lineWidthOf(state.traffic)}
          sent={state.traffic.sent}
          isFlowing={state.traffic.rate + state.traffic.pushedRate > 0}
          isTwoWay={state.traffic.isTwoWay}
          fault={faultKindOf(state)}
          selection={state.selection}
          hasMenu={acceptsFaults(state.edge, layout)}
        />
      ))}
      <TraceHighlight edges={edges} layout={layout} />
      {labels.map((placed) => (
        <Label
          key={placed.edge.id}
          placed={placed}
          isMarked={overlay.marks.has(placed.edge.id)}
          hasMenu={acceptsFaults(placed.edge, layout)}
        />
      ))}
    </svg>
  );
}

function pointerHandlers({ from, to }: GraphEdge, hasMenu: boolean) {
  return {
    onClick: () => selectEdge(from, to),
    onContextMenu: (event: MouseEvent) => {
      if (!hasMenu) return;
      event.preventDefault();
      openActionMenu({ from, to }, event.clientX, event.clientY);
    },
  };
}

type LineProps = {
  edge: GraphEdge;
  tone: EdgeTone;
  width: number;
  sent: number;
  isFlowing: boolean;
  isTwoWay: boolean;
  fault: 'slow' | 'cut' | undefined;
  selection: EdgeState['selection'];
  hasMenu: boolean;
};

const EdgeLine = memo(function EdgeLine(props: LineProps) {
  const { edge, tone, width, sent, isFlowing, isTwoWay, fault, selection, hasMenu } = props;
  const { from, to, kind, paths } = edge;
  return (
    <g
      className={styles['edge']}
      data-testid={`edge-${from}-${to}`}
      data-kind={kind}
      data-tone={tone}
      data-flowing={isFlowing}
      data-fault={fault}
      data-selection={selection}
      {...pointerHandlers(edge, hasMenu)}
    >
      <title>{t(`edge.title.${kind}`, { from, to, sent: formatCount(sent) })}</title>
      <path className={styles['hitArea']} d={paths.line} />
      <path className={styles['line']} d={isTwoWay ? paths.line : paths.startStub + paths.line} strokeWidth={width} />
      <path className={styles['arrow']} d={isTwoWay ? paths.startArrow + paths.endArrow : paths.endArrow} />
    </g>
  );
});

type LabelProps = { placed: PlacedLabel<EdgeLabel>; isMarked: boolean; hasMenu: boolean };

function Label({ placed, isMarked, hasMenu }: LabelProps) {
  const { edge, label, centre } = placed;
  const [width, height] = [label.width / label.scale, label.height / label.scale];
  const firstBaseline = 4 - ((label.lines.length - 1) * LABEL_FONT.lineHeight) / 2;
  return (
    <g
      className={styles['label']}
      data-testid={`${isMarked ? 'mark' : 'label'}-${edge.from}-${edge.to}`}
      transform={`translate(${centre.x} ${centre.y}) scale(${label.scale})`}
      {...pointerHandlers(edge, hasMenu)}
    >
      {label.cut === null ? (
        <rect x={-width / 2} y={-height / 2} width={width} height={height} rx={5} data-tone={label.lines[0]?.tone} />
      ) : (
        <CutSymbol placed={placed} />
      )}
      {label.lines.map(({ text, tone }, row) => (
        <text key={row} y={firstBaseline + row * LABEL_FONT.lineHeight} data-tone={tone}>
          {text}
        </text>
      ))}
    </g>
  );
}

/**
 * Draws the symbol of a partition: a cross in a circle. For a one-way partition, an arrow points in the blocked
 * direction.
 */
function CutSymbol({ placed: { edge, label, position } }: { placed: PlacedLabel<EdgeLabel> }) {
  const [here, ahead] = [pointAt(edge.curve, position), pointAt(edge.curve, position + 0.01)];
  const degrees = (Math.atan2(ahead.y - here.y, ahead.x - here.x) * 180) / Math.PI;
  return (
    <g className={styles['cut']}>
      <circle r={10} />
      <path d="M-4-4 4 4M4-4-4 4" />
      {label.cut !== 'both' && (
        <path transform={`rotate(${label.cut === 'reverse' ? degrees + 180 : degrees})`} d="M13-4 19 0 13 4" />
      )}
    </g>
  );
}
