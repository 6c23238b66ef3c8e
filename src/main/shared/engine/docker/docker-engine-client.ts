/** A connection pool to a Docker engine. Adds timeouts to requests, and converts their failures to `OrreryError`s. */
import http from 'node:http';
import https from 'node:https';
import { inspect } from 'node:util';
import Docker from 'dockerode';
import { OrreryError } from '#protocol/errors.ts';
import type { DockerTarget } from './docker-discovery.ts';
import { dockerError } from './docker-errors.ts';
import { TunnelAgent } from './docker-tunnel.ts';
import { EngineTime } from '../engine-time.ts';

/** After this long without a response, a read is sent again. A change is only awaited, because it may still take effect. */
const RETRY_AFTER_MS = 30_000;
const ATTEMPTS_MAX = 3;
/** Default request timeout, after which the engine counts as unavailable. */
const REQUEST_TIMEOUT_MS = ATTEMPTS_MAX * RETRY_AFTER_MS;
/** Maximum number of idle keep-alive connections, which limits the file descriptors that an idle panel holds. */
const IDLE_CONNECTIONS = 4;

const TIMEOUT_PREFIX = 'no answer within';

type CallOptions = {
  /** The node that the request concerns, for the unknown-node error. */
  node?: string | undefined;
  limitMs?: number | undefined;
};

export type DockerClient = {
  docker: Docker;
  /** Awaits a response with a timeout; throws engine-unavailable, unknown-node, port-taken or engine-failed. */
  call<T>(response: Promise<T>, options?: CallOptions): Promise<T>;
  /** Requests `/info`, which also measures the engine's clock. */
  info(): Promise<unknown>;
  /** Converts the engine's timestamps, using the measured clock offset. */
  readonly time: EngineTime;
  /**
   * Checks the offset between the engine's clock and the panel's, and measures it if it is unknown or has changed.
   * Never rejects, because other requests will report an unresponsive engine.
   */
  syncClock(): Promise<void>;
  close(): void;
};

export function connectDocker(target: DockerTarget): DockerClient {
  const secure = 'tls' in target && target.tls !== null;
  const agent = createAgent(target, secure);
  // docker-modem formats its options for a debug log on every call, even with debugging off. Hide the agent's
  // internals, which would add 30 kB to that string.
  Object.defineProperty(agent, inspect.custom, { value: () => 'Agent' });
  const protocol = secure ? ('https' as const) : ('http' as const);
  const options = { ...addressOptions(target), protocol, agent };
  const docker = new Docker(options);
  retrySlowReads(docker);
  const time = new EngineTime();
  const info = (): Promise<unknown> => callWithTimeout(readInfo(docker, time));
  let syncing: Promise<unknown> | null = null;
  const sync = async (): Promise<void> => {
    if (time.measuredAtMs === null || (await callWithTimeout(hasClockChanged(docker, time)))) await info();
  };
  const syncClock = async (): Promise<void> => {
    syncing ??= sync().finally(() => (syncing = null));
    await callWithTimeout(syncing, { limitMs: CLOCK_LIMIT_MS }).catch(() => undefined);
  };
  return { docker, call: callWithTimeout, info, time, syncClock, close: () => agent.destroy() };
}

/** The first response counts. A stream is never requested twice, because nothing would close the second. */
function retrySlowReads({ modem }: Docker): void {
  const dial = modem.dial.bind(modem);
  modem.dial = (options, callback) => {
    if (options.method !== 'GET' || options.isStream) return dial(options, callback);
    let [isSettled, timer]: [boolean, NodeJS.Timeout?] = [false];
    const attempt = (number: number): void => {
      if (number < ATTEMPTS_MAX) timer = setTimeout(() => attempt(number + 1), RETRY_AFTER_MS).unref();
      dial({ ...options }, (error, result) => {
        clearTimeout(timer);
        if (!isSettled) callback?.(error, result);
        isSettled = true;
      });
    };
    attempt(1);
  };
}

/** Creates the connection pool for a target. */
function createAgent(target: DockerTarget, secure: boolean): http.Agent {
  // Use keep-alive, because opening a connection takes longer than most calls do.
  const pool = { keepAlive: true, maxFreeSockets: IDLE_CONNECTIONS };
  if ('command' in target) return new TunnelAgent(target.command, pool);
  return secure ? new https.Agent(pool) : new http.Agent(pool);
}

/** The client options that say where the engine is, with any TLS certificates. */
function addressOptions(target: DockerTarget): Docker.DockerOptions {
  // The tunnel's agent opens the connections itself, so the host name is only a placeholder.
  if ('command' in target) return { host: 'docker' };
  // Clear `host` explicitly, or docker-modem would use the one in DOCKER_HOST.
  if ('socketPath' in target) return { socketPath: target.socketPath, host: undefined };
  return { host: target.host, port: target.port, ...target.tls };
}

/** How long other requests wait for a reading of the engine's clock. A later response still counts. */
const CLOCK_LIMIT_MS = 2_000;

async function readInfo(docker: Docker, time: EngineTime): Promise<unknown> {
  const sentMs = Date.now();
  const info: { SystemTime?: string } = await docker.info();
  time.record(Date.parse(info.SystemTime ?? ''), sentMs, Date.now());
  return info;
}

/**
 * Whether the Date header of `/_ping` contradicts the known offset. That is cheap, while `/info` costs Podman half a
 * second of CPU. It is no measurement: the header has only whole seconds, and a proxy may set it.
 */
async function hasClockChanged({ modem }: Docker, time: EngineTime): Promise<boolean> {
  const sentMs = Date.now();
  const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
    const call = { path: '/_ping', method: 'GET', isStream: true, statusCodes: { 200: true } };
    modem.dial(call, (error, data) => (error ? reject(error) : resolve(data as http.IncomingMessage)));
  });
  response.resume();
  const secondMs = Date.parse(response.headers.date ?? '') + time.behindMs;
  return secondMs > Date.now() || secondMs + 1_000 < sentMs;
}

/**
 * Whether the engine accepted the connection but timed out or returned an error, as it does while its virtual machine
 * starts or wakes up.
 */
export function isUnresponsive(error: OrreryError): boolean {
  return error.code === 'engine-failed' || String(error.details['reason']).startsWith(TIMEOUT_PREFIX);
}

/**
 * Checks that the engine responds. Uses `/_ping`, because Podman takes seconds for its first `/version` or `/info`.
 * Rejects with engine-unavailable.
 */
export async function pingDocker(target: DockerTarget, limitMs: number): Promise<void> {
  const client = connectDocker(target);
  try {
    await client.call(client.docker.ping(), { limitMs });
  } finally {
    client.close();
  }
}

async function callWithTimeout<T>(
  response: Promise<T>,
  { node, limitMs = REQUEST_TIMEOUT_MS }: CallOptions = {},
): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new OrreryError('engine-unavailable', { reason: `${TIMEOUT_PREFIX} ${limitMs} ms` }));
    }, limitMs);
  });
  try {
    return await Promise.race([response, limit]);
  } catch (error) {
    throw dockerError(error, node);
  } finally {
    clearTimeout(timer);
  }
}
