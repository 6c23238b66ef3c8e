/** Measures how long the failure detector took to notice that a step had stopped a node's heartbeats. */
import { kindOf } from '../faults/fault-kinds.ts';
import type { JournalEvent } from '../state/journal.ts';
import type { Scenario } from './scenario-schema.ts';
import type { StepAction } from './step-schema.ts';

/** A fault that a step injected. */
export type InjectedFault = {
  /** Start of the fault, in wall-clock time. */
  atMs: number;
  /** Start of the fault, relative to the start of the measured load. */
  runMs: number;
  /** Planned end of the fault, relative to the start of the measured load. */
  endRunMs: number;
  /** How long the fault was in force, without its preparation. Infinity for a kill, stop or restart. */
  lastedMs: number;
  /** The nodes whose heartbeats the fault stopped. */
  nodes: readonly string[];
};

/** The nodes whose heartbeats an action stops; null if the action is not a fault. */
export function silencedBy(action: StepAction): string[] | null {
  if (action.kind === 'kill') return action.nodes;
  return action.kind === 'fault' ? [...kindOf(action.spec).silences(action.spec)] : null;
}

/**
 * The longest time, in ms, from a node going silent until it was suspected or declared dead. Null if any of the nodes
 * was never detected.
 */
export function detectionMs({ atMs, nodes }: InjectedFault, events: readonly JournalEvent[]): number | null {
  const after = events.filter((event) => event.atMs >= atMs);
  const times = nodes.map((node) => {
    // Measure from the event that shows the node paused or exited, if there is one, because a fault does not take
    // effect instantly.
    const silentMs = after.find(({ body }) => isSilence(body, node))?.atMs ?? atMs;
    const noticed = after.find(({ atMs: eventMs, body }) => eventMs >= silentMs && isDetection(body, node));
    return noticed === undefined ? null : noticed.atMs - silentMs;
  });
  return times.some((time) => time === null) ? null : Math.max(0, ...times.map((time) => time ?? 0));
}

const isSilence = (body: JournalEvent['body'], node: string): boolean =>
  ((body.type === 'node-paused' && body.paused) || body.type === 'node-exited') && body.node === node;

const isDetection = (body: JournalEvent['body'], node: string): boolean =>
  body.type === 'monitor-event' &&
  (body.event.type === 'member-suspect' || body.event.type === 'member-dead') &&
  body.event.node === node;

/**
 * Returns the indices of fault steps that start after the load has ended, so that nothing measures their effect.
 * Returns none if the scenario also checks guarantees or detection time, which need no load. `startOf` returns a step's
 * start in ms after the warm-up, or null.
 */
export function unmeasuredSteps(
  { load, steps, expect }: Pick<Scenario, 'load' | 'steps' | 'expect'>,
  startOf: (index: number) => number | null,
): number[] {
  const isObservedOtherwise =
    expect.guarantees.length + expect.broken.length > 0 ||
    [expect, ...expect.during].some(({ detection }) => detection !== undefined);
  const { during, guarantees: _, broken: __, settle: ___, ...metricLimits } = expect;
  const hasLoadExpectation = during.length > 0 || Object.values(metricLimits).some((limit) => limit !== undefined);
  if (load === undefined || isObservedOtherwise || !hasLoadExpectation) return [];
  const lastWait = steps.findLastIndex(({ action }) => action.kind === 'wait');
  return steps.flatMap(({ action }, index) =>
    silencedBy(action) !== null && index > lastWait && (startOf(index) ?? 0) >= load.duration ? [index] : [],
  );
}
