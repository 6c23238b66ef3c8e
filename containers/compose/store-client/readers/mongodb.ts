/**
 * Reads MongoDB. No query can search all fields of a document, so the documents are scanned here, as raw BSON. MongoDB has
 * no read-only sessions: this file sends only commands that read.
 */
import { setImmediate } from 'node:timers/promises';
import { BSON, MongoClient, MongoServerError, ObjectId, type CollectionInfo, type Db, type Document } from 'mongodb';
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import { causeOf, ConnectionPool, hostOf } from '../connections.ts';
import { BsonSums, forEachField, nameAt } from './bson-numbers.ts';
import { MarkedRows } from './marked-rows.ts';
import type { MarkSearch } from './marks.ts';
import {
  CONNECTION_LOST,
  FORBIDDEN,
  GREETING_TIMEOUT_MS,
  IDLE_TIMEOUT_MS,
  LOGIN_REJECTED,
  NOT_READY,
  RESPONSE_TIMEOUT_MS,
  serverError,
  STATEMENT_TIMEOUT_MS,
  TOO_SLOW,
  Unreadable,
  type StoreReader,
} from './reader.ts';
import { isTrackingName } from './table-names.ts';
import { readTables, type Catalog, type Table, type TableContent, type Wanted } from './tables.ts';

export const SYSTEM_DATABASES = new Set(['admin', 'config', 'local']);
/** The server also ends a batch at 16 MiB. */
const BATCH_DOCUMENTS = 5_000;
const LIMITED = { maxTimeMS: STATEMENT_TIMEOUT_MS };

const TOO_OLD = new Unreadable('server', 'its version is too old for the MongoDB driver');
const UNKNOWN_COLLECTION = 26;
/** By the server's error code. */
const PROBLEMS: [Unreadable, unknown[]][] = [
  [LOGIN_REJECTED, [18]],
  [FORBIDDEN, [13]],
  [TOO_SLOW, [50]],
  [CONNECTION_LOST, [91, 189, 11600, 11602]],
];

type Hello = Partial<Record<'ismaster' | 'arbiterOnly' | 'isreplicaset', boolean>> & {
  setName?: string;
  hosts?: string[];
  configsvr?: number;
};

function translate(error: unknown): Unreadable | null {
  if (error instanceof Error && error.message.includes('maximum wire version')) return TOO_OLD;
  if (!(error instanceof MongoServerError)) return null;
  return PROBLEMS.find(([, codes]) => codes.includes(error.code))?.[0] ?? serverError(Number(error.code));
}

const close = (client: MongoClient): void => void client.close().catch(() => undefined);

export async function connect(server: StoreServer): Promise<MongoClient> {
  const { user: username = 'root', password, authSource = 'admin' } = server.login;
  const client = new MongoClient(`mongodb://${hostOf(server)}:${server.port}`, {
    ...(password !== undefined && { auth: { username, password }, authSource }),
    // Unverified: the address comes from Docker, and no certificate is issued for it.
    ...(server.tls === true && { tls: true, tlsInsecure: true }),
    appName: 'orrery',
    directConnection: true,
    maxPoolSize: 1,
    serverMonitoringMode: 'poll',
    connectTimeoutMS: GREETING_TIMEOUT_MS,
    serverSelectionTimeoutMS: GREETING_TIMEOUT_MS,
  });
  // The library would keep trying until its timeout, and then report only that.
  const failed = new Promise<never>((_, reject) =>
    client.on('serverHeartbeatFailed', ({ failure }) => reject(failure)),
  );
  return Promise.race([client.connect(), failed]).catch((error: unknown) => {
    close(client);
    throw error;
  });
}

const pool = new ConnectionPool<MongoClient>(
  {
    open: connect,
    close,
    survives: (error) => error instanceof Unreadable || translate(error)?.reach === 'place',
  },
  IDLE_TIMEOUT_MS,
);

const using = <Result>(server: StoreServer, database: string, work: (db: Db) => Promise<Result>) =>
  pool.use(server, RESPONSE_TIMEOUT_MS, (client) => work(client.db(database)));

const admin = <Reply>(server: StoreServer, command: Document) =>
  pool.use(server, GREETING_TIMEOUT_MS, (client) => client.db('admin').command(command)) as Promise<Reply>;

/** Makes `fallback` the result of a call that the user may not make. */
const ifForbidden =
  <Fallback>(fallback: () => Fallback) =>
  (error: unknown): Fallback => {
    if (translate(causeOf(error)) !== FORBIDDEN) throw error;
    return fallback();
  };

type Listed = Pick<CollectionInfo, 'name' | 'type'> & { options?: Document };

const expiresAsWhole = ({ options = {} }: Listed): boolean =>
  options['capped'] === true || typeof options['expireAfterSeconds'] === 'number';

/** The fields whose date makes a document expire. A partial index may spare the document, so it does not count. */
async function expiryFields(db: Db, { name }: Listed): Promise<string[]> {
  const indexes = await db
    .collection(name)
    .indexes(LIMITED)
    .catch(ifForbidden(() => []));
  return indexes.flatMap(({ key, expireAfterSeconds, partialFilterExpression }) =>
    expireAfterSeconds === undefined || partialFilterExpression ? [] : Object.keys(key),
  );
}

/** By path, such as `payment.status`. */
const fieldsOf = (document: Document, path = ''): [string, unknown][] =>
  Object.entries(document).flatMap(([name, value]): [string, unknown][] =>
    value?.constructor === Object ? fieldsOf(value as Document, `${path}${name}.`) : [[path + name, value]],
  );

/** A reply's `cursor`, and where each of its documents begins. */
type Batch = { bytes: Buffer; id: bigint; starts: number[] };

function batchOf({ cursor }: Document): Batch {
  const raw = cursor as Uint8Array;
  const batch: Batch = { bytes: Buffer.from(raw.buffer, raw.byteOffset, raw.length), id: 0n, starts: [] };
  forEachField(batch.bytes, 0, (_, at, start) => {
    const name = nameAt(batch.bytes, at, start);
    if (name === 'id') batch.id = batch.bytes.readBigInt64LE(start);
    if (name.endsWith('Batch')) forEachField(batch.bytes, start, (_type, _at, document) => batch.starts.push(document));
  });
  return batch;
}

/** Passes on the matching documents, in batches. The library's cursor would take several times as long. */
async function scan(db: Db, collection: string, filter: Document, visit: (batch: Batch) => void): Promise<void> {
  const endsAtMs = Date.now() + STATEMENT_TIMEOUT_MS;
  // Ending the session also ends a cursor that is still open.
  await using session = db.client.startSession();
  const request = async (command: Document) =>
    batchOf(await db.command({ ...command, batchSize: BATCH_DOCUMENTS }, { session, raw: true }));
  for (let batch = await request({ find: collection, filter, ...LIMITED }); ;) {
    if (batch.id === 0n) return visit(batch);
    // `maxTimeMS` counts only the server's share of the time.
    if (Date.now() > endsAtMs) throw TOO_SLOW;
    const visited = batch;
    // The server prepares the next batch while this one is searched.
    [batch] = await Promise.all([
      request({ getMore: batch.id, collection }),
      setImmediate().then(() => visit(visited)),
    ]);
  }
}

function markedDocuments({ bytes, starts }: Batch, search: MarkSearch): Buffer[] {
  const text = bytes.toString('latin1');
  const marked = new Set(
    search.positionsIn(text).flatMap((position) => starts.findLast((start) => start <= position) ?? []),
  );
  return [...marked].map((start) => bytes.subarray(start, start + bytes.readInt32LE(start)));
}

async function readCollection(
  db: Db,
  listed: Listed,
  { search, fields, prefix, after }: Wanted,
): Promise<TableContent> {
  const collection = db.collection(listed.name);
  const content: TableContent = { serials: [], numbers: new Map(), expires: expiresAsWhole(listed) };
  const needsSums = fields === 'all' || fields.some((field) => field !== null);
  if (search === null && !needsSums) {
    content.numbers.set(null, await collection.countDocuments({}, LIMITED));
    return content;
  }
  const sums = new BsonSums(prefix);
  const [marked, dated] = [new MarkedRows(), await expiryFields(db, listed)];
  let [count, lasting] = [0, 0];
  await scan(db, listed.name, after === undefined ? {} : { _id: { $gt: after } }, (batch) => {
    count += batch.starts.length;
    if (search !== null)
      for (const bytes of markedDocuments(batch, search)) {
        const values = fieldsOf(BSON.deserialize(bytes, { validation: { utf8: false }, bsonRegExp: true }));
        marked.add(search.serialsIn(bytes.toString('latin1')), () => values);
        if (!values.some(([path, value]) => dated.includes(path) && value instanceof Date)) lasting += 1;
      }
    if (needsSums) for (const start of batch.starts) sums.add(batch.bytes, start);
  });
  content.numbers = new Map<string | null, number>([[null, count], ...sums.sums()]);
  // Without a marked document to tell, its numbers are taken to expire.
  const mayExpire = dated.length > 0 && lasting === 0 && (fields === 'all' || marked.serials.length > 0);
  return { ...content, ...marked.found, expires: content.expires || mayExpire };
}

async function lastKeyIn(db: Db, { name, type }: Listed): Promise<ObjectId | number | null> {
  // A time series has no index on `_id`.
  if (type !== 'collection') return null;
  const last = await db.collection(name).findOne({}, { sort: { _id: -1 }, projection: { _id: 1 }, ...LIMITED });
  const key: unknown = last?.['_id'];
  return key instanceof ObjectId || typeof key === 'number' ? key : null;
}

function tableOf(server: StoreServer, database: string, listed: Listed, bytes: number): Table {
  const read: Table['read'] = (wanted) =>
    using(server, database, (db) => readCollection(db, listed, wanted)).catch((error: unknown) =>
      error instanceof MongoServerError && error.code === UNKNOWN_COLLECTION ? null : Promise.reject(error),
    );
  const lastKey = () => using(server, database, (db) => lastKeyIn(db, listed));
  return { database, schema: null, table: listed.name, bytes, read, lastKey };
}

export const holdsData = ({ name, type }: { name: string; type?: string | undefined }): boolean =>
  type !== 'view' && !name.startsWith('system.');

/** Zero if the server does not reveal it. The timeout then limits the scan. */
async function bytesOf(db: Db, name: string): Promise<number> {
  const stages = [{ $collStats: { storageStats: {} } }, { $project: { size: '$storageStats.size' } }];
  const stats = db.collection(name).aggregate<{ size: number }>(stages, LIMITED);
  const rows = await stats
    .toArray()
    .catch((error: unknown) => (translate(error) === null ? Promise.reject(error) : []));
  return Number(rows[0]?.size ?? 0);
}

const catalog: Catalog = {
  defaultSchema: null,
  translate,
  async databases(server) {
    const command = { listDatabases: 1, nameOnly: true, authorizedDatabases: true };
    const { databases } = await admin<{ databases: { name: string }[] }>(server, command);
    return databases.map(({ name }) => name).filter((name) => !SYSTEM_DATABASES.has(name) && !isTrackingName(name));
  },
  async tables(server, database) {
    const list = (options: Document): Promise<Listed[]> =>
      using(server, database, (db) => db.listCollections({}, { ...LIMITED, ...options }).toArray());
    const all = await list({}).catch(ifForbidden(() => null));
    const tables: Table[] = [];
    for (const listed of (all ?? (await list({ nameOnly: true, authorizedCollections: true }))).filter(holdsData))
      tables.push(tableOf(server, database, listed, await using(server, database, (db) => bytesOf(db, listed.name))));
    return { tables, isComplete: all !== null };
  },
  async table(server, { database, table: name }) {
    const [listed] = await using(server, database, (db): Promise<Listed[]> =>
      db.listCollections({ name }, LIMITED).toArray(),
    ).catch(ifForbidden((): Listed[] => [{ name }]));
    return listed !== undefined && holdsData(listed) ? tableOf(server, database, listed, 0) : null;
  },
};

export const reader: StoreReader = {
  async role(server) {
    const hello = await admin<Hello>(server, { isMaster: 1 });
    if (hello.arbiterOnly) return { status: 'no-data' };
    // Its replica set has not been initiated yet.
    if (hello.isreplicaset) throw NOT_READY;
    if (hello.configsvr !== undefined) throw new Unreadable('server', 'sharding is not supported');
    // The greeting needs no login, but this does.
    await catalog.databases(server).catch(ifForbidden(() => Promise.reject(LOGIN_REJECTED)));
    const cluster = hello.setName === undefined ? null : [hello.setName, ...(hello.hosts ?? []).toSorted()].join(' ');
    return { status: hello.ismaster ? 'primary' : 'replica', cluster };
  },
  databases: catalog.databases,
  read: (request) => readTables(catalog, request),
  translate,
  closeIdle: () => pool.closeIdle(),
};
