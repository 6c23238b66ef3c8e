/** Combines an edge's traffic, faults and selection into what is drawn: the style of its line, and its label. */
import type { LinkMark } from '../../parts/fault-marks.ts';
import type { LatencyComparison } from '../../stores/comparison-store.ts';
import { cutLabel, faultLines, textVariants, trafficLines, type EdgeLabel } from './edge-label.ts';
import type { GraphEdge } from './edge-routing.ts';
import type { EdgeTraffic } from './edge-traffic.ts';
import type { LabelRequest } from './label-placement.ts';

export type EdgeState = {
  edge: GraphEdge;
  traffic: EdgeTraffic;
  /** The network faults on the edge, if any. `mark.cut` is the direction that a partition blocks, or null. */
  mark: LinkMark | null;
  /** The latency before and during a fault. Undefined if no active fault can affect this edge's latency. */
  comparison: LatencyComparison | undefined;
  /**
   * `selected` if the edge is selected, and `near` if only a node at one of its ends is. `far` if another part of a
   * Compose project is selected, which dims this edge.
   */
  selection: 'selected' | 'near' | 'none' | 'far';
  /** Whether a node at either end of the edge has no running container. */
  isDown: boolean;
  /**
   * Whether the edge is one of many that leave the same node. Its figures are then hidden by default, because it would
   * be unclear which edge they belong to.
   */
  isBundled: boolean;
  /** Whether a replica is being transferred along the edge. */
  isTransferring: boolean;
};

/** The state that a line's colour and dashes show. If several apply, the first in this list wins. */
export type EdgeTone = 'cut' | 'failing' | 'slow' | 'down' | 'transferring' | 'flowing' | 'idle';

export function toneOf({ traffic, mark, isDown, isTransferring }: EdgeState): EdgeTone {
  if (mark !== null && mark.cut !== null) return 'cut';
  if (traffic.failedPercent > 0) return 'failing';
  if (mark !== null) return 'slow';
  if (isDown || traffic.isDisconnected) return 'down';
  if (isTransferring) return 'transferring';
  return traffic.rate + traffic.pushedRate > 0 ? 'flowing' : 'idle';
}

/**
 * Returns the line width in pixels. It is 1.5 for up to 1 request/s, and grows by 1 for each tenfold increase, up to 4.
 * It is rounded to half pixels, so that it rarely changes.
 */
export function lineWidthOf({ rate, pushedRate }: EdgeTraffic): number {
  const decades = Math.log10(Math.max(1, rate + pushedRate));
  return 1.5 + Math.min(2.5, Math.round(decades * 2) / 2);
}

const PRIORITIES = { selected: 4, fault: 3, failing: 2, near: 1, none: 0, far: 0 };

/** The label to place on an edge; null if there is nothing to show. */
export function labelRequestOf(state: EdgeState, textScale: number, isDense = false): LabelRequest<EdgeLabel> | null {
  const { edge, traffic, mark, comparison, selection, isDown } = state;
  if (mark !== null && mark.cut !== null) return { edge, priority: PRIORITIES.fault, variants: [cutLabel(mark.cut)] };
  const isFailing = traffic.failedPercent > 0;
  // Bundled, peer and monitoring edges are numerous and alike. Unless they fail, show their figures only if the edge or
  // one of its ends is selected.
  const isSecondary = state.isBundled || edge.kind === 'peer' || edge.kind === 'monitoring';
  // If one end is down, hide the figures: the rate is a moving average and would still show traffic that has stopped.
  // The exception is failing requests, which show that callers are still trying to reach the node.
  const hasFigures = isFailing || (!isDown && (selection === 'none' ? !isSecondary : selection !== 'far'));
  const figures = hasFigures ? trafficLines(edge, traffic) : [];
  const changes = isDown ? [] : faultLines(mark, comparison, traffic);
  // The label shows the fault's effects instead of the normal traffic figures, but keeps the line about failed
  // requests.
  const lines = changes.length === 0 ? figures : [...figures.filter(({ tone }) => tone === 'error'), ...changes];
  if (lines.length === 0) return null;
  const reason = changes.length > 0 ? 'fault' : isFailing ? 'failing' : 'none';
  const priority = Math.max(PRIORITIES[reason], PRIORITIES[selection]);
  // Among the many edges of a dense graph, ordinary figures are cut down to the rate, and must not cover another edge.
  const isOptional = isDense && priority <= PRIORITIES.near;
  return { edge, priority, isOptional, variants: textVariants(isOptional ? lines.slice(0, 1) : lines, textScale) };
}
