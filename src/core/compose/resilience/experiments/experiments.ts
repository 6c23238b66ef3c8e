/** Indexes the experiments of a recording, and judges each against the plain ones from the same state. Pure. */
import type { EventOf, RecordedEvent } from '../recording/events.ts';
import type { Action, Experiment, ExperimentPlan, Setup, WriteFault } from '../recording/experiment-events.ts';
import { LogIndex } from '../logs/log-index.ts';
import type { ResilienceMessage } from '../message.ts';
import { failsAsRead, leavesFirstUse } from './bookkeeping.ts';
import type { Difference } from './differences.ts';
import { placeOf, placeUsedBy } from './encode.ts';
import { judgeFailedCheck, judgeFailedRead } from './failed-reads.ts';
import { judgeFailedStatement } from './failed-statements.ts';
import { attemptLogsIn } from './failure-records.ts';
import { judgeFollowUp } from './follow-ups.ts';
import { queuesIn } from './handovers.ts';
import { judgeLate, judgeRace, judgeSingle, type Judgement } from './judge.ts';
import { judgeRetry } from './left-locks.ts';
import { isShared, lacksSharedCount } from './log-tables.ts';
import { isWrite, NormalOutcome, pointKey, type Setting } from './normal-outcome.ts';
import { comparesReads, isRace, meetsJob } from './points.ts';
import { awaitsRedelivery, withoutRefetched } from './redeliveries.ts';
import { judgeRenewedKey } from './renewed-keys.ts';
import { judgeLag, judgeReplicas } from './replicas.ts';
import { judgeSecondCount } from './second-counts.ts';
import { judgeSecondDeletion } from './second-deletions.ts';
import { sequenceOf } from './sequences.ts';
import { judgeRepair } from './slow-workers.ts';
import { judgeInvalidation, judgeOvertaken, judgeReads, judgeRolledBack } from './stale-reads.ts';
import { TRIGGERS, type Cause } from './write-row.ts';

export type Recorded = EventOf<'experiment'>;

export const planKey = ({ write, sent, action }: ExperimentPlan): string =>
  `${write} ${sent.join()} ${action ? `${action.type} ${pointKey(action.point)} ${action.isAtOnce} ${action.awaitsJobs} ${action.isRetried} ${action.hasReads} ${action.isUnavailable} ${action.isProbe}` : ''}`;

export class Experiments {
  setting: Setting;
  readonly logs: LogIndex;
  /** By write, its experiments from before its late job was known. */
  readonly superseded = new Map<number, Experiments>();
  /** By write, why it is not tested. */
  readonly untested = new Map<number, ResilienceMessage>();
  readonly #derived = new Map<number, EventOf<'write-derived'>>();
  readonly #tested = new Set<string>();
  /** By the write whose state they start from. */
  readonly #all = new Map<number, Recorded[]>();
  readonly #jobTables = new Set<string>();
  /** The writes that change only a session, and were learned before its table was recognized. They keep comparing it. */
  readonly #inSession = new Set<number>();
  readonly #normals = new Map<number, NormalOutcome>();
  /** By learned write, until it gets another experiment without a fault. */
  readonly #judgements = new Map<number, WeakMap<Experiment, Judgement>>();

  constructor(setting: Setting, logs = new LogIndex()) {
    [this.setting, this.logs] = [setting, logs];
  }

  add(event: RecordedEvent): void {
    if (event.type === 'logged') this.logs.add(event);
    else if (event.type === 'write-untested') this.untested.set(event.write, event.reason);
    else if (event.type === 'write-derived') this.#derived.set(event.write, event);
    else if (event.type === 'write-tested') this.#tested.add(`${event.write} ${event.fault}`);
    else if (event.type === 'background') this.#addBackground(event);
    else if (event.type === 'write-relearned' && event.hasLateJob) this.#supersede(event.write);
    else if (event.type === 'write-relearned')
      this.#all.set(
        event.write,
        this.from(event.write).filter(({ action }) => action !== undefined),
      );
    else if (event.type === 'experiment') {
      this.#all.set(event.write, [...this.from(event.write), event]);
      if (event.action === undefined || event.action.type === 'read-around' || event.action.isProbe)
        for (const cache of [this.#normals, this.#judgements]) cache.delete(this.parentOf(event.write));
      this.#noteJobTables(event);
      this.#noteAttemptLogs(event);
    }
  }

  #supersede(write: number): void {
    const earlier = new Experiments(this.setting, this.logs);
    for (const event of [...this.#derived.values(), ...this.all]) earlier.add(event);
    this.superseded.set(write, earlier);
    for (const one of this.#all.keys()) if (this.parentOf(one) === write) this.#all.delete(one);
    for (const fault of this.setting.faults) this.#tested.delete(`${write} ${fault}`);
    for (const cache of [this.#normals, this.#judgements]) cache.delete(write);
  }

  #addBackground({ calls, queues = [], cleaned = [], shortLived = [] }: EventOf<'background'>): void {
    for (const write of shortLived.length > 0 ? this.setting.writes.keys() : []) {
      const places = this.normalOf(write).effect.map(placeOf);
      if (places.length > 0 && places.every((place) => shortLived.includes(place))) this.#inSession.add(write);
    }
    for (const queue of queues) this.#jobTables.add(queue);
    for (const table of cleaned) this.#jobTables.delete(table);
    this.setting = {
      ...this.setting,
      background: [...this.setting.background, ...calls],
      shortLived: [...(this.setting.shortLived ?? []), ...shortLived],
    };
    for (const cache of [this.#normals, this.#judgements]) cache.clear();
  }

  /** A worker that polls slowly may show itself only in another write's experiment. */
  #noteJobTables(experiment: Experiment): void {
    const known = this.#jobTables.size;
    const repeats = experiment.sent.flatMap((write) => this.normalOf(write).repeats);
    for (const queue of queuesIn(repeats, experiment)) this.#jobTables.add(queue);
    if (this.#jobTables.size > known) this.#judgements.clear();
  }

  /** A job that is cut before its work still appends to such a table. Its other results show whether it has worked twice. */
  #noteAttemptLogs(experiment: Experiment): void {
    const { write, action, calls, changes } = experiment;
    if (action?.type !== 'cut-before' || !meetsJob(this.normalOf(write), experiment)) return;
    const normal = this.normalOf(write);
    const made = calls.slice(0, calls.findIndex(({ isUnserved }) => isUnserved) + 1).filter(isWrite);
    const results = normal.effect.map(placeOf);
    if (!made.some((call) => call.isJob && results.includes(placeUsedBy(call)))) return;
    const earlier = made.map(placeUsedBy);
    const logs = attemptLogsIn(normal.compared(changes), normal.effect).filter((place) => !earlier.includes(place));
    for (const place of logs) this.#jobTables.add(place);
    if (logs.length > 0) this.#judgements.clear();
  }

  get all(): Recorded[] {
    return [...this.#all.values()].flat();
  }

  from(write: number): readonly Recorded[] {
    return this.#all.get(write) ?? [];
  }

  /** Those that followed the same plan. */
  like(plan: ExperimentPlan): Recorded[] {
    return this.from(plan.write).filter((one) => planKey(one) === planKey(plan));
  }

  isTested(write: number, fault: WriteFault): boolean {
    return this.#tested.has(`${write} ${fault}`);
  }

  /** The learned write from which this one was derived, or else itself. */
  parentOf(write: number): number {
    return this.#derived.get(write)?.of ?? write;
  }

  setupOf(write: number): Setup | undefined {
    return this.#derived.get(write)?.setup;
  }

  /** Whether it starts where an earlier step lets just one more client through. */
  isLast(write: number): boolean {
    return this.#derived.get(write)?.isLast === true;
  }

  /** Whether it is sent again after it has taken effect, and perhaps after later writes. */
  isLate(write: number): boolean {
    return this.#derived.get(write)?.isLate === true;
  }

  /** The columns that Orrery has lowered in its state. */
  loweredFor(write: number): string[] | undefined {
    return this.#derived.get(write)?.lowered;
  }

  /** The experiment that has sent a read in the write's place. */
  readInPlaceOf(write: number): Recorded | undefined {
    const read = [...this.#derived.values()].findLast(({ of, isRead }) => isRead && of === write);
    return read && this.from(read.write)[0];
  }

  /** The learned writes that an experiment sends, each once, in the order of their learning. */
  writesIn({ sent }: ExperimentPlan): number[] {
    return [...new Set(sent.map((write) => this.parentOf(write)))].toSorted((a, b) => a - b);
  }

  normalOf(variant: number): NormalOutcome {
    const write = this.parentOf(variant);
    const known = this.#normals.get(write);
    if (known) return known;
    const normal = new NormalOutcome(
      this.#inSession.has(write) ? { ...this.setting, shortLived: [] } : this.setting,
      this.like({ write, sent: [write] }),
      this.like({ write, sent: [] }),
      this.like({ write, sent: [write, write] })[0],
    );
    normal.jobTables = this.#jobTables;
    normal.sequence = sequenceOf(
      normal,
      this.from(write).findLast(({ action }) => action?.isProbe),
    );
    this.#normals.set(write, normal);
    return normal;
  }

  /** Null for an experiment that only shows what is normal, or only leads to a note. */
  faultOf({ write, sent: [first, second], action }: ExperimentPlan): WriteFault | null {
    if (this.isLate(write)) return 'twice';
    if (action === undefined) return second === write && first === write && this.hasIdentity(write) ? 'twice' : null;
    if (isRace({ action })) return first === second ? 'twice' : 'pair';
    if (action.type === 'error' || action.type.startsWith('cut'))
      return (action.isUnavailable ?? action.isProbe) ? null : 'cut';
    if (comparesReads({ action })) return action.type === 'read-around' ? null : 'pair';
    return action.type === 'kill' ? 'kill' : 'twice';
  }

  hasIdentity(write: number): boolean {
    return this.setting.writes[write]?.hasIdentity === true;
  }

  isDeletion(write: number): boolean {
    return this.setting.writes[this.parentOf(write)]?.request.startsWith('DELETE ') === true;
  }

  isSingleUse(write: number): boolean {
    return this.setting.writes[this.parentOf(write)]?.isSingleUse === true;
  }

  /** The experiments without a fault with which one of two simultaneous writes is compared. */
  referencesOf({ write, sent }: ExperimentPlan): Recorded[] {
    const orders = [sent, sent.toReversed(), ...sent.map((one) => [one])].map(String);
    return this.from(write).filter((one) => !one.action && one.isInForce && orders.includes(String(one.sent)));
  }

  /** The experiments that sent these writes in turn, with reads only before and after them. */
  #readsAround({ write, sent }: ExperimentPlan): Recorded[] {
    return this.from(write).filter((one) => one.action?.type === 'read-around' && String(one.sent) === String(sent));
  }

  judge(experiment: Experiment): Judgement {
    const { write } = experiment;
    this.#noteJobTables(experiment);
    const known = this.#judgements.get(this.parentOf(write)) ?? new WeakMap<Experiment, Judgement>();
    const judgement =
      known.get(experiment) ?? judgeRepair(this.normalOf(write), experiment, (one) => this.#judgeAnew(one));
    this.#judgements.set(this.parentOf(write), known.set(experiment, judgement));
    return judgement;
  }

  #judgeAnew(experiment: Experiment): Judgement {
    const { write, sent, action } = experiment;
    const normal = this.normalOf(write);
    if (this.isLate(write)) return this.#judgeLate(normal, experiment);
    if (action === undefined) return judgeSingle(normal, experiment);
    switch (action.type) {
      case 'stale-edit':
      case 'follow-up': {
        const references = this.like({ write, sent }).filter(({ isInForce }) => isInForce);
        return judgeFollowUp([normal, this.normalOf(sent[1] ?? write)], references, experiment);
      }
      case 'overlap':
      case 'hold': {
        const normals = [...new Set(sent)].map((one) => this.normalOf(one));
        // Two users may end one friendship, with any method.
        const endsRelation =
          sent.some((one) => this.setupOf(one) === 'mutual') && normal.effect.some(({ op }) => op === 'delete');
        const areDeletions = this.writesIn(experiment).length === 1 && (this.isDeletion(write) || endsRelation);
        const traits = { areDeletions, isLast: this.isLast(write), isSingleUse: this.isSingleUse(write) };
        return judgeRace(normals, this.referencesOf(experiment), experiment, traits);
      }
      case 'lag':
        return judgeLag(normal, experiment);
      case 'replicas':
        return judgeReplicas(normal, experiment);
      case 'read-during':
      case 'read-around':
        return judgeReads(this.#readsAround({ write, sent }), experiment);
      case 'write-during':
        return judgeOvertaken(
          normal,
          this.#readsAround({ write, sent: [write] }),
          this.#readsAround(experiment),
          experiment,
        );
      default:
        return this.#judgeInterrupted(normal, experiment, action);
    }
  }

  #judgeLate(normal: NormalOutcome, experiment: Experiment): Judgement {
    if (this.#derived.get(experiment.write)?.isCounted) return judgeSecondCount(normal, experiment);
    if (this.isDeletion(experiment.write)) return judgeSecondDeletion(normal, experiment);
    if (this.hasIdentity(this.parentOf(experiment.write))) {
      const normals = this.setting.writes.map((_, write) => this.normalOf(write));
      return withoutRefetched(normals, experiment, judgeLate(normal, experiment));
    }
    return { ...judgeSecondDeletion(normal, experiment), trigger: 'second-transition' };
  }

  #judgeInterrupted(normal: NormalOutcome, experiment: Experiment, action: Action): Judgement {
    const { write, sent } = experiment;
    const isRepeat = sent.length > 1 && !this.hasIdentity(write);
    if (action.isProbe) return { kind: null, differences: [], remarks: [] };
    if (action.expiresMs !== undefined) return judgeInvalidation(normal, this.#readsAround(experiment), experiment);
    if (action.hasReads) return judgeRolledBack(normal, experiment);
    if (this.hasIdentity(write) && awaitsRedelivery(experiment)) return { kind: null, differences: [], remarks: [] };
    if (action.isInRepeat && isRepeat) return judgeFailedCheck(normal, experiment);
    // Older recordings lack the flag.
    if (action.isRetried ?? isRepeat)
      return judgeRenewedKey(normal, experiment) ?? judgeRetry(normal, this.like({ write, sent })[0], experiment);
    const [inTurn] = this.like({ write, sent: [write, write] });
    if (failsAsRead(normal, experiment, this.readInPlaceOf(write)) || leavesFirstUse(normal, experiment, inTurn))
      return { kind: null, differences: [], remarks: [] };
    if (action.type === 'error') return judgeFailedStatement(normal, experiment);
    return (action.isRead ? judgeFailedRead : judgeSingle)(normal, experiment);
  }

  /** Empty if the outcome is right, or the fault was not in force. */
  causesOf(experiment: Experiment): Cause[] {
    const { kind: wrong, differences, logs: logged, trigger: named, isImpossible } = this.judge(experiment);
    if (wrong === null || !experiment.isInForce) return [];
    const trigger = named ?? TRIGGERS.find((type) => type === experiment.action?.type);
    const kind = trigger === 'delay' || trigger === 'lag' ? 'race' : wrong;
    const normal = this.normalOf(experiment.write);
    const isCount = (one: Difference): boolean => kind !== 'race' && lacksSharedCount(normal, one);
    const nameOf = (one: Difference): string => (normal.isInQueue(one) && !isCount(one) ? one.store : placeOf(one));
    const isLogged = (one: Difference): boolean =>
      isCount(one) || (one.op === 'insert' && isShared(this.setting, nameOf(one)));
    const compared = new Set(normal.effect.map(placeOf));
    const { shared = [], own = [] } = Object.groupBy(differences, (one) =>
      compared.size > 1 && isLogged(one) ? 'shared' : 'own',
    );
    const placesIn = (some: Difference[]): string[] => [...new Set(some.map(nameOf))].toSorted();
    const isInJob = kind !== 'race' && meetsJob(normal, experiment);
    const cause = { kind, ...(isInJob && { isInJob }), ...(trigger && { trigger }) };
    // A success that no order allows is the damage, also if only a log shows a trace of it.
    if (!logged && (own.length > 0 || shared.length === 0 || isImpossible))
      return [{ ...cause, places: placesIn(own) }];
    return (logged ?? placesIn(shared)).map((place) => ({ ...cause, places: [place], isShared: true }));
  }
}
