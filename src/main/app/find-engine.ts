/** Selects the engine: the requested one, otherwise Docker if it responds, otherwise child processes. */
import { lookup } from 'node:dns/promises';
import os from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { ownAddresses } from '#protocol/own-addresses.ts';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { KubernetesChoice } from '#contract/kubernetes-schema.ts';
import { completeChoice } from '../cluster/kubernetes/saved-choice.ts';
import { discoverDocker, REMOTE_ENGINE_REASON, machineContext } from '../shared/engine/docker/docker-discovery.ts';
import type { DiscoveryContext, DockerDiscovery, DockerTarget } from '../shared/engine/docker/docker-discovery.ts';
import type { DockerEngineOptions } from '../shared/engine/docker/docker-engine.ts';
import type { ContainerEngine } from '../shared/engine/engine.ts';
import { ProcessEngine } from '../cluster/process-engine/process-engine.ts';
import type { ProcessEngineOptions } from '../cluster/process-engine/process-engine.ts';

export type FindEngineOptions = Omit<DockerEngineOptions, 'candidate'> &
  Pick<ProcessEngineOptions, 'launcher'> & {
    /** The environment and files in which to look for Docker; tests pass a fake. */
    discoveryContext?: DiscoveryContext;
    /** The environment in which to look for the kubeconfig; tests pass their own. */
    env?: NodeJS.ProcessEnv;
    /** Timeout of each ping. */
    pingTimeoutMs?: number;
    /**
     * Called once if an engine exists but does not respond yet. If this callback is set, the search waits for such an
     * engine; otherwise the search skips it.
     */
    onWaiting?: (() => void) | undefined;
  };

/**
 * The outcome of trying one Docker endpoint, as shown by `orrery doctor`. `because` says how the endpoint was found.
 */
type EngineAttempt = { url: string; because: string; outcome: string };
export type DockerSearch = { engine: ContainerEngine | null; attempts: EngineAttempt[] };

const PING_TIMEOUT_MS = 2_000;
/** How long to wait for an unresponsive engine. Its virtual machine needs 3 to 10 s to wake, or a minute to boot. */
const ENGINE_WAKE_TIMEOUT_MS = 60_000;
const RETRY_MS = 200;

/**
 * Returns an engine of the requested kind, or for a place on Kubernetes.
 * @param kind with `auto`, uses Docker if it responds in time, and child processes otherwise
 * @throws engine-unavailable if `kind` is `docker` and no engine responds
 */
export async function findEngine(
  kind: 'auto' | 'docker' | 'kubernetes' | 'process' | KubernetesChoice,
  options: FindEngineOptions,
): Promise<ContainerEngine> {
  if (kind === 'process') return new ProcessEngine(options);
  if (kind === 'kubernetes' || typeof kind === 'object') {
    const { KubernetesEngine } = await import('../cluster/kubernetes/kubernetes-engine.ts');
    const choice = completeChoice(kind === 'kubernetes' ? {} : kind, options.home, options.env);
    return new KubernetesEngine({ choice, env: options.env, docker: () => findEngine('docker', options) });
  }
  const { engine, attempts } = await searchDocker(options);
  if (engine) return engine;
  if (kind === 'auto') {
    // Tell the user why Docker is not used, unless its socket simply does not exist (ENOENT).
    const failed = attempts.find(({ outcome }) => !outcome.includes('ENOENT'));
    return new ProcessEngine({ ...options, ...(failed && { reason: `${failed.url} failed: ${failed.outcome}` }) });
  }
  const reason = attempts.map(({ url, because, outcome }) => `${url} (${because}): ${outcome}`).join('; ');
  throw new OrreryError('engine-unavailable', { reason: reason === '' ? 'no docker socket was found' : reason });
}

/** Tries the Docker candidates in order until one responds. */
export async function searchDocker(options: FindEngineOptions): Promise<DockerSearch> {
  const { candidates, rejected }: DockerDiscovery = discoverDocker(
    options.discoveryContext ?? machineContext(os.homedir()),
  );
  // Loaded lazily, because the Docker client would delay the window's start.
  const { fleetOf } = await import('../cluster/hosts/fleet-engine.ts');
  const attempts: EngineAttempt[] = rejected.map(({ url, because, reason }) => ({ url, because, outcome: reason }));
  for (const candidate of candidates) {
    const { url, because, target } = candidate;
    if ('host' in target && !(await isThisMachine(target.host))) {
      attempts.push({ url, because, outcome: REMOTE_ENGINE_REASON });
      continue;
    }
    const engine = fleetOf({ ...options, candidate });
    try {
      await awaitEngine(target, options);
      const info = await engine.info();
      attempts.push({ url, because, outcome: `answers: ${info.title}` });
      return { engine, attempts };
    } catch (error) {
      attempts.push({ url, because, outcome: String(toOrreryError(error).details['reason']) });
      await engine.close();
    }
  }
  return { engine: null, attempts };
}

/** Resolves once the engine responds; rejects if it is absent or stays unresponsive. */
async function awaitEngine(
  target: DockerTarget,
  { pingTimeoutMs = PING_TIMEOUT_MS, onWaiting }: FindEngineOptions,
): Promise<void> {
  const { isUnresponsive: isSilent, pingDocker } = await import('../shared/engine/docker/docker-engine-client.ts');
  const deadline = performance.now() + ENGINE_WAKE_TIMEOUT_MS;
  for (let tries = 1; ; tries += 1) {
    try {
      return await pingDocker(target, pingTimeoutMs);
    } catch (error) {
      if (onWaiting === undefined || !isSilent(toOrreryError(error)) || performance.now() > deadline) throw error;
      if (tries === 1) onWaiting();
      await delay(RETRY_MS);
    }
  }
}

/**
 * Whether a host name resolves to this machine. Also true if the name cannot be resolved, so that the connection
 * attempt reports the error.
 */
async function isThisMachine(host: string): Promise<boolean> {
  const addresses = await lookup(host, { all: true }).catch(() => null);
  if (addresses === null) return true;
  const localAddresses = ownAddresses(os.networkInterfaces());
  return addresses.some(({ address }) => localAddresses.includes(address) || /^(127\.|::1$)/.test(address));
}
