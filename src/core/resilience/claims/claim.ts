/**
 * A *claim* is a statement about a caller that a check can confirm or refute, such as "every call ends". Its violation
 * is a weak spot. Each has a file in this folder and a line in `claims.ts`. No claim holds by default.
 */
import type { Text } from '../../texts.ts';
import type { SettingTopic } from '../advice/settings-entry.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import type { ResilienceMessage } from '../message.ts';
import type { Call, FaultName } from '../recording/events.ts';

/** The faults on a connection's packets. */
export const NETWORK_FAULTS: readonly FaultName[] = ['slow', 'hung', 'refused', 'cut'];

type Holds = {
  is: 'holds';
  /** What the pass rests on, or what else the user should know. */
  basis: ResilienceMessage[];
};

export type Violated = {
  is: 'violated';
  description: ResilienceMessage;
  /** The short text for a cell, if it differs from the kind's. */
  label?: ResilienceMessage;
  /** The kind of setting that fixes it. */
  topic?: SettingTopic;
  /**
   * What showed it: the traffic of this connection, the state of the caller, or operations that also pass through other
   * services. This decides which concurrent faults could be the real cause.
   */
  restsOn: 'connection' | 'caller' | 'operations';
  /** The requests and calls that show it. */
  counterexample: readonly Call[];
};

export type Inconclusive = {
  is: 'inconclusive';
  reason: ResilienceMessage;
  /** What could still decide it: a longer fault, the result of the health checks, or more time after the fault. */
  awaits?: 'fault' | 'health' | 'recovery';
  /** Set if something looked wrong. A repeat that passes does not outweigh that. */
  isContrary?: true;
  /** Set if nothing used the connection. */
  isUnused?: true;
};

export type Result = Holds | Violated | Inconclusive;

export type Claim = {
  /** The name of its weak spot. Scripts use it. */
  kind: string;
  faults: readonly FaultName[];
  /** The claims whose violation would only be a symptom of this one's. */
  supersedes?: readonly string[];
  /** Set if the caller has to be restarted after a violation. */
  needsRestart?: true;
  /** Set if it rests on container events alone, so that a gap in the capture does not matter. */
  needsNoCapture?: true;
  /** The faults under which it never waits for anything. The runner then skips it, and it is evaluated only once. */
  neverWaits?: readonly FaultName[];
  /** `resilience.title.KIND`, `resilience.kind.KIND`, `resilience.remedy.KIND`, and its other messages. */
  texts: Record<string, Text>;
  /** Null if the claim does not apply, or not yet. */
  evaluate(facts: CheckFacts): Result | null;
};

export const holds = (...basis: ResilienceMessage[]): Holds => ({ is: 'holds', basis });

export const violated = (
  description: ResilienceMessage,
  restsOn: Violated['restsOn'],
  counterexample: readonly Call[],
  details: Pick<Violated, 'label' | 'topic'> = {},
): Violated => ({ is: 'violated', description, restsOn, counterexample, ...details });

export const inconclusive = (
  reason: ResilienceMessage,
  details: Omit<Inconclusive, 'is' | 'reason'> = {},
): Inconclusive => ({
  is: 'inconclusive',
  reason,
  ...details,
});
