/** The order of a sandbox's experiments. Every write is sent twice before any is cut, so that a stopped run has reached them all. */
import { clauseOf } from '#protocol/errors.ts';
import { requestsOf } from '../../resilience/experiments/report/conditions.ts';
import { errorStatusPlansOf } from '../../resilience/experiments/cases/error-statuses.ts';
import { checkCutOf, readCutsOf, repeatedReadCutOf } from '../../resilience/experiments/cases/failed-reads.ts';
import { mayFollow, type TimedCall } from '../../resilience/experiments/waiting/late-jobs.ts';
import { outagesOf } from '../../resilience/experiments/cases/outage-points.ts';
import { pairsOf, unpreparedPairsOf } from '../../resilience/experiments/cases/pairs.ts';
import { ARRIVAL_MS } from '../../resilience/experiments/waiting/patience.ts';
import { RESPONSE_TIMEOUT_MS } from '../../resilience/experiments/model/times.ts';
import { cacheCutsOf, invalidationCutsOf } from '../../resilience/experiments/cases/cache-points.ts';
import { busyKillsOf, killsOf } from '../../resilience/experiments/cases/kill-points.ts';
import { cursorHoldsOf, delaysOf } from '../../resilience/experiments/cases/hold-points.ts';
import { cutsOf, errorsOf, repeatedCutOf } from '../../resilience/experiments/cases/cut-points.ts';
import { firstDeliveriesOf, needsOtherDeliveries } from '../../resilience/experiments/cases/redeliveries.ts';
import { lagsOf } from '../../resilience/experiments/cases/replicas.ts';
import {
  failingInRaces,
  idleEditsOf,
  infallibleStoresOf,
  strandedByCuts,
} from '../../resilience/experiments/report/run-notes.ts';
import { gapProbeOf } from '../../resilience/experiments/noise/sequences.ts';
import { readsShowing } from '../../resilience/experiments/cases/stale-reads.ts';
import { listOf } from '../../resilience/experiments/model/names.ts';
import { message, timed, type ResilienceMessage } from '../../resilience/message.ts';
import {
  OUTAGES,
  type Action,
  type Experiment,
  type ExperimentPlan,
  type Outage,
  type WriteFault,
} from '../../resilience/recording/experiment-events.ts';
import { blindSpotOf } from '../journey/blind-spots.ts';
import { whyBlocked } from '../noise/blocked-writes.ts';
import { LateJobSearch } from '../noise/late-job-search.ts';
import { Learner } from '../noise/learner.ts';
import { Races } from '../cases/races.ts';
import { sendInTurn } from '../cases/repeats.ts';
import { ReplicaCheck } from '../noise/replica-check.ts';
import { Tester, type Context } from '../lab/tester.ts';
import type { Gap } from '../cases/two-clients.ts';
import { onSameRecord } from '../cases/variants.ts';
import { isOwnCheck, whyNotOwn } from '../../resilience/experiments/model/shards.ts';

const COUNTER_REPEATS = 6;

export class Procedure {
  readonly #context: Context;
  readonly #tester: Tester;
  readonly #races: Races;

  constructor(context: Context) {
    [this.#context, this.#tester] = [context, new Tester(context)];
    this.#races = new Races(context, this.#tester);
  }

  async run(hasTraffic: boolean): Promise<void> {
    try {
      await this.#runChecks(hasTraffic);
    } finally {
      this.#noteSideEffects();
    }
  }

  /** What the experiments have shown beside their verdicts. A run that is stopped needs it too. */
  #noteSideEffects(): void {
    const { experiments } = this.#context;
    const request = failingInRaces(experiments).join(', ');
    if (request) this.#note(message('resilience.write.failing', { request }));
    const stranded = strandedByCuts(experiments).join(', ');
    if (stranded) this.#note(timed('resilience.write.stranded', RESPONSE_TIMEOUT_MS, { request: stranded }));
    const names = requestsOf(experiments, { sent: [...this.#tester.forms.disguised] }).join(', ');
    if (names) this.#note(message('resilience.write.disguised', { names }));
  }

  async #runChecks(hasTraffic: boolean): Promise<void> {
    const { experiments, record } = this.#context;
    const learner = new Learner(this.#context, this.#tester);
    const replicas = new ReplicaCheck(this.#context, this.#tester, learner);
    const begin = async (write: number): Promise<void> => {
      const earlier = this.#context.bench.blocked.list;
      const unlearned = await replicas.learn(write);
      const reason = (await whyBlocked(this.#context, this.#tester, { write, earlier })) ?? unlearned;
      if (reason !== null) return record({ type: 'write-untested', write, reason });
      this.#noteBlindSpot(write);
      if (!experiments.hasIdentity(write)) await this.#learnCounters(write);
      await this.#learnSequence(write);
      await this.#check(write, 'twice', () => this.#sendTwice(write));
      await this.#tester.settle();
    };
    // The pairs, the outages and the traffic are chosen among all writes, so every shard has to know them.
    if (!hasTraffic && experiments.setting.faults.every((fault) => ['cut', 'twice', 'kill'].includes(fault)))
      for (const write of this.#testable.filter((one) => !this.#isOwn(one)))
        record({
          type: 'write-untested',
          write,
          reason: message('resilience.write.untested.excluded'),
        });
    await learner.survey(this.#testable);
    await this.#forEach(begin);
    const search = new LateJobSearch(this.#context, this.#tester);
    await this.#forEach(async (write) => {
      const calls = await search.callsAfter(write);
      if (calls.length === 0) return;
      this.#tester.forget(write);
      learner.expect(write, calls);
      await begin(write);
    });
    await replicas.stopSurplus();
    await this.#forEach(async (write) => {
      await this.#check(write, 'cut', () => this.#cut(write));
      await this.#tester.settle();
    });
    this.#noteLateWrites([...search.unexplained, ...learner.freshIds.unexplained]);
    const lists = {
      'idle-edit': idleEditsOf(experiments).join(', '),
      infallible: listOf(infallibleStoresOf(experiments)),
    };
    for (const [name, names] of Object.entries(lists))
      if (names) this.#note(message(`resilience.write.${name}`, { names }));
    if (experiments.setting.faults.includes('pair')) await this.#checkPairs();
    for (const names of unpreparedPairsOf(experiments)) this.#note(message('resilience.write.unprepared', names));
    const locked = listOf(this.#races.sessions.hidden);
    if (locked) this.#note(message('resilience.write.one-session', { names: locked }));
    await this.#forEach((write) => this.#check(write, 'kill', () => this.#kill(write)));
    for (const outage of Object.values(OUTAGES)) await this.#checkOutage(outage);
    await replicas.startAll();
    await this.#tester.workers.start();
  }

  /**
   * Two requests in turn show the counters among a write's new rows. A value that varies by chance, such as a compressed
   * size, looks like one if the first two repeats agreed on it.
   */
  async #learnCounters(write: number): Promise<void> {
    const hasCounters = (): boolean => this.#context.experiments.normalOf(write).counters.size > 0;
    await this.#tester.refer({ write, sent: [write, write] });
    for (let repeats = 0; repeats < COUNTER_REPEATS && hasCounters(); repeats += 1)
      await this.#tester.refer({ write, sent: [write] });
  }

  #noteBlindSpot(write: number): void {
    const { experiments, bench, record } = this.#context;
    const { gates, late, stores, writes } = bench;
    const foreign = new Set([...gates.background, ...gates.jobs.keys(), ...late.polls.keys()]);
    const evidence = { original: writes.learned[write], tables: stores.tables, foreign };
    const reason = blindSpotOf(experiments.normalOf(write), evidence);
    if (reason !== null) record({ type: 'write-unclear', write, reason });
  }

  async #learnSequence(write: number): Promise<void> {
    const action = gapProbeOf(this.#context.experiments.normalOf(write));
    if (action === undefined) return;
    await this.#tester.refer({ write, sent: [write, write], action });
    await this.#tester.settle();
  }

  /** The job of a write that was not tested is left out, because its row already says so. */
  #noteLateWrites(late: readonly TimedCall[]): void {
    const { experiments, bench } = this.#context;
    const skippedMs = [...experiments.untested.keys()].map((write) => bench.writes.learned[write]?.sentMs ?? 0);
    const own = late.filter((one) => !skippedMs.some((sentMs) => mayFollow(sentMs, one)));
    const names = listOf(own.map(({ call }) => `${call.from}: ${call.command}`));
    if (names) this.#note(message('resilience.write.late', { names }));
  }

  #onCheck(write: number, fault: WriteFault): void {
    this.#context.onCheck(this.#context.experiments.setting.writes[write]?.request ?? '', fault);
  }

  #note(note: ResilienceMessage): void {
    this.#context.record({ type: 'note', note });
  }

  get #testable(): number[] {
    const { setting, untested } = this.#context.experiments;
    return [...setting.writes.keys()].filter((write) => !untested.has(write));
  }

  #isOwn(write: number): boolean {
    const { setting } = this.#context.experiments;
    return whyNotOwn(setting.writes[write]?.request ?? '', setting) === undefined;
  }

  /** No single write ends the run. */
  async #forEach(work: (write: number) => Promise<void>): Promise<void> {
    for (const write of this.#testable)
      await work(write).catch((error: unknown) => {
        this.#context.bench.signal.throwIfAborted();
        const reason = message('resilience.write.untested.error', { reason: clauseOf(error) });
        this.#context.record({ type: 'write-untested', write, reason });
      });
  }

  async #check(write: number, fault: WriteFault, work: () => Promise<void>): Promise<void> {
    const { experiments, record } = this.#context;
    const { setting } = experiments;
    if (!setting.faults.includes(fault) || !isOwnCheck(setting.writes[write]?.request ?? '', fault, setting)) return;
    this.#onCheck(write, fault);
    await work();
    record({ type: 'write-tested', write, fault });
  }

  async #cut(write: number): Promise<void> {
    const { experiments, bench } = this.#context;
    const normal = experiments.normalOf(write);
    const reads = readCutsOf(normal, bench.gates.background, experiments.hasIdentity(write));
    await this.#interrupt(write, [...cutsOf(normal), ...reads]);
    await this.#failStatements(write);
    const twice = { write, sent: [write, write] };
    const check =
      !experiments.hasIdentity(write) && checkCutOf(normal, experiments.like(twice)[0], bench.gates.background);
    if (check) await this.#survives({ ...twice, action: check });
    const isWeak = (one: Experiment): boolean => experiments.causesOf(one).length > 0;
    for (const plan of errorStatusPlansOf(experiments, write, isWeak)) await this.#tester.probe(plan);
    if (bench.writes.readsOf(write).length === 0) return;
    for (const action of cacheCutsOf(experiments.normalOf(write)))
      await this.#survives({ write, sent: [write], action });
    await this.#cutInvalidations(write);
  }

  async #cutInvalidations(write: number): Promise<void> {
    const { experiments, arrivalMs = ARRIVAL_MS } = this.#context;
    const passed = experiments.from(write).filter((one) => experiments.causesOf(one).length === 0);
    const cuts = invalidationCutsOf(experiments.normalOf(write), passed, arrivalMs);
    if (!cuts[0]) return;
    const plan = { write, sent: [write] };
    const reference = await this.#tester.refer({ ...plan, action: { type: 'read-around', point: cuts[0].point } });
    if (readsShowing(reference).length === 0) return;
    for (const action of cuts) if (await this.#tester.test({ ...plan, action })) return;
  }

  /** The few usual calls may miss the one at which a cut has left half a write. */
  async #kill(write: number): Promise<void> {
    const { experiments, bench } = this.#context;
    const canKill = (service: string): boolean => bench.services.nodesOf(service).length > 0;
    await this.#interrupt(write, killsOf(experiments.normalOf(write), canKill));
    const wrong = experiments.from(write).filter((one) => experiments.causesOf(one).length > 0);
    if (wrong.some(({ action }) => action?.type === 'kill')) return;
    const twice = { write, sent: [write, write] };
    const [inTurn] = experiments.hasIdentity(write) ? [] : experiments.like(twice);
    if (inTurn?.responses[1]?.isAcknowledged)
      for (const action of busyKillsOf(experiments.normalOf(write), canKill))
        await this.#tester.test({ ...twice, action });
    const [point] = wrong
      .filter((one) => experiments.judge(one).kind === 'partial-write')
      .flatMap(({ action }) =>
        action?.type === 'cut-before' && !action.isRead && !action.hasReads ? action.point : [],
      );
    if (point && canKill(point.from)) await this.#interrupt(write, [{ type: 'kill', point }]);
  }

  async #checkOutage(outage: Outage): Promise<void> {
    const { experiments, bench } = this.#context;
    const normals = new Map(this.#testable.map((write) => [write, experiments.normalOf(write)]));
    const chosen = outagesOf(outage, normals, (service) => bench.services.nodesOf(service).length > 0);
    await this.#forEach(async (write) => {
      const actions = chosen.get(write);
      if (actions === undefined) return;
      await this.#check(write, outage, async () => {
        for (const action of actions) {
          // No sender repeats a request that was acknowledged before the restart.
          await (outage === 'restarted'
            ? this.#survives({ write, sent: [write], action })
            : this.#deliver(write, action));
          await this.#tester.settle();
        }
      });
    });
  }

  /** Where a cut has done damage already, an error would only show the same again. */
  async #failStatements(write: number): Promise<void> {
    const { experiments } = this.#context;
    const sent = experiments.hasIdentity(write) ? [write, write] : [write];
    for (const action of errorsOf(experiments.normalOf(write))) {
      const cuts = experiments.like({ write, sent, action: { ...action, type: 'cut-before' } });
      if (cuts.every((cut) => experiments.causesOf(cut).length === 0)) await this.#deliver(write, action);
      // Each further one would cost a restart.
      if (experiments.from(write).some(({ isLeftOpen }) => isLeftOpen)) return;
    }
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
  async #deliver(write: number, action: Action): Promise<Experiment | undefined> {
    const { experiments } = this.#context;
    const send = (times: number) => this.#survives({ write, sent: times > 1 ? [write, write] : [write], action });
    if (!experiments.hasIdentity(write)) return send(1);
    const first = await send(firstDeliveriesOf(experiments.normalOf(write), action));
    if (!first || !needsOtherDeliveries(first)) return first;
    return first.sent.length > 1 ? (await send(1)) && first : send(2);
  }

  async #interrupt(write: number, actions: Action[]): Promise<void> {
    for (const action of actions) await this.#deliver(write, action);
  }

  async #sendTwice(write: number): Promise<void> {
    const { experiments, bench } = this.#context;
    for (const action of lagsOf(experiments.normalOf(write), bench.gates.replication.sets, bench.gates.background))
      await this.#tester.test({ write, sent: [write], action });
    await sendInTurn(this.#context, this.#tester, write);
    // A hold lets the job overtake too. The delay comes first, so that it names that cause.
    for (const action of delaysOf(experiments.normalOf(write)))
      await this.#tester.test({ write, sent: [write], action });
    if (!(await this.#races.run(write, write))) return;
    await this.#races.aboveZero(write);
    for (const action of cursorHoldsOf(experiments.normalOf(write), bench.gates.background))
      await this.#tester.test({ write, sent: [write, write], action });
  }

  async #checkPairs(): Promise<void> {
    const { experiments, record } = this.#context;
    const { chosen, leftOut } = pairsOf(experiments, this.#testable);
    const gaps: Record<Gap, string[]> = { 'one-client': [], 'one-user': [], unrestored: [], 'fixed-limit': [] };
    await this.#forEach(async (write) => {
      const isOwn = this.#isOwn(write);
      // A race of two shards' writes runs in both, because it belongs to the verdict of each.
      const partners = this.#testable.filter((one) => isOwn || this.#isOwn(one));
      if (isOwn) this.#onCheck(write, 'pair');
      if (isOwn) await this.#races.withReads(write);
      await this.#races.withLaterEdits(write, partners);
      for (const gap of isOwn ? await this.#races.withVariants(write) : [])
        gaps[gap].push(experiments.setting.writes[write]?.request ?? '');
      for (const [, other] of chosen.filter(([first, second]) => first === write && partners.includes(second))) {
        const variant = onSameRecord(this.#context, write, other);
        if (variant !== null) await this.#races.run(write, variant);
        if (!(await this.#races.run(write, other))) await this.#races.run(other, write);
      }
    });
    await this.#forEach((write) => this.#tester.checkRefusals(write));
    for (const write of this.#testable) record({ type: 'write-tested', write, fault: 'pair' });
    const notes = [
      leftOut > 0 && message('resilience.write.pairs-left-out', { count: leftOut }),
      ...Object.entries(gaps).map(
        ([gap, names]) =>
          names.length > 0 && message(`resilience.write.${gap}`, { request: names.join(', '), count: names.length }),
      ),
    ];
    for (const note of notes) if (note) this.#note(note);
  }
}
