/** Reports how far a sandbox's experiments have come, and what they have found so far. */
import { edgeOf, edgeText, type ServiceEdge } from '#core/compose/resilience/edge.ts';
import { triesFault } from '#core/compose/resilience/experiments/model/shards.ts';
import { FAULTS } from '#core/compose/resilience/planning/faults.ts';
import { CHECK_MS, checkCountOf } from '#core/compose/resilience/planning/sandbox-estimate.ts';
import type { RecordedEvent, TrafficFault } from '#core/compose/resilience/recording/events.ts';
import { meetsFewWrites, type WriteFault } from '#core/compose/resilience/recording/experiment-events.ts';
import type { ResilienceReport } from '#core/compose/resilience/result/report.ts';
import type { SandboxAssessment } from '#core/compose/resilience/result/sandbox-report.ts';
import type { ResilienceOptions } from '../resilience/run-resilience.ts';
import { THROTTLED } from '#core/compose/sandbox/run/run-experiments.ts';

/** `calls` are those of the smoke test. */
type Work = { writes: number; faults: readonly WriteFault[]; calls: readonly ServiceEdge[] };

export class Progress {
  readonly #options: ResilienceOptions;
  readonly #assessment: SandboxAssessment;
  readonly #startMs = Date.now();
  /** For the tests under traffic, which follow. */
  readonly #trafficMs: number;
  #total: number;
  /** A write with a late job ends its checks twice. */
  readonly #done = new Set<string>();
  /** The mean time of the first `count` checks. One that is still waiting would make the estimate rise and fall. */
  #timed = { count: 0, checkMs: CHECK_MS };
  #trial: { fault: WriteFault; edge: string; point?: ServiceEdge } | null = null;
  /** Building a report judges every experiment so far, so it is renewed only after news. */
  #report: ResilienceReport;

  constructor(options: ResilienceOptions, assessment: SandboxAssessment, { writes, faults, calls }: Work) {
    [this.#options, this.#assessment, this.#total] = [options, assessment, checkCountOf(writes, faults)];
    const connections = new Set(calls.map(edgeText)).size;
    this.#trafficMs = options.faults.reduce(
      (sum, fault) => sum + connections * (FAULTS[fault as TrafficFault]?.typicalMs ?? 0),
      0,
    );
    this.#report = assessment.report(Date.now());
  }

  begin(edge: string, fault: WriteFault): void {
    // A write's pairs are complete only with those of all others, but have taken their time now.
    if (this.#trial?.fault === 'pair') this.#done.add(`${this.#trial.edge} pair`);
    this.#trial = { fault, edge };
    this.#publish();
  }

  inject(point: ServiceEdge): void {
    this.#trial &&= { ...this.#trial, point: edgeOf(point) };
    this.#publish();
  }

  /** Returns the differences that the report shows now. */
  follow(event: RecordedEvent) {
    if (event.type === 'write-tested') {
      const request = this.#assessment.experiments?.setting.writes[event.write]?.request;
      this.#done.add(meetsFewWrites(event.fault) ? event.fault : `${request} ${event.fault}`);
    }
    if (!this.#isNews(event)) return [];
    this.#report = this.#assessment.report(Date.now());
    const { writes = [], sandbox } = this.#report;
    const tested = writes.filter(({ reason }) => reason === undefined).length;
    const faults = (sandbox?.faults ?? []).filter((fault) =>
      triesFault(fault, this.#assessment.experiments?.setting ?? {}),
    );
    this.#total = Math.max(this.#done.size, checkCountOf(tested, faults));
    queueMicrotask(() => this.#publish());
    const found = writes.flatMap(({ cells }) => cells.flatMap(({ weaknesses }) => weaknesses));
    return found.flatMap(({ differences }) => differences);
  }

  /** Of the experiments, only a learned write's plain run can confirm a finding. */
  #isNews(event: RecordedEvent): boolean {
    if (event.type !== 'experiment') return event.type !== 'write-derived';
    const { action, write, sent } = event;
    return !action && String(sent) === String(write) && this.#assessment.experiments?.parentOf(write) === write;
  }

  #publish(): void {
    const [done, of] = [this.#done.size, this.#total];
    if (done > this.#timed.count) this.#timed = { count: done, checkMs: (Date.now() - this.#startMs) / done };
    this.#options.onProgress({
      step: 'trying',
      trial: this.#trial,
      done,
      of,
      leftMs: Math.round(this.#timed.checkMs * Math.max(0, of - done)) + this.#trafficMs,
      report: this.#report,
      warnings: this.#report.notes.filter(({ text }) => text === THROTTLED),
    });
  }
}
