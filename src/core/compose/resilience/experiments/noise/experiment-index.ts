/** Indexes the experiments of a recording, and learns each write's normal outcome from the plain ones. Pure. */
import type { EventOf, RecordedEvent } from '../../recording/events.ts';
import {
  outageOf,
  type Experiment,
  type ExperimentPlan,
  type Setup,
  type WriteFault,
} from '../../recording/experiment-events.ts';
import { LogIndex } from '../../logs/log-index.ts';
import type { ResilienceMessage } from '../../message.ts';
import { placeOf } from '../model/places.ts';
import { queuesIn } from './handovers.ts';
import { NormalOutcome, type Setting } from './normal-outcome.ts';
import { pointKey } from '../model/calls.ts';
import { comparesReads, isRace } from '../model/plans.ts';
import { sequenceOf } from './sequences.ts';

export type Recorded = EventOf<'experiment'>;

export const planKey = ({ write, sent, action }: ExperimentPlan): string =>
  `${write} ${sent.join()} ${action ? `${action.type} ${pointKey(action.point)} ${action.isAtOnce} ${action.isBusy} ${action.awaitsJobs} ${action.isRetried} ${action.hasReads} ${action.isUnavailable} ${action.isProbe}` : ''}`;

export class ExperimentIndex {
  setting: Setting;
  readonly logs: LogIndex;
  /** By write, why it is not tested. */
  readonly untested = new Map<number, ResilienceMessage>();
  /** By write, what Orrery could not see of it. */
  readonly blindSpots = new Map<number, ResilienceMessage>();
  /** The experiments that have ended before their long wait. */
  readonly provisional: Experiment[] = [];
  /** The job tables of the workers that are kept stopped. */
  readonly stoppedQueues = new Set<string>();
  readonly #derived = new Map<number, EventOf<'write-derived'>>();
  readonly #tested = new Set<string>();
  /** By the write whose state they start from. */
  readonly #all = new Map<number, Recorded[]>();
  readonly #jobTables = new Set<string>();
  /** The writes that change only a session, and were learned before its table was recognized. They keep comparing it. */
  readonly #inSession = new Set<number>();
  readonly #normals = new Map<number, NormalOutcome>();

  constructor(setting: Setting, logs = new LogIndex()) {
    [this.setting, this.logs] = [setting, logs];
  }

  add(event: RecordedEvent): void {
    if (event.type === 'logged') this.logs.add(event);
    else if (event.type === 'write-untested') this.untested.set(event.write, event.reason);
    else if (event.type === 'write-unclear') this.blindSpots.set(event.write, event.reason);
    else if (event.type === 'provisional') this.provisional.push(event);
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
        this.#normals.delete(event.write);
      this.noteJobTables(event);
    }
  }

  #supersede(write: number): void {
    this.blindSpots.delete(write);
    for (const known of this.#all.keys()) if (this.parentOf(known) === write) this.#all.delete(known);
    for (const fault of this.setting.faults) this.#tested.delete(`${write} ${fault}`);
    this.#normals.delete(write);
  }

  #addBackground({ calls, queues = [], cleaned = [], shortLived = [] }: EventOf<'background'>): void {
    for (const write of shortLived.length > 0 ? this.setting.writes.keys() : []) {
      const places = this.normalOf(write).effect.map(placeOf);
      if (places.length > 0 && places.every((place) => shortLived.includes(place))) this.#inSession.add(write);
    }
    for (const tables of [this.#jobTables, this.stoppedQueues]) {
      for (const queue of queues) tables.add(queue);
      for (const table of cleaned) tables.delete(table);
    }
    this.setting = {
      ...this.setting,
      background: [...this.setting.background, ...calls],
      shortLived: [...(this.setting.shortLived ?? []), ...shortLived],
    };
    this.#normals.clear();
  }

  /** A worker that polls slowly may show itself only in another write's experiment. Returns whether it has. */
  protected noteJobTables(experiment: Experiment): boolean {
    const known = this.#jobTables.size;
    const repeats = experiment.sent.flatMap((write) => this.normalOf(write).repeats);
    for (const queue of queuesIn(repeats, experiment)) this.#jobTables.add(queue);
    return this.#jobTables.size > known;
  }

  /** From these, another index has the same experiments. */
  protected get events(): RecordedEvent[] {
    return [...this.#derived.values(), ...this.all];
  }

  get all(): Recorded[] {
    return [...this.#all.values()].flat();
  }

  from(write: number): readonly Recorded[] {
    return this.#all.get(write) ?? [];
  }

  /** Those that followed the same plan. */
  like(plan: ExperimentPlan): Recorded[] {
    return this.from(plan.write).filter((experiment) => planKey(experiment) === planKey(plan));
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

  /** The experiments that have sent a read in the write's place. */
  readsInPlaceOf(write: number): Recorded[] {
    return [...this.#derived.values()].flatMap((event) =>
      event.isRead && event.of === write ? this.from(event.write) : [],
    );
  }

  /** Why a late write must change nothing more. */
  repeatOf(write: number): 'delivery' | 'count' | 'amount' | undefined {
    if (!this.isLate(write)) return undefined;
    if (this.#derived.get(write)?.isCounted) return 'count';
    return this.hasIdentity(this.parentOf(write)) ? 'delivery' : 'amount';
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
    return outageOf({ action }) ?? (action.type === 'kill' ? 'kill' : 'twice');
  }

  hasIdentity(write: number): boolean {
    return this.setting.writes[write]?.hasIdentity === true;
  }

  isDeletion(write: number): boolean {
    return this.setting.writes[this.parentOf(write)]?.request.startsWith('DELETE ') === true;
  }

  /** Whether both requests of a race delete. Two users may end one friendship, with any method. */
  areDeletions(race: ExperimentPlan): boolean {
    const endsRelation =
      race.sent.some((sentWrite) => this.setupOf(sentWrite) === 'mutual') &&
      this.normalOf(race.write).effect.some(({ op }) => op === 'delete');
    return this.writesIn(race).length === 1 && (this.isDeletion(race.write) || endsRelation);
  }

  isSingleUse(write: number): boolean {
    return this.setting.writes[this.parentOf(write)]?.isSingleUse === true;
  }

  /** The experiments without a fault with which one of two simultaneous writes is compared. */
  referencesOf({ write, sent }: ExperimentPlan): Recorded[] {
    const orders = [sent, sent.toReversed(), ...sent.map((sentWrite) => [sentWrite])].map(String);
    return this.from(write).filter(
      (experiment) => !experiment.action && experiment.isInForce && orders.includes(String(experiment.sent)),
    );
  }

  /** The experiments that sent these writes in turn, with reads only before and after them. */
  readsAround({ write, sent }: ExperimentPlan): Recorded[] {
    return this.from(write).filter(
      (experiment) => experiment.action?.type === 'read-around' && String(experiment.sent) === String(sent),
    );
  }
}
