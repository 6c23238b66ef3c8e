/**
 * The result of a check as it is stored and printed as JSON, so its field names cannot change. A *check* is one fault on
 * one connection or service. The report is a table with a *row* for each of those, and a *cell* for each check.
 */
import type { SettingTopic } from '../advice/settings-entry.ts';
import type { Proof, RaceProof, WriteStrip } from '../legacy/stored-results.ts';
import type { WeaknessKind } from '../weakness-kind.ts';
import type { CallerTiming } from '../facts/caller-timing.ts';
import type { OperationResult } from '../facts/operations.ts';
import { message, timed, type ResilienceMessage } from '../message.ts';
import type { Circumstances } from '../logs/circumstances.ts';
import type { FaultName } from '../recording/events.ts';
import type { EvidenceStep } from '../facts/evidence-step.ts';

/** How hard a fault hit, where that varies between runs: the open connections that it met, and its duration. */
export type Exposure = { connections: number; outageMs: number };

/**
 * What it took to show a weak spot, and so what it takes to show its fix. `earlierFaults` had hit the same connection
 * since the caller's start. `requests` came from outside; if it is missing, they are those of the cell.
 */
export type Conditions = Partial<Exposure> & {
  earlierFaults?: FaultName[];
  requests?: string[];
  isByChance?: true;
};

/** A weak spot. `said` describes it. The optional fields are missing in reports of earlier releases. */
export type Weakness = {
  kind: WeaknessKind;
  said: ResilienceMessage;
  /** The short text for a cell, if it differs from the kind's. */
  label?: ResilienceMessage;
  /** The advice, if it differs from the kind's. */
  remedy?: ResilienceMessage;
  topic?: SettingTopic;
  /** The counterexample. The fault ended at `faultMs`, and the check at `watchedMs`. */
  evidence?: { steps: EvidenceStep[]; faultMs: number; watchedMs: number };
  shownBy?: Conditions;
  /** Set if the run before has shown it too. */
  isKnown?: true;
  /** Only in reports of earlier releases: the writes that were counted, and the two requests of a race. */
  proof?: Proof;
  race?: RaceProof;
  circumstances?: Circumstances;
};

/**
 * - `fine`: the caller coped with the fault. `slower`: operations succeed, with higher latency.
 * - `broken`: requests fail, as is expected without a required dependency.
 * - `weak`: a weak spot was found. `unclear`: the check was inconclusive.
 */
export type CellState = 'fine' | 'slower' | 'broken' | 'weak' | 'unclear';

/** `said` holds what was observed, the most important first; or the reason why the check is inconclusive. */
type Verdict = { state: CellState; said: ResilienceMessage[]; weaknesses: Weakness[] };

export type Cell = Verdict & {
  fault: FaultName;
  operations: OperationResult[];
  patience: CallerTiming | null;
  recoveredMs: number | null;
  /** The kinds of weak spots whose claims hold. */
  held?: WeaknessKind[];
  exposure?: Exposure;
  /** Only in reports of earlier releases. */
  strips?: WriteStrip[];
  /** By kind of weak spot, the observation that rules it out. */
  ruledOut?: Partial<Record<WeaknessKind, ResilienceMessage>>;
  /** The claims that could not be observed, each with the reason. */
  unseen?: { kind: WeaknessKind; reason: ResilienceMessage }[];
  /** When the check ended. */
  atMs?: number;
  /** The other attempt, if the check was repeated. */
  otherAttempts?: Omit<Verdict, 'weaknesses'>[];
  /** The weak spots that an earlier run found here, and this one does not. */
  fixed?: Weakness[];
  /** Those that this run neither shows nor shows to be fixed, each with the reason. */
  unconfirmed?: { kind: WeaknessKind; reason: ResilienceMessage }[];
};

export const isInconclusive = ({ state }: Pick<Cell, 'state'>): boolean => state === 'unclear';

export const labelOf = ({ kind, label }: Weakness): ResilienceMessage => label ?? message(`resilience.kind.${kind}`);

/** What the check could not see. Several claims may give the same reason. */
export const unseenIn = ({ unseen = [] }: Pick<Cell, 'unseen'>): ResilienceMessage[] => [
  ...new Map(unseen.map(({ reason }) => [JSON.stringify(reason), reason])).values(),
];

/** The messages shown in a cell: weak spots, observations, an earlier attempt that was inconclusive, and what was not seen. */
export const describeCell = ({
  said,
  weaknesses,
  state,
  otherAttempts = [],
  unseen = [],
  fault,
  exposure,
}: Verdict & Pick<Cell, 'otherAttempts' | 'unseen' | 'fault' | 'exposure'>): ResilienceMessage[] => [
  ...new Map(weaknesses.map(labelOf).map((label) => [JSON.stringify(label), label])).values(),
  ...said,
  ...(exposure && state !== 'unclear' && (fault === 'refused' || fault === 'restarted')
    ? [timed('resilience.said.outage', exposure.outageMs)]
    : []),
  ...(state === 'weak' || state === 'unclear' ? [] : otherAttempts.filter(isInconclusive)).flatMap((attempt) => [
    message('resilience.said.repeated'),
    ...attempt.said,
  ]),
  ...unseenIn({ unseen }),
];
