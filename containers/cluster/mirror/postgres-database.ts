/** The mirror's PostgreSQL connection, with all of its SQL: schema, batch writes and history. */
import type { Client, QueryResultRow } from 'pg';
import type { WeatherPoint } from '../../shared/protocol/weather-record.ts';
import type { MirrorRow } from './mirror-plan.ts';

const CONNECT_TIMEOUT_MS = 5_000;
const QUERY_TIMEOUT_MS = 15_000;
const HISTORY_MAX = 20_000;

const SCHEMA = `
  CREATE TABLE IF NOT EXISTS orrery_weather (
    number bigserial PRIMARY KEY,
    cluster text NOT NULL,
    key text NOT NULL,
    version bigint NOT NULL,
    slug text NOT NULL,
    city text NOT NULL,
    region text NOT NULL,
    country text NOT NULL,
    latitude double precision NOT NULL,
    longitude double precision NOT NULL,
    temperature_c double precision NOT NULL,
    weather_code integer,
    observed_at timestamptz NOT NULL,
    source text NOT NULL,
    stored_at timestamptz NOT NULL,
    UNIQUE (cluster, key, version)
  );
  CREATE INDEX IF NOT EXISTS orrery_weather_history ON orrery_weather (cluster, slug, observed_at);
  CREATE TABLE IF NOT EXISTS orrery_weather_watermark (
    cluster text PRIMARY KEY,
    stored_at timestamptz NOT NULL,
    mirrored bigint NOT NULL
  )`;

/** Transaction-scoped advisory lock: serializes schema creation and mirroring between panels that share a database. */
const LOCK = 'SELECT pg_advisory_xact_lock(730411, $1)';
const LOCK_SCHEMA = 1;
const LOCK_MIRROR = 2;

const READ_WATERMARK = 'SELECT stored_at, mirrored::int AS mirrored FROM orrery_weather_watermark WHERE cluster = $1';

/**
 * Inserts the rows in `$2`, a JSON array of objects keyed by column name. Versions that already exist are left
 * unchanged.
 */
const INSERT_RECORDS = `
  INSERT INTO orrery_weather (cluster, key, version, slug, city, region, country, latitude, longitude,
                              temperature_c, weather_code, observed_at, source, stored_at)
  SELECT $1, key, version, slug, city, region, country, latitude, longitude,
         temperature_c, weather_code, observed_at, source, stored_at
  FROM json_populate_recordset(null::orrery_weather, $2)
  ON CONFLICT (cluster, key, version) DO NOTHING`;

const WRITE_WATERMARK = `
  INSERT INTO orrery_weather_watermark (cluster, stored_at, mirrored) VALUES ($1, $2, $3)
  ON CONFLICT (cluster) DO UPDATE
  SET stored_at = greatest(orrery_weather_watermark.stored_at, excluded.stored_at),
      mirrored = orrery_weather_watermark.mirrored + excluded.mirrored
  RETURNING mirrored::int AS mirrored`;

/** Query for the newest version of each of a city's records. */
const READ_HISTORY = `
  SELECT * FROM (
    SELECT DISTINCT ON (key) key, version::int AS version, observed_at, temperature_c, source
    FROM orrery_weather WHERE cluster = $1 AND slug = $2 ORDER BY key, version DESC
  ) AS newest ORDER BY observed_at DESC LIMIT $3`;

/**
 * Whether PostgreSQL rejected the data rather than the connection: data exceptions, constraint violations and exceeded
 * limits (SQLSTATE classes 22, 23 and 54).
 */
export const isDataError = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && /^(22|23|54)[0-9A-Z]{3}$/.test(String(error.code));

type Watermark = { storedAtMs: number; mirrored: number };

export class PostgresDatabase {
  readonly #client: Client;

  /** Connects and creates missing tables; rejects on failure. `onLost` is called once when the connection ends. */
  static async open(url: string, onLost: (reason: string) => void): Promise<PostgresDatabase> {
    const [preferredUrl = url, plaintextUrl] = libpqCompatibleUrls(url);
    try {
      return await PostgresDatabase.#openAt(preferredUrl, onLost);
    } catch (error) {
      if (plaintextUrl === undefined || !lacksEncryption(error)) throw error;
      return PostgresDatabase.#openAt(plaintextUrl, onLost);
    }
  }

  static async #openAt(url: string, onLost: (reason: string) => void): Promise<PostgresDatabase> {
    // Load the driver lazily, because most users configure no database.
    const { default: pg } = await import('pg');
    const client = new pg.Client({
      connectionString: url,
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      query_timeout: QUERY_TIMEOUT_MS,
      keepAlive: true,
      application_name: 'orrery',
    });
    let isLost = false;
    const reportLoss = (reason: string): void => {
      if (!isLost) onLost(reason);
      isLost = true;
    };
    client.on('error', (error) => reportLoss(error.message));
    client.on('end', () => reportLoss('the connection ended'));
    const database = new PostgresDatabase(client);
    try {
      await client.connect();
      await database.#transaction(async () => {
        await client.query(LOCK, [LOCK_SCHEMA]);
        await client.query(SCHEMA);
      });
    } catch (error) {
      isLost = true;
      await database.close();
      throw error;
    }
    return database;
  }

  private constructor(client: Client) {
    this.#client = client;
  }

  async watermark(cluster: string): Promise<Watermark> {
    const [row] = await this.#rows<{ stored_at: Date; mirrored: number }>(READ_WATERMARK, [cluster]);
    return { storedAtMs: row?.stored_at.getTime() ?? 0, mirrored: row?.mirrored ?? 0 };
  }

  /**
   * Writes the rows and advances the watermark (the newest mirrored timestamp) atomically. Returns the total number of
   * mirrored versions.
   */
  async write(cluster: string, rows: readonly MirrorRow[]): Promise<number> {
    return this.#transaction(async () => {
      await this.#client.query(LOCK, [LOCK_MIRROR]);
      const stored = rows.map(({ storedAtMs, ...row }) => ({ ...row, stored_at: new Date(storedAtMs) }));
      const inserted = await this.#client.query(INSERT_RECORDS, [cluster, JSON.stringify(stored)]);
      const newest = new Date(Math.max(...rows.map(({ storedAtMs }) => storedAtMs)));
      const [mark] = await this.#rows<{ mirrored: number }>(WRITE_WATERMARK, [cluster, newest, inserted.rowCount ?? 0]);
      return mark?.mirrored ?? 0;
    });
  }

  /** Mirrored points of a city, oldest first. */
  async history(cluster: string, slug: string): Promise<WeatherPoint[]> {
    type Row = Omit<WeatherPoint, 'atMs'> & { observed_at: Date };
    const rows = await this.#rows<Row>(READ_HISTORY, [cluster, slug, HISTORY_MAX]);
    return rows.map(({ observed_at, ...point }) => ({ ...point, atMs: observed_at.getTime() })).toReversed();
  }

  async close(): Promise<void> {
    // Fails harmlessly if the connection is already closed.
    await this.#client.end().catch(() => undefined);
  }

  async #transaction<Result>(work: () => Promise<Result>): Promise<Result> {
    await this.#client.query('BEGIN');
    try {
      // The timeout is set per transaction, because poolers such as PgBouncer reject unknown startup parameters.
      await this.#client.query(`SET LOCAL statement_timeout = ${QUERY_TIMEOUT_MS}`);
      const result = await work();
      await this.#client.query('COMMIT');
      return result;
    } catch (error) {
      // Ignore a failed ROLLBACK. If the connection is broken, the server rolls back by itself.
      await this.#client.query('ROLLBACK').catch(() => undefined);
      throw error;
    }
  }

  async #rows<Row extends QueryResultRow>(text: string, values: unknown[]): Promise<Row[]> {
    return (await this.#client.query<Row>(text, values)).rows;
  }
}

/**
 * Returns the connection URLs to try in order, so that node-postgres handles TLS as libpq does. libpq prefers TLS, and
 * verifies the certificate only for `sslmode=verify-ca` and `verify-full`. By default, node-postgres does not try TLS,
 * and with TLS it always verifies the certificate.
 */
export function libpqCompatibleUrls(url: string): string[] {
  if (/[?&](?:ssl|uselibpqcompat)=/.test(url)) return [url];
  const add = (base: string, parameter: string): string => `${base}${base.includes('?') ? '&' : '?'}${parameter}`;
  const compatible = add(url, 'uselibpqcompat=true');
  const mode = /[?&]sslmode=([^&]*)/.exec(url)?.[1];
  if (mode === undefined) return [add(compatible, 'sslmode=prefer'), add(compatible, 'sslmode=disable')];
  if (mode !== 'prefer' && mode !== 'allow') return [compatible];
  return ['prefer', 'disable'].map((other) => compatible.replace(`sslmode=${mode}`, `sslmode=${other}`));
}

const lacksEncryption = (error: unknown): boolean =>
  error instanceof Error && /does not support SSL/.test(error.message);
