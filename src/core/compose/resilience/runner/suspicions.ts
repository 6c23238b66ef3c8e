/** Writes that are missing, but may still be late. They are shown while their time passes, and decide nothing. Pure. */
import { isIncomplete, keysOf, stuckPlacesOf } from '../audit/outcome.ts';
import { talliesOf, type Tally } from '../audit/tally.ts';
import { isOnEdge, type ServiceEdge } from '../edge.ts';
import { maxOf } from '../facts/calls.ts';
import { timed, type ResilienceMessage } from '../message.ts';
import type { Job } from '../planning/schedule.ts';
import type { FaultName } from '../recording/events.ts';
import type { Run } from './run.ts';

export type Suspicion = ServiceEdge & { fault: FaultName; said: ResilienceMessage };

/** A backlog shrinks from count to count. What is missing has stayed the same for this long, beyond the normal lag. */
const UNCHANGED_MS = 2_000;

/** While the trial's writes go on, only those that ended by `endMs` count. They are late until `dueMs`. */
type Watched = {
  job: Job;
  said?: ResilienceMessage | undefined;
  endMs: number;
  dueMs: number;
  changedMs: number;
  isShown: boolean;
};

export class Suspicions {
  readonly #byTrial = new Map<number, Watched>();

  get all(): Suspicion[] {
    return [...this.#byTrial.values()].flatMap(({ job: { fault, subjects }, said, isShown }) =>
      isShown && said ? subjects.slice(0, 1).map((subject) => ({ ...subject, fault, said })) : [],
    );
  }

  /** When the time of the last missing write is up. */
  get dueMs(): number {
    return maxOf([...this.#byTrial.values()].flatMap(({ dueMs, isShown }) => (isShown ? dueMs : [])));
  }

  /**
   * Whether a restart would decide the fate of writes that a network fault has left late: it may drop a retry that waits
   * in memory, or pick up work that would have stayed stuck.
   */
  forbidRestarts(nowMs: number): boolean {
    return [...this.#byTrial.values()].some(
      ({ job, isShown, dueMs }) => isShown && job.restarts === null && nowMs < dueMs,
    );
  }

  /** Whether writes may still arrive late, and move a number that another check is reading. */
  hasLateWrites(nowMs: number): boolean {
    return [...this.#byTrial.values()].some(({ said, dueMs }) => said !== undefined && nowMs < dueMs);
  }

  /** Whether the last count lacked some of the trial's writes. */
  isPending(trial: number): boolean {
    return this.#byTrial.get(trial)?.said !== undefined;
  }

  isShown(trial: number): boolean {
    return this.#byTrial.get(trial)?.isShown === true;
  }

  /** Follows the trial's writes up to `endMs`, or all of them once they have been paused. */
  watch({ assessment, nowMs }: Run, trial: number, job: Job, endMs = Infinity): void {
    const dueMs = nowMs + assessment.audit.ledger.arrivalMs;
    // A restart also tests callers that have no part in the writes.
    const carriers = job.subjects.filter((one) => [...assessment.writePath].some((usage) => isOnEdge(one, usage)));
    const subjects = carriers.length > 0 ? carriers : job.subjects;
    this.#byTrial.set(trial, {
      job: { ...job, subjects },
      changedMs: nowMs,
      isShown: false,
      ...this.#byTrial.get(trial),
      endMs,
      dueMs,
    });
  }

  /** After each count. A suspicion ends when its writes arrive, or when their time is up and the check has its verdict. */
  update({ assessment: { audit }, nowMs }: Run): void {
    const lagMs = maxOf(audit.destinations.map((destination) => destination.lagMs));
    for (const [trial, watched] of this.#byTrial) {
      const period = audit.periodOf(trial);
      const open = audit.ledger.openPeriod(trial, nowMs);
      const writes = open.writes.filter(({ atMs }) => atMs <= watched.endMs);
      const tallies = talliesOf(audit, period ?? { ...open, writes });
      const [said] = tallies.flatMap((tally) => missingIn(tally, period !== undefined));
      if (said === undefined) {
        [watched.said, watched.isShown] = [undefined, false];
        if (period !== undefined) this.#byTrial.delete(trial);
      } else if (JSON.stringify(said) === JSON.stringify(watched.said))
        watched.isShown ||= nowMs - watched.changedMs >= UNCHANGED_MS + lagMs;
      else [watched.said, watched.changedMs] = [said, nowMs];
    }
  }
}

/** Names the acknowledged writes that are incomplete, or else the failed ones that are half stored. */
function missingIn(tally: Tally, isCounted: boolean): ResilienceMessage[] {
  const { acknowledged, totals, name: request } = tally;
  // A counter says nothing more about a period once the next has begun.
  const short = totals.filter(({ deficit }) => deficit > 0 && !isCounted);
  const lacksAcknowledged = short.length > 0 || acknowledged.some(isIncomplete);
  const writes = (lacksAcknowledged ? acknowledged : tally.writes).filter(isIncomplete);
  const absent = [...writes.flatMap(({ missing }) => missing), ...short.map(({ destination }) => destination)];
  const destinations = [...new Set([...absent, ...stuckPlacesOf(writes)])];
  if (destinations.every((destination) => isCounted && tally.isOverdue(destination))) return [];
  const count = Math.max(writes.length, ...short.map(({ deficit }) => deficit));
  const places = keysOf(absent.length > 0 ? absent : destinations);
  const kind = lacksAcknowledged ? (absent.length > 0 ? 'missing' : 'stuck') : 'partial';
  return [
    timed(`resilience.suspicion.${kind}`, tally.arrivalMs, { count, total: acknowledged.length, request, places }),
  ];
}
