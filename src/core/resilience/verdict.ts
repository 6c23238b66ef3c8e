/**
 * Turns the observations of a check into its result (a cell of the report), and guards against false passes. A check
 * passes only with evidence that the fault was in force, that requests were affected by it, and that the caller
 * recovered. Otherwise it is inconclusive. A weak spot is reported even without that evidence. Pure.
 */
import { hasFailed, type ObservedRequest } from '../compose/requests.ts';
import { abandonedBlockingRead } from './blocking-reads.ts';
import { isInconclusive, toCell, type Cell, type FaultName } from './cell.ts';
import type { Assessment, FaultDefinition, Measurements } from './check.ts';
import { endedMs, inFlightIn, isInFlightAt, isOnEdge, startedIn, type Evidence, type TimeRange } from './evidence.ts';
import { isCallerFailing } from './health-checks.ts';
import { missingMessageEvidence } from './message-flows.ts';
import { message, type ResilienceMessage } from './messages.ts';
import { evaluateOperations, isEvaluated, namesOf, type OperationResult } from './operations.ts';
import { phrases } from './phrases.ts';
import {
  findRecoveryWeaknesses,
  needsRecovery,
  recoveredWithOtherStatus,
  recoveryTimeMs,
  whyRecoveryIsUnknown,
} from './recovery.ts';
import { healthyStatuses, withStatusChecked } from './status.ts';
import { measureCallerTiming } from './timeouts.ts';
import { hasCalls } from './traffic-pattern.ts';

export type ResilienceFault = FaultDefinition & { evaluate(evidence: Evidence): Cell };

export const withEvaluation = (fault: FaultDefinition): ResilienceFault => ({
  ...fault,
  evaluate: (evidence) =>
    evaluate(fault, { ...withStatusesChecked(evidence), calleeRestarted: fault.name === 'restarted' }),
});

export const inconclusiveCell = (fault: FaultName, inconclusiveReason: ResilienceMessage): Cell =>
  toCell(
    fault,
    { impact: 'fine', observations: [], findings: [], inconclusiveReason },
    { operations: [], timing: null, recoveryMs: null },
  );

/**
 * Makes a cell inconclusive for the given reason. The cell is unchanged if it has a weak spot or is already
 * inconclusive.
 */
export const markInconclusive = (cell: Cell, reason: ResilienceMessage): Cell =>
  cell.state === 'weak' || isInconclusive(cell) ? cell : { ...cell, state: 'unclear', said: [reason] };

/**
 * Evaluates a check in two steps. First it collects weak spots: those specific to the fault, a failed recovery and
 * misleading statuses. If there are none, it looks for missing evidence, which makes the check inconclusive.
 */
function evaluate(fault: FaultDefinition, evidence: Evidence): Cell {
  const measurements: Measurements = {
    operations: evaluateOperations(evidence),
    timing: measureCallerTiming(evidence),
    recoveryMs: recoveryTimeMs(evidence),
  };
  const operations = relevantOperations(fault.name, measurements, evidence);
  const assessment = withCallerRestart(fault.name, fault.assess(evidence, measurements), evidence);
  // If the caller made no call during the fault, the connection was already idle. Silence after the fault is then not a
  // failure to recover.
  const wasSilent = hasCalls(evidence.traffic) && missingFaultEvidence(fault, evidence) === phrases.connectionUnused;
  const recoveryFindings = findRecoveryWeaknesses(evidence).filter(
    ({ description }) => !(wasSilent && description.text === 'resilience.weak.no-recovery.silent'),
  );
  assessment.findings.push(...recoveryFindings, ...findMisleadingStatus(operations, evidence));
  if (assessment.findings.length > 0 || assessment.inconclusiveReason !== undefined)
    return toCell(fault.name, assessment, measurements);

  // No weak spot was found. Require evidence of the fault, the workload and the recovery before passing.
  const needsWorkload = assessment.impact === 'fine' && fault.name !== 'restarted' && hasCalls(evidence.traffic);
  // The workload is missing if no operation uses the connection, or if none had enough requests to be evaluated.
  const hasNoWorkload =
    measurements.operations.length === 0 || (operations.length > 0 && !operations.some(isEvaluated));
  const inconclusiveReason =
    missingFaultEvidence(fault, evidence) ??
    (needsWorkload && hasNoWorkload ? phrases.tooFewRequests : null) ??
    (measurements.recoveryMs === null && needsRecovery(evidence) ? whyRecoveryIsUnknown(evidence) : null) ??
    findBlindSpot(fault.name, assessment, operations, evidence);
  if (inconclusiveReason !== null) return toCell(fault.name, { ...assessment, inconclusiveReason }, measurements);

  const unevaluated = operations.filter((operation) => !isEvaluated(operation));
  if (unevaluated.length > 0)
    assessment.observations.push(message('resilience.said.not-judged', { names: namesOf(unevaluated) }));
  return toCell(fault.name, assessment, measurements);
}

/** Returns why a failure could have gone unnoticed, although the traffic showed none; null if it could not. */
function findBlindSpot(
  fault: FaultName,
  { impact }: Assessment,
  operations: readonly OperationResult[],
  evidence: Evidence,
): ResilienceMessage | null {
  // Under TLS, a quick error response looks like a success.
  const isEncrypted = operations.some(({ from, name }) => from !== evidence.edge.from && name === 'tls');
  if (isEncrypted && impact !== 'broken' && (fault === 'hung' || fault === 'refused')) return phrases.errorsNotVisible;
  if (evidence.healthChecks === null && isCallerFailing(evidence)) return phrases.healthChecksNotRun;
  return recoveredWithOtherStatus(evidence) ? phrases.projectDidNotSettle : null;
}

/**
 * Adjusts the assessment if the caller exited and its restart policy brought it back. This is not a weak spot, but the
 * impact is `broken`. Under the `restarted` fault the impact is `fine` instead, because the caller reconnected by
 * restarting.
 */
function withCallerRestart(fault: FaultName, assessment: Assessment, { callerRestarted }: Evidence): Assessment {
  if (!callerRestarted) return assessment;
  const observations = [phrases.callerExitedAndRestarted, ...assessment.observations];
  return { ...assessment, observations, impact: fault === 'restarted' ? 'fine' : 'broken' };
}

/** Finds operations that fail with an HTTP status below 500. Alerts on server errors (5xx) would miss such failures. */
function findMisleadingStatus(operations: readonly OperationResult[], { edge }: Evidence): Assessment['findings'] {
  // 408 and 429 are not misleading, because they tell the client to retry later.
  const misleading = operations.filter(({ status }) => status !== undefined && ![408, 429].includes(status.during));
  if (misleading.length === 0) return [];
  const description = message('resilience.weak.misleading-status', { ...edge, names: namesOf(misleading) });
  return [{ kind: 'misleading-status', description }];
}

/**
 * Marks a response as an error if its HTTP status differs from the status before the fault. Responses on the faulty
 * connection are left alone, because they come from the callee and say nothing about how the caller copes.
 */
function withStatusesChecked(evidence: Evidence): Evidence {
  const { edge, before, requests } = evidence;
  const healthy = healthyStatuses(startedIn(requests, before));
  return {
    ...evidence,
    requests: requests.map((one) => (isOnEdge(edge, one) ? one : withStatusChecked(one, healthy))),
  };
}

/**
 * Whether the call bypassed the fault: it got a response before `faultEndMs`, although the fault should have prevented
 * that.
 */
const bypassed = (fault: FaultDefinition, call: ObservedRequest, faultEndMs: number): boolean =>
  (call.outcome === 'error' || !hasFailed(call)) &&
  !isInFlightAt(call, faultEndMs) &&
  fault.successBypassedFault?.(call) === true;

/**
 * Estimates when a fault took effect, as the end of the last call that still bypassed it. Only calls within `injection`
 * are considered. That is the period from requesting the fault until it is confirmed, which can take seconds.
 */
export function faultStartMs(fault: FaultDefinition, calls: readonly ObservedRequest[], injection: TimeRange): number {
  return startedIn(calls, injection)
    .filter((call) => bypassed(fault, call, injection.endMs))
    .reduce((lastMs, call) => Math.max(lastMs, endedMs(call) ?? 0), injection.startMs);
}

/**
 * Looks for evidence in the traffic that the fault had an effect. Returns null if there is some. Otherwise returns the
 * reason why the check is inconclusive.
 */
function missingFaultEvidence(fault: FaultDefinition, evidence: Evidence): ResilienceMessage | null {
  // The `restarted` fault needs no evidence from traffic, because the container's start time confirms it.
  if (fault.successBypassedFault === undefined) return null;
  if (!hasCalls(evidence.traffic)) return missingMessageEvidence(evidence);
  const { edge, during, requests, callerRestarted } = evidence;
  const calls = requests.filter((request) => isOnEdge(edge, request));
  const affected = inFlightIn(calls, during).filter((call) => !bypassed(fault, call, during.endMs));
  const unaffected = startedIn(calls, during).filter((call) => bypassed(fault, call, during.endMs));
  if (unaffected.length > affected.length) return phrases.faultNotInForce;
  // Any of these shows that the fault had an effect: an affected call, a restart of the caller, or a blocking read that
  // timed out.
  return affected.length > 0 || callerRestarted || abandonedBlockingRead(evidence) ? null : phrases.connectionUnused;
}

/**
 * Returns the operations on which a verdict depends. For the `restarted` fault there are none, because only the
 * recovery counts. For the `hung` fault, operations that start in the caller are left out, because `faults/hung.ts`
 * checks whether those calls time out.
 */
const relevantOperations = (fault: FaultName, { operations }: Measurements, { edge }: Evidence): OperationResult[] =>
  fault === 'restarted' ? [] : operations.filter(({ from }) => fault !== 'hung' || from !== edge.from);
