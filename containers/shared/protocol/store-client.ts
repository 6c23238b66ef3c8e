/**
 * Messages between the panel and a store client: newline-delimited JSON over the client's stdin and stdout. A store
 * client is a container in the networks of a Compose project that talks to its databases with their usual libraries.
 */
import type { TrackingCalls } from './store-changes.ts';
import type { ReadingCalls } from './store-reading.ts';

export const STORE_SYSTEMS = ['redis', 'etcd', 'postgres', 'mongodb'] as const;
export type StoreSystem = (typeof STORE_SYSTEMS)[number];

/** The key prefix, table or database that holds Orrery's test data. */
export const TEST_NAMESPACE = 'orrery_failover';

/** Credentials for a database. They are sent only over the store client's stdin, and are never logged or stored. */
export type Login = {
  user?: string;
  password?: string;
  database?: string;
  /** MongoDB: the database that defines the user, if it is not `admin`. */
  authSource?: string;
};

/**
 * One server process of a database. `addresses` are the IP addresses of its container; the list is empty while the
 * container is down. Only the trackers use `tls`.
 */
export type StoreServer = { node: string; addresses: string[]; port: number; login: Login; tls?: boolean };

/** Everything that a client needs to reach one store. */
export type StoreTarget = {
  system: StoreSystem;
  /** The cluster's name: Sentinel's name for the primary, the MongoDB replica set, or the Patroni scope. */
  group: string | null;
  /** Name of the component that elects a new leader, such as `Sentinel`; null if there is none. */
  manager: string | null;
  members: StoreServer[];
  /** The servers that monitor the members: Redis Sentinels, or Patroni's REST endpoints. */
  monitors: StoreServer[];
};

/**
 * A member's replication role, as the member reports it. `replica`: connected to a leader and receiving its data.
 * `syncing`: responding, but neither leader nor replica, as during an election, a full synchronisation or a rollback.
 */
export type MemberRole = 'leader' | 'replica' | 'syncing' | 'unreachable';

/** A member's status. `upstream` is the member that it is configured to replicate from, if known. */
export type MemberStatus = { node: string; role: MemberRole; upstream: string | null };

/** A server's description of itself. Endpoints are `address:port`, with host names resolved where possible. */
export type ServerIdentity = {
  product: string;
  version: string;
  /** Equal for all members of one cluster; null if the system has no such id, or the server is standalone. */
  clusterId: string | null;
  group: string | null;
  manager: string | null;
  /** The addresses and ports of the other members, as far as this server knows. */
  peers: string[];
  /** Set for a Sentinel: each primary that it monitors, with the endpoints of the primary and its replicas. */
  monitored?: { group: string; endpoints: string[] }[];
  /** The port of Patroni's REST API in the same container. */
  monitorPort?: number;
  /** A MongoDB arbiter, which votes but holds no data. */
  isArbiter?: boolean;
};

/** Result of `identify`. `denied` means that the server accepted none of the logins. */
export type Identification =
  | { status: 'identified'; identity: ServerIdentity }
  | { status: 'denied' }
  | { status: 'unsupported'; reason: string }
  /** The server speaks another protocol, or is still starting. */
  | { status: 'unknown' };

export type StoreSettings = {
  /** The settings that affect a failover, by name. A value is undefined if the server does not reveal it. */
  values: Record<string, string | undefined>;
  /** How long a failover may take, derived from the system's own timeouts. */
  failoverLimitMs: number;
  /**
   * Whether a killed leader would lose its latest data when it restarts. Its replicas would then discard that data too.
   */
  restartsEmpty: boolean;
  /** Redis: the folder of the leader's files. */
  dataFolder?: string | undefined;
  /** Redis: each member whose `masterauth` a possible primary rejects, and whether it has none at all. */
  rejectedLogins?: { node: string; by: string; isMissing: boolean }[];
  /** Endpoints of the replicas and Sentinels that Sentinel knows, but sees as down. */
  downPeers?: string[];
};

/** One finished write. Times come from the container host's clock. */
export type ClientWrite = {
  value: string;
  node: string | null;
  startMs: number;
  endMs: number;
  outcome: 'acknowledged' | 'failed' | 'unknown';
  error?: string;
};

export type ClientOptions = Record<string, string>;

/**
 * One command for `execute`: the words of a Redis command, an SQL statement, a MongoDB command document, or an HTTP request.
 */
export type StoreCommand =
  | { system: 'redis'; words: string[] }
  | { system: 'postgres'; text: string; values?: unknown[] }
  | { system: 'mongodb'; command: Record<string, unknown> }
  | HttpCommand;

/** An HTTP request. Its result is `{ status, text }`, even for an error status. */
export type HttpCommand = {
  system: 'http';
  method: string;
  path: string;
  headers: Record<string, string>;
  body: string | null;
};

/**
 * Result of a command. `rejected`: the server responded with an error. `not-sent`: there was no connection. `unknown`:
 * the command may have been executed.
 */
export type CommandResult =
  | { status: 'ok'; value: unknown }
  | { status: 'rejected' | 'not-sent' | 'unknown'; error: string };

/**
 * Configuration of the client that sends the test writes. `home` is the member that an etcd client is pinned to;
 * clients of the other systems find the leader themselves.
 */
export type WriterSpec = StoreLeader & { key: string; prefix: string; home: string; options: ClientOptions };

export type StoreLeader = { target: StoreTarget; leader: string };

/** The calls of a store client, each with its input and result. */
export type StoreCalls = ReadingCalls & TrackingCalls & FailoverCalls;

type FailoverCalls = {
  /**
   * Checks whether a server of `system` listens on a port. `otherPorts` are the container's other listening ports. The
   * result's `login` is the index of the accepted login.
   */
  identify: [
    { system: StoreSystem; address: string; port: number; otherPorts: number[]; logins: Login[] },
    Identification & { login: number },
  ];
  /** Returns the time on the store client's clock, which may differ from the panel's. */
  now: [Record<string, never>, number];
  roles: [{ target: StoreTarget }, MemberStatus[]];
  /**
   * Polls each member's replication role and sends a `roles` message on every change. Replaces any watch with the same
   * id. A null `target` ends the watch.
   */
  watch: [{ watch: number; target: StoreTarget | null; intervalMs: number }, null];
  /**
   * Returns the reason why a failover from `leader` would fail right now, such as a Sentinel that knows no replica.
   * Null if failover is possible.
   */
  obstacle: [StoreLeader, string | null];
  /**
   * Reads the store's settings that affect a failover. The server does not report all of them, so `flags` supplies the
   * `--name` options from the leader's command line.
   */
  settings: [StoreLeader & { options: ClientOptions; flags: Record<string, string> }, StoreSettings];
  /** Validates the client options. Returns an error message, or null if they are valid. */
  checkOptions: [StoreLeader & { options: ClientOptions }, string | null];
  /** Describes the data that Orrery did not write, such as `12 keys`; null if there is none. */
  userData: [StoreLeader, string | null];
  /** Creates the table or collection for the test data. */
  prepare: [StoreLeader, null];
  /**
   * Starts adding `<prefix>1`, `<prefix>2`, … to the set `key` at a fixed rate. The outcomes are reported in `writes`
   * messages.
   */
  startWrites: [WriterSpec, null];
  /** Stops the writes. Resolves once every write has ended and was reported. */
  stopWrites: [Record<string, never>, null];
  readAll: [StoreLeader & { key: string }, string[]];
  cleanUp: [StoreLeader, null];
  /** Asks the failover manager to promote a replica now. */
  forceFailover: [{ target: StoreTarget }, null];
  /** Runs one command on one server, over a pooled connection. */
  execute: [{ server: StoreServer; command: StoreCommand; timeoutMs: number }, CommandResult];
};
export type StoreCall = keyof StoreCalls;
export type StoreInput<Call extends StoreCall> = StoreCalls[Call][0];
export type StoreResult<Call extends StoreCall> = StoreCalls[Call][1];

export type StoreRequest = { id: number; call: StoreCall; input: unknown };

export type StoreMessage =
  | { type: 'result'; id: number; result: unknown }
  | { type: 'error'; id: number; error: string }
  | { type: 'roles'; watch: number; members: MemberStatus[] }
  | { type: 'writes'; writes: ClientWrite[] };
