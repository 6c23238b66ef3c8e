/** Counts how often a service that cannot be read has done the work of a call. Pure. */
import type { ExperimentCall } from '../../recording/experiment-events.ts';
import type { NormalOutcome } from '../noise/normal-outcome.ts';
import { callKey } from '../model/calls.ts';

/**
 * The callee can recognize a repeat by its idempotency key, or by content that is new in every run. Such content may only be an
 * order's id, so two responses without a new id in common are two results. `usual` and `served` have the same key.
 */
export function timesServed(
  normals: readonly NormalOutcome[],
  usual: readonly [ExperimentCall, ...ExperimentCall[]],
  served: readonly ExperimentCall[],
): number {
  const [first] = usual;
  if (first.write === 'idempotent')
    return first.hash === undefined
      ? Math.min(served.length, usual.length)
      : new Set(served.map(({ hash }, index) => hash ?? index)).size;
  const repeats = normals
    .map((normal) =>
      normal.repeats.flatMap(({ calls }) => calls.find((call) => callKey(call) === callKey(first)) ?? []),
    )
    .find((calls) => new Set(calls.map((call) => call.hash)).size > 1);
  if (repeats === undefined) return served.length;
  const newIdsOf = ({ issued = [] }: ExperimentCall): number[] =>
    issued.filter((id) => !repeats.every((call) => call.issued?.includes(id)));
  const isRecognized = (call: ExperimentCall, earlier: ExperimentCall): boolean => {
    const [ids, earlierIds] = [newIdsOf(call), newIdsOf(earlier)];
    const mayBeSame = ids.length === 0 || earlierIds.length === 0 || ids.some((id) => earlierIds.includes(id));
    return call.hash !== undefined && call.hash === earlier.hash && mayBeSame;
  };
  return served.filter((call, index) => !served.slice(0, index).some((earlier) => isRecognized(call, earlier))).length;
}

/** The contents of the `served` calls, if all plain repeats of their write have sent the same under this key. */
export function steadyContentsOf(
  normals: readonly NormalOutcome[],
  key: string,
  served: readonly ExperimentCall[],
): string[] {
  const contentsOf = (calls: readonly ExperimentCall[]): string[] =>
    calls.flatMap((call) => (callKey(call) === key && call.content) || []).toSorted();
  const isSteady = ({ completeRepeats }: NormalOutcome): boolean =>
    new Set(completeRepeats.map(({ calls }) => String(contentsOf(calls)))).size === 1;
  return normals.every(isSteady) ? contentsOf(served) : [];
}
