/** What a run has learned about waiting, so that each cause gets its long wait only once. */
import { edgeText } from '../../resilience/edge.ts';
import type { Experiments, Judgement } from '../../resilience/experiments/judge/experiments.ts';
import type { Cause } from '../../resilience/experiments/model/write-row.ts';
import type { NormalOutcome } from '../../resilience/experiments/noise/normal-outcome.ts';
import { dueMs } from '../../resilience/experiments/judge/scheduled-jobs.ts';
import { comparesReads, endsProcess } from '../../resilience/experiments/model/plans.ts';
import { RETRY_MS, SUSPICION_MS, SWEEP_MS } from '../../resilience/experiments/model/times.ts';
import {
  endsWithResponse,
  jobsEndMs,
  JITTER,
  patienceMs,
  tracesOf,
  usesBroker,
} from '../../resilience/experiments/waiting/patience.ts';
import type { Experiment, ExperimentPlan } from '../../resilience/recording/experiment-events.ts';

export type Draft = { experiment: Experiment; normal: NormalOutcome; judgement: Judgement; causes: Cause[] };

/** Whether the application may still hold work in memory that it has promised to do. */
export const mayRetryInMemory = (experiment: Experiment): boolean =>
  !endsProcess(experiment) && experiment.responses.some(({ isAcknowledged }) => isAcknowledged);

/** How long a wrong outcome gets to turn right. */
export type Wait = 'full' | 'brief' | 'none';

/** For the repeat of a wrong outcome. A surplus ends the wait early, so it says nothing about how late the jobs may be. */
export function waitAfter(experiments: Experiments, suspect: Experiment): Wait {
  const isPrompt = suspect.lateMs === 0 && suspect.sent.every((write) => endsWithResponse(experiments.normalOf(write)));
  if (isPrompt && !comparesReads(suspect) && !suspect.action?.isRetried) return 'none';
  return experiments.judge(suspect).kind === 'repeated-write' ? 'full' : 'brief';
}

/** For a lost response, the experiment that has cut the same call before it was served, and has ended right. */
export function recoveryFor(experiments: Experiments, { write, sent, action }: ExperimentPlan): Experiment | undefined {
  if (action?.type !== 'cut-after') return undefined;
  return experiments
    .like({ write, sent, action: { ...action, type: 'cut-before' } })
    .find((cut) => cut.isInForce && experiments.judge(cut).kind === null);
}

const exitOf = ({ action }: Experiment): string => `exit of ${action?.point.from}`;
const clientOf = ({ write, action }: Experiment): string => `${write} ${action && edgeText(action.point)}`;

export class Waits {
  readonly #arrivalMs: number | undefined;
  /** By their traces, after how long experiments have timed out waiting for unfinished jobs. That replaces no longer wait. */
  readonly #timedOut = new Map<string, number>();
  /** By the exit that a long wait has followed, the stores that nothing has called during it. `''` stands for any wait. */
  readonly #silent = new Map<string, readonly string[]>();
  /** The writes and connections whose backoff after an error is known: a retry was seen, or none came in a long wait. */
  readonly #knownClients = new Set<string>();
  #slowestRecoveryMs = 0;

  constructor(arrivalMs: number | undefined) {
    this.#arrivalMs = arrivalMs;
  }

  /** `isBrief`: an equal experiment has had its wait. `isKnown`: its cause has been confirmed. */
  msFor(
    { experiment, normal, judgement, causes }: Draft,
    { isBrief, isKnown }: Record<'isBrief' | 'isKnown', boolean>,
  ): number {
    const circumstances = { arrivalMs: this.#arrivalMs, isKnown, slowestRecoveryMs: this.#slowestRecoveryMs };
    const msIf = (hasWaited: boolean): number =>
      patienceMs(normal, experiment, judgement, { ...circumstances, hasWaited });
    const hasTimedOut = (this.#timedOut.get(tracesOf(experiment, causes)) ?? -1) >= msIf(false);
    const limitMs = Math.max(msIf(true), this.#limitMs(normal, experiment));
    const scheduledMs = judgement.state === 'fine' ? 0 : dueMs(normal, experiment, this.#arrivalMs);
    return Math.max(scheduledMs, Math.min(msIf(isBrief || hasTimedOut), limitMs));
  }

  /**
   * A sweep, or a queue that takes a job back, has to call its store whether or not it finds anything. So where nothing calls for
   * a minute, only a retry from memory can still come.
   */
  #limitMs(normal: NormalOutcome, experiment: Experiment): number {
    const liesIn = (stores: readonly string[] | undefined): boolean =>
      stores !== undefined && experiment.changes.every(({ store }) => stores.includes(store));
    if (this.#arrivalMs !== undefined || usesBroker(normal) || experiment.action?.isRetried) return Infinity;
    const isKnown = !mayRetryInMemory(experiment) || this.#knownClients.has(clientOf(experiment));
    if (!isKnown || !liesIn(this.#silent.get(endsProcess(experiment) ? exitOf(experiment) : '')))
      return liesIn(experiment.silent) ? SWEEP_MS : Infinity;
    return Math.max(endsProcess(experiment) ? RETRY_MS : SUSPICION_MS, JITTER * this.#slowestRecoveryMs);
  }

  /** For an outcome that was wrong, and has turned right. */
  noteRecovery(experiment: Experiment): void {
    if (endsProcess(experiment) || experiment.beforeWorkers) return;
    this.#slowestRecoveryMs = Math.max(this.#slowestRecoveryMs, experiment.waitedMs);
    this.#knownClients.add(clientOf(experiment));
  }

  /** For an experiment that has ended after the wait of `ms` that it was given. */
  noteEnd({ experiment, normal, causes }: Draft, ms: number): void {
    const traces = tracesOf(experiment, causes);
    if (ms > Math.max(jobsEndMs(normal, experiment), this.#timedOut.get(traces) ?? 0)) this.#timedOut.set(traces, ms);
    // A retry that is sent again and again calls the stores itself.
    if (experiment.silent === undefined || experiment.waitedMs < SWEEP_MS || experiment.action?.isRetried) return;
    // A store that any wait has seen called is polled.
    for (const key of endsProcess(experiment) ? ['', exitOf(experiment)] : [''])
      this.#silent.set(
        key,
        experiment.silent.filter((store) => this.#silent.get(key)?.includes(store) ?? true),
      );
    if (mayRetryInMemory(experiment)) this.#knownClients.add(clientOf(experiment));
  }

  /** Without an experiment, for all of them. */
  forget(experiment?: Experiment, causes: Cause[] = []): void {
    if (experiment) this.#timedOut.delete(tracesOf(experiment, causes));
    else this.#timedOut.clear();
  }
}
