/** Pivots city histories into chart rows: one row per timestamp, one column per city. */
import { POINTS_MAX, downsample } from '#core/cluster/weather/weather-points.ts';
import type { WeatherPoint } from '#protocol/weather-record.ts';
import { inUnit } from './temperature.ts';
import type { Unit } from './weather-store.ts';

export type ChartRow = Record<string, number>;

/**
 * Builds at most POINTS_MAX chart rows, one per timestamp. A row has values only for the cities measured at that time.
 * The chart draws its lines across the gaps.
 */
export function chartRows(histories: Readonly<Record<string, readonly WeatherPoint[]>>, unit: Unit): ChartRow[] {
  const slugs = Object.keys(histories);
  const perCity = pointsEach(slugs.length);
  const rows = new Map<number, ChartRow>();
  for (const slug of slugs) {
    for (const { atMs, temperature_c } of downsample(histories[slug] ?? [], perCity)) {
      const row = rows.get(atMs) ?? { atMs };
      row[columnOf(slug)] = Math.round(inUnit(temperature_c, unit) * 10) / 10;
      rows.set(atMs, row);
    }
  }
  return [...rows.values()].toSorted((a, b) => (a['atMs'] ?? 0) - (b['atMs'] ?? 0));
}

/** How many points of these histories a chart shows. */
export function shownCount(histories: Readonly<Record<string, readonly WeatherPoint[]>>): number {
  const all = Object.values(histories);
  return all.reduce((sum, points) => sum + Math.min(points.length, pointsEach(all.length)), 0);
}

const pointsEach = (cities: number): number => Math.floor(POINTS_MAX / Math.max(1, cities));

/** Column key for a city. Dots, as in the slug `48.85,2.35`, are replaced because Recharts reads them as a path. */
export const columnOf = (slug: string): string => `of ${slug.replaceAll('.', '·')}`;
