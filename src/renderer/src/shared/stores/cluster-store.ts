/** The cluster snapshot, reduced from the journal, and the most recent events. */
import { createContext, useContext, useMemo } from 'react';
import { useStore } from 'zustand';
import { useShallow } from 'zustand/react/shallow';
import { createStore } from 'zustand/vanilla';
import { EMPTY_SNAPSHOT, type ClusterSnapshot, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { reduce } from '#core/shared/state/reducer.ts';
import type { JournalEvent, UserRequest } from '#core/shared/state/journal.ts';
import { sinceSystemStart } from '#core/shared/state/incidents.ts';
import { markActive } from './idle-store.ts';
import type { ProgressState } from '#contract/contract.ts';

/** How many of the newest events the window keeps; older ones are paged from the journal. */
const EVENTS_KEPT = 3_000;

type ClusterStoreState = {
  snapshot: ClusterSnapshot;
  /** Events of the current or most recent cluster or project, oldest first. */
  events: readonly JournalEvent[];
  /** Whether the first snapshot has arrived. */
  loaded: boolean;
  progress: ProgressState;
};

export const clusterStore = createStore<ClusterStoreState>(() => ({
  snapshot: EMPTY_SNAPSHOT,
  events: [],
  loaded: false,
  progress: null,
}));

/**
 * The store that `useCluster` and `useEvents` read. Inside `DeferredCluster`, this is a copy that is updated slightly
 * later.
 */
export const ClusterSource = createContext(clusterStore);

/** Resets the store to a snapshot and the events that led to it. */
export function loadSnapshot(snapshot: ClusterSnapshot, events: readonly JournalEvent[]): void {
  clusterStore.setState({ snapshot, events: sinceSystemStart(events).slice(-EVENTS_KEPT), loaded: true });
}

/**
 * Prepends older events, back to the start of the current cluster or project. Returns true if the caller should load
 * another page. Returns false if that start is reached, no older events are left, or the store is full.
 */
export function prependEvents(older: readonly JournalEvent[]): boolean {
  const { events } = clusterStore.getState();
  const first = events[0]?.seq ?? 0;
  const before = older.filter(({ seq }) => seq < first);
  const all = sinceSystemStart([...before, ...events]);
  clusterStore.setState({ events: all.slice(-EVENTS_KEPT) });
  return before.length > 0 && all.length === before.length + events.length && all.length < EVENTS_KEPT;
}

/** Applies new events to the snapshot, skipping those it already includes. */
export function applyEvents(batch: readonly JournalEvent[]): void {
  const { snapshot, events } = clusterStore.getState();
  let next = snapshot;
  const added: JournalEvent[] = [];
  for (const event of batch) {
    if (event.seq <= next.seq) continue;
    next = reduce(next, event);
    // Leave the protocol steps of students' programs out of the event list. They update the snapshot, but are never
    // displayed and can be very numerous.
    if (event.body.type !== 'external-steps') added.push(event);
  }
  if (next === snapshot) return;
  markActive();
  const retained = added.length === 0 ? events : sinceSystemStart([...events, ...added]).slice(-EVENTS_KEPT);
  clusterStore.setState({ snapshot: next, events: retained });
}

/** Resolves once the snapshot satisfies `isMet`, which may be at once, or when `signal` aborts. */
export function untilSnapshot(isMet: (snapshot: ClusterSnapshot) => boolean, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      if (!signal.aborted && !isMet(clusterStore.getState().snapshot)) return;
      unsubscribe();
      signal.removeEventListener('abort', check);
      resolve();
    };
    const unsubscribe = clusterStore.subscribe(check);
    signal.addEventListener('abort', check);
    check();
  });
}

export function useCluster<T>(select: (snapshot: ClusterSnapshot) => T): T {
  return useStore(useContext(ClusterSource), (state) => select(state.snapshot));
}

/** Names of a role's ready nodes. */
export const readyNodes = (role: NodeSnapshot['role'], snapshot = clusterStore.getState().snapshot): string[] =>
  snapshot.nodes.filter((node) => node.role === role && node.state === 'ready').map(({ node }) => node);

/**
 * An index by node name, cached for each node list. Every node card looks up its node after every event, so a linear
 * search would be too slow with a thousand nodes.
 */
const indexes = new WeakMap<readonly NodeSnapshot[], ReadonlyMap<string, NodeSnapshot>>();

function findIn(nodes: readonly NodeSnapshot[], id: string): NodeSnapshot | undefined {
  if (!indexes.has(nodes)) indexes.set(nodes, new Map(nodes.map((node) => [node.node, node])));
  return indexes.get(nodes)?.get(id);
}

const findNode = ({ nodes, externals }: ClusterSnapshot, id: string): NodeSnapshot | undefined =>
  findIn(nodes, id) ?? findIn(externals, id);

export function useNode(id: string | undefined): NodeSnapshot | undefined {
  return useCluster((snapshot) => (id === undefined ? undefined : findNode(snapshot, id)));
}

/** The nodes with these names. The caller renders again only if one of them changes. */
export function useNodes(ids: readonly string[]): NodeSnapshot[] {
  return useCluster(useShallow((snapshot: ClusterSnapshot) => ids.flatMap((id) => findNode(snapshot, id) ?? [])));
}

/** Returns the nodes that Orrery runs, followed by the external programs that have joined the cluster. */
export function useMembers(): readonly NodeSnapshot[] {
  const nodes = useCluster((snapshot) => snapshot.nodes);
  const externals = useCluster((snapshot) => snapshot.externals);
  return useMemo(() => (externals.length === 0 ? nodes : [...nodes, ...externals]), [nodes, externals]);
}

export function useRequest(id: string | null): UserRequest | undefined {
  return useCluster((snapshot) => snapshot.requests.find((request) => request.id === id));
}

/** Returns when the current cluster or project started, even if Orrery has been restarted since. */
export const useSystemStartMs = (): number | null =>
  useCluster((snapshot) => snapshot.begunMs ?? snapshot.startingSinceMs);

export const useEvents = (): readonly JournalEvent[] => useStore(useContext(ClusterSource), (state) => state.events);
export const useLoaded = (): boolean => useStore(clusterStore, (state) => state.loaded);
export const useProgress = (): ProgressState => useStore(clusterStore, (state) => state.progress);
/** Whether there is a cluster to show (also while it starts or stops). */
export const useHasCluster = (): boolean => useCluster(hasCluster);

function hasCluster(snapshot: ClusterSnapshot): boolean {
  return snapshot.phase === 'starting' || snapshot.phase === 'running' || snapshot.phase === 'stopping';
}
