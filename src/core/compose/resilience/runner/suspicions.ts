/** Writes that are missing, but may still be late. They are shown while their time passes, and decide nothing. Pure. */
import { ARRIVAL_MS, talliesOf, type Tally } from '../audit/tally.ts';
import type { ServiceEdge } from '../edge.ts';
import { maxOf } from '../facts/calls.ts';
import { timed, type ResilienceMessage } from '../message.ts';
import type { Job } from '../planning/schedule.ts';
import type { FaultName } from '../recording/events.ts';
import type { Assessment } from '../result/assessment.ts';

export type Suspicion = ServiceEdge & { fault: FaultName; said: ResilienceMessage };

/** A backlog shrinks from count to count. What is missing has stayed the same for this long, beyond the normal lag. */
const UNCHANGED_MS = 2_000;

type Watched = { job: Job; said?: ResilienceMessage; endMs: number; changedMs: number; isShown: boolean };

export class Suspicions {
  readonly #byTrial = new Map<number, Watched>();

  get all(): Suspicion[] {
    return [...this.#byTrial.values()].flatMap(({ job: { fault, subjects }, said, isShown }) =>
      isShown && said ? subjects.slice(0, 1).map((subject) => ({ ...subject, fault, said })) : [],
    );
  }

  /** When the time of the last missing write is up. */
  get dueMs(): number {
    return maxOf([...this.#byTrial.values()].flatMap(({ endMs, isShown }) => (isShown ? endMs + ARRIVAL_MS : [])));
  }

  /** Follows a trial whose writes have ended. */
  watch(trial: number, job: Job, nowMs: number): void {
    this.#byTrial.set(trial, { job, endMs: nowMs, changedMs: nowMs, isShown: false });
  }

  /** After each count. A suspicion ends when its writes arrive, or when their time is up and the check has its verdict. */
  update({ audit }: Assessment, nowMs: number): void {
    const lagMs = maxOf(audit.destinations.map((destination) => destination.lagMs));
    for (const [trial, watched] of this.#byTrial) {
      const period = audit.periodOf(trial);
      const [said] = talliesOf(audit, period ?? audit.ledger.openPeriod(trial, nowMs)).flatMap(missingIn);
      if (said === undefined) {
        watched.isShown = false;
        if (period !== undefined) this.#byTrial.delete(trial);
      } else if (JSON.stringify(said) === JSON.stringify(watched.said))
        watched.isShown ||= nowMs - watched.changedMs >= UNCHANGED_MS + lagMs;
      else [watched.said, watched.changedMs] = [said, nowMs];
    }
  }
}

function missingIn(tally: Tally): ResilienceMessage[] {
  const { acknowledged, totals, name: request } = tally;
  const writes = acknowledged.filter(({ missing }) => missing.length > 0);
  const short = totals.filter(({ deficit }) => deficit > 0);
  const lacking = [...writes.flatMap(({ missing }) => missing), ...short.map(({ destination }) => destination)];
  const destinations = [...new Set(lacking)];
  if (destinations.every((destination) => tally.isOverdue(destination))) return [];
  const count = Math.max(writes.length, ...short.map(({ deficit }) => deficit));
  const places = destinations.map(({ key }) => key).join(', ');
  return [timed('resilience.suspicion.missing', ARRIVAL_MS, { count, total: acknowledged.length, request, places })];
}
