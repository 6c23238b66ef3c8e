/**
 * What is known about one *check*: one fault on one connection, or on one service. Claims read only this. Pure.
 *
 * In `browser → web → db` with the fault on `web → db`, web is the *caller*, its queries are *calls*, and the browser's
 * requests to web are *requests*. Each fact is derived when it is first read.
 */
import type { WeaknessKind } from '../weakness-kind.ts';
import { hasFailed } from '../../project/requests.ts';
import { connectionKey, isService, type ServiceEdge } from '../edge.ts';
import type { ResilienceMessage } from '../message.ts';
import type { Call, EventOf, FaultName } from '../recording/events.ts';
import type { Exit, TimeRange, Timeline } from '../recording/timeline.ts';
import { elapsedMs, hasFailedBy, hasResponse, isInFlightAt, isOpaque, maxOf, nameOf } from './calls.ts';
import { LINKED_CALLS_MAX, linkService, type Link } from './links.ts';
import type { Normal } from './normal.ts';
import { sampleOperation, type OperationSample } from './operations.ts';
import { recoveryOf, type Recovery } from './recovery.ts';
import type { Role } from './roles.ts';
import { hasCalls, isRare } from './traffic-pattern.ts';
import { operationKey, type Usage } from './usage.ts';

/** The latency that the `slow` fault adds to each call. */
export const DELAY_MS = 200;
/** A request that began up to this long before a fault may still meet it. */
const LEAD_IN_MS = 5_000;

/** One injection of a fault, as far as it has been recorded. `phases` has the time at which each phase began. */
export type Trial = Pick<EventOf<'trial'>, 'fault' | 'subjects' | 'atMs' | 'isFollowUp'> & {
  phases: Partial<Record<EventOf<'phase'>['phase'], number>>;
  health?: EventOf<'health'>['results'];
  failure?: ResilienceMessage;
  /** The subjects whose checks have not ended, by `connectionKey`. */
  open?: ReadonlySet<string>;
};

/** The names of a connection's calls that were overdue while another one hung, and how long they had waited. */
export type EarlierWait = { names: ReadonlySet<string>; waitMs: number };

export type CheckContext = {
  timeline: Timeline;
  normal: Normal;
  trial: Trial;
  subject: ServiceEdge;
  nowMs: number;
  /** The kinds of weak spots that earlier checks found on this subject. */
  known: ReadonlySet<WeaknessKind>;
  /** The faults that this subject has met since the caller last started. */
  earlierFaults: FaultName[];
  earlierWait: EarlierWait | undefined;
  /** The services that the operations of concurrent trials pass through. */
  company: ReadonlySet<string>;
};

export class CheckFacts {
  readonly timeline: Timeline;
  readonly normal: Normal;
  readonly trial: Trial;
  readonly fault: FaultName;
  readonly edge: ServiceEdge;
  readonly known: ReadonlySet<WeaknessKind>;
  readonly earlierFaults: FaultName[];
  readonly earlierWait: EarlierWait | undefined;
  readonly company: ReadonlySet<string>;
  /** The connection under test. For a service or an idle connection, the caller's connections with traffic follow. */
  readonly usages: Usage[];
  /** The connection under test; for a service, its busiest one. */
  readonly usage: Usage;
  /** The period in which the fault was in force, so far. */
  readonly during: TimeRange;
  /** From the end of the fault until now; null while the fault is in force. */
  readonly after: TimeRange | null;
  readonly nowMs: number;
  readonly #derived = new Map<string, unknown>();

  constructor(context: CheckContext, usages: [Usage, ...Usage[]]) {
    const { timeline, normal, trial, subject, nowMs, known, company } = context;
    [this.earlierFaults, this.earlierWait] = [context.earlierFaults, context.earlierWait];
    [this.timeline, this.normal, this.trial, this.fault, this.edge] = [timeline, normal, trial, trial.fault, subject];
    [this.known, this.company, this.nowMs, this.usages, this.usage] = [known, company, nowMs, usages, usages[0]];
    const { healing, healed } = trial.phases;
    this.during = { startMs: this.#faultStartMs(), endMs: healing ?? nowMs };
    this.after = healed === undefined ? null : { startMs: healed, endMs: nowMs };
  }

  /** Whether the check can still wait for evidence. */
  get isOpen(): boolean {
    return this.trial.open?.has(connectionKey(this.edge)) === true;
  }

  get faultMs(): number {
    return this.during.endMs - this.during.startMs;
  }

  /** The calls that were in flight during the fault. A long poll counts only if it failed, because it always waits. */
  get calls(): Call[] {
    return this.#once('calls', () =>
      this.#meetingFault(this.timeline.calls(this.edge, this.#withLeadIn)).filter(
        (call) => !this.usage.longPolls.has(nameOf(call)) || hasFailedBy(call, this.during.endMs),
      ),
    );
  }

  /** All requests to the caller that were in flight during the fault. */
  get inbound(): Call[] {
    return this.#once('inbound', () => this.#meetingFault(this.timeline.inbound(this.edge.from, this.#withLeadIn)));
  }

  /** The inbound requests of the kinds that use the connection. */
  get requests(): Call[] {
    return this.#once('requests', () =>
      this.inbound.filter((request) => this.usages.some(({ parents }) => parents.has(nameOf(request)))),
    );
  }

  get operations(): OperationSample[] {
    return this.#once('operations', () => {
      const origins = new Map(this.usages.flatMap((usage) => usage.origins.map((one) => [operationKey(one), one])));
      return [...origins.values()].map((origin) => sampleOperation(this.timeline, this.normal, origin, this.during));
    });
  }

  /** The operations that reach the caller from upstream, as opposed to its own background work. */
  get upstream(): OperationSample[] {
    return this.operations.filter(({ result }) => result.from !== this.edge.from);
  }

  /** The recovery of `usage` and of the other frequent `usages`, or of the first that lacks it. Null during the fault. */
  get recovery(): Recovery | null {
    const { timeline, normal, usages, after } = this;
    return this.#once('recovery', () => {
      const watched = usages.filter(({ traffic }, index) => index === 0 || !isRare(traffic));
      const all = watched.flatMap((usage) => (after === null ? [] : recoveryOf(timeline, normal, usage, after)));
      return all.find(({ missing }) => missing.length > 0) ?? all.find(({ isSteady }) => !isSteady) ?? all[0] ?? null;
    });
  }

  /** The caller's exits since the fault began, except those that Orrery requested. */
  get exits(): Exit[] {
    return this.timeline.crashesOf(this.edge.from, this.trial.atMs);
  }

  /** Whether the caller may have had to wait for the CPU. */
  get isStarved(): boolean {
    const { services, pressure } = this.timeline;
    return (
      services.get(this.edge.from)?.isThrottled === true ||
      pressure.some(({ atMs }) => atMs >= this.during.startMs && atMs <= this.nowMs)
    );
  }

  /** A command that normal operation lacks, such as a login, is taken to serve requests if all others do. */
  roleOf(call: Call): Role {
    const roles = new Set(this.usage.roles.values());
    return this.usage.roles.get(nameOf(call)) ?? (roles.size === 1 ? ([...roles][0] ?? 'unknown') : 'unknown');
  }

  /** Links calls of the caller to its inbound requests. Background work has no parent, whatever it overlaps. */
  link(calls: readonly Call[], requests = this.inbound): Map<Call, Link> {
    const candidates = calls.filter((call) => this.roleOf(call) !== 'background').slice(0, LINKED_CALLS_MAX);
    return linkService(requests, candidates, this.nowMs);
  }

  /** Whether the call got a response during the fault that the fault should have held back or delayed. */
  bypassesFault(call: Call, untilMs = this.during.endMs): boolean {
    if (!hasResponse(call) || isInFlightAt(call, untilMs)) return false;
    if (this.fault === 'slow') return !isOpaque(call.protocol) && !hasFailed(call) && elapsedMs(call) < DELAY_MS / 2;
    return this.fault === 'hung' || this.fault === 'refused';
  }

  /** A fault takes effect at some point of its injection, which can take seconds: after the last call that bypassed it. */
  #faultStartMs(): number {
    const injection = { startMs: this.trial.atMs, endMs: this.trial.phases.injected ?? this.nowMs };
    const { traffic } = this.usage;
    if (isService(this.edge) || this.fault === 'restarted' || this.fault === 'frozen') return injection.startMs;
    if (!hasCalls(traffic) && !isRare(traffic)) return injection.endMs;
    const bypassing = this.timeline
      .calls(this.edge, injection)
      .filter((call) => this.bypassesFault(call, injection.endMs));
    return maxOf(
      bypassing.map(({ endMs }) => endMs ?? 0),
      injection.startMs,
    );
  }

  get #withLeadIn(): TimeRange {
    return { ...this.during, startMs: this.during.startMs - LEAD_IN_MS };
  }

  #meetingFault(calls: readonly Call[]): Call[] {
    return calls.filter((call) => isInFlightAt(call, this.during.startMs));
  }

  #once<Value>(name: string, derive: () => Value): Value {
    if (!this.#derived.has(name)) this.#derived.set(name, derive());
    return this.#derived.get(name) as Value;
  }
}
