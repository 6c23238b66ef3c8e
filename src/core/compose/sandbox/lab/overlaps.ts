/** The schedules in which a write is held while a second one, or the smoke test's reads, run. */
import type { GateVerdict } from '#protocol/call-gate.ts';
import { isFollowUp } from '../../resilience/experiments/model/plans.ts';
import type { Action } from '../../resilience/recording/experiment-events.ts';
import { LOCKED_MS, POLL_MS, stallOf, STALLED_MS } from './bench.ts';
import type { SeenCall } from '../calls/gates.ts';
import type { Response, Schedule, Trial } from './trial.ts';

/** Beyond the time that the second write normally takes. */
const HOLD_MS_MAX = 6_000;
/** Longer than two requests that are sent together are apart, and shorter than a usual timeout. */
const IN_STEP_MS = 100;

export class Overlap implements Schedule {
  readonly #trial: Trial;
  readonly #action: Action;
  /** When the work beside the held write ended. */
  #endedMs = Infinity;

  constructor(trial: Trial, action: Action) {
    [this.#trial, this.#action] = [trial, action];
  }

  decide(seen: SeenCall): GateVerdict | Promise<GateVerdict> {
    const { hold, job } = this.#trial;
    if (this.#action.job && job.later < 0) return job.count(seen) ? job.verdict : 'pass';
    if (!hold.count(seen)) return 'pass';
    if (hold.later > 0) return this.#areBothHeld ? hold.verdict : 'pass';
    if (this.#action.holdsResponse) seen.deliver();
    return hold.verdict;
  }

  async run(): Promise<Response[]> {
    const [firstWrite = 0, secondWrite = 0] = this.#trial.plan.sent;
    if (this.#action.type === 'read-during') return [await this.#sendBesideReads(firstWrite)];
    if (this.#action.job) return this.#sendOverJob(firstWrite, secondWrite);
    const responses = await (this.#action.isAtOnce
      ? this.#sendInStep(firstWrite, secondWrite)
      : this.#during(firstWrite, () => this.#trial.send(secondWrite)));
    // A second request that ends without a response may never have reached the application.
    this.#trial.isInForce &&= this.#trial.isBlocked || responses[1].status !== null;
    return responses;
  }

  get #areBothHeld(): boolean {
    return this.#action.type === 'overlap' && this.#trial.hold.later > 0;
  }

  /** A write that fails leaves nothing by which a read could be stale. */
  async #sendBesideReads(write: number): Promise<Response> {
    const [response] = await this.#during(write, () => this.#trial.bench.writes.read(write));
    this.#trial.isInForce &&= response.isAcknowledged;
    return response;
  }

  /** The delay keeps both in step. Served in turn, their responses would be at least that far apart. */
  #sendInStep(firstWrite: number, secondWrite: number): Promise<[Response, Response]> {
    const trial = this.#trial;
    const { gates, services, setting } = trial.bench;
    const callers = services.nodesOf(this.#action.point.from);
    const stores = setting.keyStores.flatMap((name) => services.nodesOf(name));
    return gates.delay(callers, stores, IN_STEP_MS, async () => {
      const responses = await this.#during(firstWrite, () => trial.send(secondWrite));
      const [firstMs = 0, secondMs = Infinity] = trial.respondedMs;
      trial.isInForce ||= callers.length > 0 && !trial.hasFailed && secondMs - firstMs < IN_STEP_MS;
      return responses;
    });
  }

  /** Lets the job of `firstWrite` end while `secondWrite` is held, or earlier if that waits for the job's lock. */
  async #sendOverJob(firstWrite: number, secondWrite: number): Promise<Response[]> {
    const { bench, job, timing } = this.#trial;
    const { gates, setting, clock } = bench;
    const first = this.#trial.send(firstWrite);
    await this.#trial.untilReached(first, job);
    const unblock = async (): Promise<void> => {
      for (; !job.isReleased; await clock.sleep(POLL_MS)) if (await stallOf(bench, STALLED_MS)) job.release();
    };
    const endJob = async (): Promise<void> => {
      job.release();
      do await clock.sleep(POLL_MS);
      while (gates.stallIn(setting.stores).ms < Math.min(timing.jobsMs, STALLED_MS / 2));
    };
    const [response, [second]] = await Promise.all([first, this.#during(secondWrite, endJob), unblock()]);
    return [response, second];
  }

  /** Holds the write at the action's call until `work` has ended, or waits for it. */
  async #during<Result>(write: number, work: () => Promise<Result>): Promise<[Response, Result]> {
    const trial = this.#trial;
    const { setting, stores, clock } = trial.bench;
    const first = trial.send(write);
    const early = this.#action.isAtOnce ? work() : null;
    early?.catch(() => undefined);
    const held = await trial.untilReached(first);
    if (held === null) trial.release();
    const second = early ?? work();
    // If both requests are sent together, either may be held.
    Promise.race([second, ...(early ? [first] : [])])
      .then(() => (this.#endedMs = clock.now()))
      .catch(() => undefined);
    if (held !== null) {
      const isWaiting = await this.#untilEndedOrWaiting(held);
      // One that has made no call has not begun, as in a service that serves one request at a time.
      const hasBegun = trial.log.beside(held).some(({ to }) => to === held.call.to || setting.stores.includes(to));
      trial.isBlocked = this.#endedMs === Infinity;
      trial.isInForce = !trial.isBlocked || (isWaiting && hasBegun);
      if (this.#areBothHeld) await this.#commitTogether();
      if (isFollowUp(trial.plan) && this.#endedMs < Infinity) trial.interim = await stores.changes();
    }
    trial.release();
    return Promise.all([first, second]);
  }

  /** Returns false if the hold has timed out while a store was still executing a statement that waits for no lock. */
  async #untilEndedOrWaiting(held: SeenCall): Promise<boolean> {
    const { bench, plan, timing, hold, log } = this.#trial;
    const [{ awaitsJobs }, { lockPolls }, { clock }] = [this.#action, timing, bench];
    // A request that is silent for less than it normally takes may only be slow.
    const [heldMs, usualMs] = [clock.now(), Math.max(...plan.sent.map((write) => bench.writes.usualMsOf(write)))];
    for (; !this.#areBothHeld; await clock.sleep(POLL_MS)) {
      const endedMs = this.#endedMs;
      // A job is held only until the second one has passed the same call, to stay below the worker's timeouts.
      const jobsMs = awaitsJobs || (held.call.isJob && hold.later === 0) ? timing.jobsMs : 0;
      // A poll is no activity, so the silence before it is no stall.
      const stalledMs = STALLED_MS + (endedMs === Infinity ? usualMs : awaitsJobs ? jobsMs : 0);
      const hasEnded = clock.now() >= endedMs + jobsMs;
      const idleMs = hasEnded ? this.#trial.quietMsAfter(plan.sent.slice(1), held.atMs) : stalledMs;
      const isOver = clock.now() - heldMs >= HOLD_MS_MAX + usualMs;
      const polls = endedMs === Infinity && (isOver || lockPolls?.size) ? log.loopSince(held.atMs) : [];
      if (isOver) for (const key of polls) lockPolls?.add(key);
      if (polls.length > 0 && (isOver || polls.every((key) => lockPolls?.has(key)))) break;
      const stall = await stallOf(bench, idleMs, heldMs);
      if (isOver) return stall !== 'slow-statement';
      if (stall === 'waiting') break;
    }
    return true;
  }

  /** Lets both held statements execute, and neither commit until they have done so, or wait for a lock. */
  async #commitTogether(): Promise<void> {
    const { stores, clock } = this.#trial.bench;
    await stores.pause(HOLD_MS_MAX);
    this.#trial.release();
    await clock.sleep(LOCKED_MS).finally(() => stores.pause(0));
  }
}
