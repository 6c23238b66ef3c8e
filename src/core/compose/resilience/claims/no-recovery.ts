/** Claim: after the fault, the connection works again, and so do the requests that use it. */
import { hasFailed } from '../../project/requests.ts';
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { edgeOf, isService } from '../edge.ts';
import { hasResponse, isBroker, isFailedConnect, isHousekeeping, isInFlightAt, maxOf, nameOf } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { commonStatus } from '../facts/normal.ts';
import { namesOf, requestsOf } from '../facts/operations.ts';
import { TRANSITION_MS, type Recovery } from '../facts/recovery.ts';
import { hasCalls, isIdle, isRare, nextRequestWithinMs } from '../facts/traffic-pattern.ts';
import { keyOfCall, operationKey } from '../facts/usage.ts';
import { message, timed, type ResilienceMessage } from '../message.ts';
import { CONNECTION_FAULTS, SERVICE_FAULTS, type Call } from '../recording/events.ts';
import type { TimeRange } from '../recording/timeline.ts';
import {
  awaitsRecovery,
  holds,
  inconclusive,
  NETWORK_FAULTS,
  notApplicable,
  violated,
  type Claim,
  type Result,
} from './claim.ts';
import { affectedCalls, faultWitnesses } from './exposure.ts';
import { awaitsBatch, LASTING_MS, MIN_REQUESTS, serviceWorksAgain, workResumes } from './no-recovery-service.ts';
import { noRecoveryTexts } from './no-recovery-texts.ts';

/** Covers a backoff or an open circuit breaker of 30 s. */
export const RECOVERY_MS = 35_000;
/** Covers the 30 s for which the JVM and gRPC cache names, and a last connection attempt to the old address. */
export const STALE_ADDRESS_MS = 45_000;
/** Linux fails a connect to an address that has just gone once its ARP entry has expired, which can take over a minute. */
const UNREACHABLE_MS = 80_000;
/** A caller that has already failed to recover is not waited for as long again. */
const KNOWN_MS = 8_000;
/** How long a restarted service may refuse connections. */
const STARTUP_MS = 60_000;
/** An idle connection has no traffic to wait for. Its caller is watched for this long. */
const IDLE_WATCH_MS = 4_000;
/** A backoff that doubles, with jitter, grows by at most this factor from one attempt to the next. */
const BACKOFF_GROWTH = 3;

function worksAgain(facts: CheckFacts): Result {
  const { after, recovery, usage, timeline, edge } = facts;
  if (after === null || recovery === null) return awaitsRecovery();
  if (isService(edge)) {
    const isLoggedOut = after.endMs - after.startMs >= RECOVERY_MS && lostLoginsOf(facts, latelyIn(after)) !== null;
    return isLoggedOut ? notApplicable('the requests need a new login') : serviceWorksAgain(facts);
  }
  if (!facts.normal.isRegular(usage.traffic) && facts.fault !== 'restarted' && sawNoFailure(facts))
    return holds(faultWitnesses(facts));
  const isWatched = !isIdle(usage.traffic) || after.endMs - after.startMs >= IDLE_WATCH_MS;
  if (recovery.isSteady && isWatched)
    return holds(recovery.witnesses.length > 0 ? recovery.witnesses : faultWitnesses(facts), () =>
      describeRecovery(facts, recovery),
    );
  const exited = [...usage.services].find((service) => service !== edge.from && timeline.staysDown(service));
  if (exited !== undefined)
    return inconclusive(message('resilience.said.exited', { names: exited }), { isContrary: true });
  if (!hasHadItsTime(facts)) return awaitsRecovery();
  if (isCalleeStarting(facts, after)) return inconclusive(message('resilience.said.starting'));
  return recovery.missing.length > 0
    ? brokenConnection(facts, recovery, after)
    : lastingFailures(facts, recovery, after);
}

const latelyIn = ({ startMs, endMs }: TimeRange): TimeRange => ({
  startMs: Math.max(startMs, endMs - LASTING_MS),
  endMs,
});

/** A poller whose calls all succeeded has nothing to recover from, which saves waiting for its next poll. */
const sawNoFailure = ({ calls, during, exits }: CheckFacts): boolean =>
  exits.length === 0 && calls.every((call) => hasResponse(call) && !call.isCut && !isInFlightAt(call, during.endMs));

function describeRecovery(
  { usage: { traffic }, fault }: CheckFacts,
  { recoveredMs, replica }: Recovery,
): ResilienceMessage[] {
  if (fault === 'slow' || (fault === 'hung' && hasCalls(traffic))) return [];
  if (isIdle(traffic)) return [message('resilience.said.idle')];
  // With rare traffic, the time would mostly be the wait for the next request.
  if (isRare(traffic)) return [message('resilience.said.recovers')];
  if (replica !== null) return [timed('resilience.said.failed-over', recoveredMs ?? 0, { replica })];
  return [timed(hasCalls(traffic) ? 'resilience.said.back' : 'resilience.said.messages-resume', recoveredMs ?? 0)];
}

/** Whether the caller has had enough time to recover, counted from when both it and the callee were up. */
export function hasHadItsTime(facts: CheckFacts): boolean {
  const { after, timeline, edge, known, usage } = facts;
  if (after === null || after.endMs < nextAttemptByMs(reconnectAttempts(facts))) return false;
  if (after.endMs - (pendingConnect(facts)?.startMs ?? -Infinity) < UNREACHABLE_MS) return false;
  const starting = { ...after, endMs: firstServed(facts, after)?.startMs ?? after.endMs };
  const calleeUpMs = timeline.calls(edge, starting).findLast(wasRejected)?.startMs ?? after.startMs;
  const bothUpMs = Math.max(calleeUpMs, timeline.startedMs(edge.from));
  const isKnown =
    (known.has('no-recovery') || known.has('pool-leak')) && !(facts.isOpen && isReconnecting(facts, after));
  const allowedMs = lastStaleCall(facts) ? STALE_ADDRESS_MS : isKnown ? KNOWN_MS : RECOVERY_MS;
  // A poller's first call may still fail on a dead connection from its pool, so it gets two intervals.
  const intervalMs = isIdle(usage.traffic)
    ? 0
    : Math.max(nextRequestWithinMs(usage.traffic), usage.subscriptionMs ?? 0);
  return bothUpMs - after.startMs >= STARTUP_MS || after.endMs - bothUpMs >= allowedMs + 2 * intervalMs;
}

/** Whether the caller kept trying during the outage, or has had a response since. Its earlier defect may be another. */
function isReconnecting({ timeline, edge, during }: CheckFacts, after: TimeRange): boolean {
  const attempts = timeline.calls(edge, during).filter(isFailedConnect);
  const triedMs = (attempts.at(-1)?.startMs ?? 0) - (attempts[0]?.startMs ?? 0);
  return triedMs > TRANSITION_MS || timeline.calls(edge, after).some(hasResponse);
}

/** The attempt that went to the callee just as a restart took its address away, if it held the caller up for long. */
function pendingConnect(facts: CheckFacts): Call | undefined {
  const { fault, timeline, edge, during, normal, usage } = facts;
  const last = fault === 'restarted' ? timeline.calls(edge, during).at(-1) : undefined;
  if (last?.outcome !== 'unanswered' || lastStaleCall(facts)) return undefined;
  const soon = { startMs: during.endMs, endMs: last.startMs + RECOVERY_MS };
  const calls = timeline.calls(edge, soon);
  // A rare job opens a connection of its own, while the frequent ones still wait for theirs.
  const isOfRareJob = (call: Call): boolean =>
    !isRare(usage.traffic) &&
    hasResponse(call) &&
    !isHousekeeping(call) &&
    isRare(normal.kind(keyOfCall(call)) ?? { intervalMs: null });
  const hasMovedOn = calls.length > 0 ? !calls.every(isOfRareJob) : (timeline.openedMs(edge) ?? Infinity) < soon.endMs;
  return hasMovedOn ? undefined : last;
}

const reconnectAttempts = ({ fault, timeline, edge, during }: CheckFacts): Call[] =>
  fault === 'refused' ? timeline.calls(edge, during).filter(isFailedConnect) : [];

/** When a caller whose backoff has grown during the outage must have tried again. */
function nextAttemptByMs(attempts: readonly Call[]): number {
  const gapsMs = attempts.map(({ startMs }, index) => startMs - (attempts[index - 1]?.startMs ?? startMs));
  return (attempts.at(-1)?.startMs ?? -Infinity) + BACKOFF_GROWTH * maxOf(gapsMs);
}

/** Whether the callee itself refused the call or responded with 5xx, as a service does while it starts. */
const wasRejected = ({ outcome, status = 0, isAstray }: Call): boolean =>
  !isAstray && (outcome === 'refused' || status >= 500);

const firstServed = ({ timeline, edge }: CheckFacts, after: TimeRange): Call | undefined =>
  timeline.inbound(edge.to, after).find(({ port, outcome }) => port === edge.port && outcome === 'answered');

function isCalleeStarting(facts: CheckFacts, after: TimeRange): boolean {
  const last = facts.timeline.calls(facts.edge, after).findLast(({ endMs }) => endMs !== null);
  return last !== undefined && wasRejected(last) && firstServed(facts, after) === undefined;
}

/** The caller's last call to the address that the callee had before its restart. */
function lastStaleCall({ fault, timeline, edge, during, nowMs, normal }: CheckFacts): Call | undefined {
  if (fault !== 'restarted') return undefined;
  // Include the fault itself: once the kernel knows an address to be unreachable, it sends nothing there for a while.
  const calls = timeline.seen(edge, { startMs: during.startMs, endMs: nowMs }, 'caller');
  const astray = calls.findLast((call) => call.isAstray && (call.startMs >= during.endMs || call === calls.at(-1)));
  // No container has the old address, so a call to it may be recorded as leaving the project. So is a call to the new
  // address, until Orrery has learned it.
  const outside = { ...edge, to: OUTSIDE };
  if (astray !== undefined || normal.usage(outside) !== undefined) return astray;
  return timeline.calls(outside, { startMs: timeline.addressedMs(edge.to), endMs: nowMs }).findLast(hasFailed);
}

/** Whether the caller has reached the callee since `sinceMs`: it got a response, or opened a connection that is still open. */
const hasReached = ({ timeline, edge, nowMs }: CheckFacts, sinceMs: number): boolean =>
  (timeline.openedMs(edge) ?? -Infinity) > sinceMs ||
  timeline.calls(edge, { startMs: sinceMs, endMs: nowMs }).some(hasResponse);

/** Whether the call was sent on a connection that is still open, and has waited for longer than a connect would. */
const hangsOn = (call: Call, { endMs }: TimeRange): boolean =>
  call.command !== null && isInFlightAt(call, endMs) && endMs - call.startMs >= LASTING_MS;

type Symptom =
  | ''
  | '.address'
  | '.dead-socket'
  | '.silent'
  | '.connected'
  | '.subscription'
  | '.resubscribe'
  | '.publisher';

/** The violation of a caller that kept trying for a part of the outage, and never again; null for any other. */
function gaveUp(facts: CheckFacts): Result | null {
  const { edge, during } = facts;
  const attempts = reconnectAttempts(facts);
  const triedMs = (attempts.at(-1)?.startMs ?? 0) - during.startMs;
  if (attempts.length < MIN_REQUESTS || nextAttemptByMs(attempts) >= during.endMs || hasReached(facts, during.endMs))
    return null;
  return violated(timed('resilience.weak.no-recovery.gives-up', triedMs, edgeOf(edge)), 'caller', attempts.slice(-2), {
    label: timed('resilience.kind.no-recovery.gives-up', triedMs),
    topic: 'no-recovery',
    remedy: message('resilience.remedy.no-recovery.gives-up'),
    dependsOn: ['outageMs'],
  });
}

function unrecovered(facts: CheckFacts, after: TimeRange, symptom: Symptom, examples: Call[]): Result {
  const { edge, fault } = facts;
  const waitedMs = after.endMs - after.startMs;
  const description = timed(`resilience.weak.no-recovery${symptom}`, waitedMs, edgeOf(edge));
  if (symptom === '.address')
    return violated(description, 'connection', examples, {
      label: timed('resilience.kind.no-recovery.address', waitedMs),
      topic: 'address',
    });
  if (symptom === '.dead-socket')
    return violated(description, 'connection', examples, {
      topic: 'timeout',
      remedy: message('resilience.remedy.no-recovery.dead-socket'),
    });
  if (symptom === '.resubscribe')
    return violated(description, 'caller', examples, {
      label: message('resilience.kind.no-recovery.resubscribe'),
      topic: 'subscription',
      remedy: message('resilience.remedy.no-recovery.resubscribe'),
    });
  const cause = symptom === '' ? null : gaveUp(facts);
  if (cause !== null) return cause;
  const isAnswered = symptom === '' && examples.every(hasResponse);
  return violated(description, symptom === '' ? 'connection' : 'caller', examples, {
    label: timed('resilience.kind.no-recovery.within', waitedMs),
    ...(isAnswered ? { remedy: remedyIfAnswered(examples.at(-1)) } : { topic: 'no-recovery' }),
    ...(symptom === '.subscription' && { remedy: message('resilience.remedy.no-recovery.subscription') }),
    ...(symptom === '.connected' && {
      remedy: message(`resilience.remedy.no-recovery.${facts.usage.parents.size > 0 ? 'answered' : 'stalled'}`),
    }),
    ...(pendingConnect(facts) &&
      (symptom === '.connected' || !hasReached(facts, after.startMs)) && {
        remedy: message('resilience.remedy.no-recovery.connecting'),
      }),
    // A client may give up after a number of attempts, which a shorter outage does not reach.
    dependsOn: fault === 'restarted' || fault === 'refused' ? ['outageMs'] : [],
  });
}

function brokenConnection(facts: CheckFacts, { missing }: Recovery, after: TimeRange): Result {
  const { edge, timeline, usage, during } = facts;
  const lastCalls = timeline.calls(edge, after).slice(-2);
  const lacksCalls = missing.includes('calls');
  const stale = lacksCalls || !hasCalls(usage.traffic) ? lastStaleCall(facts) : undefined;
  if (stale !== undefined && !timeline.calls(edge, { ...after, startMs: stale.startMs }).some(hasResponse))
    return unrecovered(facts, after, hangsOn(stale, after) ? '.dead-socket' : '.address', lastCalls);
  if (lacksCalls && lastCalls.some(hasFailed)) return unrecovered(facts, after, '', lastCalls);
  if (awaitsBatch(facts, after)) return awaitsRecovery();

  // No call fails, but some of the usual traffic is missing. That is a weak spot only if there was something to carry.
  const unseen = inconclusive(
    message('resilience.said.recovery-unseen'),
    isRare(usage.traffic) ? {} : { isContrary: true },
  );
  if (hasIdleProducers(facts, after)) return inconclusive(message('resilience.said.producers-idle'));
  const isConnected = hasReached(facts, facts.fault === 'restarted' ? timeline.startedMs(edge.to) : during.endMs);
  if (missing.includes('pushed')) {
    const expectsMessages = isIdle(usage.traffic) || (usage.subscriptionMs !== null && !isRare(usage.traffic));
    return expectsMessages
      ? unrecovered(facts, after, isConnected ? '.resubscribe' : '.subscription', lastCalls)
      : unseen;
  }
  const inbound = timeline.inbound(edge.from, after);
  const hasReasonToCall = usage.parents.size === 0 || inbound.length >= MIN_REQUESTS;
  // A connection that was already silent during the fault did not stop because of it.
  const wasInUse = facts.fault === 'restarted' || !hasCalls(usage.traffic) || affectedCalls(facts).length > 0;
  if (isRare(usage.traffic) || !hasReasonToCall || !wasInUse) return unseen;
  return unrecovered(
    facts,
    after,
    lacksCalls ? (isConnected ? '.connected' : '.silent') : '.publisher',
    inbound.slice(-2),
  );
}

/** Whether the caller consumes from a queue whose producers have sent nothing since the fault. */
function hasIdleProducers({ edge, normal, timeline }: CheckFacts, after: TimeRange): boolean {
  const queues = normal.usages.filter(
    ({ from, protocol, traffic }) => from === edge.from && (isBroker(protocol) || traffic.flows.includes('pushed')),
  );
  return queues.some(({ to }) => {
    const producers = normal.usages.filter(
      (one) => one.to === to && one.from !== edge.from && !isRare(one.traffic) && !one.traffic.flows.includes('pushed'),
    );
    return (
      producers.length > 0 &&
      !producers.some((producer) => timeline.seen(producer, after, 'callee').some((call) => !hasFailed(call)))
    );
  });
}

/** The connection works again, but requests do not: for example, because a pool keeps dead connections. */
function lastingFailures(facts: CheckFacts, { abnormal }: Recovery, after: TimeRange): Result {
  const { timeline, normal, edge } = facts;
  const lately = latelyIn(after);
  const lostLogins = lostLoginsOf(facts, lately);
  if (lostLogins !== null) return inconclusive(lostLogins, { isContrary: true });
  const requests = abnormal.flatMap((origin) => requestsOf(timeline, origin, lately));
  const failed = requests.filter(normal.fails);
  // If only the callee's own responses are errors, or the caller's are all fine, the caller is not at fault.
  const isCalleeFailing = timeline.calls(edge, lately).some(({ status = 0 }) => status >= 500);
  const failsAtCaller = facts.usage.parents.size === 0 || timeline.inbound(edge.from, lately).some(normal.fails);
  if (failed.length < MIN_REQUESTS || isCalleeFailing || !failsAtCaller)
    return workResumes(facts, after) ?? inconclusive(message('resilience.said.unsettled'), { isContrary: true });
  const values = { ...edgeOf(edge), percent: Math.round((100 * failed.length) / requests.length) };
  const calls = timeline.calls(edge, lately).filter(({ endMs }) => endMs !== null);
  const partly = message('resilience.weak.no-recovery.partly', values);
  if (!calls.every(hasResponse)) return violated(partly, 'operations', failed.slice(-2), { topic: 'no-recovery' });
  const usualCodes = new Set(facts.usage.calls.map(({ errorCode }) => errorCode));
  const rejected = calls.findLast(({ errorCode }) => errorCode !== undefined && !usualCodes.has(errorCode));
  const description = rejected?.errorCode
    ? message('resilience.weak.no-recovery.answered', { ...values, name: nameOf(rejected), code: rejected.errorCode })
    : partly;
  return violated(description, 'operations', failed.slice(-2), { remedy: remedyIfAnswered(rejected) });
}

/** A caller whose calls get responses has reconnected. */
const remedyIfAnswered = (call: Call | undefined): ResilienceMessage =>
  message(`resilience.remedy.no-recovery.${call?.errorCode === 'NOSCRIPT' ? 'script' : 'answered'}`);

/** The note about requests from outside that are now denied, because a restart ended their session or persisted query. */
export function lostLoginsOf(
  { timeline, normal, fault }: Pick<CheckFacts, 'timeline' | 'normal' | 'fault'>,
  lately: TimeRange,
): ResilienceMessage | null {
  if (NETWORK_FAULTS.includes(fault)) return null;
  const origins = normal.usages.filter(({ from }) => from === OUTSIDE).flatMap((usage) => usage.origins);
  const lost = origins.flatMap((origin) => {
    const [before, during] = [
      normal.kind(operationKey(origin))?.status ?? null,
      commonStatus(requestsOf(timeline, origin, lately)),
    ];
    const isLost = before !== null && before < 300 && during !== null && [302, 303, 307, 401, 403].includes(during);
    return isLost ? { name: origin.name, status: { before, during } } : [];
  });
  if (lost.length > 0) return message('resilience.note.logged-out', { names: namesOf(lost) });
  const forgotten = origins.filter((origin) =>
    requestsOf(timeline, origin, lately).some(({ trace }) => timeline.responses.byTrace(trace)?.isForgotten),
  );
  return forgotten.length === 0 ? null : message('resilience.note.forgotten-query', { names: namesOf(forgotten) });
}

export const noRecovery: Claim = {
  kind: 'no-recovery',
  faults: [...CONNECTION_FAULTS, ...SERVICE_FAULTS],
  needsRestart: true,
  evaluate: worksAgain,
  texts: noRecoveryTexts,
};
