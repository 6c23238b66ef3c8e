/**
 * The graph's edges as a table, with their counters, current traffic and faults. Includes edges that the graph hides by
 * default.
 */
import type { EdgeCount } from '#protocol/stream.ts';
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import { formatCount } from '#core/shared/format.ts';
import { isTombstoned, type ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { monitorOf } from '#core/shared/state/node-names.ts';
import { t } from '../../messages/i18n.ts';
import { describeEdgeFaults } from '../../parts/describe-fault.ts';
import { faultsByEdge, type EdgeFaults } from '../../parts/fault-marks.ts';
import { projectLinks } from '../../parts/project-links.ts';
import { useCluster } from '../../stores/cluster-store.ts';
import { allConnections, forEachEdge, useSamplesTick } from '../../stores/samples-store.ts';
import { selectEdge, useSelection } from '../../stores/selection-store.ts';
import { RowButton, Table, type Column } from '../../ui/Table.tsx';
import { trafficLines } from './edge-label.ts';
import { NO_TRAFFIC, projectTraffic, type EdgeTraffic } from './edge-traffic.ts';
import type { Link, Pair } from './links.ts';

type Row = Link & EdgeCount & { traffic: EdgeTraffic; fault: string };
type Faults = ReadonlyMap<string, EdgeFaults>;

const reversed = ({ from, to }: Pair): Pair => ({ from: to, to: from });

function faultText(pair: Pair, faults: Faults): string {
  const entry = faults.get(edgeName(pair));
  return entry === undefined ? '' : describeEdgeFaults(entry);
}

/**
 * Returns the rows for the built-in cluster: one for each sender and receiver pair that has had requests. A pair
 * without requests also gets a row if it has a fault and the graph draws an edge for it.
 */
function clusterRows({ nodes }: ClusterSnapshot, faults: Faults): Row[] {
  const rows = new Map<string, Row>();
  const add = (count: EdgeCount, rate: number): void => {
    const traffic = { ...NO_TRAFFIC, rate };
    rows.set(edgeName(count), { ...count, kind: 'calls', traffic, fault: faultText(count, faults) });
  };
  forEachEdge(add);
  const monitored = nodes.map(({ node, role }) => ({ from: monitorOf(role) ?? '', to: node }));
  const drawn = faults.size === 0 ? [] : [...rows.values(), ...monitored];
  for (const { from, to } of drawn.flatMap((pair) => [pair, reversed(pair)])) {
    const name = edgeName({ from, to });
    if (faults.has(name) && !rows.has(name)) add({ from, to, sent: 0, ok: 0, failed: 0, inFlight: 0 }, 0);
  }
  return [...rows.values()];
}

/**
 * Returns the rows for a Compose project, one for each link. Faults on the reverse direction are prefixed with `←`,
 * unless they are the same in both directions.
 */
function projectRows({ replicatedStores }: ClusterSnapshot, faults: Faults): Row[] {
  return projectLinks(allConnections(), replicatedStores).map((link) => {
    const { from, to, kind, connections } = link;
    const traffic = projectTraffic(link);
    const failed = kind === 'replication' ? 0 : connections.reduce((sum, connection) => sum + connection.failed, 0);
    const [forward, reverse] = [faultText(link, faults), faultText(reversed(link), faults)];
    const fault = [forward, reverse !== '' && reverse !== forward && `← ${reverse}`].filter(Boolean).join('; ');
    const { sent, inFlight } = traffic;
    return { from, to, kind, sent, ok: sent - failed, failed, inFlight, traffic, fault };
  });
}

export function EdgeTable() {
  const { edge: selected } = useSelection();
  useSamplesTick();
  const snapshot = useCluster((current) => current);
  const isProject = snapshot.project !== null;
  const faults = faultsByEdge(
    snapshot.faults,
    snapshot.nodes.filter((node) => !isTombstoned(node)),
  );
  const rows = (isProject ? projectRows : clusterRows)(snapshot, faults).sort((a, b) =>
    edgeName(a).localeCompare(edgeName(b), 'en', { numeric: true }),
  );
  const kindColumn: Column<Row> = { title: t('field.kind'), cell: ({ kind }) => t(`edge.kind.${kind}`) };
  return (
    <Table
      label={t('topology.edges')}
      scroll="long"
      rows={rows}
      keyOf={(row) => `${edgeName(row)} ${row.kind}`}
      isChosen={({ from, to }) => selected?.from === from && selected.to === to}
      columns={[
        {
          title: t('field.from'),
          mono: true,
          cell: ({ from, to }) => <RowButton onClick={() => selectEdge(from, to)}>{from}</RowButton>,
        },
        { title: t('field.to'), mono: true, cell: ({ to }) => to },
        ...(isProject ? [kindColumn] : []),
        { title: t('field.fault'), wide: true, cell: ({ fault }) => fault },
        { title: t('field.sent'), num: true, cell: ({ sent }) => formatCount(sent) },
        { title: t('field.ok'), num: true, cell: ({ ok }) => formatCount(ok) },
        { title: t('field.failed'), num: true, cell: ({ failed }) => formatCount(failed) },
        { title: t('field.in-flight'), num: true, cell: ({ inFlight }) => formatCount(inFlight) },
        {
          title: t('edge.now'),
          num: true,
          cell: (row) =>
            trafficLines(row, row.traffic)
              .map(({ text }) => text)
              .join(' · ') || '–',
        },
      ]}
    />
  );
}
