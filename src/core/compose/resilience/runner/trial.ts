/** Runs one trial: injects its fault, holds it until the claims are decided, heals it, and watches the recovery. Pure. */
import { OUTSIDE } from '../../../shared/services/traffic.ts';
import { awaitedBy } from '../claims/verdict.ts';
import type { ServiceEdge } from '../edge.ts';
import { REPORTED_WITHIN_MS } from '../facts/calls.ts';
import { DELAY_MS, type CheckFacts } from '../facts/check-facts.ts';
import { isRare, nextRequestWithinMs } from '../facts/traffic-pattern.ts';
import { typicalCount, type Usage } from '../facts/usage.ts';
import { ownsOf } from '../facts/write-path.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { EventOf } from '../recording/events.ts';
import { FAULTS, linkFault, minimumMs, specOf } from '../planning/faults.ts';
import { exclusively } from './repair.ts';
import type { Action, Procedure, Run } from './run.ts';
import { watchWorkers } from './worker-exits.ts';
import type { Job } from '../planning/schedule.ts';

/** A health check can take 10 s, so one that starts now has ended when a typical hang does. */
const HEALTH_CHECK_AFTER_MS = 23_000;
/** How much longer a request should take, so that it is in flight when its service is stopped. */
const STRETCH_MS = 800;
/** Maximum wait for the requests that show whether the service tolerates that. */
const CONTROL_MS = 5_000;
/** Covers a `stop_grace_period` far above the default. */
const STOP_MS = 120_000;

export class TrialRun {
  readonly #run: Run;
  readonly #job: Job;
  readonly #subjects: ServiceEdge[];
  readonly id: number;

  constructor(run: Run, job: Job, subjects = job.subjects, isFollowUp = job.isFollowUp === true) {
    [this.#run, this.#job, this.#subjects, this.id] = [run, job, subjects, run.assessment.trialCount + 1];
    run.record({ type: 'trial', trial: this.id, fault: job.fault, subjects, ...(isFollowUp && { isFollowUp }) });
  }

  *applyFault(newAddress = true): Procedure {
    const { restarts: names } = this.#job;
    const wait = names === null ? message('resilience.wait.fault') : message('resilience.wait.restart', { names });
    const [applying, from] = [this.#run.waitingFor(wait, this.#apply(newAddress)), this.#subjects[0]?.from ?? ''];
    if (this.#job.fault !== 'hung') return yield* applying;
    yield* this.#run.beside(applying, (isOver) => watchWorkers(this.#run, from, isOver));
  }

  *#apply(newAddress: boolean): Procedure {
    const { fault, restarts } = this.#job;
    if (restarts === null) yield* this.#holdNetworkFault();
    else if (fault === 'restarted') yield* this.#restart(restarts, newAddress);
    else
      yield* exclusively(this.#run, this.#job, () =>
        fault === 'start' ? this.#start(restarts) : this.#stop(restarts),
      );
    if (fault === 'restarted') this.#enter('healing');
    this.#enter('healed');
  }

  *watchRecovery(): Procedure {
    let open = this.#subjects;
    yield* this.#run.untilJudged(() => {
      const decided = open.filter((subject) => !awaitedBy(this.#facts(subject)).has('recovery'));
      for (const subject of decided) this.#run.record({ type: 'check-ended', trial: this.id, subject });
      open = open.filter((subject) => !decided.includes(subject));
      return open.length === 0;
    });
  }

  *#holdNetworkFault(): Procedure {
    const { fault } = this.#job;
    const { usage } = this.#facts();
    const maxMs = FAULTS[fault].maxMs + nextRequestWithinMs(usage.traffic);
    if (yield* this.#inject([specOf(fault, usage, maxMs)])) yield* this.#hold(maxMs, minimumMs(fault, usage));
    yield* this.#heal();
  }

  *#restart(service: string, newAddress: boolean): Procedure {
    this.#fail(yield* this.#run.perform({ type: 'restart', service, ...(newAddress && { newAddress }) }));
  }

  /** Delays the service's calls, so that the stop meets requests in flight. */
  *#stop(service: string): Procedure {
    const run = this.#run;
    const { usages, normal } = this.#facts();
    const busy = usages.filter((usage) => usage.parents.size > 0 && !isRare(usage.traffic));
    const own = busy.flatMap(({ origins }) => origins.flatMap((origin) => ownsOf(normal, origin)));
    const delays = busy
      .map((usage) => ({ usage, delayMs: this.#tolerableDelayMs(usage, busy, own.length > 0) }))
      .filter(({ delayMs }) => delayMs > 0);
    yield* this.#inject(
      delays.map(({ usage, delayMs }) => linkFault(usage, STOP_MS, { delayMs, delayOn: 'requests' })),
    );
    run.start({ type: 'hurry', requests: [...new Set(own)] });
    yield* this.#awaitControl(busy.length > 0);
    const [signalMs, restart] = [run.nowMs, this.#signal({ type: 'restart', service })];
    const hasExited = (): boolean =>
      run.timeline.exits.some((exit) => exit.service === service && exit.atMs >= signalMs);
    yield* run.until(() => run.outcomes.has(restart) || hasExited());
    run.start({ type: 'hurry', requests: [] });
    yield* this.#heal();
    yield* run.until(() => run.outcomes.has(restart));
  }

  /** The first requests are the control: if they fail, the cause is the delay and not the stop. */
  *#awaitControl(isDelayed: boolean): Procedure {
    const run = this.#run;
    const controlEndMs = run.nowMs + STRETCH_MS;
    const hasControlEnded = (): boolean =>
      this.#facts().requests.every(({ startMs, endMs }) => startMs > controlEndMs || endMs !== null);
    yield* run.wait(isDelayed ? STRETCH_MS + REPORTED_WITHIN_MS : 0);
    yield* run.until(hasControlEnded, CONTROL_MS);
  }

  /**
   * The delay must stay well below the caller's timeouts, also for a login of several round trips. Hurried requests are
   * always in flight, so they need less. A repeat is gentler still.
   */
  #tolerableDelayMs(usage: Usage, all: readonly Usage[], isHurried: boolean): number {
    const { assessment } = this.#run;
    if (assessment.known(usage).has('fails-when-slow')) return 0;
    const hung = isHurried ? null : (assessment.cell(usage, 'hung')?.patience ?? null);
    const safeMs = Math.max(DELAY_MS, (hung?.givesUpAfterMs ?? hung?.longestWaitMs ?? 0) / 5);
    const limitMs = this.#job.isAlone ? Math.min(safeMs, (isHurried ? DELAY_MS : STRETCH_MS) / 2) : safeMs;
    const callsOf = (name: string): number =>
      all.reduce((sum, { parents }) => sum + typicalCount(parents.get(name)), 0);
    return Math.ceil(Math.min(limitMs, STRETCH_MS / Math.max(1, ...[...usage.parents.keys()].map(callsOf))));
  }

  *#start(service: string): Procedure {
    const run = this.#run;
    const { without } = this.#job;
    if (without !== undefined) {
      const sinceMs = run.nowMs;
      const restart = this.#signal({ type: 'restart', service, without });
      // The restart goes on waiting for a service that has exited.
      yield* run.until(
        () => run.outcomes.has(restart) || without.every((one) => run.timeline.startedMs(one) > sinceMs),
      );
      return this.#enter('healing');
    }
    const dependencies = this.#job.usages.filter(
      ({ from, to }) => from === service && to !== service && to !== OUTSIDE,
    );
    const { maxMs } = FAULTS.start;
    if (yield* this.#inject(dependencies.map((usage) => linkFault(usage, maxMs, { refusalShare: 1 })))) {
      // The restart ends only when the service is healthy, which it may not be without its dependencies.
      this.#signal({ type: 'restart', service });
      yield* this.#hold(maxMs);
    }
    yield* this.#heal();
  }

  /** Returns the effect, which is still in flight. */
  #signal(action: Extract<Action, { type: 'restart' }>): number {
    this.#enter('signalled');
    return this.#run.start(action);
  }

  /** Keeps the fault for `minMs` and while a claim waits for it, and runs the health checks if one asks for them. */
  *#hold(maxMs: number, minMs = 0): Procedure {
    const run = this.#run;
    const earliestEndMs = run.nowMs + minMs;
    let healthCheck: number | null = null;
    const isChecking = (): boolean => healthCheck !== null && !run.outcomes.has(healthCheck);
    const isDecided = (): boolean => {
      const facts = this.#facts();
      // A caller that has exited has no connection left to give up.
      const isTooShort = run.nowMs < earliestEndMs && facts.exits.length === 0;
      if (isTooShort && facts.faultMs < HEALTH_CHECK_AFTER_MS) return false;
      const awaited = awaitedBy(facts);
      if (awaited.has('health') && (!awaited.has('fault') || facts.faultMs >= HEALTH_CHECK_AFTER_MS))
        healthCheck ??= run.start({ type: 'check-health', trial: this.id });
      return !isTooShort && !awaited.has('fault') && !isChecking();
    };
    // Most holds end at their minimum, which the backoff must not overshoot.
    if (!(yield* run.untilJudged(isDecided, Math.min(minMs, maxMs)))) yield* run.untilJudged(isDecided, maxMs - minMs);
    yield* run.until(() => !isChecking());
  }

  *#inject(specs: Extract<Action, { type: 'inject' }>['spec'][]): Procedure<boolean> {
    const failure = yield* this.#run.perform(
      ...specs.map((spec): Action => ({ type: 'inject', trial: this.id, spec })),
    );
    this.#fail(failure);
    this.#enter('injected');
    return failure === null;
  }

  *#heal(): Procedure {
    this.#enter('healing');
    this.#fail(yield* this.#run.perform({ type: 'heal', trial: this.id }));
  }

  #fail(reason: ResilienceMessage | null): void {
    if (reason !== null) this.#run.record({ type: 'trial-failed', trial: this.id, reason });
  }

  #enter(phase: EventOf<'phase'>['phase']): void {
    this.#run.record({ type: 'phase', trial: this.id, phase });
  }

  #facts(subject = this.#subjects[0] as ServiceEdge): CheckFacts {
    return this.#run.assessment.facts(this.id, subject, this.#run.nowMs);
  }
}
