/** The state of one experiment, which its schedule changes and its observation reads. */
import type { GateVerdict } from '#protocol/call-gate.ts';
import type { RowChange } from '#protocol/store-changes.ts';
import { isRace } from '../../resilience/experiments/model/plans.ts';
import type { Experiment, ExperimentPlan } from '../../resilience/recording/experiment-events.ts';
import { IDLE_MS, QUIET_MS, untilQuiet, type Bench, type Timing } from './bench.ts';
import { CallLog } from './call-log.ts';
import { CrashWatch } from './crash-watch.ts';
import type { Decide, SeenCall } from '../calls/gates.ts';
import { withHeadStart } from './head-start.ts';
import { Hold } from './hold.ts';

export type Response = Experiment['responses'][number];

/** What happens to the calls of an experiment, and when its writes are sent. */
export type Schedule = { decide: Decide; run(): Promise<Response[]> };

/** A fault that meets the first of the writes that are sent in turn. `around` resolves when it is over. */
export type Fault = { decide: Decide; around(send: () => Promise<Response>): Promise<Response> };

export class Trial {
  readonly bench: Bench;
  readonly plan: ExperimentPlan;
  readonly timing: Timing;
  /** The cookies and tokens that the responses have handed out. */
  readonly issued: string[] = [];
  readonly startMs: number;
  readonly respondedMs: number[] = [];
  readonly log: CallLog;
  readonly hold: Hold;
  readonly job: Hold;
  readonly crashes: CrashWatch;
  inFlight = 0;
  isInForce: boolean;
  hasFailed = false;
  isBlocked = false;
  isStillWaiting = false;
  /** The times in key stores that were in the future when they were first read. */
  readonly dueTimes = new Set<number>();
  /** The calls of the reads that show the outcome are no part of it. */
  isObserving = false;
  interim: RowChange[] | undefined;

  constructor(bench: Bench, plan: ExperimentPlan, timing: Timing) {
    [this.bench, this.plan, this.timing] = [bench, plan, timing];
    [this.isInForce, this.crashes] = [plan.action === undefined, new CrashWatch(bench)];
    [this.log, this.startMs] = [new CallLog(bench), bench.clock.now()];
    [this.hold, this.job] = [new Hold(plan.action?.point), new Hold(plan.action?.job)];
  }

  /** Lets the action's call wait until it is released. */
  holdOnce(seen: SeenCall): GateVerdict | Promise<GateVerdict> {
    return this.hold.isCall(seen) ? this.hold.verdict : 'pass';
  }

  release(): void {
    for (const hold of [this.hold, this.job]) hold.release();
  }

  /** A call that has failed may be retried at any time. */
  quietMsAfter(sent: number[], sinceMs = 0): number {
    const isUnharmed = (!this.plan.action || isRace(this.plan)) && !this.hasFailed;
    return isUnharmed && this.timing.areComplete?.(sent, this.log.since(sinceMs)) ? IDLE_MS : QUIET_MS;
  }

  async send(write: number): Promise<Response> {
    this.inFlight += 1;
    const isRetry = this.plan.action?.isRetried === true && this.respondedMs.length > 0;
    const send = () => this.bench.writes.send(write, { isRetry }).finally(() => (this.inFlight -= 1));
    const mayBeOvertaken = this.plan.action?.type === 'delay';
    const { response, issued } = await (mayBeOvertaken ? send() : withHeadStart(this.bench, write, send));
    this.respondedMs.push(this.bench.clock.now());
    this.issued.push(...issued);
    this.hasFailed ||= !response.isAcknowledged;
    return response;
  }

  async revive(): Promise<void> {
    if (this.plan.action || this.hasFailed) await this.crashes.revive();
  }

  /** Null if the write and its jobs end without that call. */
  untilReached(response: Promise<unknown>, hold = this.hold): Promise<SeenCall | null> {
    const { bench, plan, timing } = this;
    const mayBeAcknowledgement = plan.action?.point.command === null;
    const missed = response
      .then(() => untilQuiet(bench, 2 * timing.jobsMs))
      .then(() => mayBeAcknowledgement && hold.later < 0 && bench.gates.acknowledgements.flush(bench.clock))
      .then(() => null);
    missed.catch(() => undefined);
    return Promise.race([hold.reached, missed]);
  }
}
