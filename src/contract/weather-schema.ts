/** RPC types for weather lookups. */
import { z } from 'zod';
import type { WeatherResponse, WeatherErrorResponse, WeatherStatus } from '#protocol/weather.ts';
import { CITY_LENGTH_MAX, WEATHER_SOURCES } from '#protocol/weather-limits.ts';
import type { MirrorStatus, WeatherPoint } from '#protocol/weather-record.ts';
import type { UserRequest } from '#core/shared/state/journal.ts';

export type { WeatherSeen } from '#protocol/weather-record.ts';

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

export type WeatherOverview = { master: WeatherStatus | null; mirror: MirrorStatus };
