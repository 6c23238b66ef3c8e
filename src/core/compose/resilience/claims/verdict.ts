/**
 * The one place where a check gets its verdict. Any violated claim is a weak spot. Otherwise any inconclusive claim
 * makes the check inconclusive. Only then does it pass. Pure.
 */
import { isService } from '../edge.ts';
import { callerTiming } from '../facts/caller-timing.ts';
import { nameOf } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { haveClientsLeft, symptomOf } from '../facts/symptoms.ts';
import { withCachedReads } from '../facts/variation.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { Cell, Conditions, Exposure, Weakness } from './cell.ts';
import type { EvidenceStep } from '../facts/evidence-step.ts';
import { inconclusive, type Claim, type Inconclusive, type Result, type Violated } from './claim.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import { CLAIMS } from './claims.ts';
import { brokenConnections, exposure } from './exposure.ts';
import { impactOf } from './impact.ts';

/** The verdict of one attempt at a check. */
export type Attempt = {
  cell: Cell;
  /** Why it is inconclusive. */
  doubt: Inconclusive | null;
  needsRestart: boolean;
  isFollowUp: boolean;
  /** The weak spots that a repeat must confirm, each with what is said if it does not. */
  tentative?: { kind: WeaknessKind; ifUnconfirmed: ResilienceMessage }[];
};

/** What one source says about a check: its traffic, or what happened after it. */
export type Evidence = Partial<Pick<Cell, 'weaknesses'> & Pick<Attempt, 'doubt'>>;

/** The rule of every verdict. Evidence only adds up: a weak spot outweighs any doubt, and a doubt any pass. */
export function addEvidence(attempt: Attempt, evidence: Evidence): Attempt {
  const { cell: before } = attempt;
  const { weaknesses: found = [] } = evidence;
  const weaknesses = [...found, ...before.weaknesses.filter(({ kind }) => !found.some((one) => one.kind === kind))];
  const cell: Cell = {
    ...before,
    said: before.state === 'unclear' ? [] : before.said,
    weaknesses,
    held: (before.held ?? []).filter((kind) => !weaknesses.some((one) => one.kind === kind)),
  };
  if (weaknesses.length > 0)
    return { ...attempt, cell: { ...cell, state: 'weak' }, ...(found.length > 0 && { doubt: null }) };
  const doubt = attempt.doubt?.isContrary ? attempt.doubt : (evidence.doubt ?? attempt.doubt);
  return { ...attempt, cell: doubt === null ? cell : { ...cell, state: 'unclear', said: [doubt.reason] }, doubt };
}

type Outcome = { claim: Claim | null; result: Result };

/** A caller without work looks as if it had not recovered, so lasting damage then needs a symptom. */
function resultOf(claim: Claim, facts: CheckFacts): Result {
  const [{ timeline, normal, edge, nowMs }, result] = [facts, claim.evaluate(facts)];
  const isLasting = result.is === 'violated' && claim.needsRestart;
  return isLasting && haveClientsLeft(timeline, normal, nowMs) && symptomOf(timeline, normal, edge.from, nowMs) === null
    ? inconclusive(message('resilience.said.clients-left'), { isContrary: true })
    : result;
}

function outcomesOf(facts: CheckFacts, claims = CLAIMS): Outcome[] {
  const outcomes = claims
    .filter(({ faults }) => faults.includes(facts.fault))
    .map((claim) => ({ claim, result: resultOf(claim, facts) }));
  const superseded = outcomes.flatMap(({ claim, result }) =>
    result.is === 'violated' ? (claim.supersedes ?? []) : [],
  );
  return [
    { claim: null, result: exposure(facts) },
    ...outcomes.filter(({ claim }) => !superseded.includes(claim.kind)),
  ];
}

const waitingClaims = ({ fault }: CheckFacts): Claim[] =>
  CLAIMS.filter(({ neverWaits }) => !neverWaits?.includes(fault));

/** What the check's undecided claims are waiting for. The runner goes on until that is nothing. */
export const awaitedBy = (facts: CheckFacts): Set<Inconclusive['awaits']> =>
  new Set(
    outcomesOf(facts, waitingClaims(facts)).map(({ result }) =>
      result.is === 'inconclusive' ? result.awaits : undefined,
    ),
  );

/** Why the evidence of this check cannot be trusted. `spares` says which violations stand nevertheless. */
function disqualification(facts: CheckFacts): { reason: ResilienceMessage; spares: (claim: Claim) => boolean } | null {
  const { timeline, trial, edge, usages, nowMs } = facts;
  const isDuring = ({ atMs }: { atMs: number }): boolean => atMs >= trial.atMs && atMs <= nowMs;
  // A restart by Orrery would hide the caller's weak spots.
  if (timeline.repairs.some((repair) => repair.service === edge.from && isDuring(repair)))
    return { reason: message('resilience.said.disturbed'), spares: () => false };
  const spares = (claim: Claim): boolean => claim.needsNoCapture === true;
  if (trial.failure !== undefined) return { reason: trial.failure, spares };
  // The start without names only asks whether the service exits.
  if (trial.isFollowUp && trial.fault === 'start') return null;
  // Without its tap, a service that works looks as if it had stopped calling.
  const gaps = timeline.gaps.filter((gap) => isDuring(gap) && usages.some(({ services }) => services.has(gap.service)));
  const names = [...new Set(gaps.map(({ service }) => service))].join(', ');
  return gaps.length === 0 ? null : { reason: message('resilience.said.gap', { names }), spares };
}

/** Whether a concurrent fault could have caused the violation. The check is then repeated alone. */
function isShared({ restsOn }: Violated, { company, edge, usages }: CheckFacts): boolean {
  if (restsOn === 'connection') return false;
  const services =
    restsOn === 'caller'
      ? [edge.from]
      : usages.flatMap((usage) => [...usage.services].filter((one) => one !== usage.to));
  return services.some((service) => company.has(service));
}

export function verdictOf(facts: CheckFacts): Attempt {
  const disqualified = disqualification(facts);
  const outcomes = outcomesOf(facts);
  const violations = outcomes.flatMap(({ claim, result }) =>
    claim && result.is === 'violated' ? { claim, result } : [],
  );
  const standing = violations.filter(
    ({ claim, result }) => (disqualified?.spares(claim) ?? true) && !isShared(result, facts),
  );
  const doubts = [
    ...(disqualified === null ? [] : [inconclusive(disqualified.reason)]),
    ...(standing.length < violations.length ? [inconclusive(message('resilience.said.concurrent'))] : []),
    ...outcomes.flatMap(({ result }) => (result.is === 'inconclusive' ? result : [])),
  ];
  const doubt = (disqualified === null ? doubts.find(({ isContrary }) => isContrary) : undefined) ?? doubts[0] ?? null;

  const patience = isService(facts.edge) ? null : callerTiming(facts);
  const impact = impactOf(facts, patience);
  const basis = (isWanted: (kind?: WeaknessKind) => boolean): ResilienceMessage[] =>
    outcomes.flatMap(({ claim, result }) => (result.is === 'holds' && isWanted(claim?.kind) ? result.basis : []));
  const said = [...basis((kind) => kind === 'no-timeout'), ...impact.said, ...basis((kind) => kind !== 'no-timeout')];
  const weaknesses = standing.map(({ claim, result }) => weaknessOf(claim, result, facts));
  const unseen = outcomes.flatMap(({ claim, result }) =>
    claim && result.is === 'unobservable' ? { kind: claim.kind, reason: result.reason } : [],
  );
  // A call without a timeout makes the timeout of the others misleading.
  const lacksTimeout = weaknesses.some(({ kind }) => kind === 'no-timeout');
  const cell: Cell = {
    fault: facts.fault,
    state: impact.state,
    said,
    weaknesses: [],
    operations: withCachedReads(facts),
    patience: patience && { ...patience, ...(lacksTimeout && { givesUpAfterMs: null }) },
    recoveredMs: facts.recovery?.recoveredMs ?? null,
    held: disqualified === null ? heldKinds(outcomes, facts) : [],
    exposure: exposureOf(facts),
    ruledOut: Object.fromEntries(
      outcomes.flatMap(({ claim, result }) =>
        claim && result.is === 'holds' ? result.basis.slice(0, 1).map((first) => [claim.kind, first]) : [],
      ),
    ),
    ...(unseen.length > 0 && { unseen }),
    atMs: facts.nowMs,
  };
  const needsRestart = violations.some(({ claim }) => claim.needsRestart);
  const tentative = standing.flatMap(({ claim: { kind }, result: { ifUnconfirmed } }) =>
    ifUnconfirmed ? { kind, ifUnconfirmed } : [],
  );
  const isFollowUp = facts.trial.isFollowUp === true;
  return {
    ...addEvidence({ cell, doubt: null, needsRestart, isFollowUp }, { weaknesses, doubt }),
    // A weak spot settles a check, unless another one was seen and could not be attributed.
    ...(standing.length < violations.length && { doubt }),
    ...(tentative.length > 0 && { tentative }),
  };
}

const exposureOf = (facts: CheckFacts): Exposure => ({
  connections: brokenConnections(facts).length,
  outageMs: Math.round(facts.faultMs),
});

/** The claims that hold under enough exposure. A caller that has crashed shows nothing about its traffic. */
function heldKinds(outcomes: readonly Outcome[], { exits }: CheckFacts): WeaknessKind[] {
  if (outcomes.some(({ claim, result }) => claim === null && result.is !== 'holds')) return [];
  const hasCrashed = exits.length > 0 && outcomes.some(({ result }) => result.is === 'violated');
  return outcomes.flatMap(({ claim, result }) =>
    claim && result.is === 'holds' && (!hasCrashed || claim.needsNoCapture) ? claim.kind : [],
  );
}

function conditionsOf(
  { needsRestart }: Claim,
  { dependsOn = [], isByChance }: Violated,
  facts: CheckFacts,
): Conditions {
  const { earlierFaults, timeline, edge } = facts;
  // Damage that lasts may have built up over the earlier faults.
  const isLasting = needsRestart === true || timeline.staysDown(edge.from);
  return {
    ...Object.fromEntries(dependsOn.map((measure) => [measure, exposureOf(facts)[measure]])),
    ...(isByChance && { isByChance }),
    ...(isLasting && earlierFaults.length > 0 && { earlierFaults }),
  };
}

export function weaknessOf(claim: Claim, violation: Violated, facts: CheckFacts): Weakness {
  const [{ kind }, { description, label, topic, remedy, counterexample }] = [claim, violation];
  const shownBy = conditionsOf(claim, violation, facts);
  const { during, trial, nowMs, timeline, edge } = facts;
  const since = (atMs: number): number => Math.round(atMs - during.startMs);
  const calls = counterexample.map((call): EvidenceStep => {
    // Show a call that the fault held back as it was at the end of the fault.
    const isHeld = call.startMs < during.endMs && (call.endMs ?? Infinity) > during.endMs && facts.fault === 'hung';
    const { from, to, status, isCut } = call;
    const end =
      isHeld || call.endMs === null
        ? { endMs: null, outcome: 'waiting' as const }
        : { endMs: since(call.endMs), outcome: call.outcome, ...(status && { status }) };
    return { type: 'call', from, to, name: nameOf(call), atMs: since(call.startMs), ...end, ...(isCut && { isCut }) };
  });
  const exits = timeline.exits
    .filter(({ service, atMs }) => service === edge.from && atMs >= trial.atMs)
    .slice(0, 2)
    .map(({ service, atMs, exitCode }): EvidenceStep => ({ type: 'exit', service, atMs: since(atMs), exitCode }));
  const signal: EvidenceStep[] =
    trial.phases.signalled === undefined
      ? []
      : [{ type: 'signal', service: edge.from, atMs: since(trial.phases.signalled) }];
  const steps = [...calls, ...signal, ...exits].toSorted((a, b) => a.atMs - b.atMs);
  const evidence = { steps, faultMs: since(during.endMs), watchedMs: since(nowMs) };
  return {
    kind,
    said: description,
    ...(label && { label }),
    ...(topic && { topic }),
    ...(remedy && { remedy }),
    evidence,
    ...(Object.keys(shownBy).length > 0 && { shownBy }),
  };
}

/**
 * Combines the attempts at one check. A repeat adds evidence: it can fill a gap, but not outweigh what looked wrong.
 * Only a tentative weak spot is withdrawn if its claim holds in the other attempt.
 */
export function combine(attempts: readonly Attempt[]): Cell | null {
  const own = attempts.filter(({ isFollowUp }) => !isFollowUp);
  const withdrawn = attempts
    .flatMap(({ tentative = [] }) => tentative)
    .filter(({ kind }) => own.some(({ cell }) => cell.held?.includes(kind)));
  const stands = ({ kind }: Weakness): boolean => !withdrawn.some((one) => one.kind === kind);
  const weak = attempts.filter(({ cell }) => cell.weaknesses.some(stands));
  const sound = own.filter(({ cell }) => cell.state !== 'weak');
  const chosen =
    weak[0] ??
    // The follow-up of `start` tests something else, so the first pass cannot stand for it.
    attempts.find(
      ({ doubt, isFollowUp, cell }) => doubt?.isContrary || (doubt && isFollowUp && cell.fault === 'start'),
    ) ??
    sound.findLast(({ doubt }) => doubt === null) ??
    sound.at(-1);
  if (chosen === undefined) return null;
  const found = weak.flatMap(({ cell }) => cell.weaknesses.filter(stands));
  const byKind = Map.groupBy(found, ({ kind }) => kind);
  const others = own.filter((attempt) => attempt !== chosen).map(({ cell: { state, said } }) => ({ state, said }));
  return {
    ...chosen.cell,
    said: [...chosen.cell.said, ...withdrawn.map(({ ifUnconfirmed }) => ifUnconfirmed)],
    weaknesses: [...byKind.values()].flatMap((group) => group.slice(0, 1)),
    ...(others.length > 0 && { otherAttempts: others }),
  };
}
