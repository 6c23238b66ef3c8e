/**
 * The headers beside the workers' and the datanodes' rows (lanes), with node counts and Spawn buttons. They stay in
 * view while the graph is panned.
 */
import { ActionIcon, Button, NativeSelect, NumberInput } from '@mantine/core';
import { useViewport } from '@xyflow/react';
import { IconFocus2 } from 'virtual:icons';
import { memo, useCallback, useState } from 'react';
import type { SpawnableRole } from '#protocol/roles.ts';
import { HOME_HOST } from '#core/reconcile/placement.ts';
import { selectRole, spawnNodes } from '../../actions.ts';
import { getClient } from '../../bridge.ts';
import { t } from '../../messages/i18n.ts';
import { hostName } from '../../parts/display-state.ts';
import { usePolled } from '../../parts/use-polled.ts';
import { readyNodes, useCluster } from '../../stores/cluster-store.ts';
import styles from './lanes.module.css';
import type { Lane } from './layout.ts';
import { RepairLink, useRepairStatus } from './RepairLink.tsx';
import { stickyTops } from './viewport.ts';
import { fireAndForget, onFormSubmit } from '../../event-handlers.ts';

/** Width of the lane headers in CSS pixels. This space is left free when the graph is fitted to the view. */
export const LANE_HEADER_WIDTH = 176;
/** Heights of the parts of a header, in CSS pixels. */
const HEIGHTS = { title: 36, spawn: 32, hostChoice: 32, repairLink: 50 };

/** The space above a header's title, in CSS pixels. */
const TITLE_MARGIN = 12;

type Props = { lanes: Lane[]; height: number; hasControls: boolean; disabled: boolean };

export const LaneHeaders = memo(function LaneHeaders({ lanes, height, hasControls, disabled }: Props) {
  const { y, zoom } = useViewport();
  const hosts = useHosts();
  const repair = useRepairStatus();
  const spawnHeight = hasControls ? HEIGHTS.spawn + (hosts.length > 0 ? HEIGHTS.hostChoice : 0) : 0;
  const heights = lanes.map(
    ({ role }) => HEIGHTS.title + spawnHeight + (role === 'datanode' && repair ? HEIGHTS.repairLink : 0),
  );
  const tops = stickyTops(
    lanes.map((lane) => lane.top * zoom + y - TITLE_MARGIN),
    heights,
    height,
  );
  return (
    <div className={styles['headers']} style={{ width: LANE_HEADER_WIDTH }}>
      {lanes.map(({ role }, at) => (
        <div key={role} className={styles['header']} style={{ transform: `translateY(${tops[at] ?? 0}px)` }}>
          <LaneTitle role={role} hasControls={hasControls} />
          {hasControls && <Spawn role={role} hosts={hosts} disabled={disabled} />}
          {role === 'datanode' && repair && <RepairLink status={repair} />}
        </div>
      ))}
    </div>
  );
});

/** Hosts on which nodes can be spawned; empty for a single-host cluster. */
function useHosts(): string[] {
  const spansHosts = useCluster((snapshot) => snapshot.nodes.some(({ host }) => host !== undefined));
  const read = useCallback(async () => (spansHosts ? getClient().call('hosts.list', undefined) : []), [spansHosts]);
  const others = usePolled(read, () => false);
  return spansHosts && others ? [HOME_HOST, ...others.map(({ name }) => name)] : [];
}

function LaneTitle({ role, hasControls }: { role: SpawnableRole; hasControls: boolean }) {
  const ready = useCluster((snapshot) => readyNodes(role, snapshot).length);
  const all = useCluster(({ nodes }) => nodes.filter((node) => node.role === role).length);
  return (
    <div className={styles['laneTitle']}>
      <h2>{t(`roles.${role}`)}</h2>
      <span className={styles['laneCount']} data-testid={`count-${role}`} data-all={ready === all}>
        {ready === all ? all : `${ready}/${all}`}
      </span>
      {hasControls && (
        <ActionIcon size={22} aria-label={t(`action.select-all.${role}`)} onClick={() => selectRole(role)}>
          <IconFocus2 size={14} />
        </ActionIcon>
      )}
    </div>
  );
}

function Spawn({ role, hosts, disabled }: { role: SpawnableRole; hosts: string[]; disabled: boolean }) {
  const [count, setCount] = useState<number>(1);
  const [selectedHost, selectHost] = useState('');
  // Ignore the selected host if it is not part of the current cluster.
  const host = hosts.includes(selectedHost) ? selectedHost : '';
  return (
    <form
      className={styles['spawn']}
      onSubmit={onFormSubmit(() => fireAndForget(spawnNodes(role, count, host || undefined)))}
    >
      <NumberInput
        aria-label={t(`spawn.count.${role}`)}
        value={count}
        onChange={(value) => setCount(Math.max(1, Number(value) || 1))}
        min={1}
        max={100}
        clampBehavior="strict"
        allowDecimal={false}
        w={56}
        classNames={{ input: styles['spawnCount'] ?? '' }}
        disabled={disabled}
      />
      <Button type="submit" disabled={disabled} aria-label={t(`spawn.${role}`)} data-tour={`spawn-${role}`}>
        {t('action.spawn')}
      </Button>
      {hosts.length > 0 && (
        <NativeSelect
          aria-label={t('spawn.host')}
          value={host}
          onChange={(event) => selectHost(event.currentTarget.value)}
          data={[
            { value: '', label: t('spawn.any-host') },
            ...hosts.map((value) => ({ value, label: hostName(value) })),
          ]}
          w={120}
          disabled={disabled}
        />
      )}
    </form>
  );
}
