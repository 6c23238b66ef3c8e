import { expect, onTestFinished, test } from 'vitest';
import { FakeRecords } from '#containers/cluster/mirror/records.testing.ts';
import { seenCities } from './weather-requests.ts';

test('lists only the 100 most recently looked-up cities', async () => {
  const records = await new FakeRecords().start();
  onTestFinished(() => records.stop());
  const place = { latitude: 1, longitude: 2, temperature_c: 3, weather_code: null, source: 'demo' };
  for (let n = 0; n < 120; n += 1) {
    const slug = `city-${String(n).padStart(3, '0')}`;
    // Name order is the reverse of time order.
    const observed_at = new Date(Date.UTC(2026, 2, 26, 0, 120 - n)).toISOString().replace('.000', '');
    records.put(`weather/${slug}/${observed_at}`, { ...place, slug, city: slug, observed_at });
  }
  const seen = await seenCities(records.endpoints);
  expect(seen).toHaveLength(100);
  expect(seen[0]?.slug).toBe('city-000');
});
