/** Formats a cluster for the command line, as text and as JSON. */
import type { Heartbeats } from '#core/shared/services/heartbeats.ts';
import { awaitedServices } from '#core/shared/services/dependencies.ts';
import type { ProjectInfo, ServiceInfo } from '#core/shared/services/project.ts';
import type { Connection } from '#core/shared/services/traffic.ts';
import type { ClosedProject } from '#contract/contract.ts';
import {
  hasFinished,
  type ClusterSnapshot,
  type NodeSnapshot,
  type Tombstone,
} from '#core/shared/state/cluster-snapshot.ts';
import { rateDecimals } from '#core/shared/format.ts';
import { membershipOf, type ReplicatedStore, roleTerm } from '#core/shared/state/replicated-store.ts';
import { OrreryError } from '#protocol/errors.ts';
import { HOME_HOST } from '#core/shared/state/node-names.ts';

/**
 * One node in the JSON output. For an external program, `external` names the protocol through which the program joined.
 */
export type NodeReport = { id: string } & Pick<NodeSnapshot, 'role' | 'state'> & {
    [Field in 'external' | 'service' | 'measuring' | 'host' | 'function']?: NodeSnapshot[Field] | undefined;
  };
export type ClusterReport = {
  cluster: string;
  engine: string;
  endpoints: { master: string; headnode: string } | null;
  /** Addresses of the published course ports, if any. */
  course?: Record<string, string>;
  nodes: NodeReport[];
  /** Failure reason by host name, if any host is unreachable. */
  lostHosts?: Record<string, string>;
  /** External course programs, if any. */
  externals?: NodeReport[];
  /** Set if a Compose project is open instead of a cluster. */
  project?: ProjectInfo;
  /** The project's replicated stores with the roles of their members, if it has any. */
  stores?: ReplicatedStore[];
};

/** The report of `up --json` and `ps --json`. Throws no-cluster if none is running. */
export function reportCluster(snapshot: ClusterSnapshot): ClusterReport {
  const { cluster, engine, endpoints, phase, lostHosts = {} } = snapshot;
  if (!cluster || !engine || phase === 'none' || phase === 'stopped') throw new OrreryError('no-cluster');
  const { course = {} } = endpoints ?? {};
  const externals = snapshot.externals.map(reportNode);
  return {
    cluster,
    engine: engine.name,
    endpoints: endpoints === null ? null : { master: endpoints.master, headnode: endpoints.headnode },
    ...(Object.keys(course).length > 0 && { course }),
    nodes: snapshot.nodes.map(reportNode),
    ...(snapshot.project !== null && { project: snapshot.project }),
    ...(snapshot.replicatedStores !== undefined && {
      stores: snapshot.replicatedStores.map(({ electionOrder: _internal, ...store }) => store),
    }),
    ...(Object.keys(lostHosts).length > 0 && { lostHosts }),
    ...(externals.length > 0 && { externals }),
  };
}

export const reportNode = (snapshot: NodeSnapshot): NodeReport => {
  const { node: id, role, state, external, service, measuring, host } = snapshot;
  return { id, role, state, external, service, measuring, host, function: snapshot.function };
};

/** One-line summary: what is running, where, and its endpoints. */
export function describeCluster(snapshot: ClusterSnapshot): string {
  const { cluster, endpoints, course = {}, nodes, project } = reportCluster(snapshot);
  const ready = nodes.filter(({ state }) => state === 'ready' || state === 'standby').length;
  if (project !== undefined) {
    if (snapshot.phase === 'stopping') return `project ${project.name} is being closed`;
    if (nodes.length === 0)
      return `project ${project.name} no longer has containers; start it again with Compose, or close it`;
    const total = snapshot.nodes.filter((node) => !hasFinished(node)).length;
    const failure = snapshot.startFailure === null ? '' : `; ${snapshot.startFailure.reason}`;
    return `project ${project.name} on ${snapshot.engine?.title}: ${ready} of ${total} containers ready${failure}`;
  }
  // Omit the calculator course's address, which is the same as the master's.
  const addresses = Object.entries({ ...endpoints, ...course }).filter(([name]) => name !== 'calculator');
  const listed =
    addresses.length === 0 ? 'no endpoints yet' : addresses.map(([name, at]) => `${name} ${at}`).join(', ');
  const hasOneDatanode = nodes.filter(({ role }) => role === 'datanode').length === 1;
  const replicationNote = hasOneDatanode ? '; one datanode, so records are not replicated' : '';
  const hosts = [...new Set(nodes.map(({ host = HOME_HOST }) => host))].filter((host) => host !== HOME_HOST);
  const where = [snapshot.engine?.title, ...hosts.sort()].join(', ');
  return `cluster ${cluster} on ${where}: ${ready} of ${nodes.length} nodes ready; ${listed}${replicationNote}`;
}

export function describeClosed({ project, end, stays }: ClosedProject): string {
  const ends = { leave: 'is still running', stop: 'was stopped', down: 'was taken down' } as const;
  const lines = [`${project} is closed: it ${ends[end]}`];
  const { containers = [], volumes = [] } = stays ?? {};
  if (containers.length > 0)
    lines.push(`Compose did not start ${containers.join(', ')}: left running, with the network they use`);
  if (volumes.length > 0) lines.push(`its data is kept in ${volumes.join(', ')}: delete it with docker volume rm`);
  return lines.join('\n');
}

export const describeStopped = ({ cluster, name }: ClusterSnapshot): string =>
  `the cluster ${name ?? cluster} is stopped`;

export function tabulateNodes(snapshot: ClusterSnapshot): string {
  const nodes = [...snapshot.nodes, ...snapshot.externals];
  const isMultiHost = nodes.some(({ host }) => host !== undefined);
  const rows = [['NODE', 'ROLE', 'STATE', 'NOTE'], ...nodes.map((node) => rowOf(node, snapshot))];
  const hosts = ['HOST', ...nodes.map(({ host, external }) => (external === undefined ? (host ?? HOME_HOST) : ''))];
  const lost = Object.entries(snapshot.lostHosts ?? {}).map(([host, reason]) => `${host} is not responding: ${reason}`);
  // In a multi-host cluster, insert the HOST column before NOTE.
  const table = tabulate(isMultiHost ? rows.map((row, at) => row.toSpliced(3, 0, hosts[at] ?? '')) : rows);
  return [table, ...lost].join('\n');
}

/** Table of the connections between a project's containers, the busiest first. */
export function tabulateConnections(connections: readonly Connection[]): string[] {
  if (connections.length === 0) return [];
  const rows = [...connections]
    .sort((a, b) => b.requestsPerS - a.requestsPerS)
    .map((connection) => {
      const { from, to, port, protocol, group, open, requestsPerS, failedPerS, p50Ms, p99Ms } = connection;
      const ms = (value: number | null) => (value === null ? '–' : value.toFixed(1));
      return [
        `${from} → ${to}:${port}`,
        group === null ? protocol : `${protocol} to ${group}`,
        String(open),
        requestsPerS.toFixed(rateDecimals(requestsPerS)),
        failedPerS.toFixed(rateDecimals(failedPerS)),
        ms(p50Ms),
        ms(p99Ms),
        notesOn(connection),
      ];
    });
  return [
    '',
    tabulate([['CONNECTION', 'PROTOCOL', 'OPEN', 'REQ/S', 'FAILED/S', 'P50 MS', 'P99 MS', 'NOTES'], ...rows]),
  ];
}

function notesOn({ heartbeats, unclearPerS, isIncomplete, sampledOneIn }: Connection): string {
  const notes = [
    heartbeats !== null && describeHeartbeats(heartbeats),
    unclearPerS > 0 && `outcome of ${unclearPerS.toFixed(1)}/s unknown`,
    isIncomplete && 'incomplete: too much traffic',
    !isIncomplete && sampledOneIn > 1 && `estimated from 1/${sampledOneIn} of the traffic`,
  ];
  return notes.filter((note) => note !== false).join('; ');
}

function describeHeartbeats({ everyMs, silentMs, isMissing }: Heartbeats): string {
  const seconds = (ms: number) => `${(ms / 1_000).toFixed(1)} s`;
  return isMissing ? `no heartbeat for ${seconds(silentMs)}` : `heartbeat every ${seconds(everyMs)}`;
}

export function tabulate(rows: readonly string[][]): string {
  const columns = rows[0]?.keys() ?? [];
  const widths = [...columns].map((column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  // trimEnd() removes the padding of the last column.
  return rows
    .map((row) =>
      row
        .map((cell, column) => cell.padEnd(widths[column] ?? 0))
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}

const publishedPorts = ({ ports }: ServiceInfo): string =>
  ports.map(({ container, host }) => `localhost:${host} → ${container}`).join(', ');

const exitCodeOf = ({ cause, exitCode }: Tombstone): string =>
  cause === 'crashed' && exitCode !== null ? `, exit code ${exitCode}` : '';

/**
 * Describes a node's role in a replicated store, in that product's terms, such as `Redis primary`. Empty if the node is
 * not a member of a store.
 */
function describeStoreRole(stores: ClusterSnapshot['replicatedStores'], node: string): string {
  const membership = membershipOf(stores, node);
  if (membership === null) return '';
  const { store, member } = membership;
  const term = member.role === 'unreachable' ? 'member (unreachable)' : roleTerm(store.system, member.role);
  const description = `${store.product} ${term}`;
  const isOneOfSeveralLeaders = member.role === 'leader' && store.leaders.length > 1;
  if (isOneOfSeveralLeaders) return `${description} (split brain)`;
  return member.isSyncing ? `${description} (not in sync)` : description;
}

/** Describes a node's exit from its tombstone, which records how and when the node exited. */
function describeExit(tombstone: Tombstone): string {
  const cause = tombstone.cause === 'unknown' ? 'exited, reason unknown,' : tombstone.cause;
  return `${cause} ${new Date(tombstone.atMs).toISOString()}${exitCodeOf(tombstone)}`;
}

/** The most important remark on a node's status, for the NOTE column. Empty if there is none. */
function statusNote(snapshot: NodeSnapshot, nodes: ClusterSnapshot['nodes']): string {
  const { state, tombstone, trouble, external } = snapshot;
  // A node in the state `wanted` has not been launched yet, and may be waiting for the services that it depends on.
  const awaited = state === 'wanted' ? awaitedServices(snapshot, nodes) : [];
  if (external !== undefined) return `external program, via ${external}`;
  if (tombstone) return describeExit(tombstone);
  if (awaited.length > 0) return `waiting for ${awaited.join(', ')}`;
  return trouble?.text ?? '';
}

function rowOf(snapshot: NodeSnapshot, { nodes, replicatedStores }: ClusterSnapshot): string[] {
  const { node, role, state, tombstone, service, measuring } = snapshot;
  const note = statusNote(snapshot, nodes);
  const ports = service === undefined ? '' : publishedPorts(service);
  const displayState = tombstone?.cause === 'finished' ? 'finished' : state;
  const measuringNote = measuring?.state === 'off' ? `not measured: ${measuring.reason}` : '';
  return [
    node,
    role,
    displayState,
    [
      describeStoreRole(replicatedStores, node),
      snapshot.function && `runs ${snapshot.function}`,
      ports,
      note,
      measuringNote,
    ]
      .filter(Boolean)
      .join('; '),
  ];
}
