/**
 * Types for active faults and their measured effects. Every lasting fault is a lease: it expires `forMs` after it was
 * requested, even if the panel is gone.
 */
import { isShareKind, type ShareKind } from '#protocol/message-effects.ts';
import { hasFinished, isTombstoned, type NodeSnapshot } from '../state/cluster-snapshot.ts';
import type { Actor } from '../state/journal.ts';
import { capabilitiesOf } from '../state/node-role.ts';
import type { FaultSpec } from './fault-kinds.ts';

export type { FaultSpec };

/**
 * What a `Measure` measures.
 * - `down-ms`, `up-ms`: time from the request until the node exited, or was ready again
 * - `exit`: the exit code
 * - `beats`: heartbeats received in `overMs`
 * - `frozen`: 1 if the engine reports the node as paused
 * - `round-trip-ms`: median round trip on an edge; `added-ms`: its increase over the baseline
 * - a `ShareKind`: the affected fraction of `of` messages
 * - `passed`: messages that crossed an edge, out of `of` or within `overMs`; `dropped`: those the fault dropped
 * - `sync-ms`: median time until a write is on disk
 * - `refused-writes`: fraction of test writes that a full disk rejected
 * - `left-out`: requests so far on a connection with the outside, which a fault on `all` does not affect
 * - `rules`: active rules on a node; `other-rules`: those of another Orrery process
 */
export type Quantity =
  | 'down-ms'
  | 'up-ms'
  | 'exit'
  | 'beats'
  | 'frozen'
  | 'round-trip-ms'
  | 'added-ms'
  | ShareKind
  | 'passed'
  | 'dropped'
  | 'sync-ms'
  | 'refused-writes'
  | 'left-out'
  | 'rules'
  | 'other-rules';
export type Measure = {
  /** A node, or an edge as `from→to`; for `left-out`, with the callee's port: `web→(outside):443`. */
  subject: string;
  quantity: Quantity;
  /** The value that the fault should produce; null if no particular value is expected. */
  asked: number | null;
  /** The measured value; null if it could not be measured. */
  found: number | null;
  /** Whether the measured value matches the requested one; null if it was not evaluated. */
  ok: boolean | null;
  /** For a count, the length of the counting period in milliseconds. */
  overMs?: number;
  /**
   * The number of messages that the measurement is based on. If it is 0, there has been no traffic yet and `found` is
   * null.
   */
  of?: number;
};

/**
 * When a measurement is taken. `before` is the baseline, `during` shows the effect, `whole` gives totals for the
 * fault's entire duration, and `after` shows that the effect is gone.
 */
export type MeasurePhase = 'before' | 'during' | 'whole' | 'after';
/** Describes a partial measurement: the fault affects `of` edges, but only `edges` of them were measured. */
export type EdgeSample = { edges: number; of: number };
/** The measurements of one phase. `sample` is set if only some of the edges were measured. */
export type Measured = { phase: MeasurePhase; atMs: number; measures: Measure[]; sample?: EdgeSample };

/** Why a fault ended. `done` means that an instantaneous fault, such as a kill, completed. */
export type FaultEnd = 'healed' | 'expired' | 'done' | 'failed';

export type ActiveFault = {
  fault: string;
  spec: FaultSpec;
  by: Actor;
  askedAtMs: number;
  /** Lease expiry; null for an instantaneous fault. */
  endsAtMs: number | null;
  measured: Measured[];
};

/**
 * Whether the measurements confirm that the fault is in effect. At least one measurement must confirm it, none may
 * contradict it, and every requested rule must be installed.
 */
export function isVerified(measures: readonly Measure[]): boolean {
  const isRuleMissing = ({ quantity, asked, found }: Measure) => quantity === 'rules' && found !== asked;
  // Any affected message counts as an effect, even if the sample is too small to verify the requested percentage.
  const hasEffect = ({ quantity, found, ok }: Measure) => ok === true || (isShareKind(quantity) && (found ?? 0) > 0);
  return !measures.some((measure) => measure.ok === false || isRuleMissing(measure)) && measures.some(hasEffect);
}

/**
 * Returns the nodes that have exited and stay down until they are respawned. The master and headnode restart
 * automatically, unless they are held down.
 */
export function downNodes(nodes: readonly NodeSnapshot[]): string[] {
  const willRestart = ({ role, heldDown }: NodeSnapshot) => capabilitiesOf(role).restartsAutomatically && !heldDown;
  return nodes.filter((node) => isTombstoned(node) && !hasFinished(node) && !willRestart(node)).map(({ node }) => node);
}

export function leaseMsOf(spec: FaultSpec): number | null {
  return 'forMs' in spec ? spec.forMs : null;
}
