/** RPC types for weather lookups. */
import { z } from 'zod';
import type { WeatherResponse, WeatherErrorResponse, WeatherStatus } from '#protocol/weather.ts';
import { CITY_LENGTH_MAX, WEATHER_SOURCES } from '#protocol/weather-limits.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';
import type { WeatherPoint } from '#core/cluster/weather/weather-points.ts';

const name = z.string().min(1).max(CITY_LENGTH_MAX);

export type WeatherLookupInput = z.infer<typeof weatherLookupInput>;
export const weatherLookupInput = z.strictObject({
  city: name.optional(),
  country: name.optional(),
  latitude: z.number().min(-90).max(90).optional(),
  longitude: z.number().min(-180).max(180).optional(),
  source: z.enum(WEATHER_SOURCES),
});

/** The result of a weather lookup. On success, `answer` is set. Otherwise `refusal` holds the cluster's reason. */
export type WeatherLookupResult = {
  request: UserRequest;
  answer: WeatherResponse | null;
  refusal: WeatherErrorResponse | null;
};

export const weatherHistoryQuery = z.strictObject({ slug: z.string().min(1).max(200) });

/** A city's weather history, oldest point first, downsampled to at most 150 points. */
export type WeatherHistory = { points: WeatherPoint[]; stored: number; servedFrom: 'records' | 'postgres' };

/** The fields of a stored weather record that the window needs. */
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

export type WeatherOverview = { master: WeatherStatus | null; mirror: MirrorStatus };
