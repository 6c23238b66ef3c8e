/**
 * Checks a counter. Between two reads, the counter must grow by at least the number of increments acknowledged between
 * them. It must grow by at most the number of increments that may have taken effect. An operation is a read if
 * `written` is null, and an increment otherwise.
 *
 * Only the latest reads, and the increments that overlap them, are retained. Older increments are compacted: only their
 * number is kept. Each read is compared with every retained read, and then with the key's initial value.
 */
import { counterValueOf, isBefore, isDone } from './operation.ts';
import type { Contradiction, KeyCheck, KeyCheckOptions, GuaranteeOperation } from './operation.ts';

/** Each new read is compared with this many earlier reads. Comparing it with older reads would rarely reveal more. */
const READS_MAX = 10;
/** Maximum number of retained increments. At the limit, clients send only reads. */
const INCREMENTS_MAX = 200;

export class CounterCheck implements KeyCheck {
  readonly #isOwnKey: boolean;
  #reads: GuaranteeOperation[] = [];
  /** Increments that overlap the retained reads. */
  #increments: GuaranteeOperation[] = [];
  /** Number of increments that got no response and have been removed from `#increments`. Each may still take effect. */
  #indeterminate = 0;
  /** Number of acknowledged increments that have left `#increments`. */
  #acknowledged = 0;
  /** The latest end time of any increment that has left `#increments`. */
  #compactedUntilMs = -Infinity;
  /** The read of the initial value, before any increment. */
  #initialRead: GuaranteeOperation | null = null;
  #inFlight = 0;
  #lastIncrementEndedMs = -Infinity;

  constructor({ isOwnKey }: KeyCheckOptions) {
    this.#isOwnKey = isOwnKey;
  }

  started(operation: GuaranteeOperation): void {
    this.#inFlight += 1;
    if (operation.written !== null) this.#increments.push(operation);
  }

  ended(operation: GuaranteeOperation): Contradiction | null {
    this.#inFlight -= 1;
    if (operation.written !== null) {
      this.#lastIncrementEndedMs = operation.endedMs;
      return null;
    }
    if (!isDone(operation)) return null;
    const contradictions = this.#reads.flatMap((earlier) => this.#compare(earlier, operation) ?? []);
    // Report the contradiction with the fewest operations.
    if (contradictions.length > 0)
      return contradictions.reduce((a, b) => (b.operations.length < a.operations.length ? b : a));
    this.#initialRead ??= operation;
    const totalMismatch = this.#compareTotal(this.#initialRead, operation);
    if (totalMismatch !== null) return totalMismatch;
    this.#reads.push(operation);
    this.#trimReads(READS_MAX);
    return null;
  }

  /**
   * Whether the key should take no more writes. This happens at `INCREMENTS_MAX` increments. If only this test writes
   * the key, it also happens once an increment gets no response. That increment may or may not have been applied, so it
   * could hide a lost or duplicated one.
   */
  isFull = (): boolean =>
    this.#increments.length >= INCREMENTS_MAX ||
    (this.#isOwnKey && (this.#indeterminate > 0 || this.#increments.some(isIndeterminate)));
  /** Whether every increment has been checked by a later read. */
  isSettled = (): boolean =>
    this.#inFlight === 0 && this.#reads.some(({ startedMs }) => startedMs > this.#lastIncrementEndedMs);

  compact(): void {
    this.#trimReads(1);
  }

  /**
   * Checks the counter's total growth since the first read. A slow increment can overlap all retained reads, so
   * comparing those reads cannot show that it was lost or applied twice. Only the total can.
   */
  #compareTotal(first: GuaranteeOperation, read: GuaranteeOperation): Contradiction | null {
    const growth = counterValueOf(read) - counterValueOf(first);
    // The read must include the `certain` increments, and may include the `possible` ones.
    const certain = this.#increments.filter((increment) => isDone(increment) && isBefore(increment, read));
    const possible = this.#increments.filter(({ outcome }) => outcome?.kind !== 'refused');
    // Old increments are kept only as a count. If this read started before the last of them ended, it may have missed
    // some, so no minimum applies.
    const startedAfterCompacted = this.#compactedUntilMs < read.startedMs;
    const minimum = startedAfterCompacted ? this.#acknowledged + certain.length : 0;
    const maximum = this.#acknowledged + this.#indeterminate + possible.length;
    if (growth >= minimum && growth <= maximum) return null;
    const start = `${read.client} read ${counterValueOf(read)} after ${first.client} had read ${counterValueOf(first)}`;
    const sentence =
      growth < minimum
        ? `${start} and ${plural(minimum, 'increment')} had been acknowledged since.`
        : `${start}, with ${plural(maximum, 'increment')} that may have happened since.`;
    return { sentence, operations: [first, ...certain, read] };
  }

  /** Checks the growth between two reads. `earlier` ended first, but the two may overlap. */
  #compare(earlier: GuaranteeOperation, later: GuaranteeOperation): Contradiction | null {
    const growth = counterValueOf(later) - counterValueOf(earlier);
    // Lower bound: the increments that ran entirely between the reads. Overlapping reads have no lower bound.
    const areSequential = isBefore(earlier, later);
    const certain = this.#increments.filter(
      (increment) => isDone(increment) && isBefore(earlier, increment) && isBefore(increment, later) && areSequential,
    );
    const first = `${earlier.client} had read ${counterValueOf(earlier)}`;
    if (areSequential && growth < certain.length) {
      // Report the smallest number of increments that still contradicts the two reads.
      const witnesses = certain.slice(0, Math.max(0, growth + 1));
      const since =
        witnesses.length === 0 ? '' : ` and ${plural(witnesses.length, 'increment')} had been acknowledged since`;
      const sentence = `${later.client} read ${counterValueOf(later)} after ${first}${since}.`;
      return { sentence, operations: [earlier, ...witnesses, later] };
    }
    // Upper bound: all increments except those that were refused, or acknowledged before `earlier` began.
    const possible = this.#increments.filter(
      (increment) => increment.outcome?.kind !== 'refused' && !(isDone(increment) && isBefore(increment, earlier)),
    );
    const maximum = this.#indeterminate + possible.length;
    if (growth <= maximum) return null;
    const sentence = `${later.client} read ${counterValueOf(later)} after ${first}, with ${plural(maximum, 'increment')} that may have happened since.`;
    return { sentence, operations: [earlier, ...possible, later] };
  }

  #trimReads(count: number): void {
    this.#reads = this.#reads.slice(-count);
    // Keep only a count of the increments that ended before the oldest retained read began. They affect all retained
    // reads equally.
    const oldestMs = Math.min(...this.#reads.map(({ startedMs }) => startedMs));
    const compacted = this.#increments.filter(({ endedMs }) => endedMs < oldestMs);
    this.#compactedUntilMs = Math.max(this.#compactedUntilMs, ...compacted.map(({ endedMs }) => endedMs));
    this.#acknowledged += compacted.filter(isDone).length;
    this.#indeterminate += compacted.filter(isIndeterminate).length;
    this.#increments = this.#increments.filter(({ endedMs }) => endedMs >= oldestMs);
  }
}

const isIndeterminate = ({ outcome }: GuaranteeOperation): boolean => outcome?.kind === 'unknown';
const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
