/**
 * Parses numbers, durations and percentages as users type them on the command line, in scenarios and in the window:
 * `1,5s`, `1m30s`, `10 %`, `1 000`, `2k`. Ambiguous input is rejected with an error that gives both interpretations.
 * All parsers throw `bad-usage`.
 */
import { OrreryError } from '#protocol/errors.ts';
import { decimalSign } from '../format.ts';

export const throwUsageError = (reason: string): never => {
  throw new OrreryError('bad-usage', { reason });
};

/** Matches a space, apostrophe or underscore used as a thousands separator, as in `1 000`. */
const SPACER = /(?<=\d)[\s'’_](?=\d{3}(?!\d))/g;
/** Matches grouped thousands with optional decimals, in either convention: `1,000.5` or `1.000,5`. */
const GROUPED = /^\d{1,3}(?:(?:,\d{3})+(?:\.\d+)?|(?:\.\d{3})+(?:,\d+)?)$/;

/**
 * Parses digits with thousands or decimal separators; returns null if invalid. Throws if the text is ambiguous: `1,500`
 * is always ambiguous, and `1.500` is ambiguous if the window's language uses a decimal comma.
 */
function numberIn(text: string): number | null {
  const digits = text.trim().replace(SPACER, '');
  const separators = digits.replace(/\d/g, '');
  if (/^\d+$/.test(digits)) return Number(digits);
  if (separators.length > 1) {
    if (!GROUPED.test(digits)) return null;
    // The last separator is the decimal one if it differs from all the others.
    const last = separators.at(-1) ?? '';
    const hasDecimals = separators.indexOf(last) === separators.length - 1;
    const [whole = '', decimals = ''] = hasDecimals ? digits.split(last) : [digits];
    return Number(`${whole.replace(/\D/g, '')}.${decimals}0`);
  }
  if (!/^\d*[.,]\d+$/.test(digits)) return null;
  const mayBeThousands = /^[1-9]\d{0,2}[.,]\d{3}$/.test(digits) && (separators === ',' || decimalSign() === ',');
  if (mayBeThousands) {
    const whole = digits.replace(/\D/g, '');
    const decimal = String(Number(digits.replace(',', '.')));
    const reason = `${text.trim()} can mean ${whole} or ${decimal}; write one of these`;
    throw new OrreryError('bad-usage', { reason, whole, decimal });
  }
  return Number(digits.replace(',', '.'));
}

/**
 * Parses a number such as `1000`, `1 000`, `1,5`, `2k` or `1e3`. `expected` is used in the error message "<text> is not
 * <expected>".
 */
export function parseNumber(text: string, expected = 'a number; write it like 1000'): number {
  const [, digits = '', kiloSuffix = ''] = /^(.*?\d)\s*(k?)$/i.exec(text.trim()) ?? [];
  const value = /^\d+e\d$/i.test(digits) ? Number(digits) : numberIn(digits);
  if (value === null || digits === '') return throwUsageError(`${text} is not ${expected}`);
  return kiloSuffix === '' ? value : value * 1_000;
}

/** Parses a rate such as `200`, `200/s`, `200 rps` or `600/min` into requests per second. */
export function parseRate(text: string): number {
  const [, amount = text, unit = 's'] =
    /^(.*?)\s*(?:(?:req(?:uests)?)?\s*(?:\/|per)\s*(s|min)|rps)$/i.exec(text.trim()) ?? [];
  return parseNumber(amount, 'a rate; write requests a second, like 200') / (unit.toLowerCase() === 'min' ? 60 : 1);
}

/** Time units, from largest to smallest: the length in ms and the accepted spellings. */
const UNITS: readonly [number, RegExp][] = [
  [3_600_000, /^(?:h|hrs?|hours?)$/],
  [60_000, /^(?:m|mins?|minutes?)$/],
  [1_000, /^(?:s|secs?|seconds?)$/],
  [1, /^(?:ms|msecs?|milliseconds?)$/],
  [0.001, /^(?:us|µs|μs|microseconds?)$/],
];

/** Parses a duration such as `250ms`, `1,5 s`, `2min`, `1m30s` or `1 h 30 min` into ms. */
export function parseDuration(text: string): number {
  const input = text.trim().toLowerCase();
  const throwInvalid = (): never => throwUsageError(`${text} is not a duration; write it like 250ms, 30s or 2min`);
  const parts = [...input.matchAll(/(\d[\d\s.,'’_]*|[.,]\d+)(\p{L}+)[\s,]*/gu)];
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== input) return throwInvalid();
  let smallestMs = Infinity;
  let sumMs = 0;
  for (const [, digits = '', unit = ''] of parts) {
    const [unitMs] = UNITS.find(([, names]) => names.test(unit)) ?? throwInvalid();
    // Units must go from largest to smallest, without repeats.
    if (unitMs >= smallestMs) return throwInvalid();
    smallestMs = unitMs;
    sumMs += (numberIn(digits) ?? throwInvalid()) * unitMs;
  }
  // Remove floating-point noise: 1.15 s is 1150 ms, not 1149.9999999999998.
  return Number(sumMs.toFixed(6));
}

/** Parses a percentage such as `10%` or `0,5 %` into a ratio from 0 to 1. */
export function parsePercentage(text: string): number {
  const digits = /^(.*?)\s*(?:%|percent)$/i.exec(text.trim())?.[1];
  const percent = digits === undefined ? null : numberIn(digits);
  if (percent === null || percent > 100) return throwUsageError(`${text} is not a percentage; write it like 1%`);
  return Number((percent / 100).toFixed(9));
}

/** A threshold such as `under 250ms`. `value` is in ms, a ratio from 0 to 1, or a plain number. */
export type Limit = { side: 'under' | 'over'; value: number };

const SIDES = { under: /^(?:under|below|less than|at most|<=?|≤)/i, over: /^(?:over|above|more than|at least|>=?|≥)/i };

/** Parses a limit such as `under 250ms`, `over 1%` or `< 250 ms`. `parseValue` parses the part after the comparison. */
export function parseLimit(text: string, parseValue: (text: string) => number, example: string): Limit {
  const input = text.trim();
  for (const side of ['under', 'over'] as const) {
    const [word] = SIDES[side].exec(input) ?? [];
    if (word !== undefined) return { side, value: parseValue(input.slice(word.length).trim()) };
  }
  return throwUsageError(`${text} is not a limit; write it like under ${example}`);
}

/** Whether a limit allows nothing at all: `0`, `= 0 %`, `at most 0%` or `none`. */
export const isZeroLimit = (text: string): boolean =>
  /^(?:[:=]=?|<=|≤|at most)?\s*(?:0+(?:[.,]0+)?\s*%?|none)$/i.test(text.trim());

/** Splits a list of node names, such as `worker-1, worker-2`. */
export const parseNames = (text: string): string[] => text.split(/[\s,;]+/).filter(Boolean);
