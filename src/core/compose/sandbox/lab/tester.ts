/** Runs experiments with the right patience, records them, and confirms what is wrong. */
import type { ServiceEdge } from '../../resilience/edge.ts';
import { planKey, type Recorded } from '../../resilience/experiments/noise/experiment-index.ts';
import { retryOf, type Experiments } from '../../resilience/experiments/judge/experiments.ts';
import type { NormalOutcome } from '../../resilience/experiments/noise/normal-outcome.ts';
import { isWrite } from '../../resilience/experiments/model/calls.ts';
import { isOtherTime } from '../../resilience/experiments/model/differences.ts';
import { succeedsOtherwise } from '../../resilience/experiments/judge/other-successes.ts';
import {
  acknowledgementMs,
  areComplete,
  backoffMs,
  jobsMs,
  referenceMs,
} from '../../resilience/experiments/waiting/patience.ts';
import { SETTLE_MS } from '../../resilience/experiments/model/times.ts';
import { endsCaller, endsProcess, isInterruption, isRace } from '../../resilience/experiments/model/plans.ts';
import { lagMsOf } from '../../resilience/experiments/cases/replicas.ts';
import { queuesJob } from '../../resilience/experiments/noise/queue-entries.ts';
import { addsCause, checkOf, isConfirmed, repeatsCut } from '../../resilience/experiments/judge/confirmation.ts';
import { isSameCause, isSameSighting, type Cause } from '../../resilience/experiments/model/write-row.ts';
import { outcomeRankOf } from '../../resilience/experiments/report/harm.ts';
import { message } from '../../resilience/message.ts';
import type { RecordedEvent } from '../../resilience/recording/events.ts';
import type { Experiment, ExperimentPlan, WriteFault } from '../../resilience/recording/experiment-events.ts';
import type { Bench } from './bench.ts';
import { runExperiment } from './lab.ts';
import { endLeftTransaction } from './left-transactions.ts';
import { withLogins } from './logins.ts';
import { References } from './references.ts';
import { worksAgain, type Repeat } from './recovery.ts';
import { FormFailures } from '../journey/form-failures.ts';
import { StoppedWorkers } from './stopped-workers.ts';
import { canInject } from '../../resilience/experiments/cases/in-process.ts';
import type { ExperimentQueue } from './queue.ts';
import { recoveryFor, waitAfter, Waits, type Draft, type Wait } from './waits.ts';
import { Postponement } from './postponement.ts';

const PAUSE_MS = 200;

type Patience = (draft: Experiment) => number;

/** Either request may lose a race. */
const hasWorked = (experiment: Experiment): boolean =>
  experiment.responses.slice(0, isRace(experiment) ? 2 : 1).some(({ isAcknowledged }) => isAcknowledged);

type Untimed<Event> = Event extends unknown ? Omit<Event, 'atMs'> & { atMs?: number } : never;

export type Context = {
  bench: Bench;
  experiments: Experiments;
  arrivalMs: number | undefined;
  /** Adds the present time, unless the event has one. */
  record(event: Untimed<RecordedEvent>): void;
  /** Called when the work on a check begins or continues, and before each experiment with a fault. */
  onCheck(request: string, fault: WriteFault): void;
  onFault(point: ServiceEdge): void;
};

export class Tester {
  readonly workers: StoppedWorkers;
  readonly forms: FormFailures;
  readonly #context: Context;
  readonly #references: References;
  /** The wrong outcomes that are confirmed. */
  #confirmed: { write: number; check: string; cause: Cause; rank: number }[] = [];
  readonly #queue: ExperimentQueue;
  readonly #waits: Waits;
  readonly #postponement: Postponement;
  /** The write whose steps may have left something in memory, because it failed after them. */
  #unfinished: number | null = null;
  /** The write that has not succeeded since its last cut or kill. Its service may still be waiting to reconnect. */
  #interrupted: number | null = null;
  /** By write, an experiment that has sent it twice in turn. */
  readonly #duplicates = new Map<number, Experiment>();
  /** By the learned writes of a race, the calls with which the second one has kept asking for a lock. */
  readonly #lockPolls = new Map<string, Set<string>>();
  /** The plans in which the application closes its connection in place of a rollback. */
  readonly #closing = new Set<string>();

  constructor(context: Context, queue: ExperimentQueue) {
    [this.#queue, this.#waits] = [queue, new Waits(context.arrivalMs)];
    this.#postponement = new Postponement(context.bench, queue);
    [this.#context, this.workers] = [context, new StoppedWorkers(context)];
    // A read starts none of the write's jobs, so those are not awaited.
    this.#references = new References(context, this, (plan) => this.#perform(plan, () => SETTLE_MS, 0));
    this.forms = new FormFailures(context.bench.writes, (plan) =>
      this.attempt(plan, () => this.#jobsMs(plan), this.#jobsMs(plan)),
    );
  }

  /** Does not record the experiment. */
  async attempt(plan: ExperimentPlan, patience: Patience, waitsMs = 0): Promise<Experiment> {
    const { bench, experiments } = this.#context;
    // A plain run uses up what is left, such as a cart, which would otherwise be filled a second time.
    const unfinished = this.#unfinished;
    if (unfinished !== null)
      await runExperiment(
        bench,
        { write: unfinished, sent: [unfinished] },
        { patienceMs: () => 0, jobsMs: 0, lagMs: 0 },
      );
    const duplicateStatus =
      isInterruption(plan) && plan.sent.length > 1 ? await this.#duplicateStatusOf(plan.write) : null;
    const lagMs = plan.action?.type === 'lag' ? lagMsOf(experiments.normalOf(plan.write)) : 0;
    const lockPolls = this.#lockPolls.get(String(experiments.writesIn(plan))) ?? new Set<string>();
    this.#lockPolls.set(String(experiments.writesIn(plan)), lockPolls);
    const experiment = await runExperiment(bench, plan, {
      lockPolls,
      patienceMs: patience,
      jobsMs: waitsMs,
      lagMs,
      duplicateStatus,
      areComplete: (sent, calls) =>
        areComplete(
          sent.map((sentWrite) => experiments.normalOf(sentWrite)),
          calls,
        ),
      runWorkers: async (draft, seen) => this.#needsWorkers(draft) && this.workers.run(seen).then(() => true),
    }).finally(() => this.workers.stop());
    const write = experiments.parentOf(plan.write);
    const isUsedUp = experiment.responses.some(
      ({ isAcknowledged }, index) => isAcknowledged && plan.sent[index] === plan.write,
    );
    this.#unfinished = !isUsedUp && bench.writes.freshCopyOf(write)?.sharesSession ? write : null;
    if (isInterruption(plan)) this.#interrupted = write;
    else if (hasWorked(experiment) && this.#interrupted === write) this.#interrupted = null;
    if (this.#closing.has(planKey(plan))) return experiment;
    const repeat = (): Promise<Experiment> => this.attempt({ write, sent: [write] }, () => waitsMs);
    const end = await endLeftTransaction(bench.services, experiment, repeat);
    if (end === 'closed') this.#closing.add(planKey(plan));
    return end === 'open' ? { ...experiment, isLeftOpen: true } : experiment;
  }

  /** A stopped worker may repair a wrong outcome, and may repeat a call whose response was lost. */
  #needsWorkers(draft: Experiment): boolean {
    const { experiments } = this.#context;
    if (!this.workers.areAny || experiments.faultOf(draft) === null || !draft.isInForce) return false;
    if (experiments.judge(draft).kind === null)
      return (
        recoveryFor(experiments, draft)?.beforeWorkers !== undefined && !queuesJob(experiments.normalOf(draft.write))
      );
    return draft.waitedMs >= Math.max(SETTLE_MS, this.#jobsMs(draft)) && !this.#isListed(draft);
  }

  /** The response to a second delivery without a fault. It is not recorded, because `twice` judges that experiment. */
  async #duplicateStatusOf(write: number): Promise<number | null> {
    const plan = { write, sent: [write, write] };
    const waitsMs = this.#jobsMs(plan);
    const inTurn =
      this.#context.experiments.like(plan)[0] ??
      this.#duplicates.get(write) ??
      (await this.attempt(plan, () => waitsMs, waitsMs));
    this.#duplicates.set(write, inTurn);
    return inTurn.responses[1]?.status ?? null;
  }

  /** Waits until the application has recovered from the last fault. */
  async settle(): Promise<void> {
    const write = this.#interrupted;
    this.#interrupted = null;
    if (write !== null && !this.#context.experiments.untested.has(write)) await this.#recover(write);
  }

  /** A request whose code or reservation has expired refuses every race, as a correct design would. Throws if it no longer works. */
  async checkRefusals(write: number): Promise<void> {
    if (!this.#context.bench.writes.failing.has(write)) return;
    const plan = { write, sent: [write] };
    if (!hasWorked(await this.attempt(plan, () => this.#jobsMs(plan)))) await this.#recover(write);
  }

  keep(experiment: Experiment): Recorded {
    const event: Recorded = { type: 'experiment', atMs: this.#context.bench.clock.now(), ...experiment };
    this.#context.record(event);
    return event;
  }

  /** Before a write is tested again, together with its late job. */
  forget(write: number): void {
    this.#context.record({ type: 'write-relearned', write, hasLateJob: true });
    this.#confirmed = this.#confirmed.filter((confirmed) => confirmed.write !== write);
    this.#waits.forget();
  }

  #jobsMs({ sent }: ExperimentPlan): number {
    return Math.max(0, ...sent.map((write) => jobsMs(this.#context.experiments.normalOf(write))));
  }

  /** Sends writes in turn, to learn an outcome that is right. */
  async refer(plan: ExperimentPlan, minWaitMs = 0): Promise<Recorded> {
    const waitMs = Math.max(minWaitMs, this.#jobsMs(plan));
    const normalOf = (write: number): NormalOutcome => this.#context.experiments.normalOf(write);
    return this.#perform(plan, (draft) => Math.max(waitMs, referenceMs(normalOf, draft)), waitMs);
  }

  /** Records the experiment. What an earlier fault or a crash has left must not be taken for a refusal. */
  async #perform(
    plan: ExperimentPlan,
    patience: Patience,
    waitsMs: number,
    keep = (done: Experiment) => this.keep(done),
  ): Promise<Recorded> {
    const { bench, experiments } = this.#context;
    const exits = bench.services.exits.length;
    let attempt = await this.attempt(plan, patience, waitsMs);
    if (this.#interrupted !== null && !isInterruption(plan) && !hasWorked(attempt)) {
      await this.settle();
      attempt = await this.attempt(plan, patience, waitsMs);
    }
    if (
      succeedsOtherwise(experiments.normalOf(plan.sent.at(-1) ?? plan.write), attempt) &&
      (await bench.writes.acceptLast())
    )
      attempt = await this.attempt(plan, patience, waitsMs);
    // A token that expires during the run must not be taken for a refusal.
    const refused = plan.sent.filter((_, index) => !isInterruption(plan) && attempt.responses[index]?.status === 401);
    if (await this.wasLoggedOut(refused)) attempt = await this.attempt(plan, patience, waitsMs);
    if ((isInterruption(plan) || isRace(plan)) && experiments.causesOf(attempt).length > 0) {
      // The plain repeat that has found the connection closed has also replaced the form's message.
      if (this.#closing.has(planKey(plan))) await this.attempt(plan, () => 0, waitsMs);
      attempt = await this.forms.correct(plan, attempt);
    }
    // A second delivery that has lost its session says nothing about the first.
    const isRefused = endsProcess(attempt) && attempt.responses[1]?.isAcknowledged === false;
    const isLoggedOut = isRefused && (await this.wasLoggedOut(plan.sent));
    const experiment = keep(isLoggedOut ? { ...attempt, isInForce: false } : attempt);
    if (bench.services.exits.length > exits) await this.#recover(experiments.parentOf(plan.write));
    return experiment;
  }

  /** Whether one of these writes has needed a new session to work again. */
  async wasLoggedOut(sent: readonly number[]): Promise<boolean> {
    const { experiments, bench } = this.#context;
    const known = bench.writes.sessions.length;
    for (const write of new Set(sent.map((sentWrite) => experiments.parentOf(sentWrite)))) await this.#recover(write);
    return bench.writes.sessions.length > known;
  }

  /** Like `refer`, unless that outcome is known. */
  async referOnce(plan: ExperimentPlan): Promise<Recorded> {
    return this.#context.experiments.like(plan).find(({ isInForce }) => isInForce) ?? (await this.refer(plan));
  }

  /** Returns whether the outcome was wrong. A new kind of wrong outcome is repeated, and followed by a plain run. */
  async test(plan: ExperimentPlan): Promise<boolean> {
    const { experiments, bench } = this.#context;
    const write = experiments.parentOf(plan.write);
    if (plan.action && !canInject(experiments.normalOf(plan.sent[0] ?? write), plan.action)) return false;
    const check = checkOf(experiments, plan);
    await this.#queue.yield();
    if (plan.action) this.#context.onFault(plan.action.point);
    const sessions = bench.writes.sessions.length;
    const suspect = await this.#runInForce(plan, 'full');
    const isWrong = (): boolean => experiments.causesOf(suspect).length > 0;
    if (!(await this.#references.addNeeded(suspect)) || (isWrong() && this.#isListed(suspect))) return isWrong();
    await this.#references.repeat(suspect);
    if (experiments.judge(suspect).needsRetry && (await this.#canRetry(suspect, sessions))) {
      if (!isWrong()) return this.test(retryOf(plan));
      await this.#runInForce(retryOf(plan), hasWorked(suspect) ? 'full' : 'brief');
    }
    if (!isWrong()) return false;
    await this.#repeatWithControl(plan, suspect);
    if (isConfirmed(experiments, suspect))
      for (const cause of experiments.causesOf(suspect))
        this.#confirmed.push({ write, check, cause, rank: outcomeRankOf(experiments.judge(suspect), cause) });
    else this.#waits.forget(suspect, this.#context.experiments.causesOf(suspect));
    return true;
  }

  /** An exit also ends a session in memory, without which a retry is refused in any case. `sessions` is their count before the exit. */
  async #canRetry(suspect: Experiment, sessions: number): Promise<boolean> {
    const { writes } = this.#context.bench;
    if (!endsProcess(suspect)) return true;
    await this.settle();
    return writes.sessions.length === sessions && !writes.freshCopyOf(suspect.write)?.steps.length;
  }

  /** For an experiment that is no part of any check, and so must not shorten the waits of others. */
  async probe(plan: ExperimentPlan): Promise<void> {
    const suspect = await this.#runInForce(plan, 'full');
    await this.#references.addNeeded(suspect);
    if (this.#context.experiments.causesOf(suspect).length > 0) await this.#repeatWithControl(plan, suspect);
    this.#waits.forget(suspect, this.#context.experiments.causesOf(suspect));
  }

  async #repeatWithControl(plan: ExperimentPlan, suspect: Recorded): Promise<void> {
    const { experiments } = this.#context;
    const write = experiments.parentOf(plan.write);
    if (!repeatsCut(experiments, suspect)) await this.#runInForce(plan, waitAfter(experiments, suspect));
    // A worker may take longer to exit than that repeat has waited.
    if (suspect.hasCrashed) await this.#recover(write);
    await this.#run({ write, sent: [write] }, 'brief');
  }

  /** Whether the report already has all that is wrong with it, and an example that does as much harm. */
  #isListed(experiment: Experiment): boolean {
    const { experiments } = this.#context;
    const ofCheck = this.#confirmed.filter(({ check }) => check === checkOf(experiments, experiment));
    return experiments.causesOf(experiment).every((cause) => {
      const rank = outcomeRankOf(experiments.judge(experiment), cause);
      return ofCheck.some((confirmed) => isSameSighting(cause, confirmed.cause) && confirmed.rank <= rank);
    });
  }

  /** A fault can miss its call by chance, or because an earlier experiment has left a service stuck. */
  async #runInForce(plan: ExperimentPlan, wait: Wait): Promise<Recorded> {
    const experiment = await this.#run(plan, wait);
    // A statement that changes no row cannot be made to fail.
    if (experiment.isInForce || (plan.action?.type === 'error' && hasWorked(experiment))) return experiment;
    await this.#recover(this.#context.experiments.parentOf(plan.write));
    return this.#run(plan, wait);
  }

  async #run(plan: ExperimentPlan, wait: Wait, mayPostpone = true): Promise<Recorded> {
    const { experiments, arrivalMs, bench, record } = this.#context;
    const write = experiments.parentOf(plan.write);
    if (bench.services.hasRestarted) await this.#recover(write);
    const normal = experiments.normalOf(write);
    if (endsCaller(plan)) await bench.clock.sleep(acknowledgementMs(normal));
    const recovered = recoveryFor(experiments, plan);
    const last: { draft?: Draft; ms: number; shortMs: number | null } = { ms: 0, shortMs: null };
    const patience: Patience = (experiment) => {
      const [judgement, causes] = [experiments.judge(experiment), experiments.causesOf(experiment)];
      if (last.draft?.judgement.kind && !judgement.kind) this.#waits.noteRecovery(experiment);
      last.draft = { experiment, normal, judgement, causes };
      last.ms = this.#waitMs(last.draft, wait);
      last.shortMs = mayPostpone ? this.#postponement.shortMsFor(last.draft, last.ms) : null;
      const retryMs = recovered && !judgement.kind ? backoffMs(normal, experiment, recovered, arrivalMs) : 0;
      return Math.max(last.shortMs ?? last.ms, retryMs, isRace(plan) ? this.#jobsMs(plan) : 0);
    };
    const experiment = await this.#perform(plan, patience, this.#jobsMs(plan), (done) => {
      if (last.shortMs === null) return this.keep(done);
      record({ type: 'provisional', ...done });
      return { type: 'experiment', atMs: done.endMs, ...done };
    });
    if (last.draft && last.shortMs === null) this.#waits.noteEnd(last.draft, last.ms);
    if (!last.draft || last.shortMs === null) return experiment;
    await this.#postponement.awaitTurn(last.draft, last.ms, () => this.settle());
    return this.#run(plan, wait, false);
  }

  #waitMs(draft: Draft, wait: Wait): number {
    const [{ experiments }, { experiment, causes }] = [this.#context, draft];
    if (!experiment.isInForce || (wait === 'none' && experiment.lateMs === 0)) return 0;
    const write = experiments.parentOf(experiment.write);
    const isKnown = causes.every((cause) =>
      this.#confirmed.some((known) => isSameCause(cause, known.cause, known.write === write)),
    );
    const isRepeat = wait !== 'full' && !addsCause(experiments, experiment);
    return this.#waits.msFor(draft, {
      isKnown,
      isBrief: isRepeat || (causes.length > 0 && this.#isListed(experiment)),
    });
  }

  /** Repeats the write until it works again, if need be after a restart. */
  async #recover(write: number): Promise<void> {
    const { experiments, bench, record } = this.#context;
    const normal = experiments.normalOf(write);
    const patience = (draft: Experiment): number => (experiments.judge(draft).kind === null ? 0 : jobsMs(normal));
    const repeat = async (): Promise<Repeat> => {
      const plain = await this.attempt({ write, sent: [write] }, patience);
      bench.services.hasRestarted = false;
      const { isAcknowledged = false, status = null } = plain.responses[0] ?? {};
      const { differences, remarks } = experiments.judge(plain);
      // As a further repeat, it shows that those times vary.
      if (isAcknowledged && differences.length > 0 && [...differences, ...remarks].every(isOtherTime)) this.keep(plain);
      const isNormal = isAcknowledged && experiments.judge(plain).kind === null;
      if (isNormal) bench.services.noteWorking(plain.calls.map(({ from }) => from));
      else await bench.clock.sleep(PAUSE_MS);
      return { status, isNormal };
    };
    const worksAfter = (hasRestarted: boolean) =>
      worksAgain(bench.clock, withLogins(bench, write, repeat), hasRestarted);
    if (await worksAfter(bench.services.hasRestarted)) return;
    for (const service of new Set(normal.calls.filter(isWrite).map(({ from }) => from))) {
      for (const node of bench.services.nodesOf(service)) await bench.services.kill(node);
      record({ type: 'note', note: message('resilience.write.restarted', { service }) });
    }
    if (!(await worksAfter(true))) throw new Error('the write no longer works without a fault');
  }
}
