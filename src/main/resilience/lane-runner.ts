/**
 * Runs the trials of one lane in order, and stores each check's result in the report. A *lane* is a group of
 * connections that can be tested independently of other lanes. A *check* is one fault on one connection. A *trial* is a
 * group of checks that run concurrently. The lane's traffic must be in a steady state before each trial and after the
 * last. That steady period is the reference for the next trial, and confirms that the previous trial did no lasting
 * damage.
 *
 * A *row* is a connection in the report, and a *cell* holds the result of one of its checks. Traffic is *rare* if it
 * has pauses of more than 4 s, and *very rare* from 25 s.
 */
import type { Client } from '#contract/contract.ts';
import { hasReason, isInconclusive, withFindings, type Cell, type FaultName } from '#core/resilience/cell.ts';
import { isOnEdge, type ServiceEdge, type TimeRange } from '#core/resilience/evidence.ts';
import { RESILIENCE_FAULTS } from '#core/resilience/faults.ts';
import { message, type ResilienceMessage } from '#core/resilience/messages.ts';
import { edgeKey } from '#core/resilience/origins.ts';
import { phrases } from '#core/resilience/phrases.ts';
import { MIN_REFERENCE_MS, referenceMs } from '#core/resilience/progress.ts';
import { findCallerExit, findLastingFailures } from '#core/resilience/recovery.ts';
import { edgeText, type ConnectionRow, type PlannedRow } from '#core/resilience/report.ts';
import type { TrafficSample } from '#core/resilience/steady-state.ts';
import { isRare, isVeryRare } from '#core/resilience/traffic-pattern.ts';
import type { Trial } from '#core/resilience/trials.ts';
import { inconclusiveCell, markInconclusive } from '#core/resilience/verdict.ts';
import { settleAll, type Semaphore } from '../engine/concurrency.ts';
import type { RunPlan } from './plan.ts';
import type { ProjectUnderTest } from './project-under-test.ts';
import { recheckRecovery } from './recheck-recovery.ts';
import { restartInOrder, restoreAddress } from './restore.ts';
import { RESTART_GRACE_MS, runCheck, type InjectFault } from './run-check.ts';
import { expectedTrialMs, type RunProgress } from './run-progress.ts';
import { waitForSteadyState, type SteadyWait } from './steady-state-watch.ts';

/** Failures count as permanent if they still occur in the last 10 s of the wait for normal traffic. */
const LASTING_WINDOW_MS = 10_000;

/** State shared by all lanes of a run. A lane is a group of connections; lanes are tested in parallel. */
export type RunContext = {
  client: Client;
  project: ProjectUnderTest;
  plan: RunPlan;
  progress: RunProgress;
  notes: ResilienceMessage[];
  /**
   * Serialises restarts. A restarting service releases its IP address, and another service that started at that moment
   * would take the address.
   */
  restarts: Semaphore;
  /** Checks on rarely used connections are skipped if they would end after this time. */
  deadlineMs: number;
};

/**
 * Why traffic did not return to normal. `logged-out` means that a restart invalidated the login session of the user's
 * requests. `unsettled` is any other cause.
 */
type NoSteadyState = 'unsettled' | 'logged-out';
/**
 * How the testing of a lane ended. `needs-repair` means that all its checks ran, but traffic did not return to normal
 * after the last one. A `NoSteadyState` value means that the lane ended early.
 */
export type LaneEnd = 'complete' | 'needs-repair' | NoSteadyState;

export class LaneRunner {
  readonly #context: RunContext;
  readonly #services: ReadonlySet<string>;
  /**
   * Keys of the connections that must return to normal between faults: the lane's own connections, and the upstream
   * connections on which their root requests (such as `GET /orders`) arrive.
   */
  readonly #routes: ReadonlySet<string>;
  /** Checks that passed without waiting for the caller to recover, each with its end time. */
  readonly #awaitingRecovery = new Map<PlannedRow, { cell: Cell; atMs: number }[]>();
  /**
   * The previous trial. It is kept until traffic returns to normal, which confirms that its fault did no lasting
   * damage.
   */
  #unconfirmedTrial: (Trial & { reference: TrafficSample }) | null = null;

  /** `connections` holds all connections of the lane, including those that are not tested. */
  constructor(run: RunContext, connections: readonly PlannedRow[]) {
    this.#context = run;
    this.#services = new Set(connections.flatMap(({ from, to }) => [from, to]));
    this.#routes = new Set(connections.flatMap((connection) => [connection, ...connection.origins].map(edgeKey)));
  }

  async run(trials: readonly Trial[]): Promise<LaneEnd> {
    const { progress } = this.#context;
    for (const trial of trials) {
      const rows = this.#rowsToTest(trial);
      if (rows.length > 0) {
        progress.started(trial);
        const reference = await this.#settleOrRestart(Math.max(...rows.map(referenceMs)));
        // A string is the reason why no steady state was reached.
        if (typeof reference === 'string') return reference;
        const later = trials.slice(trials.indexOf(trial) + 1).flatMap((other) => other.rows);
        await this.#runTrial(trial, rows, reference, later);
      }
      progress.ended(trial);
    }
    if (this.#unconfirmedTrial === null) return 'complete';
    const confirmed = await this.#confirmSteadyState(MIN_REFERENCE_MS);
    if (typeof confirmed !== 'string') return 'complete';
    return confirmed === 'unsettled' ? 'needs-repair' : confirmed;
  }

  /**
   * Returns the trial's connections that should still be tested. Skips connections that turned out to be unused. Also
   * skips rarely used connections whose check would end after the deadline.
   */
  #rowsToTest({ fault, rows }: Trial): PlannedRow[] {
    return rows.filter((row) => {
      if (isUnused(row)) return false;
      const isInTime =
        !isRare(row.traffic) || Date.now() + expectedTrialMs({ fault, rows: [row] }) <= this.#context.deadlineMs;
      if (!isInTime && cellOf(row, fault) === undefined)
        setCell(row, inconclusiveCell(fault, message('resilience.said.out-of-time')));
      return isInTime;
    });
  }

  /**
   * Runs the trial's checks. Then moves each restarted callee back to its original IP address, and restarts callers
   * that did not recover. `later` lists the connections that later trials test.
   */
  async #runTrial(trial: Trial, rows: PlannedRow[], reference: TrafficSample, later: PlannedRow[]): Promise<void> {
    const { client, project, plan, progress, restarts } = this.#context;
    const { fault } = trial;
    const startMs = Date.now();
    const shared = { client, project, fault: RESILIENCE_FAULTS[fault], inject: deduplicatedInjector(project) };
    const runChecks = async (): Promise<void> => {
      const checks = rows.map(async (row) => {
        const rowReference = isRare(row.traffic) ? plan.observed : reference;
        // Do not wait for the caller to recover if a later trial of this connection will show the recovery anyway. This
        // saves one polling interval.
        const defersRecovery =
          isVeryRare(row.traffic) && (fault === 'hung' || fault === 'refused') && later.includes(row);
        const longPolls = project.log.longPolls(row, Date.now());
        const cell = await runCheck({ ...shared, connection: row, reference: rowReference, longPolls, defersRecovery });
        this.#record(row, cell, defersRecovery);
        progress.checkEnded(trial, row);
      });
      await settleAll(checks);
      this.#unconfirmedTrial = { fault, rows, reference };
    };
    if (fault !== 'restarted') await runChecks();
    else
      await restarts.run(async () => {
        await runChecks();
        for (const callee of new Set(rows.map(({ to }) => to))) await restoreAddress(project, plan, callee);
      });
    await this.#recordExits({ fault, rows }, startMs);
    const callers = rows.filter((row) => needsRestart(cellOf(row, fault))).map(({ from }) => from);
    if (callers.length > 0 || (await this.#hasExits())) await this.#restart(callers);
  }

  /**
   * Records the exits that no check has reported, before a restart hides them: those of callers after their check, and
   * those of the lane's other services.
   */
  async #recordExits({ fault, rows }: Trial, sinceMs: number): Promise<void> {
    const { project, notes } = this.#context;
    const readExits = async () =>
      (await project.permanentExits()).filter(({ service, atMs }) => this.#services.has(service) && atMs >= sinceMs);
    const isSettled = async () => (await readExits()).every(({ atMs }) => Date.now() - atMs > RESTART_GRACE_MS);
    // A restart policy may yet start a container that has just exited.
    if (!(await isSettled())) await project.pollUntil(RESTART_GRACE_MS, isSettled);
    const exits = await readExits();
    for (const edge of rows)
      updateCell(edge, fault, (cell) =>
        needsRestart(cell) ? cell : withFindings(cell, findCallerExit({ edge, exits })),
      );
    const others = new Set(exits.flatMap(({ service }) => (rows.some(({ from }) => from === service) ? [] : service)));
    if (others.size > 0)
      notes.push(
        message('resilience.note.exited', {
          names: [...others].join(', '),
          fault,
          edges: rows.map(edgeText).join(', '),
        }),
      );
  }

  async #hasExits(): Promise<boolean> {
    return (await this.#context.project.exitedContainers()).some(({ service }) => this.#services.has(service));
  }

  /**
   * Stores a check's result. `defersRecovery` means that the check did not wait for the caller to recover. If such a
   * check passed, it is stored as inconclusive until a later check sees the recovery.
   */
  #record(row: PlannedRow, cell: Cell, defersRecovery: boolean): void {
    // Drop the unconfirmed checks that ended before Orrery last restarted the caller. A recovery after that restart
    // does not show that the caller recovered by itself.
    const awaiting = (this.#awaitingRecovery.get(row) ?? []).filter(
      ({ atMs }) => !this.#context.project.wasRepairedSince(row.from, atMs),
    );
    if (defersRecovery && !isInconclusive(cell) && !needsRestart(cell)) {
      this.#awaitingRecovery.set(row, [...awaiting, { cell, atMs: Date.now() }]);
      return setCell(row, markInconclusive(cell, phrases.recoveryNotSeen));
    }
    setCell(row, cell);
    // If this check saw the caller recover, restore the results of the earlier checks that skipped the wait for
    // recovery. If the caller fails to recover, those checks stay inconclusive.
    if (cell.recoveredMs !== null) for (const earlier of awaiting) setCell(row, earlier.cell);
    if (cell.recoveredMs !== null || needsRestart(cell)) this.#awaitingRecovery.delete(row);
  }

  /** Starts the lane's exited containers, and restarts the given `services`. */
  async #restart(services: readonly string[]): Promise<void> {
    const { project, plan, progress, restarts } = this.#context;
    progress.step('restarting');
    await restarts.run(async () => {
      await project.startExited(this.#services);
      await restartInOrder(project, plan, services);
    });
    progress.step('trying');
  }

  /**
   * Waits for a steady state and returns its traffic. If the traffic does not settle, restarts the lane's services and
   * waits again.
   */
  async #settleOrRestart(forMs: number): Promise<TrafficSample | NoSteadyState> {
    const confirmed = await this.#confirmSteadyState(forMs);
    if (confirmed !== 'unsettled') return confirmed;
    await this.#restart([...this.#services]);
    let wait = await this.#waitForSteadyState(forMs);
    // Start exited containers once more, because some services exit if a dependency is down when they start.
    if (wait.abnormal.length > 0 && (await this.#hasExits())) {
      await this.#restart([]);
      wait = await this.#waitForSteadyState(forMs);
    }
    return wait.abnormal.length === 0 ? this.#context.project.log.sample(wait.period) : 'unsettled';
  }

  /**
   * Waits for traffic to return to normal, and returns a sample of it. If traffic stays abnormal, the previous fault is
   * assumed to have done lasting damage, and its checks are no longer counted as passed.
   */
  async #confirmSteadyState(forMs: number): Promise<TrafficSample | NoSteadyState> {
    const { project, plan, notes } = this.#context;
    const { period, abnormal } = await this.#waitForSteadyState(forMs);
    const sample = project.log.sample(period);
    const previous = this.#unconfirmedTrial;
    this.#unconfirmedTrial = null;
    if (abnormal.length === 0) return sample;
    const lostLogins = previous?.fault === 'restarted' ? plan.normal.describeLostLogins(sample) : null;
    // A restart ended the login session of the user's requests. No repair can restore it, so the lane ends.
    if (lostLogins !== null) {
      const note = message('resilience.note.logged-out', { names: lostLogins });
      notes.push(note);
      for (const row of previous?.rows ?? []) updateCell(row, 'restarted', (cell) => markInconclusive(cell, note));
      return 'logged-out';
    }
    if (previous === null) return 'unsettled';
    const disconnected = await this.#recordLostConnections(previous, previous.reference, abnormal);
    // If the lost connections are the only abnormal ones, restart their callers. If that restores normal traffic, the
    // trial's other checks keep their results.
    if (abnormal.every((edge) => disconnected.some((row) => isOnEdge(row, edge)))) {
      await this.#restart(disconnected.map(({ from }) => from));
      const wait = await this.#waitForSteadyState(forMs);
      if (wait.abnormal.length === 0) return project.log.sample(wait.period);
    }
    this.#recordLastingDamage(previous, previous.reference, period);
    return 'unsettled';
  }

  /**
   * Checks again whether the trial's `abnormal` connections have recovered. Records a weak spot for each one that has
   * not, and returns those connections.
   */
  async #recordLostConnections(
    { fault, rows }: Trial,
    reference: TrafficSample,
    abnormal: readonly ServiceEdge[],
  ): Promise<PlannedRow[]> {
    const lost: PlannedRow[] = [];
    for (const row of rows) {
      if (isRare(row.traffic) || !abnormal.some((edge) => isOnEdge(row, edge))) continue;
      const findings = await recheckRecovery(this.#context.project, row, reference);
      if (findings.length === 0) continue;
      // Clear the recorded recovery time, because the connection has turned out not to recover.
      updateCell(row, fault, (cell) =>
        needsRestart(cell) ? cell : withFindings({ ...cell, said: [], recoveredMs: null }, findings),
      );
      lost.push(row);
    }
    return lost;
  }

  #waitForSteadyState(forMs: number): Promise<SteadyWait> {
    const isWatched = (edge: ServiceEdge): boolean => this.#routes.has(edgeKey(edge));
    const { project, plan } = this.#context;
    return waitForSteadyState(project, plan.normal, { forMs, isWatched });
  }

  #recordLastingDamage({ fault, rows }: Trial, reference: TrafficSample, { endMs }: TimeRange): void {
    const { project, plan } = this.#context;
    const later = { startMs: endMs - LASTING_WINDOW_MS, endMs };
    const requests = plan.normal.withStatusesChecked(project.log.around(reference, later.startMs).requests);
    for (const row of rows)
      updateCell(row, fault, (cell) => {
        if (needsRestart(cell)) return cell;
        const lasting = findLastingFailures({ edge: row, before: reference.range, requests }, later);
        return lasting.length > 0 ? withFindings(cell, lasting) : markInconclusive(cell, phrases.projectDidNotSettle);
      });
  }
}

/** Returns an injector that injects identical faults only once, so that all callers of a service share one restart. */
function deduplicatedInjector(project: ProjectUnderTest): InjectFault {
  const injections = new Map<string, ReturnType<InjectFault>>();
  return (spec) => {
    const key = JSON.stringify(spec);
    const injection = injections.get(key) ?? project.inject(spec);
    injections.set(key, injection);
    return injection;
  };
}

/**
 * Whether a connection showed no repeating traffic during the initial observation, and was not used during any of its
 * checks so far.
 */
export const isUnused = ({ traffic, cells }: PlannedRow): boolean =>
  traffic.intervalMs === null && cells.length > 0 && cells.every((cell) => hasReason(cell, phrases.connectionUnused));

/** Whether the check found that its caller exited or did not recover, so that the caller must be restarted. */
export const needsRestart = (cell: Cell | undefined): boolean =>
  cell?.weaknesses.some(({ kind }) => kind === 'no-recovery' || kind === 'caller-ends') === true;

export const cellOf = ({ cells }: ConnectionRow, fault: FaultName): Cell | undefined =>
  cells.find((cell) => cell.fault === fault);

function setCell(row: ConnectionRow, cell: Cell): void {
  const index = row.cells.findIndex(({ fault }) => fault === cell.fault);
  row.cells = index === -1 ? [...row.cells, cell] : row.cells.with(index, cell);
}

function updateCell(row: ConnectionRow, fault: FaultName, update: (cell: Cell) => Cell): void {
  const cell = cellOf(row, fault);
  if (cell !== undefined) setCell(row, update(cell));
}
