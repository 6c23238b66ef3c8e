/**
 * Counts the acknowledged writes of one key that the final read did not find. These counters keep their own compact
 * record of all operations, because the checkers stop at a key's first violation. An operation whose `written` is null
 * is a read or a dequeue.
 */
import type { ServiceGuarantee } from './built-in-guarantees.ts';
import { counterValueOf, type GuaranteeOperation, isDone, valuesOf } from './operation.ts';

export type LossCounter = {
  /** Called when an operation ends. */
  record(operation: GuaranteeOperation): void;
  /**
   * Returns the number of lost writes, or null if more reads are needed. `read` must be successful, must be the last
   * recorded operation, and must not overlap any other operation.
   */
  lostAfter(read: GuaranteeOperation): number | null;
};

function setLosses(): LossCounter {
  const acknowledged: string[] = [];
  return {
    record(operation) {
      if (operation.written !== null && isDone(operation)) acknowledged.push(operation.written);
    },
    lostAfter(read) {
      const found = new Set(valuesOf(read));
      return acknowledged.filter((value) => !found.has(value)).length;
    },
  };
}

/**
 * Counts lost increments. The result is a lower bound, because an increment with an unknown outcome may have been
 * applied in place of a lost one.
 */
function counterLosses(): LossCounter {
  let initialCount: number | null = null;
  let acknowledged = 0;
  return {
    record(operation) {
      if (!isDone(operation)) return;
      if (operation.written === null) initialCount ??= counterValueOf(operation);
      else acknowledged += 1;
    },
    lostAfter: (read) => Math.min(acknowledged, Math.max(0, (initialCount ?? 0) + acknowledged - counterValueOf(read))),
  };
}

/**
 * Counts lost queue elements. The result is a lower bound, because each dequeue with an unknown outcome is assumed to
 * have consumed one missing element.
 */
function queueLosses(): LossCounter {
  const undelivered = new Set<string>();
  /** Elements that were dequeued before the response to their enqueue arrived. */
  const deliveredEarly = new Set<string>();
  let unknownDequeues = 0;
  return {
    record(operation) {
      const { written, outcome } = operation;
      if (written !== null) {
        if (!deliveredEarly.delete(written) && isDone(operation)) undelivered.add(written);
        return;
      }
      if (outcome?.kind === 'unknown') unknownDequeues += 1;
      for (const value of valuesOf(operation)) if (!undelivered.delete(value)) deliveredEarly.add(value);
    },
    // Losses can be counted only once a dequeue finds the queue empty.
    lostAfter: (dequeue) => (valuesOf(dequeue).length > 0 ? null : Math.max(0, undelivered.size - unknownDequeues)),
  };
}

const COUNTERS = { set: setLosses, counter: counterLosses, queue: queueLosses };

/**
 * Returns null if losses cannot be counted. That is the case for a register, which overwrites its values, and for a
 * service that evicts old data by design.
 */
export const lossCounterFor = ({ kind, evictsOldKeys }: ServiceGuarantee): LossCounter | null =>
  kind === 'register' || evictsOldKeys === true ? null : COUNTERS[kind]();
