/**
 * Runs one *check*, which is one fault on one connection from a caller service to a callee service:
 * 1. Inject the fault, hold it until the traffic shows its effect, and heal it.
 * 2. Wait until the caller recovers, or runs out of time.
 * 3. Evaluate the traffic before, during and after the fault. The result is one cell of the report's table.
 */
import { toOrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { FaultSpec } from '#core/faults/fault.ts';
import type { Cell } from '#core/resilience/cell.ts';
import { isOnEdge, type Evidence, type TimeRange } from '#core/resilience/evidence.ts';
import { isCallerFailing } from '#core/resilience/health-checks.ts';
import { hasStayedUnused } from '#core/resilience/message-flows.ts';
import { phrases } from '#core/resilience/phrases.ts';
import { calleeReadyMs, needsRecovery, recoveryTimeMs, recoveryTimeoutMs } from '#core/resilience/recovery.ts';
import type { PlannedRow } from '#core/resilience/report.ts';
import type { TrafficSample } from '#core/resilience/steady-state.ts';
import { hasCalls, isRare, nextRequestWithinMs } from '#core/resilience/traffic-pattern.ts';
import { faultStartMs, inconclusiveCell, markInconclusive, type ResilienceFault } from '#core/resilience/verdict.ts';
import { excessiveLoad } from './machine-load.ts';
import { Interference, type ProjectUnderTest } from './project-under-test.ts';

/** How long a restarted service may refuse connections before the check stops waiting for it. */
const STARTUP_TIMEOUT_MS = 60_000;
/** Docker's restart policy restarts an exited container within this time. */
export const RESTART_GRACE_MS = 5_000;
/** A network fault expires by itself this long after its planned end, so that it cannot outlive a crash of Orrery. */
const EXPIRY_MARGIN_MS = 30_000;
/**
 * Delay from the start of a fault until the Docker health checks run. A health check can take 10 s, so it has finished
 * when a typical hang ends after 33 s (`OVERDUE_AFTER_MS`).
 */
const HEALTH_CHECK_AFTER_MS = 23_000;

/** Injects a fault, and resolves with its id (`fault`) once it is in force. */
export type InjectFault = (spec: FaultSpec) => Promise<{ fault: string }>;

type Check = {
  client: Client;
  project: ProjectUnderTest;
  fault: ResilienceFault;
  connection: PlannedRow;
  /** Traffic of normal operation, with which the traffic under the fault is compared. */
  reference: TrafficSample;
  /** Long polls: commands that wait a long time for their response even without a fault. */
  longPolls: ReadonlySet<string | null>;
  inject: InjectFault;
  /**
   * If true, the check does not wait for the caller to recover. Used for a caller that polls about once a minute; the
   * next check shows whether it recovered.
   */
  defersRecovery: boolean;
};

/** What is known when the fault has ended. */
type FaultPhase = {
  /** When the injection was requested. */
  requestedMs: number;
  /** The period in which the fault was in force and traffic was observed. */
  during: TimeRange;
  healedMs: number;
  healthChecks: Evidence['healthChecks'];
};

/**
 * Runs one check and returns its result. Rejects only if the user stops the run or injects a fault of their own. Other
 * errors make the check inconclusive.
 */
export async function runCheck(check: Check): Promise<Cell> {
  try {
    const phase = check.fault.name === 'restarted' ? await restartCallee(check) : await holdNetworkFault(check);
    const after = await waitForRecovery(check, phase);
    return await evaluate(check, phase, after);
  } catch (error) {
    check.project.signal.throwIfAborted();
    if (error instanceof Interference) throw error;
    const { code, message } = toOrreryError(error, 'Orrery');
    // The code `unknown-fault` means that there was nothing to heal: the fault had expired, or the user had healed it.
    return inconclusiveCell(
      check.fault.name,
      code === 'unknown-fault' ? phrases.faultEndedEarly : phrases.error(message),
    );
  }
}

/** Restarts the callee. This fault needs no healing, because it ends when the callee is up again. */
async function restartCallee(check: Check): Promise<FaultPhase> {
  const requestedMs = Date.now();
  await check.inject(faultSpec(check, 0)).catch((error: unknown) => {
    // Ignore `fault-not-seen`, which only means that the callee is not ready yet. `waitForRecovery` gives it more time.
    if (toOrreryError(error).code !== 'fault-not-seen') throw error;
  });
  const healedMs = Date.now();
  return { requestedMs, during: { startMs: requestedMs, endMs: healedMs }, healedMs, healthChecks: new Map() };
}

/** Injects a delay, a hang or a refusal, keeps it until there is enough evidence or its time is up, and heals it. */
async function holdNetworkFault(check: Check): Promise<FaultPhase> {
  const { client, project, fault, connection } = check;
  // On a rarely used connection, extend the fault so that it lasts until the next request.
  const maxDurationMs = fault.maxDurationMs + nextRequestWithinMs(connection.traffic);
  const requestedMs = Date.now();
  const { fault: faultId } = await check.inject(faultSpec(check, maxDurationMs + EXPIRY_MARGIN_MS));
  const injection = { startMs: requestedMs, endMs: Date.now() };
  // Returns the period in which the fault was active. The fault takes effect at an unknown moment during the injection,
  // so the period starts after the last unaffected call.
  const faultPeriod = (endMs: number): TimeRange => {
    // One-way messages get no response, so they do not show when the fault took effect. If they are frequent, start the
    // period at the end of the injection.
    if (!hasCalls(connection.traffic) && !isRare(connection.traffic)) return { startMs: injection.endMs, endMs };
    const calls = project.log.since(requestedMs).filter((request) => isOnEdge(connection, request));
    return { startMs: faultStartMs(fault, calls, injection), endMs };
  };
  let healthChecks: Promise<FaultPhase['healthChecks']> | undefined;
  try {
    const { endMs } = await project.pollUntil(maxDurationMs, ({ endMs: nowMs }) => {
      const during = faultPeriod(nowMs);
      if (nowMs - during.startMs < fault.minDurationMs) return false;
      const evidence = trafficEvidence(check, during);
      const isHealthCheckDue = nowMs - during.startMs >= HEALTH_CHECK_AFTER_MS && isCallerFailing(evidence);
      if (fault.checksHealth && isHealthCheckDue) healthChecks ??= runHealthChecks(check);
      // Also end the fault if a caller that polls rarely has missed its next poll. It may never call again.
      return fault.hasEnoughEvidence(evidence) || hasStayedUnused(evidence);
    });
    if (fault.checksHealth) healthChecks ??= runHealthChecks(check);
    const results = await (healthChecks ?? new Map<string, boolean>());
    return { requestedMs, during: faultPeriod(endMs), healthChecks: results, healedMs: Date.now() };
  } finally {
    await client.call('faults.heal', { fault: faultId });
  }
}

/** Waits until the caller has recovered, or until further waiting is pointless. Returns the period spent waiting. */
async function waitForRecovery(check: Check, { during, healedMs }: FaultPhase): Promise<TimeRange> {
  const { endMs } = await check.project.pollUntil(Infinity, async ({ endMs: nowMs }) => {
    const evidence = trafficEvidence(check, during, { startMs: healedMs, endMs: nowMs });
    const hasRecovered = recoveryTimeMs(evidence) !== null;
    if (hasRecovered || canSkipRecovery(check, evidence)) return true;
    return (await hasCallerExited(check)) || hasRecoveryTimedOut(check, evidence);
  });
  return { startMs: healedMs, endMs };
}

/**
 * Whether the check can end without waiting for a recovery: none is required, or the connection was never used. This
 * saves minutes for a caller that polls rarely. After a restart, the check always waits.
 */
const canSkipRecovery = ({ fault }: Check, evidence: Evidence): boolean =>
  fault.name !== 'restarted' && (!needsRecovery(evidence) || hasStayedUnused(evidence));

/** Whether the caller has had enough time to recover. That time starts when both the caller and the callee are up. */
async function hasRecoveryTimedOut({ project, connection }: Check, evidence: Evidence): Promise<boolean> {
  const { startMs: healedMs, endMs: nowMs } = evidence.after;
  const { upMs: callerUpMs } = await project.startTimes(connection.from);
  // If either service is still down or starting, `bothUpMs` is approximately the current time.
  const bothUpMs = Math.max(calleeReadyMs(evidence), callerUpMs);
  const hasFailedToStart = bothUpMs - healedMs >= STARTUP_TIMEOUT_MS;
  return hasFailedToStart || nowMs - bothUpMs >= recoveryTimeoutMs(evidence);
}

/** Whether all replicas of the caller are down, and no restart policy will bring them back. */
async function hasCallerExited({ project, connection }: Check): Promise<boolean> {
  const exited = (await project.exitedContainers()).filter(
    ({ service, atMs, willRestart }) =>
      service === connection.from && !willRestart && Date.now() - atMs > RESTART_GRACE_MS,
  );
  return exited.length === project.nodesOf(connection.from).length;
}

/** Returns the check's result, from the observed traffic together with the containers' exits and restarts. */
async function evaluate(check: Check, phase: FaultPhase, after: TimeRange): Promise<Cell> {
  const { project, fault, connection } = check;
  const { requestedMs, during, healthChecks } = phase;
  // After a concurrent check, Orrery may have restarted this caller to repair it. Such a restart would hide the
  // caller's weak spots, so the result is inconclusive.
  if (project.wasRepairedSince(connection.from, requestedMs))
    return inconclusiveCell(fault.name, phrases.callerRestartedByRun);
  // Without its tap, a container that works would look as if it had stopped calling.
  const lostTaps = await project.describeLostTaps();
  if (lostTaps !== null) return inconclusiveCell(fault.name, phrases.notObserved(lostTaps));

  const exits = await project.permanentExits();
  const [caller, callee] = [await project.startTimes(connection.from), await project.startTimes(connection.to)];
  // Docker's restart policy, not Orrery, restarted the caller after it exited.
  const callerRestarted = caller.autoRestartMs >= requestedMs;
  const containerEvidence = { exits, callerRestarted, healthChecks, isMachineOverloaded: excessiveLoad(1) !== null };
  const cell = fault.evaluate({ ...trafficEvidence(check, during, after), ...containerEvidence });
  const restartDidNotHappen = fault.name === 'restarted' && callee.upMs < requestedMs;
  return restartDidNotHappen ? markInconclusive(cell, phrases.calleeNotRestarted) : cell;
}

/**
 * Collects the evidence from the traffic alone, without container state. That is enough to decide when to stop waiting.
 * `after` is the period after the fault, and is empty while the fault is active.
 */
export function trafficEvidence(
  check: Pick<Check, 'project' | 'connection' | 'reference' | 'longPolls' | 'defersRecovery'>,
  during: TimeRange,
  after: TimeRange = { startMs: during.endMs, endMs: during.endMs },
): Evidence {
  const { project, connection, reference, longPolls, defersRecovery } = check;
  const { from, to, port, traffic, origins } = connection;
  const { requests, messages } = project.log.around(reference, during.startMs);
  return {
    edge: { from, to, port },
    traffic,
    origins,
    before: reference.range,
    during,
    after,
    longPolls,
    defersRecovery,
    requests,
    messages,
    exits: [],
    callerRestarted: false,
    healthChecks: new Map(),
  };
}

/** The fault to inject, with each service replaced by its containers. */
function faultSpec({ project, fault, connection }: Check, forMs: number): FaultSpec {
  const spec = fault.spec(connection, forMs, connection.traffic.flows);
  const containersOf = (services: string | readonly string[]): string[] =>
    [services].flat().flatMap((service) => project.nodesOf(service));
  if (spec.kind === 'link') return { ...spec, from: containersOf(spec.from), to: containersOf(spec.to) };
  return spec.kind === 'restart' ? { ...spec, nodes: containersOf(spec.nodes) } : spec;
}

/** Runs all health checks and returns the results by service. A service is healthy if any of its replicas is. */
async function runHealthChecks({ client, project }: Check): Promise<FaultPhase['healthChecks']> {
  const results = await client.call('projects.check-health', undefined, { signal: project.signal }).catch(() => null);
  if (results === null) return null;
  const byService = new Map<string, boolean>();
  for (const { node, isHealthy } of results) {
    const service = project.serviceOf(node);
    byService.set(service, isHealthy || byService.get(service) === true);
  }
  return byService;
}
