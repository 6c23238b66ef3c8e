/**
 * Builds the autoscaler's decision log from the journal. Each scale-up includes the time that was saved by promoting
 * standby workers.
 */
import type { ScalingDecision } from '#protocol/autoscaler.ts';
import type { JournalEvent } from '#core/shared/state/journal.ts';
import { isChange } from '../../shared/parts/describe-scaling.ts';
import type { Colour } from '../../shared/ui/canvas.ts';

/** A worker that began to receive tasks after a scale-up. */
export type TakenOver = {
  node: string;
  wasStandby: boolean;
  /** Time from when the autoscaler needed an extra worker until this worker got its first task. */
  givenMs: number;
  /** Time from the worker's launch until it was ready; null if the journal has no record of it. */
  startMs: number | null;
};

export type LoggedDecision = { seq: number; atMs: number; decision: ScalingDecision; takenOver: TakenOver[] };

/** Returns up to `limit` scaling decisions, newest first. `events` must be ordered oldest first. */
export function decisionsIn(events: readonly JournalEvent[], limit: number): LoggedDecision[] {
  const decisions: LoggedDecision[] = [];
  const startMs = new Map<string, number>();
  for (const { seq, atMs, body } of events) {
    if (body.type === 'cluster-starting') decisions.length = 0;
    if (body.type === 'node-ready') startMs.set(body.node, body.tookMs);
    if (body.type !== 'monitor-event') continue;
    const { event } = body;
    if (event.type === 'scaling-decided') decisions.push({ seq, atMs, decision: event.decision, takenOver: [] });
    if (event.type !== 'took-over') continue;
    const { node, wasStandby, givenMs } = event;
    // Add the worker to the latest scale-up decision, if there is one.
    decisions
      .findLast(({ decision }) => decision.to > decision.from)
      ?.takenOver.push({ node, wasStandby, givenMs, startMs: startMs.get(node) ?? null });
  }
  return decisions.slice(-limit).reverse();
}

/** Returns one chart marker for each scaling decision in `events`. */
export function decisionMarks(events: readonly JournalEvent[]): { atMs: number; colour: Colour }[] {
  return events.flatMap(({ atMs, body }) => {
    if (body.type !== 'monitor-event' || body.event.type !== 'scaling-decided') return [];
    return [{ atMs, colour: isChange(body.event.decision) ? ('accent' as const) : ('retry' as const) }];
  });
}
