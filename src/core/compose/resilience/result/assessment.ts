/** Reduces the events of a recording to the verdicts of its checks. A live run and a replay use it alike. Pure. */
import type { WeaknessKind } from '../weakness-kind.ts';
import { isWeaknessKind } from '../claims/claims.ts';
import { OVERDUE_MS, overdueUpstream } from '../claims/earlier-wait.ts';
import { addEvidence, combine, verdictOf, type Attempt } from '../claims/verdict.ts';
import { connectionKey, edgeText, isService, type ServiceEdge } from '../edge.ts';
import { CheckFacts, type EarlierWait, type Trial } from '../facts/check-facts.ts';
import { Normal } from '../facts/normal.ts';
import { isIdle, isRare } from '../facts/traffic-pattern.ts';
import type { Usage } from '../facts/usage.ts';
import { message, type ResilienceMessage } from '../message.ts';
import { planOf, type Plan } from '../planning/plan.ts';
import { jobOf } from '../planning/schedule.ts';
import {
  isTrafficFault,
  type EventOf,
  type FaultName,
  type RecordedEvent,
  type TrafficFault,
} from '../recording/events.ts';
import { Explainer, type Explain } from './explainer.ts';
import { Timeline } from '../recording/timeline.ts';
import { attributeRepair } from './repairs.ts';
import type { Cell } from '../claims/cell.ts';

/** `services` are those that its operations pass through, and `company` those of the trials that overlapped it. */
type TrackedTrial = Trial & { open: Set<string>; services: ReadonlySet<string>; company: Set<string> };
type Checked = {
  trial: number;
  subject: ServiceEdge;
  atMs: number;
  attempt: Attempt;
  explain: Explain;
};

/** Traffic is kept for this long after the start of the oldest trial that still needs it. */
const RETENTION_MS = 60_000;

export class Assessment {
  readonly timeline = new Timeline();
  project = '';
  startedAtMs = 0;
  faults: TrafficFault[] = [];
  only: string[] = [];
  normal: Normal | null = null;
  plan: Plan | null = null;
  workload: Pick<EventOf<'workload'>, 'requests' | 'warnings'> = { requests: [], warnings: [] };
  callers: EventOf<'callers'>['callers'] = [];
  ended: EventOf<'ended'> | null = null;
  readonly notes: ResilienceMessage[] = [];
  /** Counts the changes of the verdicts. */
  version = 0;
  readonly #explainer = new Explainer();
  readonly #trials = new Map<number, TrackedTrial>();
  readonly #checked = new Map<string, Checked[]>();
  readonly #earlierWaits = new Map<string, EarlierWait>();
  /** By check, a claim that the runner had no means to test. */
  readonly #unseen = new Map<string, NonNullable<Cell['unseen']>[number]>();

  get trials(): ReadonlyMap<number, TrackedTrial> {
    return this.#trials;
  }

  get trialCount(): number {
    return this.#trials.size;
  }

  add(event: RecordedEvent): void {
    this.timeline.add(event);
    this.#explainer.add(event);
    const trial = 'trial' in event ? this.#trials.get(event.trial ?? 0) : undefined;
    if (event.type === 'began') {
      [this.project, this.startedAtMs, this.only] = [event.project, event.atMs, event.only];
      this.faults = event.faults.filter(isTrafficFault);
    } else if (event.type === 'workload') this.workload = event;
    else if (event.type === 'callers') this.callers = event.callers;
    else if (event.type === 'note') this.#note(event);
    else if (event.type === 'ended') this.ended = event;
    else if (event.type === 'paced') this.normal?.followPace();
    else if (event.type === 'observed') {
      this.normal = new Normal(this.timeline, { startMs: event.startMs, endMs: event.atMs });
      this.plan = planOf(this.timeline, this.normal, this.only);
    } else if (event.type === 'trial') this.#begin(event);
    else if (event.type === 'exited' && !event.isRequested) this.#attributeExit(event);
    else if (event.type === 'repair') this.#attributeRepair(event);
    else if (trial === undefined) return;
    else if (event.type === 'phase') trial.phases[event.phase] = event.atMs;
    else if (event.type === 'health') trial.health = event.results;
    else if (event.type === 'trial-failed') this.#fail(event.trial, trial, event.reason);
    else if (event.type === 'check-ended') this.#end(trial, event);
  }

  facts(id: number, subject: ServiceEdge, nowMs: number): CheckFacts {
    const [{ normal, timeline }, trial, [first, ...others]] = [this, this.#trials.get(id), this.#usagesOf(subject)];
    if (normal === null || trial === undefined || first === undefined)
      throw new Error(`${edgeText(subject)} has no such check`);
    const earlierFaults = (this.#checked.get(connectionKey(subject)) ?? [])
      .filter(({ atMs, attempt }) => atMs > timeline.startedMs(subject.from) && attempt.cell.fault !== trial.fault)
      .map(({ attempt }) => attempt.cell.fault);
    const context = { timeline, normal, trial, subject, nowMs, known: this.known(subject, id), company: trial.company };
    const earlier = {
      earlierFaults: [...new Set(earlierFaults)],
      earlierWait: this.#earlierWaits.get(connectionKey(subject)),
    };
    return new CheckFacts({ ...context, ...earlier }, [first, ...others]);
  }

  cell(subject: ServiceEdge, fault: FaultName): Cell | null {
    const cell = combine(this.#attemptsAt(subject, fault));
    const unseen = this.#unseen.get(`${connectionKey(subject)} ${fault}`);
    if (cell === null || unseen === undefined) return cell;
    const held = (cell.held ?? []).filter((kind) => kind !== unseen.kind);
    return { ...cell, held, unseen: [...(cell.unseen ?? []), unseen] };
  }

  /** The kinds of weak spots that the subject's checks have found, apart from those of trial `except`. */
  known(subject: ServiceEdge, except = 0): Set<WeaknessKind> {
    const checked = this.#checked.get(connectionKey(subject)) ?? [];
    return new Set(
      checked.flatMap(({ trial, attempt }) =>
        trial === except ? [] : attempt.cell.weaknesses.map(({ kind }) => kind),
      ),
    );
  }

  /** Whether the connection's traffic was never seen to repeat, and none met a fault either. */
  isUnused(subject: ServiceEdge): boolean {
    const checked = this.#checked.get(connectionKey(subject)) ?? [];
    const isIrregular = this.normal?.usage(subject)?.traffic.intervalMs === null;
    return isIrregular && checked.length > 0 && checked.every(({ attempt }) => attempt.doubt?.isUnused);
  }

  /**
   * A check with a tentative weak spot is repeated. So is an inconclusive one, unless it would wait for rare traffic again
   * without any other change.
   */
  deservesRepeat(subject: ServiceEdge, fault: FaultName): boolean {
    const last = this.#checked
      .get(connectionKey(subject))
      ?.findLast(({ attempt }) => attempt.cell.fault === fault && !attempt.isFollowUp);
    if (last?.attempt.tentative) return true;
    const doubt = last?.attempt.doubt;
    if (!last || !doubt || doubt.isFinal) return false;
    const wasAlone = this.#trials.get(last.trial)?.company.has(subject.from) !== true;
    return !(
      this.#usagesOf(subject)
        .slice(0, 1)
        .every(({ traffic }) => isRare(traffic)) &&
      (wasAlone || doubt.isUnused)
    );
  }

  needsRestart(trial: number, subject: ServiceEdge): boolean {
    return (
      this.#checked.get(connectionKey(subject))?.some((one) => one.trial === trial && one.attempt.needsRestart) === true
    );
  }

  healedMs(trial: number): number | undefined {
    return this.#trials.get(trial)?.phases.healed;
  }

  #note({ note, unseen }: EventOf<'note'>): void {
    if (unseen === undefined) this.notes.push(note);
    else if (isWeaknessKind(unseen.kind))
      this.#unseen.set(`${connectionKey(unseen.subject)} ${unseen.fault}`, { kind: unseen.kind, reason: note });
  }

  #attemptsAt(subject: ServiceEdge, fault: FaultName): Attempt[] {
    return (this.#checked.get(connectionKey(subject)) ?? []).flatMap((checked) =>
      checked.attempt.cell.fault === fault ? checked.explain(checked.attempt) : [],
    );
  }

  #usagesOf(subject: ServiceEdge): Usage[] {
    const own = isService(subject) ? undefined : this.normal?.usage(subject);
    if (own !== undefined && !isIdle(own.traffic)) return [own];
    const active = (this.normal?.usages ?? [])
      .filter(
        ({ from, to, traffic, failureRatio }) =>
          from === subject.from &&
          this.timeline.services.has(to) &&
          to !== from &&
          traffic.intervalMs !== null &&
          failureRatio <= 0.5,
      )
      .toSorted((a, b) => (a.traffic.intervalMs ?? 0) - (b.traffic.intervalMs ?? 0));
    return own === undefined ? active : [own, ...active];
  }

  #begin({ trial: id, ...event }: EventOf<'trial'>): void {
    if (this.normal === null || !isTrafficFault(event.fault)) return;
    const { services } = jobOf(this.normal, event.fault, event.subjects);
    const trial = {
      ...event,
      phases: {},
      open: new Set(event.subjects.map(connectionKey)),
      services,
      company: new Set<string>(),
    };
    for (const other of this.#active)
      for (const [one, another] of [
        [trial, other],
        [other, trial],
      ] as const)
        for (const service of another.services) one.company.add(service);
    this.#trials.set(id, trial);
  }

  get #active(): TrackedTrial[] {
    return [...this.#trials.values()].filter(({ open }) => open.size > 0);
  }

  #end(trial: TrackedTrial, { trial: id, subject, atMs }: EventOf<'check-ended'>): void {
    const key = connectionKey(subject);
    if (!trial.open.delete(key) || this.#usagesOf(subject).length === 0) return;
    const facts = this.facts(id, subject, atMs);
    const [attempt, explain] = [verdictOf(facts), this.#explainer.forCheck(facts)];
    this.#checked.set(key, [...(this.#checked.get(key) ?? []), { trial: id, subject, atMs, attempt, explain }]);
    if (trial.fault === 'hung' && facts.faultMs >= OVERDUE_MS) this.#noteUpstreamWaits(id, facts);
    this.timeline.forgetBefore(Math.min(trial.atMs, ...this.#active.map((other) => other.atMs)) - RETENTION_MS);
    this.version += 1;
  }

  #noteUpstreamWaits(id: number, { edge, usage: { services }, nowMs }: CheckFacts): void {
    for (const { usage } of this.plan?.rows ?? []) {
      const isUpstream = usage.from !== edge.from && services.has(usage.from) && !isIdle(usage.traffic);
      const wait = isUpstream && overdueUpstream(this.facts(id, usage, nowMs));
      if (wait) this.#earlierWaits.set(connectionKey(usage), wait);
    }
  }

  /** A trial can fail after its checks have ended, when the project does not return to normal. */
  #fail(id: number, trial: TrackedTrial, reason: ResilienceMessage): void {
    trial.failure = reason;
    const doubt = { is: 'inconclusive', reason, isContrary: true } as const;
    for (const checked of [...this.#checked.values()].flat())
      if (checked.trial === id) checked.attempt = addEvidence(checked.attempt, { doubt });
    this.version += 1;
  }

  #attributeRepair(event: EventOf<'repair'>): void {
    const checked = [...this.#checked.values()].flat();
    attributeRepair(event, this.#trials, checked, ({ trial, subject }) => this.facts(trial, subject, event.atMs));
    this.version += 1;
  }

  /** An exit that no open check covers belongs to the caller's last check, or else is noted. */
  #attributeExit({ service, atMs }: EventOf<'exited'>): void {
    const active = this.#active.filter(({ services }) => services.has(service));
    if (
      active.some(({ subjects, open }) =>
        subjects.some((subject) => subject.from === service && open.has(connectionKey(subject))),
      )
    )
      return;
    const [last] = [...this.#checked.values()]
      .flat()
      .filter(({ subject }) => subject.from === service)
      .toSorted((a, b) => b.atMs - a.atMs);
    const isItsCheck =
      last !== undefined &&
      !isService(last.subject) &&
      atMs - last.atMs < RETENTION_MS &&
      this.timeline.startedMs(service) < last.atMs;
    const cause = active.find(({ subjects }) => !subjects.some(({ from }) => from === service));
    if (isItsCheck && cause === undefined) last.attempt = verdictOf(this.facts(last.trial, last.subject, last.atMs));
    else if (cause?.subjects.every((subject) => this.known({ ...subject, from: service }).size === 0)) {
      const values = { names: service, fault: cause.fault, edges: cause.subjects.map(edgeText).join(', ') };
      if (!this.notes.some((note) => JSON.stringify(note.values) === JSON.stringify(values)))
        this.notes.push(message('resilience.note.exited', values));
    }
    this.version += 1;
  }
}
