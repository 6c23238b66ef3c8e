/** What reports of earlier releases hold of the audit, which counted writes under traffic. No run produces any of it. */
import type { EvidenceStep } from '../facts/evidence-step.ts';
import type { LogLine } from '../logs/circumstances.ts';
import type { ResilienceMessage } from '../message.ts';
import type { WeaknessKind } from '../weakness-kind.ts';

/** A place in which every acknowledged write lands `copies` times. */
type ProofDestination = { store: string; name: string; copies: number };

/** One copy of a write request. Times are in ms since the fault began, and negative before it. */
type ProofWrite = {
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
type ProofTotal = { store: string; name: string; stored: number; acknowledged: number; failed: number };

export type Proof = {
  /** Such as `POST /orders`. */
  request: string;
  /** When the fault ended. */
  faultMs: number;
  destinations: ProofDestination[];
  writes: ProofWrite[];
  totals: ProofTotal[];
};

/** One of two simultaneous requests. Times are in ms since the first began. */
type RaceSide = {
  /** What stood for `{value}` in it; null if the request has no mark. */
  mark: string | null;
  /** Null if no response arrived. */
  status: number | null;
  atMs: number;
  endMs: number;
  /** Its calls that read and write the place. Without trace headers, calls are assigned to a side by their order. */
  calls: { name: string; atMs: number; endMs: number; isWrite: boolean }[];
};

export type RaceProof = {
  /** Such as `POST /members`. */
  request: string;
  /** Such as `db: members`, or `db: stock.units`. */
  place: string;
  effect: 'duplicate' | 'lost-update';
  /** How many of the two writes the place held when they were sent in turn, and at once. */
  stored: { inTurn: number; atOnce: number };
  sides: [RaceSide, RaceSide];
};

/** One call of a write, and what cutting it did. */
type StripCall = {
  name: string;
  /**
   * The worst outcome. `uncut`: it was not cut, or only together with an unsafe call. `harmless`: the write was
   * acknowledged, and stored as usual. `fails`: the write failed, with no weak spot. `unsafe`: it showed the weak spot `kind`.
   */
  result: 'uncut' | 'harmless' | 'fails' | 'unsafe';
  kind?: WeaknessKind;
  /** `count` of the `total` writes in which it was cut had that result. */
  count: number;
  total: number;
  /** One such write, for a diagram. Both are empty if it is `uncut`. */
  steps: EvidenceStep[];
  log: LogLine[];
};

/** The calls of one write request on one connection, in their usual order. The fault ended at `faultMs`. */
export type WriteStrip = { request: string; from: string; to: string; faultMs: number; calls: StripCall[] };

/** Identifies a race across checks and runs; null for other weak spots. Outside of `twice`, only a lost update shows. */
export function raceKey(weakness: { kind: WeaknessKind; said: ResilienceMessage; race?: RaceProof }): string | null {
  const { kind, said, race } = weakness;
  if (kind !== 'race') return null;
  return race?.effect === 'duplicate' ? `${race.request} ${race.place}` : `${said.values?.['request']} lost-update`;
}

/** Whether a note counts the writes that a run left in the project's data. */
export const isAboutLeftWrites = ({ text }: ResilienceMessage): boolean =>
  text === 'resilience.audit.marks' || text === 'resilience.audit.writes';
