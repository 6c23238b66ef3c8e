/**
 * Completes a check's verdict with the audit's counts, by the rule of `verdict.ts`. This is a second step, because the
 * counts follow the check, and a later one can correct an earlier. Pure.
 */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { Audit } from '../audit/audit.ts';
import type { AuditedCheck } from '../audit/audited-check.ts';
import type { Proof } from '../audit/proof.ts';
import { markOf } from '../recording/reading.ts';
import { isNowhere, talliesOf, type Tally } from '../audit/tally.ts';
import { maxOf } from '../facts/calls.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { Weakness } from './cell.ts';
import { inconclusive, type Claim, type Discrepancy, type Inconclusive } from './claim.ts';
import { CLAIMS } from './claims.ts';
import type { Attempt } from './verdict.ts';

/** A proof shows at most this many writes, and the calls around this many of the wrong ones. */
const [PROOF_WRITES_MAX, PROOF_DIAGRAMS_MAX] = [400, 200];

type Finding = { claim: Claim; tally: Tally; discrepancy: Discrepancy };

export type AuditContext = {
  audit: Audit;
  check: AuditedCheck;
  trial: number;
  /** Whether Orrery restarted a service before the count, which may itself have lost writes. */
  wasRepaired: boolean;
};

export function withAudit(attempt: Attempt, context: AuditContext): Attempt {
  const { audit, check, trial } = context;
  const period = audit.periodOf(trial);
  const tallies = period === undefined ? [] : talliesOf(audit, period);
  const findings = CLAIMS.flatMap((claim) =>
    tallies.flatMap((tally): Finding[] => {
      const discrepancy = claim.audit?.(tally, check) ?? null;
      const isOwn = discrepancy !== null && check.isBlamedFor([...discrepancy.lacking, ...discrepancy.wrong]);
      return isOwn ? [{ claim, tally, discrepancy }] : [];
    }),
  );
  const proven = findings.filter((finding) => isProven(finding, context));
  const weaknesses = [...Map.groupBy(proven, ({ claim }) => claim).values()].flatMap((group) =>
    group.slice(0, 1).map((finding) => weaknessOf(finding, context)),
  );
  const doubt = findings.length > proven.length ? undecided(context) : check.isAudited ? gapIn(tallies, check) : null;
  const { cell } = attempt;
  if (weaknesses.length === 0 && doubt !== null) {
    if (cell.state === 'weak' || attempt.doubt?.isContrary) return attempt;
    return { ...attempt, cell: { ...cell, state: 'unclear', said: [doubt.reason] }, doubt };
  }
  const isCleared = check.isAudited && doubt === null;
  const basis = basisOf(tallies);
  const cleared = CLAIMS.filter((claim) => isCleared && claim.audit && !findings.some((one) => one.claim === claim));
  // The audit's own finding replaces what the packets suggested.
  const others = cell.weaknesses.filter(({ kind }) => !weaknesses.some((one) => one.kind === kind));
  const isWeak = weaknesses.length > 0;
  // Beside another finding, "stored exactly once" would be false.
  const count = tallies.reduce((sum, { writes }) => sum + writes.length, 0);
  const ruledOut = (isWeak ? undefined : basis[0]) ?? message('resilience.audit.not-among', { count });
  return {
    ...attempt,
    ...(isWeak && { doubt: null }),
    cell: {
      ...cell,
      state: isWeak ? 'weak' : cell.state,
      said:
        cell.state === 'unclear' ? (isWeak ? [] : cell.said) : [...cell.said, ...(isCleared && !isWeak ? basis : [])],
      weaknesses: [...weaknesses, ...others],
      held: [...(cell.held ?? []), ...cleared.map(({ kind }) => kind)],
      ruledOut: {
        ...cell.ruledOut,
        ...Object.fromEntries(cleared.map(({ kind }) => [kind, ruledOut])),
      },
    },
  };
}

/** A write is missing only when it has had its time, and only if no repair came between. */
function isProven({ tally, discrepancy: { lacking } }: Finding, { wasRepaired }: AuditContext): boolean {
  return lacking.length === 0 || (!wasRepaired && lacking.every((destination) => tally.isOverdue(destination)));
}

const undecided = ({ wasRepaired }: AuditContext): Inconclusive =>
  inconclusive(message(wasRepaired ? 'resilience.audit.repaired' : 'resilience.audit.late'), {
    isContrary: true,
    isFinal: true,
  });

/** Why the counts do not clear the check, although they show nothing wrong. */
function gapIn(tallies: readonly Tally[], check: AuditedCheck): Inconclusive | null {
  if (tallies.length === 0) return inconclusive(message('resilience.audit.uncounted'), { isFinal: true });
  const [unread] = tallies.flatMap((tally) => tally.unread);
  if (unread !== undefined) return inconclusive(message('resilience.audit.unread', { name: unread.key }));
  // Without marks, a write that a retry doubled looks like a failed one that was stored.
  const ahead = tallies.flatMap(({ totals, marked }) =>
    totals.filter(
      ({ surplus, stored, acknowledged }) =>
        surplus > 0 || (check.hasSurvivor && marked.length === 0 && stored > acknowledged),
    ),
  )[0];
  if (ahead !== undefined) {
    const { destination, stored, acknowledged, failed } = ahead;
    return inconclusive(message('resilience.audit.ahead', { name: destination.key, stored, acknowledged, failed }));
  }
  return tallies.some((tally) => check.isMetBy(tally)) ? null : inconclusive(message('resilience.said.no-write-cut'));
}

function basisOf(tallies: readonly Tally[]): ResilienceMessage[] {
  const sum = (countOf: (tally: Tally) => number): number => tallies.reduce((total, one) => total + countOf(one), 0);
  const count = sum(({ acknowledged }) => acknowledged.length);
  const failed = sum(({ writes }) => writes.length) - count;
  const stored = sum(({ marked, writes, totals: [total] }) =>
    marked.length > 0 || total === undefined
      ? writes.filter((write) => !write.isAcknowledged && !isNowhere(write)).length
      : Math.max(0, total.stored - total.acknowledged),
  );
  const isMarked = tallies.every(({ marked }) => marked.length > 0);
  return [
    message(isMarked ? 'resilience.audit.stored-once' : 'resilience.audit.stored-in-total', { count }),
    ...(stored === 0 ? [] : [message('resilience.audit.failed-stored', { stored: Math.min(stored, failed), failed })]),
  ];
}

function weaknessOf({ claim: { kind }, tally, discrepancy }: Finding, { audit, check }: AuditContext): Weakness {
  const { description: said, label, remedy, writes } = discrepancy;
  const proof = proofOf(tally, discrepancy, audit, check);
  // The diagram is of the write around which the most was seen.
  const steps = proof.writes.map((write) => write.steps ?? []).reduce((a, b) => (b.length > a.length ? b : a), []);
  const watchedMs = check.since(maxOf(tally.writes.map(({ atMs }) => atMs)));
  const topic = kind === 'repeated-write' ? kind : check.isWorker && kind === 'lost-work' ? kind : undefined;
  const evidence = writes.length > 0 && { evidence: { steps, faultMs: check.since(check.during.endMs), watchedMs } };
  return {
    kind,
    said,
    ...(label && { label }),
    ...(topic && { topic }),
    ...(remedy && { remedy }),
    ...evidence,
    proof,
  };
}

function proofOf(tally: Tally, { writes: wrong }: Discrepancy, { ledger }: Audit, check: AuditedCheck): Proof {
  const { name, marked, totals, request } = tally;
  const ends = { from: OUTSIDE, to: ledger.serviceOf(request.own), name };
  // Of a long period, every wrong write and an even sample of the others.
  const stride = Math.ceil(tally.writes.length / PROOF_WRITES_MAX);
  const shown = tally.writes.filter((write, index) => index % stride === 0 || wrong.includes(write));
  return {
    request: name,
    faultMs: check.since(check.during.endMs),
    destinations: marked.map(({ place: { store, name: place }, amount }) => ({ store, name: place, copies: amount })),
    writes: shown.map((write) => ({
      mark: request.isMarked ? markOf(ledger.setup?.prefix ?? '', write.serial) : null,
      atMs: check.since(write.startMs),
      endMs: check.since(write.atMs),
      status: write.status,
      isAcknowledged: write.isAcknowledged,
      stored: write.stored,
      ...(wrong.slice(0, PROOF_DIAGRAMS_MAX).includes(write) && { steps: check.stepsOf(write, ends) }),
    })),
    totals: totals.map(({ destination: { key, place }, stored, acknowledged, failed }) => ({
      store: place.store,
      name: key.slice(place.store.length + 2),
      stored,
      acknowledged,
      failed,
    })),
  };
}
