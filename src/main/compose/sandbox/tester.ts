/** Runs experiments with the right patience, records them, and confirms what is wrong. */
import { setTimeout as delay } from 'node:timers/promises';
import type { ServiceEdge } from '#core/compose/resilience/edge.ts';
import { placeOf } from '#core/compose/resilience/experiments/encode.ts';
import type { Experiments, Recorded } from '#core/compose/resilience/experiments/experiments.ts';
import { unservedIn } from '#core/compose/resilience/experiments/judge.ts';
import { callKey, isWrite, NormalOutcome } from '#core/compose/resilience/experiments/normal-outcome.ts';
import {
  areComplete,
  jobsEndMs,
  jobsMs,
  patienceMs,
  POLL_PERIOD_MS,
  referenceMs,
  tracesOf,
} from '#core/compose/resilience/experiments/patience.ts';
import { comparesReads, hasJobs, isFollowUp, isRace } from '#core/compose/resilience/experiments/points.ts';
import { lagMsOf } from '#core/compose/resilience/experiments/replicas.ts';
import { SLOW_PERIOD_MS, useOf } from '#core/compose/resilience/experiments/slow-polls.ts';
import { hasStrayCalls, mayBeTimer } from '#core/compose/resilience/experiments/stray-calls.ts';
import { changesOf, checkOf, isConfirmed, listOf } from '#core/compose/resilience/experiments/write-results.ts';
import { isSameCause, isSameSighting, type Cause } from '#core/compose/resilience/experiments/write-row.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import type { Experiment, ExperimentPlan } from '#core/compose/resilience/recording/experiment-events.ts';
import { watchSlowLoops } from './background.ts';
import type { Bench } from './bench.ts';
import type { FreshCopy } from './fresh-copies.ts';
import { runExperiment } from './lab.ts';

/** The recording keeps every changed row of every experiment. */
const ROWS_MAX = 5_000;
/** The longest that the jobs of a plain repeat are followed. */
const JOBS_MS_MAX = 20_000;
const IDLE_MS_MIN = 150;
/** Times with a resolution of a second must differ between two repeats, to be recognized. */
const REPEAT_GAP_MS = 1_100;
/** How long a service may take to work again, before and after Orrery restarts it. */
const [RECOVERY_MS, RESTART_MS] = [20_000, 90_000];
const RETRY_MS = 200;
const [REJECTIONS_MAX, RENEWALS_MAX] = [10, 3];

export type Context = {
  bench: Bench;
  experiments: Experiments;
  arrivalMs: number | undefined;
  record(event: RecordedEvent): void;
  /** Called before each experiment with a fault. */
  onFault?(point: ServiceEdge): void;
};

const rejection = ({ responses: [response] }: Experiment): ResilienceMessage | null =>
  response?.isAcknowledged
    ? null
    : message('resilience.write.untested.rejected', { status: response?.status ?? 'none' });

export class Tester {
  readonly #context: Context;
  /** The wrong outcomes that are confirmed. */
  readonly #confirmed: { write: number; check: string; cause: Cause }[] = [];
  /** The traces of the experiments that timed out waiting for unfinished jobs. */
  readonly #timedOut = new Set<string>();
  /** By write, the fresh copies that have not been tried. */
  readonly #untried = new Map<number, Iterator<FreshCopy, void>>();
  /** The write whose steps may have left something in memory, because it failed after them. */
  #unfinished: number | null = null;
  #slowestRecoveryMs = 0;
  #hasWatched = false;
  /** How long a state is watched for pending jobs. Those of a slow queue may wait in any later one. */
  #idleMs = IDLE_MS_MIN;

  constructor(context: Context) {
    this.#context = context;
  }

  async #try(plan: ExperimentPlan, patience: (draft: Experiment) => number, waitsMs = 0): Promise<Experiment> {
    const { bench, experiments } = this.#context;
    // A plain run uses up what is left, such as a cart, which would otherwise be filled a second time.
    const unfinished = this.#unfinished;
    if (unfinished !== null)
      await runExperiment(
        bench,
        { write: unfinished, sent: [unfinished] },
        { patienceMs: () => 0, jobsMs: 0, lagMs: 0 },
      );
    const lagMs = plan.action?.type === 'lag' ? lagMsOf(experiments.normalOf(plan.write)) : 0;
    const experiment = await runExperiment(bench, plan, {
      patienceMs: patience,
      jobsMs: waitsMs,
      lagMs,
      areComplete: (sent, calls) =>
        areComplete(
          sent.map((one) => experiments.normalOf(one)),
          calls,
        ),
    });
    const write = experiments.parentOf(plan.write);
    const isUsedUp = experiment.responses.some(
      ({ isAcknowledged }, index) => isAcknowledged && plan.sent[index] === plan.write,
    );
    this.#unfinished = !isUsedUp && bench.writes.freshCopyOf(write)?.sharesSession ? write : null;
    return experiment;
  }

  #keep(experiment: Experiment): Recorded {
    const event: Recorded = { type: 'experiment', atMs: Date.now(), ...experiment };
    this.#context.record(event);
    return event;
  }

  /** Returns why the write cannot be tested, or null. */
  async learn(write: number, isDrained = false): Promise<ResilienceMessage | null> {
    const { experiments, bench } = this.#context;
    const first = await this.#firstRepeat(write);
    if (!this.#isRepeated(first) && (await this.#findFreshCopy(write))) return this.learn(write, isDrained);
    if (rejection(first)) return rejection(first);
    const { service } =
      bench.stores.untracked.find((one) => first.calls.some((call) => call.write && call.to === one.service)) ?? {};
    if (service !== undefined) return message('resilience.write.untested.untracked', { service });
    if (first.changes.length > ROWS_MAX) return message('resilience.write.untested.large', { limit: ROWS_MAX });
    const alone = new NormalOutcome(experiments.setting, [first], []);
    const idleMs = Math.max(this.#idleMs, hasJobs(alone) ? Math.max(POLL_PERIOD_MS, first.lateMs) : 0);
    const idle = await this.#try({ write, sent: [] }, () => idleMs);
    // An earlier write's job was still pending when the state was saved.
    if (!isDrained && idle.lateMs > 0) {
      bench.writes.drain(write, await bench.stores.save(), idle.lateMs);
      return this.learn(write, true);
    }
    const second = await this.#repeat(first, idle);
    if (!this.#isRepeated(second) && (await this.#findFreshCopy(write))) return this.learn(write, isDrained);
    const normal = new NormalOutcome(experiments.setting, [first, second], [idle]);
    if (hasStrayCalls(normal, [first, idle, second]) && (await this.#findsBackground()))
      return this.learn(write, isDrained);
    if (changesOf(normal).length === 0 && this.#readBack(write, normal)) return this.learn(write, isDrained);
    for (const experiment of [first, idle, second]) this.#keep(experiment);
    const names = listOf(second.changes.map(placeOf)) || 'none';
    return (
      rejection(second) ??
      (changesOf(normal).length > 0 ? null : message('resilience.write.untested.nothing', { names }))
    );
  }

  #useOfSlowQueue(plain: Experiment): ReturnType<typeof useOf> {
    return useOf(this.#context.bench.setting, this.#context.bench.slowQueues, plain);
  }

  /** Waits for the poll of a slow queue. If no job takes from that, what the longer wait has caught is a timer. */
  async #firstRepeat(write: number, awaitsPoll = true): Promise<Experiment> {
    const first = await this.#tryNamed({ write, sent: [write] }, (draft) => {
      const pollMs = awaitsPoll && this.#useOfSlowQueue(draft) !== 'none' ? SLOW_PERIOD_MS : 0;
      return rejection(draft) ? 0 : Math.min(JOBS_MS_MAX, Math.max(pollMs, draft.lateMs + POLL_PERIOD_MS));
    });
    const hasTimer = awaitsPoll && first.lateMs > POLL_PERIOD_MS && this.#useOfSlowQueue(first) === 'fed';
    return hasTimer ? this.#firstRepeat(write, false) : first;
  }

  /**
   * The second plain repeat. A timer or a poll has just fired when it ends, so one that is sent at once shows a job that is
   * too slow, or how late the job of a slow queue can be.
   */
  async #repeat(first: Experiment, idle: Experiment): Promise<Experiment> {
    const { setting } = this.#context.experiments;
    const isPolledSlowly = this.#useOfSlowQueue(first) === 'taken';
    const after = (normal: NormalOutcome): Promise<Experiment> =>
      this.#try({ write: first.write, sent: first.sent }, (draft) =>
        unservedIn(normal, draft).some(({ to, isJob }) => isJob && (hasJobs(normal) || !normal.isQueue(to)))
          ? Math.min(...normal.repeats.map(({ lateMs }) => lateMs)) + (isPolledSlowly ? SLOW_PERIOD_MS : POLL_PERIOD_MS)
          : 0,
      );
    const second = await after(new NormalOutcome(setting, [first], []));
    const normal = new NormalOutcome(setting, [first, second], [idle]);
    if (!mayBeTimer(normal) && !isPolledSlowly) return second;
    const third = await after(normal);
    const isSlow = isPolledSlowly && third.lateMs > POLL_PERIOD_MS;
    if (isSlow) this.#idleMs = SLOW_PERIOD_MS;
    return isSlow || unservedIn(normal, third).length > 0 ? third : second;
  }

  /** Watches the idle project for slow loops, once in a run. */
  async #findsBackground(): Promise<boolean> {
    if (this.#hasWatched) return false;
    this.#hasWatched = true;
    const { bench, experiments, record } = this.#context;
    const usual = experiments.setting.writes.flatMap((_, write) => experiments.normalOf(write).calls.filter(isWrite));
    const calls = (await watchSlowLoops(bench, usual))
      .filter(({ to }) => !bench.setting.keyStores.includes(to))
      .map(({ from, to, port, name, command }) => ({ from, to, port, name, command }));
    if (calls.length > 0) record({ type: 'background', atMs: Date.now(), calls });
    return calls.length > 0;
  }

  /** A key that expires may be a cart, or only a rate limit. Returns whether the smoke test's reads now decide that. */
  #readBack(write: number, { calls, setting }: NormalOutcome): boolean {
    const store = calls.find((call) => isWrite(call) && setting.keyStores.includes(call.to))?.to;
    return store !== undefined && this.#context.bench.writes.readBack(write, store);
  }

  /**
   * A statement that was prepared before the gate opened has no text, and gets its name only when a cut has it prepared
   * again. So such connections are cut before anything is learned.
   */
  async #tryNamed(plain: ExperimentPlan, patience: (draft: Experiment) => number): Promise<Experiment> {
    const { background } = this.#context.bench.gates;
    for (let cuts = 0; ; cuts += 1) {
      const experiment = await this.#try(plain, patience);
      const unnamed = experiment.calls.find(
        (call) => isWrite(call) && call.command === '?' && !background.has(callKey(call)),
      );
      if (unnamed === undefined || cuts === RENEWALS_MAX) return experiment;
      const action = { type: 'cut-before', point: { ...unnamed, nth: 0, previous: null } } as const;
      await this.#try({ ...plain, action }, () => 0);
    }
  }

  /** An application may also ignore a request that it remembers. */
  #isRepeated(plain: Experiment): boolean {
    const appended = this.#context.experiments.setting.writes[plain.write]?.appended ?? [];
    return rejection(plain) === null && (plain.changes.length > 0 || appended.length === 0);
  }

  /** Returns whether a kind of fresh copy works where the write itself cannot be repeated. */
  async #findFreshCopy(write: number): Promise<boolean> {
    const { writes } = this.#context.bench;
    const untried = this.#untried.get(write) ?? writes.learned[write]?.freshCopies() ?? [].values();
    this.#untried.set(write, untried);
    for (let next = untried.next(); !next.done; next = untried.next()) {
      writes.useFreshCopy(write, next.value);
      if (this.#isRepeated(await this.#try({ write, sent: [write] }, () => 0))) return true;
    }
    return false;
  }

  #jobsMs({ sent }: ExperimentPlan): number {
    return Math.max(0, ...sent.map((write) => jobsMs(this.#context.experiments.normalOf(write))));
  }

  /** Sends writes in turn, to learn an outcome that is right. */
  async refer(plan: ExperimentPlan, minWaitMs = 0): Promise<Recorded> {
    const waitMs = Math.max(minWaitMs, this.#jobsMs(plan));
    const normalOf = (write: number): NormalOutcome => this.#context.experiments.normalOf(write);
    return this.#keep(await this.#try(plan, (draft) => Math.max(waitMs, referenceMs(normalOf, draft)), waitMs));
  }

  /** Like `refer`, unless that outcome is known. */
  async referOnce(plan: ExperimentPlan): Promise<Recorded> {
    return this.#context.experiments.like(plan).find(({ isInForce }) => isInForce) ?? (await this.refer(plan));
  }

  /** An outcome that equals one order of two writes needs no other. Returns false if a needed one cannot be prepared. */
  async #referToOrders(race: Experiment): Promise<boolean> {
    const { kind, remarks } = this.#context.experiments.judge(race);
    if (!race.isInForce || isFollowUp(race) || (kind === null && remarks.length === 0)) return true;
    for (const sent of [race.sent, race.sent.toReversed()])
      if (!(await this.referOnce({ write: race.write, sent })).isInForce) return false;
    return true;
  }

  /** A second run of a race's references shows what differs in them by chance, such as a time or a cache that has expired. */
  async #repeatReferences(plan: ExperimentPlan): Promise<void> {
    const { experiments, bench } = this.#context;
    const { action } = plan;
    if (action && comparesReads(plan)) await this.refer({ ...plan, action: { ...action, type: 'read-around' } });
    if (!isRace(plan)) return;
    const references = experiments.referencesOf(plan).filter(({ sent }) => sent.length > 1);
    await delay(Math.max(0, (references[0]?.atMs ?? 0) + REPEAT_GAP_MS - Date.now()), undefined, {
      signal: bench.signal,
    });
    for (const order of new Set(references.map(({ sent }) => sent.join())))
      if (references.filter(({ sent }) => sent.join() === order).length < 2)
        await this.refer({ write: plan.write, sent: order.split(',').map(Number) });
  }

  /** Returns whether the outcome was wrong. A new kind of wrong outcome is repeated, and followed by a plain run. */
  async test(plan: ExperimentPlan): Promise<boolean> {
    const { experiments } = this.#context;
    const write = experiments.parentOf(plan.write);
    const check = checkOf(experiments, plan);
    if (plan.action) this.#context.onFault?.(plan.action.point);
    let suspect = await this.#run(plan, false);
    // A fault can miss its call by chance, or because an earlier experiment has left a service stuck.
    if (!suspect.isInForce) {
      await this.#recover(write);
      suspect = await this.#run(plan, false);
    }
    const canConfirm = !isRace(plan) || (await this.#referToOrders(suspect));
    if (!canConfirm || this.#isListed(suspect)) return experiments.causesOf(suspect).length > 0;
    await this.#repeatReferences(plan);
    if (experiments.causesOf(suspect).length === 0) return false;
    // A surplus ends the wait early, so it says nothing about how late the jobs may be.
    await this.#run(plan, experiments.judge(suspect).kind !== 'repeated-write');
    await this.#run({ write, sent: [write] }, true);
    if (isConfirmed(experiments, suspect))
      this.#confirmed.push(...experiments.causesOf(suspect).map((cause) => ({ write, check, cause })));
    return true;
  }

  /** Whether the report already has all that is wrong with it. */
  #isListed(experiment: Experiment): boolean {
    const { experiments } = this.#context;
    const own = this.#confirmed.filter(({ check }) => check === checkOf(experiments, experiment));
    return experiments.causesOf(experiment).every((cause) => own.some((one) => isSameSighting(cause, one.cause)));
  }

  async #run(plan: ExperimentPlan, followsWait: boolean): Promise<Recorded> {
    const { experiments, arrivalMs, bench } = this.#context;
    const write = experiments.parentOf(plan.write);
    if (bench.services.hasRestarted) await this.#recover(write);
    const normal = experiments.normalOf(write);
    let [wasWrong, lastMs] = [false, 0];
    const patience = (draft: Experiment): number => {
      const [judgement, causes] = [experiments.judge(draft), experiments.causesOf(draft)];
      const isKnown = causes.every((cause) =>
        this.#confirmed.some((one) => isSameCause(cause, one.cause, one.write === write)),
      );
      if (wasWrong && judgement.kind === null && plan.action?.type !== 'kill')
        this.#slowestRecoveryMs = Math.max(this.#slowestRecoveryMs, draft.waitedMs);
      wasWrong = judgement.kind !== null;
      const hasWaited =
        followsWait || this.#timedOut.has(tracesOf(draft)) || (causes.length > 0 && this.#isListed(draft));
      const circumstances = {
        arrivalMs,
        hasWaited,
        isKnown,
        slowestRecoveryMs: this.#slowestRecoveryMs,
      };
      lastMs = draft.isInForce ? patienceMs(normal, draft, judgement, circumstances) : 0;
      return Math.max(lastMs, isRace(plan) ? this.#jobsMs(plan) : 0);
    };
    const experiment = this.#keep(await this.#try(plan, patience, this.#jobsMs(plan)));
    if (lastMs > jobsEndMs(normal, experiment)) this.#timedOut.add(tracesOf(experiment));
    return experiment;
  }

  /** Repeats the write until it works again, if need be after a restart. */
  async #recover(write: number): Promise<void> {
    const { experiments, bench, record } = this.#context;
    const normal = experiments.normalOf(write);
    const patience = (draft: Experiment): number => (experiments.judge(draft).kind === null ? 0 : jobsMs(normal));
    const works = async (withinMs: number): Promise<boolean> => {
      for (let [attempts, deadlineMs] = [1, Date.now() + withinMs]; Date.now() < deadlineMs; attempts += 1) {
        const plain = await this.#try({ write, sent: [write] }, patience);
        bench.services.hasRestarted = false;
        if (plain.responses[0]?.isAcknowledged && experiments.judge(plain).kind === null) return true;
        const status = plain.responses[0]?.status ?? 0;
        // No restart renews a token or a signature that has expired.
        if (status >= 400 && status < 500 && attempts >= REJECTIONS_MAX)
          throw new Error(`the write now gets status ${status} without a fault`);
        await delay(RETRY_MS, undefined, { signal: bench.signal });
      }
      return false;
    };
    if (await works(bench.services.hasRestarted ? RESTART_MS : RECOVERY_MS)) return;
    for (const service of new Set(normal.calls.filter(isWrite).map(({ from }) => from))) {
      for (const node of bench.services.nodesOf(service)) await bench.services.kill(node);
      record({ type: 'note', atMs: Date.now(), note: message('resilience.write.restarted', { service }) });
    }
    if (!(await works(RESTART_MS))) throw new Error('the write no longer works without a fault');
  }
}
