/**
 * Inspector view of one edge of the graph. Shows its message counters or, in a Compose project, its connections by
 * purpose (such as calls or replication).
 */
import { Fragment } from 'react';
import type { Heartbeats } from '#core/shared/services/heartbeats.ts';
import type { Connection } from '#core/shared/services/traffic.ts';
import { fixed, formatBytes, formatCount, formatMs, rateDecimals } from '#core/shared/format.ts';
import { t } from '../../messages/i18n.ts';
import { allConnections, edgeOf, useSamplesTick } from '../../stores/samples-store.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { projectLinks } from '../../parts/project-links.ts';
import { Table } from '../../ui/Table.tsx';
import { NodeChip } from '../../parts/NodeChip.tsx';
import { FaultsTab } from './FaultsTab.tsx';
import { PropertyList, type Property } from '../../ui/PropertyList.tsx';

const formatPerS = (rate: number): string => fixed(rate, rateDecimals(rate));

export function EdgeDetails({ from, to }: { from: string; to: string }) {
  useSamplesTick();
  const forward = edgeOf(from, to);
  const stores = useCluster((snapshot) => snapshot.replicatedStores);
  const links = projectLinks(allConnections(), stores).filter((link) => link.from === from && link.to === to);
  const connections = links.flatMap(({ kind, connections: all }) => all.map((connection) => ({ kind, connection })));
  const isProject = useCluster((snapshot) => snapshot.project !== null);
  const reverse = isProject ? undefined : edgeOf(to, from);
  const counts = (edge: typeof forward): Property[] => [
    [t('field.sent'), formatCount(edge?.sent ?? 0)],
    [t('field.ok'), formatCount(edge?.ok ?? 0)],
    [t('field.failed'), formatCount(edge?.failed ?? 0)],
    [t('field.in-flight'), formatCount(edge?.inFlight ?? 0)],
  ];
  return (
    <div className="stack pad scroll" tabIndex={0} role="group" aria-label={t('edge.counters')}>
      <div className="row">
        <NodeChip node={from} /> <span aria-hidden="true">→</span> <NodeChip node={to} />
      </div>
      {connections.length === 0 && <p className="dim">{t(isProject ? 'edge.gone' : 'edge.text')}</p>}
      {connections.map(({ kind, connection }) => (
        <Fragment key={`${kind} ${connection.port}/${connection.transport}`}>
          {kind !== 'calls' && <p className="dim">{t(`edge.about.${kind}`, { from, to })}</p>}
          <PropertyList properties={connectionProperties(connection, kind === 'replication')} />
          {kind !== 'replication' && connection.commands.length > 0 && <Commands commands={connection.commands} />}
        </Fragment>
      ))}
      {!isProject && <PropertyList properties={counts(forward)} />}
      {reverse && (
        <>
          <h3>{t('edge.reverse', { from: to, to: from })}</h3>
          <PropertyList properties={counts(reverse)} />
        </>
      )}
      {from !== 'client' && (
        <FaultsTab target={{ from, to }} ports={[...new Set(connections.map(({ connection }) => connection.port))]} />
      )}
    </div>
  );
}

/** Commands on this connection, the most frequent first. */
function Commands({ commands }: Pick<Connection, 'commands'>) {
  return (
    <Table
      label={t('projects.commands')}
      rows={commands}
      keyOf={({ name }) => name}
      isPlain
      columns={[
        { title: t('projects.command'), wide: true, mono: true, cell: ({ name }) => name },
        { title: t('projects.per-s'), num: true, cell: ({ requestsPerS }) => formatPerS(requestsPerS) },
        { title: t('field.failed-per-s'), num: true, cell: ({ failedPerS }) => formatPerS(failedPerS) },
        { title: t('projects.median'), num: true, cell: ({ p50Ms }) => formatMs(p50Ms) },
      ]}
    />
  );
}

/**
 * Returns the properties to show for a connection. Replication has no requests and responses, so it shows throughput
 * instead of failures and latency.
 */
function connectionProperties({ port, transport, ...stats }: Connection, isReplication: boolean): Property[] {
  const {
    protocol,
    open,
    requestsPerS,
    pushedPerS = 0,
    failedPerS,
    unclearPerS,
    p50Ms,
    p99Ms,
    heartbeats,
    group,
  } = stats;
  const accuracy = describeAccuracy(stats);
  // `pushedPerS` counts messages that the server sent unprompted. `requestsPerS` includes them.
  const callProperties: Property[] = [
    [t('field.requests-per-s'), formatPerS(Math.max(0, requestsPerS - pushedPerS))],
    pushedPerS > 0 && [t('field.pushed-per-s'), formatPerS(pushedPerS)],
    [t('field.failed-per-s'), formatPerS(failedPerS)],
    unclearPerS > 0 && [t('field.unclear-per-s'), formatPerS(unclearPerS)],
    [t('field.latency-p50'), formatMs(p50Ms)],
    [t('field.latency-p99'), formatMs(p99Ms)],
  ];
  const replicationProperties: Property[] = [
    [t('edge.messages-per-s'), formatPerS(pushedPerS)],
    [t('edge.throughput'), `${formatBytes(Math.round(stats.bytesPerS))}/s`],
  ];
  return [
    [t('field.protocol'), `${protocol} · ${port}/${transport}${group === null ? '' : ` · ${group}`}`],
    [t('field.open-connections'), formatCount(open)],
    ...(isReplication ? replicationProperties : callProperties),
    accuracy !== null && [t('field.accuracy'), accuracy],
    heartbeats !== null && [t('page.heartbeats'), describeHeartbeats(heartbeats)],
  ];
}

/** Explains that a connection's figures are incomplete or sampled. Returns null if all traffic was measured. */
function describeAccuracy({
  isIncomplete,
  sampledOneIn,
}: Pick<Connection, 'isIncomplete' | 'sampledOneIn'>): string | null {
  if (isIncomplete) return t('projects.incomplete');
  return sampledOneIn > 1 ? t('projects.sampled', { part: sampledOneIn }) : null;
}

function describeHeartbeats({ everyMs, silentMs, isMissing }: Heartbeats): string {
  const values = { every: formatMs(everyMs), silent: formatMs(silentMs) };
  return t(isMissing ? 'projects.heartbeats-missing' : 'projects.heartbeats', values);
}
