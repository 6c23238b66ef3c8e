/**
 * A node's environment variables, the same on every engine. Parsed without a schema library, which would add a third to
 * every worker's startup time and 3 MB of memory.
 */
import { OrreryError } from '../../shared/protocol/errors.ts';
import { CONTAINER_PORTS, ROLES } from '../../shared/protocol/roles.ts';
import { STORE_MODES } from '../../shared/protocol/stream.ts';
import { WEATHER_SOURCE_SETTINGS } from '../../shared/protocol/weather-limits.ts';
import { BASE_URL, FORECAST_URL_DEFAULT, GEOCODING_URL_DEFAULT } from './weather-provider.ts';

/** Parses a variable's text, which is undefined if it is unset. `invalid` builds the error to throw. */
type Parser<Value> = (raw: string | undefined, invalid: (reason: string) => OrreryError) => Value;

const text =
  (lengthMin: number, fallback?: string): Parser<string> =>
  (raw = fallback, invalid) => {
    if (raw === undefined) throw invalid('is missing');
    if (raw.length < lengthMin) throw invalid(`must have at least ${lengthMin} characters`);
    return raw;
  };

const matching =
  (pattern: RegExp, example: string, fallback = ''): Parser<string> =>
  (raw = fallback, invalid) => {
    if (!pattern.test(raw)) throw invalid(`must be ${example}`);
    return raw;
  };

const oneOf =
  <Value extends string>(allowed: readonly Value[], fallback?: Value): Parser<Value> =>
  (raw = fallback, invalid) => {
    const match = allowed.find((candidate) => candidate === raw);
    if (match === undefined) throw invalid(`must be one of ${allowed.join(', ')}`);
    return match;
  };

const integer =
  (fallback: number, min: number, max = Number.MAX_SAFE_INTEGER): Parser<number> =>
  (raw, invalid) => {
    const value = raw === undefined || raw.trim() === '' ? fallback : Number(raw);
    if (!Number.isSafeInteger(value)) throw invalid('must be a whole number');
    if (value < min || value > max) throw invalid(`must be from ${min} to ${max}`);
    return value;
  };

const optional =
  <Value>(read: Parser<Value>): Parser<Value | undefined> =>
  (raw, invalid) =>
    raw === undefined ? undefined : read(raw, invalid);

const port = (fallback: number): Parser<number> => integer(fallback, 0, 65_535);
const address = matching(/^[^\s:]+:\d{1,5}$/, 'host:port');
const baseUrl = (fallback: string): Parser<string> => matching(BASE_URL, 'like https://host/path', fallback);

const VARIABLES = {
  ORRERY_CLUSTER: text(1),
  ORRERY_NODE: text(1),
  ORRERY_ROLE: oneOf(ROLES),
  /**
   * Secret shared by a cluster's nodes and the panel. It authenticates control requests and connections between nodes.
   */
  ORRERY_SECRET: text(16),
  /** The name under which other nodes reach this one. */
  ORRERY_HOST: text(1, '127.0.0.1'),
  /** Address to bind; a container binds all its interfaces, a child process only loopback. */
  ORRERY_BIND: text(1, '127.0.0.1'),
  ORRERY_DATA: text(1, '/data'),
  ORRERY_PORT_HTTP: port(CONTAINER_PORTS.http),
  ORRERY_PORT_FRAMES: port(CONTAINER_PORTS.frames),
  ORRERY_PORT_PROBE: port(CONTAINER_PORTS.probe),
  /** Additional ports for students' programs, on the master and the headnode. A port that is unset is not opened. */
  ORRERY_PORT_SALAD: optional(port(0)),
  ORRERY_PORT_SHARED: optional(port(0)),
  ORRERY_PORT_SOCKETS: optional(port(0)),
  ORRERY_PORT_LINES: optional(port(0)),
  /** `host:port` of the master's frames port, for workers. */
  ORRERY_MASTER: optional(address),
  /** `host:port` of the headnode's frames port, for the master and datanodes. */
  ORRERY_HEADNODE: optional(address),
  /** Hostname at which a containerized master reaches external programs on its host. Unset outside a container. */
  ORRERY_HOST_GATEWAY: optional(text(1)),
  /**
   * Comma-separated IP addresses of the container's host. The master allows external programs at these addresses. Unset
   * outside a container.
   */
  ORRERY_HOST_ADDRESSES: optional(text(0)),
  /** Additional host names accepted over HTTP, separated by commas. */
  ORRERY_ALLOWED_HOSTS: text(0, ''),
  /** Origins whose pages may call this node from a browser, separated by commas (master and headnode). */
  ORRERY_ALLOWED_ORIGINS: text(0, ''),
  ORRERY_HEARTBEAT_INTERVAL_MS: integer(1_000, 50, 60_000),
  /** A datanode's failure domain, such as its machine. The replicas of a shard are placed in different domains. */
  ORRERY_FAILURE_DOMAIN: optional(text(1)),
  /** Maximum number of concurrent tasks (worker). */
  ORRERY_CONCURRENCY: integer(1, 1, 1_000),
  /** The user's function that a worker holds, as the JSON of a `FunctionLaunch`. */
  ORRERY_FUNCTION: optional(text(1)),
  /** Delay after a datanode is DEAD before its shards are re-replicated (headnode). */
  ORRERY_REREPLICATION_DELAY_MS: integer(5_000, 0),
  ORRERY_SHARDS: integer(64, 1, 1_024),
  /**
   * Headnode only. Tells the headnode what it means to start without any shard assignments (views). `yes`: the
   * datanodes already hold records, so the assignments were lost. `no`: the store is new.
   */
  ORRERY_STORE_EXISTS: oneOf(['no', 'yes'], 'no'),
  /**
   * Number of datanodes that the headnode expects when the cluster runs without the Orrery app. The headnode waits for
   * all of them before it assigns shards, because any of them may already hold records.
   */
  ORRERY_DATANODES: integer(0, 0, 500),
  ORRERY_REPLICAS: integer(3, 1, 9),
  ORRERY_MIN_IN_SYNC: integer(2, 1, 9),
  /** Interval between checksum scrubs (datanode). */
  ORRERY_SCRUB_INTERVAL_MS: integer(60_000, 100),
  /** Bandwidth limit for a datanode's outgoing replica transfers (datanode). */
  ORRERY_TRANSFER_BYTES_PER_S: integer(20_000_000, 10_000),
  /**
   * Consistency mode of the record store. `eventual` reads and writes a single replica, to demonstrate weak
   * consistency.
   */
  ORRERY_STORE_MODE: oneOf(STORE_MODES, 'linearizable'),
  /** Weather data source (master); see weather-limits.ts. */
  ORRERY_WEATHER_SOURCE: oneOf(WEATHER_SOURCE_SETTINGS, 'auto'),
  /** Base URLs of Open-Meteo's two services, or of compatible ones (worker). */
  ORRERY_WEATHER_GEOCODING_URL: baseUrl(GEOCODING_URL_DEFAULT),
  ORRERY_WEATHER_FORECAST_URL: baseUrl(FORECAST_URL_DEFAULT),
};

export type VariableName = keyof typeof VARIABLES;
export type NodeEnvironment = { [Name in VariableName]: ReturnType<(typeof VARIABLES)[Name]> };

/** Parses one variable or returns its default. Throws `bad-config` with its name. */
export function readVariable(name: VariableName, raw: string | undefined): unknown {
  return VARIABLES[name](raw, (reason) => new OrreryError('bad-config', { reason: `${name} ${reason}` }));
}

/** Parses all variables. Throws `bad-config` naming the first invalid one. */
export function readEnvironment(variables: Record<string, string | undefined>): NodeEnvironment {
  const names = Object.keys(VARIABLES) as VariableName[];
  return Object.fromEntries(names.map((name) => [name, readVariable(name, variables[name])])) as NodeEnvironment;
}
