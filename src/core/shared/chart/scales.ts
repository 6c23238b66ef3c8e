/** The axes of a figure: their ranges, their ticks, and where a value lies on them. */
import { trimmed } from '../format.ts';
import type { XScale } from './figure.ts';

export type Tick = { value: number; label: string };
/** `place` returns 0 at the start of the axis, and 1 at its end. */
export type Scale = { ticks: Tick[]; place(value: number): number };

const TICKS_MAX = 7;
/** The part of the range that stays free above the largest value, for its label. */
const HEADROOM = 0.1;
const CLOCK_STEPS_S = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 21_600, 43_200, 86_400];
const DAY_S = 86_400;
const CLOCK = new Intl.DateTimeFormat('en-GB', {
  year: 'numeric',
  month: '2-digit',
  day: '2-digit',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  fractionalSecondDigits: 3,
  hourCycle: 'h23',
});

/** Rounds `largest` up to 1, 2 or 5 times a power of ten, so that an axis maximum rarely changes. */
export function niceMax(largest: number): number {
  if (!(largest > 0)) return 1;
  const power = 10 ** Math.floor(Math.log10(largest));
  for (const factor of [1, 2, 5]) if (largest <= factor * power) return factor * power;
  return 10 * power;
}

/** Log axis bounds: the powers of ten that enclose all positive values. */
export function logBoundsOf(values: readonly number[]): { low: number; high: number } {
  const positive = values.filter((value) => value > 0);
  if (positive.length === 0) return { low: 0.1, high: 100 };
  const low = 10 ** Math.floor(Math.log10(Math.min(...positive)));
  const high = 10 ** Math.ceil(Math.log10(Math.max(...positive) * 1.001));
  return { low, high: Math.max(high, low * 10) };
}

export function decades(low: number, high: number): number[] {
  const ticks: number[] = [];
  for (let tick = low; tick <= high * 1.001; tick *= 10) ticks.push(Number(tick.toPrecision(3)));
  return ticks;
}

const numbered = (value: number): Tick => ({ value, label: trimmed(value, 6) });
const between = (low: number, high: number) => (value: number) => (value - low) / (high - low);

function multiples(step: number, low: number, high: number): number[] {
  const first = Math.ceil(low / step - 1e-9);
  return Array.from({ length: Math.floor(high / step + 1e-9) - first + 1 }, (_, at) => (first + at) * step);
}

export function yScaleOf(values: readonly number[], kind: 'linear' | 'fitted' | 'log'): Scale {
  if (kind === 'log') {
    const { low, high } = logBoundsOf(values);
    const place = between(Math.log(low), Math.log(high));
    const factors = high / low <= 100 ? [1, 2, 5] : [1];
    const ticks = decades(low, high).flatMap((decade) => factors.map((factor) => factor * decade));
    return {
      ticks: ticks.filter((tick) => tick <= 1.001 * high).map(numbered),
      place: (value) => place(Math.log(Math.max(value, low))),
    };
  }
  const ends = kind === 'fitted' && values.length > 0 ? values : [0, ...values];
  const [least, most] = [Math.min(...ends), Math.max(...ends)];
  const step = Math.max(niceMax((most - least) / TICKS_MAX), values.every(Number.isInteger) ? 1 : 0);
  const [low, high] = [
    Math.floor(least / step) * step,
    (Math.floor((most + HEADROOM * (most - least)) / step) + 1) * step,
  ];
  return { ticks: multiples(step, low, high).map(numbered), place: between(low, high) };
}

export function xScaleOf(x: readonly number[], kind: XScale, cellWidth = 0): Scale {
  const [first = 0, last = first] = [x[0], x.at(-1)];
  if (kind === 'steps') {
    const margin = (last - first) / 16 || 1;
    const every = Math.ceil(x.length / (2 * TICKS_MAX));
    return {
      ticks: x.filter((_, at) => at % every === 0).map(numbered),
      place: between(first - margin, last + margin),
    };
  }
  const high = Math.max(last + cellWidth, first + 1);
  const place = between(first, high);
  const stepMin = (high - first) / TICKS_MAX;
  if (kind === 'linear') return { ticks: multiples(niceMax(stepMin), first, high).map(numbered), place };
  const step = CLOCK_STEPS_S.find((seconds) => seconds >= stepMin) ?? Math.ceil(stepMin / DAY_S) * DAY_S;
  const label = (second: number): string => clockLabel(second, step, high - first);
  return { ticks: multiples(step, first, high).map((value) => ({ value, label: label(value) })), place };
}

/** As in `2027-01-10 07:00:01.250`, which spreadsheets read as a time. */
export function localTime(second: number): string {
  const parts = Object.fromEntries(CLOCK.formatToParts(second * 1_000).map(({ type, value }) => [type, value]));
  const joined = (types: string[], separator: string): string => types.map((type) => parts[type]).join(separator);
  return `${joined(['year', 'month', 'day'], '-')} ${joined(['hour', 'minute', 'second'], ':')}.${parts['fractionalSecond']}`;
}

/** Local time, with the date if the axis is longer than a day, and with seconds if the ticks need them. */
function clockLabel(second: number, stepS: number, spanS: number): string {
  const local = localTime(second);
  const time = local.slice(11, stepS < 60 ? 19 : 16);
  return spanS > DAY_S ? `${local.slice(5, 10)} ${time}` : time;
}
