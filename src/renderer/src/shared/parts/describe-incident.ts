/**
 * Describes incidents (a cause and the journal events that follow from it) as text. Each incident gets a summary row
 * with the cause and outcome, and its events are nested under that row.
 */
import {
  deadNodeOf,
  payloadOf,
  removedNodeOf,
  type Payload,
  type PayloadOf,
} from '#core/shared/sequence/node-failure.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { isAboutReplicas, incidentsOf, type Incident } from '#core/shared/state/incidents.ts';
import { t, type MessageKey } from '../messages/i18n.ts';
import { describeEvent, type EventText } from './describe-event.ts';
import { listNodes } from '#core/shared/faults/fault-texts.ts';
import { formatBytes, formatMs } from '#core/shared/format.ts';

export type Death = { node: string; atMs: number };

/** A row of the event list. */
export type EventRow = {
  /** Row ID, stable across renders. */
  id: string;
  atMs: number;
  /** The time of the last event, if the row stands for a group. */
  endMs?: number;
  description: EventText;
  /** Returns the nested rows; null if there are none. */
  nested: (() => EventRow[]) | null;
  /** The node deaths in this row that get a "What happened?" link, one per node. */
  deaths?: readonly Death[];
};

/** Minimum number of events of one type that are grouped into a single row. */
const GROUP_MIN = 4;
type GroupedType<Key = MessageKey> = Key extends `incident.many.${infer Type extends Payload['type']}` ? Type : never;

function allOf<Type extends Payload['type']>({ events }: Incident, type: Type): PayloadOf<Type>[] {
  return events.map(payloadOf).filter((payload): payload is PayloadOf<Type> => payload.type === type);
}

/** Builds an incident's summary row, or returns null if the incident has nothing to show. */
export function describeIncident(incident: Incident): EventRow | null {
  const [first] = incident.events;
  const head = describeHeadline(incident);
  if (first === undefined || head === null) return null;
  const text = [head.text, ...outcomesOf(incident)].join(' · ');
  const nested = incident.events.length === 1 ? null : () => groupRows(describeEvents(incident.events));
  // List no deaths while the cluster is stopping, because those exits are not failures.
  const deaths = first.body.type === 'cluster-stopping' ? [] : deathsIn(incident.events);
  return { id: String(first.seq), atMs: first.atMs, description: { ...head, text }, nested, deaths };
}

function deathsIn(events: readonly JournalEvent[]): Death[] {
  const deaths = new Map<string, Death>();
  for (const event of events) {
    const node = deadNodeOf(event);
    if (node !== null && !deaths.has(node)) deaths.set(node, { node, atMs: event.atMs });
  }
  return [...deaths.values()];
}

/** Event types that get their own timeline marker even when they are not the first event of their incident. */
const MARKED: ReadonlySet<Payload['type']> = new Set([
  'cluster-ready',
  'node-exited',
  'node-ready',
  'member-suspect',
  'member-dead',
  'fault-ended',
  'load-finished',
  'store-leader-changed',
  'store-split-brain',
] as const);

/** Time axis markers: the start of each incident and its key follow-up events. */
export function timelineMarks(events: readonly JournalEvent[]): { atMs: number; description: EventText }[] {
  return incidentsOf(events).flatMap((incident) => {
    const line = describeIncident(incident);
    if (line === null) return [];
    const marked = incident.events.slice(1).filter((event) => MARKED.has(payloadOf(event).type));
    const keyEvents = describeEvents(marked, incident.events);
    return [line, ...keyEvents.map(({ event, description }) => ({ atMs: event.atMs, description }))];
  });
}

type DescribedEvent = { event: JournalEvent; description: EventText };

function describeEvents(events: readonly JournalEvent[], related = events): DescribedEvent[] {
  return events.flatMap((event) => {
    const description = describeEvent(event, related);
    return description === null ? [] : [{ event, description }];
  });
}

const eventRowOf = ({ event, description }: DescribedEvent): EventRow => ({
  id: `event ${event.seq}`,
  atMs: event.atMs,
  description,
  nested: null,
  deaths: payloadOf(event).type === 'member-dead' ? deathsIn([event]) : [],
});

/** One row per event, ungrouped. */
export const eventRowsOf = (events: readonly JournalEvent[]): EventRow[] => describeEvents(events).map(eventRowOf);

/**
 * Returns one row per event, but collapses `GROUP_MIN` or more similar events into one expandable row that spans their
 * times. Rows are ordered by their first event.
 */
function groupRows(all: readonly DescribedEvent[]): EventRow[] {
  const groups = Map.groupBy(all, ({ event }) => groupKeyOf(payloadOf(event)));
  return all.flatMap((entry) => {
    const payload = payloadOf(entry.event);
    const group = groups.get(groupKeyOf(payload)) ?? [];
    const text = group.length < GROUP_MIN ? null : describeGroup(payload, group);
    if (text === null) return eventRowOf(entry);
    // A collapsed group gets one row, at its first event.
    if (group[0] !== entry) return [];
    const description = { ...entry.description, text, node: null, request: null };
    const [atMs, endMs] = [entry.event.atMs, (group.at(-1) ?? entry).event.atMs];
    return { id: `many ${entry.event.seq}`, atMs, endMs, description, nested: () => group.map(eventRowOf) };
  });
}

/**
 * Returns the key for grouping similar events, normally the event type. For replica set changes (`view-changed`), the
 * key also includes the cause. This separates removals, which precede the shard transfers, from additions, which follow
 * them.
 */
function groupKeyOf(payload: Payload): string {
  // Older journals store the reason for a replica set change as a sentence instead of a code. Group those by type
  // alone, like all other events.
  if (payload.type !== 'view-changed' || typeof payload.reason !== 'object') return payload.type;
  if (payload.reason.code === 'joined') return 'view-joined';
  const removed = removedNodeOf(payload);
  return removed === null ? `view ${payload.reason.code}` : `view-removed ${removed}`;
}

const GROUPED_TYPES: Record<GroupedType, true> = {
  'node-wanted': true,
  'node-launched': true,
  'node-started': true,
  'node-ready': true,
  'node-exited': true,
  'node-removed': true,
  'member-joined': true,
  'member-ready': true,
  'view-changed': true,
  'repair-started': true,
  'repair-finished': true,
  'repair-abandoned': true,
};
const isGroupedType = (type: string): type is GroupedType => type in GROUPED_TYPES;

function describeGroup(first: Payload, group: readonly DescribedEvent[]): string | null {
  const { type } = first;
  const count = group.length;
  const node = first.type === 'view-changed' ? removedNodeOf(first) : null;
  if (node !== null) return t('incident.many.view-removed', { count, node });
  if (groupKeyOf(first) === 'view-joined') return t('incident.many.view-joined', { count });
  if (!isGroupedType(type)) return null;
  const repairs = group.map(({ event }) => payloadOf(event)).filter((payload) => payload.type === 'repair-finished');
  const records = repairs.reduce((sum, repair) => sum + repair.records, 0);
  const bytes = repairs.reduce((sum, repair) => sum + repair.bytes, 0);
  return t(`incident.many.${type}`, { count, records, bytes: formatBytes(bytes) });
}

/**
 * Returns an incident's headline. For a kill or stop, it describes the node's exit rather than the command. If several
 * nodes are affected, one sentence names them all.
 */
function describeHeadline(incident: Incident): EventText | null {
  const [first] = incident.events;
  if (first === undefined) return null;
  const { body } = first;
  if (body.type === 'node-kill-asked' || body.type === 'node-stop-asked') {
    const exitHeadline = describeExits(incident);
    if (exitHeadline !== null) return exitHeadline;
  }
  if (isAboutReplicas(body) && incident.events.length > 1)
    return { text: t('incident.transfers'), node: null, request: null, tone: 'plain' };
  const description = describeEvent(first);
  // `node-wanted` records a request for a new node.
  const requested = allOf(incident, 'node-wanted');
  if (description === null || body.type !== 'node-wanted' || requested.length < 2) return description;
  const nodes = listNodes(
    requested.map(({ node }) => node),
    t,
  );
  return { ...description, text: t('incident.requested-nodes', { nodes, by: t(`actor.${body.by}`) }) };
}

/** Describes an incident's node exits in one sentence, with the first exit's cause. Null if no node has exited. */
function describeExits({ events }: Incident): EventText | null {
  const exits = events.filter((event) => event.body.type === 'node-exited');
  const [firstExit] = exits;
  if (firstExit === undefined) return null;
  const description = describeEvent(firstExit);
  const nodes = exits.flatMap((event) => ('node' in event.body ? event.body.node : []));
  if (description === null || firstExit.body.type !== 'node-exited' || nodes.length <= 1) return description;
  const text = t('incident.ended-nodes', { nodes: listNodes(nodes, t), cause: t(`cause.${firstExit.body.cause}`) });
  return { ...description, text };
}

/**
 * Returns short phrases for what the incident has led to so far, such as nodes declared dead or replicas restored, in
 * display order.
 */
function outcomesOf(incident: Incident): string[] {
  const parts: string[] = [];
  const [faultEnd] = allOf(incident, 'fault-ended');
  const [loadEnd] = allOf(incident, 'load-finished');
  const hasInjectedFault = faultEnd !== undefined || allOf(incident, 'fault-asked').length > 0;
  const dead = hasInjectedFault ? allOf(incident, 'member-dead') : [];
  if (dead.length > 0)
    parts.push(t('incident.dead', { nodes: listNodes([...new Set(dead.map(({ node }) => node))], t) }));
  parts.push(...leadershipOutcomesOf(incident));
  // An instant fault, such as a kill, ends with the reason `done`, which is not worth mentioning.
  if (faultEnd !== undefined && faultEnd.reason !== 'done') parts.push(t(`incident.${faultEnd.reason}`));
  parts.push(...readinessOutcomesOf(incident));
  if (loadEnd !== undefined) parts.push(t(`load.brief.${loadEnd.verdict}`));
  if (allOf(incident, 'engine-back').length > 0) parts.push(t('event.engine-back'));
  parts.push(...repairOutcomesOf(incident));
  return parts;
}

/** Says how long the cluster or a single node took to become ready, or else how many nodes became ready. */
function readinessOutcomesOf(incident: Incident): string[] {
  const [clusterReady] = allOf(incident, 'cluster-ready');
  if (clusterReady !== undefined) return [t('incident.ready-after', { took: formatMs(clusterReady.tookMs) })];
  const readyNodes = allOf(incident, 'node-ready');
  if (readyNodes.length === 1) return [t('incident.ready-after', { took: formatMs(readyNodes[0]?.tookMs) })];
  return readyNodes.length > 1 ? [t('incident.ready', { count: readyNodes.length })] : [];
}

/** Counts the finished replica transfers, once there is at least one. Abandoned transfers are left out of the total. */
function repairOutcomesOf(incident: Incident): string[] {
  const total = allOf(incident, 'repair-started').length - allOf(incident, 'repair-abandoned').length;
  const done = allOf(incident, 'repair-finished').length;
  if (done === 0) return [];
  return [t(done < total ? 'incident.replicating' : 'incident.copied', { done, count: Math.max(done, total) })];
}

/**
 * Describes the leader changes that followed the incident's first event. The first event itself is covered by the
 * headline.
 */
function leadershipOutcomesOf({ events }: Incident): string[] {
  const consequences = { events: events.slice(1) };
  const failover = allOf(consequences, 'store-leader-changed').findLast(
    ({ leader, previous }) => previous !== null && previous !== leader,
  );
  return [
    ...(failover === undefined ? [] : [t('incident.new-leader', { leader: failover.leader })]),
    ...(allOf(consequences, 'store-split-brain').length === 0 ? [] : [t('incident.split-brain')]),
  ];
}
