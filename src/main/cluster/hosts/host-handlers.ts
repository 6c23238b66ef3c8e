/** Handlers of the contract's `hosts.*` methods. */
import { OrreryError } from '#protocol/errors.ts';
import type { HandlersOf } from '#contract/contract.ts';
import type { ContainerEngine, RemoteHosts } from '../../shared/engine/engine.ts';

/** @param docker returns the Docker engine, or rejects with `engine-unavailable` */
export function hostHandlers(docker: () => Promise<ContainerEngine>): HandlersOf<'hosts'> {
  const hosts = async (): Promise<RemoteHosts> => {
    const { hosts: fleetHosts } = await docker();
    if (fleetHosts !== undefined) return fleetHosts;
    throw new OrreryError('engine-unavailable', { reason: 'only Docker runs nodes on several hosts' });
  };
  return {
    'hosts.list': async () => (await hosts()).list(),
    'hosts.add': async (request) => (await hosts()).add(request),
    'hosts.remove': async ({ name, isForced }) => (await hosts()).remove(name, isForced),
    'hosts.examine': async ({ name }) => (await hosts()).examine(name),
  };
}
