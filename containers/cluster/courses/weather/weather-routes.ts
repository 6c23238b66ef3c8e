/** HTTP routes of the weather service, `GET /weather` (the course's protocol E). */
import { placeSlug, pointSlug, splitName } from '../../algorithms/place-names.ts';
import { checked } from '../../kit/http/http-request.ts';
import type { HttpResponse, HttpRequest, Route } from '../../kit/http/http-types.ts';
import type { RoleContext } from '../../kit/role-main.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import {
  weatherResponse,
  weatherQuery,
  type WeatherResponse,
  type WeatherFrom,
  type WeatherPayload,
  type WeatherErrorResponse,
  type WeatherStatus,
} from '../../../shared/protocol/weather.ts';
import {
  DEMO_ATTRIBUTION,
  OPEN_METEO_ATTRIBUTION,
  type WeatherSource,
  type WeatherSourceSetting,
} from '../../../shared/protocol/weather-limits.ts';
import { LOAD_HEADER } from '../../../shared/protocol/balancing.ts';
import type { WeatherRequest, WeatherEntry, WeatherLookups, WeatherOutcome } from './weather-lookups.ts';
import type { MasterService } from '../../master/service/master-service.ts';
import { requestKey, createWeather } from './weather-service.ts';

type Unavailable = Extract<WeatherOutcome, { kind: 'unavailable' }>;
type Options = { weather: WeatherLookups; setting: WeatherSourceSetting; nowMs(): number };

/** Returns the weather routes. Lookups run as tasks on this master's workers, and readings are stored as records. */
export function weatherRoutes(service: MasterService, context: RoleContext): Route[] {
  const { config, clock } = context;
  const options: Options = {
    weather: createWeather(service, context),
    setting: config.ORRERY_WEATHER_SOURCE,
    nowMs: () => clock.nowMs(),
  };
  return [
    {
      method: 'GET',
      path: '/weather',
      browsers: 'typed',
      summary: 'The current weather of a city, or of coordinates; every success is stored as a record',
      query: weatherQuery,
      responses: {
        200: weatherResponse,
        400: 'Neither a city nor coordinates',
        403: 'A load test may not ask the public source',
        404: 'No city of that name',
        429: 'The quota of the source is used up: which, and when to try again, with the last known value',
        503: 'The source cannot be had: why, with the last known value',
      },
      handle: (request) => lookUp(options, request),
    },
    {
      method: 'GET',
      path: '/weather/status',
      summary: 'The configured source, and whether it is paused after errors',
      handle: () => ({ status: 200, json: statusOf(options) }),
    },
  ];
}

async function lookUp(options: Options, request: HttpRequest): Promise<HttpResponse> {
  // Drop empty fields, which HTML forms submit and which would be coerced to the number 0.
  const filled = [...request.query].filter(([, value]) => value.trim() !== '');
  const { city, country, lat, lon, source: requestedSource } = checked(Object.fromEntries(filled), weatherQuery);
  if ((lat === undefined) !== (lon === undefined)) {
    throw new OrreryError('bad-request', { reason: 'lat and lon come together' });
  }
  if (city === undefined && lat === undefined) throw new OrreryError('bad-request', { reason: 'city is missing' });
  const source = chooseSource(options.setting, requestedSource);
  if (source !== 'demo' && request.headers[LOAD_HEADER] !== undefined) throw new OrreryError('load-refused');
  const outcome = await options.weather.get(requestOf({ source, city, country, latitude: lat, longitude: lon }));
  switch (outcome.kind) {
    case 'value':
      return { status: 200, json: responseOf(outcome.entry, outcome.from, outcome.ageMs) };
    case 'unknown-city':
      throw new OrreryError('unknown-city', { name: outcome.name });
    case 'unavailable':
      return unavailableResponse(options, request, source, outcome);
  }
}

/** Picks the source for a request. Only the setting `auto` lets a request choose; its default is Open-Meteo. */
function chooseSource(setting: WeatherSourceSetting, requestedSource: WeatherSource | undefined): WeatherSource {
  if (requestedSource === undefined) return setting === 'demo' ? 'demo' : 'open-meteo';
  if (setting !== 'auto' && setting !== requestedSource)
    throw new OrreryError('bad-request', { reason: `source is set to ${setting}` });
  return requestedSource;
}

/** Builds a request whose key ignores case and accents, so that different spellings of a city share one lookup. */
function requestOf(payload: WeatherPayload): WeatherRequest {
  const { source, city, country = '', latitude, longitude } = payload;
  const point = latitude === undefined || longitude === undefined ? '' : pointSlug(latitude, longitude);
  const { city: name, hint } = splitName(city ?? '');
  const slug = city === undefined ? point : placeSlug(name) || name;
  return { key: requestKey(source, [placeSlug(country), placeSlug(hint ?? ''), point], slug), payload };
}

function responseOf(entry: WeatherEntry, from: WeatherFrom, ageMs: number): WeatherResponse {
  const { reading, worker, lookupMs, stored, notStored } = entry;
  const { city, country, latitude, longitude, temperature_c, observed_at, source, took, ...extraFields } = reading;
  const courseFields = { city, country, latitude, longitude, temperature_c, observed_at, source };
  return {
    ...courseFields,
    age_s: Math.round(ageMs / 1_000),
    record: stored?.record ?? null,
    ...extraFields,
    attribution: source === 'demo' ? DEMO_ATTRIBUTION : OPEN_METEO_ATTRIBUTION,
    way: {
      from,
      worker,
      replicas: [...(stored?.replicas ?? [])],
      lookup_ms: lookupMs,
      geocoding_ms: took.geocoding_ms,
      forecast_ms: took.forecast_ms,
      store_ms: stored?.storeMs ?? null,
      not_stored: notStored,
    },
  };
}

/** Builds the error response, with the last known reading, the time to retry and, if allowed, a demo source link. */
function unavailableResponse(
  { setting, nowMs }: Options,
  request: HttpRequest,
  source: WeatherSource,
  outcome: Unavailable,
): HttpResponse {
  const { quota, retryAtMs, last } = outcome;
  const retryAfterS = retryAtMs === null ? null : Math.max(1, Math.ceil((retryAtMs - nowMs()) / 1_000));
  const error = errorOf(outcome);
  const demoQuery = new URLSearchParams(request.query);
  demoQuery.set('source', 'demo');
  const body: WeatherErrorResponse = {
    ...error.toBody(),
    last: last === null ? null : responseOf(last.entry, 'cache', last.ageMs),
    ...(retryAtMs === null ? {} : { retry_at: new Date(retryAtMs).toISOString() }),
    ...(retryAfterS === null ? {} : { retry_after_s: retryAfterS }),
    ...(quota === null ? {} : { quota }),
    ...(setting === 'auto' && source !== 'demo' && outcome.who === 'source'
      ? { offer: { source: 'demo' as const, url: `/weather?${demoQuery.toString()}` } }
      : {}),
  };
  const headers: Record<string, string> = retryAfterS === null ? {} : { 'Retry-After': String(retryAfterS) };
  return { status: error.status, headers, json: body };
}

function errorOf({ who, reason, quota, retryAtMs }: Unavailable): OrreryError {
  if (who === 'workers') return new OrreryError('no-worker');
  const when = retryAtMs === null ? 'in a moment' : `at ${new Date(retryAtMs).toISOString().slice(0, 19)}Z`;
  if (quota === null) return new OrreryError('weather-unavailable', { reason, when });
  return new OrreryError('weather-quota', { span: quota, reason, when });
}

function statusOf({ weather, setting, nowMs }: Options): WeatherStatus {
  const { entries, restsUntilMs, quota } = weather;
  const isPast = (untilMs: number): boolean => untilMs <= nowMs();
  return {
    setting,
    cached: entries.size,
    resting_until: restsUntilMs === null || isPast(restsUntilMs) ? null : new Date(restsUntilMs).toISOString(),
    quota:
      quota === null || isPast(quota.untilMs)
        ? null
        : { span: quota.span, until: new Date(quota.untilMs).toISOString() },
  };
}
