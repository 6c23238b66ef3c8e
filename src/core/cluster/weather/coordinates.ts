/** Reads coordinates as people type them, or copy them from a map. */

export type Coordinates = { latitude: number; longitude: number };

const NUMBER = String.raw`\d+(?:[.,]\d+)?`;
const MINUTES = String.raw`(?:(${NUMBER})\s*['′’]\s*(?:(${NUMBER})\s*(?:["″”]|''))?)?`;
/** `O` is west in French and Spanish, but east in German, so it is not read. */
const ANGLE = String.raw`([-−+]?)(${NUMBER})\s*(?:[°º]\s*${MINUTES})?\s*([NSEW]?)`;
const PAIR = new RegExp(String.raw`^\(?${ANGLE}(?:\s*[,;/]\s*|\s+|(?<=[NSEW]))${ANGLE}\)?$`, 'i');
/** As in `N 48.85, E 2.35`. */
const LETTERS_FIRST = /^([NSEW])\s*(\d[^NSEW]*?)[\s,;/]*([NSEW])\s*(\d[^NSEW]*)$/i;
/** Either two whole numbers or decimal commas, such as `48,2` and `48,85,2`. */
const AMBIGUOUS = /^\D*\d+,\d+(?:,-?\d+)?\D*$/;

/**
 * Returns null for text that is no pair of angles, such as a name or a postcode, and `invalid` for a pair that is
 * ambiguous or not on Earth. Latitude comes first, unless letters say otherwise.
 */
export function readCoordinates(text: string): Coordinates | 'invalid' | null {
  const parts = PAIR.exec(text.trim().replace(LETTERS_FIRST, '$2$1 $4$3'))?.slice(1);
  if (parts === undefined) return null;
  const [first, second] = [angleOf(parts.slice(0, 5)), angleOf(parts.slice(5))];
  const isSwapped = first.axis === 'longitude' || second.axis === 'latitude';
  const [latitude, longitude] = isSwapped ? [second.degrees, first.degrees] : [first.degrees, second.degrees];
  const hasOneAxis = first.axis !== null && first.axis === second.axis;
  const isOnEarth = Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180;
  return isOnEarth && !hasOneAxis && !AMBIGUOUS.test(text) ? { latitude, longitude } : 'invalid';
}

const AXES: Readonly<Record<string, keyof Coordinates>> = {
  N: 'latitude',
  S: 'latitude',
  E: 'longitude',
  W: 'longitude',
};

function angleOf([sign = '', whole = '', minutes = '0', seconds = '0', letter = '']: (string | undefined)[]) {
  const number = (digits: string): number => Number(digits.replace(',', '.'));
  const size = number(whole) + number(minutes) / 60 + number(seconds) / 3_600;
  const isNegative = /[-−]/.test(sign) || /[SW]/i.test(letter);
  return { degrees: isNegative ? -size : size, axis: AXES[letter.toUpperCase()] ?? null };
}
