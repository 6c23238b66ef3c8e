/**
 * Checks that a network fault had the requested effect, by evaluating pings on the affected edges (directed pairs of
 * nodes). In each resulting measure, `asked` is the requested value, `found` the measured one and `of` the sample size;
 * `ok` is null if the measurement proves nothing.
 */
import { effectsOfLink, SHARE_EFFECTS, type ShareKind } from '#protocol/message-effects.ts';
import type { Measure } from './fault.ts';
import { edgeName, type FaultEdge } from './fault-rules.ts';
import type { LinkSpec } from './kinds/link.ts';
import { median } from '../statistics.ts';

type Pings = { sent: number; arrived: number; roundTripsMs: readonly number[] };
export type PingsByEdge = ReadonlyMap<string, Pings>;

/** Tolerance in standard deviations. Random variation exceeds it in fewer than 1 of 10,000 runs. */
const DEVIATIONS = 4;
/** Allowance for timer and clock inaccuracy. */
const TIMER_MS = 2;

/** Maximum number of edges to measure. A large cluster has thousands, so the edges are sampled. */
const MEASURED_MAX = 24;

/**
 * All edges, or an evenly spaced sample of them. Both directions of a pair stay together, because a round trip uses
 * both.
 */
export function sampleEdges(edges: readonly FaultEdge[]): FaultEdge[] {
  if (edges.length <= MEASURED_MAX) return [...edges];
  const byPair = [...Map.groupBy(edges, ({ from, to }) => [from, to].sort().join()).values()];
  const count = Math.floor(MEASURED_MAX / 2);
  const step = Math.max(1, byPair.length / count);
  // Take an evenly spaced sample: one pair out of every `step`, which may be fractional.
  return byPair.filter((_, at) => Math.floor(at / step) !== Math.floor((at - 1) / step)).flat();
}

/** The median round trip of each pair of nodes. */
export function roundTrips(edges: readonly FaultEdge[], pings: PingsByEdge): Measure[] {
  return nodePairsOf(edges).map(({ edge }) => {
    const subject = edgeName(edge);
    const found = median(pings.get(subject)?.roundTripsMs ?? []);
    return { subject, quantity: 'round-trip-ms', asked: null, found, ok: null };
  });
}

/**
 * Whether a measured delay confirms the requested one. Returns false if it is below `leastMs`, the smallest plausible
 * measurement. Otherwise, returns null (no evidence) if it is below a quarter of the requested delay. That check is
 * needed because high jitter can make `leastMs` zero or negative, so that a delay of 0 would pass.
 */
export function confirmsDelay(foundMs: number | null, requestedMs: number, leastMs: number): boolean | null {
  if (foundMs === null) return null;
  if (foundMs < leastMs) return false;
  return requestedMs === 0 || foundMs >= requestedMs / 4 ? true : null;
}

/** Evaluates the added round-trip time, and the fraction of messages that each effect hit. */
export function evaluateLink(
  spec: LinkSpec,
  edges: readonly FaultEdge[],
  { before, during }: { before: PingsByEdge; during: PingsByEdge },
): Measure[] {
  const { delayMs = 0, jitterMs = 0 } = spec;
  const delays = nodePairsOf(edges).map(({ edge, directions }): Measure => {
    const subject = edgeName(edge);
    const baselineMs = median(before.get(subject)?.roundTripsMs ?? []);
    const duringMs = median(during.get(subject)?.roundTripsMs ?? []);
    const asked = delayMs * directions;
    const found = baselineMs === null || duringMs === null ? null : duringMs - baselineMs;
    const leastMs = asked - jitterMs * directions - TIMER_MS - (baselineMs ?? 0);
    return { subject, quantity: 'added-ms', asked, found, ok: confirmsDelay(found, asked, leastMs) };
  });
  const ratioEffects = effectsOfLink(spec).filter((effect) => effect.kind !== 'delay');
  const ratios = ratioEffects.flatMap(({ kind, share: asked }) => {
    // Other effects on the same edge also change how many pings arrive. Factor them out, assuming that they work as
    // requested.
    const others = ratioEffects.filter((other) => other.kind !== kind).map(deliveriesPerMessage);
    const otherEffectsFactor = others.reduce((product, factor) => product * factor, 1);
    return edges.map((edge): Measure => {
      const pings = during.get(edgeName(edge));
      const isMeasurable = pings !== undefined && otherEffectsFactor > 0;
      // Compute the fraction of messages that the effect hit from the fraction that arrived. This is the inverse of
      // `deliveriesPerMessage`.
      const found = isMeasurable
        ? (1 - pings.arrived / pings.sent / otherEffectsFactor) / (1 - SHARE_EFFECTS[kind].copies)
        : null;
      const ok = found === null ? null : Math.abs(found - asked) <= allowedDeviation(asked, pings?.sent ?? 1);
      return { subject: edgeName(edge), quantity: kind, asked, found, ok, of: pings?.sent ?? 0 };
    });
  });
  return [...(delayMs > 0 ? delays : []), ...ratios];
}

/**
 * Returns how many times a message is delivered on average under this effect. For example, 20% loss gives 0.8. `share`
 * is the fraction of messages hit, and `copies` is how many times such a message is delivered.
 */
const deliveriesPerMessage = ({ kind, share }: { kind: ShareKind; share: number }): number =>
  1 - share * (1 - SHARE_EFFECTS[kind].copies);

/**
 * Returns how far a fraction measured over `count` messages may deviate from the requested one. This is the half-width
 * of the binomial confidence interval, plus a continuity correction for small samples.
 */
function allowedDeviation(share: number, count: number): number {
  if (share === 0 || share === 1) return 0;
  return DEVIATIONS * Math.sqrt((share * (1 - share)) / count) + 1 / count;
}

/**
 * Checks that no ping crossed the edges that a partition cuts. In a one-way partition, pings must still cross the
 * reverse edges in `open`.
 */
export function evaluatePartition(
  edges: readonly FaultEdge[],
  open: readonly FaultEdge[],
  pings: PingsByEdge,
): Measure[] {
  const measureEdge = (edge: FaultEdge, isCut: boolean): Measure => {
    const subject = edgeName(edge);
    const { arrived: found = null, sent = null } = pings.get(subject) ?? {};
    const isAsRequested = (arrived: number): boolean => (isCut ? arrived === 0 : arrived > 0);
    const ok = found === null ? null : isAsRequested(found);
    return { subject, quantity: 'passed', asked: isCut ? 0 : sent, found, ok, of: sent ?? 0 };
  };
  return [...edges.map((edge) => measureEdge(edge, true)), ...open.map((edge) => measureEdge(edge, false))];
}

/**
 * Groups directed edges by pair of nodes. `directions` is the number of the pair's directions (1 or 2) that the fault
 * affects.
 */
function nodePairsOf(edges: readonly FaultEdge[]): { edge: FaultEdge; directions: number }[] {
  const pairs = new Map<string, { edge: FaultEdge; directions: number }>();
  for (const edge of edges) {
    const reverse = pairs.get(edgeName({ from: edge.to, to: edge.from }));
    if (reverse !== undefined) reverse.directions += 1;
    else pairs.set(edgeName(edge), { edge, directions: 1 });
  }
  return [...pairs.values()];
}
