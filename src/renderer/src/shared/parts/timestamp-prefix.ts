/** Detects a program's own timestamp at the start of a log line, which would duplicate the time column. Pure. */
import type { Piece } from './terminal-text.ts';

/**
 * Matches a leading timestamp such as `2026-05-03T12:00:00.123Z`, `2026-05-03 12:00:00,123`, `[2026-05-03 12:00:00
 * +0000]` or `2026/05/03 12:00:00`.
 */
const TIME = /^\s*\[?(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,]\d+)?\s?(Z|[+-]\d\d:?\d\d)?\]?:?\s+/;
/**
 * Maximum difference between a line's own timestamp and the runtime's timestamp for that line. With a larger
 * difference, the timestamp is treated as log content.
 */
const SKEW_MAX_MS = 2_000;
const QUARTER_HOUR_MS = 900_000;

/** Length of the line's timestamp prefix; 0 if it has none. `atMs` is the runtime's timestamp for the line. */
export function timestampPrefixLength(line: string, atMs: number | null): number {
  const match = TIME.exec(line);
  if (match === null || atMs === null) return 0;
  const [prefix, year, month, day, time, zone] = match;
  const offset = zone === undefined || zone === 'Z' ? 'Z' : zone.replace(/^(...):?/, '$1:');
  const apartMs = Math.abs(Date.parse(`${year}-${month}-${day}T${time}${offset}`) - atMs);
  // A timestamp without a zone may be in any time zone. All UTC offsets are multiples of 15 minutes, so compare the
  // times modulo 15 minutes.
  const skewMs =
    zone === undefined ? Math.min(apartMs % QUARTER_HOUR_MS, QUARTER_HOUR_MS - (apartMs % QUARTER_HOUR_MS)) : apartMs;
  return skewMs <= SKEW_MAX_MS ? prefix.length : 0;
}

/** Removes the first `length` characters from a line's styled text pieces. */
export function withoutPrefix(pieces: readonly Piece[], length: number): Piece[] {
  let toSkip = length;
  return pieces.flatMap((piece) => {
    const text = piece.text.slice(toSkip);
    toSkip = Math.max(0, toSkip - piece.text.length);
    return text === '' ? [] : [{ ...piece, text }];
  });
}
