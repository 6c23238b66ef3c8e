/** Finds the background work that is too slow to show while the project is idle, such as a cleanup or a flush every 5 s. Pure. */
import type { Experiment, ExperimentCall } from '../recording/experiment-events.ts';
import type { Experiments } from './experiments.ts';
import { callKey, isWrite } from './normal-outcome.ts';
import { hasJobs } from './points.ts';

/** One write's stray call may be its own job, which is sometimes late. */
const WRITES_MIN = 2;

/** The writes to a database that fell into the experiments of several writes, and are no usual call of any. */
export function strayCallsIn(experiments: Experiments): ExperimentCall[] {
  const { writes, stores, keyStores, background } = experiments.setting;
  const usual = [...writes.keys()].flatMap((write) => experiments.normalOf(write).calls);
  const known = new Set([...usual, ...background].map(callKey));
  const isStray = (call: ExperimentCall): boolean =>
    Boolean(call.isJob) &&
    isWrite(call) &&
    stores.includes(call.to) &&
    !keyStores.includes(call.to) &&
    !known.has(callKey(call));
  // A job that meets a fault makes unusual calls of its own.
  const isUndisturbed = ({ write, action }: Experiment): boolean => !action || !hasJobs(experiments.normalOf(write));
  const sightings = experiments.all
    .filter(isUndisturbed)
    .flatMap(({ write, calls }) => calls.filter(isStray).map((call) => ({ call, write: experiments.parentOf(write) })));
  return [...Map.groupBy(sightings, ({ call }) => callKey(call)).values()].flatMap((same) =>
    new Set(same.map(({ write }) => write)).size >= WRITES_MIN ? (same[0]?.call ?? []) : [],
  );
}
