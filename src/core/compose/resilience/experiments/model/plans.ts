/** What kind of experiment a plan is, and where its fault falls. Pure. */
import {
  outageOf,
  type Experiment,
  type ExperimentCall,
  type ExperimentPlan,
  type Point,
} from '../../recording/experiment-events.ts';
import { callKey } from './calls.ts';

export const isFaulted = (
  { action }: Pick<ExperimentPlan, 'action'>,
  call: ExperimentCall & Pick<Point, 'nth'>,
): boolean => action?.point.nth === call.nth && callKey(call) === callKey(action.point);

export const isInterruption = ({ action }: Pick<ExperimentPlan, 'action'>): boolean =>
  action !== undefined &&
  (['kill', 'error'].includes(action.type) || action.type.startsWith('cut') || outageOf({ action }) !== undefined);

/** Whether the fault ends the service that makes its call. */
export const endsCaller = ({ action }: Pick<ExperimentPlan, 'action'>): boolean =>
  action?.type === 'kill' || action?.type === 'stop';

export const endsProcess = (experiment: Experiment): boolean =>
  experiment.hasCrashed ?? (endsCaller(experiment) || experiment.action?.type === 'restart');

/** Whether a later write is sent while the job of the first is running. */
export const isFollowUp = ({ action }: Pick<ExperimentPlan, 'action'>): boolean =>
  action?.type === 'follow-up' || action?.type === 'stale-edit';

/** Whether a second write is sent while the first is in flight. */
export const isRace = (plan: Pick<ExperimentPlan, 'action'>): boolean =>
  plan.action?.type === 'hold' || plan.action?.type === 'overlap' || isFollowUp(plan);

/** Whether the smoke test's reads, and not the rows, are its outcome. */
export const comparesReads = ({ action }: Pick<ExperimentPlan, 'action'>): boolean =>
  action?.hasReads ?? ['read-during', 'read-around', 'write-during'].includes(action?.type ?? '');

/** How often the call that meets the experiment's fault occurs in it, or else in `calls`. */
export const occurrencesOf = (experiment: Experiment, calls: readonly ExperimentCall[] = experiment.calls): number =>
  calls.filter((call) => experiment.action && callKey(call) === callKey(experiment.action.point)).length;
