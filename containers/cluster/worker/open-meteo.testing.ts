/**
 * A fake Open-Meteo server for tests, with the documented formats and configurable failures. It knows the demo cities
 * and returns the temperature that the test sets. Like the real service, it matches name prefixes, ignoring accents,
 * among main names and those in the requested language.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { demoCities } from '../algorithms/demo-cities.ts';
import { placeSlug, type GeoPlace } from '../algorithms/place-names.ts';
import { listen } from '../kit/listen.ts';

export type Behaviour =
  | 'normal'
  | 'slow'
  | 'silent'
  | 'malformed'
  | 'not-json'
  | '429-minute'
  | '429-hour'
  | '429-day'
  | '500'
  | '400'
  | 'cut-off'
  | 'huge';

const QUOTA_REASONS: Partial<Record<Behaviour, string>> = {
  '429-minute': 'Minutely API request limit exceeded. Please try again in one minute.',
  '429-hour': 'Hourly API request limit exceeded. Please try again in the next hour.',
  '429-day': 'Daily API request limit exceeded. Please try again tomorrow.',
};
const SLOW_MS = 400;
const HUGE_BYTES = 4 * 1024 * 1024;

export class FakeOpenMeteo {
  behaviour: Behaviour = 'normal';
  /** Number of upcoming requests to reject as "too many concurrent requests". */
  busyTimes = 0;
  temperatureC = 12.5;
  observedAt = '2026-03-26T16:15';
  /** Replaces fields of the current weather. */
  odd: Record<string, unknown> = {};
  /** Received paths with their queries, oldest first. */
  readonly asked: string[] = [];
  readonly #server = createServer((request, response) => this.#respond(request, response));
  #port = 0;

  get url(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  get port(): number {
    return this.#port;
  }

  /** Listens on loopback, or on `bind`. */
  async start(bind = '127.0.0.1', port = 0): Promise<this> {
    this.#port = await listen(this.#server, bind, port);
    return this;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #respond(request: IncomingMessage, response: ServerResponse): void {
    const url = new URL(request.url ?? '/', this.url);
    this.asked.push(url.pathname + url.search);
    if (this.busyTimes > 0) {
      this.busyTimes -= 1;
      return send(response, 429, { error: true, reason: 'Too many concurrent requests' });
    }
    const reason = QUOTA_REASONS[this.behaviour];
    if (reason !== undefined) return send(response, 429, { error: true, reason });
    switch (this.behaviour) {
      case 'slow':
        setTimeout(() => this.#normal(url, response), SLOW_MS).unref();
        return;
      case 'silent':
        return;
      case 'malformed':
        return send(response, 200, { results: [{ name: 7 }], current: { temperature_2m: 'warm' } });
      case 'not-json':
        response.writeHead(200, { 'Content-Type': 'text/html' }).end('<html>maintenance</html>');
        return;
      case '500':
        return send(response, 500, { error: true, reason: 'Internal Server Error' });
      case '400':
        return send(response, 400, { error: true, reason: 'Parameter latitude is wrong' });
      case 'cut-off':
        response.writeHead(200, { 'Content-Length': '1000' });
        response.write('{"results":[', () => response.destroy());
        return;
      case 'huge':
        response.writeHead(200, { 'Content-Type': 'application/json' }).end(`["${'x'.repeat(HUGE_BYTES)}"]`);
        return;
      default:
        return this.#normal(url, response);
    }
  }

  #normal(url: URL, response: ServerResponse): void {
    if (url.pathname === '/v1/search') return send(response, 200, search(url.searchParams));
    if (url.pathname === '/v1/get') return send(response, 200, byId(url.searchParams));
    if (url.pathname === '/v1/forecast') return send(response, 200, this.#forecast(url.searchParams));
    return send(response, 404, { error: true, reason: 'Not Found' });
  }

  #forecast(query: URLSearchParams): unknown {
    return {
      latitude: Number(query.get('latitude')),
      longitude: Number(query.get('longitude')),
      generationtime_ms: 0.05,
      utc_offset_seconds: 0,
      timezone: 'GMT',
      timezone_abbreviation: 'GMT',
      elevation: 38,
      current_units: { time: 'iso8601', interval: 'seconds', temperature_2m: '°C', weather_code: 'wmo code' },
      current: {
        time: this.observedAt,
        interval: 900,
        temperature_2m: this.temperatureC,
        relative_humidity_2m: 71,
        is_day: 1,
        weather_code: 3,
        wind_speed_10m: 9.4,
        ...this.odd,
      },
    };
  }
}

/** Localized names, as in the real service. */
const LOCAL_NAMES: Record<string, Record<string, string>> = {
  Munich: { de: 'München', es: 'Múnich', it: 'Monaco di Baviera' },
  Cologne: { de: 'Köln', es: 'Colonia' },
  Warsaw: { pl: 'Warszawa', fr: 'Varsovie' },
  Rome: { it: 'Roma', es: 'Roma' },
  Moscow: { ru: 'Москва', fr: 'Moscou' },
  Tokyo: { ja: '東京', zh: '东京' },
};
const US = { country: 'United States', country_code: 'US' };
const VILLAGES: GeoPlace[] = [
  { city: 'Warszawa', region: 'Ohio', ...US, latitude: 41.4, longitude: -81.6, population: 0 },
  { city: 'Roma', region: 'Texas', ...US, latitude: 26.41, longitude: -99.02, population: 9_765 },
];
const places = (): GeoPlace[] => [...demoCities(), ...VILLAGES];

/** Builds a geocoding response. Like the real service, it omits `results` when nothing matches. */
function search(query: URLSearchParams): unknown {
  const code = query.get('countryCode');
  const language = query.get('language') ?? 'en';
  const prefix = placeSlug(query.get('name') ?? '');
  const matches = places()
    .filter((city) => [city.city, localName(city, language)].some((name) => placeSlug(name).startsWith(prefix)))
    .slice(0, Number(query.get('count') ?? 10))
    .filter((city) => code === null || city.country_code === code)
    .map((city) => result(city, language));
  return matches.length === 0 ? { generationtime_ms: 0.3 } : { results: matches, generationtime_ms: 0.3 };
}

function byId(query: URLSearchParams): unknown {
  const city = places()[Number(query.get('id')) - 1];
  return city === undefined ? { error: true, reason: 'Location ID not found.' } : result(city, 'en');
}

const localName = ({ city }: GeoPlace, language: string): string => LOCAL_NAMES[city]?.[language] ?? city;

function result(city: GeoPlace, language: string) {
  const { latitude, longitude, country_code, country, population } = city;
  return {
    id: places().findIndex((one) => one.latitude === latitude && one.longitude === longitude) + 1,
    name: localName(city, language),
    latitude,
    longitude,
    elevation: 42,
    feature_code: 'PPL',
    country_code,
    timezone: 'GMT',
    population,
    country,
    admin1: city.region,
  };
}

function send(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { 'Content-Type': 'application/json; charset=utf-8' }).end(JSON.stringify(body));
}
