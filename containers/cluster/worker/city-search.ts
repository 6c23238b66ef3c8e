/**
 * Finds a city by any of its names. Open-Meteo searches only the main names (mostly English) plus the names in one
 * language. For example, `Warszawa` finds the Polish capital only with `language=pl`. In English, it finds a village in
 * Ohio.
 */
import { choosePlace, matchesHint, placeSlug, type GeoPlace, type PlaceQuery } from '../algorithms/place-names.ts';

export type FoundPlace = GeoPlace & { id: number };

export type CitySearch = {
  /** Places whose name begins with `name`, the best match first, named in `language`. */
  search(name: string, language: string, countryCode: string | null): Promise<FoundPlace[]>;
  /** The English name of a place. */
  nameOf(id: number): Promise<string>;
};

/**
 * An exact match on the English name is accepted at once if the place has at least this population. Other languages are
 * then not searched.
 */
const LARGE_POPULATION = 100_000;
const LATIN = ['de', 'fr', 'es', 'it', 'pt', 'pl', 'nl', 'cs', 'da', 'sv', 'ro', 'hr', 'hu', 'tr'];
const SCRIPTS: readonly [script: RegExp, languages: readonly string[]][] = [
  [/\p{Script=Cyrillic}/u, ['ru', 'uk', 'bg', 'sr']],
  [/\p{Script=Greek}/u, ['el']],
  [/[\p{Script=Hiragana}\p{Script=Katakana}]/u, ['ja']],
  [/\p{Script=Han}/u, ['zh', 'ja']],
  [/\p{Script=Hangul}/u, ['ko']],
  [/\p{Script=Arabic}/u, ['ar', 'fa', 'ur']],
  [/\p{Script=Hebrew}/u, ['he']],
  [/\p{Script=Thai}/u, ['th']],
  [/\p{Script=Devanagari}/u, ['hi', 'mr']],
  [/\p{Script=Bengali}/u, ['bn']],
  [/\p{Script=Georgian}/u, ['ka']],
  [/\p{Script=Armenian}/u, ['hy']],
  [/\p{Script=Ethiopic}/u, ['am']],
];

/** Returns the languages in which to search for a name, based on its script. */
export const languagesOf = (name: string): readonly string[] =>
  SCRIPTS.find(([script]) => script.test(name))?.[1] ?? LATIN;

/**
 * Searches for a city in English and, if necessary, in other languages. Returns the arguments for `choosePlace`: the
 * candidates with their English names, best match first (`found`), and the query to apply to them (`selection`). If
 * nothing matches and a search failed, throws that search's error.
 */
export async function findCity(
  { search, nameOf }: CitySearch,
  query: PlaceQuery,
  countryCode: string | null,
): Promise<{ found: GeoPlace[]; selection: PlaceQuery }> {
  const english = await search(query.city, 'en', countryCode);
  const englishMatch = choosePlace(english, query)?.chosen ?? null;
  // Names are compared as slugs, a normalized form.
  const isExactMatch = englishMatch !== null && placeSlug(englishMatch.city) === placeSlug(query.city);
  if (isExactMatch && englishMatch.population >= LARGE_POPULATION) return { found: english, selection: query };
  const searches = await Promise.allSettled(
    languagesOf(query.city).map((language) => search(query.city, language, countryCode)),
  );
  const localized = searches.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  const failed = searches.find((result) => result.status === 'rejected');
  const hasFoundNothing = englishMatch === null && localized.length === 0;
  if (hasFoundNothing && failed !== undefined) throw failed.reason;
  const matches = localized.filter((place) => matchesQuery(place, query));
  const [best] = matches.toSorted((a, b) => b.population - a.population);
  if (best === undefined) return { found: english, selection: query };
  const prefersEnglishMatch = isExactMatch && best.population <= englishMatch.population;
  if (prefersEnglishMatch) return { found: english, selection: query };
  // The best match was found in another language. Search again with its English name and its coordinates.
  const name = await nameOf(best.id);
  const englishQuery = { ...query, city: name, near: { latitude: best.latitude, longitude: best.longitude } };
  const found = await search(name, 'en', null);
  return {
    found: found.some(({ id }) => id === best.id) ? found : [{ ...best, city: name }, ...found],
    selection: englishQuery,
  };
}

function matchesQuery(place: GeoPlace, { city, hint, near }: PlaceQuery): boolean {
  if (placeSlug(place.city) !== placeSlug(city)) return false;
  return (
    (hint === null || matchesHint(place, hint)) &&
    (near === null || choosePlace([place], { city, hint, near }) !== null)
  );
}
