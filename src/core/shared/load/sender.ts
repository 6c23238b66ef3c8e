/**
 * Schedules the requests of a load test. An open loop sends on a schedule, regardless of responses. In a closed loop,
 * each simulated user waits for its response before it sends again. The caller owns the sockets and timers.
 *
 * - `now` is monotonic time.
 * - *Run time* is `now - clock.offsetMs`. It is 0 at the end of the warm-up, and excludes pauses.
 * - A *slot* is the index that identifies a request while it is in flight.
 */
import type { Random } from '#protocol/step.ts';
import { createArrivals, type Arrivals } from './arrival-schedule.ts';
import { InFlightRequests, RunClock } from './in-flight-requests.ts';
import type { LoadPlan } from './load-plan.ts';
import { SecondRecorder } from './second-recorder.ts';

export type SenderOptions = {
  plan: LoadPlan;
  random: Random;
  /** Returns the monotonic time in ms. */
  nowMs(): number;
  /** Sends a request. Its outcome must be reported asynchronously, by `ended(slot, …)`. */
  send(slot: number): void;
};

export type Sender = {
  readonly recorder: SecondRecorder;
  readonly clock: RunClock;
  readonly flights: InFlightRequests;
  /** Sends all requests that are due. */
  tick(): void;
  ended(slot: number, error: string | null, worker: string | null): void;
  stop(): void;
  /** Replaces an open loop's rate and shape for the rest of the run. */
  setRate(rate: number): void;
  /** When the next request is due, on the clock of `nowMs`; Infinity if none is scheduled. */
  nextDueMs(): number;
  /** Whether no more requests will be sent. */
  exhausted(): boolean;
};

/** Creates a sender. Its run starts immediately, with the warm-up. */
export function createSender(options: SenderOptions): Sender {
  const { plan, nowMs } = options;
  const clock = new RunClock(nowMs(), plan.warmupMs);
  const recorder = new SecondRecorder(plan.timeoutMs);
  // In a closed loop, each user has at most one request in flight.
  const max = plan.loop.kind === 'closed' ? plan.loop.users : plan.inFlightMax;
  const flights = new InFlightRequests({ max, recorder, clock, nowMs: nowMs() });
  const common = { options, clock, recorder, flights };
  const loop = plan.loop.kind === 'open' ? openLoop(common, plan.loop) : closedLoop(common, plan.loop);
  return { recorder, clock, flights, ...loop };
}

type Common = { options: SenderOptions; clock: RunClock; recorder: SecondRecorder; flights: InFlightRequests };

function openLoop({ options, clock, recorder, flights }: Common, load: Extract<LoadPlan['loop'], { kind: 'open' }>) {
  const { plan, random, nowMs, send } = options;
  let arrivals: Arrivals = createArrivals({ load, durationMs: plan.durationMs, warmupMs: plan.warmupMs, random });
  const requestsMax = plan.requestsMax ?? Infinity;
  const { retries = 0 } = plan;
  /** Remaining retries of each in-flight request, indexed by its slot in `flights`. */
  const retriesLeft: number[] = [];
  /** Run time of the next arrival; Infinity once the run is over or stopped. */
  let due = arrivals();
  let offered = 0;
  let isStopped = false;
  const isExhausted = (): boolean => due === Infinity || offered >= requestsMax;

  /** Sends a request that was due at run time `dueMs`. At the in-flight limit, counts it as not sent instead. */
  const request = (dueMs: number, now: number, retryBudget: number): void => {
    const second = Math.floor(dueMs / 1_000);
    const counters = recorder.at(second);
    counters.offered += 1;
    offered += 1;
    if (flights.full) {
      counters.notSent += 1;
      counters.failed += 1;
      return;
    }
    const slot = flights.begin(dueMs + clock.offsetMs, second, now);
    retriesLeft[slot] = retryBudget;
    send(slot);
  };

  return {
    tick(): void {
      let now = nowMs();
      flights.integrate(now);
      if (clock.paused) return;
      while (due <= now - clock.offsetMs && offered < requestsMax) {
        request(due, now, retries);
        due = arrivals();
        // Read the clock again: sending takes time, which the next request's timestamps must include.
        now = nowMs();
      }
    },
    ended(slot: number, error: string | null, worker: string | null): void {
      const now = nowMs();
      const left = retriesLeft[slot] ?? 0;
      flights.end(slot, now, error, worker);
      const shouldRetry = error !== null && left > 0 && !isExhausted() && !clock.paused;
      if (shouldRetry) request(now - clock.offsetMs, now, left - 1);
    },
    stop(): void {
      due = Infinity;
      isStopped = true;
    },
    setRate(rate: number): void {
      if (isStopped) return;
      const fromMs = clock.runMs(nowMs());
      const shape = { kind: load.shape.kind === 'constant' ? 'constant' : 'poisson' } as const;
      const rest = createArrivals({ load: { rate, shape }, durationMs: plan.durationMs - fromMs, warmupMs: 0, random });
      arrivals = () => fromMs + rest();
      due = arrivals();
    },
    nextDueMs: () => (clock.paused ? Infinity : due + clock.offsetMs),
    exhausted: isExhausted,
  };
}

/** How long a simulated user waits after an error. Without this backoff, it would retry in a tight loop. */
const AFTER_ERROR_MS = 100;

/** Minimum length of an outage, in ms. Shorter runs of failures are already covered by the error ratio. */
const OUTAGE_MIN_MS = 1_000;

/**
 * Measures periods without a successful response. A closed loop sends few requests during an outage, so its error ratio
 * understates the outage.
 */
class OutageMeter {
  #lastSuccessMs = 0;
  #outage: { sinceMs: number; countedToMs: number } | null = null;

  succeeded(runMs: number): void {
    this.#lastSuccessMs = Math.max(0, runMs);
    this.#outage = null;
  }

  /** Records a failure. Returns the milliseconds to add to the total outage time. */
  failed(sentMs: number, runMs: number): number {
    const sinceMs = Math.max(sentMs, this.#lastSuccessMs);
    const outage = (this.#outage ??= { sinceMs, countedToMs: sinceMs });
    if (runMs - outage.sinceMs < OUTAGE_MIN_MS) return 0;
    const addedMs = runMs - outage.countedToMs;
    outage.countedToMs = runMs;
    return addedMs;
  }
}

function closedLoop(
  { options, clock, recorder, flights }: Common,
  load: Extract<LoadPlan['loop'], { kind: 'closed' }>,
) {
  const { plan, nowMs, send } = options;
  const requestsMax = plan.requestsMax ?? Infinity;
  const errorBackoffMs = Math.max(AFTER_ERROR_MS, load.thinkMs);
  /** FIFO queues of the users' next send times: `thinking` after a success, and `recovering` after an error. */
  const thinking: number[] = Array.from({ length: load.users }, () => -plan.warmupMs);
  const recovering: number[] = [];
  /** For each queue, the index of its first entry that has not been sent. */
  let heads = { thinking: 0, recovering: 0 };
  /** Run time at which each in-flight request was sent, indexed by its slot in `flights`. */
  const sentMs = new Float64Array(load.users);
  const outages = new OutageMeter();
  let sent = 0;
  let stopped = false;

  const isFinished = (runMs: number): boolean => stopped || sent >= requestsMax || runMs >= plan.durationMs;
  /** Sends the due requests of a queue, starting at index `head`. Returns the new head. */
  function sendDue(queue: number[], head: number, now: number): number {
    let next = head;
    while (next < queue.length && (queue[next] ?? Infinity) <= now - clock.offsetMs) {
      const runMs = now - clock.offsetMs;
      if (isFinished(runMs)) break;
      next += 1;
      sent += 1;
      const second = Math.floor(runMs / 1_000);
      recorder.at(second).offered += 1;
      const slot = flights.begin(now, second, now);
      sentMs[slot] = runMs;
      send(slot);
    }
    // Remove consumed entries only in bulk, because removing from the front of an array is slow.
    if (next < 10_000) return next;
    queue.splice(0, next);
    return 0;
  }

  return {
    tick(): void {
      const now = nowMs();
      flights.integrate(now);
      if (clock.paused || isFinished(now - clock.offsetMs)) return;
      heads = {
        thinking: sendDue(thinking, heads.thinking, now),
        recovering: sendDue(recovering, heads.recovering, now),
      };
    },
    ended(slot: number, error: string | null, worker: string | null): void {
      const now = nowMs();
      const runMs = now - clock.offsetMs;
      flights.end(slot, now, error, worker);
      if (error === null) {
        outages.succeeded(runMs);
        thinking.push(runMs + load.thinkMs);
        return;
      }
      const toMs = Math.min(runMs, plan.durationMs);
      const outageMs = outages.failed(sentMs[slot] ?? runMs, toMs);
      if (outageMs > 0) recorder.addOutage(toMs - outageMs, toMs);
      recovering.push(runMs + errorBackoffMs);
    },
    stop(): void {
      stopped = true;
    },
    setRate: (): void => undefined,
    nextDueMs(): number {
      if (clock.paused) return Infinity;
      const next = Math.min(thinking[heads.thinking] ?? Infinity, recovering[heads.recovering] ?? Infinity);
      return next + clock.offsetMs;
    },
    exhausted: () => isFinished(clock.runMs(nowMs())),
  };
}
