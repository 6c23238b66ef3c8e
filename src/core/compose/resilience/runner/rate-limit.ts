/** What a run does when the project throttles the user's requests: it waits, and repeats the checks at a lower rate. Pure. */
import { OrreryError } from '#protocol/errors.ts';
import type { ServiceEdge } from '../edge.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { Job } from '../planning/schedule.ts';
import { awaitEffects, repair, withReason } from './repair.ts';
import type { Procedure, Run } from './run.ts';

/** A service may respond with 429 because of the fault itself, at any rate. */
const MAX_ATTEMPTS = 3;
/** Rejections that have lasted this long are not those of a limit that announced when it ends. */
const LASTING_MS = 60_000;
/** An observation has at least this many copies of each request. */
const OBSERVED_ROUNDS = 6;

/** Waits until requests have been accepted for this long without a break, and returns since when. Throws `project-unwell`. */
export function* awaitAccepted(run: Run, beganMs: number, forMs: number): Procedure<number> {
  const { responses } = run.timeline;
  const sinceMs = (): number => Math.max(beganMs, responses.limit?.untilMs ?? 0);
  const isOver = (): boolean => run.nowMs - sinceMs() >= Math.max(forMs, OBSERVED_ROUNDS * responses.roundMs);
  yield* run.until(() => responses.limit?.isUsedUp === true || isOver());
  if (responses.limit?.isUsedUp)
    throw new OrreryError('project-unwell', {
      reason: `the quota of ${responses.limit.request} is used up; raise its rate limit, or wait and set a lower --rate`,
    });
  return sinceMs();
}

export class RateLimitHandler {
  readonly #run: Run;
  readonly #attempts = new Map<Job, number>();
  #handled: unknown = null;
  /** The checks whose callers were last restarted because of lasting rejections. */
  #suspects: ServiceEdge[] = [];

  constructor(run: Run) {
    this.#run = run;
  }

  /** Whether a request has been throttled since the last `waitOut`. */
  get isHit(): boolean {
    return this.#run.timeline.responses.limit !== this.#handled;
  }

  get wait(): ResilienceMessage {
    return message('resilience.wait.rate-limit', { request: this.#run.timeline.responses.limit?.request ?? '' });
  }

  /** Why the run has to end; null unless the quota is used up. */
  get exhaustion(): ResilienceMessage | null {
    const { limit } = this.#run.timeline.responses;
    return limit?.isUsedUp ? message('resilience.note.quota', { request: limit.request }) : null;
  }

  /** Ends the trials of the jobs that the runner has dropped, and waits for the limit. Returns the jobs to run again. */
  *waitOut(jobs: readonly Job[]): Procedure<Job[]> {
    const run = this.#run;
    const { responses } = run.timeline;
    const [{ limit, gapMs }, startMs] = [responses, run.nowMs];
    if (limit !== null && !limit.isUsedUp && gapMs > 0) {
      const values = { request: limit.request, rate: `${Math.floor(60_000 / gapMs)}/min` };
      run.record({ type: 'note', note: message('resilience.note.throttled', values) });
    }
    yield* this.#abandon();
    // A limit on writes is seen to have ended only by sending them.
    yield* run.perform({ type: 'send-writes', requests: run.timeline.responses.writers });
    yield* this.#awaitEnd();
    if (this.exhaustion !== null && run.nowMs - startMs >= LASTING_MS) yield* this.#restartSuspects(jobs);
    this.#handled = responses.limit;
    yield* run.perform({ type: 'send-writes', requests: [] });
    for (const job of jobs) this.#attempts.set(job, (this.#attempts.get(job) ?? 0) + 1);
    return jobs.filter((job) => (this.#attempts.get(job) ?? 0) < MAX_ATTEMPTS);
  }

  *#awaitEnd(): Procedure {
    const run = this.#run;
    yield* run.until(
      () => run.nowMs >= run.timeline.responses.throttledUntilMs || this.exhaustion !== null || run.isInterrupted,
    );
  }

  /**
   * A fault can leave a limiter shut, as one that leaks its slots. A restart opens it, but also renews a quota. The
   * repeated check tells them apart: a quota lasts as long as it did before, and earlier rejections are failures.
   */
  *#restartSuspects(jobs: readonly Job[]): Procedure {
    const run = this.#run;
    const wasQuota = this.#suspects.length > 0 && this.#suspects.every((one) => run.assessment.known(one).size === 0);
    if (wasQuota || run.isInterrupted) return;
    this.#suspects = jobs.flatMap(({ subjects }) => subjects.filter(({ from }) => run.assessment.normal?.serves(from)));
    if (this.#suspects.length === 0) return;
    const callers = this.#suspects.map(({ from }) => from);
    yield* repair(run, this, withReason(callers, 'requests'));
    yield* run.perform({ type: 'resume-requests' });
    yield* this.#awaitEnd();
  }

  *#abandon(): Procedure {
    const run = this.#run;
    const trials = [...run.assessment.trials];
    for (const [trial, { open, subjects }] of trials) {
      if (open.size === 0) continue;
      run.record({ type: 'trial-failed', trial, reason: message('resilience.said.throttled') });
      for (const subject of subjects) run.record({ type: 'check-ended', trial, subject });
    }
    [run.step, run.restarter] = ['trying', null];
    yield* run.perform({ type: 'hurry', requests: [] }, { type: 'heal', trial: null });
    // An injection in flight may end after the first healing.
    yield* awaitEffects(run);
    yield* run.perform({ type: 'heal', trial: null });
  }
}
