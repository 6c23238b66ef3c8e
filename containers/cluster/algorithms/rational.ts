/**
 * Exact fractions over BigInt, just enough for the calculator: decimals are exact (0.1 + 0.2 is 0.3),
 * and only the final rounding to a double loses anything.
 */

/**
 * The fraction n / d, with d > 0 and not necessarily reduced. `isRounded` is set if the value is inexact because it
 * went through a double.
 */
export type Rational = { n: bigint; d: bigint; isRounded?: true };

/**
 * Size limit of a fraction, in bits of numerator plus denominator. A larger fraction is rounded to the nearest double,
 * which bounds the cost of every operation.
 */
const BITS_MAX = 16_384;

/** Parses a decimal number in JSON or calculator syntax: digits with an optional point and an optional exponent. */
export function fromDecimal(text: string): Rational {
  const [mantissa = '0', exponentText = '0'] = text.toLowerCase().split('e');
  const [whole = '', fraction = ''] = mantissa.split('.');
  const negative = whole.startsWith('-');
  const digits = BigInt((negative ? whole.slice(1) : whole) + fraction || '0');
  const exponent = Number(exponentText) - fraction.length;
  const n = negative ? -digits : digits;
  return exponent >= 0 ? { n: n * 10n ** BigInt(exponent), d: 1n } : { n, d: 10n ** BigInt(-exponent) };
}

/** Converts a finite double through its shortest decimal form, so that 0.1 is exactly 1/10. */
export function fromNumber(value: number): Rational {
  return fromDecimal(String(value));
}

/** Applies the size limit to a result, and marks it as rounded if any of its operands was rounded. */
function resultOf(value: Rational, ...operands: Rational[]): Rational {
  return limitSize(operands.some(({ isRounded }) => isRounded) ? { ...value, isRounded: true } : value);
}

export function add(a: Rational, b: Rational): Rational {
  return resultOf(a.d === b.d ? { n: a.n + b.n, d: a.d } : { n: a.n * b.d + b.n * a.d, d: a.d * b.d }, a, b);
}

export function negate(a: Rational): Rational {
  return { ...a, n: -a.n };
}

export function multiply(a: Rational, b: Rational): Rational {
  return resultOf({ n: a.n * b.n, d: a.d * b.d }, a, b);
}

/** Returns a / b. The caller must ensure that `b` is not 0. */
export function divide(a: Rational, b: Rational): Rational {
  return resultOf(b.n < 0n ? { n: -a.n * b.d, d: -b.n * a.d } : { n: a.n * b.d, d: a.d * b.n }, a, b);
}

/** Returns a − b·⌊a/b⌋, so the remainder has the sign of `b`. The caller must ensure that `b` is not 0. */
export function modulo(a: Rational, b: Rational): Rational {
  const whole = floor(divide(a, b));
  return add(a, negate(multiply(b, { n: whole, d: 1n })));
}

/**
 * Raises `base` to `exponent`. The result is exact if the exponent is an integer and the result fits the size limit;
 * otherwise it is computed with doubles. Returns null if there is no finite real result.
 */
export function power(base: Rational, exponent: Rational): Rational | null {
  const wholeExponent = toWhole(exponent);
  if (base.n === 0n && exponent.n < 0n) return null;
  if (wholeExponent !== null) {
    const size = BigInt(bitsOf(base.n) + bitsOf(base.d));
    const times = wholeExponent < 0n ? -wholeExponent : wholeExponent;
    if (times * size <= BigInt(BITS_MAX)) {
      const raised = resultOf({ n: base.n ** times, d: base.d ** times }, base, exponent);
      return wholeExponent < 0n ? divide({ n: 1n, d: 1n }, raised) : raised;
    }
  }
  // A negative base with a fractional exponent counts as having no real result.
  if (base.n < 0n && wholeExponent === null) return null;
  const unsigned = Math.abs(toNumber(base)) ** toNumber(exponent);
  // For a negative base, the sign depends on whether the exponent is odd. Check that on the BigInt, because a double
  // loses the last digits of a large exponent.
  const isNegative = base.n < 0n && wholeExponent !== null && wholeExponent % 2n !== 0n;
  const value = isNegative ? -unsigned : unsigned;
  return Number.isFinite(value) ? { ...fromNumber(value), isRounded: true } : null;
}

/** The nearest double; ±Infinity when it is out of range. */
export function toNumber({ n, d }: Rational): number {
  if (n === 0n) return 0;
  const negative = n < 0n;
  const top = negative ? -n : n;
  // Compute about 66 bits of the quotient, more than a double holds. For correct rounding, the lowest bit is set if the
  // division has a remainder (a sticky bit).
  const shift = bitsOf(d) - bitsOf(top) + 66;
  const dividend = shift > 0 ? top << BigInt(shift) : top;
  const divisor = shift < 0 ? d << BigInt(-shift) : d;
  const quotient = dividend / divisor;
  const sticky = quotient * divisor === dividend ? quotient : quotient | 1n;
  // Scale in two steps, because 2^-shift alone may be out of range even when the product is not.
  const half = Math.trunc(shift / 2);
  const value = Number(sticky) * 2 ** -half * 2 ** -(shift - half);
  return negative ? -value : value;
}

/** Converts a fraction to an integer; null if it is not a whole number. */
export function toWhole({ n, d }: Rational): bigint | null {
  return n % d === 0n ? n / d : null;
}

function floor({ n, d }: Rational): bigint {
  const quotient = n / d;
  return n % d !== 0n && n < 0n ? quotient - 1n : quotient;
}

function limitSize(value: Rational): Rational {
  if (bitsOf(value.n) + bitsOf(value.d) <= BITS_MAX) return value;
  const rounded = toNumber(value);
  return Number.isFinite(rounded) ? { ...fromNumber(rounded), isRounded: true } : value;
}

/**
 * Returns the bit length, overestimated by up to 3. That is accurate enough for the size limit, and for `toNumber`,
 * which computes more bits than it needs.
 */
function bitsOf(value: bigint): number {
  const digits = value.toString(16);
  return (digits.startsWith('-') ? digits.length - 1 : digits.length) * 4;
}
