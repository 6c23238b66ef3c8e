/**
 * Stores the metric samples that arrive several times a second, in bounded buffers outside React. Canvases read them in
 * their own draw loop. Components re-render through `useSamplesTick`, at most four times a second.
 */
import { useStore } from 'zustand';
import { createStore } from 'zustand/vanilla';
import type {
  Beat,
  DetectorParameters,
  EdgeCount,
  RecoveryProgress,
  MonitorSample,
  Suspicion,
} from '#protocol/stream.ts';
import type { Connection } from '#core/shared/services/traffic.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { NodeState } from '#core/shared/state/journal.ts';
import type { NodeUsage, PastBeat, SamplePush } from '#contract/contract.ts';
import { resetElastic, applyElasticSample } from './elastic-store.ts';
import { onClock, windowNowMs } from './clock-store.ts';
import { createOverallLatency } from './latency-history.ts';
import { clusterStore } from './cluster-store.ts';
import { markActive } from './idle-store.ts';
import { NumberRing } from './number-ring.ts';

const BEATS_KEPT = 240;
const USAGE_KEPT = 300;
/** Number of failure detector readings (φ) kept per node: one minute's worth. */
const SUSPICIONS_KEPT = 240;
const ANIMATED_AGE_MAX_MS = 1_000;

/** A heartbeat's time and the gap since the previous one. `gapMs` is null for a node's first heartbeat. */
export type BeatMark = PastBeat & Pick<Beat, 'gapMs'>;
/**
 * A point in a node's history of suspicion levels (φ). `phiRoute` decides when the node becomes suspect and gets no new
 * work. `phiDead` decides when it is probed to confirm its death.
 */
export type SuspicionMark = Pick<SuspicionAt, 'lastSeenMs' | 'phiRoute' | 'phiDead'>;
/** A node's suspicion level. `lastSeenMs` is when the main process received it, by this machine's clock. */
export type SuspicionAt = Suspicion & { lastSeenMs: number };

type Monitor = SamplePush['monitor'];

/**
 * Traffic from one node to another: its cumulative counters, and its `rate` in requests per second, averaged over
 * `RATE_WINDOW_MS`.
 */
type Edge = { count: EdgeCount; rate: number };
/**
 * Edges by caller, then by callee. The maps are nested because building a combined key for each lookup drops frames
 * with a thousand edges.
 */
type Edges = Map<string, Map<string, Edge>>;

const emptyBuffers = () => ({
  latency: createOverallLatency(),
  /** The latest sample from each monitor (the master and the headnode). */
  samples: new Map<Monitor, MonitorSample>(),
  /** Each node's latest complete heartbeat. The history in `beats` holds only the plotted fields, to save memory. */
  lastBeats: new Map<string, Beat>(),
  beats: new Map<string, NumberRing<keyof BeatMark>>(),
  suspicions: new Map<string, { last: SuspicionAt; marks: NumberRing<keyof SuspicionMark> }>(),
  usages: new Map<string, { last: NodeUsage; marks: NumberRing<'cpuShare' | 'memoryBytes'> }>(),
  edges: new Map<Monitor, Edges>(),
  connections: [] as readonly Connection[],
});
let buffers = emptyBuffers();
const listeners = new Set<(push: SamplePush) => void>();
const tickStore = createStore<{ tick: number }>(() => ({ tick: 0 }));
let isDirty = false;
let sampleGaps = 0;

const newBeatRing = () => new NumberRing(['atMs', 'gapMs', 'intervalMs'], BEATS_KEPT);

function recordBeat(beat: Beat, intervalMs = Number.NaN): void {
  const marks = buffers.beats.get(beat.node) ?? newBeatRing();
  marks.push({ atMs: beat.atMs, gapMs: beat.gapMs ?? Number.NaN, intervalMs });
  buffers.beats.set(beat.node, marks);
  buffers.lastBeats.set(beat.node, beat);
}

/** Adds the heartbeats that this window has not received. Each node's must be in order. */
export function backfillBeats(past: Readonly<Record<string, readonly PastBeat[]>>): void {
  for (const [node, beats] of Object.entries(past)) {
    const fetched = beats.map(({ atMs, intervalMs }, at) => {
      const gapMs = atMs - (beats[at - 1]?.atMs ?? Number.NaN);
      return { atMs, gapMs, intervalMs: intervalMs ?? Number.NaN };
    });
    const byTime = new Map([...fetched, ...(buffers.beats.get(node) ?? [])].map((mark) => [mark.atMs, mark]));
    const marks = newBeatRing();
    for (const mark of [...byTime.values()].toSorted((a, b) => a.atMs - b.atMs)) marks.push(mark);
    buffers.beats.set(node, marks);
  }
  isDirty = true;
}

export function noteSampleGap(): void {
  sampleGaps += 1;
}

/** How often the stream had a gap. A history that is built from samples must then be backfilled again. */
export const useSampleGaps = (): number => useSampled(() => sampleGaps);

function recordSuspicion(suspicion: SuspicionAt): void {
  const { node } = suspicion;
  const marks =
    buffers.suspicions.get(node)?.marks ?? new NumberRing(['lastSeenMs', 'phiRoute', 'phiDead'], SUSPICIONS_KEPT);
  marks.push(suspicion);
  buffers.suspicions.set(node, { last: suspicion, marks });
}

/** Notifies components of new samples on the UI clock's tick, so that all updates share one render. */
onClock(() => {
  if (!isDirty) return;
  isDirty = false;
  tickStore.setState((state) => ({ tick: state.tick + 1 }));
});

/** Time constant of the moving average of edge rates, long enough that a steady load shows a stable rate. */
const RATE_WINDOW_MS = 4_000;
/** Rates below this are rounded to 0. Otherwise the moving average would decay forever without reaching 0. */
const RATE_MIN = 0.05;

/** Updates an exponentially weighted moving average, in events per second, with `added` events seen in `intervalMs`. */
export function nextRate(rate: number, added: number, intervalMs: number): number {
  const weight = 1 - Math.exp(-intervalMs / RATE_WINDOW_MS);
  const next = rate + weight * ((1_000 * Math.max(0, added)) / intervalMs - rate);
  return next < RATE_MIN ? 0 : next;
}

/**
 * Updates the edges and their rates from a monitor's new sample. The sample lists all of that monitor's current edges,
 * so any stored edge that it omits is stale and is dropped.
 */
function recordEdges({ monitor, sample }: SamplePush): void {
  const before = buffers.edges.get(monitor);
  const edges: Edges = new Map();
  // After a gap in the stream, the counters have grown for longer than one interval.
  const elapsedMs = Math.max(sample.intervalMs, sample.atMs - (sampledAtMsOf(monitor) ?? sample.atMs));
  for (const count of sample.edges) {
    const last = before?.get(count.from)?.get(count.to);
    // Counters are cumulative, so the first sample only sets the baseline.
    const added = before === undefined ? 0 : count.sent - (last?.count.sent ?? 0);
    const callees = edges.get(count.from) ?? new Map<string, Edge>();
    callees.set(count.to, { count, rate: nextRate(last?.rate ?? 0, added, elapsedMs) });
    edges.set(count.from, callees);
  }
  buffers.edges.set(monitor, edges);
}

function findEdge(from: string, to: string): Edge | undefined {
  for (const edges of buffers.edges.values()) {
    const edge = edges.get(from)?.get(to);
    if (edge !== undefined) return edge;
  }
  return undefined;
}

const TRANSITIONAL_STATES: ReadonlySet<NodeState> = new Set(['wanted', 'starting', 'suspect', 'draining']);

/**
 * Whether the sample or the cluster shows any activity besides heartbeats: requests, faults, or nodes that are changing
 * state.
 */
function isEventful({ sample }: SamplePush): boolean {
  const { faults, nodes } = clusterStore.getState().snapshot;
  return sample.traces.length > 0 || faults.length > 0 || nodes.some(({ state }) => TRANSITIONAL_STATES.has(state));
}

export function recordSample(push: SamplePush): void {
  const { sample, receivedAtMs: arrivedAtMs } = push;
  if (isEventful(push)) markActive();
  for (const beat of sample.beats) recordBeat(beat, sample.detector?.heartbeatIntervalMs);
  for (const suspicion of sample.suspicions) recordSuspicion({ ...suspicion, lastSeenMs: arrivedAtMs });
  if (push.connections) buffers.connections = push.connections;
  recordEdges(push);
  buffers.samples.set(push.monitor, sample);
  buffers.latency.add({ atMs: sample.atMs, latencies: sample.latencies });
  applyElasticSample(push);
  // Skip the listeners, which animate the traffic, if the sample arrives late. That happens when the page is hidden or
  // busy.
  if (windowNowMs() - arrivedAtMs < ANIMATED_AGE_MAX_MS) for (const listener of listeners) listener(push);
  isDirty = true;
}

export function recordUsage(batch: readonly NodeUsage[]): void {
  for (const usage of batch) {
    const marks = buffers.usages.get(usage.node)?.marks ?? new NumberRing(['cpuShare', 'memoryBytes'], USAGE_KEPT);
    marks.push({ ...usage, memoryBytes: usage.memoryBytes ?? Number.NaN });
    buffers.usages.set(usage.node, { last: usage, marks });
  }
  isDirty = true;
}

/** Clears all samples when a new run begins. */
export function resetSamples(): void {
  buffers = emptyBuffers();
  resetElastic();
  isDirty = true;
}

/** Calls `listener` with every sample as it arrives. Returns a disposer. */
export function onSample(listener: (push: SamplePush) => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Yields a node's recent heartbeats, oldest first. */
export function* beatsOf(node: string): Generator<BeatMark> {
  const orNull = (value: number): number | null => (Number.isNaN(value) ? null : value);
  for (const { atMs, gapMs, intervalMs } of buffers.beats.get(node) ?? [])
    yield { atMs, gapMs: orNull(gapMs), intervalMs: orNull(intervalMs) };
}
/** When a node's last heartbeat arrived, even if that was before the window opened. */
export const lastBeatMsOf = (node: string): number | undefined =>
  buffers.lastBeats.get(node)?.atMs ?? [...beatsOf(node)].at(-1)?.atMs;
/** The time of a monitor's latest sample, by its own clock. */
export const sampledAtMsOf = (monitor: Monitor): number | undefined => buffers.samples.get(monitor)?.atMs;
/** Recent history of the rate and p95 of all requests. */
export const overallLatency = () => buffers.latency;
type OneNode = Pick<NodeSnapshot, 'node' | 'state'>;
/**
 * Returns a node's latest heartbeat. Returns undefined while the node is dead or starting, because any stored heartbeat
 * is then stale.
 */
export const currentBeatOf = ({ node, state }: OneNode): Beat | undefined =>
  state === 'dead' || state === 'starting' ? undefined : buffers.lastBeats.get(node);
export const suspicionOf = (node: string): SuspicionAt | undefined => buffers.suspicions.get(node)?.last;
export const suspicionsOf = (node: string): Iterable<SuspicionMark> => buffers.suspicions.get(node)?.marks ?? [];
/** Parameters of a monitor's failure detector. */
export const detectorOf = (monitor: Monitor): DetectorParameters | undefined => buffers.samples.get(monitor)?.detector;
/**
 * Returns the latest value of a gauge of the master or headnode, or undefined before the first sample. `name` is the
 * gauge's name in /metrics, without the prefix.
 */
export const gaugeOf = (monitor: Monitor, name: string): number | undefined =>
  buffers.samples.get(monitor)?.gauges[name];
/** Pending replica repairs, as last reported by the headnode. */
export const currentRecovery = (): RecoveryProgress | undefined => buffers.samples.get('headnode')?.recovery;
/** Current CPU and memory usage; undefined if the node is dead. */
export const usageOf = ({ node, state }: OneNode): NodeUsage | undefined =>
  state === 'dead' ? undefined : buffers.usages.get(node)?.last;
export const usagesOf = (node: string) => [...(buffers.usages.get(node)?.marks ?? [])];
export const edgeOf = (from: string, to: string): EdgeCount | undefined => findEdge(from, to)?.count;
/** A project's observed connections, one per caller, callee and port. */
export const allConnections = (): readonly Connection[] => buffers.connections;
/** Returns the protocols that a project's container has been seen serving. */
export const protocolsServedBy = (node: string): Connection['protocol'][] =>
  buffers.connections.filter(({ to }) => to === node).map(({ protocol }) => protocol);
/** Requests per second along an edge. */
export const rateOf = (from: string, to: string): number => findEdge(from, to)?.rate ?? 0;

/** Calls `visit` with the counters and the rate (requests per second) of every edge. */
export function forEachEdge(visit: (count: EdgeCount, rate: number) => void): void {
  for (const edges of buffers.edges.values())
    for (const callees of edges.values()) for (const { count, rate } of callees.values()) visit(count, rate);
}

/** Re-renders the caller when new samples are in, at most four times a second. */
export function useSamplesTick(): number {
  return useStore(tickStore, (state) => state.tick);
}

/** Calls `read` whenever new samples have arrived, and re-renders the caller only if the result changed. */
export function useSampled<T extends string | number | boolean | null | undefined>(read: () => T): T {
  return useStore(tickStore, read);
}
