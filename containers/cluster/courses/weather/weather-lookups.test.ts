import { beforeEach, describe, expect, test } from 'vitest';
import type { WeatherReading } from '../../../shared/protocol/weather.ts';
import type { WeatherSource } from '../../../shared/protocol/weather-limits.ts';
import { WeatherLookups, type LookupResult, type WeatherOutcome, type WeatherContext } from './weather-lookups.ts';

/** Twenty seconds past an hour that is not the last of the day. */
const START_MS = Date.UTC(2026, 2, 26, 16, 0, 20);

type Store = { reading: WeatherReading; done: PromiseWithResolvers<Awaited<ReturnType<WeatherContext['store']>>> };

let nowMs = START_MS;
let lookups: WeatherLookups;
/** Calls to workers and to the store, in order. */
let calls: ('look-up' | 'store')[] = [];
let lookUps = new Map<string, (result: LookupResult) => void>();
let stores: Store[] = [];
let endStoring = (): void => undefined;

beforeEach(() => {
  nowMs = START_MS;
  calls = [];
  lookUps = new Map();
  stores = [];
  const after = (_: number, callback: () => void) => {
    endStoring = callback;
    return () => undefined;
  };
  const world: WeatherContext = {
    clock: { nowMs: () => nowMs, after },
    lookUp({ key }) {
      calls.push('look-up');
      const { promise, resolve } = Promise.withResolvers<LookupResult>();
      lookUps.set(key, resolve);
      return promise;
    },
    store(reading) {
      calls.push('store');
      const done: Store['done'] = Promise.withResolvers();
      stores.push({ reading, done });
      return done.promise;
    },
    recall: () => Promise.resolve(null),
  };
  lookups = new WeatherLookups(world, 3);
});

/** Flushes pending promise callbacks. */
const settled = () => new Promise(setImmediate);

const keyOf = (city: string, source: WeatherSource) => `${source} ${city}`;

/** Returns the calls that the request caused, and its response once available. */
async function ask(city: string, source: WeatherSource = 'open-meteo') {
  const before = calls.length;
  let outcome: WeatherOutcome | undefined;
  const asked = lookups.get({ key: keyOf(city, source), payload: { source, city } });
  asked.then((given) => (outcome = given), expect.fail);
  await settled();
  return { effects: calls.slice(before), answer: () => outcome };
}

async function find(city: string, temperature = 10, source: WeatherSource = 'open-meteo') {
  const reading: WeatherReading = {
    city,
    region: '',
    country: '',
    country_code: 'XX',
    latitude: 1,
    longitude: 2,
    slug: city,
    temperature_c: temperature,
    weather_code: 0,
    is_day: true,
    humidity_percent: null,
    wind_kmh: null,
    observed_at: '2026-03-26T16:00:00Z',
    source,
    took: { geocoding_ms: 1, forecast_ms: 2 },
  };
  lookUps.get(keyOf(city, source))?.({ ok: true, reading, worker: 'worker-1', tookMs: 5 });
  await settled();
}

async function fail(city: string, failure: Extract<LookupResult, { ok: false }>['failure']) {
  lookUps.get(keyOf(city, 'open-meteo'))?.({ ok: false, failure, reason: `why ${failure}` });
  await settled();
}

/** The city's oldest pending write to the store. */
const storeOf = (city: string) =>
  stores.splice(
    stores.findIndex(({ reading }) => reading.city === city),
    1,
  )[0]?.done;

async function store(city: string) {
  storeOf(city)?.resolve({ record: `weather/${city}/t`, replicas: ['datanode-1'], storeMs: 3 });
  await settled();
}

async function notStored(city: string, reason: string) {
  storeOf(city)?.reject(new Error(reason));
  await settled();
}

/** Makes the write of the newest value time out. */
async function tooLate() {
  endStoring();
  await settled();
}

async function haveLookedUp(city: string, temperature = 10): Promise<void> {
  await ask(city);
  await find(city, temperature);
  await store(city);
}

test('a lookup responds once its reading is stored, and reports the worker and the record', async () => {
  const asked = await ask('paris');
  expect(asked.effects).toEqual(['look-up']);
  await find('paris', 11);
  expect(calls).toEqual(['look-up', 'store']);
  expect(asked.answer()).toBeUndefined();
  nowMs += 3;
  await store('paris');
  expect(asked.answer()).toMatchObject({
    kind: 'value',
    from: 'source',
    ageMs: 3,
    entry: {
      reading: { temperature_c: 11 },
      worker: 'worker-1',
      stored: { record: 'weather/paris/t', replicas: ['datanode-1'] },
    },
  });
});

test('concurrent identical requests share one lookup', async () => {
  const first = await ask('paris');
  const second = await ask('paris');
  expect(second.effects).toEqual([]);
  await find('paris');
  const third = await ask('paris');
  expect(third.effects).toEqual([]);
  await store('paris');
  expect([first, second, third].map(({ answer }) => answer())).toMatchObject([
    { from: 'source' },
    { from: 'shared' },
    { from: 'shared' },
  ]);
});

test('a cached value is returned with its age until it expires', async () => {
  await haveLookedUp('paris');
  nowMs += 599_000;
  const asked = await ask('paris');
  expect(asked.effects).toEqual([]);
  expect(asked.answer()).toMatchObject({ from: 'cache', ageMs: 599_000 });
  nowMs += 1_000;
  expect((await ask('paris')).effects).toEqual(['look-up']);
});

test('a value that could not be stored is still returned, and the next request stores it', async () => {
  const first = await ask('paris');
  await find('paris');
  await notStored('paris', 'no primary');
  expect(first.answer()).toMatchObject({ kind: 'value', entry: { stored: null, notStored: 'no primary' } });
  const second = await ask('paris');
  expect(second.effects).toEqual(['store']);
  await store('paris');
  expect(second.answer()).toMatchObject({
    from: 'cache',
    entry: { stored: { record: 'weather/paris/t' }, notStored: null },
  });
});

test('a write that completes after its timeout still updates the cache entry', async () => {
  await ask('paris');
  await find('paris');
  await tooLate();
  await store('paris');
  expect((await ask('paris')).answer()).toMatchObject({
    from: 'cache',
    entry: { stored: { record: 'weather/paris/t' } },
  });
});

test('a late write of an old value does not count as storing a newer one', async () => {
  await ask('paris');
  await find('paris', 10);
  await tooLate();
  nowMs += 600_000;
  const asked = await ask('paris');
  await find('paris', 20);
  await store('paris');
  expect(asked.answer()).toBeUndefined();
});

test('a late write of an old value does not complete a lookup in flight', async () => {
  await ask('paris');
  await find('paris', 10);
  await tooLate();
  nowMs += 600_000;
  const asked = await ask('paris');
  await store('paris');
  expect(asked.answer()).toBeUndefined();
  await find('paris', 20);
  await store('paris');
  expect(asked.answer()).toMatchObject({ from: 'source', entry: { reading: { temperature_c: 20 } } });
});

describe('when the source fails', () => {
  test('the last known value is returned, however old', async () => {
    await haveLookedUp('paris', 7);
    nowMs += 86_400_000;
    const asked = await ask('paris');
    await fail('paris', 'source-down');
    expect(asked.answer()).toEqual({
      kind: 'unavailable',
      who: 'source',
      reason: 'why source-down',
      quota: null,
      retryAtMs: null,
      last: {
        entry: expect.objectContaining({ stored: expect.objectContaining({ record: 'weather/paris/t' }) }),
        ageMs: 86_400_000,
      },
    });
  });

  test('the circuit breaker opens after three consecutive failures, then allows one trial request', async () => {
    for (const city of ['a', 'b', 'c']) {
      await ask(city);
      await fail(city, city === 'b' ? 'bad-answer' : 'source-down');
    }
    const resting = await ask('d');
    expect(resting.effects).toEqual([]);
    expect(resting.answer()).toMatchObject({ kind: 'unavailable', retryAtMs: nowMs + 30_000, last: null });
    nowMs += 30_000;
    expect((await ask('d')).effects).toEqual(['look-up']);
    expect((await ask('e')).answer(), 'only one').toMatchObject({ kind: 'unavailable' });
    await fail('d', 'source-down');
    expect((await ask('d')).answer(), 'rests again').toMatchObject({ retryAtMs: nowMs + 30_000 });
    nowMs += 30_000;
    await haveLookedUp('d');
    expect((await ask('e')).effects, 'well again').toEqual(['look-up']);
  });

  test('places without a reading do not open the circuit breaker', async () => {
    for (const city of ['a', 'b', 'c', 'd']) {
      await ask(city);
      await fail(city, 'no-reading');
    }
    expect((await ask('e')).effects).toEqual(['look-up']);
  });

  test('a success resets the failure count, and an unknown city counts as a success', async () => {
    for (let round = 0; round < 4; round++) {
      await ask('a');
      await fail('a', 'source-down');
      const unknown = await ask('b');
      await fail('b', 'unknown-city');
      expect(unknown.answer()).toEqual({ kind: 'unknown-city', name: 'why unknown-city' });
    }
  });

  test('the demo source keeps working', async () => {
    for (const city of ['a', 'b', 'c']) {
      await ask(city);
      await fail(city, 'source-down');
    }
    expect((await ask('a', 'demo')).effects).toEqual(['look-up']);
    await find('a', 3, 'demo');
    await store('a');
    expect((await ask('a')).answer(), 'a real failure stays').toMatchObject({ kind: 'unavailable' });
  });

  test('a lack of workers does not open the circuit breaker', async () => {
    for (let round = 0; round < 4; round++) {
      const asked = await ask('a');
      expect(asked.effects).toHaveLength(1);
      await fail('a', 'no-worker');
      expect(asked.answer()).toMatchObject({ kind: 'unavailable', who: 'workers' });
    }
  });
});

describe('an exhausted quota', () => {
  test.each([
    ['quota-minute', 'minute', Date.UTC(2026, 2, 26, 16, 1, 1)],
    ['quota-hour', 'hour', Date.UTC(2026, 2, 26, 17, 0, 1)],
    ['quota-day', 'day', Date.UTC(2026, 2, 27, 0, 0, 1)],
  ] as const)('%s blocks lookups until it resets', async (failure, quota, retryAtMs) => {
    await haveLookedUp('known', 9);
    const asked = await ask('paris');
    await fail('paris', failure);
    expect(asked.answer()).toMatchObject({ kind: 'unavailable', quota, retryAtMs, last: null });
    expect((await ask('known')).answer(), 'the cache still answers').toMatchObject({ kind: 'value', from: 'cache' });
    nowMs = retryAtMs - 1;
    const refused = await ask('lima');
    expect(refused.effects, 'the source is not asked').toEqual([]);
    expect(refused.answer()).toMatchObject({ quota, reason: `why ${failure}` });
    nowMs = retryAtMs;
    expect((await ask('lima')).effects).toEqual(['look-up']);
  });
});

test('the cache is bounded and evicts the oldest value first', async () => {
  for (const city of ['a', 'b', 'c']) await haveLookedUp(city);
  nowMs += 600_000;
  await haveLookedUp('a');
  await haveLookedUp('d');
  expect([...lookups.entries.keys()]).toEqual(['open-meteo c', 'open-meteo a', 'open-meteo d']);
});

test('every request gets its response even if concurrent lookups exceed the cache size', async () => {
  const cities = ['a', 'b', 'c', 'd', 'e'];
  const asked = await Promise.all(cities.map((city) => ask(city)));
  for (const city of cities) await find(city);
  for (const city of cities) await store(city);
  for (const { answer } of asked) expect(answer()).toMatchObject({ kind: 'value', from: 'source' });
  expect(lookups.entries.size).toBe(3);
});
