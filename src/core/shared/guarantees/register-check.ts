/**
 * Checks that a register is linearizable, using the same checker as the simulator. The search cost grows with the
 * history, so the history is cut at quiescent points, when nothing is in flight. Two things are kept across a cut: the
 * values that the register may hold, and the indeterminate writes (outcome unknown) that may still take effect. An
 * operation is a read if `written` is null. A null value means that the register is empty.
 */
import { checkLinearizable, type LinearizabilityResult } from '#algorithms/linearizability.ts';
import { dropUninformative, registerModel, type RegisterOperation } from '#algorithms/register-history.ts';
import {
  type Contradiction,
  isBefore,
  isDone,
  type KeyCheck,
  type KeyCheckOptions,
  type GuaranteeOperation,
  valuesOf,
} from './operation.ts';

/**
 * Maximum number of operations in one segment of the history. A segment can end only when nothing is in flight. At the
 * limit, clients therefore pause until all operations have ended.
 */
const WINDOW_MAX = 40;
/** How many operations from before the last quiescent point are kept, to explain a violation. */
const RECENT_HISTORY_MAX = 40;
/**
 * Limits on writes with an unknown outcome. At the limit, a key that only this test writes is replaced by a new key,
 * and a shared key gets no more writes.
 */
const INDETERMINATE_MAX = { ownKey: 30, sharedKey: 5_000 };

export class RegisterCheck implements KeyCheck {
  readonly #indeterminateMax: number;
  readonly #searchSteps: number;
  #hasAbandonedSearch = false;
  /** The initial value; undefined until a read returned it. */
  #initialValue: string | null | undefined;
  /**
   * The values that the register may have held at the last quiescent point (nothing in flight). `by` is the write that
   * set the value, or null for the initial value.
   */
  #possibleValues: { value: string | null; by: GuaranteeOperation | null }[] = [];
  /** Writes with an unknown outcome whose value no read has returned. They may still take effect at any time. */
  #indeterminate: GuaranteeOperation[] = [];
  /** The current segment of the history: the operations since the last call of `#cut`. */
  #window: GuaranteeOperation[] = [];
  #recentHistory: GuaranteeOperation[] = [];
  #inFlight = 0;
  #lastWriteEndedMs = -Infinity;
  #lastReadStartedMs = -Infinity;

  constructor({ isOwnKey, searchSteps }: KeyCheckOptions) {
    this.#searchSteps = searchSteps;
    this.#indeterminateMax = isOwnKey ? INDETERMINATE_MAX.ownKey : INDETERMINATE_MAX.sharedKey;
  }

  started(operation: GuaranteeOperation): void {
    this.#inFlight += 1;
    this.#window.push(operation);
  }

  ended(operation: GuaranteeOperation): Contradiction | null {
    this.#inFlight -= 1;
    const isRead = operation.written === null;
    if (!isRead) this.#lastWriteEndedMs = operation.endedMs;
    else if (isDone(operation)) {
      this.#lastReadStartedMs = Math.max(this.#lastReadStartedMs, operation.startedMs);
      if (this.#initialValue === undefined) {
        this.#initialValue = readValue(operation);
        this.#possibleValues = [{ value: this.#initialValue, by: null }];
      }
    }
    // Only a successful read or a refused write can reveal a violation. A refused write reveals one if a read has
    // already returned its value.
    const canRevealViolation = isRead ? isDone(operation) : operation.outcome?.kind === 'refused';
    if (canRevealViolation && !this.#mayBeLinearizable(this.#window)) return this.#explain(operation);
    if (this.#inFlight === 0 && this.#initialValue !== undefined) this.#cut();
    return null;
  }

  isFull = (): boolean => this.#indeterminate.length >= this.#indeterminateMax;
  needsQuiescence = (): boolean => this.#window.length >= WINDOW_MAX;
  isSettled = (): boolean => this.#inFlight === 0 && this.#lastReadStartedMs > this.#lastWriteEndedMs;

  gap(): string | null {
    if (this.#hasAbandonedSearch)
      return `A linearizability search was abandoned after ${this.#searchSteps} steps. Use fewer \`clients\` or more \`keys\`.`;
    return this.#indeterminate.length >= INDETERMINATE_MAX.sharedKey
      ? `Writes stopped after ${INDETERMINATE_MAX.sharedKey} unknown outcomes. Use {key} in both requests, or lower \`rate\`.`
      : null;
  }

  compact(): void {
    this.#recentHistory = [];
  }

  /**
   * Whether the operations are linearizable from at least one possible start value. Also returns true if the search
   * gives up at its step limit. In that case it sets `#hasAbandonedSearch`, which prevents the verdict `kept`.
   */
  #mayBeLinearizable(operations: readonly GuaranteeOperation[]): boolean {
    let isUndecided = false;
    for (const { value } of this.#possibleValues) {
      const result = search(value, [...this.#indeterminate, ...operations], this.#searchSteps);
      if (result === 'linearizable') return true;
      isUndecided ||= result === 'unknown';
    }
    this.#hasAbandonedSearch ||= isUndecided;
    return isUndecided;
  }

  /** Cuts the history at a quiescent point, replacing it with the values that the register may hold now. */
  #cut(): void {
    const valuesRead = new Set(this.#window.filter(isDone).map(readValue));
    const wasRead = (write: GuaranteeOperation): boolean => valuesRead.has(write.written);
    const writes = [...this.#indeterminate, ...this.#window].filter(({ written }) => written !== null);
    // A write is known to have taken effect if it was acknowledged or its value was read. Any other write with an
    // unknown outcome stays pending and may take effect later.
    const applied = writes.filter((write) => isDone(write) || (isIndeterminate(write) && wasRead(write)));
    const candidates = [...this.#possibleValues, ...applied.map((by) => ({ value: by.written, by }))];
    const nowMs = Math.max(...this.#window.map(({ endedMs }) => endedMs));
    const isValueUnchanged = applied.length === 0 && this.#possibleValues.length === 1;
    // Keep each value that a read could return now without breaking linearizability.
    this.#possibleValues = isValueUnchanged
      ? this.#possibleValues
      : candidates.filter(({ value }) => this.#mayBeLinearizable([...this.#window, probeRead(value, nowMs)]));
    this.#indeterminate = writes.filter((write) => isIndeterminate(write) && !wasRead(write));
    this.#recentHistory = [...this.#recentHistory, ...this.#window].slice(-RECENT_HISTORY_MAX);
    this.#window = [];
  }

  /**
   * Reduces the history to the operations that prove the violation. Operations are relaxed one at a time: a read is
   * dropped, and a write gets an unknown outcome. Each change is kept if the history is still not linearizable.
   */
  #explain(last: GuaranteeOperation): Contradiction {
    const writers = this.#possibleValues.flatMap(({ by }) => by ?? []);
    const all = [...new Set([...writers, ...this.#indeterminate, ...this.#recentHistory, ...this.#window])];
    // Choose the register's start value for the search. If `last` read a value that no retained write has set, start
    // with that value.
    const lastReadValue = last.written === null ? readValue(last) : null;
    const start = all.some(({ written }) => written === lastReadValue) ? (this.#initialValue ?? null) : lastReadValue;
    // The retained history may be too short to prove the violation. In that case, report `last` and the writes that set
    // the register's possible values.
    if (search(start, all, this.#searchSteps) !== 'violation') return describeRegister([...writers, last], all);
    const required = new Set(all.filter(isDone));
    for (const operation of [...required].sort((a, b) => a.startedMs - b.startedMs)) {
      required.delete(operation);
      const reduced = all.flatMap((other) => (required.has(other) ? other : relaxed(other)));
      if (search(start, reduced, this.#searchSteps) !== 'violation') required.add(operation);
    }
    return describeRegister([...required], all);
  }
}

const readValue = (operation: GuaranteeOperation): string | null => valuesOf(operation)[0] ?? null;
const isIndeterminate = ({ outcome }: GuaranteeOperation): boolean => outcome === null || outcome.kind === 'unknown';

/**
 * Weakens an operation, to test whether the violation depends on it. A read is dropped. A write gets an unknown
 * outcome, unless it was refused.
 */
function relaxed(operation: GuaranteeOperation): GuaranteeOperation[] {
  if (operation.written === null) return [];
  return operation.outcome?.kind === 'refused' ? [operation] : [{ ...operation, outcome: { kind: 'unknown' } }];
}

/** A synthetic read that tests whether `value` can be the current value. */
function probeRead(value: string | null, nowMs: number): GuaranteeOperation {
  const outcome = { kind: 'done', values: value === null ? [] : [value] } as const;
  return { client: '', written: null, call: '', response: null, startedMs: nowMs + 1, endedMs: nowMs + 2, outcome };
}

function search(
  initial: string | null,
  operations: readonly GuaranteeOperation[],
  stepsMax: number,
): LinearizabilityResult['result'] {
  const history = dropUninformative(operations.flatMap(registerOperation));
  return checkLinearizable({ ...registerModel, initial }, history, stepsMax).result;
}

/** Converts to the checker's format, where `info` is an unknown outcome. Drops failed reads and refused writes. */
function registerOperation(operation: GuaranteeOperation): RegisterOperation[] {
  const { written, outcome, startedMs: callMs, endedMs } = operation;
  if (written === null) {
    if (!isDone(operation)) return [];
    return [{ key: '', callMs, returnMs: endedMs, input: { kind: 'get', outcome: 'ok', value: readValue(operation) } }];
  }
  if (outcome?.kind === 'refused') return [];
  const isAcknowledged = isDone(operation);
  const input = { kind: 'put', value: written, outcome: isAcknowledged ? 'ok' : 'info' } as const;
  return [{ key: '', callMs, returnMs: isAcknowledged ? endedMs : Infinity, input }];
}

/**
 * Describes a violation. `required`: the completed operations that contradict each other. `all`: the retained history.
 */
function describeRegister(required: readonly GuaranteeOperation[], all: readonly GuaranteeOperation[]): Contradiction {
  const operations = required.toSorted((a, b) => a.startedMs - b.startedMs);
  const read = operations.findLast(({ written }) => written === null);
  if (read === undefined) return { sentence: 'These operations are not linearizable.', operations };
  const value = valuesOf(read)[0];
  const observation = value === undefined ? `${read.client} found nothing` : `${read.client} read ${value}`;

  const origin = all.find(({ written }) => written !== null && written === value);
  if (value !== undefined && origin?.outcome?.kind === 'refused')
    return { sentence: `${observation}, although writing it had been refused.`, operations: [origin, ...operations] };
  if (operations.length === 1) return { sentence: `${observation}, which was never written.`, operations };

  // The read is stale: find an operation that had written or read a different value before the read began.
  const newer = operations.findLast(
    (other) => other !== read && isBefore(other, read) && (other.written ?? valuesOf(other)[0]) !== value,
  );
  if (newer === undefined) return { sentence: 'These operations are not linearizable.', operations };
  const since =
    newer.written === null
      ? `${newer.client} had read ${valuesOf(newer)[0] ?? 'that there was nothing'}`
      : `writing ${newer.written} had been acknowledged`;
  return { sentence: `${observation} after ${since}.`, operations };
}
