/** Carries out one experiment: restores a state, sends writes, applies the fault, and reads what has changed. */
import { setTimeout as delay } from 'node:timers/promises';
import type { GateVerdict } from '#protocol/call-gate.ts';
import type { RowChange } from '#protocol/store-changes.ts';
import { withoutExpired } from '#core/compose/resilience/experiments/handovers.ts';
import { callKey, isWrite } from '#core/compose/resilience/experiments/normal-outcome.ts';
import { comparesReads, isFollowUp, isInterruption, isRace } from '#core/compose/resilience/experiments/points.ts';
import { asChangesOf, shownChanges, type Read } from '#core/compose/resilience/experiments/stale-reads.ts';
import type {
  Change,
  Experiment,
  ExperimentCall,
  ExperimentPlan,
} from '#core/compose/resilience/recording/experiment-events.ts';
import { pollsOf } from './background.ts';
import {
  BUSY_MS,
  hasStalled,
  IDLE_MS,
  LOCKED_MS,
  POLL_MS,
  QUIET_MS,
  restore,
  STALLED_MS,
  untilQuiet,
  type Bench,
  type Timing,
} from './bench.ts';
import { CallLog } from './call-log.ts';
import { CrashWatch } from './crash-watch.ts';
import type { SeenCall } from './gates.ts';
import { withHeadStart } from './head-start.ts';
import { Hold } from './hold.ts';
import { reachOf, redeliver, type Sender } from './redelivery.ts';
import { StatementFailure } from './statement-failure.ts';

type Response = Experiment['responses'][number];

const READ_MS = 200;
/** The pause before a refused retry is sent again. */
const RETRY_MS = 2_000;
/** Some clients retry without end. */
const CUTS_MAX = 12;
const HOLD_MS_MAX = 6_000;
/** Longer than two requests that are sent together are apart, and shorter than a usual timeout. */
const IN_STEP_MS = 100;

export async function runExperiment(bench: Bench, plan: ExperimentPlan, timing: Timing): Promise<Experiment> {
  await restore(bench, bench.writes.stateOf(plan.write));
  const prepared = await prepare(bench, plan);
  const hasReads = comparesReads(plan) || bench.writes.hiddenStoreOf(plan.write) !== undefined;
  const reads = hasReads ? await bench.writes.readBefore(plan.write) : null;
  if (hasReads) await bench.gates.flush();
  const trial = new Trial(bench, plan, timing, { prepared, reads });
  bench.gates.decide = (seen) => trial.decide(seen);
  try {
    const { action } = plan;
    return await (action?.isRead ? bench.gates.holdingRead(action.point.name, () => trial.run()) : trial.run());
  } finally {
    bench.gates.decide = () => 'pass';
    trial.release();
  }
}

/** Sends the steps of the plan's fresh copies, and returns what they have changed. */
async function prepare(bench: Bench, plan: ExperimentPlan): Promise<RowChange[]> {
  const skipped = bench.writes.idsToSkip([plan.write, ...plan.sent]);
  if (skipped > 0) await bench.stores.skipIds(skipped);
  const settleMs = await bench.writes.begin(plan);
  if (settleMs === null) return [];
  await untilQuiet(bench, 2 * settleMs);
  const changes = await bench.stores.changes();
  await bench.stores.save();
  return changes;
}

/** What the steps of fresh copies have changed, and what the reads responded, if the experiment has any. */
type Before = { prepared: readonly RowChange[]; reads: readonly Read[] | null };

class Trial {
  readonly #bench: Bench;
  readonly #plan: ExperimentPlan;
  readonly #timing: Timing;
  readonly #before: Before;
  /** The cookies and tokens that the responses have handed out. */
  readonly #issued: string[] = [];
  readonly #startMs = Date.now();
  readonly #respondedMs: number[] = [];
  readonly #log: CallLog;
  readonly #hold: Hold;
  readonly #job: Hold;
  readonly #crashes: CrashWatch;
  #failure: StatementFailure | undefined;
  #inFlight = 0;
  #isInForce: boolean;
  #hasFailed = false;
  #isBlocked = false;
  /** The calls of the reads that show the outcome are no part of it. */
  #isObserving = false;
  #interim: RowChange[] | undefined;

  constructor(bench: Bench, plan: ExperimentPlan, timing: Timing, before: Before) {
    [this.#bench, this.#plan, this.#timing, this.#before] = [bench, plan, timing, before];
    [this.#isInForce, this.#crashes] = [plan.action === undefined, new CrashWatch(bench.services)];
    this.#log = new CallLog(bench);
    [this.#hold, this.#job] = [new Hold(plan.action?.point), new Hold(plan.action?.job)];
  }

  decide(seen: SeenCall): GateVerdict | Promise<GateVerdict> {
    if (this.#isObserving || seen.isEntry) return 'pass';
    this.#log.add(seen, this.#inFlight > 0);
    this.#crashes.addCall(seen);
    const [{ call }, { action }] = [seen, this.#plan];
    if (action?.type === 'error') return this.#failOnce(seen);
    if (action?.job && this.#job.later < 0) return this.#job.count(seen) ? this.#job.verdict : 'pass';
    if (action === undefined || !this.#hold.count(seen)) return 'pass';
    if (action.type === 'cut-always') return this.#cutAgain(call);
    if (this.#hold.later > 0) return this.#areBothHeld ? this.#hold.verdict : 'pass';
    this.#isInForce ||= action.type === 'read-around';
    if (action.type === 'lag' || action.type === 'read-around') return 'pass';
    const { type, holdsResponse } = action;
    if (holdsResponse) seen.deliver();
    if (type === 'cut-before' || type === 'kill') call.isUnserved = true;
    if (type !== 'cut-before' && type !== 'cut-after') return this.#hold.verdict;
    this.#isInForce = true;
    this.#crashes.addCut(seen);
    return action.isUnavailable ? 'unavailable' : type;
  }

  get #areBothHeld(): boolean {
    return this.#plan.action?.type === 'overlap' && this.#hold.later > 0;
  }

  #failOnce(seen: SeenCall): GateVerdict | Promise<GateVerdict> {
    if (this.#hold.count(seen)) this.#failure ??= new StatementFailure(this.#bench.stores, seen);
    return this.#failure?.verdictOn(seen) ?? 'pass';
  }

  #cutAgain(call: ExperimentCall): GateVerdict {
    const hasEnded = this.#plan.action?.isProbe ? this.#respondedMs.length > 0 : this.#inFlight === 0;
    if (this.#hold.later >= CUTS_MAX || hasEnded) return 'pass';
    [call.isUnserved, this.#isInForce] = [true, true];
    return 'cut-before';
  }

  release(): void {
    for (const hold of [this.#hold, this.#job]) hold.release();
  }

  async run(): Promise<Experiment> {
    const { sent, action } = this.#plan;
    const responses: Response[] = [];
    const [one = 0, other = 0] = sent;
    if (action?.isAtOnce) responses.push(...(await this.#sendInStep(one, other, action.point.from)));
    else if (action?.job) responses.push(...(await this.#sendOverJob(one, other)));
    else if (isRace(this.#plan) || action?.type === 'write-during')
      responses.push(...(await this.#during(one, () => this.#send(other))));
    else if (action?.type === 'read-during') responses.push(await this.#sendBesideReads(one));
    else if (action?.type === 'lag') responses.push(await this.#sendUnderLag(action.point.to));
    else
      for (const [index, write] of sent.entries()) {
        if (index > 0) await untilQuiet(this.#bench, this.#timing.jobsMs, this.#quietMsAfter(sent.slice(0, index)));
        const response = index > 0 && isInterruption(this.#plan) ? this.#sendAgain(write) : this.#send(write);
        if (index === 0 && action?.type === 'kill') await this.#kill(response);
        if (action?.type === 'delay' || action?.type === 'replicas') await this.#delay(response);
        responses.push(await response);
        if (index === 0 && this.#failure) this.#isInForce = await this.#failure.hasFailed;
      }
    return this.#observe(responses);
  }

  /** A call that has failed may be retried at any time. */
  #quietMsAfter(sent: number[], sinceMs = 0): number {
    const isUnharmed = (!this.#plan.action || isRace(this.#plan)) && !this.#hasFailed;
    return isUnharmed && this.#timing.areComplete?.(sent, this.#log.since(sinceMs)) ? IDLE_MS : QUIET_MS;
  }

  async #send(write: number): Promise<Response> {
    this.#inFlight += 1;
    const isRetry = this.#plan.action?.isRetried === true && this.#respondedMs.length > 0;
    const send = () => this.#bench.writes.send(write, { isRetry }).finally(() => (this.#inFlight -= 1));
    const mayBeOvertaken = this.#plan.action?.type === 'delay';
    const { response, issued } = await (mayBeOvertaken ? send() : withHeadStart(this.#bench, write, send));
    this.#respondedMs.push(Date.now());
    this.#issued.push(...issued);
    this.#hasFailed ||= !response.isAcknowledged;
    return response;
  }

  async #sendAgain(write: number): Promise<Response> {
    const { action } = this.#plan;
    let earlier = 0;
    const sender: Sender = {
      send: async () => {
        await this.#revive();
        earlier = this.#log.seen.length;
        return this.#send(write);
      },
      reach: () => reachOf(this.#bench, this.#log.seen.slice(earlier), action?.point.to),
      // A retry that is refused is sent again while the outcome is observed.
      isDeliberate: ({ status }) => action?.isRetried ?? status === this.#timing.duplicateStatus,
    };
    const { response, isServed } = await redeliver(sender, this.#bench.signal);
    this.#isInForce &&= isServed;
    return response;
  }

  async #revive(): Promise<void> {
    if (this.#plan.action || this.#hasFailed) await this.#crashes.revive();
  }

  /** A write that fails leaves nothing by which a read could be stale. */
  async #sendBesideReads(write: number): Promise<Response> {
    const [response] = await this.#during(write, () => this.#bench.writes.read(write));
    this.#isInForce &&= response.isAcknowledged;
    return response;
  }

  /** Null if the write and its jobs end without that call. */
  #untilReached(response: Promise<unknown>, hold = this.#hold): Promise<SeenCall | null> {
    const missed = response.then(() => untilQuiet(this.#bench, 2 * this.#timing.jobsMs)).then(() => null);
    missed.catch(() => undefined);
    return Promise.race([hold.reached, missed]);
  }

  async #kill(response: Promise<Response>): Promise<void> {
    const held = await this.#untilReached(response);
    if (!held?.caller) return this.release();
    // A relay that dies before it has cleared its outbox would deliver a lost job again.
    if (held.call.isJob) await untilQuiet(this.#bench, 0);
    await this.#bench.services.kill(held.caller);
    this.#isInForce = true;
    this.#hold.release('cut-before');
    await this.#bench.services.awaitRunning();
  }

  async #delay(response: Promise<Response>): Promise<void> {
    this.#isInForce = (await this.#untilReached(response)) !== null;
    if (this.#isInForce) await untilQuiet(this.#bench, this.#timing.jobsMs);
    this.release();
  }

  #sendUnderLag(replica: string): Promise<Response> {
    return this.#bench.gates.replication.delay(replica, this.#timing.lagMs, async (isComplete) => {
      const response = await this.#send(this.#plan.write);
      await untilQuiet(this.#bench, this.#timing.jobsMs);
      // A read that comes after the delay has met a replica that is up to date.
      this.#isInForce = isComplete && this.#hold.later >= 0;
      return response;
    });
  }

  /** The delay keeps both in step. Served in turn, their responses would be at least that far apart. */
  #sendInStep(one: number, other: number, caller: string): Promise<Response[]> {
    const { gates, services, setting } = this.#bench;
    const [callers, stores] = [services.nodesOf(caller), setting.keyStores.flatMap((name) => services.nodesOf(name))];
    return gates.delay(callers, stores, IN_STEP_MS, async () => {
      const responses = await this.#during(one, () => this.#send(other));
      const [firstMs = 0, secondMs = Infinity] = this.#respondedMs;
      this.#isInForce ||= callers.length > 0 && !this.#hasFailed && secondMs - firstMs < IN_STEP_MS;
      return responses;
    });
  }

  /** Lets the job of `one` end while `other` is held, or earlier if that waits for the job's lock. */
  async #sendOverJob(one: number, other: number): Promise<Response[]> {
    const { gates, setting, signal } = this.#bench;
    const first = this.#send(one);
    await this.#untilReached(first, this.#job);
    const unblock = async (): Promise<void> => {
      for (; !this.#job.isReleased; await delay(POLL_MS, undefined, { signal }))
        if (await hasStalled(this.#bench, STALLED_MS)) this.#job.release();
    };
    const endJob = async (): Promise<void> => {
      this.#job.release();
      do await delay(POLL_MS, undefined, { signal });
      while (gates.stallIn(setting.stores).ms < Math.min(this.#timing.jobsMs, STALLED_MS / 2));
    };
    const [response, [second]] = await Promise.all([first, this.#during(other, endJob), unblock()]);
    return [response, second];
  }

  /** Holds the write at the action's call until `work` has ended, or waits for it. */
  async #during<Result>(write: number, work: () => Promise<Result>): Promise<[Response, Result]> {
    const { setting, signal, stores } = this.#bench;
    const { sent, action } = this.#plan;
    const first = this.#send(write);
    const early = action?.isAtOnce ? work() : null;
    early?.catch(() => undefined);
    const held = await this.#untilReached(first);
    if (held === null) this.release();
    const heldMs = Date.now();
    const second = early ?? work();
    let endedMs = Infinity;
    // Of two that are sent together, either may be the one that is held.
    Promise.race([second, ...(early ? [first] : [])])
      .then(() => (endedMs = Date.now()))
      .catch(() => undefined);
    const mayRelease = async (): Promise<boolean> => {
      // A job is held only until the second one has passed the same call, to stay below the worker's timeouts.
      const awaitsJob = action?.awaitsJobs || (held?.call.isJob && this.#hold.later === 0);
      const jobsMs = awaitsJob ? this.#timing.jobsMs : 0;
      const hasEnded = Date.now() >= endedMs + jobsMs;
      // A poll is no activity, so the silence before it is no stall.
      const stalledMs = STALLED_MS + (action?.awaitsJobs && endedMs < Infinity ? jobsMs : 0);
      const idleMs = hasEnded ? this.#quietMsAfter(sent.slice(1), held?.atMs) : stalledMs;
      const isOver = Date.now() - heldMs >= HOLD_MS_MAX;
      const { lockPolls } = this.#timing;
      const polls = endedMs === Infinity && (isOver || lockPolls?.size) ? this.#log.loopSince(held?.atMs ?? 0) : [];
      if (isOver) for (const key of polls) lockPolls?.add(key);
      const isLockedOut = polls.length > 0 && polls.every((key) => lockPolls?.has(key));
      return isOver || isLockedOut || hasStalled(this.#bench, idleMs, heldMs);
    };
    while (held !== null && !this.#areBothHeld && !(await mayRelease())) await delay(POLL_MS, undefined, { signal });
    const meanwhile = held ? this.#log.beside(held) : [];
    this.#isInForce =
      held !== null &&
      (endedMs < Infinity || meanwhile.some(({ to }) => to === held.call.to || setting.stores.includes(to)));
    this.#isBlocked = held !== null && endedMs === Infinity;
    if (this.#areBothHeld) await this.#overlap();
    if (isFollowUp(this.#plan) && held !== null && endedMs < Infinity) this.#interim = await stores.changes();
    this.release();
    return Promise.all([first, second]);
  }

  /** Lets both held statements execute, and neither commit until they have done so, or wait for a lock. */
  async #overlap(): Promise<void> {
    const { stores, signal } = this.#bench;
    await stores.pause(HOLD_MS_MAX);
    this.release();
    await delay(LOCKED_MS, undefined, { signal }).finally(() => stores.pause(0));
  }

  /** How the reads respond now, compared with before the write. Null if the experiment has none. */
  async #shown(): Promise<Change[] | null> {
    const { reads } = this.#before;
    if (reads === null) return null;
    if (this.#plan.action?.expiresMs !== undefined) await this.#bench.stores.expire(this.#plan.action.expiresMs);
    await this.#bench.gates.flush();
    this.#isObserving = true;
    const after = await this.#bench.writes.read(this.#plan.write);
    await this.#bench.gates.flush();
    await untilQuiet(this.#bench, 0);
    this.#isObserving = false;
    return this.#bench.values.encode(shownChanges(reads, after));
  }

  async #observe(responses: Response[]): Promise<Experiment> {
    const { stores, gates, setting, values, writes, signal } = this.#bench;
    const { prepared } = this.#before;
    const hidden = writes.hiddenStoreOf(this.#plan.write);
    const respondedMs = Date.now();
    // When the wait was first found to be over. A late job's last write ends it, and may have been missed by that very read.
    let dueMs = Infinity;
    let beforeWorkers: Experiment['beforeWorkers'];
    for (;;) {
      await untilQuiet(this.#bench, 0, this.#quietMsAfter(this.#plan.sent));
      await this.#revive();
      const shown = await this.#shown();
      const count = this.#log.seen.length;
      await gates.untilWritten(setting.stores);
      const rows = await stores.changes();
      const readBack = shown && hidden !== undefined ? asChangesOf(hidden, shown) : [];
      const statuses = responses.map(({ status }) => status);
      const encoded = values.encode(rows, { prepared, issued: this.#issued, statuses });
      const changes = [...withoutExpired(encoded, this.#log.since(0), pollsOf(this.#bench)), ...readBack];
      for (const { call, issued } of this.#log.seen) Object.assign(call, values.encodeIssued(rows, issued));
      const waitedMs = Date.now() - respondedMs;
      const draft: Experiment = {
        ...this.#plan,
        startMs: this.#startMs,
        endMs: Date.now(),
        responses,
        isInForce: this.#isInForce && this.#plan.sent.every((write) => writes.isPrepared(write)),
        calls: this.#log.recordedIn(this.#plan),
        changes,
        ...(this.#crashes.hasCrashed && { hasCrashed: true }),
        ...(this.#isBlocked && { isBlocked: true }),
        ...(shown && { shown }),
        ...(this.#interim && { interim: values.encode(this.#interim, { prepared }) }),
        ...(beforeWorkers && { beforeWorkers }),
        lateMs: Math.max(0, this.#log.writtenMs - respondedMs),
        waitedMs,
      };
      if (!beforeWorkers && (await this.#timing.runWorkers?.(draft, this.#log.seen))) {
        beforeWorkers = { calls: draft.calls, changes };
        continue;
      }
      // A fault that has not met its call may still meet it in a job.
      const leftMs = Math.max(this.#timing.patienceMs(draft), this.#isInForce ? 0 : 2 * this.#timing.jobsMs) - waitedMs;
      const missed = this.#log.seen.slice(count).filter(({ call }) => !gates.background.has(callKey(call)));
      dueMs = leftMs > 0 ? Infinity : Math.min(dueMs, waitedMs);
      const overdueMs = missed.some(({ call }) => isWrite(call)) ? waitedMs - dueMs : -leftMs;
      if (leftMs <= 0 && (missed.length === 0 || overdueMs >= BUSY_MS)) return draft;
      const isRefused = this.#plan.action?.isRetried && !responses[1]?.isAcknowledged;
      await delay(Math.max(POLL_MS, Math.min(leftMs, isRefused ? RETRY_MS : READ_MS)), undefined, { signal });
      if (isRefused && leftMs > 0) responses = responses.with(1, await this.#send(this.#plan.write));
    }
  }
}
