/** The picture's layout from the cluster's nodes and the edges counted so far; stable while neither changes. */
import { useMemo } from 'react';
import { createStore } from 'zustand/vanilla';
import { ROLES } from '../../../../../containers/protocol/roles.ts';
import { troubledEdges } from '../../parts/fault-marks.ts';
import { HOME_HOST } from '../../../../core/placement.ts';
import { usePicture } from '../../stores/picture-store.ts';
import { allEdges, useSampled } from '../../stores/samples-store.ts';
import { lineId, linesOf, pairOf, pointAt, type Line, type Pair } from './edge-geometry.ts';
import { byHost, hostFrames, type HostFrame } from './host-frames.ts';
import { boxAt, boxesOf, LABEL_SIZES, placeLabels, placeRates } from './label-places.ts';
import { assignSlots, layOut, spreadIn, type Area, type LaneNode, type Layout, type Slots } from './layout.ts';
import { layOutProject, projectLines } from './project-layout.ts';
import type { Stage } from './motion-draw.ts';

/** Slots outlive the page: coming back to it must not move a node. */
const slotsStore = createStore<{ run: string | null; slots: Slots }>(() => ({ run: null, slots: new Map() }));

export type Topology = {
  layout: Layout;
  slots: Slots;
  lines: Line[];
  /** Their numbers have no room for latencies. */
  isCrowded: boolean;
  stage: Stage;
  frames: HostFrame[];
};

/** `area`: where it is shown. */
export function useTopology(area: Area): Topology {
  const run = usePicture((picture) => picture.run);
  const isProject = usePicture((picture) => picture.project !== null);
  // Names stand for the nodes here: states change without moving anything.
  const names = usePicture((picture) =>
    [...picture.nodes, ...picture.externals]
      .map(({ node, role, service, host = '' }) => {
        const kind = service === undefined ? role : service.service || node;
        return `${node}:${kind}:${host}`;
      })
      .join(' '),
  );
  const troubled = usePicture(({ faults, nodes }) => [...troubledEdges(faults, nodes).keys()].sort().join(' '));
  const needed = usePicture(({ nodes }) =>
    nodes
      .flatMap(({ service }) => (service?.dependsOn ?? []).map((one) => lineId(service?.service ?? '', one.service)))
      .join(' '),
  );
  const parts = useMemo(() => (names === '' ? [] : names.split(' ')), [names]);
  const { nodes, slots, box } = useMemo(() => {
    const nodes = byHost(parts.map(laneNodeOf), HOME_HOST);
    const { run: before, slots: kept } = slotsStore.getState();
    const slots = assignSlots(before === run ? kept : new Map(), nodes);
    slotsStore.setState({ run, slots });
    return { nodes, slots, box: layOut(nodes, slots).box };
  }, [run, parts]);
  const spread = spreadIn(box, area);
  const layout = useMemo(() => layOut(nodes, slots, spread), [nodes, slots, spread]);
  // Only a new pair moves lines. Members count as their group: among hundreds, some pair is new in every sample.
  const pairs = useSampled(() => {
    const shown = (node: string): string => (isProject ? node : (layout.shownBy.get(node) ?? node));
    const talking = allEdges().filter(({ sent }) => sent > 0);
    return [...new Set(talking.map(({ from, to }) => lineId(shown(from), shown(to))))].sort().join(' ');
  });
  return useMemo(() => {
    if (isProject) return projectTopology(parts, pairsIn(pairs), pairsIn(troubled), pairsIn(needed));
    const lines = placeRates(linesOf(layout, pairsIn(pairs), pairsIn(troubled)), layout.placed);
    const hosts = new Map(nodes.flatMap(({ node, host }) => (host === '' ? [] : [[node, host]])));
    const frames = hostFrames(layout.placed, hosts);
    return { layout, slots, lines, isCrowded: false, stage: stageOf(layout, lines), frames };
  }, [parts, nodes, slots, layout, isProject, pairs, troubled, needed]);
}

function laneNodeOf(text: string): LaneNode & { host: string } {
  const [node = '', role = '', host = ''] = text.split(':');
  return { node, role: ROLES.find((known) => known === role) ?? 'worker', host };
}

function projectTopology(parts: readonly string[], pairs: Pair[], troubled: Pair[], needed: Pair[]): Topology {
  const nodes = parts.map((text) => {
    const [node = '', service = ''] = text.split(':');
    return { node, service };
  });
  const layout = layOutProject(nodes, pairs, needed);
  const { lines, isCrowded } = placeLabels(projectLines(layout, withTroubled(pairs, troubled)), layout.placed);
  return { layout, slots: new Map(), lines, isCrowded, stage: stageOf(layout, lines), frames: [] };
}

/** One line for a fault between two that do not talk; where they do, their own line carries its mark. */
function withTroubled(pairs: readonly Pair[], troubled: readonly Pair[]): Pair[] {
  const all = [...pairs];
  for (const { from, to } of troubled)
    if (!all.some((pair) => (pair.from === from && pair.to === to) || (pair.from === to && pair.to === from)))
      all.push({ from, to });
  return all;
}

const stageOf = ({ placed, shownBy }: Layout, lines: readonly Line[]): Stage => ({
  curves: new Map(lines.map((line) => [line.id, line.curve])),
  labels: lines.flatMap(({ curve, labelAt, isQuiet }) =>
    isQuiet ? [] : [boxAt(pointAt(curve, labelAt), LABEL_SIZES.rate)],
  ),
  groups: placed.flatMap((thing) => (thing.kind === 'group' ? boxesOf(thing) : [])),
  shownBy,
});

const pairsIn = (text: string): Pair[] => text.split(' ').filter(Boolean).map(pairOf);
