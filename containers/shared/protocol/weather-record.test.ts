import { describe, expect, test } from 'vitest';
import { readWeatherRecord } from './weather-record.ts';

describe('a weather record', () => {
  const good = {
    slug: 'paris',
    city: 'Paris',
    latitude: 48.85,
    longitude: 2.35,
    temperature_c: 11.5,
    observed_at: '2026-03-26T16:15:00Z',
    source: 'demo',
  };
  test('is parsed if it is valid', () => {
    expect(readWeatherRecord(good)).toMatchObject({ city: 'Paris', region: '', weather_code: null, source: 'demo' });
  });
  test.each([
    ['text', 'hello'],
    ['nothing', null],
    ['another source', { ...good, source: 'my window' }],
    ['no temperature', { ...good, temperature_c: 'warm' }],
    ['no time', { ...good, observed_at: 'now' }],
  ])('is ignored if it is invalid: %s', (_, value) => {
    expect(readWeatherRecord(value)).toBeNull();
  });
});
