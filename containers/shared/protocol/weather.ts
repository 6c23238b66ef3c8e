/** Types of the weather lookup: its HTTP API and the task that performs it. */
import { z } from 'zod';
import type { ErrorBody } from './errors.ts';
import { CITY_LENGTH_MAX, WEATHER_SOURCES } from './weather-limits.ts';
import type { QuotaSpan, WeatherSourceSetting } from './weather-limits.ts';

const city = z.string().trim().min(1).max(CITY_LENGTH_MAX);
const latitude = z.number().min(-90).max(90);
const longitude = z.number().min(-180).max(180);

/**
 * Payload of a `weather` task: a city, coordinates, or both. With both, the task uses the nearest city of that name.
 */
export const weatherPayload = z
  .strictObject({
    source: z.enum(WEATHER_SOURCES),
    city: city.optional(),
    country: city.optional(),
    latitude: latitude.optional(),
    longitude: longitude.optional(),
  })
  .refine((payload) => (payload.latitude === undefined) === (payload.longitude === undefined), {
    message: 'latitude and longitude come together',
  })
  .refine((payload) => payload.city !== undefined || payload.latitude !== undefined, {
    message: 'a city or coordinates are needed',
  });
export type WeatherPayload = z.infer<typeof weatherPayload>;

/** Query of GET /weather. */
export const weatherQuery = z.strictObject({
  city: city.optional(),
  /** The country, as an ISO 3166-1 alpha-2 code or as its name in English, French, Spanish or German. */
  country: city.optional(),
  lat: z.coerce.number().min(-90).max(90).optional(),
  lon: z.coerce.number().min(-180).max(180).optional(),
  /** Overrides the configured weather source for this request. */
  source: z.enum(WEATHER_SOURCES).optional(),
});

const number = z.number();
/** A place that matches the requested name. */
const candidate = z.object({
  city: z.string(),
  region: z.string(),
  country: z.string(),
  country_code: z.string(),
  latitude: number,
  longitude: number,
});
export type WeatherCandidate = z.infer<typeof candidate>;

const reading = candidate.extend({
  /** The place's normalized name, as used in record keys. */
  slug: z.string(),
  temperature_c: number,
  /** WMO code 4677 as Open-Meteo gives it: 0 clear … 99 thunderstorm with hail. */
  weather_code: number.nullable(),
  is_day: z.boolean().nullable(),
  humidity_percent: number.nullable(),
  wind_kmh: number.nullable(),
  /** Time of the observation, in ISO 8601 and UTC. */
  observed_at: z.string(),
  source: z.enum(WEATHER_SOURCES),
  /** All places with that name, the selected one first; absent if there is only one. */
  candidates: z.array(candidate).exactOptional(),
});
/**
 * JSON result of a `weather` task, from which the stored record is built. `took` holds the response times of the
 * weather service's two APIs.
 */
export type WeatherReading = z.infer<typeof reading> & { took: { geocoding_ms: number; forecast_ms: number } };

/**
 * Where a reading came from. `source`: fetched for this request. `shared`: fetched for a concurrent request. `cache`:
 * fetched earlier.
 */
export type WeatherFrom = 'source' | 'shared' | 'cache';

/** 200 response of GET /weather. */
export const weatherResponse = reading.extend({
  /** Seconds since the reading was fetched from the source. */
  age_s: number,
  /** Key of the record that holds the reading; null if it has not been stored. */
  record: z.string().nullable(),
  attribution: z.string(),
  /** Provenance: which node fetched the reading, where it was stored, and how long each stage took in ms. */
  way: z.object({
    from: z.enum(['source', 'shared', 'cache']),
    worker: z.string().nullable(),
    replicas: z.array(z.string()),
    lookup_ms: number,
    geocoding_ms: number,
    forecast_ms: number,
    store_ms: number.nullable(),
    not_stored: z.string().nullable(),
  }),
});
export type WeatherResponse = z.infer<typeof weatherResponse>;

/** 503 and 429 responses of GET /weather: the error, the last known value, and when to retry. */
export type WeatherErrorResponse = ErrorBody & {
  last: WeatherResponse | null;
  retry_at?: string;
  retry_after_s?: number;
  /** Which of the source's quotas is exhausted. */
  quota?: QuotaSpan;
  /** URL of the same lookup using demo data. */
  offer?: { source: 'demo'; url: string };
};

/** Response of GET /weather/status. */
export type WeatherStatus = {
  setting: WeatherSourceSetting;
  cached: number;
  /** End of the circuit breaker's cooldown, before which the source is not called; null if there is no cooldown. */
  resting_until: string | null;
  quota: { span: QuotaSpan; until: string } | null;
};
