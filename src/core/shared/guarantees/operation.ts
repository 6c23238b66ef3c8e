/** An operation in a guarantee's history, and the interface that all checkers implement. */

/** The outcome of a request. A read that found nothing has no values. */
export type GuaranteeOutcome =
  | { kind: 'done'; values: readonly string[] }
  | { kind: 'refused' }
  /** The request may have taken effect, or may still do so. */
  | { kind: 'unknown' };

export type GuaranteeOperation = {
  readonly client: string;
  /** The value that was written or added (also set for an increment); null for a read or a dequeue. */
  readonly written: string | null;
  readonly startedMs: number;
  readonly call: string;
  /** Infinity while the request is in flight. */
  endedMs: number;
  outcome: GuaranteeOutcome | null;
  /** The response as shown in reports; null if none arrived. */
  response: string | null;
  /** The node or address to which the request was sent; set when the operation ends. */
  target?: string | undefined;
};

export type Contradiction = { sentence: string; operations: GuaranteeOperation[] };

/** Checks the history of one key. It is called when each operation starts and ends, until it finds a contradiction. */
export interface KeyCheck {
  started(operation: GuaranteeOperation): void;
  ended(operation: GuaranteeOperation): Contradiction | null;
  /**
   * Whether the key should take no more writes. The caller then only reads it until `isSettled`, and moves to a new key
   * if it can.
   */
  isFull(): boolean;
  /** If true, the caller starts no operation on this key until those in flight have ended. */
  needsQuiescence?(): boolean;
  /** If true, the caller stops reading this key too, if it can, and leaves the rest to the final read. */
  needsRetirement?(): boolean;
  /** Whether every write has been checked by a later read. */
  isSettled(): boolean;
  /** Frees the history of a retired key. Keeps only what is needed to check a later read. */
  compact(): void;
  /** Why some operations could not be checked; null when all were. */
  gap?(): string | null;
}

export type KeyCheckOptions = {
  /** Whether only this test run has ever written to the key. */
  isOwnKey: boolean;
  /** How long a write may take to become visible to reads. */
  withinMs: number;
  /** A linearizability search is abandoned after this many steps. */
  searchSteps: number;
};

export const isDone = ({ outcome }: GuaranteeOperation): boolean => outcome?.kind === 'done';
export const valuesOf = ({ outcome }: GuaranteeOperation): readonly string[] =>
  outcome?.kind === 'done' ? outcome.values : [];
/** Whether `earlier` ended before `later` began. */
export const isBefore = (earlier: GuaranteeOperation, later: GuaranteeOperation): boolean =>
  earlier.endedMs < later.startedMs;

/** The value that a read of a counter returned. A missing key counts as 0. */
export const counterValueOf = (read: GuaranteeOperation): number => Number(valuesOf(read)[0] ?? 0);
