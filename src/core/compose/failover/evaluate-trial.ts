/**
 * Computes the measurements and the verdict of one failover trial, in which one fault hits the leader while two clients
 * write. The verdict is `safe` only if the fault was in force, a new leader accepted writes, the cluster recovered and
 * still accepted writes, and a final read found every acknowledged write.
 */
import type { ClientWrite } from '#protocol/store-client.ts';
import { formatElapsed } from '../../shared/format.ts';
import { adviceFor, type StoreSetup } from './advice.ts';
import {
  FAILOVER_CLIENTS,
  leaderTerm,
  type FailoverClient,
  type FailoverFault,
  type FailoverReport,
  type FailoverTrial,
  type RecordedWrite,
  type RoleChange,
  type SettingAdvice,
} from './report.ts';

export type ObservedWrite = ClientWrite & { client: FailoverClient };

/**
 * `startMs` is when the fault was requested. The fault was certainly in effect from `inForceMs` until `endMs`.
 * `rejoinedMs` is when every member was healthy again; absent if that never happened.
 */
export type FaultTimes = { startMs: number; inForceMs: number; endMs: number; rejoinedMs?: number };

/** Everything that was observed during one trial (one fault on the leader). All times are in ms since `startedAtMs`. */
export type TrialEvidence = {
  setup: StoreSetup;
  fault: FailoverFault;
  leader: string;
  startedAtMs: number;
  durationMs: number;
  writes: readonly ObservedWrite[];
  roles: readonly RoleChange[];
  times: FaultTimes;
  /** The nodes and clients that the fault killed, paused or cut off. */
  affected: string[];
  /** Why the fault may not have run as planned, for example because it was interrupted; null if it ran as planned. */
  disturbance: string | null;
  /** What was still wrong when the wait for recovery ended; null if every member rejoined. */
  unhealthy: string | null;
  /** The values on the leader at the end, or why they could not be read. */
  finalRead: { values: ReadonlySet<string> } | { error: string };
  /** A configuration error that would make a real crash lose data, although the injected kill does not. */
  crashRisk: SettingAdvice | null;
  /** The configuration error that kept a member from rejoining, if one was found. */
  rejoinError: SettingAdvice | null;
};

type Observations = Pick<TrialEvidence, 'leader' | 'writes' | 'roles' | 'times'>;
type Verdict = Pick<FailoverTrial, 'verdict' | 'reason' | 'advice'>;

export const trialNotRun = (fault: FailoverFault, reason: string): FailoverTrial => ({
  fault,
  leader: null,
  newLeader: null,
  electionMs: null,
  unavailableMs: null,
  dualLeaderMs: null,
  acknowledged: 0,
  lost: null,
  unknown: 0,
  failed: 0,
  verdict: 'inconclusive',
  reason,
  advice: null,
  history: null,
});

/**
 * Returns the role changes in which a member other than the old leader claimed leadership during the fault, in time
 * order.
 */
export const leaderClaims = ({ leader, roles, times }: Observations): RoleChange[] =>
  roles.filter(
    ({ node, role, atMs }) => role === 'leader' && node !== leader && atMs >= times.startMs && atMs <= times.endMs,
  );

const acknowledgedDuringFault = ({ writes, times }: Observations): ObservedWrite[] =>
  writes.filter(
    ({ outcome, startMs, endMs }) => outcome === 'acknowledged' && startMs >= times.inForceMs && endMs <= times.endMs,
  );

/** Whether another member became the leader, and the cluster acknowledged a write without the old leader. */
export const hasFailedOver = (observed: Observations): boolean =>
  leaderClaims(observed).length > 0 &&
  acknowledgedDuringFault(observed).some(({ node }) => node !== null && node !== observed.leader);

/** Whether the cluster acknowledged a write that began after the fault had ended and the old leader had rejoined. */
export const hasWrittenAfterFault = ({ writes, times }: Observations): boolean =>
  writes.some(({ outcome, startMs }) => outcome === 'acknowledged' && startMs >= (times.rejoinedMs ?? times.endMs));

/**
 * Estimates when the fault took effect, which on a busy machine is well after it was requested. The estimate is the
 * earliest time at which the old leader stopped acknowledging a client's writes.
 */
function effectiveStartMs({ leader, writes, times }: Observations): number {
  const lastResponses = FAILOVER_CLIENTS.flatMap((client) => {
    const served = writes.filter(
      (write) => write.client === client && write.node === leader && write.outcome === 'acknowledged',
    );
    return served.findLast(({ endMs }) => endMs <= times.inForceMs)?.endMs ?? [];
  });
  return lastResponses.length === 0 ? times.startMs : Math.max(times.startMs, Math.min(...lastResponses));
}

export function evaluateTrial(evidence: TrialEvidence): FailoverTrial {
  const startMs = effectiveStartMs(evidence);
  const { fault, leader, times, finalRead, startedAtMs, durationMs } = evidence;
  const isLost = ({ outcome, value }: ObservedWrite) =>
    outcome === 'acknowledged' && 'values' in finalRead && !finalRead.values.has(value);
  const writes = evidence.writes
    .map((write): RecordedWrite => (isLost(write) ? { ...write, outcome: 'lost' } : write))
    .sort((a, b) => a.startMs - b.startMs);
  const count = (outcome: RecordedWrite['outcome']) => writes.filter((write) => write.outcome === outcome).length;
  const claims = leaderClaims(evidence);
  const hasOutageEnded = hasFailedOver(evidence) && hasWrittenAfterFault(evidence);
  const faults = [{ fault, nodes: evidence.affected, startMs, endMs: times.endMs }];
  const unavailableMs = hasOutageEnded && 'values' in finalRead ? longestGap(writes, startMs) : null;
  const lost = writes.filter(({ outcome }) => outcome === 'lost');
  return {
    fault,
    leader,
    newLeader: claims.at(-1)?.node ?? null,
    electionMs: claims[0] === undefined ? null : Math.max(0, claims[0].atMs - startMs),
    unavailableMs,
    dualLeaderMs: dualLeaderMs(evidence.roles, durationMs),
    acknowledged: count('acknowledged') + count('lost'),
    lost: 'values' in finalRead ? count('lost') : null,
    unknown: count('unknown'),
    failed: count('failed'),
    ...verdictOf(evidence, lost, unavailableMs),
    history: { startedAtMs, durationMs, writes, faults, roles: [...evidence.roles] },
  };
}

function verdictOf(evidence: TrialEvidence, lost: readonly RecordedWrite[], unavailableMs: number | null): Verdict {
  const { fault, leader, times, finalRead, unhealthy, setup, crashRisk, rejoinError } = evidence;
  const invalidReason = evidence.disturbance ?? missingPrecondition(evidence);
  const failure = invalidReason === null ? failoverFailure(evidence) : null;
  // Lost writes decide the verdict even if the trial was otherwise inconclusive. If the failover failed too, that is
  // the first thing to fix.
  if (lost.length > 0) {
    const reason = describeLoss(evidence, lost);
    if (failure?.verdict === 'no-failover')
      return { ...failure, verdict: 'lost-writes', reason: `${failure.reason} ${reason}` };
    const wasIsolated = fault === 'partition' && lost.some(({ endMs }) => endMs > times.inForceMs);
    const isByOldLeader = lost.some(({ node }) => node === leader || node === null);
    const advice = adviceFor({ kind: 'loss', wasIsolated, isByOldLeader }, setup);
    return { verdict: 'lost-writes', reason, advice };
  }
  if (invalidReason !== null) return inconclusive(invalidReason);
  if (failure !== null) return failure;
  if (unhealthy !== null) {
    // Without a known cause, the member may only need more time to copy its data.
    const verdict = rejoinError === null ? 'inconclusive' : 'misconfigured';
    return { verdict, reason: `The cluster did not recover: ${unhealthy}.`, advice: rejoinError };
  }
  if (!hasWrittenAfterFault(evidence)) {
    const error = evidence.writes.findLast((write) => write.error)?.error;
    return inconclusive(`The cluster acknowledged no write after the fault had ended (${error ?? 'no error'}).`);
  }
  if ('error' in finalRead) return inconclusive(`The final read failed: ${finalRead.error}.`);
  if (fault === 'kill' && crashRisk !== null) {
    const reason = `Nothing was lost, but only because Orrery kept ${leader} stopped until its replicas had left it.`;
    return { verdict: 'misconfigured', reason, advice: crashRisk };
  }
  const errors = errorsOf(sentToSuccessor(evidence));
  const advice = adviceFor({ kind: 'outage', fault, unavailableMs: unavailableMs ?? 0, errors }, setup);
  return { verdict: 'safe', reason: null, advice };
}

const inconclusive = (reason: string): Verdict => ({ verdict: 'inconclusive', reason, advice: null });

const errorsOf = (writes: readonly ObservedWrite[]): string[] => writes.flatMap(({ error }) => error ?? []);

/** The writes that went to another member than the old leader, between the election and the end of the fault. */
function sentToSuccessor(observed: Observations): ObservedWrite[] {
  const { writes, leader, times } = observed;
  const electedMs = leaderClaims(observed)[0]?.atMs ?? Infinity;
  return writes.filter(
    ({ node, startMs, endMs }) => node !== null && node !== leader && startMs >= electedMs && endMs <= times.endMs,
  );
}

/** Explains why no other member took over the writes during the fault. Returns null if one did. */
function failoverFailure(evidence: TrialEvidence): Verdict | null {
  if (hasFailedOver(evidence)) return null;
  const { fault, leader, times, setup } = evidence;
  const term = leaderTerm(setup.system);
  const claim = leaderClaims(evidence).at(-1);
  if (claim === undefined) {
    const unreachable = unreachableMember(evidence);
    if (unreachable !== undefined)
      return inconclusive(`${unreachable} did not respond to Orrery, so its role is unknown.`);
    const reason = `No other member became the ${term} within ${formatElapsed(times.endMs - times.startMs)}.`;
    return { verdict: 'no-failover', reason, advice: adviceFor({ kind: 'no-election', fault }, setup) };
  }
  const errors = errorsOf(sentToSuccessor(evidence));
  const lastOfClient = evidence.writes.findLast(({ client, endMs }) => client === 'client-2' && endMs <= times.endMs);
  const error = errors.at(-1) ?? lastOfClient?.error ?? 'no error';
  const reason = `${claim.node} became the ${term}, but acknowledged no write while ${leader} was away (${error}).`;
  // If no write reached the new leader, the fault may lie with the client.
  if (errors.length === 0) return inconclusive(reason);
  return { verdict: 'no-failover', reason, advice: adviceFor({ kind: 'no-writes', errors }, setup) };
}

/**
 * Finds a member other than the old leader that was unreachable when the fault ended. It may have been promoted without
 * being observed.
 */
function unreachableMember({ roles, leader, times }: Observations): string | undefined {
  const latest = new Map(roles.filter(({ atMs }) => atMs <= times.endMs).map(({ node, role }) => [node, role]));
  return [...latest].find(([node, role]) => node !== leader && role === 'unreachable')?.[0];
}

/**
 * Returns why the trial is inconclusive, or null if it is valid. Before the fault, each client needs an acknowledged
 * write. During the fault, the old leader must not acknowledge writes from a client that should be cut off from it.
 */
function missingPrecondition(evidence: TrialEvidence): string | null {
  const { writes, times, leader, affected } = evidence;
  const earlier = writes.filter(({ outcome, endMs }) => outcome === 'acknowledged' && endMs <= times.startMs);
  const idle = FAILOVER_CLIENTS.find((client) => !earlier.some((write) => write.client === client));
  if (idle !== undefined) return `${idle} had no write acknowledged before the fault.`;
  const leaked = acknowledgedDuringFault(evidence).find(
    ({ client, node }) => node === leader && !affected.includes(client),
  );
  return leaked === undefined
    ? null
    : `The fault was not in force: ${leader} still acknowledged writes of ${leaked.client}.`;
}

/** Explains how the writes were lost. The explanation depends on which member acknowledged them, and when. */
function describeLoss(evidence: TrialEvidence, lost: readonly RecordedWrite[]): string {
  const { fault, leader, times } = evidence;
  if (leaderClaims(evidence).length === 0) {
    const late = evidence.roles.find(
      ({ node, role, atMs }) => role === 'leader' && node !== leader && atMs > times.endMs,
    );
    return late === undefined
      ? `Acknowledged writes were missing when ${leader} came back.`
      : `${late.node} took over ${formatElapsed(late.atMs - times.endMs)} after the fault had ended, and acknowledged writes were lost.`;
  }
  const others = [...new Set(lost.flatMap(({ node }) => (node === null || node === leader ? [] : node)))];
  if (others.length > 0)
    return `Writes that ${others.join(' and ')} acknowledged are missing after ${leader} came back.`;
  if (fault === 'kill' || lost.every(({ endMs }) => endMs <= times.inForceMs))
    return `${leader} acknowledged writes that had not reached the member that replaced it.`;
  return fault === 'partition'
    ? `${leader} kept accepting writes while isolated, and the cluster discarded them.`
    : `${leader} accepted writes when it resumed, and the cluster discarded them.`;
}

/** The longest gap between two acknowledged writes that were not lost. Only gaps that end after `fromMs` count. */
function longestGap(writes: readonly RecordedWrite[], fromMs: number): number | null {
  const ends = writes.flatMap(({ outcome, endMs }) => (outcome === 'acknowledged' ? endMs : [])).sort((a, b) => a - b);
  const gaps = ends.flatMap((endMs, index) => (endMs > fromMs ? endMs - (ends[index - 1] ?? fromMs) : []));
  return gaps.length === 0 ? null : gaps.reduce((longest, gap) => Math.max(longest, gap));
}

/** The total time during which more than one member claimed to be the leader. */
function dualLeaderMs(roles: readonly RoleChange[], endMs: number): number {
  const leaders = new Set<string>();
  let totalMs = 0;
  for (const [index, { node, role, atMs }] of roles.entries()) {
    if (role === 'leader') leaders.add(node);
    else leaders.delete(node);
    if (leaders.size > 1) totalMs += (roles[index + 1]?.atMs ?? endMs) - atMs;
  }
  return totalMs;
}

/**
 * The overall outcome, which decides the exit code. One failed trial fails the run, even if another trial was
 * inconclusive.
 */
export function outcomeOf({
  trials,
  findings,
  warnings,
}: Pick<FailoverReport, 'trials' | 'findings' | 'warnings'>): FailoverReport['outcome'] {
  if (findings.length > 0 || trials.some(({ verdict }) => verdict !== 'safe' && verdict !== 'inconclusive'))
    return 'failed';
  return trials.length > 0 && warnings.length === 0 && trials.every(({ verdict }) => verdict === 'safe')
    ? 'done'
    : 'inconclusive';
}
