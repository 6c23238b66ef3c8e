/**
 * What the audit's counts say about a check. They follow the check, and a later one can show that a write was late. Pure.
 */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import type { Audit } from '../audit/audit.ts';
import type { AuditedCheck } from '../audit/audited-check.ts';
import { finalStatesOf } from '../audit/job-tables.ts';
import type { PinnedDestination } from '../audit/pinned.ts';
import type { Proof } from '../audit/proof.ts';
import { markOf } from '../recording/reading.ts';
import { describeCounts, isHonestRecord } from '../audit/basis.ts';
import { hasFewerCopies, isPartial, keysOf, statesOf } from '../audit/outcome.ts';
import {
  auditSummaryOf,
  destinationsOf,
  destinationsToPin,
  isOfStateField,
  type AuditSummary,
} from '../audit/summary.ts';
import { talliesOf, type Tally } from '../audit/tally.ts';
import { referenceTallies, unfaultedIn } from '../audit/unfaulted.ts';
import { maxOf } from '../facts/calls.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { Weakness } from './cell.ts';
import { inconclusive, type Discrepancy, type Inconclusive } from './claim.ts';
import { CLAIMS } from './claims.ts';
import { asLostUpdates } from './race.ts';
import type { Series } from '../races/rounds.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import type { Evidence } from './verdict.ts';

/** A proof shows at most this many writes, and the calls around this many of the wrong ones. */
const [PROOF_WRITES_MAX, PROOF_DIAGRAMS_MAX] = [400, 200];

type Finding = { kind: WeaknessKind; tally: Tally; discrepancy: Discrepancy };

/** What else the run knows: the trials of the check's `earlier` attempts, and the `series` of `twice`. */
type Context = { earlier: readonly number[]; series: readonly Series[] };

/** `seen` has the weak spots that the traffic showed. */
export function auditEvidence(
  audit: Audit,
  check: AuditedCheck,
  trial: number,
  seen: readonly Weakness[],
  { earlier, series }: Context = { earlier: [], series: [] },
): Evidence {
  const tallies = talliesIn(audit, trial);
  const all = findingsIn(tallies, check, audit);
  const blamed = all.filter(({ discrepancy: { lacking, wrong, writes } }) =>
    check.isBlamedFor(
      [...lacking, ...wrong],
      writes.some(({ stuck }) => stuck.length > 0),
    ),
  );
  const { findings = [], coincidences = [] } = Object.groupBy(blamed, (finding) =>
    !finding.discrepancy.mayBeChance || recurs(finding, audit, check, earlier) ? 'findings' : 'coincidences',
  );
  // A write is missing only when it has had its time.
  const proven = findings.filter(
    ({ tally, discrepancy: { lacking } }) => lacking.length === 0 || lacking.some((one) => tally.isOverdue(one)),
  );
  const summary = auditSummaryOf(audit);
  const jobStates = tallies.flatMap(({ name }) => audit.jobTables.flatMap((table) => finalStatesOf(table, name)));
  const attributed = proven.map((finding): Finding => {
    const discrepancy = asLostUpdates(finding.discrepancy, finding.tally, series);
    return discrepancy === null ? finding : { ...finding, kind: 'race', discrepancy };
  });
  const shown = firstOfEach(firstOfEach(attributed, spotOf), causeOf);
  const weaknesses = shown.map((finding) => ({
    ...weaknessOf(finding, audit, check),
    shownBy: {
      destinations: pinnedBy(finding, summary, jobStates),
      ...(!finding.tally.request.isMarked && { unmarked: [finding.tally.name] }),
    },
    ...(!seen.some(({ kind }) => kind === finding.kind) && { isCountedOnly: true as const }),
  }));
  const unusual = shown
    .flatMap(({ discrepancy }) => discrepancy.writes)
    .filter((write) => write.isAcknowledged && write.isUnusual).length;
  const chances = coincidences.map(describeChance);
  const remarks = [...(unusual === 0 ? [] : [message('resilience.audit.unusual', { count: unusual })]), ...chances];
  if (findings.length > proven.length) return { weaknesses, said: remarks, doubt: LATE };
  const gap = gapIn(tallies, check) ?? (chances[0] && weaknesses.length === 0 ? inconclusive(chances[0]) : null);
  if (gap !== null) return { weaknesses, said: remarks, doubt: check.isAudited ? gap : null };
  const cleared = clearedBy(tallies, all);
  const count = tallies.reduce((sum, { writes }) => sum + writes.length, 0);
  // Beside any finding, "stored exactly once" would be false.
  const basis = all.length === 0 ? describeCounts(tallies) : [];
  const elsewhere = all.length > 0 && blamed.length === 0 ? [message('resilience.audit.elsewhere')] : [];
  const ruledOut = basis[0] ?? message('resilience.audit.not-among', { count });
  const disturbed = tallies.flatMap((tally) => tally.disturbed.map(({ key }) => key));
  const destinations = [...destinationsOf(summary).filter(({ name }) => !disturbed.includes(name)), ...jobStates];
  const marked = tallies.flatMap(({ request, name }) => (request.isMarked ? name : []));
  return {
    weaknesses,
    said: [...remarks, ...(check.isAudited ? [...basis, ...elsewhere] : basis.filter(isHonestRecord))],
    held: check.isAudited ? cleared : [],
    ruledOut: Object.fromEntries(check.isAudited ? cleared.map((kind) => [kind, ruledOut]) : []),
    counted: { destinations, cleared, marked },
  };
}

function talliesIn(audit: Audit, trial: number): Tally[] {
  const period = audit.periodOf(trial);
  return period === undefined ? [] : talliesOf(audit, period);
}

function clearedBy(tallies: readonly Tally[], findings: readonly Finding[]): WeaknessKind[] {
  // These counts can show a race only in a number.
  const hasNumber = tallies.some(({ request, disturbed }) =>
    request.destinations.some((one) => one.counter?.field && !disturbed.includes(one)),
  );
  return CLAIMS.flatMap(({ kind, audit: isCounted }) =>
    isCounted && (kind !== 'race' || hasNumber) && !findings.some((one) => one.kind === kind) ? kind : [],
  );
}

const firstOfEach = (findings: readonly Finding[], keyOf: (finding: Finding) => unknown): Finding[] =>
  [...Map.groupBy(findings, keyOf).values()].flatMap((group) => group.slice(0, 1));

const spotOf = ({ kind, tally }: Finding): string => `${kind} ${tally.name}`;

/** A number that several requests share is wrong for all of them at once. */
const causeOf = (finding: Finding): unknown =>
  finding.discrepancy.writes.length > 0 ? finding : `${finding.kind} ${keysOf(placesOf(finding))}`;

/** Whether an earlier attempt showed the same, and the writes before the first fault did not. */
function recurs(finding: Finding, audit: Audit, check: AuditedCheck, earlier: readonly number[]): boolean {
  const isNormal = referenceTallies(audit).some(
    ({ name, writes }) => name === finding.tally.name && writes.some(isPartial),
  );
  const before = earlier.flatMap((trial) => findingsIn(talliesIn(audit, trial), check, audit));
  return !isNormal && before.some((one) => spotOf(one) === spotOf(finding));
}

const describeChance = ({ tally, discrepancy }: Finding): ResilienceMessage =>
  message('resilience.audit.by-chance', { request: tally.name, places: keysOf(discrepancy.lacking) });

const LATE = inconclusive(message('resilience.audit.late'), { isContrary: true, isFinal: true });

const placesOf = ({ discrepancy: { lacking, wrong } }: Finding) => [...lacking, ...wrong];

/** Within a kind, a finding that needs no fault ranks above the same finding under a fault. */
function findingsIn(tallies: readonly Tally[], check: AuditedCheck, audit: Audit): Finding[] {
  const unfaulted =
    tallies.length === 0
      ? []
      : [...referenceTallies(audit).flatMap(unfaultedFindings), ...tallies.flatMap(multipliedNumbers)];
  const faulted = CLAIMS.flatMap((claim) =>
    tallies
      .flatMap((tally): Finding[] => {
        const discrepancy = claim.audit?.(tally, check) ?? null;
        return discrepancy === null ? [] : [{ kind: claim.kind, tally, discrepancy }];
      })
      .toSorted((a, b) => b.discrepancy.writes.length - a.discrepancy.writes.length),
  );
  const uneven = new Set(unfaulted.flatMap(placesOf));
  const isKnown = (finding: Finding): boolean => placesOf(finding).every((place) => uneven.has(place));
  return [...faulted.filter((one) => !isKnown(one)), ...unfaulted, ...faulted.filter(isKnown)];
}

const unfaultedFindings = (tally: Tally): Finding[] =>
  unfaultedIn(tally).map(({ how, writes, places }) => {
    const values = {
      count: writes.length,
      total: tally.acknowledged.length,
      request: tally.name,
      places: keysOf(places),
    };
    const names = how === 'repeated' ? places.find((one) => one.multipliedBy)?.multipliedBy?.join(', ') : undefined;
    const rule = names ? 'replicas' : how === 'missing' && hasFewerCopies(writes) ? 'fewer' : how;
    const description = message(`resilience.weak.unfaulted.${rule}`, {
      ...values,
      ...(how === 'stuck' && { states: statesOf(writes) }),
      ...(names && { names }),
    });
    const [lacking, wrong] = how === 'repeated' ? [[], places] : [places, []];
    const discrepancy = {
      description,
      remedy: message(
        names ? 'resilience.write.fix.replicas' : `resilience.remedy.${rule === 'fewer' ? rule : 'unfaulted'}`,
      ),
      writes,
      lacking,
      wrong,
    };
    return { kind: how === 'repeated' ? 'repeated-write' : 'lost-work', tally, discrepancy };
  });

/** A number holds no marks, so no single write shows that each replica has moved it. */
function multipliedNumbers(tally: Tally): Finding[] {
  const wrong = tally.request.destinations.filter(({ counter, multipliedBy }) => counter && multipliedBy);
  const names = wrong[0]?.multipliedBy?.join(', ');
  if (names === undefined) return [];
  const description = message('resilience.weak.unfaulted.replicas.total', {
    request: tally.name,
    places: keysOf(wrong),
    names,
  });
  const remedy = message('resilience.write.fix.replicas');
  return [{ kind: 'repeated-write', tally, discrepancy: { description, remedy, writes: [], lacking: [], wrong } }];
}

/** What a retest must count again: the request's destinations, and above all those that showed the weak spot. */
function pinnedBy(finding: Finding, summary: AuditSummary | null, jobStates: readonly PinnedDestination[]) {
  const { tally, discrepancy } = finding;
  const usual = destinationsToPin(summary);
  const isStuck = discrepancy.writes.some(({ stuck }) => stuck.length > 0);
  const isInvolved = ({ name, request }: PinnedDestination): boolean =>
    request === tally.name && placesOf(finding).some(({ key }) => key === name);
  const pinned = new Map(usual.flatMap((one) => (one.request === tally.name ? [[one.name, one]] : [])));
  for (const { states: all = [], ...one } of destinationsOf(summary).filter(isInvolved)) {
    // Flags stand for the state only where there is no state field. A fix may well change them.
    const states = isStuck && !all.some(isOfStateField) ? all : all.filter(isOfStateField);
    pinned.set(one.name, { ...one, ...(states.length > 0 && { states }) });
  }
  return [...pinned.values(), ...jobStates.filter(isInvolved)];
}

/** Why the counts do not clear the check, although they show nothing wrong. */
function gapIn(tallies: readonly Tally[], check: AuditedCheck): Inconclusive | null {
  if (tallies.length === 0) return inconclusive(message('resilience.audit.uncounted'), { isFinal: true });
  const [unread] = tallies.flatMap((tally) => tally.unread);
  if (unread !== undefined) return inconclusive(message('resilience.audit.unread', { name: unread.key }));
  const short = tallies.flatMap(({ totals }) => totals).find(({ mayBeCoalesced }) => mayBeCoalesced);
  if (short !== undefined)
    return inconclusive(message('resilience.audit.may-coalesce', { name: short.destination.key }), {
      isContrary: true,
      isFinal: true,
    });
  // Without marks, a write that a retry doubled looks like a failed one that was stored.
  const ahead = tallies.flatMap(({ totals, marked }) =>
    totals.filter(
      ({ surplus, stored, acknowledged, allowsSurplus }) =>
        (surplus > 0 && !allowsSurplus) || (check.hasSurvivor && marked.length === 0 && stored > acknowledged),
    ),
  )[0];
  if (ahead !== undefined) {
    const { destination, stored, acknowledged, failed } = ahead;
    return inconclusive(message('resilience.audit.ahead', { name: destination.key, stored, acknowledged, failed }));
  }
  return tallies.some((tally) => check.isMetBy(tally)) ? null : inconclusive(message('resilience.said.no-write-cut'));
}

function weaknessOf({ kind, tally, discrepancy }: Finding, audit: Audit, check: AuditedCheck): Weakness {
  const { description: said, label, remedy, writes } = discrepancy;
  const proof = proofOf(tally, discrepancy, audit, check);
  // The diagram is of the write around which the most was seen.
  const steps = proof.writes.map((write) => write.steps ?? []).reduce((a, b) => (b.length > a.length ? b : a), []);
  const watchedMs = check.since(maxOf(tally.writes.map(({ atMs }) => atMs)));
  const topic = kind === 'repeated-write' ? kind : check.isWorker && kind === 'lost-work' ? kind : undefined;
  const evidence = writes.length > 0 &&
    watchedMs >= 0 && { evidence: { steps, faultMs: check.since(check.during.endMs), watchedMs } };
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
  // A long period is sampled evenly, but every wrong write is kept.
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
      ...(write.stuck.length > 0 && {
        states: marked.map((place) => write.stuck.find(({ destination }) => destination === place)?.state ?? null),
      }),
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
