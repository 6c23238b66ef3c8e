/** Shards tab: replica placement, recovery progress and repair history. */
import { Button, UnstyledButton } from '@mantine/core';
import { useMemo, useState } from 'react';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import {
  unavailableNodes,
  repairStepsOf,
  exposureMs,
  storeIncidentsOf,
  progressOf,
  underReplicationOf,
  type RepairIncident,
  type UnderReplication,
  type RepairStep,
} from '#core/shared/state/recovery.ts';
import { shardGrid, type ShardGrid } from '#core/cluster/records/shard-grid.ts';
import { formatOffset } from '#core/shared/sequence/layout.ts';
import type { Repair } from '#core/shared/state/store-history.ts';
import { formatElapsed, formatBytes, formatCount, formatMs } from '#core/shared/format.ts';
import { spawnNodes } from '../../shared/actions.ts';
import { t } from '../messages/i18n.ts';
import { NodeChip, NodeChips } from '../../shared/parts/NodeChip.tsx';
import { describeReason } from '../../shared/parts/describe-event.ts';
import { fireAndForget } from '../../shared/event-handlers.ts';
import { useNowMs } from '../../shared/stores/clock-store.ts';
import { useCluster } from '../../shared/stores/cluster-store.ts';
import { currentRecovery, useSamplesTick } from '../../shared/stores/samples-store.ts';
import { PropertyList, type Property } from '../../shared/ui/PropertyList.tsx';
import { Outcome, toneOf } from '../../shared/ui/StateText.tsx';
import { Table } from '../../shared/ui/Table.tsx';
import { formatClock } from '../../shared/ui/format-clock.ts';
import { Section } from '../../shared/ui/layout.tsx';
import { showWhatHappened } from '../../shared/features/sequence/what-happened.ts';
import { useVerify, Verdict } from './Replicas.tsx';
import { ShardMatrix } from './ShardMatrix.tsx';
import styles from './records.module.css';

export function ShardsTab() {
  const views = useCluster((snapshot) => snapshot.views);
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const store = useCluster((snapshot) => snapshot.store);
  const grid = useMemo(() => shardGrid(views, nodes, store), [views, nodes, store]);
  const [isTable, setTable] = useState(false);
  return (
    <>
      <Section
        title={t('shards.title')}
        fill={isTable}
        aside={
          <Button variant="subtle" onClick={() => setTable(!isTable)}>
            {t(isTable ? 'shards.as-grid' : 'shards.table')}
          </Button>
        }
      >
        {views.length === 0 && <p className="pad dim">{t('shards.none')}</p>}
        {views.length > 0 && (isTable ? <ShardTable grid={grid} /> : <ShardMatrix grid={grid} />)}
      </Section>
      <div className={styles['repairRow']}>
        <RecoveryStatus />
        <Repairs />
      </div>
    </>
  );
}

/** The shard grid as a table, with a Verify button per shard. */
function ShardTable({ grid }: { grid: ShardGrid }) {
  const nowMs = useNowMs(1_000);
  const replicas = useCluster(({ store }) => store.settings?.replicas ?? 0);
  return (
    <Table
      label={t('shards.title')}
      scroll="long"
      isPlain
      rows={grid.columns}
      keyOf={({ view }) => view.shard}
      columns={[
        { title: t('shards.shard'), num: true, cell: ({ view }) => view.shard },
        { title: t('shards.epoch'), num: true, cell: ({ view }) => view.epoch },
        {
          title: t('shards.state.primary'),
          cell: ({ view: { primary } }) => (primary === null ? '–' : <NodeChip node={primary} />),
        },
        {
          title: t('shards.state.secondary'),
          cell: ({ view: { primary, members } }) => (
            <NodeChips nodes={members.filter((node) => node !== primary)} label={t('shards.state.secondary')} />
          ),
        },
        { title: t('shards.state.joiner'), cell: ({ joiners }) => joiners.join(', ') || '–' },
        {
          title: t('shards.below-for', { replicas }),
          num: true,
          cell: ({ missing, sinceMs }) => (missing === 0 ? '–' : elapsedText(sinceMs, nowMs)),
        },
        { title: t('replicas.title'), wide: true, cell: ({ view }) => <Verification shard={view.shard} /> },
      ]}
    />
  );
}

const elapsedText = (sinceMs: number | null, nowMs: number): string =>
  sinceMs === null ? t('outcome.unknown') : formatElapsed(nowMs - sinceMs);

function Verification({ shard }: { shard: number }) {
  const epoch = useCluster(({ views }) => views[shard]?.epoch);
  const { verification, busy, verify } = useVerify({ shard }, String(epoch));
  return (
    <>
      <Button
        mr="sm"
        loading={busy}
        aria-label={t('replicas.verify-shard', { shard })}
        onClick={verify}
        size="compact-xs"
      >
        {t('replicas.verify')}
      </Button>
      <Verdict verification={verification} />
    </>
  );
}

/** Shows the progress of re-replication. Values that have not been measured are shown as unknown. */
function RecoveryStatus() {
  const nowMs = useNowMs();
  useSamplesTick();
  const snapshot = useCluster((now) => now);
  const underReplication = underReplicationOf(snapshot);
  const unavailable = unavailableNodes(snapshot.nodes);
  return (
    <Section title={t('recovery.title')}>
      <PropertyList
        className="pad"
        properties={[
          ...(underReplication === null
            ? [[t('recovery.under'), t('outcome.unknown')] satisfies Property]
            : propertiesOf(underReplication, snapshot, nowMs)),
          [
            t('recovery.absent'),
            unavailable.length === 0 ? t('recovery.none-absent') : <AbsentNodes nodes={unavailable} nowMs={nowMs} />,
          ],
        ]}
      />
      {underReplication !== null && underReplication.replicasWithoutNode > 0 && (
        <div className="stack pad">
          <span>{t('recovery.no-room')}</span>
          <Button onClick={() => fireAndForget(spawnNodes('datanode', 1))}>{t('spawn.datanode')}</Button>
        </div>
      )}
      {underReplication !== null && underReplication.lost > 0 && (
        <p className="pad" role="status">
          {t('store.shards-gone', { count: underReplication.lost })}
        </p>
      )}
    </Section>
  );
}

const AbsentNodes = ({ nodes, nowMs }: { nodes: ReturnType<typeof unavailableNodes>; nowMs: number }) =>
  nodes.map(({ node, sinceMs }) => (
    <span key={node} className="row">
      <NodeChip node={node} />
      <span className="num">{t('age.since', { age: formatElapsed(nowMs - sinceMs) })}</span>
    </span>
  ));

function propertiesOf(underReplication: UnderReplication, { store }: ClusterSnapshot, nowMs: number): Property[] {
  const { underReplicated, shards, replicasMissing, transfersRunning: running, unwritable } = underReplication;
  const { bytesRemaining, bytesPerSecond, etaMs } = progressOf(store, underReplication, currentRecovery(), nowMs);
  // An exposure is a period in which some shard was under-replicated.
  const lastExposure = store.exposures.findLast(({ toMs }) => toMs !== null);
  const bytes = (count: number | null, unit = ''): string =>
    count === null ? t('outcome.unknown') : `${formatBytes(Math.round(count))}${unit}`;
  const properties: Property[] = [
    [t('recovery.under'), t('recovery.under-value', { short: underReplicated, shards })],
    [t('recovery.replicas'), t('recovery.replicas-value', { missing: Math.max(replicasMissing, running), running })],
  ];
  if (unwritable > 0)
    properties.push([t('recovery.unwritable'), t('recovery.under-value', { short: unwritable, shards })]);
  properties.push([t('recovery.bytes'), bytes(bytesRemaining)]);
  if (replicasMissing + running > 0) {
    properties.push([t('recovery.rate'), bytes(bytesPerSecond, '/s')]);
    properties.push([t('recovery.eta'), etaText(underReplication, etaMs, nowMs)]);
  }
  if (underReplicated > 0) properties.push([t('recovery.exposed'), exposedText(underReplication, nowMs)]);
  if (lastExposure) {
    const age = formatElapsed(exposureMs(lastExposure, nowMs));
    properties.push([
      t('recovery.last-exposure'),
      t('recovery.last-exposure-value', { age, shards: lastExposure.shards }),
    ]);
  }
  return properties;
}

/**
 * Returns the time until recovery ends, or what recovery is waiting for: the lost node's return (until `dueAtMs`), or a
 * spare datanode.
 */
function etaText(underReplication: UnderReplication, etaMs: number | null, nowMs: number): string {
  const { transfersRunning, replicasWithoutNode, dueAtMs } = underReplication;
  const waitMs = dueAtMs === null ? 0 : dueAtMs - nowMs;
  if (transfersRunning === 0 && waitMs > 0) return t('recovery.wait-due', { age: formatElapsed(waitMs) });
  if (replicasWithoutNode > 0) return t('recovery.wait-node');
  return etaMs === null ? t('outcome.unknown') : formatElapsed(etaMs);
}

function exposedText({ exposedSinceMs, isSinceKnown }: UnderReplication, nowMs: number): string {
  if (exposedSinceMs === null) return t('outcome.unknown');
  const age = formatElapsed(nowMs - exposedSinceMs);
  return isSinceKnown ? age : t('recovery.exposed-at-least', { age });
}

/** Repairs grouped by cause, newest first; each group expands to its events and replica transfers. */
function Repairs() {
  const store = useCluster((snapshot) => snapshot.store);
  const incidents = useMemo(() => storeIncidentsOf(store), [store]);
  const [chosen, setChosen] = useState<string | null>(null);
  // `chosen` is null by default, which expands the newest incident. The value '' collapses all incidents.
  const openId = chosen ?? incidents[0]?.id ?? null;
  return (
    <Section title={t('repair.title')} fill>
      {incidents.length === 0 && <p className="pad dim">{t('repair.none')}</p>}
      <div className="scroll" tabIndex={0} role="group" aria-label={t('repair.title')}>
        {incidents.map((incident) => (
          <IncidentView
            key={incident.id}
            incident={incident}
            isOpen={incident.id === openId}
            onToggle={() => setChosen(incident.id === openId ? '' : incident.id)}
          />
        ))}
      </div>
    </Section>
  );
}

type IncidentProps = { incident: RepairIncident; isOpen: boolean; onToggle: () => void };

function IncidentView({ incident, isOpen, onToggle }: IncidentProps) {
  const { reason, repairs, startedAtMs, endedAtMs, loss, waitingShards } = incident;
  const finished = repairs.filter(({ end }) => end?.how === 'finished').length;
  const abandoned = repairs.filter(({ end }) => end?.how === 'abandoned').length;
  const running = repairs.filter(({ end }) => end === null).length;
  const parts = repairs.length === 0 ? [] : [t('repair.summary', { copies: repairs.length, finished })];
  if (waitingShards > 0) parts.push(t('repair.waiting', { count: waitingShards }));
  if (abandoned > 0) parts.push(t('repair.given-up', { count: abandoned }));
  if (running > 0) parts.push(t('repair.running', { count: running }));
  if (endedAtMs !== null) parts.push(formatMs(endedAtMs - startedAtMs));
  return (
    <div>
      <UnstyledButton className={styles['incidentHead'] ?? ''} aria-expanded={isOpen} onClick={onToggle}>
        <span className="num">{formatClock(loss?.atMs ?? startedAtMs)}</span>
        <strong>{describeReason(reason)}</strong>
        <span className="dim">{parts.join(' · ')}</span>
      </UnstyledButton>
      {isOpen && (
        <div className={styles['incidentBody']}>
          <div>
            <RepairSteps incident={incident} />
            {reason.code === 'dead' && loss !== null && (
              <Button variant="subtle" onClick={() => showWhatHappened(reason.node, loss.atMs)}>
                {t('outage.title', { node: reason.node })}
              </Button>
            )}
          </div>
          {repairs.length > 0 && (
            <div className="section" style={{ height: 190 }}>
              <RepairTable repairs={repairs} />
            </div>
          )}
        </div>
      )}
    </div>
  );
}

function RepairSteps({ incident }: { incident: RepairIncident }) {
  const steps = repairStepsOf(incident);
  const firstMs = steps[0]?.atMs ?? 0;
  return (
    <ol className={`story ${styles['chain']}`} aria-label={t('repair.chain')}>
      {steps.map((step) => (
        <li key={`${step.what}-${step.atMs}`} data-tone={toneOf(step.what)}>
          <span className="num">{formatClock(step.atMs, true)}</span>{' '}
          <span className="num dim">{formatOffset(step.atMs - firstMs)}</span> <span>{describe(step)}</span>
        </li>
      ))}
    </ol>
  );
}

/** Returns the text for one step in the history of a repair incident. */
function describe(step: RepairStep): string {
  const { node = '' } = step;
  switch (step.what) {
    case 'asked':
      // A request to kill or remove the node.
      return t('repair.step.asked', { node, by: t(`actor.${step.by}`) });
    case 'exited':
      return t('repair.step.exited', { node, cause: t(`cause.${step.cause}`) });
    case 'dead':
    case 'back':
      // `back` means that the node was relaunched.
      return t(`repair.step.${step.what}`, { node });
    case 'lost':
      return t('repair.step.lost', {
        shards: step.shards,
        nodes: step.nodes.join(', '),
        reason: describeReason(step.reason),
      });
    case 'finished': {
      const { transfers, records, bytes } = step;
      return t('repair.step.finished', {
        copies: transfers,
        count: records,
        records: formatCount(records),
        bytes: formatBytes(bytes),
      });
    }
    case 'abandoned':
      return t('repair.step.abandoned', { copies: step.transfers, reason: describeReason(step.reason) });
    case 'started':
    case 'unseen':
      // `unseen` transfers ended while Orrery was disconnected from the headnode.
      return t(`repair.step.${step.what}`, { copies: step.transfers });
    case 'joined':
      return t('repair.step.joined', { shards: step.shards });
  }
}

function RepairTable({ repairs }: { repairs: readonly Repair[] }) {
  useSamplesTick();
  // Maps the ID of each running repair to its progress: the bytes sent and the total.
  const progressById = new Map(currentRecovery()?.running.map(([id, ...bytes]) => [id, bytes]));
  return (
    <Table
      label={t('repair.transfers')}
      scroll="long"
      isPlain
      rows={repairs}
      keyOf={({ repair, startedAtMs }) => `${repair}-${startedAtMs}`}
      columns={[
        { title: t('shards.shard'), num: true, cell: ({ shard }) => shard },
        { title: t('field.from'), cell: ({ from }) => <NodeChip node={from} /> },
        { title: t('field.to'), cell: ({ to }) => <NodeChip node={to} /> },
        {
          title: t('shards.epoch'),
          num: true,
          cell: ({ loss, joined }) => `${loss?.epoch ?? '–'} → ${joined?.epoch ?? '–'}`,
        },
        { title: t('field.size'), num: true, cell: (row) => sizeText(row, progressById.get(row.repair)) },
        { title: t('field.outcome'), cell: (repair) => <RepairOutcome repair={repair} /> },
      ]}
    />
  );
}

function RepairOutcome({ repair: { repair, end } }: { repair: Repair }) {
  const how = end?.how ?? 'running';
  return (
    <Outcome status={how} title={end?.how === 'abandoned' ? describeReason(end.reason) : repair}>
      {t(`repair.end.${how}`)}
      {end?.how === 'finished' && ` · ${formatMs(end.tookMs)}`}
    </Outcome>
  );
}

/** `sent` is a running transfer's progress: the bytes sent, and the total if it is known. */
function sizeText({ end }: Repair, sent: [number, number | null] | undefined): string {
  if (end?.how === 'finished') return formatBytes(end.bytes);
  if (end !== null || sent === undefined) return '–';
  const [done, total] = sent;
  return total === null ? formatBytes(done) : `${formatBytes(done)} / ${formatBytes(total)}`;
}
