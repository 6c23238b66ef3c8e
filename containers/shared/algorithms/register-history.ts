/**
 * Models the record API as one register per key (docs/algorithms.md 6) and prepares client histories for the
 * linearizability checker. Every written value must be unique within its key.
 */
import { checkLinearizable, type Model, type HistoryOperation, type LinearizabilityResult } from './linearizability.ts';

/**
 * A client's request and its outcome. The outcome `info` means indeterminate: the response was missing or inconclusive.
 * A compare-and-set is `failed` if the record did not have the expected value. A null value means that the record is
 * absent.
 */
export type RegisterInput =
  | { kind: 'get'; outcome: 'ok'; value: string | null }
  | { kind: 'get'; outcome: 'info' }
  | { kind: 'put'; value: string; outcome: 'ok' | 'info' }
  /** `existed`: whether there was a record to delete; null if the response does not say. */
  | { kind: 'delete'; outcome: 'ok' | 'info'; existed: boolean | null }
  | { kind: 'compare-and-set'; expected: string | null; value: string; outcome: 'ok' | 'failed' | 'info' };

export type RegisterOperation = HistoryOperation<RegisterInput> & { key: string };

export const registerModel: Model<string | null, RegisterInput> = {
  initial: null,
  step(state, input) {
    switch (input.kind) {
      case 'get':
        return input.outcome === 'info' || input.value === state ? state : undefined;
      case 'put':
        return input.value;
      case 'delete':
        return input.existed === null || input.existed === (state !== null) ? null : undefined;
      case 'compare-and-set':
        if (input.outcome === 'failed') return input.expected === state ? undefined : state;
        if (input.expected === state) return input.value;
        // The record does not have the expected value, so the compare-and-set cannot have succeeded. That fits an
        // unknown outcome (`info`), and leaves the state unchanged.
        return input.outcome === 'info' ? state : undefined;
    }
  },
};

export type KeyVerdict = LinearizabilityResult & { key: string; operations: number };

/**
 * Checks the history of each key separately. That is enough, because a history is linearizable if the history of every
 * object in it is (Herlihy and Wing). The result lists violations first, then undecided keys.
 */
export function checkRegisterHistory(history: readonly RegisterOperation[], stepsMax?: number): KeyVerdict[] {
  const byKey = Map.groupBy(history, (operation) => operation.key);
  const verdicts: KeyVerdict[] = [];
  for (const [key, operations] of byKey) {
    const relevant = dropUninformative(operations);
    // A write with an unknown outcome may never have taken effect. So first check the history without those that no
    // client saw. If that smaller history is linearizable, so is the full one.
    const withoutUnobserved = dropUnobserved(operations);
    let verdict = checkLinearizable(registerModel, withoutUnobserved, stepsMax);
    if (verdict.result !== 'linearizable' && withoutUnobserved.length < relevant.length)
      verdict = checkLinearizable(registerModel, relevant, stepsMax);
    verdicts.push({ key, operations: relevant.length, ...verdict });
  }
  const rank = { violation: 0, unknown: 1, linearizable: 2 };
  return verdicts.sort((a, b) => rank[a.result] - rank[b.result]);
}

/**
 * Drops operations that slow the search but cannot change the verdict. Only operations with an unknown outcome are
 * dropped: all such reads, and the writes that no client saw. The writes are kept if the history has a failed
 * compare-and-set, or a delete that reports whether the record existed. An unseen write could be the cause of those
 * responses.
 */
export function dropUninformative(operations: readonly RegisterOperation[]): RegisterOperation[] {
  const hasNegativeResponse = operations.some(
    ({ input }) =>
      (input.kind === 'compare-and-set' && input.outcome === 'failed') ||
      (input.kind === 'delete' && input.existed !== null),
  );
  if (!hasNegativeResponse) return dropUnobserved(operations);
  return operations.filter(({ input }) => input.kind !== 'get' || input.outcome === 'ok');
}

/**
 * Drops operations that have an unknown outcome (`info`) and whose effect no client saw. Every such read is dropped. A
 * write is dropped if no read returned its value and no compare-and-set expected it. If clients saw the record as
 * absent n times, the earliest n deletes are kept. More are not needed: each of those observations needs at most one
 * delete, and an early delete may take effect at any later time.
 */
function dropUnobserved(operations: readonly RegisterOperation[]): RegisterOperation[] {
  const observed: (string | null)[] = [];
  for (const { input } of operations) {
    if (input.kind === 'get' && input.outcome === 'ok') observed.push(input.value);
    if (input.kind === 'compare-and-set') observed.push(input.expected);
  }
  const values = new Set(observed);
  const deletes = operations
    .filter(({ input }) => input.kind === 'delete' && input.outcome === 'info')
    .sort((a, b) => a.callMs - b.callMs);
  const neededDeletes = new Set(deletes.slice(0, observed.filter((value) => value === null).length));
  return operations.filter((operation) => {
    const { input } = operation;
    if (input.outcome !== 'info') return true;
    if (input.kind === 'delete') return neededDeletes.has(operation);
    return input.kind !== 'get' && values.has(input.value);
  });
}
