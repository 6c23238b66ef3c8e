/** Counts, times and samples HTTP requests. */
import { LatencyRecorder } from '../kit/latency-recorder.ts';
import { readTraceparent, spanIdOf, traceIdOf, type TraceContext } from '../../shared/algorithms/trace-context.ts';
import { TraceSampler } from '../kit/trace-sampler.ts';
import type { MetricsRegistry } from '../kit/metrics.ts';
import type { Clock } from '../kit/ports.ts';
import type { Random } from '../../shared/protocol/step.ts';
import {
  TRACES_PER_SAMPLE,
  type EdgeCount,
  type LatencyBatch,
  type LatencySeries,
  type NodeLatencyBatch,
  type Trace,
} from '../../shared/protocol/stream.ts';
import type { SamplingReason, TraceSpan, TracePart } from '../../shared/protocol/traces.ts';
import type { RequestTrace } from './routing-client.ts';

export const CLIENT = 'client';

export type RecordSeries = Extract<LatencySeries, `record-${string}`>;
/** Records the end of a request. The outcome `unknown` means that the request failed but may have been applied. */
export type EndRequest = (outcome: Outcome) => void;
type Outcome = 'ok' | 'error' | 'unknown';
type FinishedRequest = {
  series: RecordSeries;
  subject: string;
  outcome: Outcome;
  atMs: number;
  durationMs: number;
  trace: RequestTrace;
};

export class RequestRecorder {
  readonly #options: { node: string; clock: Clock; random: Random; metrics: MetricsRegistry };
  readonly #latencies = new LatencyRecorder();
  readonly #requestsTotal;
  readonly #byLabels = new Map<string, { inc(): void }>();
  readonly #edge: EdgeCount;
  readonly #sampler: TraceSampler;
  #traces: Trace[] = [];
  /** Number of requests that ended since the last `take`. */
  #ended = 0;
  #lastId = 0;

  constructor(options: { node: string; clock: Clock; random: Random; metrics: MetricsRegistry }) {
    this.#options = options;
    this.#sampler = new TraceSampler(options.random);
    this.#requestsTotal = options.metrics.counter('record_requests_total', 'Requests for records by kind and outcome');
    this.#edge = { from: CLIENT, to: options.node, sent: 0, ok: 0, failed: 0, inFlight: 0 };
  }

  /**
   * Starts recording a request, and returns the function to call when it ends. `subject` is the record's key or a
   * list's query. The routing client fills `trace` while the request runs. If the client sent a sampled `traceparent`
   * header, the request continues that trace.
   */
  begin(
    series: RecordSeries,
    { traceparent, subject }: { traceparent?: unknown; subject: string },
    trace: RequestTrace,
  ): EndRequest {
    const { clock } = this.#options;
    const atMs = clock.nowMs();
    const startedMs = clock.monotonicMs();
    this.#edge.sent += 1;
    this.#edge.inFlight += 1;
    const context = traceparent === undefined ? null : readTraceparent(traceparent);
    if (context?.sampled === true) trace.sampled = { traceId: context.traceId, rootId: this.#rootId(atMs), spans: [] };
    return (outcome) => {
      const durationMs = clock.monotonicMs() - startedMs;
      this.#edge.inFlight -= 1;
      if (outcome === 'ok') this.#edge.ok += 1;
      else this.#edge.failed += 1;
      this.#latencies.record(series, durationMs);
      for (const { from, to, startMs, endMs } of trace.hops)
        if (from !== to) this.#latencies.recordAt(to, series, endMs - startMs);
      this.#count(series, outcome);
      const ended = { series, subject, outcome, atMs, durationMs, trace };
      // Requests are sampled twice. `#sampleForAnimation` picks uniformly at random, for the topology view. `#sampler`
      // picks traces to store: slow requests, failed ones, and those that the client marked as sampled.
      this.#sampleForAnimation(ended);
      const because = this.#sampler.choose(series, durationMs, outcome !== 'ok', context?.sampled === true);
      if (because !== null) this.#sampler.keep(this.#toTracePart(ended, context, because));
    };
  }

  #count(kind: RecordSeries, outcome: Outcome): void {
    const name = `${kind} ${outcome}`;
    let counter = this.#byLabels.get(name);
    if (counter === undefined) this.#byLabels.set(name, (counter = this.#requestsTotal.labelled({ kind, outcome })));
    counter.inc();
  }

  /** Returns the cumulative counts of client requests to this node. */
  edge(): EdgeCount {
    return { ...this.#edge };
  }

  /** Returns and resets the measurements of the requests that ended since the last call. */
  take(): { latencies: LatencyBatch[]; nodeLatencies: NodeLatencyBatch[]; traces: Trace[]; kept: TracePart[] } {
    const recorded = this.#latencies.take();
    const measurements = { ...recorded, traces: this.#traces, kept: this.#sampler.take(recorded.latencies) };
    this.#traces = [];
    this.#ended = 0;
    return measurements;
  }

  /**
   * Keeps up to `TRACES_PER_SAMPLE` requests between two calls of `take`, each with the same probability (reservoir
   * sampling).
   */
  #sampleForAnimation({ series, outcome, atMs, durationMs, trace }: FinishedRequest): void {
    this.#ended += 1;
    const hasRoom = this.#traces.length < TRACES_PER_SAMPLE;
    const slot = hasRoom ? this.#traces.length : Math.floor(this.#options.random() * this.#ended);
    if (slot >= TRACES_PER_SAMPLE) return;
    // A list request calls every primary, so several attempts do not mean that it was retried.
    const wasRetried = trace.attempts > 1 && series !== 'record-list';
    this.#traces[slot] = {
      id: this.#nextId(),
      series,
      atMs,
      durationMs,
      outcome: outcome === 'ok' && wasRetried ? 'retried' : outcome,
      hops: [
        { from: CLIENT, to: this.#options.node, startMs: atMs, endMs: atMs + durationMs },
        ...crossNodeHops(trace.hops),
      ],
    };
  }

  #nextId(): string {
    this.#lastId += 1;
    return `${this.#options.node}/${this.#lastId}`;
  }

  /** Creates the id of a root span. It includes the time, because the request counter restarts with the process. */
  #rootId(atMs: number): string {
    return spanIdOf(`${this.#nextId()} ${atMs}`);
  }

  #toTracePart(
    { series, subject, outcome, atMs, durationMs, trace: { hops, sampled } }: FinishedRequest,
    context: TraceContext | null,
    because: SamplingReason,
  ): TracePart {
    const root: TraceSpan = {
      id: sampled?.rootId ?? this.#rootId(atMs),
      parent: context?.parentId ?? null,
      name: 'request',
      node: this.#options.node,
      startMs: atMs,
      endMs: atMs + durationMs,
      outcome,
    };
    const traceId = context?.traceId ?? traceIdOf(root.id);
    const spans = sampled === null ? spansOf(root, hops) : [root, ...sampled.spans];
    return { trace: traceId, part: root.id, series, subject, atMs, durationMs, outcome, because, spans };
  }
}

/** Returns only the hops between two different nodes. A hop from a node to itself is a primary's local fsync. */
function crossNodeHops(hops: RequestTrace['hops']): RequestTrace['hops'] {
  return hops.filter(({ from, to }) => from !== to);
}

/** Converts a request's hops to spans: one per call to a primary, with that primary's replication hops as children. */
function spansOf(root: TraceSpan, hops: RequestTrace['hops']): TraceSpan[] {
  const spans = [root];
  let exchange = root;
  hops.forEach(({ from, to, startMs, endMs }, at) => {
    // An exchange is a call from this gateway to a primary. Any other hop is that primary's own disk write (`fsync`)
    // or its replication to a follower (`prepare`).
    const isExchange = from === root.node;
    const replicationStep = from === to ? 'fsync' : 'prepare';
    const span: TraceSpan = {
      id: spanIdOf(`${root.id} ${at}`),
      parent: (isExchange ? root : exchange).id,
      name: isExchange ? 'exchange' : replicationStep,
      node: to,
      startMs,
      endMs,
      outcome: 'ok',
    };
    if (isExchange) exchange = span;
    spans.push(span);
  });
  return spans;
}
