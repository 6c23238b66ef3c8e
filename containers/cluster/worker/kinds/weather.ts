/**
 * The `weather` task geocodes a place and fetches its current weather. The result is a WeatherReading as JSON. Errors
 * start with their code (`unknown-city: …`). The queue does not retry them, because the master decides centrally when
 * to call the weather service again. The `demo` source generates its data without a network.
 */
import { findDemoCities } from '../../algorithms/demo-cities.ts';
import { demoWeather } from '../../algorithms/demo-weather.ts';
import {
  choosePlace,
  countryCode,
  matchesHint,
  pointSlug,
  splitAtCountry,
  splitName,
  type PlaceChoice,
  type GeoPlace,
  type PlaceQuery,
} from '../../algorithms/place-names.ts';
import type { WeatherCandidate, WeatherPayload, WeatherReading } from '../../../shared/protocol/weather.ts';
import { CANDIDATES_MAX } from '../../../shared/protocol/weather-limits.ts';
import { findCity, type CitySearch } from '../city-search.ts';
import { englishName, fetchCurrent, geocode } from '../open-meteo.ts';
import { LookupFailed } from '../weather-http.ts';
import type { KindContext, RunKind } from './kind.ts';

/** Interval between demo observations; short enough to watch a chart grow. */
const DEMO_STEP_MS = 20_000;
/**
 * Shifts demo timestamps off the full minute. Real observations fall on full minutes, so demo data never overwrites a
 * real record.
 */
const DEMO_OFFSET_MS = 10_000;

export const weather: RunKind<WeatherPayload> = async (payload, context) => {
  try {
    const reading = await (payload.source === 'demo' ? lookUpDemo(payload, context) : lookUp(payload, context));
    return { ok: true, result: JSON.stringify(reading) };
  } catch (error) {
    if (!(error instanceof LookupFailed)) throw error;
    return { ok: false, error: `${error.failure}: ${error.message}`, retry: false };
  }
};

async function lookUp(payload: WeatherPayload, context: KindContext): Promise<WeatherReading> {
  const { signal, nowMs } = context;
  const { geocoding, forecast } = context.weather;
  const startedMs = nowMs();
  const search: CitySearch = {
    search: (name, language, code) => geocode(geocoding, { name, language, countryCode: code }, signal),
    nameOf: (id) => englishName(geocoding, id, signal),
  };
  const choice = await resolvePlace(payload, (selection) => locate(selection, search));
  const locatedMs = nowMs();
  const { latitude, longitude } = choice.chosen;
  const current = await fetchCurrent(forecast, latitude, longitude, signal);
  const took = { geocoding_ms: locatedMs - startedMs, forecast_ms: nowMs() - locatedMs };
  return { ...placeFields(choice), ...current, source: 'open-meteo', took };
}

async function lookUpDemo(payload: WeatherPayload, { nowMs }: KindContext): Promise<WeatherReading> {
  const choice = await resolvePlace(payload, (selection) => choosePlace(findDemoCities(selection.city), selection));
  const { latitude, longitude } = choice.chosen;
  const atMs = Math.floor((nowMs() - DEMO_OFFSET_MS) / DEMO_STEP_MS) * DEMO_STEP_MS + DEMO_OFFSET_MS;
  const observed_at = new Date(atMs).toISOString().replace('.000', '');
  const took = { geocoding_ms: 0, forecast_ms: 0 };
  return { ...placeFields(choice), ...demoWeather(latitude, longitude, atMs), observed_at, source: 'demo', took };
}

/**
 * Resolves the payload to a place. Tries the whole name first, then treats its last words as a country or region, as in
 * `Paris Texas`. Throws `unknown-city` if neither matches.
 */
async function resolvePlace(
  payload: WeatherPayload,
  find: (selection: PlaceQuery) => PlaceChoice | null | Promise<PlaceChoice | null>,
): Promise<PlaceChoice> {
  if (payload.city === undefined) return pointOf(payload);
  const query = queryOf(payload);
  const parts = query.hint === null ? splitAtCountry(query.city) : null;
  const choice = (await find(query)) ?? (parts && (await find({ ...query, ...parts })));
  if (choice === null) throw new LookupFailed('unknown-city', nameOf(query));
  return choice;
}

async function locate(query: PlaceQuery, search: CitySearch): Promise<PlaceChoice | null> {
  const { hint } = query;
  const { found, selection } = await findCity(search, query, null);
  const hasHintMatch = hint === null || found.some((place) => matchesHint(place, hint));
  const code = hasHintMatch ? null : countryCode(hint.split(/[,，]/).at(-1) ?? '');
  if (code === null) return choosePlace(found, selection);
  // No result is in the requested country. Search again within that country, because a small town may be beyond the
  // first page of results.
  const inCountry = await findCity(search, query, code);
  return choosePlace([...found, ...inCountry.found], inCountry.selection);
}

/** Builds an unnamed place from coordinates alone. */
function pointOf({ latitude = 0, longitude = 0 }: WeatherPayload): PlaceChoice {
  const slug = pointSlug(latitude, longitude);
  const chosen = { city: slug, region: '', country: '', country_code: '', latitude, longitude, population: 0 };
  return { chosen, slug, alternatives: [chosen] };
}

function queryOf({ city = '', country, latitude, longitude }: WeatherPayload): PlaceQuery {
  const parts = splitName(city);
  const near = latitude === undefined || longitude === undefined ? null : { latitude, longitude };
  return { city: parts.city, hint: country ?? parts.hint, near };
}

function nameOf({ city, hint, near }: PlaceQuery): string {
  const where = near === null ? '' : ` near ${near.latitude}, ${near.longitude}`;
  return `${hint === null ? city : `${city}, ${hint}`}${where}`;
}

function placeFields({
  chosen,
  slug,
  alternatives,
}: PlaceChoice): WeatherCandidate & Pick<WeatherReading, 'slug' | 'candidates'> {
  const candidates = alternatives.slice(0, CANDIDATES_MAX).map(toCandidate);
  return { ...toCandidate(chosen), slug, ...(candidates.length > 1 ? { candidates } : {}) };
}

function toCandidate({ city, region, country, country_code, latitude, longitude }: GeoPlace): WeatherCandidate {
  return { city, region, country, country_code, latitude, longitude };
}
