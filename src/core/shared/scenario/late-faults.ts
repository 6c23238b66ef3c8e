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
    const toRunMs = (wallClockMs: number): number => runMs + wallClockMs - atMs;
    const lasting = lastingPeriod(fault, run.events);
    const fromMs = toRunMs(lasting?.fromMs ?? exitAtMs(fault, run.events) ?? atMs);
    // A `heal` step keeps its time, so it can also cut a late fault short.
    const actualMs = overlapMs(fromMs, Math.min(fromMs + plannedEndMs - plannedMs, toRunMs(lasting?.toMs ?? Infinity)));
    return actualMs < OVERLAP_RATIO_MIN * overlapMs(plannedMs, plannedEndMs);
  });
}

/** The wall-clock period of a lasting fault, which begins after its preparation; null for a kill, stop or restart. */
export function lastingPeriod(fault: string | undefined, events: readonly JournalEvent[]): Range | null {
  const asked = events.find(({ body }) => body.type === 'fault-asked' && body.fault === fault);
  if (asked?.body.type !== 'fault-asked' || asked.body.endsAtMs === null) return null;
  const ended = events.find(({ body }) => body.type === 'fault-ended' && body.fault === fault);
  return { fromMs: asked.atMs, toMs: ended?.atMs ?? Infinity };
}

/** When the first target of a kill, stop or restart exited. */
function exitAtMs(fault: string, events: readonly JournalEvent[]): number | undefined {
  const index = events.findIndex(({ body }) => body.type === 'fault-asked' && body.fault === fault);
  const asked = events[index];
  if (asked?.body.type !== 'fault-asked') return undefined;
  const targets = nodesOf(asked.body.spec);
  const exit = events.slice(index).find(({ body }) => body.type === 'node-exited' && targets.includes(body.node));
  return exit?.body.type === 'node-exited' ? exit.body.atMs : asked.atMs;
}
