/** Logs in to MongoDB, and finds a server's role and databases. */
import { MongoClient, MongoServerError, type Document } from 'mongodb';
import type { StoreServer } from '../../../shared/protocol/store-client.ts';
import { causeOf, ConnectionPool, hostOf } from '../connections.ts';
import {
  CONNECTION_LOST,
  FORBIDDEN,
  GREETING_TIMEOUT_MS,
  IDLE_TIMEOUT_MS,
  LOGIN_REJECTED,
  NOT_READY,
  serverError,
  TOO_SLOW,
  Unreadable,
  type StoreReader,
} from './reader.ts';
import { isTrackingName } from './table-names.ts';

export const SYSTEM_DATABASES = new Set(['admin', 'config', 'local']);

const TOO_OLD = new Unreadable('server', 'its version is too old for the MongoDB driver');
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

const admin = <Reply>(server: StoreServer, command: Document) =>
  pool.use(server, GREETING_TIMEOUT_MS, (client) => client.db('admin').command(command)) as Promise<Reply>;

export const holdsData = ({ name, type }: { name: string; type?: string | undefined }): boolean =>
  type !== 'view' && !name.startsWith('system.');

async function databases(server: StoreServer): Promise<string[]> {
  const command = { listDatabases: 1, nameOnly: true, authorizedDatabases: true };
  const listed = await admin<{ databases: { name: string }[] }>(server, command);
  return listed.databases
    .map(({ name }) => name)
    .filter((name) => !SYSTEM_DATABASES.has(name) && !isTrackingName(name));
}

export const reader: StoreReader = {
  async role(server) {
    const hello = await admin<Hello>(server, { isMaster: 1 });
    if (hello.arbiterOnly) return { status: 'no-data' };
    // Its replica set has not been initiated yet.
    if (hello.isreplicaset) throw NOT_READY;
    if (hello.configsvr !== undefined) throw new Unreadable('server', 'sharding is not supported');
    // The greeting needs no login, but this does.
    await databases(server).catch((error: unknown) => {
      throw translate(causeOf(error)) === FORBIDDEN ? LOGIN_REJECTED : error;
    });
    const cluster = hello.setName === undefined ? null : [hello.setName, ...(hello.hosts ?? []).toSorted()].join(' ');
    return { status: hello.ismaster ? 'primary' : 'replica', cluster };
  },
  databases,
  translate,
  closeIdle: () => pool.closeIdle(),
};
