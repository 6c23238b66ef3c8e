/** Arranges runs as steps: those of one sweep by its values, and any others by their names. */
import type { LoadRun } from '../load/load-run.ts';
import { stepResults, type StepResult } from './step-result.ts';
import { stepName, type Sweep } from './sweep.ts';

/** `value` is the swept one, or else the name of the step's runs. */
export type ScalingStep = StepResult & { value: number | string };
export type Scaling = { sweep: Sweep | null; steps: ScalingStep[] };

/** A sweep leaves out a step that did not run to its end. */
export function scalingOf(runs: readonly LoadRun[]): Scaling {
  const inOrder = runs.toSorted((a, b) => a.startedAtMs - b.startedAtMs);
  const first = inOrder[0]?.step;
  if (first === undefined || inOrder.some(({ step }) => step?.id !== first.id)) {
    const groups = [...Map.groupBy(inOrder, ({ name }) => name)].map(([name, named]) => ({ name, runs: named }));
    return { sweep: null, steps: stepResults(groups).map((result) => ({ ...result, value: result.name })) };
  }
  const { sweep } = first;
  const indexOf = (run: LoadRun | undefined): number => run?.step?.index ?? 0;
  const finished = inOrder.filter(({ state }) => state === 'finished');
  const results = stepResults(finished.map((run) => ({ name: stepName({ sweep, index: indexOf(run) }), runs: [run] })));
  return { sweep, steps: results.map((result) => ({ ...result, value: sweep.values[indexOf(result.runs[0])] ?? '' })) };
}
