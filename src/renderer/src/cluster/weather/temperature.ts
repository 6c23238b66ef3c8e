/** Temperature conversion and formatting. */
import { fahrenheit } from '#core/cluster/weather/weather-points.ts';
import { fixed } from '#core/shared/format.ts';
import type { Unit } from './weather-store.ts';

export function inUnit(celsius: number, unit: Unit): number {
  return unit === 'C' ? celsius : fahrenheit(celsius);
}

/** Formats a temperature, such as `12.5 °C`. Negative values use a typographic minus sign instead of a hyphen. */
export function formatTemperature(celsius: number, unit: Unit): string {
  return `${fixed(inUnit(celsius, unit), 1).replace('-', '−')} °${unit}`;
}
