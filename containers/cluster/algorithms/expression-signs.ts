/** Normalises typed or pasted expressions to the calculator's syntax: `2 × 3,5²` becomes `2 * 3.5**2`. */

const SIGNS: Record<string, string> = {
  '×': '*',
  '·': '*',
  '⋅': '*',
  '∙': '*',
  '∗': '*',
  '÷': '/',
  '∕': '/',
  '⁄': '/',
  '−': '-',
  '‐': '-',
  '‑': '-',
  '–': '-',
  '—': '-',
  '^': '**',
  '[': '(',
  ']': ')',
};
const SUPERSCRIPTS = '⁰¹²³⁴⁵⁶⁷⁸⁹';
/** Zero-width characters that come along with pasted text. */
const ZERO_WIDTH = /^[\u200b-\u200f\u2060\ufeff]$/;
/** Typographic spaces used as thousands separators. */
const GROUP_BLANK = /(?<=\d)[\u00a0\u2009\u202f](?=\d{3}(?!\d))/g;
const NUMBER = /\d[\d.,]*/g;
/** Matches one character that is valid after normalisation, or the `**` that replaces `^`. */
const VALID_SIGN = /^(?:[\d+\-*/(). ]|\*\*|,|=)$/;
/** Matches text that is already in the calculator's syntax. */
const PLAIN = /^[\d+\-*/(). ]*$/;

export type NormalisedExpression = { ok: true; text: string } | { ok: false; reason: string };

/** Rewrites an expression in the calculator's syntax. Fails on the first invalid character or ambiguous number. */
export function normaliseExpression(text: string): NormalisedExpression {
  if (PLAIN.test(text)) return { ok: true, text: text.trim() };
  let plain = '';
  // Do not apply Unicode NFKC to the whole text: it would turn superscripts into plain digits. The loop applies it to
  // the other characters one by one, to convert full-width forms.
  const characters = Array.from(text.replaceAll(GROUP_BLANK, ''));
  for (const [at, character] of characters.entries()) {
    const superscriptDigit = SUPERSCRIPTS.indexOf(character);
    if (superscriptDigit >= 0) {
      const startsExponent = !SUPERSCRIPTS.includes(characters[at - 1] ?? ' ');
      const endsExponent = !SUPERSCRIPTS.includes(characters[at + 1] ?? ' ');
      plain += startsExponent ? `**${superscriptDigit}` : String(superscriptDigit);
      // End the exponent with a space, so that ordinary digits after it do not become part of it.
      if (endsExponent) plain += ' ';
    } else if (!ZERO_WIDTH.test(character)) {
      const normalised = character.normalize('NFKC');
      const sign = SIGNS[normalised] ?? (/^\s$/.test(normalised) ? ' ' : normalised);
      if (!VALID_SIGN.test(sign)) return invalidCharacter(character, at);
      plain += sign;
    }
  }
  // Accept a trailing `=`, as in `2 + 2 =`, but no other.
  const expression = plain.trim().replace(/\s*=$/, '');
  const equals = expression.indexOf('=');
  if (equals >= 0) return invalidCharacter('=', equals);
  return normaliseNumbers(expression);
}

function invalidCharacter(character: string, at: number): NormalisedExpression {
  const printable = /^[\p{L}\p{N}\p{P}\p{S}]$/u.test(character)
    ? character
    : `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
  return {
    ok: false,
    reason: `it holds a character other than digits, + - * / ( ) . and spaces: ${printable} at position ${at + 1}`,
  };
}

/** Rewrites each number with a decimal point and no thousands separators: `1.234,5` becomes `1234.5`. */
function normaliseNumbers(text: string): NormalisedExpression {
  let ambiguous: string | null = null;
  const plain = text.replaceAll(NUMBER, (number) => {
    const rewritten = normaliseNumber(number);
    if (rewritten === null) ambiguous ??= number;
    return rewritten ?? number;
  });
  if (ambiguous === null) return { ok: true, text: plain };
  return {
    ok: false,
    reason: `${String(ambiguous)} can be read in two ways: write it without a comma, or with a point`,
  };
}

/** Rewrites one number. Returns null if its separators are ambiguous or do not form groups of three digits. */
function normaliseNumber(number: string): string | null {
  const commas = number.split(',').length - 1;
  if (commas === 0) return number;
  const isGrouped = (whole: string, groupSeparator: string): boolean =>
    whole.split(groupSeparator).every((group, at) => (at === 0 ? /^\d{1,3}$/ : /^\d{3}$/).test(group));
  const last = Math.max(number.lastIndexOf(','), number.lastIndexOf('.'));
  const [whole, fraction] = [number.slice(0, last), number.slice(last + 1)];
  // With both commas and points, the last one is the decimal mark and the other kind separates thousands.
  if (number.includes('.')) {
    const groupSeparator = number[last] === ',' ? '.' : ',';
    return isGrouped(whole, groupSeparator) ? `${whole.replaceAll(groupSeparator, '')}.${fraction}` : null;
  }
  if (commas > 1) return isGrouped(number, ',') ? number.replaceAll(',', '') : null;
  // Ambiguous: 1,000 means one in some locales and a thousand in others.
  const couldBeThousands = fraction.length === 3 && /^[1-9]\d{0,2}$/.test(whole);
  return couldBeThousands ? null : `${whole}.${fraction}`;
}
