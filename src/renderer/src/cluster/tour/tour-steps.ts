/** Tour steps. A step completes when its effect is observed, not when it is requested. Pure. */
import type { MonitorEvent } from '#protocol/stream.ts';
import { underReplicationOf } from '#core/shared/state/recovery.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';

export const TOUR_STEPS = ['spawn', 'load', 'kill', 'partition', 'heal', 'repair'] as const;
export type TourStep = (typeof TOUR_STEPS)[number];

/**
 * What has happened since the current step began: the journal `events` and the number of successful requests
 * (`responses`). `missing` is the current number of under-replicated shards.
 */
export type TourObservation = { events: readonly JournalEvent[]; responses: number; missing: number };

/** Responses needed to complete the load step: about four seconds at 20 requests/s, enough to see the traffic. */
const RESPONSES_MIN = 80;

type EventPayload = JournalBody | MonitorEvent;
const payloadOf = ({ body }: JournalEvent): EventPayload => (body.type === 'monitor-event' ? body.event : body);

/** For each step, finds the journal event that completes it, or returns undefined if there is none yet. */
const EFFECTS: Record<TourStep, (observed: TourObservation) => JournalEvent | undefined> = {
  spawn: ({ events }) => {
    const spawned = events.flatMap(({ body }) =>
      body.type === 'node-wanted' && body.role === 'worker' ? body.node : [],
    );
    return events.find(({ body }) => body.type === 'node-ready' && spawned.includes(body.node));
  },
  load: ({ events, responses }) =>
    responses < RESPONSES_MIN ? undefined : events.find(({ body }) => body.type === 'load-started'),
  kill: ({ events }) => {
    const killed = killedIn(events);
    return events.find((event) => {
      const payload = payloadOf(event);
      return payload.type === 'member-dead' && killed.includes(payload.node);
    });
  },
  partition: ({ events }) => {
    const isCut = events.some(({ body }) => body.type === 'fault-asked' && body.spec.kind === 'partition');
    return isCut ? events.find((event) => payloadOf(event).type === 'member-dead') : undefined;
  },
  // After healing, a check verifies that no fault remains. `faults-proved` reports its result.
  heal: ({ events }) => events.find(({ body }) => body.type === 'faults-proved' && body.clean === true),
  repair: ({ events, missing }) => {
    const killed = killedIn(events);
    return events.findLast((event) => {
      const payload = payloadOf(event);
      // Ignore the rebalancing that follows a healed partition; only repairs after the kill count.
      if (missing > 0 || payload.type !== 'repair-finished' || payload.reason?.code !== 'dead') return false;
      return killed.includes(payload.reason.node);
    });
  },
};

const killedIn = (events: readonly JournalEvent[]): string[] =>
  events.flatMap(({ body }) => (body.type === 'node-exited' && body.cause === 'killed' ? body.node : []));

export const effectOf = (step: TourStep, observed: TourObservation): JournalEvent | null =>
  EFFECTS[step](observed) ?? null;

/** One thing that "Run step" did: the node that it spawned or killed, or the ID of its load test or fault. */
export type Change = { kind: 'spawn' | 'kill' | 'load' | 'fault'; id: string };

export type Restoration = { stopsLoad: boolean; heal: string[]; remove: string[]; respawn: string[] };

/**
 * What undoes the steps' `changes`, as far as they are still in effect. Datanodes that were added for the repair stay,
 * because they now hold replicas.
 */
export function restorationOf(
  changes: readonly Change[],
  { nodes, faults }: Pick<ClusterSnapshot, 'nodes' | 'faults'>,
  events: readonly JournalEvent[],
): Restoration {
  const did = (kind: Change['kind'], id: string): boolean => changes.some((one) => one.kind === kind && one.id === id);
  const lastLoad = events.findLast(({ body }) => body.type === 'load-started' || body.type === 'load-finished')?.body;
  const remove = nodes.map(({ node }) => node).filter((node) => did('spawn', node));
  const killed = nodes.filter(({ node, state }) => state === 'dead' && did('kill', node));
  return {
    stopsLoad: lastLoad?.type === 'load-started' && did('load', lastLoad.run),
    heal: faults.map(({ fault }) => fault).filter((fault) => did('fault', fault)),
    remove,
    respawn: killed.map(({ node }) => node).filter((node) => !remove.includes(node)),
  };
}

/**
 * Returns how many datanodes must be added so that shards can be fully replicated without `victim`. A datanode holds at
 * most one replica of each shard.
 */
export function datanodesToAdd({ nodes, store }: ClusterSnapshot, victim: string | undefined): number {
  const staying = nodes.filter(({ node, role, state }) => role === 'datanode' && state !== 'dead' && node !== victim);
  return Math.max(0, (store.settings?.replicas ?? 0) - staying.length);
}

/** Whether every shard is fully replicated, and enough other datanodes are ready to replace `victim`. */
export function isReadyForRepair(snapshot: ClusterSnapshot, victim: string | undefined): boolean {
  const ready = { ...snapshot, nodes: snapshot.nodes.filter(({ state }) => state === 'ready') };
  return datanodesToAdd(ready, victim) === 0 && underReplicationOf(snapshot)?.underReplicated === 0;
}

/**
 * Returns the step at which to resume a tour that the user left at `saved`. If that step heals a partition that no
 * longer exists, as after a restart, the tour goes back to the partition step.
 */
export function resumeAt(saved: string, { faults }: Pick<ClusterSnapshot, 'faults'>): TourStep {
  if (saved === 'heal' && faults.length === 0) return 'partition';
  return TOUR_STEPS.find((step) => step === saved) ?? TOUR_STEPS[0];
}

/** Returns the step that follows `step`, or null after the last one. */
export function stepAfter(step: TourStep): TourStep | null {
  return TOUR_STEPS[TOUR_STEPS.indexOf(step) + 1] ?? null;
}
