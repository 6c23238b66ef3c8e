/** etcd, through its JSON gateway. The test data is one key for each value, under a common prefix. */
import { messageOf } from '../../shared/protocol/errors.ts';
import { TEST_NAMESPACE, type Identification, type StoreServer } from '../../shared/protocol/store-client.ts';
import { ADMIN_TIMEOUT_MS, countOf, REQUEST_TIMEOUT_MS, type StoreAdapter } from './adapter.ts';
import { endpointOf, memberNamed } from './addresses.ts';
import { withTimeout } from './connections.ts';
import { requestJson } from './http.ts';

type Status = { header: { cluster_id: string; member_id: string }; version: string; leader?: string };
type Range = { count?: string; kvs?: { value: string }[] };

const DEFAULT_ELECTION_TIMEOUT_MS = '1000';
const FAILOVER_MARGIN_MS = 20_000;

/** An error response. Its HTTP status is derived from the gRPC code. */
class EtcdError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');
/** The range of all keys under the test prefix. It ends at `0`, the character after `/` in ASCII. */
const TEST_KEYS = { key: base64(`${TEST_NAMESPACE}/`), range_end: base64(`${TEST_NAMESPACE}0`) };
const ALL_KEYS = { key: base64('\0'), range_end: base64('\0') };

/**
 * Cached authentication tokens, by server and login. Each login is expensive, because etcd's password hash is slow by
 * design.
 */
const tokens = new Map<string, Promise<{ token: string }>>();

async function send<Body>(server: StoreServer, path: string, body: unknown, timeoutMs: number, token?: string) {
  const headers = token === undefined ? {} : { authorization: token };
  const response = await requestJson<Body & { message?: string }>(server, { path, body, headers, timeoutMs });
  if (response.status === 200 && response.body !== null) return response.body;
  throw new EtcdError(response.status, response.body?.message ?? `HTTP ${response.status}`);
}

/** Sends a request, with a cached authentication token if the login has a password. */
async function post<Body>(
  server: StoreServer,
  path: string,
  body: unknown,
  timeoutMs = ADMIN_TIMEOUT_MS,
): Promise<Body> {
  const { user: name = 'root', password } = server.login;
  if (password === undefined) return send(server, path, body, timeoutMs);
  const key = JSON.stringify([server.addresses, server.port, server.login]);
  for (let isRetry = false; ; isRetry = true) {
    let pending = tokens.get(key);
    if (pending === undefined) {
      pending = send<{ token: string }>(server, '/v3/auth/authenticate', { name, password }, ADMIN_TIMEOUT_MS);
      tokens.set(key, pending);
      pending.catch(() => tokens.delete(key));
    }
    const { token } = await withTimeout(pending, timeoutMs);
    try {
      return await send<Body>(server, path, body, timeoutMs, token);
    } catch (error) {
      // Retry once with a new token. Tokens expire, and an etcd member loses them when it restarts.
      if (isRetry || !(error instanceof EtcdError && error.status === 401)) throw error;
      if (tokens.get(key) === pending) tokens.delete(key);
    }
  }
}

const statusOf = (server: StoreServer) => post<Status>(server, '/v3/maintenance/status', {}, REQUEST_TIMEOUT_MS);

const countKeys = async (server: StoreServer, range: object, timeoutMs?: number): Promise<number> =>
  Number((await post<Range>(server, '/v3/kv/range', { ...range, count_only: true }, timeoutMs)).count ?? 0);

async function identify(server: StoreServer): Promise<Identification> {
  const { header, version } = await statusOf(server);
  // Test the login with a read, because the status call needs no authentication. A serializable read works without a
  // leader.
  await countKeys(server, { ...TEST_KEYS, serializable: true }, REQUEST_TIMEOUT_MS);
  const list = await post<{ members: { peerURLs: string[] }[] }>(server, '/v3/cluster/member/list', {});
  const urls = list.members.flatMap(({ peerURLs: [url] }) => (url === undefined ? [] : new URL(url)));
  const peers = await Promise.all(urls.map(({ hostname, port }) => endpointOf(hostname, port)));
  // Ignore the cluster id of a standalone server. The id is a hash of the peer URLs, so all standalone servers with the
  // default URL have the same one.
  const clusterId = peers.length > 1 ? header.cluster_id : null;
  return {
    status: 'identified',
    identity: { product: 'etcd', version, clusterId, group: null, manager: 'Raft', peers },
  };
}

/** Whether this is etcd's client port. Its peer port lacks `/health`, and its metrics port lacks `/version`. */
async function isClientPort(server: StoreServer): Promise<boolean> {
  const get = async (path: string) => (await requestJson<object>(server, { path, timeoutMs: REQUEST_TIMEOUT_MS })).body;
  return 'etcdserver' in ((await get('/version')) ?? {}) && 'health' in ((await get('/health')) ?? {});
}

export const adapter: StoreAdapter = {
  identify: (server) =>
    identify(server).catch(async (error: unknown): Promise<Identification> => {
      if (/user name is empty|authentication failed|permission denied/.test(messageOf(error)))
        return { status: 'denied' };
      // With `--config-file`, etcd 3.4 leaves the gateway off unless the file turns it on.
      if (error instanceof EtcdError && error.status === 404 && (await isClientPort(server)))
        return { status: 'unsupported', reason: 'no JSON gateway (set enable-grpc-gateway: true)' };
      throw error;
    }),
  async status(server) {
    // Leader id 0 means that the member knows no leader.
    const { header, leader = '0' } = await statusOf(server);
    return { role: leader === header.member_id ? 'leader' : leader === '0' ? 'syncing' : 'replica', upstream: null };
  },
  async obstacle({ target }) {
    // Test whether each member has caught up. A linearizable read succeeds only on a member that has applied all
    // committed entries.
    for (const member of target.members) {
      const isCurrent = (await countKeys(member, TEST_KEYS, REQUEST_TIMEOUT_MS).catch(() => null)) !== null;
      if (!isCurrent) return `${member.node} has not caught up with the leader`;
    }
    return null;
  },
  async settings({ flags }) {
    const timeout = flags['election-timeout'] ?? DEFAULT_ELECTION_TIMEOUT_MS;
    return {
      values: { 'election-timeout': timeout },
      // The limit is long enough for a second election after a split vote.
      failoverLimitMs: 4 * Number(timeout) + FAILOVER_MARGIN_MS,
      restartsEmpty: false,
    };
  },
  checkOptions: async ({ options }) => (Object.keys(options).length > 0 ? 'etcd has no options for writes' : null),
  async userData(leader) {
    const others = (await countKeys(leader, ALL_KEYS)) - (await countKeys(leader, TEST_KEYS));
    return others > 0 ? countOf(others, 'key') : null;
  },
  // The writer is pinned to the member `home`, which forwards writes to the leader.
  openWriter: ({ target, home }) => ({
    inFlightMax: Infinity,
    async write(value, onSent) {
      onSent(home);
      const entry = { key: base64(`${TEST_NAMESPACE}/${value}`), value: base64(value) };
      await post(memberNamed(target, home), '/v3/kv/put', entry, REQUEST_TIMEOUT_MS);
    },
    close: () => undefined,
  }),
  async readAll(leader) {
    const { kvs = [] } = await post<Range>(leader, '/v3/kv/range', TEST_KEYS);
    return kvs.map(({ value }) => Buffer.from(value, 'base64').toString());
  },
  cleanUp: (leader) => post(leader, '/v3/kv/deleterange', TEST_KEYS),

  // A 5xx or 408 response, such as "request timed out", is not a rejection, because the write may still be committed.
  isRejection: (error) => error instanceof EtcdError && error.status < 500 && error.status !== 408,
};
