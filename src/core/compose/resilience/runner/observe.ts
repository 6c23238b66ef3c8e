/** The start of a run: watches the project without faults, until its connections and their patterns are known. Pure. */
import { OrreryError } from '#protocol/errors.ts';
import { hasFailed } from '../../project/requests.ts';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { edgeFilter, edgeText, type ServiceEdge } from '../edge.ts';
import { maxOf, REPORTED_WITHIN_MS } from '../facts/calls.ts';
import { isRare, MAX_INTERVAL_MS } from '../facts/traffic-pattern.ts';
import { trafficOf } from '../facts/usage.ts';
import type { Call } from '../recording/events.ts';
import type { TimeRange, Timeline } from '../recording/timeline.ts';
import { MAX_FAILURE_RATIO } from '../planning/plan.ts';
import { buildReport } from '../result/build-report.ts';
import { awaitAccepted } from './rate-limit.ts';
import type { Procedure, Run } from './run.ts';

/** Minimum length of the initial observation, which discovers the connections. */
const OBSERVED_MS = 10_000;
/** Maximum wait for startup failures to die down. */
const SETTLE_MS = 60_000;
/** Maximum wait for the first request to a silent service, or for a poller's second one: two intervals of 15 s. */
const DISCOVERY_MS = 32_000;
/** The failure ratio is still falling if it fell by more than this from one half of the period to the next. */
const IMPROVEMENT = 0.1;

const failureRatio = (calls: readonly Call[]): number => calls.filter(hasFailed).length / Math.max(1, calls.length);
const callsIn = (timeline: Timeline, range: TimeRange): Call[] =>
  timeline.edges.flatMap((edge) => timeline.calls(edge, range));

/** Records the period of normal operation. Throws `project-unwell` if containers keep exiting. */
export function* observe(run: Run): Procedure {
  const { timeline } = run;
  let beganMs = run.nowMs;
  run.start({ type: 'send-writes', requests: run.timeline.responses.writers });
  for (; ; yield* run.wait(OBSERVED_MS / 4)) {
    beganMs = yield* awaitAccepted(run, beganMs, OBSERVED_MS);
    const recent = { startMs: run.nowMs - OBSERVED_MS, endMs: run.nowMs };
    const isOverdue = run.nowMs - beganMs > SETTLE_MS;
    const down = [...timeline.services.keys()].filter(
      (service) => timeline.staysDown(service) && timeline.crashesOf(service, beganMs).at(-1)?.exitCode !== 0,
    );
    if (down.length > 0) {
      const failure = isOverdue ? null : yield* run.perform({ type: 'await-ready' });
      const exits = down.map(
        (service) => `${service} ended with exit code ${timeline.crashesOf(service, beganMs).at(-1)?.exitCode}`,
      );
      if (isOverdue || failure !== null) throw new OrreryError('project-unwell', { reason: exits.join(', ') });
      continue;
    }
    if (!isOverdue && isSettling(timeline, recent)) continue;
    // Database errors are responses to single queries, and do not show that anything is still starting.
    const failures = callsIn(timeline, { startMs: beganMs, endMs: recent.startMs }).filter(
      (call) => hasFailed(call) && (call.outcome !== 'error' || call.status !== undefined),
    );
    const startMs = maxOf(
      failures.map((call) => call.startMs + 1),
      beganMs,
    );
    if (run.nowMs - beganMs < discoveryMs(timeline, { startMs, endMs: run.nowMs }, run.assessment.only)) continue;
    // A rare job whose first call has just been reported may not have made its last.
    const earlier = { startMs, endMs: run.nowMs - REPORTED_WITHIN_MS };
    const isNew = (edge: ServiceEdge): boolean =>
      timeline.calls(edge, earlier).length === 0 && timeline.calls(edge, recent).length > 0;
    if (timeline.edges.some(isNew)) yield* run.wait(REPORTED_WITHIN_MS);
    yield* run.perform({ type: 'describe-workload', sinceMs: startMs });
    return run.record({ type: 'observed', startMs });
  }
}

/** Throws if the observation leaves nothing to test. */
export function requireWork({ assessment, nowMs }: Run): void {
  const { plan, only, project } = assessment;
  const { untested = [], rows } = buildReport(assessment, nowMs);
  const names = (edges: readonly ServiceEdge[]): string => [...new Set(edges.map(edgeText))].join(', ');
  const failing = untested.filter(({ reason }) => reason === 'failing');
  if (plan?.rows.length === 0 && failing.length > 0)
    throw new OrreryError('project-unwell', { reason: `requests fail without any fault: ${names(failing)}` });
  const all = [...rows, ...untested];
  if (all.length === 0) throw new OrreryError('no-traffic', { project });
  if (!all.some(edgeFilter(only)))
    throw new OrreryError('bad-usage', { reason: `the connections in use are ${names(all)}` });
}

function isSettling(timeline: Timeline, { startMs, endMs }: TimeRange): boolean {
  const middleMs = (startMs + endMs) / 2;
  const ratioIn = (range: TimeRange): number => failureRatio(callsIn(timeline, range));
  const internal = timeline.edges.filter(({ from, to }) => from !== OUTSIDE && to !== OUTSIDE);
  return (
    ratioIn({ startMs, endMs: middleMs }) > ratioIn({ startMs: middleMs, endMs }) + IMPROVEMENT ||
    ratioIn({ startMs, endMs }) > MAX_FAILURE_RATIO ||
    internal.some((edge) => failureRatio(timeline.calls(edge, { startMs, endMs })) > MAX_FAILURE_RATIO)
  );
}

/** How long the observation must last in total. */
function discoveryMs(timeline: Timeline, range: TimeRange, only: readonly string[]): number {
  const active = timeline.edges.flatMap((edge) => {
    const traffic = trafficOf(timeline, edge, range)?.traffic;
    return traffic === undefined ? [] : { edge, traffic };
  });
  // A retest of connections that are already in use need not wait for the others.
  const isInUse = (name: string): boolean =>
    active.some(({ edge, traffic }) => edgeFilter([name])(edge) && !isRare(traffic));
  if (only.length > 0 && only.every(isInUse)) return 0;
  const connections = [...timeline.connections.values()];
  const known = [...active.map(({ edge }) => edge), ...connections.filter(({ storeLink }) => storeLink !== undefined)];
  const silent = [...timeline.services.values()].filter(
    ({ service, isUp }) => isUp && !known.some(({ from, to }) => from === service || to === service),
  );
  // An open connection of a silent service may carry a job that runs once a minute. A MongoDB driver keeps one open in
  // any case.
  const mayBePolled = ({ service }: { service: string }): boolean =>
    connections.some(
      ({ from, to, isOpen, protocol }) => [from, to].includes(service) && isOpen && protocol !== 'mongodb',
    );
  if (silent.some(mayBePolled)) return MAX_INTERVAL_MS;
  const hasUnknownPeriod = active.some(
    ({ edge, traffic }) => edge.from !== OUTSIDE && edge.to !== OUTSIDE && traffic.intervalMs === null,
  );
  return silent.length > 0 || hasUnknownPeriod ? DISCOVERY_MS : 0;
}
