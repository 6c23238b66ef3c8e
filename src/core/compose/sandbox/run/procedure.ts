/** Puts the work on each write into the queue, and says what waits for what. The queue decides the order. */
import { clauseOf } from '#protocol/errors.ts';
import { outagesOf } from '../../resilience/experiments/cases/outage-points.ts';
import { isOwnCheck, whyNotOwn } from '../../resilience/experiments/model/shards.ts';
import { requestsOf } from '../../resilience/experiments/report/conditions.ts';
import { runNotesOf } from '../../resilience/experiments/report/run-notes.ts';
import { jobsMs } from '../../resilience/experiments/waiting/patience.ts';
import { message } from '../../resilience/message.ts';
import { concernsOneWrite, OUTAGES, type WriteFault } from '../../resilience/recording/experiment-events.ts';
import { untilQuiet } from '../lab/bench.ts';
import { ExperimentQueue, type Task } from '../lab/queue.ts';
import { Tester, type Context } from '../lab/tester.ts';
import { InterruptionChecks, type Schedule } from './interruption-checks.ts';
import { Learning } from './learning.ts';
import { RaceChecks } from './race-checks.ts';
import { orderOf, type WriteOrder } from './write-order.ts';
import type { Covered } from '../../resilience/experiments/model/write-row.ts';

/** A write that has been learned. `begun` resolves when the checks of its first round have ended. */
type Learned = { checks: InterruptionChecks; begun: Promise<unknown> };

type Limits = { covered?: Covered | undefined; stopsAtMs?: number | undefined };

export class Procedure {
  readonly #context: Context;
  readonly #order: WriteOrder;
  readonly #queue: ExperimentQueue;
  readonly #tester: Tester;
  readonly #learning: Learning;
  readonly #races: RaceChecks;
  /** The task that had the last turn. */
  #previous: Task | undefined;

  constructor(context: Context, { covered, stopsAtMs = Infinity }: Limits) {
    [this.#context, this.#order] = [context, orderOf(context.bench, context.experiments.setting.faults, covered)];
    this.#queue = new ExperimentQueue(context.bench.clock, { ...this.#order, stopsAtMs }, (task) =>
      this.#beginTurn(task),
    );
    this.#tester = new Tester(context, this.#queue);
    [this.#learning, this.#races] = [new Learning(context, this.#tester), new RaceChecks(context, this.#tester)];
  }

  async run(hasTraffic: boolean): Promise<void> {
    const { experiments, record } = this.#context;
    const { setting } = experiments;
    // The pairs, the outages and the traffic are chosen among all writes, so every shard has to know them.
    if (!hasTraffic && setting.faults.every(concernsOneWrite))
      for (const write of this.#testable.filter((index) => whyNotOwn(this.#requestOf(index), setting)))
        record({ type: 'write-untested', write, reason: message('resilience.write.untested.excluded') });
    try {
      await this.#learning.survey(this.#testable);
      const learned = new Map(this.#testable.map((write) => [write, this.#learn(write)]));
      const alone = [...learned].map(async ([write, pending]) => this.#checkAlone(write, await pending));
      await Promise.all([...alone, this.#checkTogether(learned)]);
      await this.#settle();
      await this.#learning.replicas.startAll();
      await this.#tester.workers.start();
    } finally {
      this.#noteSideEffects();
    }
  }

  /** Resolves when the write's late jobs are known too. */
  async #learn(write: number): Promise<Learned> {
    const round = this.#order.firstRoundOf(write);
    const begin = async (learn: () => Promise<void>): Promise<Learned> => {
      await this.#schedule({ round, write }, learn);
      const checks = new InterruptionChecks(this.#context, this.#tester, this.#schedule, write);
      const twice = this.#schedule({ round, write, fault: 'twice' }, () => this.#races.twice(write));
      const begun = Promise.all([this.#complete(write, 'twice', twice), checks.cutEachConnection(round)]);
      // A run that is stopped rejects it, perhaps before anything awaits it.
      begun.catch(() => undefined);
      return { checks, begun };
    };
    const first = await begin(() => this.#learning.learn(write));
    const lateCalls: string[] = [];
    await this.#schedule({ round: 'late-jobs', write }, async () =>
      lateCalls.push(...(await this.#learning.lateCallsOf(write))),
    );
    if (lateCalls.length === 0) return first;
    await first.begun;
    return begin(() => this.#learning.learnWith(write, lateCalls));
  }

  async #checkAlone(write: number, { checks, begun }: Learned): Promise<void> {
    const cuts = this.#complete(write, 'cut', checks.cut());
    await Promise.all([begun, cuts, this.#complete(write, 'kill', checks.kill(cuts))]);
  }

  /** The pairs and the outages are chosen among all writes. */
  async #checkTogether(learned: ReadonlyMap<number, Promise<Learned>>): Promise<void> {
    const { experiments, bench } = this.#context;
    await Promise.all(learned.values());
    this.#learning.noteMissedJobs();
    const writes = this.#testable;
    const pairs = experiments.setting.faults.includes('pair') ? [...this.#races.pairs(writes, this.#schedule)] : [];
    const normals = new Map(writes.map((write) => [write, experiments.normalOf(write)]));
    const outages = Object.values(OUTAGES).flatMap((fault) =>
      [...outagesOf(fault, normals, (service) => bench.services.nodesOf(service).length > 0)].map(([write, actions]) =>
        this.#complete(
          write,
          fault,
          learned.get(write)?.then(({ checks }) => checks.outage(fault, actions)),
        ),
      ),
    );
    await Promise.all([...pairs.map(([write, done]) => this.#complete(write, 'pair', done)), ...outages]);
  }

  /** A write of another shard still leads its races with those of this one. */
  readonly #schedule: Schedule = async (task, work) => {
    const { write, fault } = task;
    const isWanted = (): boolean =>
      !this.#context.experiments.untested.has(write) && (!fault || fault === 'pair' || this.#isChecked(write, fault));
    if (isWanted())
      await this.#queue
        .run(task, async () => isWanted() && work())
        .catch((error: unknown) => this.#giveUp(write, error));
  };

  #isChecked(write: number, fault: WriteFault): boolean {
    const { setting, untested } = this.#context.experiments;
    return !untested.has(write) && setting.faults.includes(fault) && isOwnCheck(this.#requestOf(write), fault, setting);
  }

  async #complete(write: number, fault: WriteFault, tasks: Promise<void> | undefined): Promise<void> {
    await tasks;
    if (this.#isChecked(write, fault)) this.#context.record({ type: 'write-tested', write, fault });
  }

  /** No single write ends the run. */
  #giveUp(write: number, error: unknown): void {
    this.#context.bench.signal.throwIfAborted();
    const reason = message('resilience.write.untested.error', { reason: clauseOf(error) });
    this.#context.record({ type: 'write-untested', write, reason });
  }

  async #beginTurn(task: Task): Promise<void> {
    const { write, fault } = task;
    if (write === this.#previous?.write && fault === this.#previous.fault) return;
    await this.#settle();
    // A job's last bookkeeping would otherwise show among the changes of another write.
    if (this.#previous && write !== this.#previous.write)
      await untilQuiet(this.#context.bench, 0, jobsMs(this.#context.experiments.normalOf(this.#previous.write)) / 2);
    this.#previous = task;
    if (fault === undefined) return;
    await this.#learning.replicas.stopSurplus();
    if (this.#isChecked(write, fault)) this.#context.onCheck(this.#requestOf(write), fault);
  }

  /** The application must have recovered from one write's faults before the next write begins. */
  async #settle(): Promise<void> {
    await this.#tester.settle().catch((error: unknown) => this.#giveUp(this.#previous?.write ?? 0, error));
  }

  /** What the experiments have shown beside their verdicts. A run that is stopped needs it too. */
  #noteSideEffects(): void {
    const { experiments, bench, record } = this.#context;
    const isUnfinished = (write: number): boolean =>
      experiments.setting.faults.some((fault) => !experiments.isTested(write, fault));
    const lists = {
      disguised: [...this.#tester.forms.disguised],
      slow: bench.signal.aborted ? [...this.#queue.slow].filter(isUnfinished) : [],
    };
    const named = Object.entries(lists).flatMap(([name, sent]) =>
      sent.length > 0
        ? message(`resilience.write.${name}`, { names: requestsOf(experiments, { sent }).join(', ') })
        : [],
    );
    for (const note of [...runNotesOf(experiments), ...this.#races.notes, ...named]) record({ type: 'note', note });
  }

  get #testable(): number[] {
    const { setting, untested } = this.#context.experiments;
    return [...setting.writes.keys()].filter((write) => !untested.has(write));
  }

  #requestOf(write: number): string {
    return this.#context.experiments.setting.writes[write]?.request ?? '';
  }
}
