/** Stored weather records, and the state of their mirror in PostgreSQL. */
import { z } from 'zod';
import { WEATHER_SOURCES, type WeatherSource } from './weather-limits.ts';

export type WeatherPoint = { key: string; version: number; atMs: number; temperature_c: number; source: WeatherSource };

/** The fields of a stored weather record that the window and the mirror need. */
const weatherSeen = z.object({
  slug: z.string(),
  city: z.string(),
  region: z.string().catch(''),
  country: z.string().catch(''),
  latitude: z.number(),
  longitude: z.number(),
  temperature_c: z.number(),
  /** WMO weather code. */
  weather_code: z.int().min(0).max(99).nullable().catch(null),
  observed_at: z.iso.datetime(),
  source: z.enum(WEATHER_SOURCES),
});
export type WeatherSeen = z.infer<typeof weatherSeen>;

/** Parses a stored weather record. Returns null for any other value, because any client can write arbitrary records. */
export const readWeatherRecord = (value: unknown): WeatherSeen | null => weatherSeen.safeParse(value).data ?? null;

/**
 * State of the PostgreSQL database that mirrors the weather records. It is `off` if no database is configured, and
 * `waiting` if no cluster is running. It is `lost` while the database is unreachable, and catches up afterwards.
 */
export type MirrorStatus = {
  state: 'off' | 'waiting' | 'connecting' | 'mirroring' | 'lost';
  /** The database's address, with the password removed. */
  database: string | null;
  /** Number of record versions in the database at the last poll. */
  mirrored: number;
  lastMirroredAtMs: number | null;
  trouble: string | null;
  /**
   * Records that the database has rejected since it was configured: their count, and the last one's key and reason.
   * Null if there are none.
   */
  leftOut: { count: number; key: string; reason: string } | null;
};
