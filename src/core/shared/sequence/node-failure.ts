/** Finds one failure of a node in the journal of Orrery's own cluster, with its cause and its consequences. */
import { parseHlc } from '#algorithms/hlc.ts';
import type { DeathCause, MonitorEvent } from '#protocol/stream.ts';
import { kindOf, nodesOf } from '../faults/fault-kinds.ts';
import type { JournalBody, JournalEvent } from '../state/journal.ts';

export type Payload = JournalBody | MonitorEvent;
export type PayloadOf<Type extends Payload['type']> = Extract<Payload, { type: Type }>;

/**
 * A journal event; for a `monitor-event`, `payload` is the inner event. `atMs` is when it happened, and `recordedAtMs`
 * when the panel received it.
 */
export type FailureEvent = { seq: number; atMs: number; recordedAtMs: number; payload: Payload };
export type EventOf<Type extends Payload['type']> = Omit<FailureEvent, 'payload'> & { payload: PayloadOf<Type> };

export type NodeFailure = {
  node: string;
  /**
   * The node (master or headnode) whose failure detector reported on the failed node. Null if the master or the
   * headnode itself failed.
   */
  monitor: 'master' | 'headnode' | null;
  /** The lasting faults that affected the node when it failed. */
  faults: { start: EventOf<'fault-asked'>; end: EventOf<'fault-ended'> | undefined }[];
  /** The node's own events, from the first indication of the failure until the node is ready again. */
  ownEvents: FailureEvent[];
  /** All events of the cluster, from the first fault or indication of failure until the node's next failure. */
  events: FailureEvent[];
};

export const payloadOf = ({ body }: JournalEvent): Payload => (body.type === 'monitor-event' ? body.event : body);

export const ofType = <Type extends Payload['type']>(events: readonly FailureEvent[], type: Type): EventOf<Type>[] =>
  events.filter((event): event is EventOf<Type> => event.payload.type === type);

/**
 * The causes of death that apply to nodes that Orrery runs. The other causes apply only to external programs, which do
 * not always send heartbeats. `replaced` is left out too: it follows every restart, even of a cluster that was stopped
 * on purpose.
 */
const OWN_DEATH_CAUSES: ReadonlySet<DeathCause> = new Set(['engine', 'phi-and-probe'] as const);

/** The node whose death an event reports; null for other events, and for a node that was removed on purpose. */
export function deadNodeOf(event: JournalEvent): string | null {
  const payload = payloadOf(event);
  if (payload.type === 'member-dead') return OWN_DEATH_CAUSES.has(payload.cause) ? payload.node : null;
  return payload.type === 'node-exited' && payload.cause !== 'removed' ? payload.node : null;
}

const indicatesFailure = (payload: Payload): boolean =>
  payload.type === 'node-paused'
    ? payload.paused
    : ['node-kill-asked', 'node-stop-asked', 'node-exited', 'member-suspect', 'member-dead'].includes(payload.type);
const isRecovery = ({ type }: Payload): boolean =>
  ['member-trusted', 'member-ready', 'member-standby', 'node-ready'].includes(type);
/**
 * Whether the event ends a run of the cluster: a stop or a new start. A takeover by a new panel process (`adopted`)
 * does not.
 */
const endsRun = ({ body }: JournalEvent): boolean =>
  body.type === 'cluster-stopping' || (body.type === 'cluster-starting' && !body.adopted);

/**
 * Splits a node's events into outages, each from the first indication of failure until recovery. Returns only outages
 * in which the node died.
 */
function outagesOf(events: readonly JournalEvent[], node: string): JournalEvent[][] {
  const outages: JournalEvent[][] = [];
  let current: JournalEvent[] | null = null;
  for (const event of events) {
    const payload = payloadOf(event);
    if (endsRun(event)) current = null;
    if (!('node' in payload) || payload.node !== node) continue;
    if (current === null && indicatesFailure(payload)) outages.push((current = []));
    current?.push(event);
    if (isRecovery(payload)) current = null;
  }
  return outages.filter((outage) => outage.some((event) => deadNodeOf(event) !== null));
}

/**
 * Returns the node's last failure that began at or before `atMs`, or its latest failure if `atMs` is null. Returns null
 * if the journal records no death of this node. `journal` must be oldest first.
 */
export function findFailure(journal: readonly JournalEvent[], node: string, atMs: number | null): NodeFailure | null {
  const outages = outagesOf(journal, node);
  const index = outages.findLastIndex(([first]) => first !== undefined && first.atMs <= (atMs ?? Infinity));
  const outage = outages[index];
  const firstSign = outage?.[0];
  const death = outage?.find((event) => deadNodeOf(event) !== null);
  if (outage === undefined || firstSign === undefined || death === undefined) return null;
  const faultStarts = faultsAffecting(journal, node, firstSign, death);
  const fromSeq = Math.min(firstSign.seq, ...faultStarts.map(({ seq }) => seq));
  const runEnd = journal.find((event) => event.seq > death.seq && endsRun(event));
  const untilSeq = Math.min(outages[index + 1]?.[0]?.seq ?? Infinity, runEnd?.seq ?? Infinity);
  const events = withSourceTimes(journal.filter(({ seq }) => seq >= fromSeq && seq < untilSeq));
  const failureEventsOf = (subset: readonly JournalEvent[]): FailureEvent[] =>
    events.filter((event) => subset.some(({ seq }) => seq === event.seq));
  const faults = ofType(failureEventsOf(faultStarts), 'fault-asked').map((start) => ({
    start,
    end: ofType(events, 'fault-ended').find(({ payload }) => payload.fault === start.payload.fault),
  }));
  const [monitor = null] = outage.flatMap(({ body }) => (body.type === 'monitor-event' ? body.monitor : []));
  return { node, monitor, faults, ownEvents: failureEventsOf(outage), events };
}

/** Returns the lasting faults that affected the node at any time between its first sign of failure and its death. */
function faultsAffecting(
  journal: readonly JournalEvent[],
  node: string,
  firstSign: JournalEvent,
  death: JournalEvent,
): JournalEvent[] {
  const endedEarlier = new Set(
    journal.flatMap(({ seq, body }) => (body.type === 'fault-ended' && seq < firstSign.seq ? body.fault : [])),
  );
  const runStartSeq = journal.findLast((event) => event.seq < firstSign.seq && endsRun(event))?.seq ?? 0;
  return journal.filter(({ seq, body }) => {
    if (body.type !== 'fault-asked' || body.endsAtMs === null || seq < runStartSeq || seq > death.seq) return false;
    // A partition lists the nodes of both sides, but affects only the nodes that it separates from their monitor (the
    // master or headnode).
    const affected = body.spec.kind === 'partition' ? kindOf(body.spec).silences(body.spec) : nodesOf(body.spec);
    return !endedEarlier.has(body.fault) && affected.includes(node);
  });
}

/**
 * Maximum plausible delay between an event's source timestamp and its receipt by the panel. A longer delay indicates
 * clock skew.
 */
const DELIVERY_MS_MAX = 2_000;

/**
 * Timestamps each event with the clock of its source (master, headnode or engine), because the panel may receive events
 * late. If a source's clock disagrees with the panel's, all events use their time of receipt instead. Mixing clocks
 * could reorder them.
 */
function withSourceTimes(journal: readonly JournalEvent[]): FailureEvent[] {
  const events = journal.map((event) => ({
    seq: event.seq,
    atMs: sourceTimeOf(event),
    recordedAtMs: event.atMs,
    payload: payloadOf(event),
  }));
  const [first] = events;
  // If the first event is a user's request, it caused all the others. An event with an earlier timestamp then indicates
  // clock skew.
  const earliestMs = first !== undefined && 'by' in first.payload ? first.atMs : -Infinity;
  const isPlausible = ({ atMs, recordedAtMs }: FailureEvent): boolean =>
    atMs >= Math.max(earliestMs, recordedAtMs - DELIVERY_MS_MAX) && atMs <= recordedAtMs + 1;
  return events.every(isPlausible) ? events : events.map((event) => ({ ...event, atMs: event.recordedAtMs }));
}

function sourceTimeOf({ atMs, body }: JournalEvent): number {
  if (body.type === 'node-exited' || body.type === 'node-paused') return body.atMs;
  if (body.type !== 'monitor-event') return atMs;
  try {
    return parseHlc(body.hlc).wallMs;
  } catch {
    // If the timestamp cannot be parsed, use the time at which the panel received the event. Recordings come from users
    // and are not validated.
    return atMs;
  }
}

/** What happened to one shard of a failed datanode, up to the replacement of the lost replica. */
export type ShardRecovery = {
  shard: number;
  /** The change of the shard's replica set that removed the failed node. */
  removal: EventOf<'view-changed'>;
  starts: EventOf<'repair-started'>[];
  aborts: EventOf<'repair-abandoned'>[];
  finish: EventOf<'repair-finished'> | undefined;
  /** The change of the shard's replica set that added the new replica. */
  join: EventOf<'view-changed'> | undefined;
};

/** Returns one entry for each shard that lost its replica on the failed node. */
export function shardRecoveriesOf({ node, events, ownEvents }: NodeFailure): ShardRecovery[] {
  const readyAgainSeq = ownEvents.find(({ payload }) => isRecovery(payload))?.seq ?? Infinity;
  const views = ofType(events, 'view-changed');
  const [starts, aborts] = [ofType(events, 'repair-started'), ofType(events, 'repair-abandoned')];
  const finishes = ofType(events, 'repair-finished');
  const removals = views.filter(({ seq, payload }) => seq < readyAgainSeq && removedNodeOf(payload) === node);
  return removals.map((removal) => {
    const { shard } = removal.payload.view;
    const isLater = (event: { seq: number; payload: { shard: number } }): boolean =>
      event.payload.shard === shard && event.seq > removal.seq;
    const finish = finishes.find(isLater);
    const isPart = (event: Parameters<typeof isLater>[0]): boolean =>
      isLater(event) && event.seq < (finish?.seq ?? Infinity);
    const join =
      finish &&
      views.find(
        ({ seq, payload: { view } }) =>
          seq > finish.seq && view.shard === shard && view.members.includes(finish.payload.to),
      );
    return { shard, removal, starts: starts.filter(isPart), aborts: aborts.filter(isPart), finish, join };
  });
}

/**
 * Returns the dead or unresponsive node that this change removed from a shard's replica set; null if the change had
 * another cause.
 */
export function removedNodeOf({ reason, view }: PayloadOf<'view-changed'>): string | null {
  // Older journals store the reason as a plain sentence, which has no `node` field.
  if (typeof reason !== 'object' || (reason.code !== 'dead' && reason.code !== 'silent')) return null;
  return view.members.includes(reason.node) ? null : reason.node;
}
