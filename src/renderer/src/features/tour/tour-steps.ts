/** The guided first minute: each step is over when its effect can be seen, not when it was asked for. Pure. */
import type { MonitorEvent } from '../../../../../containers/protocol/stream.ts';
import type { ClusterPicture } from '../../../../core/cluster-picture.ts';
import type { JournalBody, JournalEvent } from '../../../../core/journal.ts';

export const TOUR_STEPS = ['spawn', 'load', 'kill', 'partition', 'heal', 'repair'] as const;
export type TourStep = (typeof TOUR_STEPS)[number];

/** `events`: since the step began; `answered`: requests since then; `missing`: shards that lack a copy now. */
export type Seen = { events: readonly JournalEvent[]; answered: number; missing: number };

/** At 20 requests a second some seconds, in which the edges are seen to carry them. */
const ANSWERED_MIN = 80;

type Said = JournalBody | MonitorEvent;
const saidIn = ({ body }: JournalEvent): Said => (body.type === 'monitor-event' ? body.event : body);

/** The event that shows a step's effect; undefined while there is none. */
const EFFECTS: Record<TourStep, (seen: Seen) => JournalEvent | undefined> = {
  spawn: ({ events }) => events.find(({ body }) => body.type === 'node-ready'),
  load: ({ events, answered }) =>
    answered < ANSWERED_MIN ? undefined : events.find(({ body }) => body.type === 'load-started'),
  kill: ({ events }) => {
    const killed = killedIn(events);
    return events.find((event) => {
      const said = saidIn(event);
      return said.type === 'member-dead' && killed.includes(said.node);
    });
  },
  partition: ({ events }) => {
    const isCut = events.some(({ body }) => body.type === 'fault-asked' && body.spec.kind === 'partition');
    return isCut ? events.find((event) => saidIn(event).type === 'member-dead') : undefined;
  },
  heal: ({ events }) => events.find(({ body }) => body.type === 'faults-proved' && body.clean === true),
  repair: ({ events, missing }) => {
    const killed = killedIn(events);
    return events.findLast((event) => {
      const said = saidIn(event);
      // Copies also move when a datanode that was cut off comes back: that is not what this step shows.
      if (missing > 0 || said.type !== 'repair-finished' || said.reason?.code !== 'dead') return false;
      return killed.includes(said.reason.node);
    });
  },
};

const killedIn = (events: readonly JournalEvent[]): string[] =>
  events.flatMap(({ body }) => (body.type === 'node-exited' && body.cause === 'killed' ? body.node : []));

export const effectOf = (step: TourStep, seen: Seen): JournalEvent | null => EFFECTS[step](seen) ?? null;

/** Datanodes to spawn so that every copy has a node without `victim`: a datanode holds one copy of a shard at most. */
export function datanodesLacking({ nodes, store }: ClusterPicture, victim: string | undefined): number {
  const staying = nodes.filter(({ node, role, state }) => role === 'datanode' && state !== 'dead' && node !== victim);
  return Math.max(0, (store.settings?.replicas ?? 0) - staying.length);
}

/** The step after one, null after the last. */
export function stepAfter(step: TourStep): TourStep | null {
  return TOUR_STEPS[TOUR_STEPS.indexOf(step) + 1] ?? null;
}
