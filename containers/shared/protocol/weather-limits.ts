/** Constants and limits of the weather lookup. Separate from the schemas so that workers need no schema library. */

/** Data sources. Every reading and record names its source. */
export const WEATHER_SOURCES = ['open-meteo', 'demo'] as const;
export type WeatherSource = (typeof WEATHER_SOURCES)[number];

/**
 * Choices for the weather data source. `auto` uses the real source and offers demo data while that is unavailable.
 * `open-meteo` uses only the real source, and `demo` only demo data.
 */
export const WEATHER_SOURCE_SETTINGS = ['auto', 'open-meteo', 'demo'] as const;
export type WeatherSourceSetting = (typeof WEATHER_SOURCE_SETTINGS)[number];

/** Attribution that must be shown with Open-Meteo's data (CC BY 4.0). */
export const OPEN_METEO_ATTRIBUTION = 'Weather data by Open-Meteo.com';
export const DEMO_ATTRIBUTION = 'Demonstration: made up by a model, not measured';

export const CITY_LENGTH_MAX = 200;
export const CANDIDATES_MAX = 10;
/** Prefix of the record keys under which readings are stored: `weather/<normalised city>/<observed time>`. */
export const WEATHER_PREFIX = 'weather/';

/**
 * Failure codes of a lookup, used as the prefix of the task's error (`quota-hour: …`). `no-reading` means that the source
 * works, but has no data for the requested place.
 */
export const WEATHER_FAILURES = [
  'unknown-city',
  'no-reading',
  'quota-minute',
  'quota-hour',
  'quota-day',
  'source-down',
  'bad-answer',
] as const;
export type WeatherFailure = (typeof WEATHER_FAILURES)[number];

export type QuotaSpan = 'minute' | 'hour' | 'day';
