/**
 * Fast samples, kept outside React in bounded buffers: canvases read them in their own loop, and
 * components re-render on `useSamplesTick`, at most four times a second.
 */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type {
  Beat,
  DetectorParameters,
  EdgeCount,
  LatencyBatch,
  Recovery,
  Sample,
  Suspicion,
} from '../../../../containers/protocol/stream.ts';
import type { Connection } from '../../../core/compose/traffic.ts';
import type { NodePicture } from '../../../core/cluster-picture.ts';
import type { NodeState } from '../../../core/journal.ts';
import type { NodeUsage, SamplePush } from '../../../contract/contract.ts';
import { forgetElastic, takeElastic } from './elastic-store.ts';
import { onClock, windowNowMs } from './clock-store.ts';
import { createOverallLatency } from './latency-history.ts';
import { pictureStore } from './picture-store.ts';
import { stayAwake } from './rest-store.ts';
import { NumberRing } from './number-ring.ts';

const BEATS_KEPT = 240;
const USAGE_KEPT = 300;
/** A minute of samples. */
const SUSPICIONS_KEPT = 240;
const MOVING_MS = 1_000;

/** `gapMs` null: the first of a node. */
export type BeatMark = Pick<Beat, 'atMs' | 'gapMs'>;
export type SuspicionMark = Pick<SuspicionAt, 'heardAtMs' | 'phiRoute' | 'phiDead'>;
/** A suspicion, and when the panel heard of it: on this machine, so by the same clock. */
export type SuspicionAt = Suspicion & { heardAtMs: number };

type Monitor = SamplePush['monitor'];

/** `rate`: requests a second, averaged over RATE_WINDOW_MS. */
type Edge = { count: EdgeCount; rate: number };
/** By caller, then callee: joining the two names for every look-up costs frames with a thousand edges. */
type Edges = Map<string, Map<string, Edge>>;

const nothing = () => ({
  latency: createOverallLatency(),
  /** Newest of each monitor. */
  samples: new Map<Monitor, Sample>(),
  /** The newest heartbeat of each node whole; of earlier ones only the drawn parts, because there may be hundreds of nodes. */
  lastBeats: new Map<string, Beat>(),
  beats: new Map<string, NumberRing<'atMs' | 'gapMs'>>(),
  suspicions: new Map<string, { last: SuspicionAt; marks: NumberRing<keyof SuspicionMark> }>(),
  usages: new Map<string, { last: NodeUsage; marks: NumberRing<'cpuShare' | 'memoryBytes'> }>(),
  edges: new Map<Monitor, Edges>(),
  connections: [] as readonly Connection[],
});
let known = nothing();
const listeners = new Set<(push: SamplePush) => void>();
const tickStore = createStore<{ tick: number }>(() => ({ tick: 0 }));
let hasNews = false;

function takeBeat(beat: Beat): void {
  const marks = known.beats.get(beat.node) ?? new NumberRing(['atMs', 'gapMs'], BEATS_KEPT);
  marks.push({ atMs: beat.atMs, gapMs: beat.gapMs ?? Number.NaN });
  known.beats.set(beat.node, marks);
  known.lastBeats.set(beat.node, beat);
}

/** Takes what the panel kept of the time before this window looked: when each node was heard, in order of time. */
export function recallBeats(past: Readonly<Record<string, readonly number[]>>): void {
  for (const [node, times] of Object.entries(past)) {
    const seen = [...(known.beats.get(node) ?? [])];
    const firstMs = seen[0]?.atMs ?? Infinity;
    const marks = new NumberRing(['atMs', 'gapMs'], BEATS_KEPT);
    times.forEach((atMs, at) => {
      if (atMs < firstMs) marks.push({ atMs, gapMs: atMs - (times[at - 1] ?? Number.NaN) });
    });
    for (const mark of seen) marks.push(mark);
    known.beats.set(node, marks);
  }
  hasNews = true;
}

function takeSuspicion(suspicion: SuspicionAt): void {
  const { node } = suspicion;
  const marks =
    known.suspicions.get(node)?.marks ?? new NumberRing(['heardAtMs', 'phiRoute', 'phiDead'], SUSPICIONS_KEPT);
  marks.push(suspicion);
  known.suspicions.set(node, { last: suspicion, marks });
}

/** With the clock, so that all that moves is drawn at once. */
onClock(() => {
  if (!hasNews) return;
  hasNews = false;
  tickStore.setState((state) => ({ tick: state.tick + 1 }));
});

/** Long enough that a steady load shows a steady number. */
const RATE_WINDOW_MS = 4_000;
const RATE_MIN = 0.05;

/** Exponentially weighted rate, in events a second, after `added` more within `intervalMs`. */
export function nextRate(rate: number, added: number, intervalMs: number): number {
  const weight = 1 - Math.exp(-intervalMs / RATE_WINDOW_MS);
  const next = rate + weight * ((1_000 * Math.max(0, added)) / intervalMs - rate);
  return next < RATE_MIN ? 0 : next;
}

/** A sample holds all edges that its monitor counts; one it no longer counts is of an earlier start. */
function takeEdges({ monitor, sample }: SamplePush): void {
  const before = known.edges.get(monitor);
  const edges: Edges = new Map();
  for (const count of sample.edges) {
    const last = before?.get(count.from)?.get(count.to);
    // The first sample holds all since its monitor started.
    const added = before === undefined ? 0 : count.sent - (last?.count.sent ?? 0);
    const callees = edges.get(count.from) ?? new Map<string, Edge>();
    callees.set(count.to, { count, rate: nextRate(last?.rate ?? 0, added, sample.intervalMs) });
    edges.set(count.from, callees);
  }
  known.edges.set(monitor, edges);
}

function findEdge(from: string, to: string): Edge | undefined {
  for (const edges of known.edges.values()) {
    const edge = edges.get(from)?.get(to);
    if (edge !== undefined) return edge;
  }
  return undefined;
}

const CHANGING: ReadonlySet<NodeState> = new Set(['wanted', 'starting', 'suspect', 'draining']);

/** Whether there is more to see than heartbeats. */
function isEventful({ sample }: SamplePush): boolean {
  const { faults, nodes } = pictureStore.getState().picture;
  return sample.traces.length > 0 || faults.length > 0 || nodes.some(({ state }) => CHANGING.has(state));
}

type Measured = {
  connections?: readonly { from: string; to: string }[];
  sample: Pick<SamplePush['sample'], 'latencies' | 'nodeLatencies'>;
};

/**
 * Latencies of requests that enter the system. In a Compose project a request causes others from service to service, which
 * would be counted with it: only calls of services that nobody calls, and from outside, begin something.
 */
export function enteringOf({ connections, sample }: Measured): readonly LatencyBatch[] {
  if (connections === undefined) return sample.latencies;
  const called = new Set(connections.map(({ to }) => to));
  const entering = new Set(connections.filter(({ from }) => !called.has(from)).map(({ from, to }) => `${from}→${to}`));
  return (sample.nodeLatencies ?? []).filter(({ node }) => entering.has(node));
}

export function takeSample(push: SamplePush): void {
  const { sample, receivedAtMs: heardAtMs } = push;
  if (isEventful(push)) stayAwake();
  for (const beat of sample.beats) takeBeat(beat);
  for (const suspicion of sample.suspicions) takeSuspicion({ ...suspicion, heardAtMs });
  if (push.connections) known.connections = push.connections;
  takeEdges(push);
  known.samples.set(push.monitor, sample);
  known.latency.add({ atMs: sample.atMs, latencies: enteringOf(push) });
  takeElastic(push);
  // Samples that a hidden or busy page received late are not animated.
  if (windowNowMs() - heardAtMs < MOVING_MS) for (const listener of listeners) listener(push);
  hasNews = true;
}

export function takeUsage(batch: readonly NodeUsage[]): void {
  for (const usage of batch) {
    const marks = known.usages.get(usage.node)?.marks ?? new NumberRing(['cpuShare', 'memoryBytes'], USAGE_KEPT);
    marks.push({ ...usage, memoryBytes: usage.memoryBytes ?? Number.NaN });
    known.usages.set(usage.node, { last: usage, marks });
  }
  hasNews = true;
}

/** A new run begins: numbers of the one before would be lies. */
export function forgetSamples(): void {
  known = nothing();
  forgetElastic();
  hasNews = true;
}

/** Calls `listener` with every sample as it arrives. Returns a disposer. */
export function onSample(listener: (push: SamplePush) => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Oldest first, as all lists here. */
export function* beatsOf(node: string): Generator<BeatMark> {
  for (const { atMs, gapMs } of known.beats.get(node) ?? []) yield { atMs, gapMs: Number.isNaN(gapMs) ? null : gapMs };
}
/** Rate and p95 of all requests over the last minutes. */
export const overallLatency = () => known.latency;
export const lastBeatOf = (node: string): Beat | undefined => known.lastBeats.get(node);
type OneNode = Pick<NodePicture, 'node' | 'state'>;
/** A node's present heartbeat. The last one of a dead node is no longer true, also while it starts again. */
export const beatNowOf = ({ node, state }: OneNode): Beat | undefined =>
  state === 'dead' || state === 'starting' ? undefined : lastBeatOf(node);
export const suspicionOf = (node: string): SuspicionAt | undefined => known.suspicions.get(node)?.last;
export const suspicionsOf = (node: string): Iterable<SuspicionMark> => known.suspicions.get(node)?.marks ?? [];
/** Parameters of a monitor's failure detector. */
export const detectorOf = (monitor: Monitor): DetectorParameters | undefined => known.samples.get(monitor)?.detector;
/** A number that a monitor measures, by the name it has in /metrics without its prefix; undefined before the first sample. */
export const gaugeOf = (monitor: Monitor, name: string): number | undefined => known.samples.get(monitor)?.gauges[name];
/** Outstanding copies, as the headnode last reported them. */
export const recoveryNow = (): Recovery | undefined => known.samples.get('headnode')?.recovery;
/** Present use of processor and memory; undefined when the node is dead. */
export const usageOf = ({ node, state }: OneNode): NodeUsage | undefined =>
  state === 'dead' ? undefined : known.usages.get(node)?.last;
export const usagesOf = (node: string) => [...(known.usages.get(node)?.marks ?? [])];
export const edgeOf = (from: string, to: string): EdgeCount | undefined => findEdge(from, to)?.count;
/** Measured connections between two containers of a project; one a port. */
export const connectionsBetween = (from: string, to: string): Connection[] =>
  known.connections.filter((connection) => connection.from === from && connection.to === to);
/** In which others call a container of a project. */
export const protocolsAnsweredBy = (node: string): Connection['protocol'][] =>
  known.connections.filter(({ to }) => to === node).map(({ protocol }) => protocol);
/** Requests a second along an edge. */
export const rateOf = (from: string, to: string): number => findEdge(from, to)?.rate ?? 0;
export const allEdges = (): EdgeCount[] =>
  [...known.edges.values()]
    .flatMap((edges) => [...edges.values()])
    .flatMap((callees) => [...callees.values()])
    .map(({ count }) => count);

/** Re-renders the caller when new samples are in, at most four times a second. */
export function useSamplesTick(): number {
  return useStore(tickStore, (state) => state.tick);
}

/** A value read from the samples; the caller re-renders only when it changes. */
export function useSampled<T extends string | number | boolean | null | undefined>(read: () => T): T {
  return useStore(tickStore, read);
}
