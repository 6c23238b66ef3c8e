/** Resolves and identifies the Docker engine of a remote host. */
import { lookup } from 'node:dns/promises';
import os from 'node:os';
import path from 'node:path';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { HostEntry } from './host-file.ts';
import { machineContext, namedDocker, type DockerCandidate } from '../../shared/engine/docker/docker-discovery.ts';
import type { DockerClient } from '../../shared/engine/docker/docker-engine-client.ts';

/** Timeout of a host's first response. It is long because the host may be a sleeping virtual machine. */
export const FIRST_RESPONSE_TIMEOUT_MS = 10_000;

/** Returns the TLS certificate folder that the Docker environment variables select; null if TLS is off. */
export function certificatesOf(env: NodeJS.ProcessEnv): string | null {
  if (!env['DOCKER_TLS_VERIFY']) return null;
  return path.resolve(env['DOCKER_CERT_PATH'] ?? env['DOCKER_CONFIG'] ?? path.join(os.homedir(), '.docker'));
}

/** Resolves a host's docker context or address to connection options. Throws host-unfit if that fails. */
export function dockerOf(host: Pick<HostEntry, 'name' | 'docker' | 'certificates'>): DockerCandidate {
  const machine = machineContext(os.homedir());
  const { certificates } = host;
  if (certificates !== undefined)
    machine.env = {
      ...machine.env,
      DOCKER_TLS_VERIFY: certificates === null ? '' : '1',
      DOCKER_CERT_PATH: certificates ?? undefined,
    };
  const resolved = namedDocker(host.docker, machine);
  if (typeof resolved === 'string') throw new OrreryError('host-unfit', { host: host.name, reason: resolved });
  return resolved;
}

/**
 * Returns the ID of a host's Docker engine, which is the same whichever address reaches it. Rejects with
 * host-unavailable or host-unfit.
 */
export async function engineIdOf({ docker, call }: DockerClient, name: string): Promise<string> {
  try {
    const { ID: id }: { ID: string } = await call(docker.info(), { limitMs: FIRST_RESPONSE_TIMEOUT_MS });
    return id;
  } catch (error) {
    const reason = String(toOrreryError(error).details['reason']);
    if (/HTTP request to an HTTPS server/i.test(reason)) {
      const hint = 'it answers with TLS only: set DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH, and add it again';
      throw new OrreryError('host-unfit', { host: name, reason: hint }, { cause: error });
    }
    throw new OrreryError('host-unavailable', { host: name, reason }, { cause: error });
  }
}

/** Resolves a host's Docker URL to the IP address that other hosts use. Throws host-unfit for a local socket. */
export async function addressOf(name: string, url: string): Promise<string> {
  const host = url.startsWith('unix:') ? '' : new URL(url).hostname.replace(/^\[|\]$/g, '');
  const resolved = await lookup(host === '' ? '.' : host).catch(() => null);
  if (resolved !== null) return resolved.address;
  const reason = `its address is not known from ${url}: name it with --address`;
  throw new OrreryError('host-unfit', { host: name, reason });
}
