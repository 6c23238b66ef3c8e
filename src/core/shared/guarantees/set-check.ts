/**
 * Checks a set. Once an element has been acknowledged or returned by a read, every read that starts later must contain
 * it. No read may contain a duplicate, or an element that was never added. An operation is a read if `written` is null,
 * and an addition otherwise.
 */
import { isDone, valuesOf } from './operation.ts';
import type { Contradiction, KeyCheck, KeyCheckOptions, GuaranteeOperation } from './operation.ts';

/** A key that only this test writes is replaced by a new key after this many elements. */
const ELEMENTS_MAX = 100;
/**
 * Slows down additions to a set on a shared key, because every read returns the whole, growing set. For example, at 400
 * elements the test does at least two reads between additions.
 */
const ELEMENTS_PER_EXTRA_READ = 200;

/** An element of the set. `seen` is the first read that returned it, or null. */
type Element = { added: GuaranteeOperation; seen: GuaranteeOperation | null };

export class SetCheck implements KeyCheck {
  readonly #options: KeyCheckOptions;
  readonly #elements = new Map<string, Element>();
  #lastAddEndedMs = -Infinity;
  #addsInFlight = 0;
  #lastRead: GuaranteeOperation | null = null;
  /** Whether every addition has been checked by a later read. */
  #isSettled = true;
  #readsSinceAddition = 0;

  constructor(options: KeyCheckOptions) {
    this.#options = options;
  }

  started(operation: GuaranteeOperation): void {
    if (operation.written === null) return;
    this.#isSettled = false;
    this.#addsInFlight += 1;
    this.#readsSinceAddition = 0;
    this.#elements.set(operation.written, { added: operation, seen: null });
  }

  ended(operation: GuaranteeOperation): Contradiction | null {
    if (operation.written === null) return isDone(operation) ? this.#readEnded(operation) : null;
    this.#lastAddEndedMs = operation.endedMs;
    this.#addsInFlight -= 1;
    // It is a violation if the addition was refused but a read has already returned its element.
    const seen = this.#elements.get(operation.written)?.seen ?? null;
    return operation.outcome?.kind === 'refused' && seen !== null ? refusedButPresent(operation, seen) : null;
  }

  /**
   * Whether the key should take no more writes. If only this test writes the key, that is permanent. A shared key takes
   * writes again after enough reads.
   */
  isFull = (): boolean =>
    this.#options.isOwnKey
      ? this.#elements.size >= ELEMENTS_MAX
      : Math.floor(this.#elements.size / ELEMENTS_PER_EXTRA_READ) > this.#readsSinceAddition;
  isSettled = (): boolean => this.#isSettled;

  /**
   * Frees memory. Replaces the entries of all elements that have been read with one shared entry, which refers to the
   * last read. Forgets elements whose addition was rejected.
   */
  compact(): void {
    if (this.#lastRead === null) return;
    const present = { added: this.#lastRead, seen: this.#lastRead };
    for (const [value, { added, seen }] of this.#elements) {
      if (seen !== null) this.#elements.set(value, present);
      else if (added.outcome?.kind === 'refused') this.#elements.delete(value);
    }
  }

  /** Checks a successful read: first the elements that it returned, then those that it lacks. */
  #readEnded(read: GuaranteeOperation): Contradiction | null {
    // Store the read without its values. Elements refer to the reads that returned them, so keeping the values would
    // take quadratic memory.
    const summary: GuaranteeOperation = { ...read, outcome: { kind: 'done', values: [] } };
    this.#lastRead = summary;
    this.#readsSinceAddition += 1;
    const returned = new Set<string>();
    for (const value of valuesOf(read)) {
      const element = this.#elements.get(value);
      if (element === undefined) {
        // On a shared key, ignore unknown elements. Another writer or an earlier run may have added them.
        if (!this.#options.isOwnKey) continue;
        return { sentence: `${read.client} found ${value}, which was never added.`, operations: [read] };
      }
      if (returned.has(value)) {
        const sentence = `${value} was added once, but ${read.client} found it twice.`;
        return { sentence, operations: [element.added, read] };
      }
      returned.add(value);
      if (element.added.outcome?.kind === 'refused') return refusedButPresent(element.added, read);
      element.seen ??= summary;
    }
    const absent = [...this.#elements].filter(([value]) => !returned.has(value));
    for (const [value, { added, seen }] of absent) {
      const evidence = [added, seen].find((earlier) => this.#provesPresence(earlier, read));
      if (evidence) return missing(value, evidence, read);
    }
    const hasAllAcknowledged = absent.every(([, { added }]) => !isDone(added));
    this.#updateSettled(read, hasAllAcknowledged);
    return null;
  }

  /** Decides whether a read that showed no violation has checked every addition. */
  #updateSettled(read: GuaranteeOperation, hasAllAcknowledged: boolean): void {
    // A missing element may still appear within its grace period (`withinMs`), or it may be lost. Another read must
    // decide.
    if (!hasAllAcknowledged) this.#isSettled = false;
    const isAfterLastAddition = this.#lastAddEndedMs < read.startedMs;
    const isPastGracePeriod = this.#lastAddEndedMs + this.#options.withinMs < read.startedMs;
    const isConclusive = isPastGracePeriod || (hasAllAcknowledged && isAfterLastAddition);
    if (this.#addsInFlight === 0 && isConclusive) this.#isSettled = true;
  }

  /** Whether an earlier addition or read proves that the element was in the set when `read` began. */
  #provesPresence(earlier: GuaranteeOperation | null, read: GuaranteeOperation): boolean {
    return earlier !== null && isDone(earlier) && earlier.endedMs + this.#options.withinMs < read.startedMs;
  }
}

function refusedButPresent(added: GuaranteeOperation, read: GuaranteeOperation): Contradiction {
  const sentence = `${read.client} found ${added.written}, although adding it had been refused.`;
  return { sentence, operations: [added, read] };
}

function missing(value: string, evidence: GuaranteeOperation, read: GuaranteeOperation): Contradiction {
  const since = evidence.written === null ? `${evidence.client} had found it` : 'adding it had been acknowledged';
  return { sentence: `${read.client} did not find ${value} after ${since}.`, operations: [evidence, read] };
}
