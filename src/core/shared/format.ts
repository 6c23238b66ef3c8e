/** Formats numbers, durations and sizes for the window, the command line and reports. */

let sign = '.';

export const decimalSign = (): string => sign;

/** Sets the decimal separator. The window calls this for its language; other processes always use a point. */
export function setDecimalSign(newSign: '.' | ','): void {
  sign = newSign;
}

/** Formats with exactly `decimals` decimals. A negative value that rounds to zero loses its minus sign. */
export const fixed = (value: number, decimals: number): string =>
  value
    .toFixed(decimals)
    .replace(/^-(?=[0.]+$)/, '')
    .replace('.', sign);

/** Formats with at most `decimals` decimals, without trailing zeros. */
export const trimmed = (value: number, decimals: number): string =>
  String(Number(value.toFixed(decimals))).replace('.', sign);

/** About three significant digits, without rounding the integer part: `0.420`, `12.3`, `1240`. */
export function digits(value: number): string {
  if (value === 0) return '0';
  const magnitude = Math.abs(value);
  return fixed(value, magnitude < 1 ? 3 : magnitude < 10 ? 2 : magnitude < 100 ? 1 : 0);
}

/** A number that may be missing. The formatters show a missing value as a dash. */
type OptionalNumber = number | null | undefined;
const isKnown = (value: OptionalNumber): value is number => Number.isFinite(value);

/** A measured duration, with a fixed width per magnitude: `0.42 ms`, `12.3 ms`, `1.24 s`, `3 min 05 s`. */
export function formatMs(ms: OptionalNumber): string {
  if (!isKnown(ms)) return '–';
  // The thresholds are just below round numbers, so that rounding never adds a digit: 9.996 becomes `10.0 ms`, not
  // `10.00 ms`.
  if (ms < 9.995) return `${fixed(ms, 2)} ms`;
  if (ms < 99.95) return `${fixed(ms, 1)} ms`;
  if (ms < 999.5) return `${Math.round(ms)} ms`;
  if (ms < 59_995) return `${fixed(ms / 1_000, 2)} s`;
  return formatElapsed(ms);
}

/** A change in duration: `27.3 → 231 ms`, `12.0 ms → 1.24 s`; a dash where nothing was measured. */
export function formatChange(before: OptionalNumber, now: OptionalNumber): string {
  const [first, second] = [formatMs(before), formatMs(now)];
  const unit = second.split(' ').at(-1) ?? '';
  return `${first.endsWith(` ${unit}`) ? first.slice(0, -unit.length - 1) : first} → ${second}`;
}

/** Elapsed time: `0.4 s`, `12 s`, `3 min 05 s`, `2 h 10 min`. Clamped at 0 to hide clock skew. */
export function formatElapsed(ms: number): string {
  const seconds = Math.max(0, ms) / 1_000;
  if (seconds < 9.95) return `${fixed(seconds, 1)} s`;
  if (seconds < 59.5) return `${Math.round(seconds)} s`;
  const whole = Math.round(seconds);
  const minutes = Math.floor(whole / 60);
  if (minutes < 60) return `${minutes} min ${String(whole % 60).padStart(2, '0')} s`;
  return `${Math.floor(minutes / 60)} h ${String(minutes % 60).padStart(2, '0')} min`;
}

let byteSymbol = 'B';

/** Sets the symbol for bytes. French uses `o` (octets), as in `1,5 Mo`. */
export function setByteUnit(unit: 'B' | 'o'): void {
  byteSymbol = unit;
}

/** Bytes in decimal units, as disks and `docker stats` count them. */
export function formatBytes(bytes: OptionalNumber): string {
  if (!isKnown(bytes)) return '–';
  if (bytes < 1_000) return `${bytes} ${byteSymbol}`;
  if (bytes < 999_950) return `${fixed(bytes / 1e3, 1)} k${byteSymbol}`;
  if (bytes < 999.95e6) return `${fixed(bytes / 1e6, 1)} M${byteSymbol}`;
  return `${fixed(bytes / 1e9, 2)} G${byteSymbol}`;
}

/** A ratio as a percentage with one decimal: `12.0 %`. */
export function formatPercent(ratio: OptionalNumber): string {
  return isKnown(ratio) ? `${fixed(ratio * 100, 1)} %` : '–';
}

/** Formats a count with thin spaces between thousands. A million or more is abbreviated: `1.23 M`. */
export function formatCount(count: number): string {
  if (count >= 1e6) return `${fixed(count / 1e6, 2)} M`;
  return String(Math.round(count)).replace(/\B(?=(\d{3})+$)/g, '\u202f');
}

/** Events per second. */
export function formatRate(perSecond: number): string {
  return `${perSecond < 99.95 ? fixed(perSecond, rateDecimals(perSecond)) : formatCount(perSecond)}/s`;
}

/** Returns the number of decimals to show for a rate per second. Low rates need two: one request in 15 s is 0.07/s. */
export const rateDecimals = (perSecond: number): number => (perSecond >= 0.005 && perSecond < 0.095 ? 2 : 1);

/** A ratio as an integer percentage. Never rounds to 0 or 100: those mean exactly none and all. */
export function wholePercent(ratio: number): number {
  return ratio <= 0 ? 0 : ratio >= 1 ? 100 : Math.min(99, Math.max(1, Math.round(ratio * 100)));
}

/** A ratio as a percentage with three significant digits, so that a small error rate stays visible: `0.0123 %`. */
export const percent = (ratio: number): string => `${trimmed(Number((ratio * 100).toPrecision(3)), 6)} %`;

/** A configured ratio, as a user would enter it: `5 %`, `0.5 %`. */
export const briefPercent = (ratio: number): string => `${trimmed(100 * ratio, 1)} %`;

/** A configured duration, as a user would enter it: `200 ms`, `1.5 s`. */
export const briefMs = (ms: number): string => (ms >= 1_000 ? `${trimmed(ms / 1_000, 2)} s` : `${Math.round(ms)} ms`);

/** A duration in the syntax of flags and scenario files; `parseDuration` reads it back: `250ms`, `1.5s`, `2min`. */
export function formatDuration(ms: number): string {
  if (ms === 0) return '0s';
  if (ms < 1_000) return `${ms}ms`;
  return ms % 60_000 === 0 ? `${ms / 60_000}min` : `${ms / 1_000}s`;
}

/** Tick label of a latency axis: `0.1 ms`, `2.5 s`. */
export const axisMs = (ms: number): string => (ms >= 1_000 ? `${trimmed(ms / 1_000, 3)} s` : `${trimmed(ms, 3)} ms`);

/** Tick label of an elapsed-time axis: `90 s`, `2 min`. */
export const axisSeconds = (second: number): string =>
  second >= 120 && second % 60 === 0 ? `${second / 60} min` : `${second} s`;

/** Tick label of a count or rate axis: `500`, `1.5k`. */
export const axisCount = (value: number): string =>
  value >= 1_000 ? `${trimmed(value / 1_000, 3)}k` : trimmed(value, 3);

/** Tick label of an integer axis, such as workers; fractional ticks stay blank. */
export const axisWhole = (value: number): string => (Number.isInteger(value) ? String(value) : '');
