/** Learns where a MongoDB server was written: from the oplog of a replica set, or else from the profiler. */
import { MongoServerError, type Document, type Long, type MongoClient, type Timestamp } from 'mongodb';
import { TRACKING_NAMESPACE } from '../../../shared/protocol/store-changes.ts';

/** Keeps the type of every value, so that an id or a filter can be sent back. */
export const EXACT = { promoteValues: false, bsonRegExp: true };

/** A write to a collection, or to all that begin with `namespace` if that ends in a dot or is empty. */
export type Write = { namespace: string } & (
  | { reach: 'id'; id: unknown }
  /** It changed documents that matched the filter, and may have appended others. */
  | { reach: 'filter'; filter: Document | null; collation?: Document | undefined }
  | { reach: 'all' }
);

/** The first call reports everything as written. */
export type WriteSource = { take(client: MongoClient, databases: readonly string[]): Promise<Write[]> };

const EVERYTHING: Write = { namespace: '', reach: 'all' };

type Operation = { ns: string; op: string; o?: { _id?: unknown; applyOps?: Operation[] }; o2?: { _id?: unknown } };

const writesOf = ({ ns: namespace, op, o, o2 }: Operation): Write[] =>
  'iud'.includes(op) ? [{ namespace, reach: 'id', id: (o2 ?? o)?.['_id'] }] : (o?.applyOps ?? []).flatMap(writesOf);

export class Oplog implements WriteSource {
  #last: Timestamp | null = null;

  async take(client: MongoClient): Promise<Write[]> {
    const oplog = client.db('local').collection<Operation & { ts: Timestamp }>('oplog.rs');
    const [newest] = await oplog.find({}, { sort: { $natural: -1 }, limit: 1, projection: { ts: 1 } }).toArray();
    const [last, fields] = [this.#last, ['ns', 'op', 'o._id', 'o2._id']];
    const projection = Object.fromEntries(
      ['ts', ...fields, ...fields.map((field) => `o.applyOps.${field}`)].map((field) => [field, 1]),
    );
    const isRelevant = [
      { ts: last },
      {
        ns: { $not: new RegExp(`^${TRACKING_NAMESPACE}`) },
        'o.applyOps.0.ns': { $not: new RegExp(`^${TRACKING_NAMESPACE}`) },
      },
    ];
    const filter: Document = { ts: { $gte: last, $lte: newest?.ts }, $or: isRelevant };
    // A forward scan waits until all earlier writes are visible.
    const [first, ...entries] = last === null ? [] : await oplog.find(filter, { ...EXACT, projection }).toArray();
    this.#last = newest?.ts ?? null;
    // The last entry is gone after a rollback, or if the oplog has overflowed.
    return last !== null && first?.ts.equals(last) ? entries.flatMap(writesOf) : [EVERYTHING];
  }
}

const PROFILE_BYTES = 64 * 1024 * 1024;
const COUNTERS = ['ninserted', 'nModified', 'ndeleted', 'nUpserted', 'keysInserted', 'keysDeleted'];
/** The entries of other clients that may have changed something. A write that failed may have changed some documents. */
const MAY_WRITE = {
  appName: { $ne: 'orrery' },
  $or: [
    ...COUNTERS.map((counter) => ({ [counter]: { $gt: 0 } })),
    { errCode: { $exists: true }, op: { $in: ['insert', 'update', 'remove'] } },
    { 'command.pipeline.$merge': { $exists: true } },
  ],
};

type Profiled = { ns: string; op: string; command?: Document };

function writeOf({ ns: namespace, op, command = {} }: Profiled): Write {
  if (command['pipeline'] !== undefined) return EVERYTHING;
  if (op === 'insert') return { namespace, reach: 'filter', filter: null };
  const filter = (command['q'] ?? command['query'] ?? command['filter']) as Document | undefined;
  // A long command is truncated, and these operators may match other documents the next time.
  if (filter === undefined || /"\$(expr|where|sampleRate|text)"/.test(JSON.stringify(filter)))
    return { namespace, reach: 'all' };
  return { namespace, reach: 'filter', filter, collation: command['collation'] as Document | undefined };
}

type Reply = { cursor: { id: Long; firstBatch?: Profiled[]; nextBatch?: Profiled[] } };

/** The server profiles a write before it acknowledges it. */
export class Profiler implements WriteSource {
  /** By database: a tailable cursor on its profile. It ends with a restart or an overflow. */
  readonly #cursors = new Map<string, Long>();
  /** A cursor belongs to its session, and a session of the library to one client. */
  #session: { client: MongoClient; session: ReturnType<MongoClient['startSession']> } | null = null;

  async take(client: MongoClient, databases: readonly string[]): Promise<Write[]> {
    if (this.#session?.client !== client) this.#session = { client, session: client.startSession() };
    const options = { ...EXACT, session: this.#session.session };
    const writes: Write[][] = [];
    for (const name of databases) {
      const database = client.db(name);
      const next = async (command: Document): Promise<Write[]> => {
        const { cursor } = (await database.command(command, options)) as Reply;
        const entries = cursor.firstBatch ?? cursor.nextBatch ?? [];
        this.#cursors.set(name, cursor.id);
        return entries.length === 0
          ? []
          : entries.map(writeOf).concat(await next({ getMore: cursor.id, collection: 'system.profile' }));
      };
      const restart = async (): Promise<Write[]> => {
        this.#cursors.delete(name);
        await database.command({ profile: 0 });
        await database.dropCollection('system.profile').catch(() => undefined);
        await database.createCollection('system.profile', { capped: true, size: PROFILE_BYTES });
        await database.command({ profile: 2 });
        // A cursor on an empty collection would end at once.
        await database.collection(TRACKING_NAMESPACE).findOne();
        await next({
          find: 'system.profile',
          filter: MAY_WRITE,
          projection: { ns: 1, op: 1, command: 1 },
          tailable: true,
          noCursorTimeout: true,
        });
        return [{ namespace: `${name}.`, reach: 'all' }];
      };
      const id = this.#cursors.get(name);
      const reading = id === undefined ? restart() : next({ getMore: id, collection: 'system.profile' });
      writes.push(
        await reading.catch((error: unknown) =>
          error instanceof MongoServerError && id !== undefined ? restart() : Promise.reject(error),
        ),
      );
    }
    return writes.flat();
  }
}
