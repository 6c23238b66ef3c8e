/**
 * Mirrors the running cluster's weather records to PostgreSQL. It polls the headnode like any client, so the cluster
 * does not depend on the database. After a database outage, it reconnects and catches up from its watermark (the newest
 * mirrored timestamp). See `MirrorStatus` for its states.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { messageOf } from '../../shared/protocol/errors.ts';
import type { MirrorStatus, WeatherPoint } from '../../shared/protocol/weather-record.ts';
import { mirrorRow, planMirror, redactedDatabase, versionKey, type MirrorRow } from './mirror-plan.ts';
import { isDataError, PostgresDatabase } from './postgres-database.ts';
import { listWeather, readValues } from './weather-records.ts';

const POLL_INTERVAL_MS = 5_000;
/**
 * The pause after a poll is at least the time to list the records times this factor. This bounds the load on the
 * cluster. The quicker of the last two listings counts, because a single slow one has only waited for a node.
 */
const PAUSE_FACTOR = 20;
/** Delay between attempts to connect to the database. No backoff is needed: a refused connection is cheap. */
const RETRY_MS = 2_000;
/**
 * Size limit of the cache of record versions that are already mirrored. Each poll lists recent records again
 * (`OVERLAP_MS`), and the cache keeps them from being written twice.
 */
const MIRRORED_CACHE_MAX = 50_000;

export type MirroredCluster = { cluster: string; endpoints: { headnode: string } };

export type WeatherMirrorOptions = {
  cluster(): MirroredCluster | null;
  nowMs(): number;
  lookEveryMs?: number;
};

export class WeatherMirror {
  readonly #options: WeatherMirrorOptions;
  #url: string | null = null;
  #database: PostgresDatabase | null = null;
  #running: Promise<void> | null = null;
  /** Interrupts the pause between polls. */
  #wakeUp = new AbortController();
  #isClosed = false;
  #mirroredVersions = new Set<string>();
  /** The record versions that the database rejected. A set, so that each counts once however often it is retried. */
  #rejectedVersions = new Set<string>();
  #mirroredCluster: string | null = null;
  #listingsMs: [number, number] = [0, 0];
  #status: MirrorStatus = OFF;

  constructor(options: WeatherMirrorOptions) {
    this.#options = options;
  }

  get status(): MirrorStatus {
    return { ...this.#status };
  }

  /** Switches to this database; null stops mirroring. */
  async use(url: string | null): Promise<void> {
    if (url === this.#url) return;
    this.#url = url;
    this.#rejectedVersions.clear();
    await this.#disconnect();
    this.#status = url === null ? OFF : { ...OFF, state: 'connecting', database: redactedDatabase(url) };
    this.wake();
  }

  /** Triggers a poll now, for example because a record was just stored. */
  wake(): void {
    this.#wakeUp.abort();
    if (this.#url !== null && !this.#isClosed) this.#running ??= this.#run();
  }

  /** Reads a city's history from the database. Null if the database is unavailable or has no data for the city. */
  async history(slug: string): Promise<WeatherPoint[] | null> {
    const target = this.#options.cluster();
    if (this.#database === null || target === null || this.#status.state !== 'mirroring') return null;
    try {
      const points = await this.#database.history(target.cluster, slug);
      return points.length === 0 ? null : points;
    } catch {
      return null;
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#wakeUp.abort();
    await this.#disconnect();
    await this.#running;
  }

  async #run(): Promise<void> {
    while (this.#url !== null && !this.#isClosed) {
      // Create the controller before the poll, so that a wake-up during the poll is not lost.
      this.#wakeUp = new AbortController();
      await this.#poll();
      // Rejects only when it is woken.
      await pause(this.#nextPauseMs(), undefined, { signal: this.#wakeUp.signal }).catch(() => undefined);
    }
    this.#running = null;
  }

  #nextPauseMs(): number {
    if (this.#database === null) return RETRY_MS;
    return Math.max(this.#options.lookEveryMs ?? POLL_INTERVAL_MS, PAUSE_FACTOR * Math.min(...this.#listingsMs));
  }

  /** One poll: connects if needed, then mirrors new records. Never rejects. */
  async #poll(): Promise<void> {
    const url = this.#url;
    if (url === null) return;
    try {
      const database = this.#database ?? (await this.#connect(url));
      if (database === null) return;
      await this.#mirror(database);
    } catch (error) {
      // Ignore a failure of a database that has been replaced meanwhile.
      if (this.#url !== url) return;
      this.#markLost(messageOf(error));
      await this.#disconnect();
    }
  }

  async #connect(url: string): Promise<PostgresDatabase | null> {
    const database = await PostgresDatabase.open(url, (reason) => {
      // Ignore connections that the mirror closed itself.
      if (this.#url !== url || this.#isClosed || this.#database === null) return;
      this.#database = null;
      this.#markLost(reason);
      this.wake();
    });
    if (this.#isClosed || this.#url !== url) {
      await database.close();
      return null;
    }
    this.#database = database;
    this.#mirroredVersions.clear();
    return database;
  }

  async #mirror(database: PostgresDatabase): Promise<void> {
    const target = this.#options.cluster();
    if (target === null) {
      this.#status = { ...this.#status, state: 'waiting', trouble: null };
      return;
    }
    if (this.#mirroredCluster !== target.cluster) this.#mirroredVersions.clear();
    this.#mirroredCluster = target.cluster;
    const watermark = await database.watermark(target.cluster);
    this.#status = { ...this.#status, state: 'mirroring', mirrored: watermark.mirrored, trouble: null };
    const startedMs = performance.now();
    const listed = await nullOnError(listWeather(target.endpoints.headnode));
    if (listed === null) return;
    this.#listingsMs = [this.#listingsMs[1], performance.now() - startedMs];
    for (const batch of planMirror(listed, watermark.storedAtMs, this.#mirroredVersions)) {
      const keys = batch.map(({ key }) => key);
      const values = await nullOnError(readValues(target.endpoints.headnode, keys));
      if (values === null) return;
      const rows = batch.flatMap((record, at) => {
        const storedValue = values[at];
        return storedValue ? (mirrorRow({ ...record, version: storedValue.version }, storedValue.value) ?? []) : [];
      });
      await this.#write(database, target.cluster, rows);
      for (const record of batch) this.#mirroredVersions.add(versionKey(record));
      this.#status = { ...this.#status, lastMirroredAtMs: this.#options.nowMs() };
    }
    if (this.#mirroredVersions.size > MIRRORED_CACHE_MAX) this.#mirroredVersions.clear();
  }

  /**
   * Writes a batch. If the database rejects the data, bisects the batch to find the bad record, skips that record and
   * reports it in the status.
   */
  async #write(database: PostgresDatabase, cluster: string, rows: readonly MirrorRow[]): Promise<void> {
    const [first] = rows;
    if (first === undefined) return;
    try {
      this.#status = { ...this.#status, mirrored: await database.write(cluster, rows) };
    } catch (error) {
      if (!isDataError(error)) throw error;
      if (rows.length === 1) {
        this.#rejectedVersions.add(`${cluster} ${versionKey(first)}`);
        const leftOut = {
          count: this.#rejectedVersions.size,
          key: JSON.stringify(first.key),
          reason: messageOf(error),
        };
        this.#status = { ...this.#status, leftOut };
        return;
      }
      const half = Math.ceil(rows.length / 2);
      await this.#write(database, cluster, rows.slice(0, half));
      await this.#write(database, cluster, rows.slice(half));
    }
  }

  #markLost(reason: string): void {
    this.#status = { ...this.#status, state: 'lost', trouble: reason };
  }

  async #disconnect(): Promise<void> {
    const database = this.#database;
    this.#database = null;
    await database?.close();
  }
}

/** Turns a failed read from the cluster into null, so that it is not reported as a database problem. */
async function nullOnError<Read>(reading: Promise<Read>): Promise<Read | null> {
  try {
    return await reading;
  } catch {
    return null;
  }
}

const OFF: MirrorStatus = {
  state: 'off',
  database: null,
  mirrored: 0,
  lastMirroredAtMs: null,
  trouble: null,
  leftOut: null,
};
