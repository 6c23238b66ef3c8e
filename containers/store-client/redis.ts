/**
 * The store adapter for Redis and Valkey, with or without Sentinel. Test values are written to a single Redis set. The
 * `Advice` functions explain a failover test's result (lost writes, no failover, or the outage): they name the setting
 * behind it and say what to change.
 */
import { isIP } from 'node:net';
import { Redis, ReplyError } from 'ioredis';
import { messageOf } from '../protocol/errors.ts';
import {
  TEST_NAMESPACE,
  type Advice,
  type Identification,
  type ServerIdentity,
  type StoreServer,
  type StoreTarget,
  type WriterSpec,
} from '../protocol/store-client.ts';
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

/** Why this Sentinel could not fail over from `leader` right now; null if it could. */
async function sentinelObstacle(sentinel: StoreServer, target: StoreTarget, leader: string): Promise<string | null> {
  const name = `the Sentinel in ${sentinel.node}`;
  const primary = await monitoredPrimary(sentinel, target);
  if (primary['flags'] !== 'master' || (await memberAt(target, primary['ip'])) !== leader)
    return `${name} does not see ${leader} as a healthy primary`;
  if ((await info(sentinel, 'sentinel'))['sentinel_tilt'] === '1') return `${name} is in TILT mode`;
  // Check only `s_down` and `disconnected`. Other flags are unreliable: `master_down` may remain set after a failover.
  const countHealthy = async (list: string) =>
    (await sentinelList(sentinel, list, target.group ?? '')).filter(
      ({ flags = '' }) => !/s_down|disconnected/.test(flags),
    ).length;
  if ((await countHealthy('SLAVES')) < target.members.length - 1) return `${name} does not see every replica`;
  if ((await countHealthy('SENTINELS')) < target.monitors.length - 1)
    return `${name} does not see every other Sentinel`;
  return null;
}

/**
 * Names the setting that explains lost writes. The client option `wait` is the number of replicas that must confirm a
 * write. The two `min-replicas` settings make a primary reject writes while too few replicas are in sync, unless one of
 * the two is 0.
 */
function lossAdvice({ 'min-replicas-to-write': replicas, 'min-replicas-max-lag': lag }: Fields, wait?: string): Advice {
  if (wait !== undefined && wait !== '0') {
    const text = `WAIT ${wait} makes a loss unlikely, but Sentinel may promote a replica that lacks the write.`;
    return { setting: 'wait', value: wait, text };
  }
  const mayBeDisabled = replicas === undefined || replicas === '0' || lag === '0';
  if (mayBeDisabled) {
    const isDisabledByLag = replicas !== '0' && lag === '0';
    const setting = isDisabledByLag ? 'min-replicas-max-lag' : 'min-replicas-to-write';
    const value = isDisabledByLag ? '0' : (replicas ?? 'unknown');
    return {
      setting,
      value,
      text: `${setting} is ${value}. Set it to 1 to limit the loss to min-replicas-max-lag seconds.`,
    };
  }
  const text = `min-replicas-to-write is ${replicas}, which limits the loss to about min-replicas-max-lag (${lag} s). Replication is asynchronous: only WAIT after each write (--client-option wait=1) narrows it further.`;
  return { setting: 'min-replicas-max-lag', value: lag ?? 'unknown', text };
}

async function noFailoverAdvice(target: StoreTarget, leader: string, quorum: number): Promise<Advice | undefined> {
  if (target.monitors.length === 0)
    return {
      setting: 'sentinel monitor',
      value: 'none',
      text: 'No Sentinel monitors this primary, so no replica is promoted.',
    };
  const remaining = target.monitors.filter(({ node }) => node !== leader).length;
  const needed = Math.max(quorum, Math.floor(target.monitors.length / 2) + 1);
  if (remaining < needed) {
    const text = `A failover needs ${countOf(needed, 'Sentinel')} (the quorum of ${quorum}, and a majority), but ${remaining} run outside the primary's container.`;
    return { setting: 'quorum', value: String(quorum), text };
  }
  const replicas = target.members.filter(({ node }) => node !== leader);
  const priorities = await Promise.all(
    replicas.map(async (peer) => (await info(peer, 'replication'))['slave_priority']),
  );
  if (priorities.some((priority) => priority !== '0')) return undefined;
  return {
    setting: 'replica-priority',
    value: '0',
    text: 'replica-priority is 0 on every replica, so Sentinel promotes none.',
  };
}

const ASYNCHRONOUS_ADVICE: Advice = {
  setting: 'wait',
  value: '0',
  text: 'Replication is asynchronous. Send WAIT after each write (--client-option wait=1) to make a loss unlikely.',
};

/**
 * Returns advice if Sentinel may be monitoring the primary by host name. `host` is the primary's address as Sentinel
 * reports it. An IP address there does not rule out a host name, because Sentinel reports names only with
 * `announce-hostnames` on. In that case, `resolve-hostnames` decides.
 */
async function hostNameAdvice(sentinel: StoreServer, host: string): Promise<Advice | undefined> {
  const remedy =
    'does not resolve while its container is stopped, and the failed lookups can stall Sentinel. Monitor a fixed IP address instead.';
  if (isIP(host) === 0)
    return {
      setting: 'sentinel monitor',
      value: host,
      text: `Sentinel monitors the host name ${host}, which ${remedy}`,
    };
  const [, resolves] = await call<string[]>(sentinel, ['SENTINEL', 'CONFIG', 'GET', 'resolve-hostnames']).catch(
    () => [],
  );
  if (resolves !== 'yes') return undefined;
  return {
    setting: 'resolve-hostnames',
    value: 'yes',
    text: `resolve-hostnames is yes. A monitored host name ${remedy}`,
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
      if (/^(NOAUTH|WRONGPASS|NOPERM)|invalid password/.test(message)) return { status: 'denied' };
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
    const { target, leader, options } = input;
    const [server, [sentinel]] = [leaderOf(input), target.monitors];
    const primary = sentinel === undefined ? {} : await monitoredPrimary(sentinel, target);
    const { ip: host, quorum, 'down-after-milliseconds': downAfter, 'failover-timeout': failoverTimeout } = primary;
    const hasAppendLog = (await info(server, 'persistence'))['aof_enabled'] === '1';
    const values: Fields = {
      appendonly: hasAppendLog ? 'yes' : 'no',
      'min-replicas-to-write': await config(server, 'min-replicas-to-write'),
      'min-replicas-max-lag': await config(server, 'min-replicas-max-lag'),
      'down-after-milliseconds': downAfter,
      'failover-timeout': failoverTimeout,
      quorum,
    };
    // In the slowest failover, Sentinel detects the failure, retries after a split vote, and pauses once in TILT mode
    // (see `TILT_MS`).
    const retryMs = Math.min(2 * Number(failoverTimeout ?? 0), RETRY_WAIT_MAX_MS);
    const slowestFailoverMs = downAfter === undefined ? 0 : Number(downAfter) + retryMs + TILT_MS;
    const outage = `Sentinel waits for down-after-milliseconds (${downAfter}) before it starts a failover.`;
    return {
      values,
      failoverLimitMs: slowestFailoverMs + FAILOVER_MARGIN_MS,
      restartsEmpty: !hasAppendLog,
      advice: {
        loss: lossAdvice(values, options['wait']),
        lossAfterKill: options['wait'] === undefined ? ASYNCHRONOUS_ADVICE : undefined,
        noFailover: await noFailoverAdvice(target, leader, Number(quorum)),
        noFailoverAfterKill: sentinel && (await hostNameAdvice(sentinel, host ?? '')),
        outage:
          downAfter === undefined ? undefined : { setting: 'down-after-milliseconds', value: downAfter, text: outage },
      },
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
