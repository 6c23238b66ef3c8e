/**
 * Synthetic weather for offline machines: an annual mean by latitude, annual and daily cycles, and a few degrees of
 * slow noise. Deterministic in place and time. For demonstration only; this is not measured data.
 */

export type DemoWeather = {
  temperature_c: number;
  weather_code: number;
  is_day: boolean;
  humidity_percent: number;
  wind_kmh: number;
};

const DAY_MS = 86_400_000;
const YEAR_DAYS = 365.2425;
/** Time between two random control points of the noise. `wave` interpolates between them. */
const NOISE_PERIOD_MS = 9 * 3_600_000;
const NOISE_C = 4;
/** Day of the year that is warmest in the northern hemisphere, four weeks after the solstice. */
const WARMEST_DAY = 200;
const SOLSTICE_DAY = 172;
const WARMEST_HOUR = 15;
/** Tilt of the earth’s axis in radians. */
const OBLIQUITY = 0.4091;
/**
 * WMO weather codes in order of cloudiness: clear, mainly clear, partly cloudy, overcast, drizzle, light rain, rain.
 */
const SKIES = [0, 0, 1, 1, 2, 2, 3, 3, 51, 61, 63];
/** The WMO snow code that replaces each drizzle or rain code near and below freezing. */
const SNOW: Record<number, number> = { 51: 71, 61: 71, 63: 73 };

/** Returns the synthetic weather at the given coordinates (in degrees) and time (Unix time in ms). */
export function demoWeather(latitude: number, longitude: number, atMs: number): DemoWeather {
  const fromEquator = Math.abs(latitude);
  const day = (atMs / DAY_MS) % YEAR_DAYS;
  const hour = (((atMs / 3_600_000 + longitude / 15) % 24) + 24) % 24;
  const season = Math.cos((2 * Math.PI * (day - WARMEST_DAY)) / YEAR_DAYS) * (latitude < 0 ? -1 : 1);
  const mean = 27.5 - 0.45 * Math.max(0, fromEquator - 12);
  const yearly = Math.min(17, 0.24 * fromEquator) * season;
  const daily = 3.5 * Math.cos((2 * Math.PI * (hour - WARMEST_HOUR)) / 24);
  const placeSeed = Math.round(latitude * 100) * 36_007 + Math.round(longitude * 100);
  const noise = wave(placeSeed, atMs);
  const clouds = wave(placeSeed + 1, atMs);
  const temperature = mean + yearly + daily + NOISE_C * noise;
  const sky = SKIES[Math.min(SKIES.length - 1, Math.floor(((clouds + 1) / 2) * SKIES.length))] ?? 0;
  return {
    temperature_c: Math.round(temperature * 10) / 10,
    weather_code: temperature < 0.5 ? (SNOW[sky] ?? sky) : sky,
    is_day: isDay(latitude, day, hour),
    humidity_percent: Math.round(62 + 28 * clouds),
    wind_kmh: Math.round((12 + 9 * wave(placeSeed + 2, atMs)) * 10) / 10,
  };
}

/** Whether the sun is above the horizon. Its altitude is computed from the declination and the hour angle. */
function isDay(latitude: number, day: number, hour: number): boolean {
  const declination = OBLIQUITY * Math.cos((2 * Math.PI * (day - SOLSTICE_DAY)) / YEAR_DAYS);
  const phi = (latitude * Math.PI) / 180;
  const angle = (2 * Math.PI * (hour - 12)) / 24;
  return Math.sin(phi) * Math.sin(declination) + Math.cos(phi) * Math.cos(declination) * Math.cos(angle) > 0;
}

/** Value noise from -1 to 1: cosine interpolation between hashed control points. */
function wave(seed: number, atMs: number): number {
  const at = atMs / NOISE_PERIOD_MS;
  const period = Math.floor(at);
  const ease = (1 - Math.cos(Math.PI * (at - period))) / 2;
  return hashed(seed, period) * (1 - ease) + hashed(seed, period + 1) * ease;
}

/** Hashes both arguments to a number from -1 to 1, with MurmurHash3's 32-bit finaliser. */
function hashed(seed: number, n: number): number {
  let mixed = (Math.imul(seed | 0, 0x9e3779b1) ^ Math.imul(n | 0, 0x85ebca77)) | 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  mixed ^= mixed >>> 16;
  return ((mixed >>> 0) / 0xffffffff) * 2 - 1;
}
