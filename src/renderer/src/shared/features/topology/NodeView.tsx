/**
 * A node's card, with its icon, name and status. A dead node's card also has the buttons "Respawn" and "What
 * happened?".
 */
import { memo, useId, use } from 'react';
import type { NodeProps } from '@xyflow/react';
import { IconCrown } from 'virtual:icons';
import { useStore } from 'zustand';
import { membershipOf } from '#core/shared/state/replicated-store.ts';
import {
  hasFinished,
  isTombstoned,
  type ClusterSnapshot,
  type NodeSnapshot,
} from '#core/shared/state/cluster-snapshot.ts';
import { respawnNodes } from '../../actions.ts';
import { fireAndForget } from '../../event-handlers.ts';
import { t } from '../../messages/i18n.ts';
import { displayStateOf, roleName } from '../../parts/display-state.ts';
import { NodeIcon } from '../../parts/NodeIcon.tsx';
import { Slots } from '../../parts/slots.ts';
import { shardCountOf } from '../../parts/shard-counts.ts';
import { useNowMs } from '../../stores/clock-store.ts';
import { useCluster, useNode, useRequest } from '../../stores/cluster-store.ts';
import { useSamplesTick } from '../../stores/samples-store.ts';
import { selectionStore, useIsSelected } from '../../stores/selection-store.ts';
import { hasFailureToExplain, showWhatHappened } from '../sequence/what-happened.ts';
import type { FaultBadge } from './fault-overlay.ts';
import { statusOf, type StatusNote } from './node-status.ts';
import styles from './nodes.module.css';

/** `callers` is set for a hub, whose edges are hidden by default. */
export type NodeData = { badges?: FaultBadge[]; callers?: number | undefined };

export const NodeView = memo(function NodeView({ id, data }: NodeProps) {
  const node = useNode(id);
  const { badges = [], callers } = data as NodeData;
  return node ? <Card node={node} badges={badges} callers={callers} /> : null;
});

/**
 * Returns `sole` if the node is the only leader of its store, and `contested` if it is one of several leaders (split
 * brain).
 */
function leadershipOf({ replicatedStores }: ClusterSnapshot, node: string): 'sole' | 'contested' | undefined {
  const leaders = membershipOf(replicatedStores, node)?.store.leaders ?? [];
  if (!leaders.includes(node)) return undefined;
  return leaders.length === 1 ? 'sole' : 'contested';
}

function Card({ node, badges, callers }: Required<NodeData> & { node: NodeSnapshot }) {
  const { ServiceBadge } = use(Slots);
  const name = node.node;
  const descriptionId = useId();
  const isSelected = useIsSelected(name);
  const request = useRequest(useStore(selectionStore, (selection) => selection.request));
  const leadership = useCluster((snapshot) => leadershipOf(snapshot, name));
  const shardRatio = useCluster(({ views }) =>
    node.role === 'datanode' && views.length > 0 ? shardCountOf(views, name).held / views.length : undefined,
  );
  const state = displayStateOf(node);
  const canRespawn = isTombstoned(node) && !hasFinished(node) && node.external === undefined;
  const canExplain = hasFailureToExplain(node);
  return (
    <>
      <div
        className={styles['card']}
        data-role={node.role}
        data-external={node.external}
        data-state={state}
        data-leader={leadership}
        data-selected={isSelected}
        data-in-request={request?.worker === name || request?.replicas.includes(name)}
        data-has-actions={canRespawn || canExplain}
      >
        <button
          type="button"
          className={styles['target']}
          data-walk={name}
          data-testid={`node-${name}`}
          data-state={state}
          title={[name, node.trouble?.text].filter(Boolean).join('\n')}
          aria-label={t('topology.node-label', { node: name, role: roleName(node), state: t(`state.${state}`) })}
          aria-describedby={`${descriptionId}-status ${descriptionId}-badge`}
          aria-pressed={isSelected}
          tabIndex={-1}
        />
        <NodeIcon node={node} size={canRespawn || canExplain ? 30 : 40} level={shardRatio} />
        <div className={styles['text']}>
          <span className={styles['name']}>{name}</span>
          <div id={`${descriptionId}-status`} className={styles['status']}>
            <Status node={node} isLeader={leadership !== undefined} callers={callers} />
          </div>
        </div>
        {(canRespawn || canExplain) && <Actions node={name} canRespawn={canRespawn} canExplain={canExplain} />}
      </div>
      <Badge id={`${descriptionId}-badge`} badges={badges} />
      {node.service && <ServiceBadge service={node.service.service || name} />}
    </>
  );
}

/**
 * Shows the status lines under a node's name. A separate component, so that the rest of the card does not render again
 * on every measurement, event and clock tick.
 */
function Status({ node, isLeader, callers }: { node: NodeSnapshot; isLeader: boolean; callers: number | undefined }) {
  const nowMs = useNowMs(node.state === 'suspect' || node.state === 'starting' ? undefined : 1_000);
  const snapshot = useCluster((current) => current);
  useSamplesTick();
  const { lines, note } = statusOf(node, snapshot, nowMs);
  const shown = callers === undefined ? lines : [t('topology.hub-callers', { count: callers })];
  return (
    <>
      {lines.length > 0 && <Activity lines={shown} isLeader={isLeader} />}
      {note !== null && <Note node={node} note={note} />}
    </>
  );
}

function Activity({ lines: [first, second], isLeader }: { lines: string[]; isLeader: boolean }) {
  return (
    <>
      <span className={styles['activity']}>
        {isLeader && <IconCrown size={14} />}
        {first}
      </span>{' '}
      {second !== undefined && <span className={styles['figure']}>{second}</span>}
    </>
  );
}

function Note({ node, note }: { node: NodeSnapshot; note: StatusNote }) {
  const testId = node.state === 'dead' && node.tombstone ? `tombstone-${node.node}` : undefined;
  return (
    <span className={styles['note']} data-tone={note.tone} data-testid={testId}>
      {note.text}
    </span>
  );
}

function Actions({ node, canRespawn, canExplain }: { node: string; canRespawn: boolean; canExplain: boolean }) {
  return (
    <div className={styles['actions']}>
      {canRespawn && (
        <button type="button" onClick={() => fireAndForget(respawnNodes([node]))}>
          {t('action.respawn')}
          <span className="visually-hidden"> {node}</span>
        </button>
      )}
      {canExplain && (
        <button type="button" onClick={() => showWhatHappened(node)}>
          {t('action.explain')}
          <span className="visually-hidden"> {node}</span>
        </button>
      )}
    </div>
  );
}

/** Badge for the network faults on a node. The card has room for only one, so several are shown as a count. */
function Badge({ id, badges }: { id: string; badges: FaultBadge[] }) {
  const [first] = badges;
  if (first === undefined) return <span id={id} hidden />;
  return (
    <span
      id={id}
      className={styles['badge']}
      data-cut={badges.some(({ isCut }) => isCut)}
      data-testid={`badge-${first.node}`}
      title={badges.map(({ text }) => text).join('\n')}
    >
      {badges.length === 1 ? first.text : t('badge.several', { count: badges.length })}
    </span>
  );
}
