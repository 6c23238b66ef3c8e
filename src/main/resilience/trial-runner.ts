/**
 * Runs a plan's independent groups of connections (lanes) in parallel. Afterwards it repeats the checks whose results
 * are unreliable, one lane at a time, and restores the project.
 */
import type { Client } from '#contract/contract.ts';
import { FAULT_NAMES, hasReason, isInconclusive, type FaultName } from '#core/resilience/cell.ts';
import { connectionKey } from '#core/resilience/evidence.ts';
import { message, type ResilienceMessage } from '#core/resilience/messages.ts';
import { phrases } from '#core/resilience/phrases.ts';
import { MIN_REFERENCE_MS } from '#core/resilience/progress.ts';
import type { ResilienceReport } from '#core/resilience/report.ts';
import { isRare } from '#core/resilience/traffic-pattern.ts';
import { trialsOf, type Trial } from '#core/resilience/trials.ts';
import { Semaphore, settleAll } from '../engine/concurrency.ts';
import { cellOf, LaneRunner, needsRestart, type LaneEnd, type RunContext } from './lane-runner.ts';
import { excessiveLoad } from './machine-load.ts';
import type { RunPlan } from './plan.ts';
import { Interference, type ProjectUnderTest } from './project-under-test.ts';
import { movedServices, reopenStreams, restartInOrder, restoreAddress } from './restore.ts';
import { RunProgress, type UpdateProgress } from './run-progress.ts';
import { STEADY_TIMEOUT_MS, waitForSteadyState } from './steady-state-watch.ts';

type RunnerOptions = {
  client: Client;
  signal: AbortSignal;
  faults: readonly FaultName[];
  /** Whether the project is shut down after the run, so that it need not be restored. */
  isTemporary?: boolean;
  /** Checks on rarely used connections are skipped if they would end after this time. */
  deadlineMs: number;
};
type RunResult = Required<Pick<ResilienceReport, 'end' | 'leftWorking' | 'notes'>>;
type Lane = { runner: LaneRunner; trials: Trial[] };

export class TrialRunner {
  readonly #run: RunContext;
  readonly #options: RunnerOptions;
  readonly #laneEnds = new Set<LaneEnd>();

  constructor(project: ProjectUnderTest, plan: RunPlan, options: RunnerOptions, updateProgress: UpdateProgress) {
    const { client, deadlineMs } = options;
    const progress = new RunProgress(updateProgress);
    this.#run = { client, project, plan, progress, notes: [], restarts: new Semaphore(1), deadlineMs };
    this.#options = options;
  }

  async run(): Promise<RunResult> {
    const { project, plan, progress, notes } = this.#run;
    if (plan.rows.length === 0) return { end: 'complete', leftWorking: true, notes };
    let end: RunResult['end'] = 'complete';
    try {
      await this.#runLanes();
      // `unsettled`: a lane ended early, because its traffic did not return to normal even after restarts.
      if (this.#laneEnds.has('unsettled')) {
        end = 'aborted';
        notes.push(message('resilience.note.unwell', progress.counts));
      }
    } catch (error) {
      end = this.#options.signal.aborted ? 'stopped' : 'aborted';
      if (end === 'stopped') notes.push(message('resilience.note.stopped'));
      else if (error instanceof Interference) notes.push(message('resilience.note.other-fault'));
      else {
        await project.healAll();
        throw error;
      }
    }
    notes.push(...describeOverload());
    return { end, leftWorking: await this.#restore(end), notes };
  }

  async #runLanes(): Promise<void> {
    const { plan, progress } = this.#run;
    const faults = FAULT_NAMES.filter((fault) => this.#options.faults.includes(fault));
    const lanes = plan.lanes.map((connections): Lane => {
      const rows = connections.filter((row) => plan.rows.includes(row));
      return { runner: new LaneRunner(this.#run, connections), trials: trialsOf(rows, faults, connections) };
    });
    progress.schedule(lanes.map(({ trials }) => trials));
    await settleAll(lanes.map(async ({ runner, trials }) => this.#laneEnds.add(await runner.run(trials))));

    const repeats = lanes.map((lane) => ({ ...lane, trials: doubtfulTrials(lane, lanes) }));
    progress.schedule([repeats.flatMap(({ trials }) => trials)]);
    for (const { runner, trials } of repeats) {
      // Stop repeating checks if any lane ended with abnormal traffic.
      if ([...this.#laneEnds].some((end) => end !== 'complete')) return;
      this.#laneEnds.add(await runner.run(trials));
    }
  }

  /**
   * Restores the project, and returns whether it works as it did before the run. Returns null for a project that will
   * be shut down anyway.
   */
  async #restore(end: RunResult['end']): Promise<boolean | null> {
    const { project, plan, progress, notes } = this.#run;
    project.beginCleanup();
    progress.step('restoring');
    await project.healAll();
    if (this.#options.isTemporary === true) return null;
    await project.startExited().catch(() => undefined);
    // A run that ended early may have left a restarted service at a new IP address, so move it back.
    if (end !== 'complete')
      for (const service of await movedServices(project, plan)) await restoreAddress(project, plan, service);
    // If the user's requests lost their login session, they now take different paths through the project. The traffic
    // then cannot be compared with normal traffic, so skip that step.
    const abnormal = this.#laneEnds.has('logged-out') ? [] : await this.#repairTraffic();
    const closedStreams = await reopenStreams(project, plan);
    const down = (await project.permanentExits()).map(({ service }) => service);
    const moved = await movedServices(project, plan);
    if (moved.length > 0) notes.push(message('resilience.note.moved', { names: moved.join(', ') }));
    const names = [...new Set([...down, ...abnormal, ...closedStreams])];
    if (names.length > 0) notes.push(message('resilience.note.left-broken', { names: names.join(', ') }));
    return names.length === 0;
  }

  /** Restarts every service if the traffic is not as before. Returns the connections that stay abnormal. */
  async #repairTraffic(): Promise<string[]> {
    const { project, plan, progress } = this.#run;
    const abnormalAfter = async (timeoutMs: number): Promise<string[]> =>
      (await waitForSteadyState(project, plan.normal, { forMs: MIN_REFERENCE_MS, timeoutMs })).abnormal.map(
        connectionKey,
      );
    // Wait only briefly. Unless the run ended early, traffic already had time to return to normal after the last fault.
    if ((await abnormalAfter(STEADY_TIMEOUT_MS / 3)).length === 0) return [];
    progress.step('restarting');
    // With no connections to exclude, `servicesWithout` lists all running services.
    await restartInOrder(project, plan, await project.servicesWithout([]));
    const abnormal = await abnormalAfter(STEADY_TIMEOUT_MS);
    // Start exited containers once more, because some services exit if a dependency is down when they start.
    if (abnormal.length === 0 || (await project.exitedContainers()).length === 0) return abnormal;
    await project.startExited();
    return abnormalAfter(STEADY_TIMEOUT_MS);
  }
}

/** Returns a warning if the machine was overloaded. Looks back five minutes, because a run takes about that long. */
function describeOverload(): ResilienceMessage[] {
  const overload = excessiveLoad(5);
  return overload === null ? [] : [message('resilience.note.overloaded', overload)];
}

/**
 * Selects the checks to repeat once:
 * - Inconclusive checks, because the machine may have been busy. With rare traffic, a check is repeated only if it was
 *   inconclusive because Orrery restarted its caller.
 * - Checks whose caller exited or did not recover, if another lane also tests that caller. The other lane's fault may
 *   have been the cause.
 */
function doubtfulTrials(lane: Lane, lanes: readonly Lane[]): Trial[] {
  const otherRows = lanes.flatMap((other) => (other === lane ? [] : other.trials.flatMap(({ rows }) => rows)));
  return lane.trials.flatMap(({ fault, rows }) => {
    const doubtful = rows.filter((row) => {
      const cell = cellOf(row, fault);
      if (cell === undefined) return false;
      if (isInconclusive(cell)) return !isRare(row.traffic) || hasReason(cell, phrases.callerRestartedByRun);
      return needsRestart(cell) && otherRows.some(({ from }) => from === row.from);
    });
    return doubtful.length === 0 ? [] : { fault, rows: doubtful };
  });
}
