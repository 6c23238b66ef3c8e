import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import type { TaskOutcome } from '../../protocol/compute-messages.ts';
import type { WeatherPayload, WeatherReading } from '../../../shared/protocol/weather.ts';
import { FakeOpenMeteo, type Behaviour } from '../open-meteo.testing.ts';
import { runKind } from './index.ts';

const service = new FakeOpenMeteo();
beforeAll(() => service.start());
afterAll(() => service.stop());
beforeEach(() => {
  service.behaviour = 'normal';
  service.odd = {};
  service.asked.length = 0;
});

async function lookUp(payload: Partial<WeatherPayload>, base = service.url, signal = new AbortController().signal) {
  return runKind(
    'weather',
    { source: 'open-meteo', ...payload },
    {
      random: () => 0.5,
      nowMs: () => Date.UTC(2026, 5, 1, 12, 0, 33),
      weather: { geocoding: base, forecast: base },
      signal,
      sleep: () => Promise.resolve(),
      burn: () => Promise.resolve(),
    },
  );
}

function reading(outcome: TaskOutcome): WeatherReading {
  if (!outcome.ok) throw new Error(outcome.error);
  return JSON.parse(String(outcome.result)) as WeatherReading;
}

describe('open-meteo', () => {
  test('finds the city, then its weather, as documented', async () => {
    const found = reading(await lookUp({ city: 'Munich' }));
    expect(found).toMatchObject({
      city: 'Munich',
      region: 'Bavaria',
      country: 'Germany',
      country_code: 'DE',
      slug: 'munich',
      temperature_c: 12.5,
      weather_code: 3,
      is_day: true,
      humidity_percent: 71,
      wind_kmh: 9.4,
      observed_at: '2026-03-26T16:15:00Z',
      source: 'open-meteo',
    });
    expect(found.candidates).toBeUndefined();
    const [first = '', second = ''] = service.asked;
    expect(new URL(first, service.url).searchParams.get('name')).toBe('Munich');
    expect(Object.fromEntries(new URL(second, service.url).searchParams)).toMatchObject({
      latitude: '48.14',
      longitude: '11.58',
      timezone: 'GMT',
    });
  });

  test.each([
    ['München', 'Munich', 'munich'],
    ['munchen', 'Munich', 'munich'],
    ['Warszawa', 'Warsaw', 'warsaw'],
    ['Roma', 'Rome', 'rome'],
    ['Москва', 'Moscow', 'moscow'],
    ['東京', 'Tokyo', 'tokyo'],
    ['Warszawa, US', 'Warszawa', 'warszawa'],
    ['Roma, Texas', 'Roma', 'roma'],
  ])('%s resolves to %s, with the slug of its English name', async (typed, city, slug) => {
    expect(reading(await lookUp({ city: typed }))).toMatchObject({ city, slug });
  });

  test('a large city costs two requests', async () => {
    await lookUp({ city: 'Paris' });
    expect(service.asked).toHaveLength(2);
  });

  test('an invalid value becomes null', async () => {
    service.odd = { weather_code: 3.5, relative_humidity_2m: 'wet' };
    expect(reading(await lookUp({ city: 'Paris' }))).toMatchObject({ weather_code: null, humidity_percent: null });
  });

  test.each([{ temperature_2m: null }, { time: '2026-02-31T10:00' }])(
    "an unusable %j fails only this place's lookup",
    async (odd) => {
      service.odd = odd;
      expect(await lookUp({ city: 'Paris' })).toMatchObject({
        ok: false,
        error: expect.stringMatching(/^no-reading: /),
      });
    },
  );

  test('an ambiguous name resolves to the most populous city and lists the candidates', async () => {
    const { country_code, candidates } = reading(await lookUp({ city: 'Paris' }));
    expect(country_code).toBe('FR');
    expect(candidates?.map(({ region }) => region)).toEqual(['Île-de-France', 'Texas', 'Ontario']);
  });

  test('a country narrows the search, even after a comma or in another language', async () => {
    expect(reading(await lookUp({ city: 'Paris', country: 'Canadá' }))).toMatchObject({ region: 'Ontario' });
    expect(reading(await lookUp({ city: 'Paris, US' }))).toMatchObject({ region: 'Texas', slug: 'paris-us-texas' });
  });

  test('coordinates alone need no geocoding request', async () => {
    const found = reading(await lookUp({ latitude: -33.9, longitude: 18.4 }));
    expect(found).toMatchObject({ city: '-33.90,18.40', slug: '-33.90,18.40', latitude: -33.9 });
    expect(service.asked).toHaveLength(1);
  });

  test('an unknown city fails without a retry', async () => {
    expect(await lookUp({ city: 'Nowhereville', country: 'France' })).toEqual({
      ok: false,
      error: 'unknown-city: Nowhereville, France',
      retry: false,
    });
  });

  test.each<[Behaviour, RegExp]>([
    ['malformed', /^bad-answer: the service answered in another form/],
    ['not-json', /^bad-answer: .* not JSON/],
    ['huge', /^bad-answer: .* more than 524288 bytes/],
    ['400', /^bad-answer: .* answered 400 \(Parameter latitude is wrong\)/],
    ['500', /^source-down: .* answered 500/],
    ['cut-off', /^source-down: .* (broke off|cannot be reached)/],
    ['429-minute', /^quota-minute: Minutely/],
    ['429-hour', /^quota-hour: Hourly/],
    ['429-day', /^quota-day: Daily/],
  ])('%s', async (behaviour, error) => {
    service.behaviour = behaviour;
    expect(await lookUp({ city: 'Paris' })).toEqual({ ok: false, error: expect.stringMatching(error), retry: false });
  });

  test('a request to a busy service is retried', async () => {
    service.busyTimes = 1;
    expect((await lookUp({ city: 'Lima' })).ok).toBe(true);
  });

  test('a slow response succeeds, and a missing one times out', async () => {
    service.behaviour = 'slow';
    expect((await lookUp({ city: 'Lima' })).ok).toBe(true);
    service.behaviour = 'silent';
    expect(await lookUp({ city: 'Lima' })).toMatchObject({
      error: expect.stringMatching(/^source-down: .* within 5000 ms/),
    });
  });

  test('a refused connection and an aborted task both fail the lookup', async () => {
    expect(await lookUp({ city: 'Lima' }, 'http://127.0.0.1:1')).toMatchObject({
      error: expect.stringMatching(/^source-down: 127\.0\.0\.1:1 cannot be reached \(ECONNREFUSED\)/),
    });
    service.behaviour = 'silent';
    const abort = new AbortController();
    const pending = lookUp({ city: 'Lima' }, service.url, abort.signal);
    abort.abort();
    expect(await pending).toMatchObject({ ok: false });
  });
});

test('a proxy is used, except for hosts in no_proxy', async () => {
  const proxied: (string | undefined)[] = [];
  const proxy = createServer((request, response) => {
    proxied.push(request.url);
    response.writeHead(502).end();
  });
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  vi.stubEnv('http_proxy', `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  vi.stubEnv('no_proxy', '127.0.0.1');
  try {
    expect((await lookUp({ city: 'Paris' })).ok).toBe(true);
    expect(await lookUp({ city: 'Paris' }, 'http://weather.invalid')).toMatchObject({ ok: false });
    expect(proxied).toEqual([expect.stringContaining('http://weather.invalid/v1/search')]);
  } finally {
    vi.unstubAllEnvs();
    proxy.close();
  }
});

describe('the demo source', () => {
  test('sends no request, and labels its readings as demo data', async () => {
    const found = reading(await lookUp({ source: 'demo', city: '東京' }));
    expect(found).toMatchObject({ city: 'Tokyo', source: 'demo', observed_at: '2026-06-01T12:00:30Z', slug: 'tokyo' });
    expect(service.asked).toEqual([]);
  });

  test.each([
    ['Paris, TX', 'Texas'],
    ['Paris, Texas, USA', 'Texas'],
    ['Paris France', 'Île-de-France'],
    ['Paris (France)', 'Île-de-France'],
    ['London ON', 'Ontario'],
    ['Muenchen', 'Bavaria'],
    ['NewYork', 'New York'],
    ['東京都', 'Tokyo'],
    ['Киев', 'Kyiv City'],
    ['الاسكندرية', 'Alexandria'],
    ['Marrakech', 'Marrakesh-Safi'],
  ])('finds %s', async (city, region) => {
    expect(reading(await lookUp({ source: 'demo', city }))).toMatchObject({ region });
  });

  test('does not know every city', async () => {
    expect(await lookUp({ source: 'demo', city: 'Bourg-la-Reine' })).toMatchObject({
      ok: false,
      error: 'unknown-city: Bourg-la-Reine',
    });
  });
});
