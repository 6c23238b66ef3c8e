/** The panel's weather requests: lookups at the master, stored values at the headnode. */
import { compareText } from '#containers/cluster/mirror/mirror-plan.ts';
import { readValues } from '#containers/cluster/mirror/weather-records.ts';
import type { RecordListResponse } from '#containers/cluster/protocol/records.ts';
import type { WeatherResponse, WeatherErrorResponse, WeatherStatus } from '#protocol/weather.ts';
import { WEATHER_PREFIX } from '#protocol/weather-limits.ts';
import { readWeatherRecord, type WeatherPoint, type WeatherSeen } from '#protocol/weather-record.ts';
import type { WeatherLookupResult, WeatherLookupInput } from '#contract/weather-schema.ts';
import { jsonOf, getJson, type Endpoints } from '../../shared/system/node-http.ts';
import { sendUserRequest, type RecordRequest } from '../nodes/user-request.ts';

/**
 * Timeout of a weather lookup. The master responds within 15 s even if the weather source is slow, so this must be
 * longer.
 */
const LOOKUP_TIMEOUT_MS = 20_000;
const PAGE_SIZE = 1_000;
const SEEN_MAX = 100;
/** Default time range of a chart. */
const RECENT_MS = 14 * 86_400_000;

/** Looks up the weather. Never rejects: an error from the cluster is part of the result. */
export async function lookUpWeather(
  { master }: Endpoints,
  { city, country, latitude, longitude, source }: WeatherLookupInput,
  recordRequest: RecordRequest,
): Promise<WeatherLookupResult> {
  const query = new URLSearchParams({ source });
  if (city !== undefined) query.set('city', city);
  if (country !== undefined) query.set('country', country);
  if (latitude !== undefined) query.set('lat', String(latitude));
  if (longitude !== undefined) query.set('lon', String(longitude));
  let answer: WeatherResponse | null = null;
  let refusal: WeatherErrorResponse | null = null;
  const sent = sendUserRequest(
    {
      kind: 'weather',
      subject: city ?? `${latitude}, ${longitude}`,
      method: 'GET',
      base: master,
      path: `/weather?${query.toString()}`,
      timeoutMs: LOOKUP_TIMEOUT_MS,
    },
    (response) => {
      answer = jsonOf(response) as WeatherResponse;
      const { worker, replicas, from } = answer.way;
      return {
        answer: `${answer.temperature_c} °C (${answer.source})`,
        ...(from !== 'cache' && { worker, replicas }),
      };
    },
    (response) => {
      refusal = { last: null, ...(jsonOf(response) as Omit<WeatherErrorResponse, 'last'>) };
    },
  );
  return { request: await recordRequest(sent), answer, refusal };
}

/** Reads the master's weather source and backoff state; null if the master does not respond. */
export function readWeatherStatus({ master }: Endpoints): Promise<WeatherStatus | null> {
  return getJson<WeatherStatus>(master, '/weather/status').catch(() => null);
}

/** A city's recent values, or all of its values if none is recent; oldest first. */
export async function storedWeather(endpoints: Endpoints, slug: string, nowMs: number): Promise<WeatherPoint[]> {
  const prefix = `${WEATHER_PREFIX}${slug}/`;
  const recent = await pointsFrom(endpoints, prefix, prefix + new Date(nowMs - RECENT_MS).toISOString());
  return recent.length > 0 ? recent : pointsFrom(endpoints, prefix, null);
}

async function pointsFrom(endpoints: Endpoints, prefix: string, from: string | null): Promise<WeatherPoint[]> {
  const listed = await list(endpoints, { prefix, from, values: true });
  return listed.flatMap(({ key, version, value }) => {
    const record = readWeatherRecord(value);
    if (record === null) return [];
    const { observed_at, temperature_c, source } = record;
    return [{ key, version, atMs: Date.parse(observed_at), temperature_c, source }];
  });
}

/** The cities that have been looked up, each with its newest value; the most recent first. */
export async function seenCities(endpoints: Endpoints): Promise<WeatherSeen[]> {
  const newest = new Map<string, string>();
  for (const { key } of await list(endpoints, {})) newest.set(key.slice(0, key.lastIndexOf('/')), key);
  // Each key ends with its timestamp, so sort by that suffix.
  const byTime = [...newest.values()].sort((a, b) => compareText(timeIn(a), timeIn(b)));
  const values = await readValues(endpoints.headnode, byTime.slice(-SEEN_MAX));
  return values
    .flatMap((storedValue) => readWeatherRecord(storedValue?.value) ?? [])
    .toSorted((a, b) => b.observed_at.localeCompare(a.observed_at));
}

const timeIn = (key: string): string => key.slice(key.lastIndexOf('/') + 1);

/** Lists the weather records in key order, starting after the key `from`. */
async function list(
  { headnode }: Endpoints,
  { prefix = WEATHER_PREFIX, from = null as string | null, values = false },
): Promise<RecordListResponse['records']> {
  const all: RecordListResponse['records'] = [];
  let after = from;
  for (;;) {
    const query = new URLSearchParams({ prefix, limit: String(PAGE_SIZE), values: String(values) });
    if (after !== null) query.set('after', after);
    const { records, next } = await getJson<RecordListResponse>(headnode, `/records?${query.toString()}`);
    all.push(...records);
    if (next === null) return all;
    after = next;
  }
}
