/**
 * Runs a scenario: opens its cluster or project, starts the guarantee clients, applies the load and the steps, waits
 * for recovery, reads every written key once more (the final read), evaluates the expectations and closes the system.
 *
 * A run ends in one of three ways:
 * - Completed: every phase ran.
 * - Halted: the run ends itself early, because a step failed or because every guarantee has already been violated.
 *   It heals its faults, skips recovery and the final read, and still has a result.
 * - Cancelled: the caller aborts `signal`. There is no result, and `runScenario` rejects.
 */
import { createRandom } from '#algorithms/seeded-random.ts';
import { toOrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { Guarantee } from '#core/shared/guarantees/guarantee.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { isTimelineMarker, type LoadRun } from '#core/shared/load/load-run.ts';
import {
  type StartedStep,
  injectedFaultsOf,
  conclude,
  coverageOf,
  type RunRecord,
} from '#core/shared/scenario/conclude.ts';
import { isAsDesired } from '#core/shared/scenario/conditions.ts';
import { haltAfterViolations } from '#core/shared/scenario/early-halt.ts';
import { scenarioTargetsOf } from '#core/shared/scenario/reach.ts';
import { RoleTracker, usesRoles } from '#core/shared/scenario/role-tracker.ts';
import {
  inconclusive,
  type CheckResult,
  type LiveScenarioEntry,
  type ScenarioEntry,
  overallVerdict,
  type ScenarioResult,
} from '#core/shared/scenario/scenario-result.ts';
import type { Scenario } from '#core/shared/scenario/scenario-schema.ts';
import { inPlannedOrder, isFault, settleMs } from '#core/shared/scenario/schedule.ts';
import type { StepAction, ScenarioStep } from '#core/shared/scenario/step-schema.ts';
import { isLiteralName } from '#core/shared/faults/role-targets.ts';
import { withReplicas } from '#core/shared/guarantees/replica-targets.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { type RunningWatch, watchGuarantee } from '../guarantees/watch-guarantee.ts';
import { isToolError } from '../command-line/exit.ts';
import { type AllowedHosts, closeSystem, connectToTarget, openSystem, requireAllowedHosts } from './open-system.ts';
import { pastEvents } from './past-events.ts';
import { performStep } from './perform-step.ts';
import { startLoad } from './scenario-load.ts';
import { waitForHealthyStores } from './store-waits.ts';
import {
  sleepUntil,
  waitForFailureDetection,
  waitForFaultsToEnd,
  waitForNodesReady,
  waitForFirstWrites,
} from './waits.ts';

type RunOptions = {
  client: Client;
  /** Base folder for relative paths in the scenario; null if the scenario's location is unknown. */
  folder: string | null;
  signal: AbortSignal;
  allowRemote?: AllowedHosts;
  /** Whether to test a disposable copy of the scenario's project. */
  onCopy?: boolean;
  onOpen?(): void;
  /** Reports live progress: called when a step starts, a guarantee is violated or a recovery wait begins. */
  onTimelineEntry(entry: LiveScenarioEntry): void;
};

/**
 * Runs a scenario and always closes its system afterwards. Rejects if the caller cancels the run. A failure while
 * opening the system, running a step or closing the system does not reject: it is added to the result's `judged` list
 * as a failed check.
 */
export async function runScenario(scenario: Scenario, options: RunOptions): Promise<ScenarioResult> {
  const [run] = await Promise.allSettled([openAndRun(scenario, options)]);
  const [closed] = await Promise.allSettled([closeSystem(options.client)]);
  if (run.status === 'rejected') throw run.reason;
  if (closed.status === 'fulfilled') return run.value;
  const judged = [...run.value.judged, failedCheck('close', closed.reason)];
  return { ...run.value, judged, verdict: overallVerdict(judged) };
}

/** The inconclusive result that callers report for a scenario that was cancelled or never started. */
export const unfinishedResult = (scenario: Scenario): ScenarioResult =>
  resultWithoutRun(scenario, Date.now(), inconclusive({ expected: { kind: 'finished' } }, 'cut-short'));

function resultWithoutRun(scenario: Scenario, startedAtMs: number, check: CheckResult): ScenarioResult {
  const emptyOutcome = { judged: [check], guarantees: [], load: null };
  const coverage = coverageOf(scenario, { ...emptyOutcome, confirmed: 0 });
  return resultOf(scenario, startedAtMs, { ...emptyOutcome, coverage, timeline: [] });
}

function resultOf(
  { name, about, seed }: Scenario,
  startedAtMs: number,
  outcome: Pick<ScenarioResult, 'judged' | 'coverage' | 'timeline' | 'guarantees' | 'load'>,
): ScenarioResult {
  const tookMs = Date.now() - startedAtMs;
  return { name, about: about ?? null, seed, startedAtMs, tookMs, verdict: overallVerdict(outcome.judged), ...outcome };
}

const failedCheck = (kind: 'open' | 'close', cause: unknown): CheckResult => ({
  expected: { kind },
  verdict: isToolError(cause) ? 'inconclusive' : 'fail',
  found: null,
  reason: { text: toOrreryError(cause, 'Orrery').message },
});

async function openAndRun(scenario: Scenario, options: RunOptions): Promise<ScenarioResult> {
  const { client, folder, signal } = options;
  const startedAtMs = Date.now();
  try {
    checkRemoteHosts(scenario, options.allowRemote ?? []);
    // Close any system left by an earlier run that was killed or failed to close it.
    await closeSystem(client);
    await openSystem(client, scenario.open, { folder, signal, onCopy: options.onCopy });
    options.onOpen?.();
    return await new ScenarioRun(scenario, options, startedAtMs).run();
  } catch (cause) {
    signal.throwIfAborted();
    return resultWithoutRun(scenario, startedAtMs, failedCheck('open', cause));
  }
}

/**
 * Throws `remote-target` if the scenario targets a remote host that is not allowed. Runs before anything is opened.
 * Skips scenarios that open a Compose project, because their host names may be service names.
 */
export function checkRemoteHosts(scenario: Scenario, allowed: AllowedHosts): void {
  const { project, remote } = scenarioTargetsOf(scenario);
  if (project === null)
    requireAllowedHosts(
      remote.map(({ hostname }) => hostname),
      allowed,
    );
}

const STORES_READY_LIMIT_MS = 60_000;

/** The reason reported for a guarantee that has no verdict because the run was halted or cancelled. */
const ENDED_EARLY_REASON = 'The run ended before recovery and the final read.';

/**
 * Whether the system needs time to recover after this step. Respawning and scaling count as well as faults, because
 * they can also lose data: a stale primary may rejoin, or a replica may take over.
 */
const isDisruptive = (action: StepAction): boolean =>
  isFault(action) || action.kind === 'respawn' || action.kind === 'scale';

class ScenarioRun {
  readonly #scenario: Scenario;
  readonly #options: RunOptions;
  readonly #startedAtMs: number;
  readonly #timeline: ScenarioEntry[] = [];
  readonly #steps = new Map<number, StartedStep>();
  readonly #violated = new Set<Guarantee>();
  readonly #roles = new RoleTracker();
  /** Why the run halted; null if it has not. The first reason is kept. */
  #haltReason: RunRecord['halt'] = null;
  readonly #haltController = new AbortController();
  /**
   * Aborts when the run halts itself or the caller cancels it. By contrast, `options.signal` aborts only on
   * cancellation.
   */
  readonly #haltOrCancelSignal: AbortSignal;
  /**
   * The wall-clock time from which step times and `runMs` are counted. It is when the load test began measuring or,
   * without a load test, when the steps began.
   */
  #runOriginMs = Date.now();
  /** Wall-clock time at which the last disruptive step finished; null if there was none. */
  #disruptedAtMs: number | null = null;

  constructor(scenario: Scenario, options: RunOptions, startedAtMs: number) {
    this.#scenario = scenario;
    this.#options = options;
    this.#startedAtMs = startedAtMs;
    this.#haltOrCancelSignal = AbortSignal.any([options.signal, this.#haltController.signal]);
  }

  async run(): Promise<ScenarioResult> {
    const { client } = this.#options;
    // `guarantees` must hold; `broken` are the guarantees that the scenario expects to be violated.
    const { guarantees, broken } = this.#scenario.expect;
    const storeProblem = await this.#waitForStores();
    if (storeProblem !== null) return resultWithoutRun(this.#scenario, this.#startedAtMs, storeProblem);
    // A watch is the test of one guarantee: clients that write, read and check each response.
    const snapshot = await client.call('cluster.picture', undefined);
    const watches = [...guarantees, ...broken].map((guarantee) => this.#startWatch(guarantee, snapshot));
    const abortWatches = () => Promise.all(watches.map((watch) => watch.abort(ENDED_EARLY_REASON)));
    const onAbort = (): unknown => abortWatches();
    this.#haltOrCancelSignal.addEventListener('abort', onAbort);
    try {
      await waitForFirstWrites(watches, this.#haltOrCancelSignal);
      const { nodes: nodesBeforeSteps } = await client.call('cluster.picture', undefined);
      const load = await this.#applyLoadAndSteps();
      const healthyNodes = nodesBeforeSteps.filter(isAsDesired).map(({ node }) => node);
      const unrecovered = await this.#waitForRecovery(healthyNodes);
      // From here on, only the caller can abort the guarantee tests. They now read their written keys back, and a
      // violation in one test must not abort the others.
      const halt = this.#haltReason;
      this.#haltOrCancelSignal.removeEventListener('abort', onAbort);
      this.#options.signal.addEventListener('abort', onAbort);
      const endedAtMs = Date.now();
      if (halt !== null) await client.call('faults.heal', { fault: 'all' }).catch(() => undefined);
      this.#options.signal.throwIfAborted();
      // `stop` reads every written key back, unless a halt has already aborted the guarantee test.
      const results = await Promise.all(watches.map((watch) => watch.stop()));
      return await this.#conclude({ load, guarantees: results, halt, unrecovered, endedAtMs });
    } finally {
      this.#options.signal.removeEventListener('abort', onAbort);
      await abortWatches();
    }
  }

  #haltFor(reason: NonNullable<RunRecord['halt']>): void {
    this.#haltReason ??= reason;
    this.#haltController.abort();
  }

  /**
   * Waits until the replicated stores are ready to fail over. A fault injected before then would test only their
   * startup. Applies only if the scenario targets a member by role, such as `leader`. Returns an inconclusive check on
   * timeout.
   */
  async #waitForStores(): Promise<CheckResult | null> {
    const { client, signal } = this.#options;
    const snapshot = await client.call('cluster.picture', undefined);
    if (!usesRoles(this.#scenario, (name) => isLiteralName(snapshot, name))) return null;
    try {
      await waitForHealthyStores(client, STORES_READY_LIMIT_MS, signal);
      return null;
    } catch (cause) {
      signal.throwIfAborted();
      return inconclusive({ expected: { kind: 'open' } }, { text: toOrreryError(cause, 'Orrery').message });
    }
  }

  async #applyLoadAndSteps(): Promise<LoadRun | null> {
    if (this.#haltOrCancelSignal.aborted) return null;
    const load = await startLoad(this.#scenario, this.#options);
    const stopLoad = (): unknown => load?.stop();
    this.#haltOrCancelSignal.addEventListener('abort', stopLoad);
    if (this.#haltOrCancelSignal.aborted) stopLoad();
    this.#runOriginMs = (await load?.zeroMs) ?? Date.now();
    await this.#runSteps(this.#scenario.steps);
    const run = (await load?.run) ?? null;
    this.#haltOrCancelSignal.removeEventListener('abort', stopLoad);
    return run;
  }

  /**
   * Gives the system time to recover, so that the final read does not mistake a slow recovery for lost data.
   * `healthyNodes` are the nodes that were healthy before the steps. Returns those that did not become ready again.
   * Returns early if the run is halted or cancelled.
   */
  async #waitForRecovery(healthyNodes: readonly string[]): Promise<string[]> {
    const { client } = this.#options;
    const signal = this.#haltOrCancelSignal;
    // 1. Wait for the faults that the steps injected to expire.
    const faults = new Set([...this.#steps.values()].map(({ fault }) => fault));
    await waitForFaultsToEnd(client, faults, signal, (forMs) => this.#announceWait('faults-end', forMs));
    if (signal.aborted) return [];
    // 2. If the scenario limits the detection time, give the failure detector that long to notice killed nodes.
    await waitForFailureDetection(
      this.#scenario,
      injectedFaultsOf(this.#scenario, this.#steps),
      () => this.#readEvents(),
      signal,
    );
    // 3. Let the system settle. The settle time starts after the last disruptive step has finished and the last fault
    // has ended.
    const lastFaultEnd = (await this.#readEvents()).findLast(
      ({ body }) => body.type === 'fault-ended' && faults.has(body.fault),
    );
    const isDisrupted = this.#disruptedAtMs !== null;
    const settleFromMs = Math.max(this.#disruptedAtMs ?? this.#runOriginMs, lastFaultEnd?.atMs ?? 0);
    const settledAtMs = settleFromMs + settleMs(this.#scenario, isDisrupted);
    if (isDisrupted && settledAtMs > Date.now()) this.#announceWait('recovery', settledAtMs - Date.now());
    await sleepUntil(settledAtMs, signal);
    if (!isDisrupted) return [];
    // 4. Wait for the previously healthy nodes to be ready.
    const { unready, hasWaited } = await waitForNodesReady(client, healthyNodes, signal);
    // 5. If a node became ready only during step 4, wait out the settle time again so that it can rejoin its peers.
    if (hasWaited && unready.length === 0) await sleepUntil(Date.now() + settleMs(this.#scenario, true), signal);
    return unready;
  }

  #announceWait(until: 'faults-end' | 'recovery', forMs: number): void {
    const atMs = Date.now();
    this.#options.onTimelineEntry({ kind: 'waiting', atMs, runMs: atMs - this.#runOriginMs, until, forMs });
  }

  /** Evaluates the expectations, and merges steps, violations and notable journal events into one timeline. */
  async #conclude(run: Omit<RunRecord, 'steps' | 'events'>): Promise<ScenarioResult> {
    this.#options.signal.throwIfAborted();
    const events = await this.#readEvents();
    const notableEvents = events
      .filter(({ body }) => isTimelineMarker(body))
      .map(({ atMs, body }) => ({ kind: 'event', atMs, body }) as const);
    const timeline = [...this.#timeline, ...notableEvents]
      .map((entry) => ({ ...entry, runMs: entry.atMs - this.#runOriginMs }))
      .sort((a, b) => a.atMs - b.atMs);
    const conclusion = conclude(this.#scenario, { ...run, steps: this.#steps, events });
    return resultOf(this.#scenario, this.#startedAtMs, { ...conclusion, timeline, load: run.load });
  }

  /**
   * Reads all journal events since the scenario began. With only some of them, a detected failure could be reported as
   * undetected.
   */
  async #readEvents(): Promise<JournalEvent[]> {
    const { client, signal } = this.#options;
    const events = await pastEvents(client, ({ atMs }) => atMs < this.#startedAtMs, signal);
    return events.filter(({ atMs }) => atMs >= this.#startedAtMs);
  }

  #startWatch(guarantee: Guarantee, snapshot: ClusterSnapshot): RunningWatch {
    const { client, allowRemote } = this.#options;
    return watchGuarantee(
      { ...guarantee, target: withReplicas(snapshot, guarantee.target) },
      {
        connect: (target, protocol, connectedTo) =>
          connectToTarget(client, { target, protocol, connectedTo }, allowRemote),
        seed: createRandom(this.#scenario.seed).integer(2 ** 31),
        onViolation: (violation) => {
          const { atMs } = violation;
          this.#addTimelineEntry({
            kind: 'violation',
            atMs,
            runMs: atMs - this.#runOriginMs,
            guarantee: guarantee.name,
            violation,
          });
          // An expected violation counts only once a fault is in force, so an earlier one must not end the run.
          const { steps, expect } = this.#scenario;
          const isBeforeFault =
            steps.some(({ action }) => isFault(action)) && ![...this.#steps.values()].some(({ fault }) => fault);
          if (isBeforeFault && expect.broken.includes(guarantee)) return;
          const halt = haltAfterViolations(this.#scenario, this.#violated.add(guarantee));
          if (halt !== null) this.#haltFor(halt);
        },
      },
    );
  }

  #addTimelineEntry(entry: ScenarioEntry & LiveScenarioEntry): void {
    this.#timeline.push(entry);
    this.#options.onTimelineEntry(entry);
  }

  /**
   * Runs the steps. A step with a start time begins at that time, even if earlier steps are still running. A step
   * without a start time waits for all earlier steps.
   */
  async #runSteps(steps: readonly ScenarioStep[]): Promise<void> {
    const startedSteps: Promise<void>[] = [];
    for (const { index, step } of inPlannedOrder(steps)) {
      if (step.atMs === null) await Promise.all(startedSteps);
      else await sleepUntil(this.#runOriginMs + step.atMs, this.#haltOrCancelSignal);
      if (this.#haltOrCancelSignal.aborted) break;
      startedSteps.push(this.#runStep(step, index));
    }
    await Promise.all(startedSteps);
  }

  /**
   * Runs one step. If the step fails, the run halts. For `wait` steps and failed steps, the verdict is stored in
   * `step.judged`.
   */
  async #runStep({ action, note }: ScenarioStep, index: number): Promise<void> {
    const { client } = this.#options;
    const atMs = Date.now();
    const step: StartedStep = { atMs, runMs: atMs - this.#runOriginMs };
    const expected = { kind: 'step', number: index + 1, action } as const;
    this.#steps.set(index, step);
    try {
      const resolved = this.#roles.resolve(action, await client.call('cluster.picture', undefined));
      this.#addTimelineEntry({ ...expected, action: resolved, atMs, runMs: step.runMs, note });
      const fault = await performStep(client, resolved, this.#haltOrCancelSignal, this.#roles);
      if (fault !== undefined) step.fault = fault;
      if (isDisruptive(action)) this.#disruptedAtMs = Date.now();
      // The measured value of a `wait` step is how long it waited, in ms.
      const found = { value: Date.now() - atMs, low: null, high: null };
      if (action.kind === 'wait') step.judged = { expected, verdict: 'pass', found, reason: null };
    } catch (cause) {
      if (this.#haltOrCancelSignal.aborted) return;
      const error = toOrreryError(cause, 'Orrery');
      // `role-unresolved` means that no node has the targeted store role (such as `leader`). The step did not run, so
      // the result is inconclusive.
      const verdict = error.code === 'role-unresolved' ? 'inconclusive' : 'fail';
      step.judged = { expected, verdict, found: null, reason: { text: error.message } };
      this.#haltFor('failure');
    }
  }
}
