/** Moves a long wait to the end of the run. The experiment ends early with a provisional outcome, and is repeated then. */
import { isInterruption } from '../../resilience/experiments/model/plans.ts';
import { RETRY_MS, SUSPICION_MS } from '../../resilience/experiments/model/times.ts';
import { meetsJob } from '../../resilience/experiments/noise/steps.ts';
import { jobsEndMs, usesBroker } from '../../resilience/experiments/waiting/patience.ts';
import type { Bench } from './bench.ts';
import type { ExperimentQueue } from './queue.ts';
import { mayRetryInMemory, type Draft } from './waits.ts';

/** A service that takes longer to restart is not restarted for this again. */
const RESTART_MS_MAX = 15_000;
/** A shorter saving is not worth a second experiment. */
const SAVING_MS_MIN = 2 * RETRY_MS;

/** A call that fails is commoner than an exit, and that is commoner than a lost response. A job's own faults go before those of its request. */
function rankOf({ normal, experiment }: Draft): number {
  const rank = ['cut-before', 'kill'].indexOf(experiment.action?.type ?? '');
  return 2 * (rank < 0 ? 2 : rank) + Number(!meetsJob(normal, experiment));
}

export class Postponement {
  readonly #bench: Bench;
  readonly #queue: ExperimentQueue;
  readonly #slowStarters = new Set<string>();

  constructor(bench: Bench, queue: ExperimentQueue) {
    [this.#bench, this.#queue] = [bench, queue];
  }

  /**
   * The wait that takes the place of `ms`; null if there is nothing else to do, or no way to postpone it. What is pending must not come to
   * life in another experiment. A restore removes it from a store and a restart from memory, but nothing does from a broker.
   */
  shortMsFor(draft: Draft, ms: number): number | null {
    const { experiment, normal } = draft;
    const [{ from = '' } = {}, shortMs] = [
      experiment.action?.point,
      Math.max(SUSPICION_MS, jobsEndMs(normal, experiment)),
    ];
    if (ms - shortMs < SAVING_MS_MIN || !isInterruption(experiment) || usesBroker(normal)) return null;
    // A wait that has got its turn keeps it.
    if (experiment.waitedMs > shortMs + RETRY_MS) return null;
    const canRestart = this.#bench.services.nodesOf(from).length > 0 && !this.#slowStarters.has(from);
    if (!canRestart && mayRetryInMemory(experiment)) return null;
    return this.#queue.isOvertaken({ rank: rankOf(draft), ms: ms - experiment.waitedMs }) ? shortMs : null;
  }

  /** Resolves when it is the experiment's turn again. `settle` waits until the application works. */
  async awaitTurn(draft: Draft, ms: number, settle: () => Promise<void>): Promise<void> {
    const [{ services, clock }, { from = '' } = {}] = [this.#bench, draft.experiment.action?.point];
    if (mayRetryInMemory(draft.experiment)) {
      const startMs = clock.now();
      for (const node of services.nodesOf(from)) await services.kill(node);
      await services.awaitRunning().then(settle);
      if (clock.now() - startMs > RESTART_MS_MAX) this.#slowStarters.add(from);
    }
    await this.#queue.yield({ rank: rankOf(draft), ms });
  }
}
