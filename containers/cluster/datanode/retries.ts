/**
 * Deduplication table for the operation ids that gateways generate so that they can retry writes safely. Every write
 * adds a row. The rows are stored as one array per column, because hundreds of thousands of objects would strain the
 * garbage collector.
 */
import type { StoredOperation } from '../protocol/store-messages.ts';

/** Prefix of an opId that a gateway generated for its own retries. Such an id is never reused for another request. */
export const RETRY_PREFIX = '~';

/**
 * An operation whose timestamp is more than this far past the expiry cutoff counts as expired. Operations expire in
 * insertion order, so one future timestamp from a faulty clock would otherwise keep all later operations in memory. The
 * limit must exceed every deduplication window, or current operations would expire too.
 */
const AHEAD_MS_MAX = 3_600_000;

/** Whether an operation at `atMs` has expired, given the cutoff `beforeMs`. */
export function isExpired(atMs: number, beforeMs: number): boolean {
  return atMs < beforeMs || atMs > beforeMs + AHEAD_MS_MAX;
}

const DOT = 0x2e;
const ZERO = 0x30;
const LETTER_A = 0x61;
/** Maximum length of an id's base-36 sequence number, so that a double holds it exactly. */
const DIGITS_MAX = 10;
/** Minimum number of expired rows before the columns are compacted. */
const COMPACT_ROWS_MIN = 1_024;

export class Retries {
  /** Index from an id of the form `prefix.number` to its row position, keyed first by prefix and then by number. */
  readonly #positions = new Map<string, Map<number, number>>();
  /**
   * Rows in insertion order; those before `#first` have expired. A row's position counts from the first row ever added,
   * so compaction does not change it.
   */
  readonly #rows = {
    /** The id's prefix; the whole id if it has no number. */
    family: [] as string[],
    /** The id's number; -1 if it has none. */
    number: [] as number[],
    seq: [] as number[],
    /** The write's result packed into one number: `2 * version`, plus 1 if the write created the record. */
    result: [] as number[],
    atMs: [] as number[],
  };
  /** Index of the first unexpired row in the columns. A row's index is its position minus `#dropped`. */
  #first = 0;
  /** Number of rows removed from the front by compaction. */
  #dropped = 0;

  get size(): number {
    return this.#rows.atMs.length - this.#first;
  }

  add({ id, seq, version, isCreation, atMs }: Omit<StoredOperation, 'fingerprint'>): void {
    const number = numberOf(id);
    const family = prefixOf(id, number);
    let positions = this.#positions.get(family);
    if (positions === undefined) this.#positions.set(family, (positions = new Map()));
    const rows = this.#rows;
    positions.set(number, this.#dropped + rows.atMs.length);
    rows.family.push(family);
    rows.number.push(number);
    rows.seq.push(seq);
    rows.result.push(2 * version + (isCreation ? 1 : 0));
    rows.atMs.push(atMs);
  }

  find(id: string): StoredOperation | undefined {
    const number = numberOf(id);
    const position = this.#positions.get(prefixOf(id, number))?.get(number);
    return position === undefined ? undefined : this.#rowAt(position - this.#dropped);
  }

  /** Expires the rows older than `beforeMs`, oldest first. */
  expire(beforeMs: number): void {
    const { family, number, seq, result, atMs } = this.#rows;
    while (this.#first < atMs.length && isExpired(atMs[this.#first] ?? 0, beforeMs)) {
      const prefix = family[this.#first] ?? '';
      const positions = this.#positions.get(prefix);
      const idNumber = number[this.#first] ?? 0;
      // Keep the index entry if the same id was added again in a later row.
      if (positions?.get(idNumber) === this.#first + this.#dropped) positions.delete(idNumber);
      if (positions?.size === 0) this.#positions.delete(prefix);
      this.#first += 1;
    }
    const isWorthCompacting = this.#first >= COMPACT_ROWS_MIN && this.#first >= atMs.length / 2;
    if (!isWorthCompacting) return;
    for (const column of [family, number, seq, result, atMs]) column.splice(0, this.#first);
    this.#dropped += this.#first;
    this.#first = 0;
  }

  /** Yields the unexpired operations, oldest first. Rows may be added or expire during the iteration. */
  *values(): Generator<StoredOperation> {
    for (let position = this.#dropped + this.#first; position < this.#dropped + this.#rows.atMs.length; position++) {
      position = Math.max(position, this.#dropped + this.#first);
      const row = this.#rowAt(position - this.#dropped);
      if (row !== undefined) yield row;
    }
  }

  #rowAt(at: number): StoredOperation | undefined {
    const { family, number, seq, result, atMs } = this.#rows;
    const prefix = family[at];
    if (prefix === undefined) return undefined;
    const [idNumber = 0, packed = 0] = [number[at], result[at]];
    const id = idNumber < 0 ? prefix : `${prefix}.${idNumber.toString(36)}`;
    const version = Math.floor(packed / 2);
    return { id, seq: seq[at] ?? 0, version, isCreation: packed % 2 === 1, fingerprint: '', atMs: atMs[at] ?? 0 };
  }
}

/**
 * Parses the base-36 number after the dot of an id. Returns -1 if there is none, or if it is too long, has a leading
 * zero or has characters other than 0-9 and a-z.
 */
function numberOf(id: string): number {
  const dot = id.indexOf('.');
  const length = id.length - dot - 1;
  if (dot < 0 || length < 1 || length > DIGITS_MAX) return -1;
  const hasLeadingZero = length > 1 && id.charCodeAt(dot + 1) === ZERO;
  if (hasLeadingZero) return -1;
  let number = 0;
  for (let at = dot + 1; at < id.length; at++) {
    const digit = base36Digit(id.charCodeAt(at));
    if (digit < 0) return -1;
    number = number * 36 + digit;
  }
  return number;
}

/** Returns the value of the character code of 0-9 or a-z as a base-36 digit; -1 for any other character. */
function base36Digit(code: number): number {
  if (code >= ZERO && code <= ZERO + 9) return code - ZERO;
  if (code >= LETTER_A && code <= LETTER_A + 25) return code - LETTER_A + 10;
  return -1;
}

/**
 * Returns the part of an id before the dot, or the whole id if it has no number. Reuses the previous result if the
 * prefix is the same. A shared string compares faster and saves memory, because V8 keeps the whole id alive for each
 * new substring.
 */
function prefixOf(id: string, number: number): string {
  if (number < 0) return id;
  if (id.startsWith(lastPrefix) && id.charCodeAt(lastPrefix.length) === DOT) return lastPrefix;
  lastPrefix = id.slice(0, id.indexOf('.'));
  return lastPrefix;
}

let lastPrefix = '';
