/** The start of a run: waits until the project is ready, and observes it without faults. */
import { OrreryError } from '#protocol/errors.ts';
import { hasFailed } from '#core/compose/requests.ts';
import { failureRatio, startedIn, startedMs, type TimeRange } from '#core/resilience/evidence.ts';
import { FAILURE_RATIO_TOLERANCE } from '#core/resilience/operations.ts';
import { OBSERVED_MS } from '#core/resilience/progress.ts';
import { MAX_INTERVAL_MS } from '#core/resilience/traffic-pattern.ts';
import type { ProjectUnderTest } from './project-under-test.ts';

/** Maximum wait for all services to be ready. They need time to start and connect, especially on a busy machine. */
export const READY_TIMEOUT_MS = 120_000;
/** How long to keep watching a restarted container, in case it crashes again on startup. */
const CRASH_WINDOW_MS = 10_000;
/** Maximum wait for startup failures to die down. */
const SETTLE_TIMEOUT_MS = 60_000;
/**
 * Maximum wait for rare traffic, such as the first request to an idle service, or a poller's second request, which
 * reveals its interval. Long enough for two intervals of 15 s.
 */
const DISCOVERY_MS = 32_000;
/** A connection whose failure ratio exceeds this without any fault cannot be tested. */
export const MAX_FAILURE_RATIO = 0.5;

/**
 * Resolves when all services are ready and their traffic is being captured. Jobs that ran to completion are ignored. If
 * exited containers are the only remaining problem, they are started once more and watched for `CRASH_WINDOW_MS`.
 * Throws `project-unwell` if a problem remains, or if no container's traffic can be captured.
 */
export async function waitUntilReady(project: ProjectUnderTest): Promise<void> {
  let problems: string[] = [];
  let restartedMs: number | null = null;
  await project.pollUntil(READY_TIMEOUT_MS, async ({ endMs }) => {
    const { nodes } = await project.snapshot();
    // A `tombstone` records how a container exited, and `measuring` is the state of its tap.
    problems = nodes
      .filter(({ tombstone }) => tombstone?.cause !== 'finished')
      .flatMap(({ node, state, measuring, tombstone }) => {
        if (tombstone !== null && state === 'dead') return `${node} ended with exit code ${tombstone.exitCode}`;
        if (state !== 'ready') return `${node} is ${state}`;
        return measuring === undefined ? `${node} is not observed yet` : [];
      });
    // A service may have exited because its dependency was not up yet. Restart it once, when all others are ready.
    const onlyExitsRemain = problems.length > 0 && (await project.exitedContainers()).length === problems.length;
    if (onlyExitsRemain && restartedMs === null) {
      await project.startExited();
      restartedMs = endMs;
    }
    const mayStillCrash = restartedMs !== null && endMs - restartedMs <= CRASH_WINDOW_MS;
    return !mayStillCrash && (onlyExitsRemain || problems.length === 0);
  });
  if (problems.length > 0) throw new OrreryError('project-unwell', { reason: problems.join(', ') });
  const unobserved = await project.describeUnobserved();
  if (unobserved !== null && !(await project.snapshot()).nodes.some(({ measuring }) => measuring?.state === 'on'))
    throw new OrreryError('project-unwell', { reason: `no container could be observed: ${unobserved}` });
}

/** Returns a period of normal operation that is long enough to show the project's connections and their patterns. */
export async function observeNormalTraffic(project: ProjectUnderTest): Promise<TimeRange> {
  const beganMs = Date.now();
  for (;;) {
    // Each iteration observes a few more seconds of traffic, until the observation is long enough.
    const settled = await waitUntilSettled(project, beganMs);
    const range = { startMs: lastStartupFailureMs(project, beganMs, settled), endMs: settled.endMs };
    if (range.endMs - beganMs >= (await discoveryMs(project, range))) return range;
  }
}

/**
 * Returns how long the observation must last in total. It is longer if some services have had no traffic yet, or if a
 * polling interval is still unknown.
 */
async function discoveryMs(project: ProjectUnderTest, range: TimeRange): Promise<number> {
  const connections = await project.connections();
  const { requests, messages } = project.log.sample(range);
  const storeLinks = connections.filter(({ storeLink }) => storeLink !== undefined);
  const quiet = await project.servicesWithout([...requests, ...messages, ...storeLinks]);
  // If a service has an open connection but no traffic yet, its client may be a job that runs about once a minute. Wait
  // long enough to see such a job.
  if (connections.some(({ to, open }) => open > 0 && quiet.includes(to))) return MAX_INTERVAL_MS;
  const hasUnknownPeriod = project.log.edges(range).some(({ traffic }) => traffic.intervalMs === null);
  return quiet.length > 0 || hasUnknownPeriod ? DISCOVERY_MS : 0;
}

/**
 * Returns the time just after the last request that failed during startup. Traffic counts as normal from then on. The
 * earlier the normal period begins, the more of the rare requests it contains.
 */
function lastStartupFailureMs({ log }: ProjectUnderTest, beganMs: number, settled: TimeRange): number {
  // Ignore database errors: they are responses to single queries, and do not indicate that the database is still
  // starting.
  const failures = startedIn(log.since(beganMs), { startMs: beganMs, endMs: settled.startMs }).filter(
    (request) => hasFailed(request) && (request.outcome !== 'error' || request.status !== undefined),
  );
  return failures.reduce((lastMs, request) => Math.max(lastMs, startedMs(request) + 1), beganMs);
}

/**
 * Watches the last `OBSERVED_MS` of traffic until startup failures are over, and returns that time range. After
 * `SETTLE_TIMEOUT_MS`, returns even if requests still fail, but throws `project-unwell` if a container has exited.
 */
async function waitUntilSettled(project: ProjectUnderTest, beganMs: number): Promise<TimeRange> {
  const settleDeadlineMs = beganMs + SETTLE_TIMEOUT_MS;
  for (;;) {
    // Sleep for a quarter of `OBSERVED_MS`. The condition is never true, so `pollUntil` waits for its timeout.
    const { endMs } = await project.pollUntil(OBSERVED_MS / 4, () => false);
    const range = { startMs: endMs - OBSERVED_MS, endMs };
    // Call this for its side effect: it makes the log ignore connections between members of a replicated store. Their
    // health probes may fail even in normal operation.
    await project.connections();
    const edges = project.log.edges(range);
    // Keep waiting if less than `OBSERVED_MS` has been observed, or if failures are still becoming rarer.
    const isSettling = range.startMs < beganMs || (isImproving(project, range) && endMs < settleDeadlineMs);
    if (isSettling) continue;

    const exits = await describeExits(project);
    const isPastDeadline = Date.now() > settleDeadlineMs;
    if (exits !== '') {
      if (isPastDeadline) throw new OrreryError('project-unwell', { reason: exits });
      await waitUntilReady(project);
      continue;
    }
    const isFailing =
      edges.some((edge) => edge.failureRatio > MAX_FAILURE_RATIO) ||
      failureRatio(project.log.sample(range).requests) > MAX_FAILURE_RATIO;
    if (!isFailing || isPastDeadline) return range;
  }
}

/** Whether the failure ratio fell from the first half of the range to the second. */
function isImproving({ log }: ProjectUnderTest, { startMs, endMs }: TimeRange): boolean {
  const middleMs = (startMs + endMs) / 2;
  const requests = log.since(startMs);
  const ratioIn = (half: TimeRange): number => failureRatio(startedIn(requests, half));
  return ratioIn({ startMs, endMs: middleMs }) > ratioIn({ startMs: middleMs, endMs }) + FAILURE_RATIO_TOLERANCE;
}

async function describeExits(project: ProjectUnderTest): Promise<string> {
  const exited = await project.exitedContainers();
  return exited.map(({ service, exitCode }) => `${service} ended with exit code ${exitCode}`).join(', ');
}
