/**
 * Runs one load test at a time: starts it, collects its measurements, streams them to subscribers and saves the result.
 * A run goes from `starting` to `running` (or `paused`), then to `draining` (no new requests are sent), and ends as
 * `finished`, `stopped` or `failed`.
 */
import { randomUUID } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { messageOf, OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { JournalBody, JournalEvent } from '#core/shared/state/journal.ts';
import { missingSecrets, withoutSecrets } from '#core/shared/load/redact-plan.ts';
import { createPairInterner } from '#core/shared/load/latency-counts.ts';
import { UNINTERRUPTED, type Interruptions } from '#core/shared/load/load-coverage.ts';
import {
  inChunks,
  isTimelineMarker,
  isOver,
  nameOfPlan,
  type LoadMark,
  type LoadProgress,
  type LoadPush,
  type LoadRun,
  type LoadRunHead,
  type MachineLoad,
  type ServerRequests,
} from '#core/shared/load/load-run.ts';
import type { LoadSecond } from '#core/shared/load/load-second.ts';
import { remoteHost } from '#core/shared/load/remote-host.ts';
import { RunningSummary } from '#core/shared/load/running-summary.ts';
import { withCounts } from '#core/shared/load/second-recorder.ts';
import { Latest } from '../latest.ts';
import type { GeneratorReport } from './generator.ts';
import type { GeneratorResult } from './generator-thread.ts';
import { startGeneratorWorker, type GeneratorWorker } from './generator-worker.ts';
import { startMachineLoad } from './machine-load.ts';
import { removeRecords } from './run-records.ts';
import type { Endpoints } from '../system/node-http.ts';
import { wireTarget, type WireTarget } from './target-requests.ts';

export type LoadRunnerPorts = {
  /** Wall clock. */
  nowMs(): number;
  /** Returns the running cluster or Compose project, or null if there is none. A project has no `endpoints`. */
  system(): RunningSystem | null;
  /**
   * The journal records the run's start and end, and supplies the events that are marked on the run's timeline. Null if
   * the runner is used without a panel.
   */
  journal: { record(body: JournalBody): unknown; onEvent(listener: (event: JournalEvent) => void): () => void } | null;
  /** Stores finished runs; without it they stay in memory. */
  store: {
    begin?(head: LoadRunHead): void;
    save(run: LoadRun): Promise<unknown>;
    read(run: string): AsyncIterable<LoadPush>;
  } | null;
};

export type RunningSystem = {
  id: string;
  endpoints: Endpoints | null;
  readyWorkers(): number | null;
  /** Whether a local port belongs to this system. */
  hasPort(port: number): boolean;
  /** Starts to count the requests that its containers get through a port, and returns what ends that. Null for a cluster. */
  countServed?(port: number): (() => Promise<ServerRequests[]>) | null;
  /** Whether its ports are port forwards. */
  isTunnelled?: boolean;
};

/** `inputs` are the values in the plan's file of inputs, as JSON texts. */
export type LoadStart = Pick<LoadRunHead, 'plan' | 'by' | 'step'> & {
  name: string | null;
  allowRemote: string | null;
  inputs?: readonly string[];
};

type ActiveRun = {
  /** The run's metadata, state and summary, without its per-second rows. */
  head: LoadRunHead;
  progress: LoadProgress | null;
  /** The measurements of each second. `version` is the value of `#changes` at which the row last changed. */
  rows: Map<number, { row: LoadSecond; version: number }>;
  /** Deduplicates equal histogram entries across the rows, to save memory. */
  intern: ReturnType<typeof createPairInterner>;
  summary: RunningSummary;
  /** The journal events that are marked on the run's timeline. */
  marks: LoadMark[];
  /** True once the run is saved. `rows` is then cleared to free memory, because a day-long run is large. */
  isStored: boolean;
  worker: GeneratorWorker;
  isStopRequested: boolean;
  interruptions: Interruptions;
  readyWorkers: (() => number | null) | null;
  served: (() => Promise<ServerRequests[]>) | null;
  /** Set once the warm-up is over. */
  machine: (() => MachineLoad | null) | null;
  /** Unsubscribes from the journal. */
  forget: () => void;
};

const MARKS_MAX = 2_000;
const NO_RUN: LoadPush = { head: null, progress: null, seconds: [], marks: [], more: false };

export class LoadRunner {
  readonly #ports: LoadRunnerPorts;
  /** A version number that grows with every change, and wakes the subscribers. */
  readonly #changes = new Latest(0);
  #current: ActiveRun | null = null;
  #saving: Promise<unknown> = Promise.resolve();

  constructor(ports: LoadRunnerPorts) {
    this.#ports = ports;
  }

  /**
   * Compiles a request's target. Throws `load-running` if another run is active, and `no-cluster` if the target is
   * the cluster and none is running. Throws `remote-target` if the target's host is remote and differs from
   * `allowRemote`. Throws `bad-request` if a saved plan's secrets were not re-entered.
   */
  check({ plan, allowRemote, inputs }: LoadStart, run = ''): WireTarget {
    if (this.isRunning) throw new OrreryError('load-running');
    const host = remoteHost(plan.target);
    if (host !== null && host !== allowRemote) throw new OrreryError('remote-target', { host });
    const missing = missingSecrets(plan);
    if (missing.length > 0)
      throw new OrreryError('bad-request', {
        reason: `re-enter the values that are not saved with a run: ${missing.join(', ')}`,
      });
    return wireTarget(plan.target, this.#ports.system()?.endpoints ?? null, run, inputs);
  }

  /** Starts a run and returns its id. Throws as `check` does. */
  start(request: LoadStart): string {
    const { plan, name, by, step } = request;
    const { target } = plan;
    const run = randomUUID();
    const wire = this.check(request, run);
    const system = this.#ports.system();
    const endpoints = system?.endpoints ?? null;
    const targetsSystem = remoteHost(target) === null && system?.hasPort(wire.port) === true;
    const redactedPlan = withoutSecrets(plan);
    const head: LoadRunHead = {
      run,
      name: name ?? nameOfPlan(redactedPlan),
      note: '',
      state: 'starting',
      by,
      cluster: system?.id ?? null,
      plan: redactedPlan,
      startedAtMs: this.#ports.nowMs(),
      endedAtMs: null,
      summary: null,
      cpuS: null,
      failure: null,
      ...(targetsSystem && system.isTunnelled === true && { isTunnelled: true }),
      ...(step && { step }),
    };
    // A read test needs records to read, so the generator writes them before it starts.
    const readsRecords = target.kind === 'record' && target.action === 'get' && endpoints !== null;
    const toWrite = readsRecords ? { base: endpoints.master, run, target } : null;
    const worker = startGeneratorWorker(
      { plan, target: wire, toWrite },
      {
        onReport: (report) => this.#applyReport(current, report),
        onEnded: (result) => {
          this.#saving = Promise.all([this.#saving, this.#end(current, result)]);
        },
      },
    );
    const marks: LoadMark[] = [];
    const unsubscribe = this.#ports.journal?.onEvent(({ seq, atMs, body }) => {
      if (isTimelineMarker(body) && marks.length < MARKS_MAX) marks.push({ seq, atMs, body });
      // Stop the run when the system that it targets shuts down. Opening a project replaces the cluster without a
      // `cluster-stopping` event, so detect that case too.
      const isReplaced = body.type === 'cluster-starting' && body.cluster !== system?.id;
      if (targetsSystem && (isReplaced || body.type === 'cluster-stopping')) this.#endWithSystem(current);
    });
    const current: ActiveRun = {
      head,
      progress: null,
      rows: new Map(),
      intern: createPairInterner(),
      summary: new RunningSummary(plan),
      marks,
      isStored: false,
      worker,
      isStopRequested: false,
      interruptions: { ...UNINTERRUPTED },
      readyWorkers: system === null ? null : () => system.readyWorkers(),
      served: (targetsSystem && system.countServed?.(wire.port)) || null,
      machine: null,
      forget: unsubscribe ?? (() => undefined),
    };
    this.#current = current;
    this.#ports.store?.begin?.(head);
    this.#ports.journal?.record({ type: 'load-started', run, name: head.name, by });
    this.#changed();
    return run;
  }

  /** Pauses or resumes the current run. Throws no-load if no test is running. */
  pause(paused: boolean): void {
    const current = this.#requireRunning();
    if (paused && isSending(current)) current.interruptions.paused = true;
    current.worker.order({ kind: 'pause', paused });
  }

  /** Changes the rate of the current run. Throws `no-load`, or `bad-request` for a closed loop. */
  setRate(rate: number): void {
    const current = this.#requireRunning();
    const { run, plan } = current.head;
    if (plan.loop.kind === 'closed') throw new OrreryError('bad-request', { reason: 'a test with users has no rate' });
    if (!isSending(current)) throw new OrreryError('no-load');
    current.interruptions.isRateChanged = true;
    current.worker.order({ kind: 'rate', rate });
    this.#ports.journal?.record({ type: 'load-rate-changed', run, rate });
  }

  /** Resolves when the runs that have ended are stored. */
  get saved(): Promise<unknown> {
    return this.#saving;
  }

  get isRunning(): boolean {
    return this.#current !== null && !isOver(this.#current.head.state);
  }

  stop(): void {
    const current = this.#requireRunning();
    if (isCutShortByStop(current)) current.interruptions.endedEarly = 'stopped';
    current.isStopRequested = true;
    current.worker.order({ kind: 'stop' });
  }

  /**
   * Stops the run because its target is shutting down. Does not wait for requests in flight, because they would fail
   * anyway.
   */
  #endWithSystem(current: ActiveRun): void {
    if (current.isStopRequested || isOver(current.head.state)) return;
    if (isCutShortByStop(current)) current.interruptions.endedEarly = 'target-closed';
    current.isStopRequested = true;
    this.#update(current, { endedWithSystem: true });
    current.worker.order({ kind: 'stop', waitMs: 0 });
  }

  /** Streams the current run until `signal` aborts: its full state first, then changes four times a second. */
  async *follow(signal: AbortSignal): AsyncGenerator<LoadPush> {
    // What this subscriber has received so far: which run, up to which version, and how many timeline events (`marks`).
    let cursor = { run: '', version: -1, marks: 0 };
    for await (const version of this.#changes.follow(signal)) {
      const current = this.#current;
      if (current === null) {
        yield NO_RUN;
        continue;
      }
      const { head, progress, rows, marks, isStored } = current;
      if (cursor.run !== head.run) cursor = { run: head.run, version: -1, marks: 0 };
      if (isStored) {
        if (cursor.version < version) yield* this.#replayStored(head.run, cursor.marks);
        cursor.version = version;
        continue;
      }
      const changedRows = [...rows.values()].filter((entry) => entry.version > cursor.version).map(({ row }) => row);
      const newMarks = marks.slice(cursor.marks);
      cursor = { run: head.run, version, marks: marks.length };
      // Send the update in chunks. All but the last have `more` set. Only the last carries the new timeline events
      // (`marks`).
      const chunks = inChunks(changedRows);
      const last = chunks.pop() ?? [];
      for (const seconds of chunks) {
        yield { head, progress, seconds, marks: [], more: true };
        // Let the event loop run between chunks.
        await setImmediate();
      }
      yield { head, progress, seconds: last, marks: newMarks, more: false };
    }
  }

  /** Replays a finished run from the store, for a subscriber that has not seen its end. */
  async *#replayStored(run: string, marksSeen: number): AsyncGenerator<LoadPush> {
    try {
      for await (const push of this.#ports.store?.read(run) ?? [])
        yield { ...push, marks: push.marks.slice(marksSeen) };
    } catch (error) {
      if (toOrreryError(error).code !== 'not-found') throw error;
      // The run has been deleted from the store, so report that there is no run.
      yield NO_RUN;
    }
  }

  /** Stops the current run without waiting for its requests. Resolves when all pending saves have finished. */
  async close(): Promise<void> {
    if (this.isRunning) this.stop();
    this.#current?.forget();
    await this.#current?.worker.terminate();
    await this.#saving;
  }

  #requireRunning(): ActiveRun {
    if (this.#current === null || isOver(this.#current.head.state)) throw new OrreryError('no-load');
    return this.#current;
  }

  #applyReport(current: ActiveRun, { seconds, progress }: GeneratorReport): void {
    const { runMs, inFlight, connections, paused, draining } = progress;
    const now = this.#ports.nowMs();
    const version = this.#changes.value + 1;
    for (const counted of seconds.map((second) => withCounts(second, current.intern))) {
      const existing = current.rows.get(counted.second)?.row;
      // A row can be reported several times. Keep the wall-clock time and the ready worker count from its first report.
      const atMs = existing?.atMs ?? Math.round(now - (runMs - counted.second * 1_000));
      const ready = existing === undefined ? (current.readyWorkers?.() ?? null) : existing.ready;
      const row = { ...counted, atMs, ready };
      current.rows.set(counted.second, { row, version });
      current.summary.upsert(row);
    }
    current.progress = { runMs, inFlight, connections };
    if (runMs >= 0) current.machine ??= startMachineLoad();
    const machine = current.head.state !== 'draining' && current.machine?.();
    this.#update(current, { state: activeStateOf(paused, draining), ...(machine && { machine }) });
  }

  /** Finishes a run whose generator has ended: deletes a record test's records, then summarises and saves the run. */
  async #end(current: ActiveRun, { cpuS, failure }: GeneratorResult): Promise<void> {
    current.forget();
    const { run, name, plan } = current.head;
    const endpoints = this.#ports.system()?.endpoints ?? null;
    if (plan.target.kind === 'record' && endpoints !== null && current.head.endedWithSystem !== true) {
      this.#update(current, { state: 'draining' });
      this.#update(current, { cleanedUp: await removeRecords(endpoints.master, run, plan.target.keys) });
    }
    if (current.served !== null) {
      this.#update(current, { state: 'draining' });
      this.#update(current, { served: await current.served() });
    }
    const state = finalStateOf(failure, current.isStopRequested);
    const summary = failure === null ? current.summary.make(current.interruptions) : null;
    this.#update(current, { state, cpuS, failure, summary, endedAtMs: this.#ports.nowMs() });
    this.#ports.journal?.record({ type: 'load-finished', run, name, state, verdict: summary?.verdict ?? 'none' });
    if (this.#ports.store === null) return;
    try {
      await this.#ports.store.save(asRun(current));
      current.isStored = true;
      current.rows.clear();
    } catch (error) {
      this.#update(current, { failure: `the run could not be saved: ${messageOf(error)}` });
    }
  }

  #update(current: ActiveRun, change: Partial<LoadRunHead>): void {
    current.head = { ...current.head, ...change };
    this.#changed();
  }

  #changed(): void {
    this.#changes.set(this.#changes.value + 1);
  }
}

const isSending = ({ head, isStopRequested }: ActiveRun): boolean => !isStopRequested && head.state !== 'draining';

/** A closed loop learns of an outage only when its last requests time out, so a stop cuts even its drain short. */
const isCutShortByStop = (run: ActiveRun): boolean =>
  isSending(run) || (!run.isStopRequested && run.head.plan.loop.kind === 'closed');

function activeStateOf(isPaused: boolean, isDraining: boolean): 'paused' | 'draining' | 'running' {
  if (isPaused) return 'paused';
  return isDraining ? 'draining' : 'running';
}

function finalStateOf(failure: string | null, isStopRequested: boolean): 'failed' | 'stopped' | 'finished' {
  if (failure !== null) return 'failed';
  return isStopRequested ? 'stopped' : 'finished';
}

function asRun({ head, rows, marks }: ActiveRun): LoadRun {
  const seconds = [...rows.values()].map(({ row }) => row).sort((a, b) => a.second - b.second);
  return { ...head, seconds, marks: [...marks] };
}
