/**
 * Parses JSON numbers without loss, such as 1.10 or a 19-digit id (a double keeps only 16 digits). Such numbers become
 * raw JSON objects, which JSON.stringify writes back verbatim.
 */
import { OrreryError } from '../protocol/errors.ts';

type ReviverWithSource = (name: string, value: unknown, context: { source?: string }) => unknown;

/** Undefined in older browsers, where long numbers are therefore rounded. */
const { rawJSON } = JSON as { rawJSON?: (text: string) => unknown };

const keepDigits: ReviverWithSource = (_, value, { source }) =>
  typeof value === 'number' && source !== undefined && String(value) !== source ? rawJSON?.(source) : value;

/** Matches numbers that may not round-trip: with a fraction, an exponent, a negative zero, or 16 or more digits. */
const AT_RISK = /\d[.eE]|-0|\d{16}/;

/**
 * Parses JSON without losing digits. Throws SyntaxError for invalid JSON, and `unprocessable` for JSON that is nested
 * deeply enough to overflow the stack.
 */
export function parseExactJson(text: string): unknown {
  return withinStack(() =>
    rawJSON !== undefined && AT_RISK.test(text) ? JSON.parse(text, keepDigits as () => unknown) : JSON.parse(text),
  );
}

/** Serialises a result of `parseExactJson`. Throws `unprocessable` if it is nested too deeply. */
export function exactJson(value: unknown, indent?: number): string {
  return withinStack(() => JSON.stringify(value, null, indent));
}

function withinStack<T>(run: () => T): T {
  try {
    return run();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new OrreryError('unprocessable', { reason: 'it is nested too deeply' });
  }
}
