/** The number of workers and datanodes with their Spawn buttons, and the state of re-replication. */
import { ActionIcon, Button, NativeSelect, NumberInput } from '@mantine/core';
import { IconFocus2 } from 'virtual:icons';
import { memo, useState } from 'react';
import type { SpawnableRole } from '#protocol/roles.ts';
import { HOME_HOST } from '#core/shared/state/node-names.ts';
import { selectRole, spawnNodes } from '../../actions.ts';
import { getClient } from '../../bridge.ts';
import { t } from '../../messages/i18n.ts';
import { hostName, isNodeUp } from '../../parts/display-state.ts';
import { useFetched } from '../../parts/use-fetched.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import styles from './lanes.module.css';
import { RepairLink, useRepairStatus } from './RepairLink.tsx';
import { fireAndForget, onFormSubmit } from '../../event-handlers.ts';

const LANES: readonly SpawnableRole[] = ['worker', 'datanode'];

type Props = { hasControls: boolean; disabled: boolean };

export const LaneControls = memo(function LaneControls({ hasControls, disabled }: Props) {
  const hosts = useHosts();
  const repair = useRepairStatus();
  return (
    <>
      {LANES.map((role) => (
        <div key={role} className={styles['lane']}>
          <LaneTitle role={role} hasControls={hasControls} />
          {hasControls && <Spawn role={role} hosts={hosts} disabled={disabled} />}
        </div>
      ))}
      {repair && <RepairLink status={repair} />}
    </>
  );
});

const listHosts = () => getClient().call('hosts.list', undefined);

/** Hosts on which nodes can be spawned; empty for a single-host cluster, and where Kubernetes chooses. */
function useHosts(): string[] {
  const spansHosts = useCluster(
    ({ engine, nodes }) => engine?.name !== 'kubernetes' && nodes.some(({ host }) => host !== undefined),
  );
  const others = useFetched(spansHosts ? listHosts : null).value;
  return others ? [HOME_HOST, ...others.map(({ name }) => name)] : [];
}

function LaneTitle({ role, hasControls }: { role: SpawnableRole; hasControls: boolean }) {
  const ready = useCluster(({ nodes }) => nodes.filter((node) => node.role === role && isNodeUp(node)).length);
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
        hideControls
        w={44}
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
