/**
 * A resilience run on the open Compose project, from start to report:
 * 1. Observe the project's traffic without faults, adding the requests that the user named (`observe.ts`).
 * 2. Choose the connections to test (`plan.ts`).
 * 3. Inject each fault into each of them, then restore the project (`trial-runner.ts`).
 */
import { OrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import { OUTSIDE } from '#core/compose/traffic.ts';
import type { RequestSpec } from '#core/input/request-spec.ts';
import type { FaultName } from '#core/resilience/cell.ts';
import { findUntested } from '#core/resilience/coverage.ts';
import type { ResilienceProgress } from '#core/resilience/progress.ts';
import { REPORT_VERSION, type ResilienceReport, type Untested } from '#core/resilience/report.ts';
import { lockForRun } from '../store/project-lock.ts';
import { isUnused } from './lane-runner.ts';
import { observeNormalTraffic, waitUntilReady } from './observe.ts';
import { planRun, type RunPlan } from './plan.ts';
import { runPreflight } from './preflight.ts';
import { identifyCallers } from './preflight-callers.ts';
import { Interference, ProjectUnderTest } from './project-under-test.ts';
import type { UpdateProgress } from './run-progress.ts';
import { startTraffic } from './synthetic-traffic.ts';
import { TrialRunner } from './trial-runner.ts';

/**
 * Deadline for checks on rarely used connections, measured from the start of the run. It keeps a caller that polls
 * rarely from delaying the report. There is no deadline if the user selects the connections.
 */
const RARE_TRAFFIC_LIMIT_MS = 460_000;

/**
 * Start of the ephemeral port range, which clients use. If packet capture misses the start of an inbound connection, it
 * can look like an outbound connection to such a port.
 */
const FIRST_EPHEMERAL_PORT = 32_768;

export type ResilienceOptions = {
  client: Client;
  signal: AbortSignal;
  faults: readonly FaultName[];
  /** Requests to repeat throughout the run, such as `GET web:8000/orders`. */
  requests: readonly (string | RequestSpec)[];
  /** The connections to test, such as `api -> store`. An empty list selects all. */
  only: readonly string[];
  /** True if the project will be shut down after the run. It then does not need to be restored. */
  isTemporary?: boolean;
  onProgress(progress: ResilienceProgress): void;
};

/** The parts of a report that are known from the start. */
type ReportHeader = Pick<ResilienceReport, 'project' | 'startedAtMs' | 'faults' | 'only'>;
/** The plan, and the result of each of the user's requests before the first fault. */
type Preparation = { plan: RunPlan } & Pick<ResilienceReport, 'requests'>;

/**
 * Runs a resilience test and returns its report. If `signal` aborts after planning, restores the project and returns a
 * partial report. If it aborts earlier, rejects. Throws `no-project`, `project-unwell`, `no-traffic`, `bad-usage`,
 * `run-in-progress`.
 */
export async function runResilience(options: ResilienceOptions): Promise<ResilienceReport> {
  const { client, signal, only, faults } = options;
  const snapshot = await client.call('cluster.picture', undefined);
  if (snapshot.project === null) throw new OrreryError('no-project');
  const releaseLock = lockForRun(snapshot);
  const startedAtMs = Date.now();
  const header = { project: snapshot.project.name, startedAtMs, faults: [...new Set(faults)], only: [...only] };
  const project = new ProjectUnderTest(client, signal);
  const updateProgress = progressReporter(options);
  try {
    const preparation = await prepare(project, options, updateProgress);
    // Attach a partial report to each progress update. The runner writes each result into the plan, so the report has
    // all results so far.
    const updateWithReport: UpdateProgress = (change) =>
      updateProgress({ ...change, report: buildReport(header, preparation) });
    const deadlineMs = only.length > 0 ? Infinity : startedAtMs + RARE_TRAFFIC_LIMIT_MS;
    const runner = new TrialRunner(project, preparation.plan, { ...options, deadlineMs }, updateWithReport);
    const { end, leftWorking, notes } = await runner.run();

    const report = buildReport(header, preparation);
    const lateConnections = await findLateConnections(project, preparation.plan, only);
    const untested = [...report.untested, ...lateConnections];
    // Identify the callers. If a caller is a well-known program, the report names the setting that fixes its weak spot.
    const callers = await identifyCallers(client, report.rows);
    return { ...report, untested, callers, end, leftWorking, notes: [...report.notes, ...notes] };
  } catch (error) {
    // When the user stops the run, calls in flight fail. Report the stop instead of the errors from those calls.
    signal.throwIfAborted();
    throw error instanceof Interference ? new OrreryError('project-unwell', { reason: 'faults are active' }) : error;
  } finally {
    project.close();
    releaseLock();
  }
}

/** Returns a function that merges a change into the progress, and passes the result to `onProgress`. */
function progressReporter(options: ResilienceOptions): UpdateProgress {
  let progress: ResilienceProgress = { step: 'waiting', trial: null, done: 0, of: 0, leftMs: 0, warnings: [] };
  return (change) => {
    progress = { ...progress, ...change };
    options.onProgress(progress);
  };
}

/** Observes the project's traffic and plans the run (steps 1 and 2 at the top of this file). */
async function prepare(
  project: ProjectUnderTest,
  options: ResilienceOptions,
  updateProgress: UpdateProgress,
): Promise<Preparation> {
  updateProgress({ step: 'waiting' });
  await waitUntilReady(project);
  const traffic = await startTraffic(project, options.requests);
  updateProgress({ step: 'watching' });
  const observedPeriod = await observeNormalTraffic(project);
  // Emit the warnings about the user's requests now. If planning then fails with `no-traffic`, they explain why.
  const preflight = runPreflight(project, traffic, observedPeriod);
  updateProgress({ requests: preflight.requests, warnings: preflight.warnings });
  const plan = await planRun(project, observedPeriod, options.only);
  const warnings = [...preflight.warnings, ...plan.warnings];
  updateProgress({ warnings });
  return { plan: { ...plan, warnings }, requests: preflight.requests };
}

function buildReport(
  header: ReportHeader,
  { plan, ...workload }: Preparation,
): ResilienceReport & { untested: Untested[] } {
  // A planned connection counts as untested if it had no repeating traffic before the faults, and no traffic during its
  // checks.
  const unused = plan.rows.filter(isUnused).map(({ from, to, port }): Untested => ({ from, to, port, reason: 'rare' }));
  return {
    version: REPORT_VERSION,
    ...header,
    ...workload,
    tookMs: Date.now() - header.startedAtMs,
    rows: plan.rows.filter((row) => !isUnused(row)).map((row) => ({ ...row })),
    untested: [...plan.untested, ...unused],
    // Omit the warning about connections that cannot be tested, because it would only repeat the `untested` list.
    notes: plan.warnings.filter(({ text }) => text !== 'resilience.note.untestable'),
  };
}

/**
 * Returns the connections that first appeared after planning, and so were not tested. Omits connections that probably
 * went to the old address of a restarted service, which shows in their failed calls.
 */
async function findLateConnections(
  project: ProjectUnderTest,
  plan: RunPlan,
  only: readonly string[],
): Promise<Untested[]> {
  const connections = await project.connections();
  const real = connections.filter(({ to, port, requests, failed }) =>
    // Calls to a restarted service's old address appear to leave the project, because no container has that address. To
    // exclude them, skip every outside connection that had a failure.
    to === OUTSIDE ? failed === 0 && port < FIRST_EPHEMERAL_PORT : requests > failed,
  );
  return findUntested(real, [...plan.rows, ...plan.untested], only);
}
