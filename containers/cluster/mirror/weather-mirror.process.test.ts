/**
 * @module-tag postgres
 */
import pg from 'pg';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { FakeRecords } from './records.testing.ts';
import { PostgresDatabase } from './postgres-database.ts';
import { TestPostgres } from './postgres.testing.ts';
import { WeatherMirror } from './weather-mirror.ts';

/** Records as the headnode serves them, mirrored to a real PostgreSQL. */
let postgres: TestPostgres;
const records = new FakeRecords();
const mirrors: WeatherMirror[] = [];

beforeAll(async () => {
  postgres = await TestPostgres.create();
  await postgres.start();
  await records.start();
  looks = new pg.Pool({ connectionString: postgres.url, max: 1 });
  // Idle connections fail when the database stops; the next query opens a new one.
  looks.on('error', () => undefined);
});
afterAll(async () => {
  await looks.end();
  await records.stop();
  await postgres.remove();
});
afterEach(async () => {
  for (const mirror of mirrors.splice(0)) await mirror.close();
});

async function mirrorOf(cluster: string): Promise<WeatherMirror> {
  const { endpoints } = records;
  const mirror = new WeatherMirror({ cluster: () => ({ cluster, endpoints }), nowMs: () => 1, lookEveryMs: 50 });
  mirrors.push(mirror);
  await mirror.use(postgres.url);
  return mirror;
}

/** The records are shared, so each test uses its own city and its own cluster id for the mirror. */
function put(city: string, n: number, temperature = n): number {
  const observed_at = new Date(Date.UTC(2026, 2, 26) + n * 60_000).toISOString().replace('.000', '');
  return records.put(`weather/${city}/${observed_at}`, { ...sample(city, n, temperature), observed_at });
}

function sample(city: string, n: number, temperature = n) {
  return {
    slug: city,
    city,
    region: 'R',
    country: 'C',
    latitude: 1.5,
    longitude: -2.5,
    temperature_c: temperature,
    weather_code: n % 2 === 0 ? 3 : null,
    source: 'demo',
  };
}

function putMany(city: string, from: number, to: number): void {
  for (let n = from; n < to; n++) put(city, n);
}

/** One pool for all test queries: each connection costs the database a process. */
let looks: pg.Pool;
async function rows<Row extends pg.QueryResultRow>(text: string, values: unknown[] = []): Promise<Row[]> {
  return (await looks.query<Row>(text, values)).rows;
}

type Row = { key: string; version: string; temperature_c: number; stored_at: Date };
const rowsOf = (cluster: string, city: string) =>
  rows<Row>('SELECT * FROM orrery_weather WHERE cluster = $1 AND slug = $2 ORDER BY number', [cluster, city]);

async function mirrored(cluster: string, city: string, count: number): Promise<Row[]> {
  await expect.poll(async () => (await rowsOf(cluster, city).catch(() => [])).length, { interval: 50 }).toBe(count);
  return rowsOf(cluster, city);
}

describe('the mirror', () => {
  test('creates its schema, copies records in storage order, and returns the history', async () => {
    let storedAtMs = Date.now();
    for (const n of [5, 3, 9]) {
      const at = `2026-03-26T00:0${n}:00Z`;
      records.put(`weather/oslo/${at}`, { ...sample('oslo', n), observed_at: at }, (storedAtMs += 5));
    }
    const mirror = await mirrorOf('first');
    const copied = await mirrored('first', 'oslo', 3);
    expect(copied.map(({ temperature_c }) => temperature_c)).toEqual([5, 3, 9]);
    expect(mirror.status).toMatchObject({
      state: 'mirroring',
      database: `127.0.0.1:${postgres.port}/postgres`,
      mirrored: 3,
      trouble: null,
    });
    const history = await mirror.history('oslo');
    expect(history?.map(({ temperature_c, version }) => [temperature_c, version])).toEqual([
      [3, 1],
      [5, 1],
      [9, 1],
    ]);
    expect(await mirror.history('nowhere')).toBeNull();
  });

  test('copies each version exactly once, even across panel restarts', async () => {
    const mirror = await mirrorOf('versions');
    put('rome', 1, 10);
    await mirrored('versions', 'rome', 1);
    expect(put('rome', 1, 11)).toBe(2);
    mirror.wake();
    const both = await mirrored('versions', 'rome', 2);
    expect(both.map(({ version, temperature_c }) => [Number(version), temperature_c])).toEqual([
      [1, 10],
      [2, 11],
    ]);
    expect((await mirror.history('rome'))?.map(({ temperature_c }) => temperature_c)).toEqual([11]);
    const before = mirror.status.mirrored;
    await mirror.close();
    const again = await mirrorOf('versions');
    put('rome', 2, 12);
    await mirrored('versions', 'rome', 3);
    await expect.poll(() => again.status.mirrored).toBe(before + 1);
  });

  test('copies each version once when two panels share a database', async () => {
    putMany('lima', 0, 300);
    const both = await Promise.all([mirrorOf('shared'), mirrorOf('shared')]);
    const copied = await mirrored('shared', 'lima', 300);
    expect(new Set(copied.map(({ key }) => key)).size).toBe(300);
    await expect.poll(() => both.map(({ status }) => status.state)).toEqual(['mirroring', 'mirroring']);
    expect(await rowsOf('shared', 'lima')).toHaveLength(300);
  });

  test('waits while the record store is unavailable, without reporting a database error', async () => {
    records.away = true;
    put('dakar', 1);
    const mirror = await mirrorOf('away');
    await expect.poll(() => mirror.status).toMatchObject({ state: 'mirroring', trouble: null, mirrored: 0 });
    records.away = false;
    expect(await mirrored('away', 'dakar', 1)).toHaveLength(1);
  });

  test('keeps its pace after one stalled response', async () => {
    put('quito', 1);
    // Twenty times this is more than a test waits.
    records.stallMs = 7_000;
    await mirrorOf('stalled');
    await mirrored('stalled', 'quito', 1);
    put('quito', 2);
    expect(await mirrored('stalled', 'quito', 2)).toHaveLength(2);
  });

  test('skips values that are not weather records', async () => {
    records.put('weather/paris/notes', 'rain, I think');
    put('paris', 1);
    const mirror = await mirrorOf('odd');
    expect(await mirrored('odd', 'paris', 1)).toHaveLength(1);
    expect(mirror.status.trouble).toBeNull();
  });
});

test('skips and reports records that the database rejects, and copies all others', async () => {
  const cluster = 'refused';
  putMany('minsk', 0, 5);
  const at = '2026-03-26T01:00:00Z';
  records.put(`weather/minsk/${at}`, { ...sample('minsk', 1), region: 'a\u0000b', observed_at: at });
  const long = 'x'.repeat(20_000);
  const noise = Array.from({ length: 20_000 }, (_, n) => String.fromCharCode(97 + ((n * n * 7 + n) % 26))).join('');
  records.put('weather/long', { ...sample('minsk', 1), slug: noise + long, observed_at: at });
  records.put('weather/date', { ...sample('minsk', 1), observed_at: '2026-02-31T00:00:00Z' });
  records.put('weather/code', { ...sample('minsk', 7), weather_code: 3.5, observed_at: at });
  putMany('minsk', 5, 10);
  const mirror = await mirrorOf(cluster);
  expect(await mirrored(cluster, 'minsk', 11)).toHaveLength(11);
  await expect.poll(() => mirror.status).toMatchObject({ state: 'mirroring', trouble: null });
  const { leftOut } = mirror.status;
  expect(leftOut).toMatchObject({ key: expect.stringMatching(/minsk|long/), reason: expect.any(String) });
  // After reconnecting, the mirror reads the rejected records again, and must not count them twice. The second new
  // record arrives in a separate round.
  await postgres.stop();
  await expect.poll(() => mirror.status.state).toBe('lost');
  await postgres.start();
  for (const n of [20, 21]) {
    put('minsk', n);
    mirror.wake();
    await mirrored(cluster, 'minsk', n - 8);
  }
  expect(mirror.status.leftOut?.count).toBe(leftOut?.count);
});

describe('when the database is unavailable', () => {
  test('record writes continue, and the mirror catches up in order afterwards', async () => {
    const mirror = await mirrorOf('stops');
    put('cairo', 0);
    await mirrored('stops', 'cairo', 1);
    await postgres.stop();
    await expect.poll(() => mirror.status.state).toBe('lost');
    expect(mirror.status.trouble).not.toBeNull();
    for (let n = 1; n <= 20; n++) expect(put('cairo', n)).toBe(1);
    expect(await mirror.history('cairo')).toBeNull();
    await postgres.start();
    const copied = await mirrored('stops', 'cairo', 21);
    expect(copied.map(({ temperature_c }) => temperature_c)).toEqual(Array.from({ length: 21 }, (_, n) => n));
    expect(mirror.status).toMatchObject({ state: 'mirroring', trouble: null });
  });

  test('a crash during copying loses and duplicates nothing', async () => {
    putMany('quito', 0, 1_200);
    await mirrorOf('crash');
    await expect
      .poll(async () => (await rowsOf('crash', 'quito').catch(() => [])).length, { interval: 5 })
      .toBeGreaterThan(0);
    await postgres.stop('crash');
    await postgres.start();
    const copied = await mirrored('crash', 'quito', 1_200);
    expect(new Set(copied.map(({ key }) => key)).size).toBe(1_200);
    const times = copied.map(({ stored_at }) => stored_at.getTime());
    expect(times).toEqual(times.toSorted((a, b) => a - b));
  });

  test('an unreachable address only sets the state to lost', async () => {
    const mirror = await mirrorOf('nowhere');
    await mirror.use('postgres://nobody@127.0.0.1:1/nothing');
    await expect.poll(() => mirror.status).toMatchObject({ state: 'lost', database: '127.0.0.1:1/nothing' });
    await mirror.use(null);
    expect(mirror.status).toMatchObject({ state: 'off', database: null, trouble: null });
  });
});

test('concurrent clients can create the tables without conflict', async () => {
  await rows('CREATE DATABASE shared');
  const shared = postgres.url.replace(/postgres$/, 'shared');
  const opened = await Promise.all(Array.from({ length: 3 }, () => PostgresDatabase.open(shared, () => {})));
  for (const database of opened) {
    expect(await database.watermark('c')).toEqual({ storedAtMs: 0, mirrored: 0 });
    await database.close();
  }
});
