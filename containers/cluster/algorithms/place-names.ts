/** Place names: normalisation, slugs for record keys, and disambiguation. */
import { foldText } from './fold-text.ts';

export type GeoPlace = {
  city: string;
  region: string;
  country: string;
  country_code: string;
  latitude: number;
  longitude: number;
  population: number;
};

const SLUG_LENGTH_MAX = 80;
const EARTH_RADIUS_KM = 6_371;
/** When a query includes coordinates, a city must be within this distance of them to match. */
const NEAR_KM = 100;

/**
 * Converts a name to a slug: lower case, no accents or punctuation, and words joined by hyphens (`São Paulo` becomes
 * `sao-paulo`). Letters of non-Latin scripts are kept.
 */
export function placeSlug(name: string): string {
  return foldText(name)
    .replaceAll(/[^\p{L}\p{M}\p{N}]+/gu, '-')
    .replaceAll(/^-+|-+$/g, '')
    .slice(0, SLUG_LENGTH_MAX);
}

/** Great-circle distance in km (haversine formula). */
export function distanceKm(
  a: { latitude: number; longitude: number },
  b: { latitude: number; longitude: number },
): number {
  const radians = (degrees: number): number => (degrees * Math.PI) / 180;
  const sinSquaredHalf = (from: number, to: number): number => Math.sin(radians(to - from) / 2) ** 2;
  const haversine =
    sinSquaredHalf(a.latitude, b.latitude) +
    Math.cos(radians(a.latitude)) * Math.cos(radians(b.latitude)) * sinSquaredHalf(a.longitude, b.longitude);
  return 2 * EARTH_RADIUS_KM * Math.asin(Math.min(1, Math.sqrt(haversine)));
}

/** Splits `Paris, TX` or `Paris (Texas)` into the city and a region or country hint. Other names have no hint. */
export function splitName(input: string): { city: string; hint: string | null } {
  const name = input.replace(/\s*[(（]([^()（）]*)[)）]\s*$/, ', $1');
  const comma = name.search(/[,，]/);
  if (comma < 0) return { city: name.trim(), hint: null };
  const hint = name.slice(comma + 1).trim();
  return { city: name.slice(0, comma).trim(), hint: hint === '' ? null : hint };
}

const LANGUAGES = ['en', 'fr', 'es', 'de'];
/** Country codes by the slug of an informal country name. */
const COMMON_NAMES = new Map(Object.entries({ usa: 'us', uk: 'gb', 'great-britain': 'gb', england: 'gb' }));

/** Splits a name that ends in a country or region, such as `Paris France`; null for other names. */
export function splitAtCountry(name: string): { city: string; hint: string } | null {
  const words = name.trim().split(/\s+/);
  for (let at = 1; at < words.length; at++) {
    const hint = words.slice(at).join(' ');
    if (countryCode(hint) !== null || REGION_NAMES.has(placeSlug(hint)))
      return { city: words.slice(0, at).join(' '), hint };
  }
  return null;
}

/**
 * Whether every comma-separated part of `hint` names the place's country or region. A country matches by code, or by
 * its name in one of `LANGUAGES`. A region matches by name or abbreviation.
 */
export function matchesHint(place: GeoPlace, hint: string): boolean {
  return hint.split(/[,，]/).every((part) => matchesPart(place, part));
}

function matchesPart(place: GeoPlace, hint: string): boolean {
  const query = placeSlug(hint);
  const code = place.country_code.toLowerCase();
  if (query === '' || query === code || COMMON_NAMES.get(query) === code) return true;
  const region = placeSlug(place.region);
  if (placeSlug(place.country) === query || region === query) return true;
  if (region !== '' && REGIONS[code]?.get(query) === region) return true;
  return LANGUAGES.some((language) => placeSlug(countryName(code, language)) === query);
}

/** Common region abbreviations and their names, by country. */
const REGIONS: Record<string, ReadonlyMap<string, string>> = {
  us: regionsOf(
    'AL Alabama,AK Alaska,AZ Arizona,AR Arkansas,CA California,CO Colorado,CT Connecticut,DE Delaware,DC District of Columbia,' +
      'FL Florida,GA Georgia,HI Hawaii,ID Idaho,IL Illinois,IN Indiana,IA Iowa,KS Kansas,KY Kentucky,LA Louisiana,ME Maine,' +
      'MD Maryland,MA Massachusetts,MI Michigan,MN Minnesota,MS Mississippi,MO Missouri,MT Montana,NE Nebraska,NV Nevada,' +
      'NH New Hampshire,NJ New Jersey,NM New Mexico,NY New York,NC North Carolina,ND North Dakota,OH Ohio,OK Oklahoma,' +
      'OR Oregon,PA Pennsylvania,RI Rhode Island,SC South Carolina,SD South Dakota,TN Tennessee,TX Texas,UT Utah,VT Vermont,' +
      'VA Virginia,WA Washington,WV West Virginia,WI Wisconsin,WY Wyoming',
  ),
  ca: regionsOf(
    'AB Alberta,BC British Columbia,MB Manitoba,NB New Brunswick,NL Newfoundland and Labrador,NS Nova Scotia,' +
      'NT Northwest Territories,NU Nunavut,ON Ontario,PE Prince Edward Island,QC Quebec,SK Saskatchewan,YT Yukon',
  ),
  au: regionsOf(
    'ACT Australian Capital Territory,NSW New South Wales,NT Northern Territory,QLD Queensland,SA South Australia,' +
      'TAS Tasmania,VIC Victoria,WA Western Australia',
  ),
};
const REGION_NAMES: ReadonlySet<string> = new Set(Object.values(REGIONS).flatMap((regions) => [...regions].flat()));

function regionsOf(list: string): ReadonlyMap<string, string> {
  return new Map(
    list.split(',').map((region) => {
      const [code = '', ...name] = region.split(' ');
      return [code.toLowerCase(), placeSlug(name.join(' '))];
    }),
  );
}

let codesByName: ReadonlyMap<string, string> | null = null;

/** Returns the two-letter code for a country's code or name; null if the country is unknown. */
export function countryCode(hint: string): string | null {
  const query = placeSlug(hint);
  const code = COMMON_NAMES.get(query) ?? hint;
  if (/^[a-z]{2}$/i.test(code)) return code.toUpperCase();
  codesByName ??= buildCodesByName();
  return codesByName.get(query) ?? null;
}

function buildCodesByName(): Map<string, string> {
  const letters = Array.from({ length: 26 }, (_, at) => String.fromCharCode(65 + at));
  const codes = letters
    .flatMap((first) => letters.map((second) => first + second))
    // Skip obsolete codes, which have the name of their successor: DD is "Germany" too.
    .filter((code) => new Intl.Locale(`und-${code}`).region === code);
  const names = new Map<string, string>();
  for (const language of LANGUAGES) {
    for (const code of codes) {
      const name = placeSlug(countryName(code, language));
      if (!names.has(name)) names.set(name, code);
    }
  }
  return names;
}

/** Returns a country's name in the given language, or the code itself if it is not a known country code. */
export function countryName(code: string, language = 'en'): string {
  const upper = code.toUpperCase();
  if (!/^[A-Z]{2}$/.test(upper)) return code;
  return new Intl.DisplayNames([language], { type: 'region' }).of(upper) ?? upper;
}

export type PlaceQuery = { city: string; hint: string | null; near: { latitude: number; longitude: number } | null };
export type PlaceChoice = { chosen: GeoPlace; slug: string; alternatives: GeoPlace[] };

/**
 * Picks one place from search results that are ordered by relevance. The candidates are all exact name matches, plus
 * the first result, whose name may be in another language. If the query has coordinates, the nearest candidate wins;
 * otherwise the most populous does. Returns null if none fits. `alternatives` lists all fitting places with the winner's
 * name, starting with the winner.
 */
export function choosePlace(results: readonly GeoPlace[], query: PlaceQuery): PlaceChoice | null {
  const [best] = results;
  if (best === undefined) return null;
  const name = placeSlug(query.city);
  const candidates = results.filter((place) => place === best || placeSlug(place.city) === name);
  const { hint, near } = query;
  // Prefer the candidates in the requested country or region (`hint`). If there are none, accept any result there, even
  // one with a different name.
  const fits = (place: GeoPlace): boolean => hint === null || matchesHint(place, hint);
  const pool = candidates.some(fits) ? candidates.filter(fits) : results.filter(fits);
  const fitting = near === null ? pool : pool.filter((place) => distanceKm(place, near) <= NEAR_KM);
  const ranked = fitting.toSorted(
    near === null
      ? (a, b) => b.population - a.population
      : (a, b) => distanceKm(a, near) - distanceKm(b, near) || b.population - a.population,
  );
  const [chosen] = ranked;
  if (chosen === undefined) return null;
  const alternatives = ranked.filter((place) => placeSlug(place.city) === placeSlug(chosen.city));
  return { chosen, slug: slugOf(chosen, results), alternatives };
}

/**
 * Returns a slug that is unique enough for a record key. Among places with the same name, the most populous gets the
 * plain slug, and the others get their country and region appended.
 */
function slugOf(chosen: GeoPlace, results: readonly GeoPlace[]): string {
  const slug = placeSlug(chosen.city) || 'place';
  const alternatives = results.filter((other) => placeSlug(other.city) === slug);
  // Many places have no known population. The sort is stable, so the best search match wins a tie.
  const [largest = chosen] = alternatives.toSorted((a, b) => b.population - a.population);
  if (distanceKm(largest, chosen) === 0) return slug;
  return [slug, placeSlug(chosen.country_code), placeSlug(chosen.region)].filter(Boolean).join('-');
}

/** Returns the slug for coordinates that have no place name. */
export function pointSlug(latitude: number, longitude: number): string {
  return `${latitude.toFixed(2)},${longitude.toFixed(2)}`;
}
