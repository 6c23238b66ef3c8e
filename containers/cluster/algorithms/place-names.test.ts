import { describe, expect, test } from 'vitest';
import { findDemoCities, suggestCities, demoCities } from './demo-cities.ts';
import { demoWeather } from './demo-weather.ts';
import { choosePlace, countryCode, countryName, distanceKm, matchesHint, placeSlug, splitName } from './place-names.ts';
import type { GeoPlace, PlaceQuery } from './place-names.ts';

const wanted = (city: string, more: Partial<PlaceQuery> = {}): PlaceQuery => ({
  city,
  hint: null,
  near: null,
  ...more,
});

describe('placeSlug', () => {
  test.each([
    ['São Paulo', 'sao-paulo'],
    ['Tromsø', 'tromso'],
    ['Łódź', 'lodz'],
    ['  NEW   york ', 'new-york'],
    ['東京', '東京'],
    ['Ελλάδα', 'ελλαδα'],
    ['दिल्ली', 'दिल्ली'],
    ['../../etc', 'etc'],
    ['!?', ''],
  ])('%s', (name, slug) => {
    expect(placeSlug(name)).toBe(slug);
  });

  test('has a maximum length', () => {
    expect(placeSlug('ab '.repeat(500)).length).toBeLessThanOrEqual(80);
  });
});

test('a comma splits city and hint', () => {
  expect(splitName('Paris, TX')).toEqual({ city: 'Paris', hint: 'TX' });
  expect(splitName(' Lima ')).toEqual({ city: 'Lima', hint: null });
  expect(splitName('Lima,')).toEqual({ city: 'Lima', hint: null });
});

describe('a hint', () => {
  const [paris] = findDemoCities('Paris');
  test.each(['FR', 'france', 'Francia', 'Frankreich', 'ile de france'])('%s matches Paris', (hint) => {
    expect(paris !== undefined && matchesHint(paris, hint)).toBe(true);
  });
  test('for a place in another country does not match Paris', () => {
    expect(paris !== undefined && matchesHint(paris, 'Texas')).toBe(false);
  });
  test('with a country code is translated, unless the code is unknown', () => {
    expect(countryName('?')).toBe('?');
    expect(countryName('DE', 'es')).toBe('Alemania');
  });
});

describe('choosePlace', () => {
  const paris = findDemoCities('paris');

  test('picks the most populous place and lists all with the same name', () => {
    const choice = choosePlace(paris, wanted('Paris'));
    expect(choice).toMatchObject({ chosen: { country_code: 'FR' }, slug: 'paris' });
    expect(choice?.alternatives.map(({ country_code }) => country_code)).toEqual(['FR', 'US', 'CA']);
  });

  test('gives distinct slugs to places of equal or unknown population', () => {
    const ashford = (region: string, latitude: number): GeoPlace => {
      return { city: 'Ashford', region, country: '', country_code: 'US', latitude, longitude: -80, population: 0 };
    };
    const found = [ashford('Alabama', 31), ashford('Washington', 47), ashford('Alabama', 31)];
    const slugOf = (hint: string) => choosePlace(found, wanted('Ashford', { hint }))?.slug;
    expect(['Alabama', 'Washington'].map(slugOf)).toEqual(['ashford', 'ashford-us-washington']);
  });

  test('filters by a hint, and qualifies the slug of a smaller place', () => {
    expect(choosePlace(paris, wanted('Paris', { hint: 'Texas' }))).toMatchObject({
      chosen: { region: 'Texas' },
      slug: 'paris-us-texas',
      alternatives: [{ region: 'Texas' }],
    });
    expect(choosePlace(paris, wanted('Paris', { hint: 'Spain' }))).toBeNull();
  });

  test('picks the nearest place to the coordinates, if it is close enough', () => {
    const near = { latitude: 43.3, longitude: -80.2 };
    expect(choosePlace(paris, wanted('Paris', { near }))?.chosen.region).toBe('Ontario');
    expect(choosePlace(paris, wanted('Paris', { near: { latitude: 0, longitude: 0 } }))).toBeNull();
  });

  test('accepts the best search match even if its name is in another language', () => {
    const place = (city: string, population: number): GeoPlace => ({
      city,
      population,
      region: '',
      country: '',
      country_code: 'XX',
      latitude: 0,
      longitude: 0,
    });
    const found = [place('London', 9e6), place('Londres', 300)];
    expect(choosePlace(found, wanted('Londres'))?.chosen.city).toBe('London');
    expect(choosePlace([], wanted('Nowhere'))).toBeNull();
  });
});

test('distanceKm gives the distance from Paris to London', () => {
  expect(distanceKm({ latitude: 48.85, longitude: 2.35 }, { latitude: 51.51, longitude: -0.13 })).toBeCloseTo(343, -1);
});

describe('the bundled cities', () => {
  test('have valid coordinates, populations and country names', () => {
    expect(demoCities().length).toBeGreaterThanOrEqual(150);
    for (const city of demoCities()) {
      expect(Math.abs(city.latitude), city.city).toBeLessThanOrEqual(90);
      expect(Math.abs(city.longitude), city.city).toBeLessThanOrEqual(180);
      expect(city.population, city.city).toBeGreaterThan(0);
      expect(city.country, city.city).not.toMatch(/^[A-Z]{2}$/);
    }
  });

  test.each([
    ['münchen', 'Munich'],
    ['Munchen', 'Munich'],
    ['東京', 'Tokyo'],
    ['МОСКВА', 'Moscow'],
    ['القاهرة', 'Cairo'],
    ['Nueva York', 'New York'],
  ])('%s is found', (typed, city) => {
    expect(findDemoCities(typed)[0]?.city).toBe(city);
  });

  test('are suggested by prefix, most populous first', () => {
    expect(suggestCities('san', 3).map(({ city }) => city)).toEqual(['Santiago', 'Santo Domingo', 'Sanaa']);
    expect(suggestCities('', 5)).toEqual([]);
  });
});

describe('the demo weather model', () => {
  const january = Date.UTC(2026, 0, 17, 12);
  const july = Date.UTC(2026, 6, 17, 12);
  const mean = (latitude: number, atMs: number): number => {
    let sum = 0;
    for (let day = -10; day < 10; day++) sum += demoWeather(latitude, 10, atMs + day * 86_400_000).temperature_c;
    return sum / 20;
  };

  test('has seasons, reversed in the south, and a warm equator', () => {
    expect(mean(55, july) - mean(55, january)).toBeGreaterThan(15);
    expect(mean(-35, january) - mean(-35, july)).toBeGreaterThan(8);
    expect(Math.abs(mean(1, january) - mean(1, july))).toBeLessThan(5);
    expect(mean(1, january)).toBeGreaterThan(22);
  });

  test('has warm afternoons', () => {
    let difference = 0;
    for (let day = 0; day < 20; day++) {
      const midnight = Date.UTC(2026, 3, 1 + day, 3);
      difference +=
        demoWeather(40, 0, midnight + 12 * 3_600_000).temperature_c - demoWeather(40, 0, midnight).temperature_c;
    }
    expect(difference / 20).toBeGreaterThan(3);
  });

  test('distinguishes day from night', () => {
    expect(demoWeather(48, 0, Date.UTC(2026, 5, 1, 12)).is_day).toBe(true);
    expect(demoWeather(48, 0, Date.UTC(2026, 5, 1, 0)).is_day).toBe(false);
    expect(demoWeather(78, 15, Date.UTC(2026, 5, 20, 0)).is_day).toBe(true);
  });

  test('is deterministic, and plausible everywhere', () => {
    expect(demoWeather(10, 20, 5e11)).toEqual(demoWeather(10, 20, 5e11));
    for (let at = 0; at < 400; at++) {
      const { temperature_c, humidity_percent, wind_kmh } = demoWeather((at % 180) - 90, at, at * 9e8);
      expect(temperature_c).toBeGreaterThan(-45);
      expect(temperature_c).toBeLessThan(45);
      expect(humidity_percent).toBeGreaterThan(0);
      expect(humidity_percent).toBeLessThanOrEqual(100);
      expect(wind_kmh).toBeGreaterThanOrEqual(0);
    }
  });
});

test('country codes are found by code, name and common name', () => {
  expect(['fr', 'France', 'UK', 'England', 'constructor'].map(countryCode)).toEqual(['FR', 'FR', 'GB', 'GB', null]);
  expect(['Germany', 'Serbia', 'Vietnam', 'Zimbabwe'].map(countryCode)).toEqual(['DE', 'RS', 'VN', 'ZW']);
});
