/** The evidence of a weak spot that the audit found, as it is stored and printed as JSON. */
import type { EvidenceStep } from '../facts/evidence-step.ts';

/** A place in which every acknowledged write lands `copies` times. */
export type ProofDestination = { store: string; name: string; copies: number };

/** One copy of a write request. Times are in ms since the fault began, and negative before it. */
export type ProofWrite = {
  /** What stood for `{value}` in it; null if the request has no mark. */
  mark: string | null;
  atMs: number;
  endMs: number;
  /** Null if no response arrived. */
  status: number | null;
  isAcknowledged: boolean;
  /** How often each destination holds it, in their order. Empty if the request has no mark. */
  stored: number[];
  /** In the same order, the state in which it stays, or null if that is normal. Missing if all are. */
  states?: (string | null)[];
  /** The calls around it. Set for the first of the writes that violate the claim. */
  steps?: EvidenceStep[];
};

/** A number that each write moves by the same amount. All figures are in writes. */
export type ProofTotal = { store: string; name: string; stored: number; acknowledged: number; failed: number };

export type Proof = {
  /** Such as `POST /orders`. */
  request: string;
  /** When the fault ended. */
  faultMs: number;
  destinations: ProofDestination[];
  writes: ProofWrite[];
  totals: ProofTotal[];
};
