/** The sweep in the load form. */
import { BALANCER_POLICIES } from '#protocol/balancing.ts';
import { formatDuration } from '#core/shared/format.ts';
import type { LoadPlan } from '#core/shared/load/load-plan.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { checkSweptPlan, parseSweep, STEP_DEFAULTS, type Sweep } from '#core/shared/sweep/sweep.ts';
import { FIRST_DRAFT, isPreset, type Draft } from './draft.ts';

export type SweepProblem = 'values' | 'load';

/** A project's replicated services come first. */
export function sweepChoices(nodes: readonly NodeSnapshot[], isProject: boolean): string[] {
  if (!isProject) return [...(nodes.length > 0 ? ['workers', 'policy'] : []), 'rate'];
  const services = Map.groupBy(
    nodes.flatMap(({ service }) => service?.service || []),
    (name) => name,
  );
  return [...new Set([...[...services].sort((a, b) => b[1].length - a[1].length).map(([name]) => name), 'rate'])];
}

const EXAMPLES = new Map([
  ['workers', '1..4'],
  ['policy', BALANCER_POLICIES.join(', ')],
  ['rate', '20..120:20'],
]);

export const exampleValues = (name: string): string => EXAMPLES.get(name) ?? '2..6';

/**
 * Chooses a sweep, or none for an empty name. A preset's load is too light to show any scaling, so it gives way to
 * one that does. A load that the user has changed stays.
 */
export function withSweep(draft: Draft, name: string): Draft {
  const chosen = { ...draft, sweep: name, sweepValues: name === '' ? '' : exampleValues(name) };
  const isSuggested =
    draft.sweep === ''
      ? isPreset(draft)
      : Object.entries(loadFor(draft.sweep)).every(([field, value]) => draft[field as keyof Draft] === value);
  return isSuggested ? { ...chosen, ...loadFor(name) } : chosen;
}

function loadFor(name: string): Partial<Draft> {
  const { loop, shape, users, requests, duration, warmup, thresholds } = FIRST_DRAFT;
  const single = { loop, shape, users, requests, duration, warmup, thresholds };
  if (name === '') return single;
  const step = {
    ...single,
    duration: formatDuration(STEP_DEFAULTS.durationMs),
    warmup: formatDuration(STEP_DEFAULTS.warmupMs),
  };
  return name === 'rate' ? step : { ...step, loop: 'closed', users: '8', thresholds: '' };
}

export function readSweep(
  { sweep: name, sweepValues }: Draft,
  plan: LoadPlan | null,
): { sweep: Sweep | null; problem: SweepProblem | null } {
  if (name === '') return { sweep: null, problem: null };
  let sweep: Sweep | null = null;
  try {
    sweep = parseSweep(`${name}=${sweepValues}`);
    if (plan !== null) checkSweptPlan(plan, sweep);
    return { sweep, problem: null };
  } catch {
    return { sweep: null, problem: sweep === null ? 'values' : 'load' };
  }
}
