/**
 * Fault lifecycle: injection, measurement, expiry and cleanup verification. An injector measures at four points:
 * `before` the fault, `during` it, over its `whole` duration, and `after` it. An instantaneous fault, such as a kill,
 * has no lease (`endsAtMs` is null). It ends as `done` once it is measured. Active faults are in the journal, so a new
 * panel can take them over after a crash. Their leases expire even without a panel.
 */
import { randomBytes } from 'node:crypto';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { HandlersOf } from '#contract/contract.ts';
import type { FaultInjected, FaultsHealed } from '#contract/inputs.ts';
import type { FaultInjector } from '#core/shared/faults/fault-kind.ts';
import { validateFault, kindOf } from '#core/shared/faults/fault-kinds.ts';
import {
  type ActiveFault,
  downNodes,
  type FaultEnd,
  type FaultSpec,
  leaseMsOf,
  type Measure,
  type Measured,
  type MeasurePhase,
} from '#core/shared/faults/fault.ts';
import { resolveOutside, withLeftOut } from '#core/shared/faults/link-ends.ts';
import type { Actor, JournalEvent } from '#core/shared/state/journal.ts';
import type { PanelClock } from '../panel-clock.ts';
import type { OpenSystem, ClusterPresence } from '../system/open-system.ts';
import type { Journal } from '../store/journal.ts';
import type { LeaseHolder } from './pause-lease.ts';
import type { CleanupResult } from './verify-cleanup.ts';

type FaultServiceOptions = {
  clusters: ClusterPresence;
  system(): OpenSystem;
  journal: Journal;
  clock: PanelClock;
  leases: LeaseHolder;
};

type TrackedFault = {
  injector: FaultInjector;
  /** Settles when the injection and any renewals have finished or failed. Await it before undoing the fault. */
  applied: Promise<unknown>;
  /** Ends the fault when its lease expires. */
  timer: NodeJS.Timeout | undefined;
  /** Set once the fault is being ended. Resolves with the reason. */
  ending: Promise<FaultEnd> | null;
};

export class FaultService {
  readonly #options: FaultServiceOptions;
  readonly #tracked = new Map<string, TrackedFault>();
  /** Preparations of faults that are requested but not yet in the journal. */
  readonly #preparations = new Set<Promise<unknown>>();
  readonly #unsubscribe: () => void;
  /** The cleanup check in flight, if any. */
  #cleanupCheck: Promise<CleanupResult> | null = null;

  constructor(options: FaultServiceOptions) {
    this.#options = options;
    this.#unsubscribe = options.journal.onEvent((event) => this.#onEvent(event));
    this.#takeOverActiveFaults();
  }

  list(): ActiveFault[] {
    return this.#options.journal.snapshot().faults;
  }

  /**
   * Injects a fault and measures it. Throws `bad-fault`, `unknown-node` or `node-busy` for an invalid request. Throws
   * `fault-not-held` if no watchdog could take the fault's lease. If no effect was measured, rolls the fault back and
   * throws `fault-not-seen`.
   */
  async inject(requested: FaultSpec, by: Actor): Promise<FaultInjected> {
    const { journal, clock, system } = this.#options;
    const spec = resolveOutside(requested, journal.snapshot().nodes);
    const fault = `${spec.kind}-${randomBytes(3).toString('hex')}`;
    const site = system().faultSite(fault, by);
    const targets = journal.snapshot().nodes.map(({ node, role, engineState }) => ({
      node,
      role,
      isUp: engineState === 'running' || engineState === 'paused',
    }));
    const validationError = validateFault(spec, targets);
    if (validationError !== null) throw new OrreryError(validationError.code, validationError.details);
    const injector = kindOf(spec).inject(site, spec);
    const preparation = injector.before?.() ?? Promise.resolve([]);
    this.#preparations.add(preparation);
    let before: Measure[];
    try {
      before = await preparation;
    } finally {
      this.#preparations.delete(preparation);
    }
    const leaseMs = leaseMsOf(spec);
    const endsAtMs = leaseMs === null ? null : clock.nowMs() + leaseMs;
    journal.record({ type: 'fault-asked', fault, spec: withLeftOut(spec, before), by, endsAtMs });
    // Discard any cleanup check in flight, because it does not cover this fault.
    this.#cleanupCheck = null;
    const applying = injector.apply(endsAtMs ?? clock.nowMs());
    const tracked: TrackedFault = {
      injector,
      applied: applying.catch(() => undefined),
      timer: undefined,
      ending: null,
    };
    this.#tracked.set(fault, tracked);
    const measured = [this.#recordMeasures(fault, tracked, 'before', before)];
    try {
      await applying;
      if (endsAtMs !== null && tracked.ending === null) this.#scheduleExpiry(fault, tracked, endsAtMs);
      const during = await injector.during();
      // Skip the effect check if the fault was healed during the measurement.
      const wasEndedMeanwhile = tracked.ending !== null || !this.#tracked.has(fault);
      if (wasEndedMeanwhile) return { fault, endsAtMs, measured };
      measured.push(this.#recordMeasures(fault, tracked, 'during', during));
      requireEffect(during);
      if (endsAtMs === null) await this.#end(fault, 'done');
      return { fault, endsAtMs, measured };
    } catch (error) {
      await this.#end(fault, 'failed', toOrreryError(error).message);
      throw error;
    }
  }

  /**
   * Heals one fault by id, or `all`. `othersOn` in the result counts the faults that remain active; if there are none,
   * the cleanup is verified. Throws `unknown-fault`.
   */
  async heal(requested: string): Promise<FaultsHealed> {
    // A fault that was requested earlier must not begin after this call has returned.
    if (requested === 'all' && this.#preparations.size > 0) await Promise.allSettled(this.#preparations);
    const activeIds = this.list().map(({ fault }) => fault);
    if (requested !== 'all' && !activeIds.includes(requested))
      throw new OrreryError('unknown-fault', { fault: requested });
    const selected = requested === 'all' ? activeIds : [requested];
    const healed = await Promise.all(
      selected.map(async (fault) => ({ fault, reason: await this.#end(fault, 'healed') })),
    );
    const othersOn = this.list().length;
    const cleanup = othersOn > 0 ? { clean: null, unknown: null, checks: [] } : await this.#verifyCleanup();
    return { healed, othersOn, ...cleanup, down: downNodes(this.#options.journal.snapshot().nodes) };
  }

  /** Stops tracking the active faults without healing them; their leases expire on their own. */
  close(): void {
    this.#unsubscribe();
    this.#untrackAll();
  }

  #untrackAll(): void {
    for (const { timer } of this.#tracked.values()) clearTimeout(timer);
    this.#tracked.clear();
  }

  /** Resumes tracking the faults that an earlier panel left active, and ends those that have expired. */
  #takeOverActiveFaults(): void {
    const { journal, clusters } = this.#options;
    for (const { fault, spec, by, endsAtMs } of this.list()) {
      if (clusters.file === null || endsAtMs === null) {
        journal.record({ type: 'fault-ended', fault, reason: 'failed', why: 'Orrery exited while it was in progress' });
        continue;
      }
      const injector = kindOf(spec).inject(this.#options.system().faultSite(fault, by), spec);
      const tracked: TrackedFault = { injector, applied: Promise.resolve(), timer: undefined, ending: null };
      this.#tracked.set(fault, tracked);
      this.#scheduleExpiry(fault, tracked, endsAtMs);
    }
  }

  /** Verifies that no fault has left anything behind. Concurrent callers share one check. */
  #verifyCleanup(): Promise<CleanupResult> {
    if (this.#cleanupCheck !== null) return this.#cleanupCheck;
    const cleanup = this.#options
      .system()
      .verifyCleanup()
      .finally(() => {
        if (this.#cleanupCheck === cleanup) this.#cleanupCheck = null;
      });
    return (this.#cleanupCheck = cleanup);
  }

  #scheduleExpiry(fault: string, tracked: TrackedFault, endsAtMs: number): void {
    tracked.timer = setTimeout(
      () => {
        this.#end(fault, 'expired')
          .then(() => (this.list().length === 0 ? this.#verifyCleanup() : null))
          // Ignore errors: the check fails if the cluster has stopped meanwhile, and then there is nothing to verify.
          .catch(() => undefined);
      },
      Math.max(0, endsAtMs - this.#options.clock.nowMs()),
    );
  }

  /** Ends a fault once. If it is already ending, resolves with the reason of that first call. */
  #end(fault: string, reason: FaultEnd, why?: string): Promise<FaultEnd> {
    const tracked = this.#tracked.get(fault);
    if (tracked === undefined) return Promise.resolve(reason);
    tracked.ending ??= this.#finishFault(fault, tracked, reason, why);
    return tracked.ending;
  }

  /** Takes the last measurements, lifts the fault and records its end. Resolves with `failed` if lifting fails. */
  async #finishFault(fault: string, tracked: TrackedFault, requested: FaultEnd, why?: string): Promise<FaultEnd> {
    const { journal } = this.#options;
    const { injector } = tracked;
    clearTimeout(tracked.timer);
    let reason = requested;
    // The first error, which the journal records as `why`. A failed measurement is noted here too, but does not mark
    // the fault as `failed`.
    let problem = why;
    const noteProblem = (error: unknown): void => void (problem ??= toOrreryError(error).message);
    const measure = async (phase: MeasurePhase, found?: Promise<Measure[]>): Promise<void> => {
      this.#recordMeasures(fault, tracked, phase, (await found) ?? []);
    };
    // Let the injection finish before undoing it. Instantaneous faults, such as a kill, have nothing to undo.
    if (injector.lift !== undefined) await tracked.applied;
    if (reason !== 'failed') await measure('whole', injector.whole?.()).catch(noteProblem);
    try {
      await injector.lift?.();
      await measure('after', injector.after?.()).catch(noteProblem);
    } catch (error) {
      noteProblem(error);
      reason = 'failed';
    }
    if (this.#tracked.delete(fault))
      journal.record({ type: 'fault-ended', fault, reason, ...(problem === undefined ? {} : { why: problem }) });
    return reason;
  }

  #recordMeasures(
    fault: string,
    { injector: { sample } }: TrackedFault,
    phase: MeasurePhase,
    measures: Measure[],
  ): Measured {
    // `sample` is set if the injector measures only some of the links that the fault affects.
    const found = { phase, measures, ...(sample && { sample }) };
    if (measures.length > 0 && this.#isActive(fault))
      this.#options.journal.record({ type: 'fault-measured', fault, ...found });
    return { ...found, atMs: this.#options.clock.nowMs() };
  }

  #isActive(fault: string): boolean {
    return this.list().some((active) => active.fault === fault);
  }

  /**
   * Reapplies faults to a restarted node, which has lost its fault rules. Pauses a resumed node again if another pause
   * fault still covers it. Drops all faults when the cluster stops.
   */
  #onEvent({ body }: JournalEvent): void {
    if (body.type === 'node-ready') this.#renew(body.node);
    // When a node's tap (the sidecar that injects network faults) dies, its rules are lost. Try to reapply the network
    // faults; a fault that cannot be reapplied ends.
    if (body.type === 'service-measuring' && body.measuring.state === 'off')
      this.#renew(body.node, ['link', 'partition']);
    if (body.type === 'node-paused' && !body.paused) this.#renew(body.node, ['pause']);
    if (body.type !== 'cluster-stopping' && body.type !== 'cluster-stopped') return;
    for (const fault of this.#tracked.keys()) this.#options.leases.release(fault);
    this.#untrackAll();
  }

  /**
   * Reapplies to `node` the faults that have a lease and are not ending. `kinds` limits this to some kinds of fault.
   */
  #renew(node: string, kinds?: readonly FaultSpec['kind'][]): void {
    for (const { fault, spec, endsAtMs } of this.list()) {
      const tracked = this.#tracked.get(fault);
      if (tracked === undefined || endsAtMs === null) continue;
      const isEnding = tracked.ending !== null;
      const isSelected = kinds === undefined || kinds.includes(spec.kind);
      if (isEnding || !isSelected) continue;
      const renewed = tracked.injector.renew?.(node, endsAtMs).catch((error: unknown) => {
        const why = toOrreryError(error).message;
        // The fault could not be reapplied, so end it as failed.
        this.#end(fault, 'failed', why).catch(() => undefined);
      });
      tracked.applied = Promise.all([tracked.applied, renewed]);
    }
  }
}

/** Throws `fault-not-seen` if a measured value (`found`) contradicts the requested one (`asked`). */
function requireEffect(measures: readonly Measure[]): void {
  const contradicted = measures.find(({ ok }) => ok === false);
  if (contradicted === undefined) return;
  const { subject, quantity, asked, found } = contradicted;
  const reason = `${quantity} of ${subject}: asked ${asked ?? '–'}, measured ${found ?? 'nothing'}`;
  throw new OrreryError('fault-not-seen', { reason });
}

export function faultHandlers(service: FaultService): HandlersOf<'faults'> {
  return {
    'faults.inject': async (spec, context) => service.inject(spec, context?.actor ?? 'user'),
    'faults.heal': async ({ fault }) => service.heal(fault),
    'faults.list': async () => service.list(),
  };
}
