/** What the audit keeps of a check. The last count may come long after the check's traffic has been forgotten. Pure. */
import { STATES } from '#protocol/row-state.ts';
import { hasFailed } from '../../project/requests.ts';
import { isOnEdge, isService, type ServiceEdge } from '../edge.ts';
import { isInFlightAt, maxOf, nameOf, REPORTED_WITHIN_MS } from '../facts/calls.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import type { Usage } from '../facts/usage.ts';
import { mayWrite, survivorOfCut } from '../facts/writes.ts';
import { namesPlace } from '../logs/cut-points.ts';
import type { Call, FaultName } from '../recording/events.ts';
import type { TimeRange } from '../recording/timeline.ts';
import type { EvidenceStep } from '../facts/evidence-step.ts';
import type { Audit } from './audit.ts';
import type { Destination } from './destinations.ts';
import type { Write } from './ledger.ts';
import type { Tally } from './tally.ts';
import { outletsAmong, writePath, writersOn } from './write-path.ts';

/** Bounds the memory that a retry storm takes. */
const CALLS_MAX = 2_000;
/** A job that follows a write usually makes its calls within this time. */
const JOB_MS = 3_000;

export class AuditedCheck {
  readonly fault: FaultName;
  readonly edge: ServiceEdge;
  readonly during: TimeRange;
  readonly isAudited: boolean;
  /** Whether the caller only takes work over, so that no write request passes through it. */
  readonly isWorker: boolean;
  /** Whether the fault hit work for which no write request waits. */
  readonly #isBackground: boolean;
  /** Whether a write request succeeded although its call was cut, as after a retry. */
  readonly hasSurvivor: boolean;
  readonly #rivals: { usage: Usage; isBackground: boolean }[];
  readonly #signalMs: number | undefined;
  /** Whether the service was delivering a result when it was stopped or killed. */
  readonly #wasDelivering: boolean;
  /** Since when the consumers of a queue were held back for its restart. */
  readonly #heldMs: number | undefined;
  readonly #calls: Call[];
  readonly #events: EvidenceStep[];

  constructor(facts: CheckFacts, audit: Audit) {
    const { writers } = audit;
    const { fault, edge, during, trial, timeline, normal, usages, nowMs } = facts;
    [this.fault, this.edge, this.during, this.isAudited] = [fault, edge, during, facts.isAudited];
    const isBackground = (usage: Usage): boolean => writersOn(normal, usage, writers).length === 0;
    this.isWorker = normal.usages.filter(({ from, to }) => from === edge.from || to === edge.from).every(isBackground);
    this.#isBackground = isService(edge) ? this.isWorker : usages.slice(0, 1).every(isBackground);
    const path = writePath(normal, writers);
    const callers = trial.subjects.flatMap((one) => normal.usage(one) ?? []);
    this.#rivals = callers
      .filter((usage) => path.has(usage) || !callers.some((other) => path.has(other)))
      .map((usage) => ({ usage, isBackground: isBackground(usage) }));
    this.hasSurvivor = fault === 'cut' && survivorOfCut(facts) !== undefined;
    this.#signalMs = trial.phases.signalled;
    this.#heldMs = fault === 'restarted' ? trial.phases.injected : undefined;
    const range = { startMs: during.startMs - REPORTED_WITHIN_MS, endMs: nowMs };
    this.#calls = (isService(edge) ? usages : usages.slice(0, 1))
      .flatMap((usage) => timeline.seen(usage, range, fault === 'cut' ? 'callee' : 'caller'))
      .filter((call) => mayWrite(call) || hasFailed(call) || call.isCut)
      .toSorted((a, b) => a.startMs - b.startMs)
      .slice(0, CALLS_MAX);
    const exits = timeline.exits.filter(({ service, atMs }) => service === edge.to && atMs >= trial.atMs).slice(0, 1);
    this.#wasDelivering = outletsAmong(usages, audit)
      .flatMap((usage) => timeline.seen(usage, range, 'callee'))
      .some(
        (call) =>
          mayWrite(call) &&
          call.startMs <= (exits[0]?.atMs ?? 0) &&
          (call.endMs ?? Infinity) >= (this.#signalMs ?? Infinity),
      );
    this.#events = [
      ...(this.#signalMs === undefined || fault === 'kill'
        ? []
        : [{ type: 'signal', service: edge.to, atMs: this.since(this.#signalMs) } as const]),
      ...exits.map(
        ({ service, atMs, exitCode }) => ({ type: 'exit', service, atMs: this.since(atMs), exitCode }) as const,
      ),
    ];
  }

  get hasFailedCalls(): boolean {
    return this.#calls.some(hasFailed);
  }

  /** How many calls that may have written to the destination lost their response, without failing their request. */
  survivedCuts({ place }: Destination, { writes, request }: Tally): number {
    const others = request.destinations.filter((one) => one.place.name !== place.name);
    const failed = writes.filter(({ isAcknowledged }) => !isAcknowledged);
    return this.#calls.filter(
      (call) =>
        call.isCut &&
        mayWrite(call) &&
        !others.some((other) => namesPlace(nameOf(call), other.place.name)) &&
        !failed.some(({ startMs, atMs }) => startMs <= call.startMs && call.startMs <= atMs),
    ).length;
  }

  /** Whether the first write that was left to wait in the restarted queue is missing. The queue was still up for that one. */
  hasEmptiedQueue({ acknowledged }: Tally): boolean {
    const first = acknowledged.find(({ startMs }) => startMs >= (this.#heldMs ?? Infinity));
    return first !== undefined && first.missing.length > 0;
  }

  since(atMs: number): number {
    return Math.round(atMs - this.during.startMs);
  }

  /** Whether writes, or the jobs that follow them, were in progress under the fault. */
  isMetBy(tally: Tally): boolean {
    // A service that waits for its dependencies takes its first writes only after the fault.
    if (this.fault === 'start') return tally.writes.length > 0;
    const isMoment = this.fault === 'stop' || this.fault === 'kill';
    const [startMs, endMs] = isMoment
      ? [this.#signalMs ?? Infinity, this.during.endMs]
      : [this.during.startMs, this.during.endMs];
    if (isMoment && this.isWorker) return this.#wasDelivering || tally.hadBacklogAt(startMs);
    const lagMs = this.#isBackground ? JOB_MS + maxOf(tally.request.destinations.map((one) => one.lagMs)) : 0;
    return tally.writes.some((write) => write.startMs <= endMs && write.atMs + lagMs >= startMs);
  }

  /**
   * One restart tests all callers of a service, and they share its writes. A discrepancy belongs to the caller that
   * fills the destination or finishes its rows, or else to one for which the request waits.
   */
  isBlamedFor(destinations: readonly Destination[], isStuck: boolean): boolean {
    const fills = ({ usage, isBackground }: { usage: Usage; isBackground: boolean }): boolean =>
      destinations.every(
        ({ place, lagMs, counter }) =>
          place.store === usage.to &&
          (isStuck || counter?.field === STATES
            ? isBackground
            : usage.calls.some((call) => mayWrite(call) && nameOf(call).endsWith(` ${place.name}`)) ||
              (isBackground && lagMs > 0)),
      );
    const blamed =
      this.#rivals.find(fills) ?? this.#rivals.find(({ isBackground }) => !isBackground) ?? this.#rivals[0];
    return blamed === undefined || isOnEdge(blamed.usage, this.edge);
  }

  /** The request of one write, and the first call that the fault hit meanwhile, with the attempt that followed it. */
  stepsOf(write: Write, request: Pick<Call, 'from' | 'to'> & { name: string }): EvidenceStep[] {
    const untilMs = write.atMs + (this.#isBackground ? JOB_MS : 0);
    const near = this.#calls.filter((call) => call.startMs >= write.startMs && call.startMs <= untilMs);
    const isHit = (call: Call): boolean => hasFailed(call) || call.isCut === true || isInFlightAt(call, untilMs);
    const hit = near.find((call) => isHit(call) && mayWrite(call)) ?? near.find(isHit);
    const again =
      hit && near.find((call) => call.startMs > hit.startMs && nameOf(call) === nameOf(hit) && !isHit(call));
    const calls = [hit ?? [], again ?? []].flat().map((call): EvidenceStep => {
      const { from, to, startMs, endMs, outcome, status, isCut } = call;
      const end = { endMs: endMs === null ? null : this.since(endMs), outcome, ...(status && { status }) };
      return { type: 'call', from, to, name: nameOf(call), atMs: this.since(startMs), ...end, ...(isCut && { isCut }) };
    });
    const { status } = write;
    const outcome = status === null ? 'reset' : status >= 500 ? 'error' : 'answered';
    const own: EvidenceStep = {
      type: 'call',
      ...request,
      atMs: this.since(write.startMs),
      endMs: this.since(write.atMs),
      outcome,
      ...(status !== null && { status }),
    };
    return [own, ...calls, ...this.#events].toSorted((a, b) => a.atMs - b.atMs);
  }
}
