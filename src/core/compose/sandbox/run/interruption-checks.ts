/** The checks that interrupt one write: cuts, kills and outages. Each fault is a task of its own. */
import { edgeText } from '../../resilience/edge.ts';
import { cacheCutsOf, invalidationCutsOf } from '../../resilience/experiments/cases/cache-points.ts';
import { cutsOf, errorsOf, repeatedCutOf } from '../../resilience/experiments/cases/cut-points.ts';
import { errorStatusPlansOf } from '../../resilience/experiments/cases/error-statuses.ts';
import { checkCutOf, readCutsOf, repeatedReadCutOf } from '../../resilience/experiments/cases/failed-reads.ts';
import { busyKillsOf, killsOf } from '../../resilience/experiments/cases/kill-points.ts';
import { firstDeliveriesOf, needsOtherDeliveries } from '../../resilience/experiments/cases/redeliveries.ts';
import { readsShowing } from '../../resilience/experiments/cases/stale-reads.ts';
import { pointKey } from '../../resilience/experiments/model/calls.ts';
import { ARRIVAL_MS } from '../../resilience/experiments/model/times.ts';
import type { Action, Experiment, ExperimentPlan, Outage } from '../../resilience/recording/experiment-events.ts';
import type { Round, Task } from '../lab/queue.ts';
import { hasJobs } from '../../resilience/experiments/noise/steps.ts';
import type { Context, Tester } from '../lab/tester.ts';

/** Queues `work`, unless the write or the fault is not tested. An error ends the test of that write, and not the run. */
export type Schedule = (task: Task, work: () => Promise<unknown>) => Promise<void>;

export class InterruptionChecks {
  readonly #context: Context;
  readonly #tester: Tester;
  readonly #schedule: Schedule;
  readonly #write: number;
  /** By fault and point, the cuts that have been queued. */
  readonly #cuts = new Map<string, Promise<void>>();

  constructor(context: Context, tester: Tester, schedule: Schedule, write: number) {
    [this.#context, this.#tester, this.#schedule, this.#write] = [context, tester, schedule, write];
  }

  /** On each connection, the last call fails. By then the write has done the most. */
  async cutEachConnection(round: Round): Promise<void> {
    const cuts = cutsOf(this.#context.experiments.normalOf(this.#write)).filter(({ type }) => type === 'cut-before');
    const lasts = new Map(cuts.map((action) => [edgeText(action.point), action]));
    await Promise.all([...lasts.values()].map((action) => this.#cutOnce(round, action)));
  }

  #cutOnce(round: Round, action: Action): Promise<void> {
    const key = `${action.type} ${pointKey(action.point)}`;
    const done =
      this.#cuts.get(key) ??
      this.#schedule(
        { round, write: this.#write, fault: 'cut' },
        async () => this.#isNeeded(action) && this.#deliver(action),
      );
    this.#cuts.set(key, done);
    return done;
  }

  /** Where a cut has done damage, an error would only show the same again. After a transaction that stays open, each would cost a restart. */
  #isNeeded(action: Action): boolean {
    const [{ experiments }, write] = [this.#context, this.#write];
    if (action.type !== 'error') return true;
    const sent = experiments.hasIdentity(write) ? [write, write] : [write];
    const cuts = experiments.like({ write, sent, action: { ...action, type: 'cut-before' } });
    return !cuts.some((cut) => this.#isWrong(cut)) && !experiments.from(write).some(({ isLeftOpen }) => isLeftOpen);
  }

  #isWrong(experiment: Experiment): boolean {
    return this.#context.experiments.causesOf(experiment).length > 0;
  }

  async cut(): Promise<void> {
    const [{ experiments, bench }, write] = [this.#context, this.#write];
    const normal = experiments.normalOf(write);
    const reads = readCutsOf(normal, bench.gates.background, experiments.hasIdentity(write));
    // The faults at one call run in turn, because a failed call shows how long its caller takes to retry.
    const byCall = Map.groupBy([...cutsOf(normal), ...reads, ...errorsOf(normal)], ({ point }) => pointKey(point));
    await Promise.all(
      [...byCall.values()].map(async (actions) => {
        for (const action of actions) await this.#cutOnce('cuts', action);
      }),
    );
    await this.#schedule({ round: 'cuts', write, fault: 'cut' }, () => this.#cutFurther());
  }

  /** The cuts that depend on the results of the others. */
  async #cutFurther(): Promise<void> {
    const [{ experiments, bench, arrivalMs = ARRIVAL_MS }, write] = [this.#context, this.#write];
    const [once, twice] = [
      { write, sent: [write] },
      { write, sent: [write, write] },
    ];
    const check =
      !experiments.hasIdentity(write) &&
      checkCutOf(experiments.normalOf(write), experiments.like(twice)[0], bench.gates.background);
    if (check) await this.#survives({ ...twice, action: check });
    for (const plan of errorStatusPlansOf(experiments, write, (experiment) => this.#isWrong(experiment)))
      await this.#tester.probe(plan);
    if (bench.writes.readsOf(write).length === 0) return;
    for (const action of cacheCutsOf(experiments.normalOf(write))) await this.#survives({ ...once, action });
    const passed = experiments.from(write).filter((experiment) => !this.#isWrong(experiment));
    const cuts = invalidationCutsOf(experiments.normalOf(write), passed, arrivalMs);
    if (!cuts[0]) return;
    const reference = await this.#tester.refer({ ...once, action: { type: 'read-around', point: cuts[0].point } });
    if (readsShowing(reference).length === 0) return;
    for (const action of cuts) if (await this.#tester.test({ ...once, action })) return;
  }

  /** `cuts` resolves when that check has ended. */
  async kill(cuts: Promise<void>): Promise<void> {
    const normal = this.#context.experiments.normalOf(this.#write);
    // A kill costs a restart, and seldom shows more than a cut, unless it can lose a job.
    const task = { round: hasJobs(normal) ? 'cuts' : 'kills', write: this.#write, fault: 'kill' } as const;
    const kills = killsOf(normal, this.#canKill);
    await Promise.all([cuts, ...kills.map((action) => this.#schedule(task, () => this.#deliver(action)))]);
    await this.#schedule(task, () => this.#killFurther());
  }

  readonly #canKill = (service: string): boolean => this.#context.bench.services.nodesOf(service).length > 0;

  /** The few usual calls may miss the one at which a cut has left half a write. */
  async #killFurther(): Promise<void> {
    const [{ experiments }, write] = [this.#context, this.#write];
    const wrong = experiments.from(write).filter((experiment) => this.#isWrong(experiment));
    if (wrong.some(({ action }) => action?.type === 'kill')) return;
    const twice = { write, sent: [write, write] };
    const [inTurn] = experiments.hasIdentity(write) ? [] : experiments.like(twice);
    if (inTurn?.responses[1]?.isAcknowledged)
      for (const action of busyKillsOf(experiments.normalOf(write), this.#canKill))
        await this.#tester.test({ ...twice, action });
    const [point] = wrong
      .filter((experiment) => experiments.judge(experiment).kind === 'partial-write')
      .flatMap(({ action }) =>
        action?.type === 'cut-before' && !action.isRead && !action.hasReads ? action.point : [],
      );
    if (point && this.#canKill(point.from)) await this.#deliver({ type: 'kill', point });
  }

  async outage(fault: Outage, actions: readonly Action[]): Promise<void> {
    const write = this.#write;
    for (const action of actions)
      await this.#schedule({ round: 'outages', write, fault }, async () => {
        // No sender repeats a request that was acknowledged before the restart.
        await (fault === 'restarted' ? this.#survives({ write, sent: [write], action }) : this.#deliver(action));
        await this.#tester.settle();
      });
  }

  /** Returns the experiment, if its outcome is right. A call that the application has retried is then made to fail for good. */
  async #survives(plan: ExperimentPlan): Promise<Experiment | undefined> {
    const { experiments } = this.#context;
    if (await this.#tester.test(plan)) return undefined;
    const last = experiments.like(plan).at(-1);
    const repeated =
      last && (plan.action?.isRead ? repeatedReadCutOf : repeatedCutOf)(experiments.normalOf(plan.write), last);
    if (repeated) await this.#tester.test({ ...plan, action: repeated });
    return last;
  }

  /** Like `#survives`, with as many deliveries as the write's sender may make. */
  async #deliver(action: Action): Promise<void> {
    const [{ experiments }, write] = [this.#context, this.#write];
    const send = (times: number) => this.#survives({ write, sent: times > 1 ? [write, write] : [write], action });
    const hasIdentity = experiments.hasIdentity(write);
    const first = await send(hasIdentity ? firstDeliveriesOf(experiments.normalOf(write), action) : 1);
    if (hasIdentity && first && needsOtherDeliveries(first)) await send(first.sent.length > 1 ? 1 : 2);
  }
}
