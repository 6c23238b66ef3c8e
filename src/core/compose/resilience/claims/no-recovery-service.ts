/**
 * The part of `no-recovery` that is about a whole service: after any fault it runs, serves its requests, and does all of
 * its background work.
 */
import { hasFailed } from '../../project/requests.ts';
import { isOnEdge, isService } from '../edge.ts';
import { elapsedMs, hasResponse, isFailedConnect, isInFlightAt } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { requestsOf } from '../facts/operations.ts';
import {
  isLoading,
  isSilentSinceStart,
  isSupplied,
  STALL_MS,
  stallOf,
  type Routine,
  type Stall,
} from '../facts/stalls.ts';
import { isStarting } from '../facts/symptoms.ts';
import { keyOfCall } from '../facts/usage.ts';
import { message, timed, type ResilienceMessage } from '../message.ts';
import type { Call } from '../recording/events.ts';
import type { TimeRange } from '../recording/timeline.ts';
import { awaitsRecovery, holds, inconclusive, notApplicable, violated, type Result, type Violated } from './claim.ts';
import { faultWitnesses } from './exposure.ts';

/** Covers a lock or a consumer's session that expires after a minute. */
const RESUME_MS = 65_000;
/** The wait where a backlog or an overloaded machine may be the cause. */
const PATIENT_MS = 120_000;
/** Failures within this time show the present state. */
export const LASTING_MS = 10_000;
export const MIN_REQUESTS = 3;
/** A request that fails sooner has not run into a timeout. */
const PROMPT_MS = 500;

const lengthOf = ({ startMs, endMs }: TimeRange): number => endMs - startMs;

/** After `stop`, `start` and `kill`. */
export function serviceWorksAgain(facts: CheckFacts): Result {
  const { after, recovery, timeline, edge, fault, trial, isOpen, nowMs } = facts;
  const service = edge.from;
  if (after === null || recovery === null) return awaitsRecovery();
  if (fault === 'start' && (trial.isFollowUp || recovery.missing.length > 0 || timeline.staysDown(service)))
    return notApplicable('`fails-at-start` decides');
  if (timeline.staysDown(service)) return stayedDown(facts, service);
  if (recovery.isSteady)
    return holds(faultWitnesses(facts), () => (fault === 'start' ? [] : message('resilience.said.works-again')));
  if (facts.usages.some(({ services }) => [...services].some((one) => timeline.staysDown(one))))
    return notApplicable('another service has exited, which its repair reports');
  // A recording of an earlier release would otherwise lose its verdicts on `stop` and `start`, and fail its own baseline.
  if (lengthOf(after) < RESUME_MS)
    return isOpen ? awaitsRecovery() : notApplicable('an earlier release ended the check at the restart');
  if (isStarting(timeline, service, nowMs) && timeline.crashesOf(service, after.startMs).length === 0)
    return awaitsRecovery();
  const damage = failingRequests(facts, service, after) ?? workResumes(facts, after);
  if (damage !== null) return damage;
  const lately = { startMs: nowMs - LASTING_MS, endMs: nowMs };
  const requests = recovery.abnormal.flatMap((origin) => requestsOf(timeline, origin, lately));
  const isServed = requests.length === 0 || requests.some(hasResponse);
  if (isServed && facts.normal.excessFailures(requests).length === 0)
    return notApplicable('its traffic has changed, as with another cache, and nothing fails');
  return facts.isStarved && isOpen && lengthOf(after) < PATIENT_MS
    ? awaitsRecovery()
    : inconclusive(message('resilience.said.unsettled'), { isContrary: true });
}

/** The caller's stall, if it concerns the subject of the check. */
function stallIn(facts: CheckFacts, after: TimeRange): Stall | null {
  const { edge, trial } = facts;
  const stall = stallOf(facts, edge.from, trial.atMs, after);
  return stall?.stopped.some(({ usage }) => isService(edge) || isOnEdge(edge, usage)) ? stall : null;
}

/** Whether a connection may be silent only because its caller is busy with the batch that it has fetched. */
export const awaitsBatch = (facts: CheckFacts, after: TimeRange): boolean =>
  facts.isOpen && lengthOf(after) < PATIENT_MS && stallIn(facts, after)?.mayBeBusy === true;

/** Null if none of the caller's background work has stopped. */
export function workResumes(facts: CheckFacts, after: TimeRange): Result | null {
  const { edge, nowMs, known } = facts;
  const [stall, waitedMs] = [stallIn(facts, after), lengthOf(after)];
  if (stall === null) return null;
  if (!isSupplied(facts, edge.from, nowMs)) return inconclusive(message('resilience.said.producers-idle'));
  // A caller that has already failed to recover is not waited for as long again.
  const clearMs = known.has('no-recovery') ? STALL_MS : RESUME_MS;
  if (waitedMs < (stall.isClear ? clearMs : PATIENT_MS) || isLoading(facts, edge.from, nowMs)) return awaitsRecovery();
  if (facts.isStarved && isSilentSinceStart(facts, edge.from, nowMs))
    return inconclusive(timed('resilience.said.slow-start', waitedMs), { isContrary: true });
  if (!stall.mayBeBusy) return stalled(facts, stall, after);
  return inconclusive(timed('resilience.said.backlog', waitedMs, { stopped: listOf(stall.stopped) }), {
    isContrary: true,
  });
}

/** What is wrong with a service that Orrery restarts after this check; null if slowness could explain the restart. */
export function reasonForRepair(facts: CheckFacts, service: string): Violated | null {
  const { after, timeline, trial, nowMs, edge } = facts;
  // Other claims judge the exits of the caller.
  if (timeline.staysDown(service)) return service === edge.from ? null : stayedDown(facts, service);
  if (after === null || lengthOf(after) < STALL_MS) return null;
  const stall = stallOf(facts, service, trial.atMs, after);
  const isStalled = stall?.isClear && isSupplied(facts, service, nowMs) && !isSilentSinceStart(facts, service, nowMs);
  return failingRequests(facts, service, after) ?? (isStalled ? stalled(facts, stall, after) : null);
}

/** A new process that does not work has inherited the cause. */
const remedyFor = (
  { timeline, trial }: CheckFacts,
  service: string,
  kind: 'stalled' | 'failing' | 'down',
): ResilienceMessage =>
  message(
    `resilience.remedy.no-recovery.${timeline.startedMs(service) > trial.atMs && trial.fault !== 'start' ? 'leftover' : kind}`,
  );

/** One routine for each connection. A command with its table or path says more than a bare `COMMIT`. */
const listOf = (routines: readonly Routine[]): string =>
  [...Map.groupBy(routines, ({ usage }) => usage.to)]
    .map(([to, group]) => `${(group.find(({ name }) => name.includes(' ')) ?? group[0])?.name} (${to})`)
    .join(', ');

function stalled(facts: CheckFacts, { stopped, going }: Stall, after: TimeRange): Violated {
  const { from } = stopped[0].usage;
  const values = { from, stopped: listOf(stopped), going: listOf(going.slice(0, 1)) };
  const description = timed(
    `resilience.weak.no-recovery.stalled${going.length > 0 ? '.partly' : ''}`,
    lengthOf(after),
    values,
  );
  return violated(description, 'caller', facts.timeline.outbound(from, after).slice(-2), {
    label: message('resilience.kind.no-recovery.stalled'),
    remedy: remedyFor(facts, from, 'stalled'),
  });
}

function stayedDown(facts: CheckFacts, from: string): Violated {
  const code = facts.timeline.crashesOf(from, facts.trial.atMs).at(-1)?.exitCode ?? '?';
  return violated(message('resilience.weak.no-recovery.down', { from, code }), 'caller', [], {
    remedy: remedyFor(facts, from, 'down'),
  });
}

/** A redirect or a 4xx does not count, because a token or the stock may have run out. Nor does what an overload explains. */
function failingRequests(facts: CheckFacts, from: string, after: TimeRange): Violated | null {
  const { timeline, normal, nowMs, isStarved } = facts;
  const all = timeline.inbound(from, after).filter(({ isAstray }) => !isAstray);
  const ended = all.filter(({ endMs }) => (endMs ?? -Infinity) >= nowMs - LASTING_MS);
  const served = new Set(ended.filter((request) => !normal.fails(request)).map(keyOfCall));
  const hanging = all.filter(
    (one) =>
      isInFlightAt(one, nowMs) &&
      elapsedMs(one, nowMs) >= STALL_MS &&
      (normal.kind(keyOfCall(one))?.requests.length ?? 0) > 0 &&
      !served.has(keyOfCall(one)),
  );
  const isCertain = (request: Call): boolean =>
    isFailedConnect(request)
      ? timeline.crashesOf(from, after.startMs).length > 1
      : elapsedMs(request, nowMs) < PROMPT_MS && !served.has(keyOfCall(request));
  const isServerError = (request: Call): boolean => hasFailed(request) || (request.status ?? 0) < 300;
  const failed = [...normal.excessFailures(ended).filter(isServerError), ...hanging].filter(
    (one) => !isStarved || isCertain(one),
  );
  if (failed.length < MIN_REQUESTS) return null;
  return violated(timed('resilience.weak.no-recovery.failing', lengthOf(after), { from }), 'caller', failed.slice(-2), {
    remedy: remedyFor(facts, from, 'failing'),
  });
}
