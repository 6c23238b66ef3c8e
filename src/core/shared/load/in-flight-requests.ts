/** Tracks in-flight requests: their timestamps, their number over time, and what a closed-loop client would measure. */
import type { OpenSecond, SecondRecorder } from './second-recorder.ts';

/** Converts monotonic time to run time, which stops during a pause. Run time is 0 at the end of the warm-up. */
export class RunClock {
  offsetMs: number;
  #pausedAtMs: number | null = null;

  constructor(startMs: number, warmupMs: number) {
    this.offsetMs = startMs + warmupMs;
  }

  get paused(): boolean {
    return this.#pausedAtMs !== null;
  }

  runMs(nowMs: number): number {
    return (this.#pausedAtMs ?? nowMs) - this.offsetMs;
  }

  second(nowMs: number): number {
    return Math.floor(this.runMs(nowMs) / 1_000);
  }

  pause(nowMs: number): void {
    this.#pausedAtMs ??= nowMs;
  }

  resume(nowMs: number): void {
    if (this.#pausedAtMs !== null) this.offsetMs += nowMs - this.#pausedAtMs;
    this.#pausedAtMs = null;
  }
}

/**
 * Tracks each request in a slot, which is an index into preallocated arrays. The arrays hold the request's due time,
 * its send time and the second in which it was due. Measurements go to the recorder's per-second counters.
 */
export class InFlightRequests {
  readonly #dueMs: Float64Array;
  readonly #sentMs: Float64Array;
  readonly #second: Int32Array;
  /** Stack of free slots: the first `length − #count` entries. */
  readonly #freeSlots: Int32Array;
  readonly #recorder: SecondRecorder;
  readonly #clock: RunClock;
  #count = 0;
  /** Run time up to which the in-flight count has been integrated. */
  #integratedToMs: number;
  /** Slot of the request that the simulated closed-loop client is waiting for; −1 if that client is idle. */
  #closedLoopSlot = -1;

  constructor(options: { max: number; recorder: SecondRecorder; clock: RunClock; nowMs: number }) {
    this.#dueMs = new Float64Array(options.max);
    this.#sentMs = new Float64Array(options.max);
    this.#second = new Int32Array(options.max);
    this.#freeSlots = Int32Array.from({ length: options.max }, (_, index) => options.max - 1 - index);
    this.#recorder = options.recorder;
    this.#clock = options.clock;
    this.#integratedToMs = options.clock.runMs(options.nowMs);
  }

  get count(): number {
    return this.#count;
  }

  get full(): boolean {
    return this.#count === this.#freeSlots.length;
  }

  /** Returns the counters of the second in which the request in `slot` was scheduled to be sent. */
  dueSecond(slot: number): OpenSecond {
    return this.#recorder.at(this.#second[slot] ?? 0);
  }

  /** Records a request sent now; returns the slot to pass to `end`. */
  begin(dueMs: number, second: number, nowMs: number): number {
    this.integrate(nowMs);
    const slot = this.#freeSlots[this.#freeSlots.length - 1 - this.#count] ?? 0;
    this.#count += 1;
    this.#dueMs[slot] = dueMs;
    this.#sentMs[slot] = nowMs;
    this.#second[slot] = second;
    if (this.#closedLoopSlot === -1) this.#closedLoopSlot = slot;
    this.#recorder.at(this.#clock.second(nowMs)).sent += 1;
    const due = this.#recorder.at(second);
    due.lag.add((nowMs - dueMs) * 1_000);
    due.openRequests += 1;
    return slot;
  }

  /** Records a request's outcome; `error` is null on success. */
  end(slot: number, nowMs: number, error: string | null, worker: string | null): void {
    this.integrate(nowMs);
    this.#count -= 1;
    this.#freeSlots[this.#freeSlots.length - 1 - this.#count] = slot;
    const serviceMs = nowMs - (this.#sentMs[slot] ?? nowMs);
    const intendedUs = (nowMs - (this.#dueMs[slot] ?? nowMs)) * 1_000;
    const isClosedLoopRequest = this.#closedLoopSlot === slot;
    if (isClosedLoopRequest) this.#closedLoopSlot = -1;
    const ended = this.#recorder.at(this.#clock.second(nowMs));
    ended.serviceMs += serviceMs;
    const dueSecond = this.#second[slot] ?? 0;
    const due = this.#recorder.at(dueSecond);
    if (error === null) ended.ok += 1;
    // If a warm-up request fails after the warm-up has ended, still count the error in the warm-up.
    else (dueSecond < 0 ? due : ended).error(error);
    due.openRequests -= 1;
    if (error === null) {
      // `intended` is the latency from the scheduled time, `service` from the send time. `naive` holds only what the
      // simulated closed-loop client sees.
      due.intended.add(intendedUs);
      due.service.add(serviceMs * 1_000);
      if (isClosedLoopRequest) due.naive.add(serviceMs * 1_000);
      if (worker !== null) due.worker(worker, intendedUs);
    } else due.failed += 1;
  }

  /**
   * Adds in-flight count × elapsed time to the current second, for computing the mean in-flight count. Paused time is
   * excluded.
   */
  integrate(nowMs: number): void {
    const runMs = this.#clock.runMs(nowMs);
    const elapsedMs = runMs - this.#integratedToMs;
    const second = this.#recorder.at(this.#clock.second(nowMs));
    second.inFlight = this.#count;
    if (elapsedMs <= 0) return;
    second.inFlightMs += this.#count * elapsedMs;
    second.watchedMs += elapsedMs;
    this.#integratedToMs = runMs;
  }
}
