/** The store adapter for a MongoDB replica set. The test data is one collection in a database of its own. */
import { MongoClient, MongoServerError, MongoWriteConcernError, type Document, type MongoClientOptions } from 'mongodb';
import { messageOf } from '../../shared/protocol/errors.ts';
import {
  TEST_NAMESPACE,
  type ClientOptions,
  type Identification,
  type StoreServer,
  type WriterSpec,
} from '../../shared/protocol/store-client.ts';
import { ADMIN_TIMEOUT_MS, countOf, REQUEST_TIMEOUT_MS, type StoreAdapter, type Writer } from './adapter.ts';
import { endpointOf, leaderOf, memberAt } from './addresses.ts';
import { causeOf, ConnectionPool, hostOf, NotSent } from './connections.ts';

/** The reply to `hello`, in which a server describes its role and its replica set. */
type Hello = Partial<Record<'hosts' | 'passives' | 'arbiters', string[]>> &
  Partial<Record<'isWritablePrimary' | 'secondary' | 'arbiterOnly' | 'isreplicaset', boolean>> &
  Partial<Record<'setName' | 'primary' | 'msg', string>>;
type MemberState = { name: string; stateStr: string; optimeDate?: Date; optime?: { t: number } };
type SetConfig = {
  members: { votes: number; priority: number; arbiterOnly: boolean }[];
  settings: { electionTimeoutMillis: number };
};

const COLLECTION = 'writes';
/** The connection string options that `--client-option` accepts. */
const OPTIONS = ['w', 'journal', 'wtimeoutMS', 'retryWrites', 'heartbeatFrequencyMS'];
const SYSTEM_DATABASES = new Set(['admin', 'config', 'local', TEST_NAMESPACE]);
/** MongoDB's error codes for Unauthorized and AuthenticationFailed. */
const AUTH_CODES = new Set<unknown>([13, 18]);
/**
 * Maximum lag of a secondary that counts as caught up. An idle primary writes a no-op every 10 s, and heartbeats report
 * that write up to 2 s later.
 */
const LAG_MAX_MS = 12_000;
const FAILOVER_MARGIN_MS = 30_000;

/** Whether the write was definitely not applied. After a step-down or a write concern error, it may have been. */
const isRejection = (error: unknown): boolean =>
  error instanceof MongoServerError &&
  !(error instanceof MongoWriteConcernError) &&
  !/Interrupted|Shutdown|SteppedDown|TimeLimit|MaxTime|WriteConcern/.test(error.codeName ?? '');

function clientOf(servers: readonly StoreServer[], options: ClientOptions, settings: MongoClientOptions): MongoClient {
  const { user: username = 'root', password } = servers[0]?.login ?? {};
  const hosts = servers.map((server) => `${hostOf(server)}:${server.port}`).join(',');
  return new MongoClient(`mongodb://${hosts}/?${new URLSearchParams(options)}`, {
    ...(password !== undefined && { auth: { username, password }, authSource: 'admin' }),
    appName: 'orrery',
    connectTimeoutMS: REQUEST_TIMEOUT_MS,
    serverSelectionTimeoutMS: REQUEST_TIMEOUT_MS,
    ...settings,
  });
}

const close = (client: MongoClient): void => void client.close().catch(() => undefined);

const pool = new ConnectionPool<MongoClient>({
  async open(server) {
    const client = clientOf([server], {}, { directConnection: true, maxPoolSize: 1, serverMonitoringMode: 'poll' });
    return client.connect().catch((error: unknown) => {
      close(client);
      throw error;
    });
  },
  close,
  survives: (error) => error instanceof MongoServerError,
});

const run = <Reply>(server: StoreServer, command: Document, timeoutMs = ADMIN_TIMEOUT_MS, database = 'admin') =>
  pool.use(server, timeoutMs, (client) => client.db(database).command(command)) as Promise<Reply>;

const hello = (server: StoreServer) => run<Hello>(server, { hello: 1 }, REQUEST_TIMEOUT_MS);

const splitHost = (host: string): [string, string] => [host.replace(/:\d+$/, ''), /\d+$/.exec(host)?.[0] ?? ''];

const databasesOf = async (server: StoreServer): Promise<string[]> =>
  (await run<{ databases: { name: string }[] }>(server, { listDatabases: 1, nameOnly: true })).databases.map(
    ({ name }) => name,
  );

async function identify(server: StoreServer): Promise<Identification> {
  const { setName = null, hosts = [], passives = [], arbiters = [], ...reply } = await hello(server);
  // `isdbgrid` identifies mongos, the router of a sharded cluster.
  if (reply.msg === 'isdbgrid') return { status: 'unsupported', reason: 'sharding' };
  // The server was started with --replSet, but its replica set has not been initiated yet.
  if (reply.isreplicaset) return { status: 'unknown' };
  // Test the login by listing the databases, because `hello` needs no authentication. Skip arbiters, which have no
  // users.
  const version = reply.arbiterOnly
    ? ''
    : await databasesOf(server).then(async () => (await run<{ version: string }>(server, { buildInfo: 1 })).version);
  const peers = await Promise.all([...hosts, ...passives, ...arbiters].map((host) => endpointOf(...splitHost(host))));
  // Leave `clusterId` null, because different replica sets may have the same name. Members are grouped by `peers`
  // instead.
  const identity = {
    product: 'MongoDB',
    version,
    clusterId: null,
    group: setName,
    manager: setName && 'replica set',
    peers,
  };
  return { status: 'identified', identity: { ...identity, isArbiter: reply.arbiterOnly === true } };
}

function openWriter({ target, options }: WriterSpec): Writer {
  const client = clientOf(target.members, options, {
    replicaSet: target.group ?? '',
    monitorCommands: true,
    // Close connections to a primary that no longer responds. Otherwise they would stay busy in the driver's pool.
    socketTimeoutMS: 2 * REQUEST_TIMEOUT_MS,
  });
  // Called with the target's address when the write of a value is sent. Only the driver's command events reveal it.
  const onStarted = new Map<string, (address: string) => void>();
  client.on('commandStarted', ({ command, address }) =>
    onStarted.get((command as { documents?: { _id: string }[] }).documents?.[0]?._id ?? '')?.(address),
  );
  const collection = client.db(TEST_NAMESPACE).collection<{ _id: string }>(COLLECTION);
  return {
    inFlightMax: 10,
    async write(value, onSent) {
      let wasSent = false;
      onStarted.set(value, (address) => {
        wasSent = true;
        memberAt(target, splitHost(address)[0]).then(onSent, () => undefined);
      });
      try {
        await collection.insertOne({ _id: value });
      } catch (cause) {
        throw wasSent ? cause : new NotSent(messageOf(cause), { cause });
      } finally {
        onStarted.delete(value);
      }
    },
    close: () => close(client),
  };
}

export const adapter: StoreAdapter = {
  identify: (server) =>
    identify(server).catch((error: unknown): Identification => {
      const cause = causeOf(error);
      if (cause instanceof MongoServerError && AUTH_CODES.has(cause.code)) return { status: 'denied' };
      if (/wire version/.test(messageOf(cause))) return { status: 'unsupported', reason: 'a version this old' };
      throw error;
    }),
  async status(server) {
    const { isWritablePrimary, secondary, primary } = await hello(server);
    return { role: isWritablePrimary ? 'leader' : secondary && primary ? 'replica' : 'syncing', upstream: null };
  },
  async obstacle(store) {
    const { members } = await run<{ members: MemberState[] }>(leaderOf(store), { replSetGetStatus: 1 });
    const primary = members.find(({ stateStr }) => stateStr === 'PRIMARY');
    // Compare the election term (`optime.t`) as well as the lag. A former primary reaches the new term only after its
    // rollback has finished.
    const isCurrent = ({ stateStr, optime, optimeDate }: MemberState) =>
      /^(PRIMARY|SECONDARY)$/.test(stateStr) &&
      optime?.t === primary?.optime?.t &&
      Number(primary?.optimeDate) - Number(optimeDate) <= LAG_MAX_MS;
    const behind = members.find((member) => member.stateStr !== 'ARBITER' && !isCurrent(member));
    return behind === undefined ? null : `${behind.name} has not caught up with the primary`;
  },
  async settings(input) {
    const leader = leaderOf(input);
    const { config } = await run<{ config: SetConfig }>(leader, { replSetGetConfig: 1 });
    const { defaultWriteConcern } = await run<{ defaultWriteConcern?: { w: unknown } }>(leader, {
      getDefaultRWConcern: 1,
    });
    const timeout = config.settings.electionTimeoutMillis;
    const voters = config.members.filter(({ votes }) => votes > 0);
    return {
      values: {
        defaultWriteConcern: `w: ${String(defaultWriteConcern?.w ?? 1)}`,
        electionTimeoutMillis: String(timeout),
        'voting members': String(voters.length),
        'electable members': String(voters.filter(({ priority }) => priority > 0).length),
        arbiters: String(voters.filter(({ arbiterOnly }) => arbiterOnly).length),
      },
      failoverLimitMs: 3 * timeout + FAILOVER_MARGIN_MS,
      restartsEmpty: false,
    };
  },
  async checkOptions({ target, options }) {
    if (Object.keys(options).some((name) => !OPTIONS.includes(name))) return `the options are ${OPTIONS.join(', ')}`;
    const { w = 'majority' } = options;
    if (w !== 'majority' && !(/^[1-9]\d*$/.test(w) && Number(w) <= target.members.length))
      return `w must be majority, or a number from 1 to ${target.members.length}`;
    try {
      close(clientOf(target.members, options, {}));
      return null;
    } catch (error) {
      return messageOf(error);
    }
  },
  async userData(leader) {
    const names = (await databasesOf(leader)).filter((name) => !SYSTEM_DATABASES.has(name));
    if (names.length > 0) return countOf(names.length, 'database');
    // Also count the collections in the `admin` database. An application whose connection string ends in /admin keeps
    // its data there.
    const listing = { listCollections: 1, nameOnly: true };
    const { cursor } = await run<{ cursor: { firstBatch: { name: string }[] } }>(leader, listing);
    const collections = cursor.firstBatch.filter(({ name }) => !name.startsWith('system.'));
    return collections.length > 0 ? countOf(collections.length, 'collection') : null;
  },
  openWriter,
  readAll: (leader) =>
    pool.use(leader, ADMIN_TIMEOUT_MS, async (client) => {
      const documents = await client.db(TEST_NAMESPACE).collection<{ _id: string }>(COLLECTION).find().toArray();
      return documents.map(({ _id }) => _id);
    }),
  cleanUp: (leader) => run(leader, { dropDatabase: 1 }, ADMIN_TIMEOUT_MS, TEST_NAMESPACE),
  async execute(server, command, timeoutMs) {
    if (command.system !== 'mongodb') throw new Error('not a MongoDB command');
    const reply = await run<Document>(server, command.command, timeoutMs, server.login.database ?? 'test');
    // The driver does not throw when a raw command misses its write concern; the error is inside a successful reply.
    if ('writeConcernError' in reply) throw new Error('the write concern was not satisfied');
    return reply;
  },
  isRejection,
};
