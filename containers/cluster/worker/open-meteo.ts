/**
 * Open-Meteo client: geocoding (/v1/search) and current weather (/v1/forecast with `current`). Formats:
 * https://open-meteo.com/en/docs/geocoding-api and https://open-meteo.com/en/docs. Its responses omit fields that have
 * no value.
 */
import type { FoundPlace } from './city-search.ts';
import { fetchJson, LookupFailed, type FetchLimits } from './weather-http.ts';

const TIMEOUT_MS = 5_000;
const BYTES_MAX = 512 * 1024;
/** Number of search results requested. It is the API's maximum, because small towns rank far below larger namesakes. */
const RESULTS = 100;
const CURRENT = 'temperature_2m,relative_humidity_2m,is_day,weather_code,wind_speed_10m';

export type Current = {
  temperature_c: number;
  weather_code: number | null;
  is_day: boolean | null;
  humidity_percent: number | null;
  wind_kmh: number | null;
  observed_at: string;
};

/**
 * Returns the places whose name starts with `name`, best match first. Both main names and names in `language` are
 * searched. If the results include settlements, other places are dropped. Results without a name or coordinates are
 * skipped. Throws `LookupFailed`.
 */
export async function geocode(
  base: string,
  { name, language, countryCode }: { name: string; language: string; countryCode: string | null },
  signal: AbortSignal,
): Promise<FoundPlace[]> {
  const url = buildUrl(base, '/v1/search', { name, count: String(RESULTS), language, format: 'json' });
  if (countryCode !== null) url.searchParams.set('countryCode', countryCode);
  const response = fieldsOf(await fetchJson(url, limits(signal)), 'the geocoding answer');
  const results = response['results'];
  // The service omits `results` when nothing matches.
  if (results === undefined) return [];
  if (!Array.isArray(results)) throw malformed('results is not a list');
  const places = results.flatMap((result: unknown) => readPlace(result) ?? []);
  if (places.length === 0 && results.length > 0) throw malformed('no result has a name and coordinates');
  const settlements = places.filter(({ isSettlement }) => isSettlement);
  return (settlements.length > 0 ? settlements : places).map(({ place }) => place);
}

/** Returns the English name of a place, given its id from a search. Throws `LookupFailed`. */
export async function englishName(base: string, id: number, signal: AbortSignal): Promise<string> {
  const url = buildUrl(base, '/v1/get', { id: String(id), language: 'en', format: 'json' });
  const { name } = fieldsOf(await fetchJson(url, limits(signal)), 'the place');
  if (typeof name !== 'string' || name === '') throw malformed('the place has no name');
  return name.slice(0, 200);
}

/** The current weather at a point (degrees). Throws `LookupFailed`. */
export async function fetchCurrent(
  base: string,
  latitude: number,
  longitude: number,
  signal: AbortSignal,
): Promise<Current> {
  const url = buildUrl(base, '/v1/forecast', {
    latitude: String(latitude),
    longitude: String(longitude),
    current: CURRENT,
    timezone: 'GMT',
  });
  const response = fieldsOf(await fetchJson(url, limits(signal)), 'the forecast answer');
  const current = fieldsOf(response['current'], 'current');
  const temperature = current['temperature_2m'];
  if (typeof temperature !== 'number' || temperature < -100 || temperature > 70) {
    throw new LookupFailed('no-reading', 'the service has no temperature for this place');
  }
  const isDay = numberOrNull(current['is_day']);
  return {
    temperature_c: temperature,
    weather_code: integerOrNull(current['weather_code']),
    is_day: isDay === null ? null : isDay === 1,
    humidity_percent: numberOrNull(current['relative_humidity_2m']),
    wind_kmh: numberOrNull(current['wind_speed_10m']),
    observed_at: readTime(current['time']),
  };
}

function readPlace(value: unknown): { place: FoundPlace; isSettlement: boolean } | null {
  if (typeof value !== 'object' || value === null) return null;
  const result = value as Record<string, unknown>;
  const { name, latitude, longitude } = result;
  if (typeof name !== 'string' || typeof latitude !== 'number' || typeof longitude !== 'number') return null;
  const code = textOrEmpty(result['feature_code']);
  const place: FoundPlace = {
    id: numberOrNull(result['id']) ?? 0,
    city: name.slice(0, 200),
    region: textOrEmpty(result['admin1']),
    country: textOrEmpty(result['country']),
    country_code: textOrEmpty(result['country_code']),
    latitude,
    longitude,
    population: numberOrNull(result['population']) ?? 0,
  };
  // GeoNames feature codes that start with PPL mean a populated place.
  return { place, isSettlement: code === '' || code.startsWith('PPL') };
}

/** Converts a GMT time such as `2026-03-26T16:15` to an ISO 8601 timestamp. Throws `LookupFailed` if it is invalid. */
function readTime(time: unknown): string {
  const atMs = typeof time === 'string' ? Date.parse(`${time}:00Z`) : Number.NaN;
  // Format the date again and compare, because Date.parse accepts an invalid date such as 31 February and rolls it over
  // into March.
  if (Number.isNaN(atMs) || new Date(atMs).toISOString() !== `${String(time)}:00.000Z`)
    throw new LookupFailed(
      'no-reading',
      `the service gives ${JSON.stringify(time) ?? 'nothing'} as the time of its value`,
    );
  return `${String(time)}:00Z`;
}

function buildUrl(base: string, path: string, query: Record<string, string>): URL {
  const url = new URL(base.replace(/\/+$/, '') + path);
  url.search = new URLSearchParams(query).toString();
  return url;
}

const limits = (signal: AbortSignal): FetchLimits => ({ timeoutMs: TIMEOUT_MS, bytesMax: BYTES_MAX, signal });
const numberOrNull = (value: unknown): number | null =>
  typeof value === 'number' && Number.isFinite(value) ? value : null;
const integerOrNull = (value: unknown): number | null => (Number.isSafeInteger(value) ? Number(value) : null);
const textOrEmpty = (value: unknown): string => (typeof value === 'string' ? value.slice(0, 200) : '');

function fieldsOf(value: unknown, label: string): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw malformed(`${label} is not an object`);
  return value as Record<string, unknown>;
}

function malformed(reason: string): LookupFailed {
  return new LookupFailed('bad-answer', `the service answered in another form: ${reason}`);
}
