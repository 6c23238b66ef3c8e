/**
 * Draws a group of up to 25 nodes as one tile, with a dot for each node. Grouping keeps a graph of a thousand nodes
 * readable. `slots` gives each node a number, which determines the position of its dot.
 */
import { memo, type MouseEvent } from 'react';
import type { NodeProps } from '@xyflow/react';
import type { Role } from '#protocol/roles.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { nodeNumber } from '#core/shared/state/node-names.ts';
import { t } from '../../messages/i18n.ts';
import { displayStateOf, isNodeUp, type DisplayState } from '../../parts/display-state.ts';
import { useNodes } from '../../stores/cluster-store.ts';
import { selectNodes, toggleNode, useSelection } from '../../stores/selection-store.ts';
import { GROUP_SIZE } from './cluster-layout.ts';
import type { Point } from './geometry.ts';
import styles from './nodes.module.css';

export type GroupData = { role: Role; members: string[]; slots: ReadonlyMap<string, number> };

const hasEnded = (displayState: DisplayState): boolean => displayState === 'dead' || displayState === 'crashed';

const DOT_SPACING = 22;

/** Offset of a dot from the centre of its group's 5×5 grid. */
function dotOffset(index: number): Point {
  return { x: ((index % 5) - 2) * DOT_SPACING, y: (Math.floor(index / 5) - 2) * DOT_SPACING };
}

const select = (event: MouseEvent, nodes: string[]): void => {
  event.stopPropagation();
  const [only] = nodes;
  if (event.shiftKey && only !== undefined && nodes.length === 1) toggleNode(only);
  else selectNodes(nodes);
};

export const GroupView = memo(function GroupView({ id, data }: NodeProps) {
  const { role, members, slots } = data as GroupData;
  const nodes = useNodes(members);
  const { nodes: selected } = useSelection();
  const ready = nodes.filter(isNodeUp).length;
  const dead = nodes.filter((node) => hasEnded(displayStateOf(node))).length;
  const numbers = nodes.map((node) => nodeNumber(node.node));
  const range = `${Math.min(...numbers)}–${Math.max(...numbers)}`;
  const isSelected = nodes.some((node) => selected.includes(node.node));
  return (
    <div className={styles['group']} data-selected={isSelected} data-role={role}>
      <button
        type="button"
        className={styles['groupHead']}
        data-walk={id}
        tabIndex={-1}
        aria-pressed={isSelected}
        onClick={(event) => select(event, members)}
      >
        <span className="visually-hidden">
          {t('topology.group-label', { role: t(`roles.${role}`), range, ready, dead })}
        </span>
        <span aria-hidden="true">{range}</span>
        <span aria-hidden="true" className={styles['groupCount']} data-dead={dead > 0}>
          {dead > 0 ? `${ready} + ${dead}†` : ready}
        </span>
      </button>
      <Dots nodes={nodes} slots={slots} selected={selected} />
    </div>
  );
});

type DotsProps = { nodes: NodeSnapshot[]; slots: ReadonlyMap<string, number>; selected: readonly string[] };

function Dots({ nodes, slots, selected }: DotsProps) {
  return (
    <svg className={styles['dots']} width={116} height={116} viewBox="-58 -58 116 116" aria-hidden="true">
      {nodes.map((node) => {
        const displayState = displayStateOf(node);
        const { x, y } = dotOffset((slots.get(node.node) ?? 0) % GROUP_SIZE);
        return (
          <g
            key={node.node}
            className={styles['dot']}
            data-state={displayState}
            data-selected={selected.includes(node.node)}
            transform={`translate(${x} ${y})`}
            onClick={(event) => select(event, [node.node])}
          >
            <title>{`${node.node} · ${t(`state.${displayState}`)}`}</title>
            {node.role === 'worker' ? <circle r={7} /> : <rect x={-6} y={-7} width={12} height={14} rx={3} />}
            {hasEnded(displayState) && <path d="M-3.5-3.5 3.5 3.5M3.5-3.5-3.5 3.5" />}
          </g>
        );
      })}
    </svg>
  );
}
