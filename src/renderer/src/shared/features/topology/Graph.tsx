/** The topology graph. React Flow provides panning, zooming and selection; the edges and animations are our own. */
import { ReactFlow, ReactFlowProvider, SelectionMode, ViewportPortal } from '@xyflow/react';
import type { Node, NodeChange, ReactFlowProps } from '@xyflow/react';
import '@xyflow/react/dist/base.css';
import { useElementSize } from '@mantine/hooks';
import { IconTerminal2, IconWorld } from 'virtual:icons';
import { useMemo, useState, type CSSProperties, type MouseEvent } from 'react';
import { t } from '../../messages/i18n.ts';
import { openActionMenu } from '../../parts/ActionMenu.tsx';
import { useIsLive } from '../../player/playback.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { useCompareDuringFaults } from '../../stores/comparison-store.ts';
import { clearSelection, selectionStore, selectNodes, useSelection } from '../../stores/selection-store.ts';
import { EdgeLayer } from './EdgeLayer.tsx';
import { faultOverlayOf, type FaultBadge } from './fault-overlay.ts';
import type { Size } from './geometry.ts';
import { handleGraphKey } from './graph-keys.ts';
import { GraphTools } from './GraphTools.tsx';
import { GroupView, type GroupData } from './GroupView.tsx';
import { HostFrames } from './HostFrames.tsx';
import { LaneControls } from './LaneControls.tsx';
import { boxOf } from './layout.ts';
import { neighbourhoodOf } from './links.ts';
import { Motion } from './motion.ts';
import { MotionLayer } from './MotionLayer.tsx';
import nodeStyles from './nodes.module.css';
import { NodeView, type NodeData } from './NodeView.tsx';
import { StoreFrames } from './StoreFrames.tsx';
import styles from './topology.module.css';
import { useParsed } from './use-parsed.ts';
import { useClusterTopology, useEdges, useProjectTopology, type Topology } from './use-topology.ts';
import { useView } from './use-view.ts';
import { ZOOM_MIN } from './viewport.ts';

/** Height of the toolbar below the graph, in CSS pixels. */
const TOOLS_HEIGHT = 36;

/** Draws the pseudo-node that stands for the cluster's clients, or for everything outside a Compose project. */
function ClientView() {
  const isProject = useCluster((snapshot) => snapshot.project !== null);
  const Icon = isProject ? IconWorld : IconTerminal2;
  return (
    <div className={nodeStyles['client']}>
      <Icon size={24} stroke={1.4} />
      <span>{t(isProject ? 'projects.outside' : 'topology.clients')}</span>
    </div>
  );
}

/** React Flow's nodes for the elements of the layout. If `near` is given, all others are dimmed. */
function useFlowNodes(
  { layout, slots }: Topology,
  faultBadges: readonly FaultBadge[],
  near: ReadonlySet<string> | null,
): Node[] {
  const { nodes: selected } = useSelection();
  const badges = useParsed<FaultBadge[]>(JSON.stringify(faultBadges));
  const unselected = useMemo(
    () =>
      layout.placed.map((element): Node => {
        const { id, kind, width, height } = element;
        const { left: x, top: y } = boxOf(element);
        const data: GroupData | NodeData =
          element.kind === 'group'
            ? { role: element.role, members: element.members, slots }
            : { badges: badges.filter(({ node }) => node === id), callers: layout.hubs.get(id)?.length };
        // Groups use the type `tile`, because React Flow reserves `group`.
        const type = kind === 'group' ? 'tile' : kind;
        return { id, type, data, position: { x, y }, width, height, selectable: kind === 'node', selected: false };
      }),
    [layout, slots, badges],
  );
  return useMemo(
    () =>
      unselected.map((node) => {
        if (selected.includes(node.id)) return { ...node, selected: true };
        return near === null || near.has(node.id) ? node : { ...node, className: nodeStyles['far'] ?? '' };
      }),
    [unselected, selected, near],
  );
}

/** Applies click and lasso selection changes to the store. */
function applyChanges(changes: NodeChange[]): void {
  const selects = changes.filter((change) => change.type === 'select');
  if (selects.length === 0) return;
  const next = new Set(selectionStore.getState().nodes);
  for (const { id, selected } of selects) {
    if (selected) next.add(id);
    else next.delete(id);
  }
  selectNodes([...next]);
}

/** Opens a node's context menu. If the node is selected, the menu acts on the whole selection. */
function openNodeMenu(event: MouseEvent, { id, type }: Node): void {
  if (type !== 'node') return;
  event.preventDefault();
  const { nodes } = selectionStore.getState();
  openActionMenu({ nodes: nodes.includes(id) ? nodes : [id] }, event.clientX, event.clientY);
}

function openSelectionMenu(event: MouseEvent): void {
  event.preventDefault();
  openActionMenu({ nodes: selectionStore.getState().nodes }, event.clientX, event.clientY);
}

const FLOW_OPTIONS = {
  nodeTypes: { node: NodeView, tile: GroupView, client: ClientView },
  onNodesChange: applyChanges,
  onPaneClick: clearSelection,
  onNodeContextMenu: openNodeMenu,
  onSelectionContextMenu: openSelectionMenu,
  nodesDraggable: false,
  nodesConnectable: false,
  nodesFocusable: false,
  selectionOnDrag: true,
  selectionMode: SelectionMode.Partial,
  selectionKeyCode: null,
  multiSelectionKeyCode: ['Shift', 'Meta', 'Control'],
  deleteKeyCode: null,
  disableKeyboardA11y: true,
  // The middle and right mouse buttons pan; the left one draws a selection rectangle.
  panOnDrag: [1, 2],
  panOnScroll: true,
  zoomOnDoubleClick: false,
  minZoom: ZOOM_MIN,
  maxZoom: 2,
  proOptions: { hideAttribution: true },
} satisfies ReactFlowProps;

type Props = {
  /** True while the container runtime is not responding, which means that the graph may be out of date. */
  stale: boolean;
  /** Whether to show the graph's buttons. False is for display only, as on a projector. */
  hasControls?: boolean;
};

export function Graph({ stale, hasControls = true }: Props) {
  useCompareDuringFaults();
  const { ref, width, height } = useElementSize();
  const isProject = useCluster((snapshot) => snapshot.project !== null);
  const SystemGraph = isProject ? ProjectGraph : ClusterGraph;
  const area = { width, height: height - TOOLS_HEIGHT };
  return (
    <div
      className={styles['graph']}
      ref={ref}
      data-stale={stale}
      data-has-controls={hasControls}
      data-testid="topology"
    >
      <ReactFlowProvider>
        {width > 0 && <SystemGraph area={area} stale={stale} hasControls={hasControls} />}
      </ReactFlowProvider>
    </div>
  );
}

type SystemProps = Required<Props> & { area: Size };

function ClusterGraph(props: SystemProps) {
  return <Flow topology={useClusterTopology(props.area)} {...props} />;
}

function ProjectGraph(props: SystemProps) {
  return <Flow topology={useProjectTopology(props.area)} {...props} />;
}

function Flow({ topology, area, stale, hasControls }: SystemProps & { topology: Topology }) {
  const { layout, links } = topology;
  const isControllable = useIsLive() && !stale;
  const [showsAllLinks, setShowsAllLinks] = useState(false);
  const edges = useEdges(topology, showsAllLinks);
  const faults = useCluster((snapshot) => snapshot.faults);
  const members = useCluster((snapshot) => snapshot.nodes);
  const overlay = useMemo(() => faultOverlayOf(faults, members, layout, edges), [faults, members, layout, edges]);
  const isProject = layout.flow === 'right';
  const { nodes: selected, edge } = useSelection();
  const near = useMemo(
    () => (isProject ? neighbourhoodOf(selected, edge, links) : null),
    [isProject, selected, edge, links],
  );
  const nodes = useFlowNodes(topology, overlay.badges, near);
  // Only keyboard focus pans the graph. A card that moved on mouse down would miss its click.
  const [focused, setFocused] = useState<string | undefined>();
  const inView = layout.elementOf.get(focused ?? selected.at(-1) ?? edge?.to ?? '');
  const view = useView(layout.box, area, inView === undefined ? null : boxOf(inView));
  const [motion] = useState(() => new Motion());
  return (
    <>
      <div
        className={styles['flow']}
        role="group"
        aria-label={t('topology.graph')}
        tabIndex={0}
        style={{ '--text-scale': view.textScale } as CSSProperties}
        data-zoomed-out={view.textScale > 1.1}
        data-dense={layout.isDense}
        onFocus={({ target }) => setFocused(target.matches(':focus-visible') ? target.dataset['walk'] : undefined)}
        onBlur={() => setFocused(undefined)}
        data-fitted={view.isFitted}
        onKeyDown={(event) => handleGraphKey(event, topology)}
      >
        <ReactFlow {...FLOW_OPTIONS} nodes={nodes} onMove={view.onMove}>
          <ViewportPortal>
            <HostFrames frames={topology.hostFrames} />
            <StoreFrames frames={layout.stores} />
            <EdgeLayer
              layout={layout}
              edges={edges}
              overlay={overlay}
              textScale={view.textScale}
              isDimming={near !== null}
              onLabelsPlaced={(boxes) => motion.setLabels(boxes)}
            />
          </ViewportPortal>
          <MotionLayer motion={motion} layout={layout} edges={edges} />
        </ReactFlow>
      </div>
      <div className={styles['tools']} style={{ height: TOOLS_HEIGHT }}>
        {!isProject && <LaneControls hasControls={hasControls} disabled={!isControllable} />}
        {hasControls && (
          <GraphTools
            view={view}
            topology={topology}
            showsAllLinks={showsAllLinks}
            onShowAllLinks={setShowsAllLinks}
            canInjectFaults={isControllable}
          />
        )}
      </div>
    </>
  );
}
