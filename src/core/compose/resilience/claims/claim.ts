/**
 * A *claim* is a statement about a caller that a check can confirm or refute, such as "every call ends". Its violation
 * is a weak spot. Each has a file in this folder and a line in `claims.ts`. No claim holds by default.
 *
 * A file has the statement, the function that checks it, that function's helpers, and last the declaration with its texts.
 */
import type { Text } from '../../../shared/texts.ts';
import type { SettingTopic } from '../advice/settings-entry.ts';
import type { CheckFacts } from '../facts/check-facts.ts';
import { message, type ResilienceMessage } from '../message.ts';
import type { Call, EventOf, FaultName } from '../recording/events.ts';
import type { MessageBatch } from '../recording/timeline.ts';
import type { Exposure } from './cell.ts';
import type { WeaknessKind } from '../weakness-kind.ts';

/** The faults on a connection's packets. */
export const NETWORK_FAULTS: readonly FaultName[] = ['slow', 'hung', 'refused', 'cut'];

/** Something that was observed, and that could have refuted a claim. */
export type Witness = Call | MessageBatch | EventOf<'started' | 'exited'>;

type Holds = {
  is: 'holds';
  witnesses: readonly [Witness, ...Witness[]];
  /** What the pass rests on, or what else the user should know. */
  basis: ResilienceMessage[];
};

export type Violated = {
  is: 'violated';
  description: ResilienceMessage;
  /** The short text for a cell, if it differs from the kind's. */
  label?: ResilienceMessage;
  /** The advice, if it differs from the kind's. */
  remedy?: ResilienceMessage;
  /** The kind of setting that fixes it. */
  topic?: SettingTopic;
  /**
   * What showed it: the traffic of this connection, the state of the caller, or operations that also pass through other
   * services. This decides which concurrent faults could be the real cause.
   */
  restsOn: 'connection' | 'caller' | 'operations';
  /** The measures of the fault on which it depends. A fault that is clearly milder in one of them cannot show a fix. */
  dependsOn?: (keyof Exposure)[];
  /** Set if it depends on the moment at which the fault began. No retest can repeat that, so none can show a fix. */
  isByChance?: true;
  /** Set if it can happen by chance, so that a repeat must confirm it. This is what the check says if the repeat passes. */
  ifUnconfirmed?: ResilienceMessage;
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
  /** Set if a repeat would not help, so that there is none. */
  isFinal?: true;
};

/** The check holds nothing that the claim is about. `reason` is for readers of the code and of tests. */
type NotApplicable = { is: 'not-applicable'; reason: string };

/**
 * The claim applies, but Orrery has no means to see whether it holds. The check gets its verdict from the other claims,
 * and the report prints `reason`, whose text begins with "not seen:".
 */
type Unobservable = { is: 'unobservable'; reason: ResilienceMessage };

export type Result = Holds | Violated | NotApplicable | Inconclusive | Unobservable;

export type Claim = {
  kind: WeaknessKind;
  faults: readonly FaultName[];
  /** The claims whose violation would only be a symptom of this one's. */
  supersedes?: readonly WeaknessKind[];
  /** Set if the caller has to be restarted after a violation. */
  needsRestart?: true;
  /** Set if it rests on container events alone, so that a gap in the capture does not matter. */
  needsNoCapture?: true;
  /** The faults under which it never waits for anything. The runner then skips it, and it is evaluated only once. */
  neverWaits?: readonly FaultName[];
  /** `resilience.title.KIND`, `resilience.kind.KIND`, `resilience.remedy.KIND`, and its other messages. */
  texts: Record<string, Text>;
  evaluate(facts: CheckFacts): Result;
};

/** A pass. `describe` gets the number of witnesses. Without any witness, the result is inconclusive instead. */
export function holds(
  witnesses: readonly Witness[],
  describe: (count: number) => ResilienceMessage | ResilienceMessage[] = () => [],
): Holds | Inconclusive {
  return isNonEmpty(witnesses)
    ? { is: 'holds', witnesses, basis: [describe(witnesses.length)].flat() }
    : inconclusive(message('resilience.said.few'));
}

const isNonEmpty = <Item>(items: readonly Item[]): items is readonly [Item, ...Item[]] => items.length > 0;

export const notApplicable = (reason: string): NotApplicable => ({ is: 'not-applicable', reason });

export const unobservable = (reason: ResilienceMessage): Unobservable => ({ is: 'unobservable', reason });

/** For a claim that only the time after the fault can decide. */
export const awaitsRecovery = (): Inconclusive =>
  inconclusive(message('resilience.said.recovery-unseen'), { awaits: 'recovery' });

export const violated = (
  description: ResilienceMessage,
  restsOn: Violated['restsOn'],
  counterexample: readonly Call[],
  details: Pick<Violated, 'label' | 'topic' | 'remedy' | 'dependsOn' | 'isByChance' | 'ifUnconfirmed'> = {},
): Violated => ({ is: 'violated', description, restsOn, counterexample, ...details });

export const inconclusive = (
  reason: ResilienceMessage,
  details: Omit<Inconclusive, 'is' | 'reason'> = {},
): Inconclusive => ({
  is: 'inconclusive',
  reason,
  ...details,
});
