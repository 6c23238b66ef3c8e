/**
 * Load-balancing policies, which select the worker for a task. `pull` considers only workers with free capacity, and
 * picks the one with the lowest response time × outstanding tasks. This beats any policy that assigns a task before a
 * slot is free (docs/algorithms.md 2). The other policies exist for comparison. They pick a worker when the task
 * arrives, regardless of capacity, like a load balancer in front of workers with their own queues.
 */
import {
  WHY_CANDIDATES_MAX,
  type BalancerPolicy,
  type Exclusion,
  type DispatchExplanation,
} from '../../../shared/protocol/balancing.ts';
import type { Random } from '../../../shared/protocol/step.ts';
import { acceptsTasks, type WorkerMember, type Members } from '../workers/worker-member.ts';
import { isGone } from '../../membership/membership.ts';
import { isEjected } from './ejection.ts';
import { weightOf, type WorkerRecord } from '../workers/worker-record.ts';

/**
 * A worker counts as one of the fastest if its response time is at most EQUAL_TIMES × the fastest time + EQUAL_MS.
 * Without this tolerance, noise would send all tasks to one worker: a cold start or a busy machine easily costs 20 ms.
 */
const EQUAL_TIMES = 1.5;
const EQUAL_MS = 20;
/**
 * Response time that the peak-ewma policy assumes for a worker that has outstanding tasks but has never responded. It
 * is huge so that the worker is picked last, as in Finagle.
 */
const UNKNOWN_MS = 1e9;

/**
 * Maximum number of candidates compared. The best of 100 is nearly the best overall, and the cap keeps a pick cheap in
 * a large pool: 1,000 workers cost no more than 200.
 */
const CANDIDATES_MAX = 100;

export type SelectionContext = {
  policy: BalancerPolicy;
  nowMs: number;
  random: Random;
  tauMs: number;
  slowStartMs: number;
  /** Panic mode: too few workers are healthy, so ejections are ignored. */
  panic: boolean;
  /** Number of a worker's tasks, both in flight and in its queue. */
  outstandingOf(node: string): number;
};

/**
 * Requirements for a task's worker. The worker must support `kind`, and must differ from `avoid`, the worker on which
 * the task last failed.
 */
export type WorkerCriteria = { kind: string; avoid: string | null };

/**
 * Under `pull`, returns a worker with free capacity; under other policies, any worker that accepts tasks. Null if none.
 */
export function chooseWorker(
  members: Members,
  criteria: WorkerCriteria,
  selection: SelectionContext,
): WorkerMember | null {
  const candidates = candidatesOf(members, criteria, selection);
  if (candidates.length <= 1) return candidates[0] ?? null;
  switch (selection.policy) {
    case 'pull':
      return pickFastest(candidates, selection);
    case 'least-outstanding':
      return pickLowestCost(candidates, selection, () => 1);
    case 'peak-ewma':
      return pickLowestCost(candidates, selection, (record, outstanding) => peakMs(record, outstanding, selection));
    case 'p2c':
      return powerOfTwoChoices(candidates, selection);
    case 'round-robin':
      return roundRobin(candidates, selection);
    case 'random':
      return weightedRandom(candidates, selection);
  }
}

/**
 * Returns the workers that may take the task. The `pull` policy requires free capacity, and returns at most
 * CANDIDATES_MAX workers, starting at a random offset.
 */
function candidatesOf(members: Members, criteria: WorkerCriteria, selection: SelectionContext): WorkerMember[] {
  const { policy, random } = selection;
  const isSampled = policy === 'pull' && members.size > CANDIDATES_MAX;
  const candidates: WorkerMember[] = [];
  for (const member of isSampled ? fromRandomOffset(members, random) : members.values()) {
    if (exclusionOf(member, criteria, selection) !== null) continue;
    candidates.push(member);
    if (isSampled && candidates.length === CANDIDATES_MAX) break;
  }
  return candidates;
}

function* fromRandomOffset(members: Members, random: Random): Generator<WorkerMember> {
  const all = [...members.values()];
  const start = Math.floor(random() * all.length);
  yield* all.slice(start);
  yield* all.slice(0, start);
}

/** Returns why the worker may not take the task, or null if it may. */
function exclusionOf(
  member: WorkerMember,
  { kind, avoid }: WorkerCriteria,
  selection: SelectionContext,
): Exclusion | null {
  const { health } = member;
  // The reason is normally the worker's health state. It is `no-link` if the worker is dead, has left, or is `ready`
  // but disconnected.
  if (!acceptsTasks(member)) return health === 'ready' || health === 'dead' || health === 'left' ? 'no-link' : health;
  if (!member.kinds.has(kind)) return 'kind';
  if (member.node === avoid) return 'tried';
  if (!selection.panic && isEjected(member.record, selection.nowMs)) return 'ejected';
  if (selection.policy === 'pull' && selection.outstandingOf(member.node) >= member.capacity) return 'full';
  return null;
}

/** Whether the worker accepts tasks and is not ejected. Its capacity is not considered. */
export function isServing(member: WorkerMember, { panic, nowMs }: Pick<SelectionContext, 'panic' | 'nowMs'>): boolean {
  return acceptsTasks(member) && (panic || !isEjected(member.record, nowMs));
}

/**
 * Picks a worker by its average response time. A worker that has never responded counts as one of the fastest. A slow
 * worker's average decays over time, so that the worker eventually gets tasks again and can show that it has recovered.
 */
function pickFastest(candidates: readonly WorkerMember[], selection: SelectionContext): WorkerMember | null {
  let fastestMs = Number.POSITIVE_INFINITY;
  for (const { record } of candidates) if (record.ewmaMs !== null) fastestMs = Math.min(fastestMs, record.ewmaMs);
  return pickLowestCost(candidates, selection, (record) => expectedMs(record, fastestMs, selection));
}

/**
 * Returns the worker with the lowest score: cost × (outstanding tasks + 1) / weight. A new worker's weight starts low
 * and ramps up (slow start). Workers that differ only in weight count as tied, and one is drawn at random in proportion
 * to its weight. Without that rule, the worker with the highest weight would get every task under light load.
 */
function pickLowestCost(
  candidates: readonly WorkerMember[],
  { outstandingOf, random, nowMs, slowStartMs }: SelectionContext,
  costOf: (record: WorkerRecord, outstanding: number) => number,
): WorkerMember | null {
  let chosen: WorkerMember | null = null;
  let lowestCost = Number.POSITIVE_INFINITY;
  let lowestUnweightedCost = Number.POSITIVE_INFINITY;
  let tiedWeight = 0;
  for (const member of candidates) {
    const outstanding = outstandingOf(member.node);
    const weight = weightOf(member.record, nowMs, slowStartMs);
    const unweightedCost = costOf(member.record, outstanding) * (outstanding + 1);
    const cost = unweightedCost / weight;
    const isTiedWithBest = unweightedCost === lowestUnweightedCost;
    if (!isTiedWithBest) {
      if (cost >= lowestCost) continue;
      // This worker beats all earlier ones, so forget the earlier ties.
      tiedWeight = 0;
    }
    lowestUnweightedCost = unweightedCost;
    lowestCost = Math.min(lowestCost, cost);
    // Pick among tied workers by weighted reservoir sampling: this worker replaces `chosen` with probability weight /
    // tiedWeight.
    tiedWeight += weight;
    const isFirstOfGroup = tiedWeight === weight;
    if (isFirstOfGroup || random() * tiedWeight < weight) chosen = member;
  }
  return chosen;
}

/**
 * Returns a worker's expected response time in ms. For a slow worker, this is its average, which decays over time
 * towards `fastestMs`. For a worker that is nearly as fast as the fastest, or has never responded, it is `fastestMs`.
 */
function expectedMs({ ewmaMs, ewmaAtMs }: WorkerRecord, fastestMs: number, { nowMs, tauMs }: SelectionContext): number {
  // `fastestMs` is infinite if no candidate has responded yet. The 1 ms floor matters because the result is multiplied
  // by the worker's load: with 0, busy and idle workers would score the same.
  const fastWorkerMs = Number.isFinite(fastestMs) ? Math.max(1, fastestMs) : 1;
  const slowAboveMs = fastestMs * EQUAL_TIMES + EQUAL_MS;
  if (ewmaMs === null || ewmaMs <= slowAboveMs) return fastWorkerMs;
  const decayedMs = fastestMs + (ewmaMs - fastestMs) * Math.exp(-(nowMs - ewmaAtMs) / tauMs);
  return decayedMs <= slowAboveMs ? fastWorkerMs : decayedMs;
}

/** Returns the worker's decayed peak response time in ms (Finagle's load metric). */
function peakMs(
  { peakMs: lastPeakMs, peakAtMs }: WorkerRecord,
  outstanding: number,
  { nowMs, tauMs }: SelectionContext,
): number {
  if (lastPeakMs === null) return outstanding === 0 ? 0 : UNKNOWN_MS;
  return lastPeakMs * Math.exp(-(nowMs - peakAtMs) / tauMs);
}

/** Power of two choices: returns the less loaded of two random workers (Mitzenmacher 2001). */
function powerOfTwoChoices(candidates: readonly WorkerMember[], selection: SelectionContext): WorkerMember | null {
  const { random, outstandingOf, nowMs, slowStartMs } = selection;
  const first = Math.floor(random() * candidates.length);
  const second = (first + 1 + Math.floor(random() * (candidates.length - 1))) % candidates.length;
  const [one, other] = [candidates[first], candidates[second]];
  if (one === undefined || other === undefined) return null;
  const costOf = ({ node, record }: WorkerMember) => (outstandingOf(node) + 1) / weightOf(record, nowMs, slowStartMs);
  const difference = costOf(one) - costOf(other);
  return difference < 0 || (difference === 0 && random() < 0.5) ? one : other;
}

/**
 * Smooth weighted round robin. Each worker's credit grows by its weight. The worker with the most credit is picked, and
 * its credit drops by the sum of all weights.
 */
function roundRobin(
  candidates: readonly WorkerMember[],
  { nowMs, slowStartMs }: SelectionContext,
): WorkerMember | null {
  let chosen: WorkerMember | null = null;
  let total = 0;
  for (const member of candidates) {
    const weight = weightOf(member.record, nowMs, slowStartMs);
    member.record.roundRobinCredit += weight;
    total += weight;
    if (chosen === null || member.record.roundRobinCredit > chosen.record.roundRobinCredit) chosen = member;
  }
  if (chosen !== null) chosen.record.roundRobinCredit -= total;
  return chosen;
}

function weightedRandom(
  candidates: readonly WorkerMember[],
  { random, nowMs, slowStartMs }: SelectionContext,
): WorkerMember | null {
  let chosen: WorkerMember | null = null;
  let total = 0;
  for (const member of candidates) {
    const weight = weightOf(member.record, nowMs, slowStartMs);
    total += weight;
    if (random() * total < weight) chosen = member;
  }
  return chosen;
}

const REASONS: Record<BalancerPolicy, DispatchExplanation['reason']> = {
  pull: 'quickest-free',
  'least-outstanding': 'fewest',
  'peak-ewma': 'lowest-time',
  p2c: 'better-of-two',
  'round-robin': 'turn',
  random: 'chance',
};

/**
 * Describes why the worker `chosen` was selected. This reads every worker's statistics, so it is called for only a
 * sample of the dispatches.
 */
export function explain(
  members: Members,
  chosen: WorkerMember,
  criteria: WorkerCriteria,
  selection: SelectionContext,
): DispatchExplanation {
  const others = [...members.values()].filter((member) => member !== chosen && !isGone(member));
  const candidates = [chosen, ...others].map((member) => {
    const excluded = member === chosen ? null : exclusionOf(member, criteria, selection);
    const { node, record } = member;
    const ewmaMs = record.ewmaMs === null ? null : Math.round(record.ewmaMs * 100) / 100;
    return { node, inFlight: selection.outstandingOf(node), ewmaMs, ...(excluded !== null && { excluded }) };
  });
  const isOnlyOne = candidates.every(({ node, excluded }) => node === chosen.node || excluded !== undefined);
  let reason = REASONS[selection.policy];
  if (criteria.avoid !== null) reason = 'other-worker';
  else if (isOnlyOne) reason = 'only-one';
  return { policy: selection.policy, reason, worker: chosen.node, candidates: candidates.slice(0, WHY_CANDIDATES_MAX) };
}
