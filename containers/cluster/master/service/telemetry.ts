/** Aggregates the master's measurements into the periodic samples that are streamed to the panel, and into /metrics. */
import { functionNameOf } from '../../../shared/protocol/functions.ts';
import { readPhi } from '../../algorithms/phi-accrual.ts';
import { sumEdges } from '../../gateway/edge-counts.ts';
import type { RecordGateway } from '../../gateway/record-gateway.ts';
import { LatencyRecorder } from '../../kit/latency-recorder.ts';
import { TraceSampler } from '../../kit/trace-sampler.ts';
import type { MetricsRegistry } from '../../kit/metrics.ts';
import type { RoleContext } from '../../kit/role-main.ts';
import type { Random } from '../../../shared/protocol/step.ts';
import { TRACES_PER_SAMPLE, type Suspicion, type Trace } from '../../../shared/protocol/stream.ts';
import type { BatchEvent } from '../../../shared/protocol/tasks.ts';
import { balancerState, workerLoads } from './balancer-view.ts';
import type { Finished, MasterState } from '../decisions/core-types.ts';
import { CLIENT, edgeCounts } from '../decisions/counters.ts';
import { isGone } from '../../membership/membership.ts';
import { scalingSnapshot } from '../decisions/scaling-core.ts';
import { commitTrace, isTraceRequested, taskTrace } from '../decisions/task-trace.ts';
import type { TaskSpec } from '../queue/task-row.ts';
import { depth } from '../queue/task-queue.ts';

const LATENCY_BUCKETS_S = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

export class MasterTelemetry {
  readonly #node: string;
  readonly #state: () => MasterState;
  readonly #metrics: MetricsRegistry;
  readonly #random: Random;
  readonly #records: RecordGateway | null;
  readonly #latencies = new LatencyRecorder();
  readonly #sampler: TraceSampler;
  readonly #durations;
  /** Number of open line-mode connections and of responses sent on them. The line server updates both. */
  readonly lineCounts = { connections: 0, answered: 0 };
  #animatedTraces: Trace[] = [];
  #finishedSinceSample = 0;
  #lastPublishedEvent = 0;
  readonly #dispatchedBefore = new Map<string, number>();

  constructor({ self, metrics, random }: RoleContext, state: () => MasterState, records: RecordGateway | null) {
    this.#node = self.node;
    this.#state = state;
    this.#metrics = metrics;
    this.#random = random;
    this.#records = records;
    this.#sampler = new TraceSampler(random);
    const durations = metrics.histogram(
      'task_duration_seconds',
      'From acceptance to the final outcome, by lane',
      LATENCY_BUCKETS_S,
    );
    this.#durations = {
      sync: durations.labelled({ lane: 'sync' }),
      durable: durations.labelled({ lane: 'durable' }),
    };
    this.#registerMetrics();
  }

  finished(finished: Finished): void {
    const durationMs = finished.finishedAtMs - finished.acceptedAtMs;
    const { row, series, worker, leasedAtMs, finishedAtMs, outcome } = finished;
    const kind = functionNameOf(row.kind);
    this.#latencies.record(series, durationMs, kind);
    if (worker !== null) this.#latencies.recordAt(worker, series, finishedAtMs - leasedAtMs, kind);
    this.#durations[finished.series === 'task-sync' ? 'sync' : 'durable'].observe(durationMs / 1_000);
    this.#sampleForAnimation(finished, durationMs);
    const because = this.#sampler.choose(series, durationMs, outcome === 'error', isTraceRequested(row));
    if (because !== null) this.#sampler.keep(taskTrace(finished, this.#node, because));
  }

  /**
   * Records a trace span for an asynchronous task, from submission until the task was on disk. Call it only if the
   * client requested a trace.
   */
  committed(spec: TaskSpec, startMs: number, endMs: number): void {
    if (this.#sampler.choose('task-durable', endMs - startMs, false, true) === null) return;
    this.#sampler.keep(commitTrace(spec, this.#node, startMs, endMs));
  }

  /** Builds the next telemetry sample and resets the latencies and traces collected since the previous one. */
  sample(nowMs: number) {
    const state = this.#state();
    const records = this.#records?.take() ?? { latencies: [], nodeLatencies: [], traces: [], kept: [] };
    const local = this.#latencies.take();
    const sample = {
      suspicions: suspicionsOf(state, nowMs),
      edges: sumEdges([...edgeCounts(state.counters, this.#node), ...(this.#records?.edges() ?? [])]),
      latencies: [...local.latencies, ...records.latencies],
      nodeLatencies: [...local.nodeLatencies, ...records.nodeLatencies],
      traces: thinOut([...this.#animatedTraces, ...records.traces]),
      kept: [...this.#sampler.take(local.latencies), ...records.kept],
      detector: state.settings.phi,
      batches: this.endedBatches(this.#lastPublishedEvent),
      lines: { ...state.settings.lineMode, ...this.lineCounts },
      workers: workerLoads(state, nowMs, this.#dispatchedBefore),
      balancer: balancerState(state),
      autoscaler: scalingSnapshot(state, nowMs),
    };
    this.#lastPublishedEvent = state.queue.publishedEvent;
    this.#animatedTraces = [];
    this.#finishedSinceSample = 0;
    return sample;
  }

  /** Returns the durable batch-end events with sequence numbers above `after`. */
  endedBatches(after: number): BatchEvent[] {
    const { events, publishedEvent } = this.#state().queue;
    return events.filter(({ number }) => number > after && number <= publishedEvent);
  }

  /**
   * Picks finished tasks for the window to animate, by reservoir sampling. Prefers tasks with an explanation of why
   * their worker was chosen (`why`). This adds no bias, because explanations are recorded for a uniform sample of all
   * tasks.
   */
  #sampleForAnimation(finished: Finished, durationMs: number): void {
    this.#finishedSinceSample++;
    const { length } = this.#animatedTraces;
    const isExplained = finished.explanation !== undefined;
    // Once the reservoir is full, draw a random slot to replace. A task with an explanation always gets one. Any other
    // task gets one with probability reservoir size / tasks finished since the last sample.
    const drawRange = isExplained ? TRACES_PER_SAMPLE : this.#finishedSinceSample;
    const slot = length < TRACES_PER_SAMPLE ? length : Math.floor(this.#random() * drawRange);
    if (slot >= TRACES_PER_SAMPLE) return;
    const mayTakeSlot = isExplained || this.#animatedTraces[slot]?.why === undefined;
    if (mayTakeSlot) this.#animatedTraces[slot] = this.#traceOf(finished, durationMs);
  }

  #traceOf(
    { row, series, acceptedAtMs, leasedAtMs, finishedAtMs, worker, outcome, explanation }: Finished,
    durationMs: number,
  ): Trace {
    const hops: Trace['hops'] = [{ from: CLIENT, to: this.#node, startMs: acceptedAtMs, endMs: leasedAtMs }];
    if (worker !== null) hops.push({ from: this.#node, to: worker, startMs: leasedAtMs, endMs: finishedAtMs });
    return {
      id: row.id,
      series,
      atMs: acceptedAtMs,
      durationMs,
      outcome,
      hops,
      ...(explanation !== undefined && { why: explanation }),
    };
  }

  #registerMetrics(): void {
    const total = (name: string, help: string, read: (state: MasterState) => number): void =>
      this.#metrics.total(name, help, () => read(this.#state()));
    total(
      'tasks_accepted_total',
      'Tasks accepted, those found unfinished at the start included',
      (s) => s.counters.accepted,
    );
    total('tasks_done_total', 'Tasks that ended with a result', (s) => s.counters.done);
    total('tasks_failed_total', 'Tasks that ended without a result', (s) => s.counters.failed);
    total('tasks_handed_over_total', 'Tasks of orders that an external master fetched', (s) => s.counters.handedOver);
    total('tasks_retried_total', 'Attempts that ended without a final outcome', (s) => s.counters.retried);
    total('leases_lost_total', 'Leases that ended without word from their worker', (s) => s.counters.leasesLost);
    total('stale_results_total', 'Results refused because the lease had passed on', (s) => s.counters.staleResults);
    total('batches_ended_total', 'Batches that came to their end, ever', (s) => s.queue.publishedEvent);
    total('requests_shed_total', 'Requests refused because of an overload', (s) => s.counters.shed);
    total('requests_retried_total', 'Requests given to a second worker', (s) => s.counters.requestRetries);
    total('deadlines_missed_total', 'Requests not answered in their time', (s) => s.counters.deadlineMissed);
    total('ejections_total', 'How often a worker was put aside for its errors', (s) => s.counters.ejections);
    total('heartbeats_total', 'Heartbeats taken', (s) => s.counters.heartbeats);
    const gauge = (name: string, help: string, read: (state: MasterState) => number): void =>
      this.#metrics.gauge(name, help, () => read(this.#state()));
    gauge('queue_depth', 'Tasks that wait for a worker', (s) => depth(s.queue).waiting);
    gauge(
      'batches_open',
      'Batches that have not ended',
      (s) => [...s.queue.batches.values()].filter(({ endedAtMs }) => endedAtMs === null).length,
    );
    gauge('in_flight', 'Tasks that a worker has', (s) => depth(s.queue).inFlight);
    gauge('tasks_kept', 'Tasks in memory, finished ones included', (s) => s.queue.rows.size);
    gauge(
      'workers_ready',
      'Workers that take work',
      (s) => [...s.membership.members.values()].filter(({ health }) => health === 'ready').length,
    );
  }
}

/** Keeps every n-th trace, so that at most TRACES_PER_SAMPLE remain. */
function thinOut(traces: Trace[]): Trace[] {
  const every = Math.ceil(traces.length / TRACES_PER_SAMPLE);
  return every <= 1 ? traces : traces.filter((_, at) => at % every === 0);
}

function suspicionsOf({ membership, settings }: MasterState, nowMs: number): Suspicion[] {
  return [...membership.members.values()]
    .filter((member) => !isGone(member) && member.external === null)
    .map(({ node, detector }) => ({ node, ...readPhi(detector, nowMs, settings.phi) }));
}
