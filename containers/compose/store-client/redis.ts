/** The store adapter for Redis and Valkey, with or without Sentinel. Test values are written to a single Redis set. */
import { Redis, ReplyError } from 'ioredis';
import { messageOf } from '../../shared/protocol/errors.ts';
import {
  TEST_NAMESPACE,
  type Identification,
  type ServerIdentity,
  type StoreServer,
  type StoreSettings,
  type StoreTarget,
  type WriterSpec,
} from '../../shared/protocol/store-client.ts';
import {
  ADMIN_TIMEOUT_MS,
  CONNECT_TIMEOUT_MS,
  countOf,
  REQUEST_TIMEOUT_MS,
  type StoreAdapter,
  type Writer,
} from './adapter.ts';
import { endpointOf, leaderOf, memberAt } from './addresses.ts';
import { causeOf, ConnectionPool, hostOf, NotSent } from './connections.ts';

type Fields = Record<string, string | undefined>;

/** How long `WAIT` blocks when the `wait` option is set. */
const WAIT_TIMEOUT_MS = 1_000;
/**
 * Maximum wait for Sentinel to retry a failover after a split vote. Sentinel's retry delay is twice `failover-timeout`:
 * 6 minutes with the default settings.
 */
const RETRY_WAIT_MAX_MS = 60_000;
/**
 * Duration of Sentinel's TILT mode, during which it takes no action. A Sentinel enters TILT after stalling for 2 s, as
 * on a busy machine.
 */
const TILT_MS = 30_000;
const FAILOVER_MARGIN_MS = 15_000;

const isRejection = (error: unknown): boolean => error instanceof ReplyError;

const isWrongLogin = (error: unknown): boolean =>
  /^(NOAUTH|WRONGPASS)|invalid password/.test(messageOf(causeOf(error)));

const credentialsOf = ({ login }: StoreServer) => ({ username: login.user, password: login.password });

const RECONNECT_STEP_MS = 50;
const RECONNECT_MAX_MS = 1_000;

const pool = new ConnectionPool<Redis>({
  async open(server, onClosed) {
    const redis = new Redis({
      host: hostOf(server),
      port: server.port,
      ...credentialsOf(server),
      db: Number(server.login.database ?? 0),
      protocol: 2,
      lazyConnect: true,
      enableReadyCheck: false,
      disableClientInfo: true,
      connectTimeout: CONNECT_TIMEOUT_MS,
      retryStrategy: null,
    });
    // Listen for the `error` event too, because ioredis reports a failed AUTH there and not through `connect`.
    const failed = new Promise<never>((_, reject) => redis.on('error', reject));
    await Promise.race([redis.on('end', onClosed).connect(), failed]).catch((error: unknown) => {
      redis.disconnect();
      throw error;
    });
    return redis;
  },
  close: (redis) => redis.disconnect(),
  survives: isRejection,
});

const call = <Reply>(server: StoreServer, [name = '', ...words]: string[], timeoutMs = ADMIN_TIMEOUT_MS) =>
  pool.use(server, timeoutMs, (redis) => redis.call(name, ...words)) as Promise<Reply>;

async function info(server: StoreServer, section: string): Promise<Fields> {
  const text = await call<string>(server, ['INFO', section], REQUEST_TIMEOUT_MS);
  return Object.fromEntries([...text.matchAll(/^(\w+):(.*)$/gm)].map(([, name = '', value]) => [name, value]));
}

/** Converts a reply of alternating names and values to an object. */
const fieldsOf = (reply: string[]): Fields =>
  Object.fromEntries(reply.flatMap((name, index) => (index % 2 === 0 ? [[name, reply[index + 1]]] : [])));

const sentinelList = async (sentinel: StoreServer, ...words: string[]): Promise<Fields[]> =>
  (await call<string[][]>(sentinel, ['SENTINEL', ...words], REQUEST_TIMEOUT_MS)).map(fieldsOf);

const monitoredPrimary = async (sentinel: StoreServer, { group }: StoreTarget): Promise<Fields> =>
  fieldsOf(await call<string[]>(sentinel, ['SENTINEL', 'MASTER', group ?? ''], REQUEST_TIMEOUT_MS));

/** Reads a server setting. Returns undefined if the CONFIG command is disabled. */
const config = (server: StoreServer, name: string): Promise<string | undefined> =>
  call<string[]>(server, ['CONFIG', 'GET', name]).then(
    ([, value]) => value,
    () => undefined,
  );

/** The primaries that a Sentinel monitors, each with its own endpoint and those of its replicas. */
async function monitoredBy(sentinel: StoreServer): Promise<NonNullable<ServerIdentity['monitored']>> {
  const groups = (await sentinelList(sentinel, 'MASTERS')).map(async (primary) => {
    const group = primary['name'] ?? '';
    // Sentinel also remembers replicas under their old addresses. Such entries have extra flags, so keep only those
    // whose single flag is `slave`.
    const replicas = (await sentinelList(sentinel, 'SLAVES', group)).filter(({ flags }) => flags === 'slave');
    const endpoints = [primary, ...replicas].map(({ ip = '', port = '' }) => endpointOf(ip, port));
    return { group, endpoints: await Promise.all(endpoints) };
  });
  return Promise.all(groups);
}

async function identify(server: StoreServer): Promise<Identification> {
  const fields = await info(server, 'default');
  const mode = fields['server_mode'] ?? fields['redis_mode'];
  if (mode === 'cluster') return { status: 'unsupported', reason: 'cluster mode' };
  const { valkey_version: valkey, redis_version: version = '', master_host: host, master_port: port = '' } = fields;
  const identity: ServerIdentity = {
    product: valkey === undefined ? 'Redis' : 'Valkey',
    version: valkey ?? version,
    clusterId: null,
    group: null,
    manager: null,
    peers: host === undefined ? [] : [await endpointOf(host, port)],
    ...(mode === 'sentinel' && { manager: 'Sentinel', monitored: await monitoredBy(server) }),
  };
  return { status: 'identified', identity };
}

/** Other flags are unreliable: `master_down` may remain set after a failover. */
const isDown = ({ flags = '' }: Fields): boolean => /s_down|disconnected/.test(flags);

/** Why this Sentinel could not fail over from `leader` right now; null if it could. */
async function sentinelObstacle(sentinel: StoreServer, target: StoreTarget, leader: string): Promise<string | null> {
  const name = `the Sentinel in ${sentinel.node}`;
  const primary = await monitoredPrimary(sentinel, target);
  if (primary['flags'] !== 'master' || (await memberAt(target, primary['ip'])) !== leader)
    return `${name} does not see ${leader} as a healthy primary`;
  if ((await info(sentinel, 'sentinel'))['sentinel_tilt'] === '1') return `${name} is in TILT mode`;
  const countHealthy = async (list: string) =>
    (await sentinelList(sentinel, list, target.group ?? '')).filter((peer) => !isDown(peer)).length;
  if ((await countHealthy('SLAVES')) < target.members.length - 1) return `${name} does not see every replica`;
  if ((await countHealthy('SENTINELS')) < target.monitors.length - 1)
    return `${name} does not see every other Sentinel`;
  return null;
}

/**
 * Logs in to each of `primaries` as each other member would after a failover, with its `masteruser` and `masterauth`.
 * Returns the first rejection for each member.
 */
async function rejectedLogins(
  members: readonly StoreServer[],
  primaries: readonly StoreServer[],
): Promise<NonNullable<StoreSettings['rejectedLogins']>> {
  const rejections = members.map(async (member) => {
    const [user, password] = [await config(member, 'masteruser'), await config(member, 'masterauth')];
    if (password === undefined) return [];
    const login = password === '' ? {} : { password, ...(user && { user }) };
    for (const primary of primaries.filter((other) => other !== member))
      if (await call({ ...primary, login }, ['PING']).then(() => false, isWrongLogin))
        return { node: member.node, by: primary.node, isMissing: password === '' };
    return [];
  });
  return (await Promise.all(rejections)).flat();
}

/** Reads a Sentinel's settings for the store, and the peers that it sees as down. */
async function sentinelSettings(
  sentinel: StoreServer,
  target: StoreTarget,
): Promise<{ values: Fields; downPeers: string[] }> {
  const primary = await monitoredPrimary(sentinel, target);
  const [, resolves] = await call<string[]>(sentinel, ['SENTINEL', 'CONFIG', 'GET', 'resolve-hostnames']).catch(
    () => [],
  );
  const peers = await Promise.all(
    ['SLAVES', 'SENTINELS'].map((list) => sentinelList(sentinel, list, target.group ?? '')),
  );
  return {
    values: {
      'sentinel monitor': primary['ip'],
      'resolve-hostnames': resolves,
      'down-after-milliseconds': primary['down-after-milliseconds'],
      'failover-timeout': primary['failover-timeout'],
      quorum: primary['quorum'],
    },
    downPeers: peers.flat().flatMap((peer) => (isDown(peer) ? `${peer['ip']}:${peer['port']}` : [])),
  };
}

function openWriter(spec: WriterSpec): Writer {
  const { target, options } = spec;
  const [leader, [sentinel]] = [leaderOf(spec), target.monitors];
  const discovery =
    sentinel === undefined
      ? { host: hostOf(leader), port: leader.port }
      : {
          name: target.group ?? '',
          sentinels: target.monitors.map((peer) => ({ host: hostOf(peer), port: peer.port })),
          sentinelUsername: sentinel.login.user,
          sentinelPassword: sentinel.login.password,
          sentinelCommandTimeout: CONNECT_TIMEOUT_MS,
          // Reconnect after a failover. Otherwise the client stays connected to an unresponsive primary.
          failoverDetector: true,
        };
  const redis = new Redis({
    ...discovery,
    ...credentialsOf(leader),
    protocol: 2,
    connectTimeout: CONNECT_TIMEOUT_MS,
    // Retry quickly. The library's default backoff grows to 5 s, which would inflate the measured outage.
    retryStrategy: (attempt) => Math.min(attempt * RECONNECT_STEP_MS, RECONNECT_MAX_MS),
    // Never queue or resend a write, so that the history shows which server acknowledged it.
    enableOfflineQueue: false,
    autoResendUnfulfilledCommands: false,
    reconnectOnError: ({ message }: Error) => message.startsWith('READONLY'),
  }).on('error', () => undefined);
  const replicas = Number(options['wait'] ?? 0);
  return {
    inFlightMax: replicas > 0 ? 1 : Infinity,
    async write(value, onSent) {
      const node = await memberAt(target, redis.stream?.remoteAddress);
      if (redis.status !== 'ready' || !redis.stream.writable) throw new NotSent('not connected to a primary');
      onSent(node);
      // Send SADD and WAIT together, because WAIT covers only writes made on the same connection.
      const adding = redis.sadd(TEST_NAMESPACE, value);
      const waiting = replicas > 0 ? redis.wait(replicas, WAIT_TIMEOUT_MS).catch(() => 0) : 0;
      await adding;
      const confirmed = await waiting;
      if (confirmed < replicas) throw new Error(`WAIT returned ${confirmed}`);
    },
    close: () => redis.disconnect(),
  };
}

export const adapter: StoreAdapter = {
  identify: (server) =>
    identify(server).catch((error: unknown): Identification => {
      const message = messageOf(causeOf(error));
      if (isWrongLogin(error) || message.startsWith('NOPERM')) return { status: 'denied' };
      if (message.startsWith('DENIED')) return { status: 'unsupported', reason: 'protected mode' };
      throw error;
    }),
  async status(server, target) {
    const fields = await info(server, 'replication');
    if (fields['role'] === 'master') return { role: 'leader', upstream: null };
    const role = fields['master_link_status'] === 'up' ? 'replica' : 'syncing';
    return { role, upstream: await memberAt(target, fields['master_host']) };
  },
  async obstacle({ target, leader }) {
    const obstacles = await Promise.all(target.monitors.map((peer) => sentinelObstacle(peer, target, leader)));
    return obstacles.find((obstacle) => obstacle !== null) ?? null;
  },
  async settings(input) {
    const { target } = input;
    const [leader, [sentinel]] = [leaderOf(input), target.monitors];
    const { values, downPeers = [] } = sentinel === undefined ? {} : await sentinelSettings(sentinel, target);
    const hasAppendLog = (await info(leader, 'persistence'))['aof_enabled'] === '1';
    const replicas = target.members.filter((member) => member !== leader);
    const priorities = await Promise.all(
      replicas.map(async (replica) => (await info(replica, 'replication'))['slave_priority']),
    );
    const promotable = replicas.filter((_, index) => sentinel !== undefined && priorities[index] !== '0');
    // In the slowest failover, Sentinel detects the failure, retries after a split vote, and pauses once in TILT mode.
    const retryMs = Math.min(2 * Number(values?.['failover-timeout']), RETRY_WAIT_MAX_MS);
    const slowestFailoverMs = values === undefined ? 0 : Number(values['down-after-milliseconds']) + retryMs + TILT_MS;
    return {
      values: {
        appendonly: hasAppendLog ? 'yes' : 'no',
        'min-replicas-to-write': await config(leader, 'min-replicas-to-write'),
        'min-replicas-max-lag': await config(leader, 'min-replicas-max-lag'),
        'replica-priority': [...new Set(priorities)].join(', '),
        ...values,
      },
      failoverLimitMs: slowestFailoverMs + FAILOVER_MARGIN_MS,
      restartsEmpty: !hasAppendLog,
      dataFolder: await config(leader, 'dir'),
      rejectedLogins: await rejectedLogins(target.members, [leader, ...promotable]),
      downPeers,
    };
  },
  async checkOptions({ options }) {
    const isValid = Object.entries(options).every(([name, value]) => name === 'wait' && /^\d{1,2}$/.test(value));
    return isValid ? null : 'the only option is wait=N, the number of replicas that must confirm each write';
  },
  async userData(leader) {
    const databases = Object.values(await info(leader, 'keyspace'));
    const keys = databases.reduce((sum, line) => sum + Number(/keys=(\d+)/.exec(line ?? '')?.[1] ?? 0), 0);
    const others = keys - (await call<number>(leader, ['EXISTS', TEST_NAMESPACE]));
    return others > 0 ? countOf(others, 'key') : null;
  },
  openWriter,
  readAll: (leader) => call<string[]>(leader, ['SMEMBERS', TEST_NAMESPACE]),
  cleanUp: (leader) => call(leader, ['DEL', TEST_NAMESPACE]),
  async forceFailover({ monitors, group }) {
    const sentinel = monitors.find(({ addresses }) => addresses.length > 0);
    if (sentinel !== undefined) await call(sentinel, ['SENTINEL', 'FAILOVER', group ?? '']);
  },
  execute: (server, command, timeoutMs) => call(server, command.system === 'redis' ? command.words : [], timeoutMs),
  isRejection,
};
