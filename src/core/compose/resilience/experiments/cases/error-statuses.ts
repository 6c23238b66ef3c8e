/**
 * Finds the writes that take an error status for a success. Only its owner knows whether a service ever sends one, so that is
 * shown for review. A service that passes the write on needs no such experiment, because the cuts of its own calls make it fail. Pure.
 */
import type { Experiment, ExperimentPlan } from '../../recording/experiment-events.ts';
import type { ExperimentIndex } from '../noise/experiment-index.ts';
import { isFaulted, isInterruption } from '../model/plans.ts';

/** One plan for each HTTP call at which the write has coped with every reset. */
export function errorStatusPlansOf(
  experiments: ExperimentIndex,
  write: number,
  isWeak: (experiment: Experiment) => boolean,
): ExperimentPlan[] {
  const normal = experiments.normalOf(write);
  return normal.calls
    .filter((call) => call.isHttp && call.nth === 0 && normal.isUnreadable(call.to))
    .flatMap((call): ExperimentPlan | [] => {
      const resets = experiments
        .from(write)
        .filter(
          (experiment) =>
            isInterruption(experiment) && isFaulted(experiment, call) && experiment.action?.type !== 'cut-after',
        );
      const [first] = resets;
      if (first?.action?.type !== 'cut-before' || resets.some(isWeak)) return [];
      return { write, sent: first.sent, action: { ...first.action, isUnavailable: true } };
    });
}
