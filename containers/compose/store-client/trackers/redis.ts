/**
 * Tracks Redis and Valkey. The server keeps no old values, and may come back empty from a restart. So the dump of every key
 * is kept here, and a key is read again when it was written.
 */
import type { Row } from '../../../shared/protocol/store-changes.ts';
import { ConnectionPool } from '../connections.ts';
import { NamePatterns } from '../readers/name-patterns.ts';
import { IDLE_TIMEOUT_MS } from '../readers/reader.ts';
import type { RedisConnection, Send } from '../readers/redis-connection.ts';
import { connect, info, nameOf } from '../readers/redis.ts';
import {
  changesOf,
  checked,
  elementsOf,
  groupsIn,
  hasPending,
  readKeys,
  transact,
  type Command,
  type Dump,
} from './redis-keys.ts';
import { RedisWatch } from './redis-watch.ts';
import { StateTree } from './state-tree.ts';
import {
  batchesOf,
  CHANGED_ROWS_MAX,
  refusal,
  REPLICA_BEHIND,
  TOO_MANY_CHANGES,
  WAIT_MS,
  WORK_TIMEOUT_MS,
  type TableChange,
  type Target,
  type TrackedSystem,
  type Tracker,
} from './tracker.ts';

const MIB = 1024 * 1024;
const DUMP_BYTES_MAX = 128 * MIB;
/** What a key costs here beyond its name and dump. */
const KEY_OVERHEAD_BYTES = 200;
const TOO_LARGE = refusal(`its keys and values take more than ${DUMP_BYTES_MAX / MIB} MiB`);
const BATCH_KEYS = 200;
/** Two readings of one deadline differ by the latency of the calls. */
const TTL_TOLERANCE_MS = 1_000;
/** A restore also renews the unchanged keys that would expire this soon. */
const RENEWAL_MS = 300_000;
/** Attempts to read or restore without a write in between. The last one is taken as it is. */
const ATTEMPTS = 5;

const pool = new ConnectionPool<RedisConnection>(
  { open: connect, close: (connection) => connection.close(), survives: () => false },
  IDLE_TIMEOUT_MS,
);

/** A database's number, a space, and a key. */
type Id = string;
const idOf = (database: number, key: string): Id => `${database} ${key}`;
const placeOf = (id: Id) => ({ database: Number.parseInt(id), key: id.slice(id.indexOf(' ') + 1) });

/** `expiry` has its deadline on the real clock, and on the tracker's, which a restore sets back. */
type Value = Dump & { expiry: { realMs: number; trackedMs: number } | null };
/** `changes` is filled on first use. */
type Written = { value: Value | null; changes?: TableChange[] };
type Saved = { atMs: number; differences: [Id, before: Value | null, after: Value | null][] };

function isSame(a: Value | null, b: Value | null): boolean {
  if (a === null || b === null) return a === b;
  const driftMs = Math.abs((a.expiry?.realMs ?? 0) - (b.expiry?.realMs ?? 0));
  return a.payload === b.payload && driftMs < TTL_TOLERANCE_MS;
}

class RedisTracker implements Tracker {
  readonly #target: Target;
  readonly #watch = new RedisWatch();
  readonly #states = new StateTree<Saved>({ atMs: Date.now(), differences: [] });
  /** The keys at the last save or restore. */
  readonly #baseline = new Map<Id, Value>();
  /** The keys that differ from the baseline. */
  readonly #written = new Map<Id, Written>();
  readonly #expiring = new Set<Id>();
  /** Their consumer groups change without an invalidation. */
  readonly #streams = new Set<Id>();
  readonly #databases = new Set<number>();
  readonly #patterns = new Map<number, NamePatterns>();
  #baselineRows = new WeakMap<Value, Row[]>();
  #clockLagMs = 0;
  #swaps: string | undefined;

  constructor(target: Target) {
    this.#target = target;
  }

  async start(): Promise<void> {
    await this.#using((send) => this.#refresh(send));
    this.#adopt();
    // Words are told from identifiers by their neighbours.
    for (const [database, places] of Map.groupBy([...this.#baseline.keys()].map(placeOf), (place) => place.database))
      this.#patternsIn(database).of(places.map(({ key }) => key));
  }

  changes(): Promise<TableChange[]> {
    return this.#using(async (send) => {
      await this.#refresh(send);
      if (this.#written.size > CHANGED_ROWS_MAX) throw TOO_MANY_CHANGES;
      const fresh = [...this.#written].filter(([, { changes }]) => changes === undefined);
      for (const batch of batchesOf(fresh, BATCH_KEYS))
        await Promise.all(
          batch.map(async ([id, written]) => (written.changes = await this.#compare(send, id, written.value))),
        );
      const changes = [...this.#written.values()].flatMap((written) => written.changes ?? []);
      if (changes.length > CHANGED_ROWS_MAX) throw TOO_MANY_CHANGES;
      return changes;
    });
  }

  async save(state: number): Promise<void> {
    await this.#using(async (send) => {
      for (const { database, key } of this.#pendingStreams().map(placeOf)) {
        await send('SELECT', database);
        await this.#read(send, database, [key]);
      }
      for (let attempt = 0; attempt < ATTEMPTS && (await this.#refresh(send));) attempt += 1;
    });
    const differences = [...this.#written].map(([id, { value }]): Saved['differences'][number] => [
      id,
      this.#baseline.get(id) ?? null,
      value,
    ]);
    this.#states.add(state, { atMs: Date.now() - this.#clockLagMs, differences });
    this.#adopt();
  }

  restore(state: number): Promise<void> {
    const { undo, redo, target, arrive } = this.#states.routeTo(state);
    const desired = new Map<Id, Value | null>();
    for (const [id, before] of undo.flatMap(({ differences }) => differences)) desired.set(id, before);
    for (const [id, , after] of redo.flatMap(({ differences }) => differences)) desired.set(id, after);
    const want = (id: Id) => desired.has(id) || desired.set(id, this.#baseline.get(id) ?? null);
    const remainingMs = ({ expiry }: Value) => (expiry === null ? 0 : Math.max(1, expiry.trackedMs - target.atMs));
    for (const id of this.#expiring) {
      const value = this.#baseline.get(id);
      const leftMs = (value?.expiry?.realMs ?? Infinity) - Date.now();
      if (value && leftMs < RENEWAL_MS && Math.abs(remainingMs(value) - leftMs) > TTL_TOLERANCE_MS) want(id);
    }
    for (const id of this.#pendingStreams()) want(id);
    return this.#using(async (send) => {
      for (let attempt = 1; ; attempt += 1) {
        // Overwriting only some keys of a concurrent transaction would leave half of it.
        const watched = attempt < ATTEMPTS ? [...desired.keys()].map(placeOf) : null;
        await Promise.all(
          (watched ?? []).flatMap(({ database, key }) => [send('SELECT', database), send('WATCH', key)]),
        );
        // On this connection, the transactions that read would end the watch.
        await this.#using((other) => this.#refresh(other));
        for (const id of this.#written.keys()) want(id);
        if (watched !== null && desired.size > watched.length) await send('UNWATCH');
        else if (await this.#write(send, desired, remainingMs)) break;
      }
      this.#clockLagMs = Date.now() - target.atMs;
      arrive();
      const replicas = Object.values(await info(send, 'replication')).filter((line) =>
        line?.includes('state=online'),
      ).length;
      if (replicas > 0 && (await send<number>('WAIT', replicas, WAIT_MS)) < replicas) throw REPLICA_BEHIND;
    });
  }

  expire(ms: number): Promise<void> {
    return this.#using(async (send) => {
      await this.#refresh(send);
      const isDue = (id: Id): boolean => {
        const { value } = this.#written.get(id) ?? { value: this.#baseline.get(id) };
        return (value?.expiry?.realMs ?? Infinity) <= Date.now() + ms;
      };
      const due = [...new Set([...this.#expiring, ...this.#written.keys()])].filter(isDue).map(placeOf);
      await Promise.all(due.flatMap(({ database, key }) => [send('SELECT', database), send('DEL', key)]));
    });
  }

  /** False if a watched key has changed. Blocked consumers are served only after the transaction, and see no missing key. */
  async #write(send: Send, desired: Map<Id, Value | null>, remainingMs: (value: Value) => number): Promise<boolean> {
    const commands = [...desired].flatMap(([id, value]): Command[] => {
      const { database, key } = placeOf(id);
      const write = value === null ? ['DEL', key] : ['RESTORE', key, remainingMs(value), value.payload, 'REPLACE'];
      // The same value may give other bytes now.
      return [['SELECT', database], write, ['DUMP', key]];
    });
    const sentMs = Date.now();
    const replies = await transact(send, commands);
    if (replies === null) return false;
    checked(replies);
    for (const [index, [id, value]] of [...desired].entries()) {
      const expiry = value?.expiry ? { ...value.expiry, realMs: sentMs + remainingMs(value) } : null;
      this.#written.set(id, { value: value && { ...value, expiry, payload: String(replies[3 * index + 2]) } });
    }
    this.#adopt();
    return true;
  }

  #using<Result>(work: (send: Send) => Promise<Result>): Promise<Result> {
    return pool.use(this.#target.server, WORK_TIMEOUT_MS, ({ send }) => work(send));
  }

  #patternsIn(database: number): NamePatterns {
    // No name contains this prefix of a mark.
    const patterns = this.#patterns.get(database) ?? new NamePatterns('\u0100');
    this.#patterns.set(database, patterns);
    return patterns;
  }

  async #compare(send: Send, id: Id, after: Value | null): Promise<TableChange[]> {
    const [{ database, key }, before] = [placeOf(id), this.#baseline.get(id)];
    const old = before && (this.#baselineRows.get(before) ?? (await elementsOf(send, before)));
    if (before && old) this.#baselineRows.set(before, old);
    const [pattern = key] = this.#patternsIn(database).of([key]);
    const changes = changesOf(
      nameOf(pattern, database),
      key,
      { rows: old ?? [], expires: Boolean(before?.expiry) },
      { rows: after ? await elementsOf(send, after) : [], expires: Boolean(after?.expiry) },
    );
    const endMs = Math.max(before?.expiry?.realMs ?? 0, after?.expiry?.realMs ?? 0);
    return endMs === 0 ? changes : changes.map((change) => ({ ...change, ttlMs: endMs - Date.now() }));
  }

  /** Makes the present keys the baseline. */
  #adopt(): void {
    for (const [id, { value }] of this.#written) {
      if (value === null) this.#baseline.delete(id);
      else this.#baseline.set(id, value);
      this.#expiring[value?.expiry ? 'add' : 'delete'](id);
      this.#streams[value?.groups ? 'add' : 'delete'](id);
    }
    this.#written.clear();
    this.#baselineRows = new WeakMap();
  }

  /** Reads the keys that were written, and returns whether there were any. */
  async #refresh(send: Send): Promise<boolean> {
    const names = await this.#watch.take(this.#target.server);
    try {
      const [keyspace, calls] = await Promise.all([info(send, 'keyspace'), info(send, 'commandstats')]);
      for (const name of Object.keys(keyspace)) this.#databases.add(Number(name.slice(2)));
      // `SWAPDB` sends no invalidation.
      const isComplete = names !== 'all' && calls['cmdstat_swapdb'] === this.#swaps;
      this.#swaps = calls['cmdstat_swapdb'];
      let count = 0;
      for (const database of this.#databases) {
        await send('SELECT', database);
        const keys = isComplete
          ? [...names, ...(await this.#consumedStreams(send, database))]
          : await this.#allKeys(send, database);
        await this.#read(send, database, [...new Set(keys)]);
        count += keys.length;
      }
      return count > 0;
    } catch (error) {
      this.#watch.forget();
      throw error;
    }
  }

  async #allKeys(send: Send, database: number): Promise<string[]> {
    const known = [...this.#baseline.keys(), ...this.#written.keys()].map(placeOf);
    const keys = known.flatMap((place) => (place.database === database ? place.key : []));
    if ((await send<number>('DBSIZE')) * KEY_OVERHEAD_BYTES > DUMP_BYTES_MAX) throw TOO_LARGE;
    let cursor = '0';
    do {
      const [next, found] = await send<[string, string[]]>('SCAN', cursor, 'COUNT', 5_000);
      keys.push(...found);
      cursor = next;
    } while (cursor !== '0');
    return keys;
  }

  /** A pending entry may have been claimed or delivered again, which leaves its group's position as it is. */
  #pendingStreams(): Id[] {
    return [...this.#streams].filter((id) =>
      hasPending((this.#written.get(id)?.value ?? this.#baseline.get(id))?.groups),
    );
  }

  async #consumedStreams(send: Send, database: number): Promise<string[]> {
    const ids = [...this.#streams].filter((id) => placeOf(id).database === database);
    const replies = await Promise.all(ids.map((id) => send('XINFO', 'GROUPS', placeOf(id).key).catch(() => null)));
    const knownGroups = (id: Id) =>
      (this.#written.has(id) ? this.#written.get(id)?.value : this.#baseline.get(id))?.groups;
    return ids.flatMap((id, index) =>
      String(groupsIn(replies[index])) === String(knownGroups(id) ?? null) ? [] : placeOf(id).key,
    );
  }

  async #read(send: Send, database: number, keys: readonly string[]): Promise<void> {
    let bytes = 0;
    for (const batch of batchesOf(keys, BATCH_KEYS)) {
      const sentMs = Date.now();
      for (const [index, found] of (await readKeys(send, batch)).entries()) {
        const id = idOf(database, batch[index] ?? '');
        const realMs = sentMs + (found?.ttlMs ?? 0);
        const expiry = found && found.ttlMs >= 0 ? { realMs, trackedMs: realMs - this.#clockLagMs } : null;
        this.#note(id, found && { type: found.type, payload: found.payload, groups: found.groups, expiry });
        bytes += found === null ? 0 : KEY_OVERHEAD_BYTES + id.length + found.payload.length;
      }
      if (bytes > DUMP_BYTES_MAX) throw TOO_LARGE;
    }
  }

  #note(id: Id, value: Value | null): void {
    const before = this.#baseline.get(id) ?? null;
    if (value?.groups) this.#streams.add(id);
    // A restore brings back a key that has expired, but no request has changed it.
    const hasExpired = value === null && (before?.expiry?.realMs ?? Infinity) <= Date.now();
    if (isSame(before, value)) this.#written.delete(id);
    else if (value !== null || this.#written.get(id)?.value !== null)
      this.#written.set(id, hasExpired ? { value, changes: [] } : { value });
  }
}

export const system: TrackedSystem = {
  isAdministrator: (server) =>
    pool.use(server, WORK_TIMEOUT_MS, async ({ send }) => {
      const rules = await send<string>('ACL', 'WHOAMI').then((user) => send<unknown[]>('ACL', 'GETUSER', user));
      return rules.flat().some((rule) => rule === '+@all');
    }),
  async start(target) {
    const tracker = new RedisTracker(target);
    await tracker.start();
    return tracker;
  },
  closeIdle: () => pool.closeIdle(),
};
