/**
 * Checks a queue: it delivers each element at most once, delivers nothing that was never added, and delivers every
 * acknowledged element before it reports being empty. Order is not checked. An operation is a dequeue if `written` is
 * null, and an enqueue otherwise.
 */
import { isDone, valuesOf } from './operation.ts';
import type { Contradiction, KeyCheck, KeyCheckOptions, GuaranteeOperation } from './operation.ts';

/** Maximum number of elements added in one round. A round ends when the queue has been drained. */
const ROUND_MAX = 50;
/** How many dequeued elements are remembered, to detect duplicate deliveries. */
const REMEMBERED_MAX = 10_000;

/**
 * An element of the queue. `added` is its enqueue. `taken` is the dequeue that returned it, or null if it has not been
 * dequeued. `taken` is `lost` if a dequeue that got no response presumably consumed the element; that is not a
 * violation.
 */
type Element = { added: GuaranteeOperation; taken: GuaranteeOperation | 'lost' | null };

export class QueueCheck implements KeyCheck {
  readonly #options: KeyCheckOptions;
  readonly #elements = new Map<string, Element>();
  /** Dequeues that got no response. Each may have consumed one element, or may still do so. */
  #indeterminateDequeues: GuaranteeOperation[] = [];
  #addedInRound = 0;
  #inFlight = 0;
  #inFlightMax = 0;
  #gap: string | null = null;
  /** End time of the latest operation that may have changed the queue. */
  #lastEndedMs = -Infinity;
  /** Whether the queue was found drained, and no operation has started since. */
  #isEmpty = false;
  #isCompacted = false;

  constructor(options: KeyCheckOptions) {
    this.#options = options;
  }

  started(operation: GuaranteeOperation): void {
    this.#inFlight += 1;
    this.#inFlightMax = Math.max(this.#inFlightMax, this.#inFlight);
    this.#isEmpty = false;
    if (operation.written === null) return;
    this.#addedInRound += 1;
    this.#elements.set(operation.written, { added: operation, taken: null });
  }

  ended(operation: GuaranteeOperation): Contradiction | null {
    this.#inFlight -= 1;
    const ranAlone = this.#inFlight === 0 && this.#lastEndedMs < operation.startedMs;
    const isSuccessfulDequeue = operation.written === null && isDone(operation);
    const [delivered] = valuesOf(operation);
    // An empty result proves that the queue is empty only if no other operation ran at the same time.
    const foundQueueEmpty = isSuccessfulDequeue && delivered === undefined;
    if (foundQueueEmpty) return ranAlone ? this.#checkEmpty(operation) : null;

    this.#lastEndedMs = operation.endedMs;
    if (operation.written !== null) return this.#checkEnqueue(operation.written, operation);
    if (delivered !== undefined) return this.#checkDelivery(delivered, operation);
    if (operation.outcome?.kind === 'unknown') this.#indeterminateDequeues.push(operation);
    return null;
  }

  isFull = (): boolean => this.#addedInRound >= ROUND_MAX || this.needsRetirement();
  /**
   * Each dequeue without a response may have removed an element, and so excuses one lost element. Retrying during an
   * outage would soon excuse them all, so the key is retired after the first such dequeue.
   */
  needsRetirement = (): boolean => this.#options.isOwnKey && this.#indeterminateDequeues.length > 0;
  isSettled = (): boolean => this.#isEmpty;
  gap = (): string | null => this.#gap;

  /**
   * Forgets delivered and rejected elements. If such an element is delivered later, it is reported as an element that
   * was never added.
   */
  compact(): void {
    this.#isCompacted = true;
    for (const [value, { added, taken }] of this.#elements)
      if ((taken !== null && taken !== 'lost') || added.outcome?.kind === 'refused') this.#elements.delete(value);
  }

  /** Reports a violation if the enqueue was refused although its element has already been delivered. */
  #checkEnqueue(value: string, enqueue: GuaranteeOperation): Contradiction | null {
    const taken = this.#elements.get(value)?.taken ?? null;
    if (taken === null || taken === 'lost') return null;
    return enqueue.outcome?.kind === 'refused' ? refusedYetTaken(enqueue, taken) : null;
  }

  #checkDelivery(value: string, dequeue: GuaranteeOperation): Contradiction | null {
    const element = this.#elements.get(value);
    if (element === undefined) {
      // An unknown element is a violation only if the key is exclusive to this test. On a shared key, an earlier run or
      // another client may have added it.
      if (!this.#options.isOwnKey) return null;
      const why = this.#isCompacted ? 'which was delivered before or never added' : 'which was never added';
      return { sentence: `${dequeue.client} received ${value}, ${why}.`, operations: [dequeue] };
    }
    const { added, taken } = element;
    if (added.outcome?.kind === 'refused') return refusedYetTaken(added, dequeue);
    element.taken = dequeue;
    if (taken === null || taken === 'lost') return null;
    const sentence = `${value} was added once, but delivered to ${taken.client} and to ${dequeue.client}.`;
    return { sentence, operations: [added, taken, dequeue] };
  }

  /** Checks for lost elements after the queue reported being empty while no other operation was in flight. */
  #checkEmpty(dequeue: GuaranteeOperation): Contradiction | null {
    const missing = [...this.#elements.values()].filter(({ added, taken }) => taken === null && isDone(added));
    // Within its grace period (`withinMs`), a missing element may still appear.
    const overdue = missing.filter(({ added }) => added.endedMs + this.#options.withinMs < dequeue.startedMs);
    // Each dequeue without a response can account for one missing element.
    if (overdue.length > this.#indeterminateDequeues.length) {
      const witnesses = overdue.slice(0, this.#indeterminateDequeues.length + 1).map(({ added }) => added);
      const values = witnesses.map(({ written }) => written).join(', ');
      const sentence =
        witnesses.length === 1
          ? `Adding ${values} was acknowledged, but it was never delivered and the queue is empty.`
          : `Adding ${values} was acknowledged, but the queue is empty, and requests without a response can have taken only ${this.#indeterminateDequeues.length} of them.`;
      return { sentence, operations: [...witnesses, ...this.#indeterminateDequeues, dequeue] };
    }
    if (overdue.length < missing.length) return null;
    // Retries during an outage could excuse the loss of the whole backlog. Retiring the key prevents that, but not for
    // a shared key or during the final read.
    if (missing.length > this.#inFlightMax)
      this.#gap ??= `${missing.length} acknowledged elements were never delivered, but requests without a response may have taken them.`;
    // Assume that each missing element was taken by a dequeue that got no response. This ends the round.
    for (const element of missing) element.taken = 'lost';
    this.#indeterminateDequeues = this.#indeterminateDequeues.slice(missing.length);
    this.#isEmpty = true;
    this.#addedInRound = 0;
    for (const value of [...this.#elements.keys()].slice(0, -REMEMBERED_MAX)) this.#elements.delete(value);
    return null;
  }
}

function refusedYetTaken(added: GuaranteeOperation, dequeue: GuaranteeOperation): Contradiction {
  const sentence = `${dequeue.client} received ${added.written}, although adding it had been refused.`;
  return { sentence, operations: [added, dequeue] };
}
