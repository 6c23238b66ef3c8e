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

/** Default request timeout, after which the engine counts as unavailable. */
const REQUEST_TIMEOUT_MS = 30_000;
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
  /** Converts the engine's timestamps, using the measured clock offset. */
  readonly time: EngineTime;
  /**
   * Measures the offset between the engine's clock and the panel's. Never rejects, because other requests will report
   * an unresponsive engine.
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
  const time = new EngineTime();
  const syncClock = () => callWithTimeout(readClock(docker, time), { limitMs: CLOCK_LIMIT_MS }).catch(() => undefined);
  return { docker, call: callWithTimeout, time, syncClock, close: () => agent.destroy() };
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

/** Timeout for reading the engine's clock. A slower response would make the measured offset too imprecise. */
const CLOCK_LIMIT_MS = 1_000;

/**
 * Reads the engine's clock from the Date header of `/_ping` and records it in `time`. Avoids `/info`, which would cost
 * Podman half a second of CPU.
 */
async function readClock({ modem }: Docker, time: EngineTime): Promise<void> {
  const sentMs = Date.now();
  const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
    const call = { path: '/_ping', method: 'GET', isStream: true, statusCodes: { 200: true } };
    modem.dial(call, (error, data) => (error ? reject(error) : resolve(data as http.IncomingMessage)));
  });
  response.resume();
  const nowMs = Date.now();
  // The Date header is truncated to whole seconds, so add the average truncation error.
  const engineMs = Date.parse(response.headers.date ?? '') + 500;
  if (!Number.isNaN(engineMs) && nowMs - sentMs < CLOCK_LIMIT_MS) time.record(engineMs, (sentMs + nowMs) / 2);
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
