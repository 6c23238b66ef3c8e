/**
 * Detects faults that took effect too late for a measurement. A step can start late behind a `wait`, and a container
 * that ignores SIGTERM keeps serving until the engine kills it.
 */
import { nodesOf } from '../faults/fault-kinds.ts';
import type { JournalEvent } from '../state/journal.ts';
import type { RunRecord } from './conclude.ts';
import type { Scenario } from './scenario-schema.ts';
import { faultEndMs } from './schedule.ts';

type Range = { fromMs: number; toMs: number };

/** The part of a fault's planned time within a range that must remain despite its delay. */
const OVERLAP_RATIO_MIN = 0.5;

/** Whether a fault was so late that most of its planned time within the range (in run time) fell outside it. */
export function missesRange({ steps }: Scenario, run: Pick<RunRecord, 'steps' | 'events'>, range: Range): boolean {
  const overlapMs = (fromMs: number, toMs: number): number =>
    Math.max(0, Math.min(toMs, range.toMs) - Math.max(fromMs, range.fromMs));
  return [...run.steps].some(([index, { atMs, runMs, fault }]) => {
    if (fault === undefined) return false;
    const plannedMs = steps[index]?.atMs ?? runMs;
    const plannedEndMs = faultEndMs(steps, index, plannedMs);
    const delayMs = runMs + (tookEffectAtMs(fault, run.events) ?? atMs) - atMs - plannedMs;
    const actualMs = overlapMs(plannedMs + delayMs, plannedEndMs + delayMs);
    return actualMs < OVERLAP_RATIO_MIN * overlapMs(plannedMs, plannedEndMs);
  });
}

/** When a lasting fault was applied, or when the first target of a kill, stop or restart exited. */
function tookEffectAtMs(fault: string, events: readonly JournalEvent[]): number | undefined {
  const index = events.findIndex(({ body }) => body.type === 'fault-asked' && body.fault === fault);
  const asked = events[index];
  if (asked?.body.type !== 'fault-asked' || asked.body.endsAtMs !== null) return asked?.atMs;
  const targets = nodesOf(asked.body.spec);
  const exit = events.slice(index).find(({ body }) => body.type === 'node-exited' && targets.includes(body.node));
  return exit?.body.type === 'node-exited' ? exit.body.atMs : asked.atMs;
}
