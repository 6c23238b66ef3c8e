/** The graph's nodes as a table, with the same data and selection. */
import { Anchor, Checkbox } from '@mantine/core';
import { membershipOf } from '#core/shared/state/replicated-store.ts';
import type { ClusterSnapshot, NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { formatElapsed, formatBytes, formatPercent } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { useNowMs } from '../../stores/clock-store.ts';
import { displayStateOf, roleName } from '../../parts/display-state.ts';
import { useMembers, useCluster } from '../../stores/cluster-store.ts';
import { currentBeatOf, usageOf, useSamplesTick } from '../../stores/samples-store.ts';
import { selectNodes, toggleNode, useSelection } from '../../stores/selection-store.ts';
import { NodeIcon } from '../../parts/NodeIcon.tsx';
import { StateText } from '../../ui/StateText.tsx';
import { RowButton, Table, type Column } from '../../ui/Table.tsx';
import { hasFailureToExplain, showWhatHappened } from '../sequence/what-happened.ts';
import { faultBadgesOn } from './fault-overlay.ts';
import { statusOf } from './node-status.ts';
import { describeLeadership } from './StoreFrames.tsx';

/** Returns the status text of the node's card, with any problem described in full. */
function describeStatus(node: NodeSnapshot, snapshot: ClusterSnapshot, nowMs: number): string {
  const { lines, note } = statusOf(node, snapshot, nowMs);
  // Omit a service's second status line. It holds CPU and memory usage, which have their own columns.
  const activity = (node.role === 'service' ? lines.slice(0, 1) : lines).join(', ');
  const membership = membershipOf(snapshot.replicatedStores, node.node);
  const leadership = membership && describeLeadership(membership.store);
  const storeWarning = leadership?.tone && leadership.text;
  const faults = faultBadgesOn(node, snapshot).map(({ text }) => text);
  return [...new Set([activity, note?.text, storeWarning, ...faults, node.trouble?.text])].filter(Boolean).join('; ');
}

/** Returns the columns for last heartbeat and requests in flight, which only the built-in cluster's nodes report. */
function heartbeatColumns(nowMs: number): Column<NodeSnapshot>[] {
  const age = (node: NodeSnapshot): string => {
    const beat = currentBeatOf(node);
    return beat ? formatElapsed(nowMs - beat.atMs) : '–';
  };
  return [
    { title: t('field.last-beat'), num: true, cell: age },
    {
      title: t('field.in-flight'),
      num: true,
      hideWhenNarrow: true,
      cell: (node) => currentBeatOf(node)?.inFlight ?? '–',
    },
  ];
}

export function NodeTable() {
  const nodes = useMembers();
  const snapshot = useCluster((current) => current);
  const { nodes: selected } = useSelection();
  const nowMs = useNowMs();
  useSamplesTick();
  const areAllSelected = nodes.length > 0 && selected.length === nodes.length;
  const selectAll = (
    <Checkbox
      aria-label={t('action.select-all.all')}
      checked={areAllSelected}
      indeterminate={selected.length > 0 && !areAllSelected}
      onChange={() => selectNodes(areAllSelected ? [] : nodes.map((node) => node.node))}
    />
  );
  return (
    <Table
      label={t('topology.nodes')}
      scroll="long"
      rows={nodes}
      keyOf={({ node }) => node}
      isChosen={({ node }) => selected.includes(node)}
      columns={[
        {
          title: selectAll,
          cell: ({ node }) => (
            <Checkbox
              aria-label={t('action.select-node', { node })}
              checked={selected.includes(node)}
              onChange={() => toggleNode(node)}
            />
          ),
        },
        {
          title: t('field.node'),
          mono: true,
          cell: ({ node }) => <RowButton onClick={() => selectNodes([node])}>{node}</RowButton>,
        },
        {
          title: t('field.role'),
          cell: (node) => (
            <span style={{ display: 'flex', gap: 6, alignItems: 'center' }}>
              <NodeIcon node={node} size={18} />
              {membershipOf(snapshot.replicatedStores, node.node)?.store.product ?? roleName(node)}
            </span>
          ),
        },
        { title: t('field.state'), cell: (node) => <StateText state={displayStateOf(node)} /> },
        ...(snapshot.project === null ? heartbeatColumns(nowMs) : []),
        { title: t('field.cpu'), num: true, cell: (node) => formatPercent(usageOf(node)?.cpuShare) },
        { title: t('field.memory'), num: true, cell: (node) => formatBytes(usageOf(node)?.memoryBytes) },
        { title: t('field.status'), wide: true, cell: (node) => describeStatus(node, snapshot, nowMs) },
        {
          title: <span className="visually-hidden">{t('field.actions')}</span>,
          cell: (node) =>
            hasFailureToExplain(node) && (
              <Anchor component="button" size="xs" onClick={() => showWhatHappened(node.node)}>
                {t('action.explain')}
              </Anchor>
            ),
        },
      ]}
    />
  );
}
