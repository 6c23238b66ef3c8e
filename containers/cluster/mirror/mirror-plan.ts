/** Pure functions that decide which weather records to copy to PostgreSQL next. */
import { readWeatherRecord, type WeatherSeen } from '../../shared/protocol/weather-record.ts';
import type { ListedWeather } from './weather-records.ts';

export type MirrorRow = WeatherSeen & { key: string; version: number; storedAtMs: number };

export const BATCH_ROWS = 500;
/**
 * Records up to this much older than the watermark (the newest mirrored timestamp) are checked again. Datanodes
 * timestamp records with their own clocks, so a later record may have an earlier time. Mirroring is idempotent, so the
 * overlap is harmless.
 */
export const OVERLAP_MS = 60_000;

/**
 * Returns the record versions that may be missing from the database, in batches, oldest first. `known` holds the
 * `versionKey` of each version that is already mirrored.
 */
export function planMirror(
  listed: readonly ListedWeather[],
  watermarkMs: number,
  known: ReadonlySet<string>,
): ListedWeather[][] {
  const missing = listed
    .filter((record) => record.updatedAtMs >= watermarkMs - OVERLAP_MS && !known.has(versionKey(record)))
    .toSorted((a, b) => a.updatedAtMs - b.updatedAtMs || compareText(a.key, b.key));
  return Array.from({ length: Math.ceil(missing.length / BATCH_ROWS) }, (_, at) =>
    missing.slice(at * BATCH_ROWS, (at + 1) * BATCH_ROWS),
  );
}

/** Converts a record to a database row; null if it is not a weather record. */
export function mirrorRow({ key, version, updatedAtMs }: ListedWeather, value: unknown): MirrorRow | null {
  const record = readWeatherRecord(value);
  return record === null ? null : { ...record, key, version, storedAtMs: updatedAtMs };
}

export function versionKey({ key, version }: { key: string; version: number }): string {
  return `${key} ${version}`;
}

export const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** A database address for display, without credentials. Null if it is not a PostgreSQL URL. */
export function redactedDatabase(url: string): string | null {
  try {
    const { protocol, host, pathname } = new URL(url);
    if (protocol !== 'postgres:' && protocol !== 'postgresql:') return null;
    return `${host}${pathname}`;
  } catch {
    return null;
  }
}
