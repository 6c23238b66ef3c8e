/** Builds snapshots of a Compose project with replicated stores, for tests. */
import type { ClusterSnapshot } from './cluster-snapshot.ts';
import type { JournalBody } from './journal.ts';
import { reduceAll } from './reducer.ts';
import { roleChangeEvents } from './reduce-stores.ts';
import type { MemberRole, StoreMember } from './replicated-store.ts';

export const applying = (snapshot: ClusterSnapshot | undefined, ...bodies: JournalBody[]): ClusterSnapshot =>
  reduceAll(
    bodies.map((body) => ({ seq: 1, hlc: '', atMs: 1, body })),
    snapshot,
  );

export const membersWith = (roles: Record<string, MemberRole>): StoreMember[] =>
  Object.entries(roles).map(([node, role]) => ({ node, port: 6379, holdsData: role !== 'monitor', role }));

export const runningService = (node: string): JournalBody[] => [
  { type: 'node-wanted', node, role: 'service', by: 'user' },
  { type: 'node-launched', node, role: 'service' },
  { type: 'node-started', node, atMs: 0 },
];

/** A project with the services `a`, `b`, `c` and `app`. The first three are a Redis store that `a` leads. */
export const REDIS_PROJECT: ClusterSnapshot = applying(
  undefined,
  {
    type: 'cluster-starting',
    cluster: 'c1',
    run: 'r1',
    engine: 'docker',
    engineTitle: 'Docker',
    name: null,
    adopted: false,
    project: { name: 'shop', folder: null, before: 'absent' },
  },
  ...['a', 'app', 'b', 'c'].flatMap(runningService),
  {
    type: 'store-detected',
    store: 'a',
    system: 'redis',
    product: 'Redis',
    members: membersWith({ a: 'leader', b: 'follower', c: 'follower' }),
  },
);

/** Applies a poll of the first store, and returns the new snapshot with the events that users would see. */
export function afterPoll(before: ClusterSnapshot, a: MemberRole, b: MemberRole, c: MemberRole = 'follower') {
  const [store] = before.replicatedStores ?? [];
  const events = store === undefined ? [] : roleChangeEvents(store, membersWith({ a, b, c }));
  return { snapshot: applying(before, ...events), events: events.filter(({ type }) => type !== 'store-roles') };
}
