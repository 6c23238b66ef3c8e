/**
 * Runs the workload of one guarantee: chooses each client's next request and checks the responses. The caller does the
 * I/O and supplies the time.
 * - Every key starts with a read of its initial value.
 * - A violation stops the checks of that key only. The workload continues on a new key, so that all losses are counted.
 * - After `finish`, every written key gets a final read, because a rollback can lose a write at any time. This includes
 *   retired keys, which the workload has stopped using.
 */
import type { SeededRandom } from '#algorithms/seeded-random.ts';
import { CounterCheck } from './counter-check.ts';
import { guaranteeResult } from './guarantee-result.ts';
import type { GuaranteeResult, Violation } from './guarantee-result.ts';
import { type LossCounter, lossCounterFor } from './lost-writes.ts';
import { isDone, valuesOf } from './operation.ts';
import type { Contradiction, KeyCheck, KeyCheckOptions, GuaranteeOperation } from './operation.ts';
import type { ServiceGuarantee } from './built-in-guarantees.ts';
import { QueueCheck } from './queue-check.ts';
import { RegisterCheck } from './register-check.ts';
import { fillRequest, requestsOf } from './request-text.ts';
import type { FilledRequest, ParsedResponse } from './request-text.ts';
import { SetCheck } from './set-check.ts';
import { protocolOf } from './target-address.ts';

const CHECKS: Record<ServiceGuarantee['kind'], new (options: KeyCheckOptions) => KeyCheck> = {
  register: RegisterCheck,
  set: SetCheck,
  counter: CounterCheck,
  queue: QueueCheck,
};

/**
 * Fraction of operations that are writes. It is below one half, because a lost write can be detected only by a read
 * that precedes the next write.
 */
const WRITE_RATIO = 0.4;

/**
 * - `retiredKeys`: maximum number of keys kept for the final read. A compacted key takes at most about 10 kB.
 * - `detailedKeys`: how many of the newest retired keys keep their full history, for a more precise report.
 * - `searchSteps`: maximum number of steps in one linearizability search.
 */
const LIMITS = { retiredKeys: 5_000, detailedKeys: 100, searchSteps: 200_000 };
export type WatchLimits = typeof LIMITS;
/** Maximum number of written values that are remembered for setting `#hasReadOwnWrite`. */
const UNSEEN_VALUES_MAX = 10_000;

/**
 * Maximum number of writes to a key after its violation, so that its data does not grow without bound. Applies only if
 * the test cannot continue on a new key.
 */
const WRITES_AFTER_VIOLATION_MAX = 1_000;

/** A key under test. */
type Slot = {
  key: string;
  /**
   * The checker of this key's history. Null after the first violation, because a contradictory history cannot be
   * checked any further.
   */
  check: KeyCheck | null;
  losses: LossCounter | null;
  hasInitialValue: boolean;
  isWritten: boolean;
  inFlight: number;
  lastWriteEndedMs: number;
  writesAfterViolation: number;
  /** For a counter: the result of its first read. */
  firstCount?: string;
};

/** A request in flight. `operation.written` is the value that it writes, or null for a read. */
export type PendingOperation = {
  request: FilledRequest;
  operation: GuaranteeOperation;
  slot: Slot;
  isFinalRead: boolean;
};

export type GuaranteeWatchOptions = {
  guarantee: ServiceGuarantee;
  random: SeededRandom;
  /**
   * A number from 1 to `RUN_MAX` that makes this run's keys and values unique. Every `GuaranteeWatch` on the same
   * service needs a different number.
   */
  run: number;
  limits?: Partial<WatchLimits>;
};

export const RUN_MAX = 1_000_000_000;
const VALUES_PER_RUN = 1_000_000;

export class GuaranteeWatch {
  readonly #options: GuaranteeWatchOptions;
  readonly #limits: WatchLimits;
  /** Whether both requests contain `{key}`, so the test can create its own keys. Otherwise it uses one shared key. */
  readonly #isOwnKey: boolean;
  readonly #active: Slot[];
  readonly #retired: Slot[] = [];
  /** Keys that still need their final read; null before `finish`. */
  #unverified: Set<Slot> | null = null;
  readonly #counts = { operations: 0, unknownOutcomes: 0, writes: 0, reads: 0, keysReadAtEnd: 0, violations: 0 };
  /** Acknowledged writes that the final reads did not find; null if this kind of guarantee cannot count them. */
  #lost: number | null;
  #keyCount = 0;
  #valueCount = 0;
  #firstWriteAtMs: number | null = null;
  /** The reason why part of the run was not checked; null if all of it was. */
  #gap: string | null = null;
  /**
   * The first violation. It is reported only after a read has returned a value that this test wrote. Until then, an
   * apparent violation could be a mistake in the user's request or in its `value` path.
   */
  #firstViolation: Violation | null = null;
  #lastViolationAtMs = 0;
  #hasReadOwnWrite = false;
  readonly #unseenValues = new Set<string>();
  #lastRead: string | null = null;
  #lastFailure: string | null = null;

  constructor(options: GuaranteeWatchOptions) {
    this.#options = options;
    this.#limits = { ...LIMITS, ...options.limits };
    const requests = Object.values(requestsOf(options.guarantee));
    this.#isOwnKey = requests.every(({ request, body = '' }) => /\{key/.test(`${request} ${body}`));
    this.#lost = lossCounterFor(options.guarantee) === null ? null : 0;
    this.#active = Array.from({ length: this.#isOwnKey ? options.guarantee.keys : 1 }, () => this.#newSlot());
  }

  /** Returns the client's next request, or null if it has to wait for other requests to end. `nowMs` is monotonic. */
  next(client: string, nowMs: number): PendingOperation | null {
    if (this.#unverified !== null) return this.#finalRead(this.#unverified, client, nowMs);
    const first = this.#options.random.integer(this.#active.length);
    for (let at = 0; at < this.#active.length; at += 1) {
      const pending = this.#nextOn((first + at) % this.#active.length, client, nowMs);
      if (pending !== null) return pending;
    }
    return null;
  }

  /** Records a response. Returns the first violation when it is confirmed, and null on every other call. */
  ended(
    { operation, slot, isFinalRead }: PendingOperation,
    { outcome, note, target }: ParsedResponse,
    nowMs: number,
  ): Violation | null {
    const wasReported = this.#violation !== null;
    Object.assign(operation, { endedMs: nowMs, outcome, response: note, target });
    slot.inFlight -= 1;
    slot.hasInitialValue ||= isDone(operation);
    if (operation.written !== null) slot.lastWriteEndedMs = nowMs;
    slot.losses?.record(operation);
    this.#count(operation);
    const contradiction = slot.check?.ended(operation) ?? null;
    this.#gap ??= slot.check?.gap?.() ?? null;
    this.#noteOwnWrite(operation, slot);
    if (contradiction !== null) this.#recordViolation(slot, contradiction, nowMs);
    if (isFinalRead && isDone(operation)) this.#verify(slot, operation);
    return wasReported ? null : this.#violation;
  }

  /** Stops writing and starts the final reads. */
  finish(): void {
    this.#unverified ??= new Set(this.#writtenSlots());
  }

  /** Whether every written key has had its final read. */
  isFinished(): boolean {
    return this.#unverified?.size === 0;
  }

  /** Whether a write was acknowledged and a read returned a written value. */
  get isWorking(): boolean {
    return this.#counts.writes > 0 && this.#hasReadOwnWrite;
  }

  get keysReadAtEnd(): number {
    return this.#counts.keysReadAtEnd;
  }

  /** Returns the result. The caller passes `gap` if it knows a reason why the run is incomplete. */
  result(gap: string | null = null): GuaranteeResult {
    const evidence = {
      ...this.#counts,
      lost: this.#lost,
      keys: this.#writtenSlots().length,
      firstWriteAtMs: this.#firstWriteAtMs,
      hasReadOwnWrite: this.#hasReadOwnWrite,
      lastViolationAtMs: this.#lastViolationAtMs,
      lastRead: this.#lastRead,
      lastFailure: this.#lastFailure,
      gap: gap ?? this.#gap,
    };
    return guaranteeResult(this.#options.guarantee, evidence, this.#violation);
  }

  get #violation(): Violation | null {
    return this.#hasReadOwnWrite ? this.#firstViolation : null;
  }

  get #withinMs(): number {
    const { guarantee } = this.#options;
    return 'within' in guarantee ? guarantee.within : 0;
  }

  #recordViolation(slot: Slot, { sentence, operations }: Contradiction, atMs: number): void {
    this.#firstViolation ??= { atMs, key: slot.key, sentence, operations: operations.map(reportedOperation) };
    this.#lastViolationAtMs = atMs;
    this.#counts.violations += 1;
    slot.check = null;
  }

  /** Marks a key as verified if this final read is conclusive, and counts the key's lost writes. */
  #verify(slot: Slot, read: GuaranteeOperation): void {
    if (slot.check !== null && !slot.check.isSettled()) return;
    if (slot.check === null) {
      // Count the key's lost writes. During the grace period (`within`), a missing write may still appear, so read
      // again.
      const isInGracePeriod = slot.lastWriteEndedMs + this.#withinMs >= read.startedMs;
      const lost = slot.losses === null ? 0 : slot.losses.lostAfter(read);
      const needsMoreReads = lost === null;
      if (needsMoreReads || (lost > 0 && isInGracePeriod)) return;
      if (this.#lost !== null) this.#lost += lost;
    }
    this.#unverified?.delete(slot);
    this.#counts.keysReadAtEnd += 1;
  }

  #writtenSlots(): Slot[] {
    return [...this.#retired, ...this.#active].filter(({ isWritten }) => isWritten);
  }

  #count({ outcome, written, response, endedMs }: GuaranteeOperation): void {
    if (outcome?.kind === 'unknown') this.#counts.unknownOutcomes += 1;
    if (outcome?.kind !== 'done') this.#lastFailure = response ?? 'none';
    else if (written === null) this.#counts.reads += 1;
    else {
      this.#counts.writes += 1;
      this.#firstWriteAtMs ??= endedMs;
    }
  }

  /**
   * Sets `#hasReadOwnWrite` once a read returns a value that this test wrote. For a counter, any change of the count
   * qualifies.
   */
  #noteOwnWrite(operation: GuaranteeOperation, slot: Slot): void {
    if (this.#hasReadOwnWrite || operation.written !== null || !isDone(operation)) return;
    const values = valuesOf(operation);
    this.#lastRead = operation.response;
    if (this.#options.guarantee.kind === 'counter') {
      slot.firstCount ??= values[0] ?? '0';
      this.#hasReadOwnWrite = slot.firstCount !== (values[0] ?? '0');
    } else this.#hasReadOwnWrite = values.some((value) => this.#unseenValues.has(value));
    if (this.#hasReadOwnWrite) this.#unseenValues.clear();
  }

  #newSlot(): Slot {
    const { guarantee, run } = this.#options;
    this.#keyCount += 1;
    const key = this.#isOwnKey ? `orrery-${run.toString(36)}-${this.#keyCount}` : '';
    const { searchSteps } = this.#limits;
    const check = new CHECKS[guarantee.kind]({ isOwnKey: this.#isOwnKey, withinMs: this.#withinMs, searchSteps });
    const progress = { hasInitialValue: false, isWritten: false, inFlight: 0, writesAfterViolation: 0 };
    return { key, check, losses: lossCounterFor(guarantee), lastWriteEndedMs: -Infinity, ...progress };
  }

  /** Starts a request on the active key at `index`, replacing the key if it is used up; null if the key is busy. */
  #nextOn(index: number, client: string, nowMs: number): PendingOperation | null {
    const slot = this.#active[index];
    if (slot === undefined) return null;
    const { check, inFlight, hasInitialValue } = slot;
    // A full key takes no more writes. It is settled once a later read has checked each of its writes.
    const isFull = check?.isFull() ?? slot.writesAfterViolation >= WRITES_AFTER_VIOLATION_MAX;
    const isSettling = isFull && check?.isSettled() === false;
    const mustRunAlone = !hasInitialValue || check?.needsQuiescence?.() === true || isSettling;
    if (inFlight > 0 && mustRunAlone) return null;
    const isRetiredEarly = check?.needsRetirement?.() === true;
    const isUsedUp = check === null || (hasInitialValue && isFull && (check.isSettled() || isRetiredEarly));
    if (isUsedUp && this.#isOwnKey && this.#retire(slot)) {
      this.#active[index] = this.#newSlot();
      return this.#nextOn(index, client, nowMs);
    }
    const isWrite = hasInitialValue && !isFull && this.#options.random.chance(WRITE_RATIO);
    return this.#start(slot, isWrite, client, nowMs);
  }

  /**
   * Stops using a key, and keeps it for the final read. Returns false if the limit on retired keys is reached. Writes
   * then stop, because every written key must be verified.
   */
  #retire(slot: Slot): boolean {
    if (!slot.isWritten || this.#options.guarantee.evictsOldKeys === true) return true;
    const { retiredKeys, detailedKeys } = this.#limits;
    if (this.#retired.length >= retiredKeys) {
      this.#gap ??= `Writes stopped at the limit of ${retiredKeys} keys. Lower \`rate\` or shorten the run.`;
      return false;
    }
    this.#retired.push(slot);
    const old = this.#retired.at(-1 - detailedKeys);
    if (old?.inFlight === 0) old.check?.compact();
    return true;
  }

  #finalRead(unverified: Set<Slot>, client: string, nowMs: number): PendingOperation | null {
    for (const slot of unverified) {
      if (slot.inFlight > 0) continue;
      // Round robin, so that one unreadable key does not starve the others.
      unverified.delete(slot);
      unverified.add(slot);
      return this.#start(slot, false, client, nowMs);
    }
    return null;
  }

  #start(slot: Slot, isWrite: boolean, client: string, nowMs: number): PendingOperation {
    const { guarantee } = this.#options;
    const description = requestsOf(guarantee)[isWrite ? 'write' : 'read'];
    const written = isWrite ? this.#newValue() : null;
    const request = fillRequest(protocolOf(guarantee.target, description.request), description, slot.key, written);
    const operation: GuaranteeOperation = {
      client,
      written,
      startedMs: nowMs,
      call: request.text,
      endedMs: Infinity,
      outcome: null,
      response: null,
    };
    slot.inFlight += 1;
    slot.isWritten ||= isWrite;
    this.#counts.operations += 1;
    if (slot.check === null && isWrite) slot.writesAfterViolation += 1;
    slot.check?.started(operation);
    return { request, operation, slot, isFinalRead: this.#unverified !== null };
  }

  /**
   * Returns a unique value to write. If the key is shared with other runs, the value includes the run number, so that
   * it differs from theirs.
   */
  #newValue(): string {
    this.#valueCount += 1;
    const value = String(this.#isOwnKey ? this.#valueCount : this.#options.run * VALUES_PER_RUN + this.#valueCount);
    if (!this.#hasReadOwnWrite) this.#unseenValues.add(value);
    const [oldest = ''] = this.#unseenValues;
    if (this.#unseenValues.size > UNSEEN_VALUES_MAX) this.#unseenValues.delete(oldest);
    return value;
  }
}

function reportedOperation(operation: GuaranteeOperation): Violation['operations'][0] {
  const { client, call, response, startedMs, endedMs, outcome, written, target } = operation;
  const hasEnded = outcome !== null && response !== null;
  return {
    process: client,
    call,
    answer: response,
    startedAtMs: startedMs,
    endedAtMs: hasEnded ? endedMs : null,
    kind: written === null ? 'read' : 'write',
    outcome: outcome?.kind ?? 'unknown',
    ...(target !== undefined && { target }),
  };
}
