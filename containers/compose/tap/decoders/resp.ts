/**
 * Splits RESP, the wire format of Redis, into values. A value is one whole command or response. It consists of
 * elements: an array's header is one, and so is each of its items. Only a prefix of a TCP segment may have been
 * captured: `length` is its full length, and `end` is where the captured bytes stop. Pure.
 */
import type { Segment } from './decoder.ts';

const LINE_END = 10;
const LINE_BYTES_MAX = 65_536;
/** Number of leading bytes of a value to read: enough for a command name, channel name or error reason. */
export const NAMED_BYTES = 160;
/** Upper bound on byte lengths and element counts; above what servers allow. */
const SIZE_MAX = 2 ** 30;
const NOTHING = new Uint8Array(0);
export const byteOf = (letter: string): number => letter.charCodeAt(0);
/** Type byte of a RESP array. Every command is sent as an array. */
export const ARRAY = byteOf('*');
const ATTRIBUTES = byteOf('|');
/** For each RESP type byte, the unit of the size that follows it; undefined for an invalid type. */
const SIZE_UNITS = Array.from({ length: 256 }, (_, byte) => {
  const first = String.fromCharCode(byte);
  if ('$!='.includes(first)) return 'bytes';
  if ('*~>'.includes(first)) return 'elements';
  if ('%|'.includes(first)) return 'pairs';
  // These types have no size: simple string, error, integer, null, boolean, double and big number.
  return '+-:_#,('.includes(first) ? 'nothing' : undefined;
});
const MINUS = byteOf('-');
/** Non-digits allowed in a size: the line ending, and the minus sign of a null such as `$-1`. */
const IN_SIZES = new Set([MINUS, byteOf('\r')]);

/**
 * The RESP values that start in a segment.
 * - `starts`: their offsets.
 * - `extrapolation`: the segment's length divided by its parsed length.
 * - `count`: their number; an estimate scaled by `extrapolation` if the segment was only partly captured.
 */
type Values = { bytes: Uint8Array; end: number; starts: readonly number[]; count: number; extrapolation: number };

/** Splits one direction of a connection into RESP values, which may span segments. */
export class ValueReader {
  /** Number of elements still to come in the current value. */
  #remaining = 0;
  /** Number of bytes to skip in the next segment before the next element begins. */
  #bytesToSkip = 0;
  /** Buffered start of a value or element that continues in the next segment. */
  #partial = NOTHING;

  /** Whether the most recently returned value continues in a later segment. */
  get isMidValue(): boolean {
    return this.#remaining > 0 || this.#bytesToSkip > 0;
  }

  /** Whether the latest segment ended with the start of a value that has not been returned yet. */
  get hasPartialValue(): boolean {
    return this.#partial.length > 0;
  }

  miss(): void {
    this.#remaining = 0;
    this.#bytesToSkip = 0;
    this.#partial = NOTHING;
  }

  read(...[bytes, start, end, length = end - start]: Segment): Values {
    const buffered = this.#partial;
    if (buffered.length === 0) return this.#read(bytes, start, end, length);
    const joined = Buffer.concat([buffered, bytes.subarray(start, end)]);
    return this.#read(joined, 0, joined.length, buffered.length + length);
  }

  #read(bytes: Uint8Array, start: number, end: number, length: number): Values {
    const starts: number[] = [];
    const isFullyCaptured = end - start >= length;
    let at = start + this.#bytesToSkip;
    let remaining = this.#remaining;
    // Clear the state. It is set again below only if the position in the next segment is known.
    this.miss();
    while (at < end) {
      const startsValue = remaining === 0;
      const next = elementsFrom(bytes, at, end, startsValue ? 1 : remaining);
      if (next === null) {
        remaining = 0;
        break;
      }
      const isIncomplete = next.remaining > 0 || next.at > end;
      const isTooShortToName = startsValue && isIncomplete && end - at < NAMED_BYTES;
      if (isTooShortToName && isFullyCaptured) {
        // Buffer the start of the value, and parse it again with the next segment.
        this.#partial = bytes.slice(at, end);
        return { bytes, end, starts, count: starts.length, extrapolation: 1 };
      }
      if (startsValue) starts.push(at);
      ({ at, remaining } = next);
      if (remaining > 0) break;
    }
    // If an element's first line continues in the next segment, buffer its start.
    const endsMidLine = remaining > 0 && at < end;
    if (endsMidLine && isFullyCaptured && end - at < LINE_BYTES_MAX) {
      this.#partial = bytes.slice(at, end);
      at = end;
    }
    const isFullyParsed = at >= start + length;
    if (isFullyParsed) {
      this.#remaining = remaining;
      this.#bytesToSkip = at - start - length;
      return { bytes, end, starts, count: starts.length, extrapolation: 1 };
    }
    // The segment was not parsed to its end. Estimate how many values it holds from the complete values in the parsed
    // part.
    const isLastValueCutOff = remaining > 0;
    const completeCount = isLastValueCutOff ? starts.length - 1 : starts.length;
    const completeEnd = isLastValueCutOff ? (starts.at(-1) ?? start) : at;
    const extrapolation = length / Math.max(1, completeEnd - start);
    const count = starts.length === 0 ? 0 : Math.max(1, Math.round(completeCount * extrapolation));
    return { bytes, end, starts: completeCount > 0 ? starts.slice(0, completeCount) : starts, count, extrapolation };
  }
}

/**
 * Skips `count` elements, or fewer if the captured bytes end first. Returns the offset reached, which may be past
 * `end`, and the number of elements left. Returns null for invalid RESP.
 */
function elementsFrom(
  bytes: Uint8Array,
  start: number,
  end: number,
  count: number,
): { at: number; remaining: number } | null {
  let at = start;
  let remaining = count;
  while (remaining > 0 && at < end) {
    const first = bytes[at] ?? 0;
    const unit = SIZE_UNITS[first];
    if (unit === undefined) return null;
    let size = 0;
    let lineEnd = at + 1;
    for (; lineEnd < end && bytes[lineEnd] !== LINE_END; lineEnd += 1) {
      const digit = (bytes[lineEnd] ?? 0) - 48;
      if (digit >= 0 && digit <= 9) size = size * 10 + digit;
      else if (unit !== 'nothing' && !IN_SIZES.has(bytes[lineEnd] ?? 0)) return null;
    }
    if (lineEnd >= end) break;
    // A negative size, as in `$-1`, means null.
    const isNull = bytes[at + 1] === MINUS;
    at = lineEnd + 1;
    remaining -= 1;
    if (isNull || unit === 'nothing') continue;
    if (size > SIZE_MAX) return null;
    if (unit === 'bytes') at += size + 2;
    else remaining += unit === 'pairs' ? 2 * size : size;
    // An attribute map is followed by the value that it describes, so expect one more element.
    if (first === ATTRIBUTES) remaining += 1;
  }
  return { at, remaining };
}
