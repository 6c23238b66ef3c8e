/** Tracks MongoDB, as a replica set or standalone. */
import { MongoServerError, type Document, type MongoClient } from 'mongodb';
import { TRACKING_NAMESPACE, type Addition } from '../../../shared/protocol/store-changes.ts';
import { ConnectionPool } from '../connections.ts';
import { connect, holdsData, SYSTEM_DATABASES } from '../readers/mongodb.ts';
import { Unreadable } from '../readers/reader.ts';
import { nameOf } from '../readers/table-names.ts';
import { Shadowed, type Listed } from './mongodb-shadow.ts';
import { Oplog, Profiler, type WriteSource } from './mongodb-writes.ts';
import { StateTree } from './state-tree.ts';
import {
  BUSY,
  CHANGED_ROWS_MAX,
  LOG_LOST,
  refusal,
  REPLICA_BEHIND,
  TOO_MANY_CHANGES,
  WAIT_MS,
  waitUntil,
  WORK_TIMEOUT_MS,
  type ListedTable,
  type TableChange,
  type Target,
  type TrackedSystem,
  type Tracker,
} from './tracker.ts';

/** The profiler's cursors end with their connection, and then all collections are compared. So it stays open for a day. */
const pool = new ConnectionPool<MongoClient>(
  {
    open: connect,
    close: (client) => void client.close().catch(() => undefined),
    survives: (error) => error instanceof Unreadable,
  },
  86_400_000,
);

/** A restore is no transaction. It is repeated while background writes come in between, at most this often. */
const ROUNDS = 3;
const WRITE_CONCERN_FAILED = 64;

/** The documents of a state stay in the server. */
type Saved = { state: number; ids: Map<Shadowed, unknown[]> };

class MongoTracker implements Tracker {
  readonly #target: Target;
  readonly #isReplicaSet: boolean;
  readonly #states = new StateTree<Saved>({ state: 0, ids: new Map() });
  /** By namespace, including those that have been dropped. */
  readonly #collections = new Map<string, Shadowed>();
  #writes: WriteSource;
  #expiredCount = 0;

  constructor(target: Target, isReplicaSet: boolean) {
    this.#target = target;
    this.#isReplicaSet = isReplicaSet;
    this.#writes = this.#newSource();
  }

  async start(client: MongoClient): Promise<void> {
    const own = client.db(TRACKING_NAMESPACE);
    await own.dropDatabase();
    await own.createCollection(TRACKING_NAMESPACE);
    const databases = await this.#databases(client);
    // Writes are reported from here on, so none is lost during the copy.
    await this.#writes.take(client, databases);
    await this.#list(client, databases, true);
  }

  changes(): Promise<TableChange[]> {
    return this.#using(async (client) => {
      const changes: TableChange[] = [];
      for (const collection of await this.#refresh(client)) {
        const table = this.#nameOf(collection);
        await collection.differences(client, (before, after) => {
          if (changes.push({ table, key: ['_id'], before, after }) > CHANGED_ROWS_MAX) throw TOO_MANY_CHANGES;
        });
      }
      return changes;
    });
  }

  save(state: number): Promise<void> {
    return this.#using(async (client) => {
      const ids = await this.#differences(client);
      for (const [collection, own] of ids) await collection.save(client, state, own);
      this.#states.add(state, { state, ids });
      await flush(client, 1);
    });
  }

  restore(state: number): Promise<void> {
    return this.#using(async (client) => {
      if (this.#isReplicaSet) await waitUntil(() => endsTransactions(client), BUSY);
      // The filters of past writes have to run on the present shadows.
      await this.#refresh(client);
      const { undo, redo, arrive } = this.#states.routeTo(state);
      for (const [states, side] of [
        [undo, 'before'],
        [redo, 'after'],
      ] as const)
        for (const saved of states)
          for (const [collection, ids] of saved.ids) await collection.load(client, saved.state, side, ids);
      arrive();
      for (let round = 0; round < ROUNDS; round += 1) {
        const differences = await this.#differences(client);
        if (differences.size === 0) break;
        for (const [collection, ids] of differences) await collection.revert(client, ids);
      }
      await flush(client, this.#isReplicaSet ? await liveMembers(client) : 1);
    });
  }

  async rows(table: string): Promise<TableChange[]> {
    const rows = await this.#using(async (client) => (await this.#named(table)?.lastRows(client)) ?? []);
    return rows.map((after) => ({ table, key: ['_id'], before: null, after }));
  }

  add(addition: Addition): Promise<void> {
    return this.#using(async (client) => this.#named(addition.table)?.addTo(client, addition));
  }

  #named(table: string): Shadowed | undefined {
    return [...this.#collections.values()].find((collection) => this.#nameOf(collection) === table);
  }

  tables(): ListedTable[] {
    return [...this.#collections.values()].map((collection) => ({ table: this.#nameOf(collection), references: {} }));
  }

  #newSource(): WriteSource {
    return this.#isReplicaSet ? new Oplog() : new Profiler();
  }

  #using<Result>(work: (client: MongoClient) => Promise<Result>): Promise<Result> {
    return pool.use(this.#target.server, WORK_TIMEOUT_MS, work).catch((error: unknown) => {
      // Writes may have been taken but not noted.
      if (!(error instanceof Unreadable)) this.#writes = this.#newSource();
      throw error;
    });
  }

  #nameOf({ database, name }: Shadowed): string {
    return nameOf({ database, schema: null, table: name }, this.#target.home, { defaultSchema: null });
  }

  async #differences(client: MongoClient): Promise<Saved['ids']> {
    const differences: Saved['ids'] = new Map();
    for (const collection of await this.#refresh(client)) {
      const ids = await collection.differences(client);
      if (ids.length > 0) differences.set(collection, ids);
    }
    return differences;
  }

  async #databases(client: MongoClient): Promise<string[]> {
    // A login that may open only some of them is refused.
    const { databases } = await client
      .db('admin')
      .admin()
      .listDatabases({ nameOnly: true, authorizedDatabases: false });
    const names = databases.map(({ name }) => name).filter((name) => !SYSTEM_DATABASES.has(name));
    if (!names.includes(TRACKING_NAMESPACE)) throw LOG_LOST;
    return names.filter((name) => name !== TRACKING_NAMESPACE);
  }

  /** Tells each collection where it was written, and returns them all. */
  async #refresh(client: MongoClient): Promise<Shadowed[]> {
    const databases = await this.#databases(client);
    const writes = await this.#writes.take(client, databases);
    await this.#list(client, databases, false);
    await this.#noteExpiry(client);
    for (const write of writes) {
      const { namespace } = write;
      const isPrefix = namespace === '' || namespace.endsWith('.');
      const names = isPrefix ? [...this.#collections.keys()].filter((name) => name.startsWith(namespace)) : [namespace];
      for (const name of names) await this.#collections.get(name)?.note(client, write);
    }
    return [...this.#collections.values()];
  }

  /** The profiler omits what a TTL index deletes, and the oplog shows it like any deletion. Only a counter tells. */
  async #noteExpiry(client: MongoClient): Promise<void> {
    const expiring = [...this.#collections.values()].filter(({ ttlIndexes }) => ttlIndexes.length > 0);
    if (expiring.length === 0) return;
    // The user may lack this privilege.
    const status = await client
      .db('admin')
      .command({ serverStatus: 1, wiredTiger: 0 })
      .catch(() => ({}));
    const count = (status as { metrics?: { ttl?: { deletedDocuments: number } } }).metrics?.ttl?.deletedDocuments ?? 0;
    if (count !== this.#expiredCount) for (const collection of expiring) await collection.noteExpiry(client);
    this.#expiredCount = count;
  }

  /** A collection that was created, dropped or replaced is compared as a whole. */
  async #list(client: MongoClient, databases: readonly string[], isStart: boolean): Promise<void> {
    const uuids = new Map<Shadowed, string>();
    for (const database of databases)
      for (const listed of ((await client.db(database).listCollections().toArray()) as Listed[]).filter(holdsData)) {
        const namespace = `${database}.${listed.name}`;
        if (listed.type === 'timeseries') throw refusal(`${namespace} is a time series, which cannot be restored`);
        const collection =
          this.#collections.get(namespace) ?? new Shadowed(database, listed.name, this.#collections.size);
        if (!this.#collections.has(namespace)) await collection.create(client, listed, isStart);
        this.#collections.set(namespace, collection);
        uuids.set(collection, String(listed.info?.uuid));
      }
    for (const [namespace, collection] of this.#collections) {
      const uuid = uuids.get(collection) ?? null;
      if (uuid !== collection.uuid && !isStart) await collection.note(client, { namespace, reach: 'all' });
      collection.uuid = uuid;
    }
  }
}

/** Returns whether none is open. The server keeps the transaction of a killed client for a minute, so that one is aborted. */
async function endsTransactions(client: MongoClient): Promise<boolean> {
  const admin = client.db('admin');
  const list = (filter: Document): Promise<Document[]> =>
    admin
      .aggregate([{ $currentOp: { allUsers: true, idleSessions: true, idleConnections: true } }, { $match: filter }])
      .toArray();
  const open = await list({ transaction: { $exists: true } });
  for (const { connectionId, lsid } of open)
    if ((await list({ type: 'op', connectionId })).length === 0)
      await admin.command({ killAllSessionsByPattern: [{ lsid }] });
  return open.length === 0;
}

async function liveMembers(client: MongoClient): Promise<number> {
  const { members } = (await client.db('admin').command({ replSetGetStatus: 1 })) as {
    members: { stateStr: string }[];
  };
  return members.filter(({ stateStr }) => ['PRIMARY', 'SECONDARY'].includes(stateStr)).length;
}

/** Waits until `w` servers have all earlier writes in their journals, so that a crash does not take back a save or restore. */
async function flush(client: MongoClient, w: number): Promise<void> {
  await client
    .db(TRACKING_NAMESPACE)
    .collection(TRACKING_NAMESPACE)
    .updateOne({}, { $inc: { flushes: 1 } }, { upsert: true, writeConcern: { w, journal: true, wtimeoutMS: WAIT_MS } })
    .catch((error: unknown) =>
      Promise.reject(error instanceof MongoServerError && error.code === WRITE_CONCERN_FAILED ? REPLICA_BEHIND : error),
    );
}

export const system: TrackedSystem = {
  isAdministrator: (server) =>
    pool.use(server, WORK_TIMEOUT_MS, async (client) => {
      await client.db(TRACKING_NAMESPACE).command({ profile: -1 });
      return true;
    }),
  start: (target) =>
    pool.use(target.server, WORK_TIMEOUT_MS, async (client) => {
      const hello: Document = await client.db('admin').command({ isMaster: 1 });
      const tracker = new MongoTracker(target, hello['setName'] !== undefined);
      await tracker.start(client);
      return tracker;
    }),
  closeIdle: () => pool.closeIdle(),
};
