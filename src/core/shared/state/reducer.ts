/** The reducer: applies journal events to the cluster snapshot. */
import type { MonitorEvent } from '#protocol/stream.ts';
import {
  type ClusterSnapshot,
  EMPTY_SNAPSHOT,
  type NodeSnapshot,
  REQUESTS_KEPT,
  type Tombstone,
} from './cluster-snapshot.ts';
import { programsAfter } from './course-diagnosis.ts';
import type { ActiveFault } from '../faults/fault.ts';
import { externalsAfter, externalsFromSnapshot } from './reduce-external.ts';
import { updateNode, healthIn, applyHealth, relaunched, newNodeSnapshot } from './reduce-node.ts';
import type { Actor, JournalBody, JournalEvent } from './journal.ts';
import { compareNodes, type Monitor, monitorOf } from './node-names.ts';
import { applyDatanodeEvent, applyStoreEvent, applyStoreSnapshot } from './reduce-store.ts';
import { EMPTY_STORE } from './store-history.ts';
import { reduceStores } from './reduce-stores.ts';

type BodyOf<Type extends JournalBody['type']> = Extract<JournalBody, { type: Type }>;

/** Applies one event. Never mutates its input; unchanged parts are shared. */
export const reduce = (snapshot: ClusterSnapshot, event: JournalEvent): ClusterSnapshot => ({
  ...applyEvent(snapshot, event),
  seq: event.seq,
});

export function reduceAll(events: Iterable<JournalEvent>, from: ClusterSnapshot = EMPTY_SNAPSHOT): ClusterSnapshot {
  let snapshot = from;
  for (const event of events) snapshot = reduce(snapshot, event);
  return snapshot;
}

function applyEvent(snapshot: ClusterSnapshot, { body, atMs }: JournalEvent): ClusterSnapshot {
  switch (body.type) {
    case 'cluster-starting':
      return afterStarting(snapshot, body, atMs);
    case 'cluster-endpoints': {
      const { master, headnode, course = {} } = body;
      return { ...snapshot, endpoints: { master, headnode, course } };
    }
    case 'cluster-not-started': {
      const startFailure = { code: body.code, reason: body.reason, todo: body.todo };
      // A Compose project that started only partly stays open.
      return { ...snapshot, startFailure, ...(body.project !== undefined && { phase: 'running' }) };
    }
    case 'cluster-ready':
      return { ...snapshot, phase: 'running', readyTookMs: body.tookMs, startFailure: null };
    case 'cluster-stopping':
      return { ...snapshot, phase: 'stopping' };
    case 'cluster-stopped':
      return afterStopped(snapshot, body);
    case 'engine-lost':
      return { ...snapshot, engineLost: body.reason };
    case 'engine-back':
      return { ...snapshot, engineLost: null };
    case 'host-lost':
      return { ...snapshot, lostHosts: { ...snapshot.lostHosts, [body.host]: body.reason } };
    case 'host-back': {
      const { [body.host]: _, ...lostHosts } = snapshot.lostHosts ?? {};
      return { ...snapshot, lostHosts };
    }
    case 'request-sent':
      return { ...snapshot, requests: [body.request, ...snapshot.requests].slice(0, REQUESTS_KEPT) };
    case 'monitor-connected':
    case 'monitor-lost':
    case 'monitor-picture':
    case 'monitor-event':
      return reduceMonitor(snapshot, body, atMs);
    case 'external-steps':
      return { ...snapshot, programs: body.steps.reduce(programsAfter, snapshot.programs) };
    case 'fault-asked':
    case 'fault-measured':
    case 'fault-ended':
    case 'faults-proved':
      return reduceFaults(snapshot, body, atMs);
    case 'store-detected':
    case 'store-roles':
      return { ...snapshot, replicatedStores: reduceStores(snapshot.replicatedStores ?? [], body) };
    case 'store-leader-changed':
    case 'store-split-brain':
    case 'store-split-brain-ended':
    case 'store-no-leader':
    case 'load-started':
    case 'load-rate-changed':
    case 'load-finished':
    case 'cluster-kept':
    case 'volumes-lost':
    case 'service-heartbeats':
      return snapshot;
    case 'journal-trouble':
      return { ...snapshot, journalTrouble: body.reason };
    case 'journal-back':
      return { ...snapshot, journalTrouble: null };
    default:
      return reduceNode(snapshot, body, atMs);
  }
}

function afterStarting(snapshot: ClusterSnapshot, body: BodyOf<'cluster-starting'>, atMs: number): ClusterSnapshot {
  const { cluster, run, name } = body;
  // Keep the snapshot if a new panel process takes over the same running cluster.
  const adopted = body.adopted && snapshot.cluster === cluster;
  return {
    ...(adopted ? snapshot : { ...EMPTY_SNAPSHOT, journalTrouble: snapshot.journalTrouble }),
    phase: 'starting',
    cluster,
    run,
    name,
    project: body.project ?? null,
    engine: { name: body.engine, title: body.engineTitle },
    engineLost: null,
    startFailure: null,
    startingSinceMs: atMs,
    begunMs: (adopted ? snapshot.begunMs : undefined) ?? atMs,
    readyTookMs: null,
    monitors: { master: false, headnode: false },
    left: null,
  };
}

function afterStopped(snapshot: ClusterSnapshot, body: BodyOf<'cluster-stopped'>): ClusterSnapshot {
  return {
    ...snapshot,
    phase: 'stopped',
    nodes: [],
    externals: [],
    views: [],
    faults: [],
    faultsProof: null,
    store: EMPTY_STORE,
    replicatedStores: undefined,
    project: null,
    // A failed start does not lose its error here: the `cluster-not-started` event that follows sets it again.
    startFailure: null,
    endpoints: null,
    engineLost: null,
    monitors: { master: false, headnode: false },
    left: body.left,
  };
}

type NodeBody = Extract<JournalBody, { node: string }>;

function reduceNode(snapshot: ClusterSnapshot, body: NodeBody, atMs: number): ClusterSnapshot {
  switch (body.type) {
    case 'node-wanted':
      return withNewNode(snapshot, body.node, {
        ...newNodeSnapshot(body.node, body.role, atMs),
        ...(body.function !== undefined && { function: body.function }),
      });
    case 'node-removed':
      return { ...snapshot, nodes: snapshot.nodes.filter((node) => node.node !== body.node) };
    default: {
      const next = withNode(snapshot, body.node, (node) => nodeAfter(node, body, atMs));
      const isDatanode = snapshot.nodes.some((node) => node.node === body.node && node.role === 'datanode');
      return isDatanode ? { ...next, store: applyDatanodeEvent(snapshot.store, body, atMs) } : next;
    }
  }
}

function withNewNode(snapshot: ClusterSnapshot, name: string, node: NodeSnapshot): ClusterSnapshot {
  if (snapshot.nodes.some((existing) => existing.node === name)) return snapshot;
  return { ...snapshot, nodes: [...snapshot.nodes, node].sort(compareNodes) };
}

function nodeAfter(
  node: NodeSnapshot,
  body: Exclude<NodeBody, { type: 'node-wanted' | 'node-removed' }>,
  atMs: number,
): NodeSnapshot {
  switch (body.type) {
    case 'node-launched':
      return { ...relaunched(node, atMs), ...(body.host !== undefined && { host: body.host }) };
    case 'node-started':
      return updateNode(node, { engineState: 'running', ...(body.host !== undefined && { host: body.host }) }, atMs);
    case 'node-ready':
      return updateNode(node, { readyTookMs: body.tookMs, trouble: null, ...(isService(node) && HEALTHY) }, atMs);
    case 'service-described':
      return { ...node, service: body.service };
    case 'service-unhealthy': {
      const trouble = { code: 'unhealthy', text: `unhealthy: ${body.check}`, atMs };
      return updateNode(node, { monitorState: 'suspect', trouble }, atMs);
    }
    case 'service-lookups': {
      const text = `host not found: ${body.failed.join(', ')}`;
      return updateNode(
        node,
        { trouble: body.failed.length === 0 ? null : { code: 'unknown-host', text, atMs } },
        atMs,
      );
    }
    case 'service-measuring':
      return { ...node, measuring: body.measuring };
    case 'node-not-ready': {
      const text = `waited ${body.waitedMs} ms for ${body.awaited}`;
      return updateNode(node, { trouble: { code: 'not-ready', text, atMs } }, atMs);
    }
    case 'node-failed':
      return nodeAfterFailure(node, body, atMs);
    case 'node-kill-asked':
      return updateNode(node, { asked: { what: 'kill', by: body.by } }, atMs);
    case 'node-stop-asked':
      return updateNode(node, { asked: { what: 'stop', by: body.by } }, atMs);
    case 'node-remove-asked':
      return updateNode(node, { asked: { what: 'remove', by: body.by } }, atMs);
    case 'node-respawn-asked':
      return updateNode(node, { asked: { what: 'respawn', by: body.by } }, atMs);
    case 'node-held-down':
      return updateNode(node, { heldDown: body.held }, atMs);
    case 'node-exited':
      return nodeAfterExit(node, body, atMs);
    case 'node-paused':
      return updateNode(node, { engineState: body.paused ? 'paused' : 'running' }, atMs);
    default:
      return node;
  }
}

/**
 * The change that marks a Compose service as healthy once the engine reports it ready. No master or headnode watches
 * such a service.
 */
const HEALTHY: Partial<NodeSnapshot> = { monitorState: 'ready' };
const isService = ({ role }: NodeSnapshot) => role === 'service';

const NO_CONTAINER: Partial<NodeSnapshot> = { engineState: 'none', monitorState: null };

/**
 * Records a node's problem. After a failed launch, the node has no container. A container that is already running keeps
 * its state.
 */
function nodeAfterFailure(node: NodeSnapshot, body: BodyOf<'node-failed'>, atMs: number): NodeSnapshot {
  const trouble = { code: body.code, text: body.reason, atMs };
  return updateNode(node, { trouble, ...(node.engineState === 'launched' ? NO_CONTAINER : {}) }, atMs);
}

function nodeAfterExit(node: NodeSnapshot, body: BodyOf<'node-exited'>, atMs: number): NodeSnapshot {
  const { asked } = node;
  const by: Actor | null = asked !== null && asked.what !== 'respawn' ? asked.by : null;
  const tombstone: Tombstone = { cause: body.cause, atMs: body.atMs, exitCode: body.exitCode, by };
  const pendingRemoval = asked?.what === 'remove' ? asked : null;
  // Stopping a node drains it, which sets `leaving`. Clear the flag, because a stopped node stays in the cluster.
  const leaving = node.leaving && asked?.what !== 'stop';
  return updateNode(node, { engineState: 'exited', tombstone, asked: pendingRemoval, leaving }, atMs);
}

type MonitorBody = BodyOf<'monitor-connected' | 'monitor-lost' | 'monitor-picture' | 'monitor-event'>;

function reduceMonitor(snapshot: ClusterSnapshot, body: MonitorBody, atMs: number): ClusterSnapshot {
  const { monitor } = body;
  switch (body.type) {
    case 'monitor-connected': {
      const monitors = { ...snapshot.monitors, [monitor]: true };
      const nodes = isRestarted(snapshot, body) ? withoutDeadVerdicts(snapshot.nodes, monitor, atMs) : snapshot.nodes;
      const next = { ...snapshot, monitors, nodes };
      return withNode(next, monitor, (node) => applyHealth(node, 'ready', body.incarnation, atMs));
    }
    case 'monitor-lost': {
      const next = { ...snapshot, monitors: { ...snapshot.monitors, [monitor]: false } };
      return withNode(next, monitor, (node) =>
        node.incarnation === null ? node : applyHealth(node, 'suspect', node.incarnation, atMs),
      );
    }
    case 'monitor-picture':
      return {
        ...applyMonitorSnapshot(snapshot, body, atMs),
        externals: externalsFromSnapshot(snapshot.externals, body, atMs),
      };
    case 'monitor-event': {
      const { event } = body;
      const externals = externalsAfter(snapshot.externals, event, atMs);
      // The event was about an external program, so the nodes are unchanged.
      if (externals !== snapshot.externals) return { ...snapshot, externals };
      const next = monitor === 'headnode' ? withStore(snapshot, event, atMs) : snapshot;
      if (event.type === 'view-changed') return withView(next, event.view);
      const report = healthIn(event);
      if (report === null) return next;
      return withNode(next, report.node, (node) =>
        monitorOf(node.role) === monitor ? applyHealth(node, report.health, report.incarnation, atMs) : node,
      );
    }
  }
}

function isRestarted({ nodes }: ClusterSnapshot, { monitor, incarnation }: BodyOf<'monitor-connected'>): boolean {
  const before = nodes.find(({ node }) => node === monitor);
  return incarnation !== (before?.incarnation ?? before?.pastIncarnation);
}

/**
 * Clears the `dead` states that this monitor (master or headnode) reported. After a restart, a monitor no longer knows
 * which nodes it declared dead. A node that was only partitioned can then join again.
 */
function withoutDeadVerdicts(nodes: readonly NodeSnapshot[], monitor: Monitor, atMs: number): NodeSnapshot[] {
  return nodes.map((node) =>
    monitorOf(node.role) === monitor && node.monitorState === 'dead'
      ? updateNode(node, { monitorState: null }, atMs)
      : node,
  );
}

function applyMonitorSnapshot(
  snapshot: ClusterSnapshot,
  body: BodyOf<'monitor-picture'>,
  atMs: number,
): ClusterSnapshot {
  const members = new Map(body.members.map((member) => [member.node, member]));
  const nodes = snapshot.nodes.map((node) => {
    if (monitorOf(node.role) !== body.monitor) return node;
    const member = members.get(node.node);
    if (member !== undefined) return applyHealth(node, member.health, member.incarnation, atMs, member.leaving);
    // The monitor does not list the node: forget its health, unless it was declared dead.
    return node.monitorState === null || node.monitorState === 'dead'
      ? node
      : updateNode(node, { monitorState: null }, atMs);
  });
  if (body.monitor !== 'headnode') return { ...snapshot, nodes };
  return {
    ...snapshot,
    nodes,
    views: body.views,
    store: applyStoreSnapshot(snapshot.store, body.store, body.views, atMs),
  };
}

function withStore(snapshot: ClusterSnapshot, event: MonitorEvent, atMs: number): ClusterSnapshot {
  const shard = event.type === 'view-changed' ? event.view.shard : null;
  const before = shard === null ? undefined : snapshot.views.find((view) => view.shard === shard);
  const store = applyStoreEvent(snapshot.store, event, before, atMs);
  return store === snapshot.store ? snapshot : { ...snapshot, store };
}

function withView(snapshot: ClusterSnapshot, view: ClusterSnapshot['views'][number]): ClusterSnapshot {
  const existing = snapshot.views.find((other) => other.shard === view.shard);
  if (existing !== undefined && existing.epoch > view.epoch) return snapshot;
  const others = snapshot.views.filter((other) => other.shard !== view.shard);
  return { ...snapshot, views: [...others, view].sort((a, b) => a.shard - b.shard) };
}

function withNode(
  snapshot: ClusterSnapshot,
  name: string | Monitor,
  change: (node: NodeSnapshot) => NodeSnapshot,
): ClusterSnapshot {
  const index = snapshot.nodes.findIndex((node) => node.node === name);
  const before = snapshot.nodes[index];
  if (before === undefined) return snapshot;
  const after = change(before);
  return after === before ? snapshot : { ...snapshot, nodes: snapshot.nodes.with(index, after) };
}

type FaultBody = Extract<JournalBody, { type: `fault-${string}` | 'faults-proved' }>;

function reduceFaults(snapshot: ClusterSnapshot, body: FaultBody, atMs: number): ClusterSnapshot {
  switch (body.type) {
    case 'fault-asked': {
      const { fault, spec, by, endsAtMs } = body;
      const active: ActiveFault = { fault, spec, by, askedAtMs: atMs, endsAtMs, measured: [] };
      return { ...snapshot, faults: [...snapshot.faults.filter((other) => other.fault !== fault), active] };
    }
    case 'fault-measured': {
      const { type: _, fault, ...measurement } = body;
      const faults = snapshot.faults.map((active) =>
        active.fault === fault ? { ...active, measured: [...active.measured, { ...measurement, atMs }] } : active,
      );
      return { ...snapshot, faults };
    }
    case 'fault-ended':
      return { ...snapshot, faults: snapshot.faults.filter((active) => active.fault !== body.fault) };
    case 'faults-proved': {
      const { clean, unknown, checks } = body;
      return { ...snapshot, faultsProof: { clean, unknown, checks, atMs } };
    }
  }
}
