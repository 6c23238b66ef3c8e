/**
 * Groups journal events into incidents: a cause and all its consequences. For example, a killed datanode is one
 * incident of about 200 events.
 */
import type { MonitorEvent, StoreReason } from '#protocol/stream.ts';
import type { FaultSpec } from '../faults/fault.ts';
import { nodesOf } from '../faults/fault-kinds.ts';
import type { ReplicationEvent } from './replicated-store.ts';
import type { JournalBody, JournalEvent } from './journal.ts';

/** A cause with its consequences. `events` is oldest first, and the first event is the cause. */
export type Incident = { readonly events: JournalEvent[] };

/**
 * The keys that connect an event to an incident. The event joins the first incident found under a key in `joins`, or
 * starts a new one. That incident is then registered under the keys in `leaves`, so that later events can find it.
 *
 * Most keys name their subject, such as `node worker-1`. The others are:
 * - `faulty <node>`: a fault on the node
 * - `ordered <node>`: a fault in progress that kills, stops or restarts the node
 * - `lost <node>`: the loss of the node's replicas
 * - `asked …`: a bulk request
 * - `healed`: the last fault that ended
 * - `copies`: the last event that moved replicas
 */
type CorrelationKeys = { joins: readonly string[]; leaves?: readonly string[] };

/** Requests for several nodes within this window count as one bulk action. */
const BULK_WINDOW_MS = 1_000;
/** Nodes that start or drain within this time after a scaling decision are attributed to that decision. */
const SCALING_MS = 10_000;
/**
 * Node failures within this time after a fault has ended are still attributed to the fault, because the failure
 * detector may notice them late.
 */
const DETECTION_GRACE_MS = 5_000;

/** Event types that are left out of incidents, because they duplicate other events or are shown elsewhere. */
const IGNORED: ReadonlySet<JournalBody['type']> = new Set([
  'monitor-picture',
  'external-steps',
  'service-described',
  'service-measuring',
  'store-detected',
  'store-roles',
]);

/** Groups events into incidents, in the order in which they began. `events` must be oldest first. */
export function incidentsOf(events: readonly JournalEvent[]): Incident[] {
  const grouper = new IncidentGrouper();
  for (const event of events) if (!IGNORED.has(event.body.type)) grouper.add(event);
  return grouper.incidents;
}

/** Returns how long a correlation key stays valid. Until it expires, later events can join the incident through it. */
function lifetimeMsOf(key: string): number {
  if (key.startsWith('asked ')) return BULK_WINDOW_MS;
  return key === 'scaling' ? SCALING_MS : Infinity;
}

class IncidentGrouper {
  readonly incidents: Incident[] = [];
  /** For each correlation key, the newest incident and the time until which events can be added to it. */
  readonly #byKey = new Map<string, { incident: Incident; untilMs: number }>();
  /** Nodes that are down, suspected or being stopped: their further events continue their current incident. */
  readonly #unhealthy = new Set<string>();
  /** Replicated stores that are waiting for an election. */
  readonly #leaderless = new Set<string>();
  /** The incident of the cluster start or stop that is in progress. All node events join it until it completes. */
  #transition: Incident | null = null;

  add(event: JournalEvent): void {
    const { body, atMs } = event;
    if (body.type === 'cluster-starting' || body.type === 'cluster-stopping') this.#beginTransition(event);
    else if (this.#transition !== null && isPartOfTransition(body)) this.#transition.events.push(event);
    else {
      const { joins, leaves = [] } = this.#keysOf(body);
      const existing = this.#find(joins, atMs);
      const incident = existing ?? this.#begin();
      incident.events.push(event);
      for (const key of leaves) this.#register(key, incident, atMs);
      // No incident matches this replica transfer, so its cause happened before the first event in the list. Register
      // the new incident under the key `copies`, so that concurrent transfers join it.
      if (existing === undefined && isAboutReplicas(body)) this.#register('copies', incident, atMs);
    }
    if (body.type === 'cluster-ready' || body.type === 'cluster-not-started' || body.type === 'cluster-stopped')
      this.#transition = null;
    this.#trackHealth(body);
  }

  #begin(): Incident {
    const incident: Incident = { events: [] };
    this.incidents.push(incident);
    return incident;
  }

  #beginTransition(event: JournalEvent): void {
    this.#byKey.clear();
    this.#unhealthy.clear();
    this.#leaderless.clear();
    this.#transition = this.#begin();
    this.#transition.events.push(event);
    this.#register('copies', this.#transition, event.atMs);
  }

  #find(keys: readonly string[], atMs: number): Incident | undefined {
    for (const key of keys) {
      const entry = this.#byKey.get(key);
      if (entry !== undefined && atMs <= entry.untilMs) return entry.incident;
    }
    return undefined;
  }

  #register(key: string, incident: Incident, atMs: number): void {
    this.#byKey.set(key, { incident, untilMs: atMs + lifetimeMsOf(key) });
  }

  #keysOf(body: JournalBody): CorrelationKeys {
    if (body.type === 'monitor-event') return this.#keysOfMonitorEvent(body.event);
    switch (body.type) {
      case 'fault-asked': {
        const relations = ENDS_NODES.has(body.spec.kind) ? ['faulty', 'ordered'] : ['faulty'];
        const nodeKeys = nodesOf(body.spec).flatMap((node) => relations.map((relation) => `${relation} ${node}`));
        return { joins: [], leaves: [`fault ${body.fault}`, ...nodeKeys] };
      }
      case 'fault-measured':
        return { joins: [`fault ${body.fault}`] };
      case 'fault-ended':
        return { joins: [`fault ${body.fault}`], leaves: ['healed'] };
      case 'faults-proved':
        return { joins: ['healed'] };
      case 'load-started':
        return { joins: [], leaves: [`load ${body.run}`] };
      case 'load-finished':
        return { joins: [`load ${body.run}`] };
      case 'engine-lost':
      case 'journal-trouble':
        return { joins: [], leaves: [body.type] };
      case 'engine-back':
        return { joins: ['engine-lost'] };
      case 'journal-back':
        return { joins: ['journal-trouble'] };
      case 'host-lost':
      case 'host-back':
        return { joins: body.type === 'host-back' ? [`host ${body.host}`] : [], leaves: [`host ${body.host}`] };
      case 'service-heartbeats': {
        const key = `beats ${body.node} ${body.to}`;
        return { joins: body.missing ? [`faulty ${body.node}`, `faulty ${body.to}`] : [key], leaves: [key] };
      }
      case 'store-no-leader':
      case 'store-leader-changed':
      case 'store-split-brain':
      case 'store-split-brain-ended':
        return this.#keysOfLeadership(body);
      case 'monitor-connected':
      case 'monitor-lost':
        return this.#keysOfNode(body.monitor, body.type === 'monitor-lost');
      default:
        return 'node' in body ? this.#keysOfNodeEvent(body) : { joins: [] };
    }
  }

  /**
   * Returns the keys for a leader change. The event joins the store's ongoing election, if any. Otherwise it joins the
   * incident of the former leader's failure, or of a fault on that node.
   */
  #keysOfLeadership(body: Exclude<ReplicationEvent, { members: unknown }>): CorrelationKeys {
    const election = `election ${body.store}`;
    const wasLeaderless = this.#leaderless.delete(body.store);
    if (body.type === 'store-no-leader') this.#leaderless.add(body.store);
    // If the store had no leader, the event joins the store's latest election. Split-brain events, which have no
    // `previous` field, always join it.
    if (wasLeaderless || !('previous' in body)) return { joins: [election], leaves: [election] };
    const { previous } = body;
    if (previous === null) return { joins: [], leaves: [election] };
    const failure = this.#unhealthy.has(previous) ? [`node ${previous}`] : [];
    return { joins: [...failure, `faulty ${previous}`], leaves: [election] };
  }

  #keysOfNodeEvent(body: Extract<JournalBody, { node: string }>): CorrelationKeys {
    const { node } = body;
    // An event with `by` is a request, such as a kill. The supervisor reacts to faults; other actors are a cause.
    if ('by' in body) {
      const requestType = 'held' in body ? `${body.type} ${body.held}` : body.type;
      const bulkKey = `asked ${requestType} ${body.by}`;
      const fault = body.by === 'supervisor' ? `faulty ${node}` : `ordered ${node}`;
      const joins = [fault, ...(body.by === 'autoscaler' ? ['scaling'] : []), bulkKey];
      return { joins, leaves: [bulkKey, `node ${node}`] };
    }
    if (body.type === 'node-paused') return { joins: [`faulty ${node}`, `node ${node}`], leaves: [`node ${node}`] };
    return this.#keysOfNode(node, FAILURES.has(body.type));
  }

  /**
   * Returns the keys for an event about a node. When a healthy node fails, the event joins the incident of a fault on
   * that node, if any. Any other event joins the node's current incident.
   */
  #keysOfNode(node: string, isFailure: boolean): CorrelationKeys {
    const nodeKey = `node ${node}`;
    const isNewFailure = isFailure && !this.#unhealthy.has(node);
    return { joins: [isNewFailure ? `faulty ${node}` : nodeKey], leaves: [nodeKey] };
  }

  #keysOfMonitorEvent(event: MonitorEvent): CorrelationKeys {
    switch (event.type) {
      case 'scaling-decided':
        return { joins: [], leaves: ['scaling'] };
      case 'member-draining':
      case 'member-standby':
      case 'member-promoted':
      case 'took-over':
        return { joins: ['scaling', `node ${event.node}`], leaves: [`node ${event.node}`] };
      case 'views-lost':
      case 'views-rebuilt':
        return { joins: event.type === 'views-rebuilt' ? ['views'] : [], leaves: ['views', 'copies'] };
      case 'repair-started':
        return { joins: causesOf(event.reason), leaves: [`repair ${event.repair}`, `shard ${event.shard}`] };
      case 'repair-finished':
      case 'repair-abandoned':
        return { joins: [`repair ${event.repair}`, `shard ${event.shard}`, 'copies'] };
      case 'view-changed': {
        const { repair, reason, view } = event;
        const shard = `shard ${view.shard}`;
        return {
          joins: [...(repair === undefined ? [] : [`repair ${repair}`]), ...causesOf(reason), shard, 'copies'],
          leaves: [shard],
        };
      }
      case 'corruption-found':
        return { joins: [], leaves: [`lost ${event.node}`] };
      default: {
        if (!('node' in event)) return { joins: [] };
        const nodeKeys = this.#keysOfNode(event.node, FAILURES.has(event.type));
        const leaves = [...(nodeKeys.leaves ?? []), ...(MOVES_REPLICAS.has(event.type) ? ['copies'] : [])];
        return {
          joins: nodeKeys.joins,
          leaves: event.type === 'member-dead' ? [...leaves, `lost ${event.node}`] : leaves,
        };
      }
    }
  }

  #trackHealth(body: JournalBody): void {
    const event = body.type === 'monitor-event' ? body.event : body;
    if ('node' in event && (FAILURES.has(event.type) || EXIT_REQUESTS.has(event.type))) this.#unhealthy.add(event.node);
    if ('node' in event && RECOVERIES.has(event.type)) this.#unhealthy.delete(event.node);
    if (event.type === 'monitor-lost') this.#unhealthy.add(event.monitor);
    if (event.type === 'monitor-connected') this.#unhealthy.delete(event.monitor);
    if (event.type === 'fault-ended') this.#endFault(event.fault);
  }

  /**
   * Makes the fault's `faulty <node>` keys expire `DETECTION_GRACE_MS` after its end, so that later node failures are
   * not attributed to it.
   */
  #endFault(fault: string): void {
    const incident = this.#byKey.get(`fault ${fault}`)?.incident;
    const endedAtMs = incident?.events.at(-1)?.atMs ?? 0;
    for (const [key, entry] of this.#byKey) {
      if (entry.incident !== incident) continue;
      if (key.startsWith('faulty ')) entry.untilMs = endedAtMs + DETECTION_GRACE_MS;
      if (key.startsWith('ordered ')) this.#byKey.delete(key);
    }
  }
}

type AnyType = JournalBody['type'] | MonitorEvent['type'];

const FAILURES: ReadonlySet<AnyType> = new Set([
  'node-exited',
  'node-failed',
  'node-not-ready',
  'member-suspect',
  'member-dead',
  'worker-ejected',
  'disk-trouble',
  'service-unhealthy',
  'service-lookups',
] as const);
const ENDS_NODES: ReadonlySet<FaultSpec['kind']> = new Set(['kill', 'stop', 'restart'] as const);
const EXIT_REQUESTS: ReadonlySet<AnyType> = new Set([
  'node-kill-asked',
  'node-stop-asked',
  'node-remove-asked',
] as const);
const RECOVERIES: ReadonlySet<AnyType> = new Set(['node-ready', 'member-ready', 'member-trusted'] as const);
/** Events that make the headnode move replicas. */
const MOVES_REPLICAS: ReadonlySet<AnyType> = new Set(['member-ready', 'member-trusted', 'member-dead'] as const);

/**
 * Whether an event belongs to the cluster start or stop in progress. Load tests and requested actions (events with
 * `by`) do not. `node-wanted` belongs to it despite its `by`, because a starting cluster emits one for each node.
 */
function isPartOfTransition(body: JournalBody): boolean {
  const isSeparateAction = 'by' in body && body.type !== 'node-wanted';
  const isTraffic = body.type === 'request-sent' || body.type.startsWith('load-');
  return !isSeparateAction && !isTraffic;
}

export const isAboutReplicas = (body: JournalBody): boolean =>
  body.type === 'monitor-event' && (body.event.type === 'view-changed' || body.event.type.startsWith('repair-'));

/**
 * Returns the keys under which to look for the incident that caused a replica transfer. Older journals store the reason
 * as a sentence; those transfers get only the generic key `copies`.
 */
function causesOf(reason: StoreReason | string): string[] {
  if (typeof reason === 'string') return ['copies'];
  switch (reason.code) {
    case 'dead':
    case 'silent':
    case 'lacks':
    case 'damaged':
    case 'disk-full':
    case 'disk-lost':
    case 'restarted':
      return [`lost ${reason.node}`, `node ${reason.node}`, 'copies'];
    case 'leaves':
      return [`node ${reason.node}`, 'copies'];
    case 'new':
    case 'short':
    case 'rebalanced':
      return ['copies'];
    default:
      return [];
  }
}

/**
 * Returns the events since the current system first started. A takeover by a new panel process (`adopted`) does not
 * count as a start. `events` must be oldest first.
 */
export function sinceSystemStart(events: readonly JournalEvent[]): readonly JournalEvent[] {
  const start = events.findLastIndex(({ body }) => body.type === 'cluster-starting' && !body.adopted);
  return start <= 0 ? events : events.slice(start);
}
