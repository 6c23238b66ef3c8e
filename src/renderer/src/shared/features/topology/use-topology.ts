/** Computes the graph from the snapshot and the observed traffic. Each step runs again only if its input changes. */
import { useMemo } from 'react';
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import { edgeName } from '#core/shared/faults/fault-rules.ts';
import type { ReplicatedStore } from '#core/shared/state/replicated-store.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { HOME_HOST } from '#core/shared/state/node-names.ts';
import { faultsByEdge } from '../../parts/fault-marks.ts';
import { mainLinks, projectLinks } from '../../parts/project-links.ts';
import { useCluster, useMembers } from '../../stores/cluster-store.ts';
import { useHighlightedHops } from '../../stores/highlight-store.ts';
import { allConnections, useSampled } from '../../stores/samples-store.ts';
import { selectionStore } from '../../stores/selection-store.ts';
import { assignSlots, layOutCluster, type LaneNode, type Slots } from './cluster-layout.ts';
import { routeEdges, type GraphEdge } from './edge-routing.ts';
import { totalsBetweenElements } from './edge-traffic.ts';
import type { Size } from './geometry.ts';
import { byHost, hostFrames, type HostFrame } from './host-frames.ts';
import type { Layout } from './layout.ts';
import { clusterLinks, hiddenLinks, touches, type Link, type Pair } from './links.ts';
import { layOutProject, type ProjectGraph, type StoreNodes } from './project-layout.ts';
import { useParsed } from './use-parsed.ts';

export type Topology = {
  layout: Layout;
  /** All links, including those that are hidden by default. */
  links: readonly Link[];
  slots: Slots;
  hostFrames: HostFrame[];
};

/**
 * Holds each node's position (slot) in its group. It lives outside the page component, so that nodes do not move when
 * the user returns to the page.
 */
const slotsStore = createStore<{ run: string | null; slots: Slots }>(() => ({ run: null, slots: new Map() }));

/** Sorts pairs and removes duplicates, so that the same set always gives the same JSON. */
function distinctPairs(pairs: readonly Pair[]): Pair[] {
  const byName = new Map(pairs.map(({ from, to }) => [edgeName({ from, to }), { from, to }]));
  return [...byName].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, pair]) => pair);
}

export function useClusterTopology({ width, height }: Size): Topology {
  const run = useCluster((snapshot) => snapshot.run);
  const members = useMembers();
  // Omit the nodes' states, so that a state change does not trigger a new layout.
  const nodes = useParsed<Required<LaneNode>[]>(
    useMemo(() => JSON.stringify(members.map(({ node, role, host = '' }) => ({ node, role, host }))), [members]),
  );
  const { sorted, slots } = useMemo(() => {
    const sorted = byHost(nodes, HOME_HOST);
    const previous = slotsStore.getState();
    const slots = assignSlots(previous.run === run ? previous.slots : new Map(), sorted);
    slotsStore.setState({ run, slots });
    return { sorted, slots };
  }, [run, nodes]);
  const layout = useMemo(() => layOutCluster(sorted, slots, { width, height }), [sorted, slots, width, height]);
  const withTraffic = useParsed<Pair[]>(useSampled(() => JSON.stringify(distinctPairs(totalsBetweenElements(layout)))));
  const repairs = useCluster(({ store }) => store.repairs);
  const withTransfers = useParsed<Pair[]>(useMemo(() => JSON.stringify(distinctPairs(repairs)), [repairs]));
  return useMemo(() => {
    const hosts = new Map(sorted.flatMap(({ node, host }) => (host === '' ? [] : [[node, host]])));
    const links = clusterLinks(layout, [...withTraffic, ...withTransfers]);
    return { layout, links, slots, hostFrames: hostFrames(layout.placed, hosts) };
  }, [sorted, slots, layout, withTraffic, withTransfers]);
}

/** The parts of a project that determine its layout, apart from its traffic. */
function structureOf(nodes: readonly NodeSnapshot[], stores: readonly ReplicatedStore[]): Omit<ProjectGraph, 'links'> {
  const storeNodes = ({ id, members }: ReplicatedStore): StoreNodes => ({
    store: id,
    data: members.filter(({ holdsData }) => holdsData).map(({ node }) => node),
    monitors: members.filter(({ holdsData }) => !holdsData).map(({ node }) => node),
  });
  return {
    nodes: nodes.map(({ node, service }) => ({ node, service: service?.service || node })),
    dependencies: nodes.flatMap(
      ({ service }) =>
        service?.dependsOn?.map((dependency) => ({ from: service.service, to: dependency.service })) ?? [],
    ),
    stores: stores.map(storeNodes),
  };
}

export function useProjectTopology({ width, height }: Size): Topology {
  const structure = useParsed<Omit<ProjectGraph, 'links'>>(
    useCluster(({ nodes, replicatedStores = [] }) => JSON.stringify(structureOf(nodes, replicatedStores))),
  );
  const stores = useCluster((snapshot) => snapshot.replicatedStores);
  const links = useParsed<Link[]>(
    useSampled(() => {
      const main = mainLinks(projectLinks(allConnections(), stores));
      return JSON.stringify([...main.values()].map(({ from, to, kind }) => ({ from, to, kind })));
    }),
  );
  return useMemo(() => {
    const layout = layOutProject({ ...structure, links }, { width, height });
    return { layout, links, slots: new Map(), hostFrames: [] };
  }, [structure, links, width, height]);
}

/** The names of the edges to hubs that need attention: those that fail, have a fault or are part of the shown trace. */
function useNotableHubEdges({ hubs }: Layout): string[] {
  const faults = useCluster((snapshot) => snapshot.faults);
  const members = useMembers();
  const hops = useHighlightedHops();
  const faulted = useMemo(
    () => (hubs.size === 0 ? [] : [...faultsByEdge(faults, members).keys()]),
    [hubs, faults, members],
  );
  const failing = useSampled(() =>
    JSON.stringify(allConnections().flatMap((one) => (hubs.has(one.to) && one.failedPerS > 0 ? edgeName(one) : []))),
  );
  return [...faulted, ...useParsed<string[]>(failing), ...hops.map(edgeName)];
}

/**
 * Routes the links that are drawn. A link that is hidden by default is drawn only if `showsAll` is set, if the link or
 * one of its ends is selected, or if it leads to a hub and needs attention.
 */
export function useEdges({ layout, links }: Topology, showsAll: boolean): GraphEdge[] {
  const notable = useNotableHubEdges(layout);
  const foldable = useMemo(() => (showsAll ? [] : hiddenLinks(links, layout)), [links, layout, showsAll]);
  const hiddenByDefault = foldable.filter((link) => link.kind !== 'calls' || !notable.includes(edgeName(link)));
  const hidden = useParsed<string[]>(
    useStore(selectionStore, ({ nodes, edge }) => {
      const selected = nodes.map((node) => layout.elementOf.get(node)?.id ?? node);
      const isSelected = (link: Link): boolean =>
        touches(link, selected) || (edge !== null && edgeName(edge) === edgeName(link));
      return JSON.stringify(hiddenByDefault.filter((link) => !isSelected(link)).map(edgeName));
    }),
  );
  return useMemo(() => {
    const names = new Set(hidden);
    return routeEdges(
      layout,
      links.filter((link) => !names.has(edgeName(link))),
    );
  }, [layout, links, hidden]);
}
