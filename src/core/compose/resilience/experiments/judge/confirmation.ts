/** A weak outcome becomes a finding only if it comes again, and a run without the fault is normal. Pure. */
import { edgeText } from '../../edge.ts';
import { outageOf, type Experiment, type ExperimentPlan } from '../../recording/experiment-events.ts';
import type { Recorded } from '../noise/experiment-index.ts';
import type { Experiments } from './experiments.ts';
import { familyOf, isSameCause, type Cause } from '../model/write-row.ts';

/** A restart takes seconds, so a kill or an outage is not repeated if confirmed cuts of its write have left the same damage. */
export function repeatsCut(experiments: Experiments, experiment: Recorded): boolean {
  if ((experiment.action?.type !== 'kill' && !outageOf(experiment)) || experiments.like(experiment).length > 1)
    return false;
  const known = experiments
    .from(experiment.write)
    .filter((run) => experiments.faultOf(run) === 'cut' && isConfirmed(experiments, run))
    .flatMap((run) => experiments.causesOf(run));
  return experiments
    .causesOf(experiment)
    .every((cause) => known.some((knownCause) => isSameCause(cause, knownCause, false)));
}

/** A wrong outcome counts if one of its kind came again, and a run without the fault after it was normal. */
export function isConfirmed(experiments: Experiments, experiment: Recorded): boolean {
  const write = experiments.parentOf(experiment.write);
  const [family] = experiments.causesOf(experiment).map(familyOf);
  const wrong = experiments
    .like(experiment)
    .filter((run) => experiments.causesOf(run).some((cause) => familyOf(cause) === family));
  const control = experiments.like({ write, sent: [write] }).find(({ startMs }) => startMs > experiment.startMs);
  return (
    wrong.length > (repeatsCut(experiments, experiment) ? 0 : 1) &&
    control !== undefined &&
    control.responses.every(({ isAcknowledged }) => isAcknowledged) &&
    experiments.judge(control).kind === null
  );
}

/** Whether a repeat shows damage that the wrong outcomes before it lacked. Their longer wait may have seen it repaired. */
export function addsCause(experiments: Experiments, repeat: Experiment): boolean {
  const earlier = experiments.like(repeat).flatMap((experiment) => experiments.causesOf(experiment));
  const isNew = (cause: Cause): boolean => !earlier.some((earlierCause) => isSameCause(cause, earlierCause, true));
  return earlier.length > 0 && experiments.causesOf(repeat).some(isNew);
}

/** Equal for the experiments of which one wrong outcome stands for all. A cut of another connection meets other code. */
export function checkOf(experiments: Experiments, plan: ExperimentPlan): string {
  const fault = experiments.faultOf(plan);
  const edge = (fault === 'cut' || outageOf(plan)) && plan.action ? edgeText(plan.action.point) : '';
  return `${experiments.writesIn(plan)} ${fault} ${edge}`;
}
