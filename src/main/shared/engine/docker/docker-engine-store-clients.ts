/**
 * Starts store clients: containers that join a Compose project's networks to read and write its databases. Also reads
 * the command and environment of a database's container.
 */
import { randomInt } from 'node:crypto';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { extract } from 'tar-stream';
import { OrreryError } from '#protocol/errors.ts';
import type { ContainerLaunch } from '#core/shared/services/container.ts';
import type { TapProcess } from '../tap-host.ts';
import { DockerProcesses } from './docker-engine-processes.ts';
import { addressesIn } from './docker-engine-project-container.ts';
import { LOW_MEMORY_FLAGS, startOrRemove, tapOptions, type DockerTapsOptions } from './docker-engine-taps.ts';

/**
 * Label of store client containers; its value is the project's name. Containers with this label are excluded from the
 * project's nodes and traffic.
 */
export const STORE_CLIENT_LABEL = 'dev.orrery.store-client';

/** What a client is for. One that scans whole stores creates much garbage, and holds large replies. */
export type StoreClientUse = 'polling' | 'scanning';

const RESOURCES: Record<StoreClientUse, { flags: string[]; memoryBytes: number }> = {
  polling: { flags: LOW_MEMORY_FLAGS, memoryBytes: 192 * 1024 * 1024 },
  scanning: { flags: ['--max-semi-space-size=16'], memoryBytes: 512 * 1024 * 1024 },
};
const SECRET_BYTES_MAX = 4_096;
/** A store client's address is chosen from this many addresses at the end of the subnet. */
const TOP_ADDRESSES = 32;

export type StoreClientProcess = TapProcess & {
  /** Connects the client to the networks of these containers, and returns all its addresses. */
  join(containers: readonly string[]): Promise<string[]>;
};

export class DockerStoreClients {
  readonly #options: Omit<DockerTapsOptions, 'hasControlGroups'>;

  constructor(options: Omit<DockerTapsOptions, 'hasControlGroups'>) {
    this.#options = options;
  }

  /** Starts a client in the networks of `containers`. Throws `store-client-failed` if they have none. */
  async start(project: string, containers: readonly string[], use: StoreClientUse): Promise<StoreClientProcess> {
    const { flags, memoryBytes } = RESOURCES[use];
    const { client, image, labels } = this.#options;
    const { docker, call } = client;
    const [first] = await this.#networksOf(containers);
    if (first === undefined)
      throw new OrreryError('store-client-failed', { reason: 'the server is in no Docker network' });
    const [network] = first;
    const base = tapOptions(
      `store-client-${project}`,
      await image(),
      { ...labels, [STORE_CLIENT_LABEL]: project },
      { arguments: [], rights: {} },
    );
    const container = await call(
      docker.createContainer({
        ...base,
        Cmd: [...flags, 'store-client'],
        User: '10001:10001',
        NetworkingConfig: { EndpointsConfig: { [network]: await this.#endpointIn(...first) } },
        // Point DNS at loopback, so that looking up a stopped container's name fails immediately instead of being
        // forwarded to an external resolver.
        HostConfig: {
          ...base.HostConfig,
          NetworkMode: network,
          Dns: ['127.0.0.1'],
          Memory: memoryBytes,
          MemorySwap: memoryBytes,
        },
      }),
    );
    const joined = new Set([network]);
    const join = async (others: readonly string[]): Promise<string[]> => {
      for (const [name, hasFixedAddresses] of await this.#networksOf(others)) {
        if (joined.has(name)) continue;
        const endpoint = await this.#endpointIn(name, hasFixedAddresses);
        await call(docker.getNetwork(name).connect({ Container: container.id, EndpointConfig: endpoint }));
        joined.add(name);
      }
      return addressesIn((await call(container.inspect())).NetworkSettings.Networks);
    };
    return { ...(await startOrRemove(client, container)), join };
  }

  processes(id: string): Promise<string[]> {
    return new DockerProcesses(this.#options.client).commandLines(id, id);
  }

  /**
   * Reads a container's command and environment, including secrets that are passed as files. For example, if
   * `DB_PASSWORD_FILE` is set and `DB_PASSWORD` is not, the file's content is returned as `DB_PASSWORD`. This applies
   * only to the variables that `isSecret` accepts.
   */
  async launchOf(id: string, isSecret: (variable: string) => boolean): Promise<ContainerLaunch> {
    const { docker, call } = this.#options.client;
    const {
      Config: config,
      Path,
      Args,
      HostConfig: host,
      Mounts,
      NetworkSettings: settings,
    } = await call(docker.getContainer(id).inspect(), { node: id });
    const pairs = (config.Env ?? []).map(
      (line) => [line.split('=', 1)[0] ?? '', line.slice(line.indexOf('=') + 1)] as const,
    );
    const env: Record<string, string> = Object.fromEntries(pairs);
    for (const [name, file] of pairs) {
      const variable = name.replace(/_{1,2}FILE$/, '');
      if (variable === name || !isSecret(variable) || env[variable]) continue;
      env[variable] = await this.#readSecret(id, file).catch(() => '');
    }
    const mounted = Mounts.flatMap(({ Type, Destination }) => (Type === 'tmpfs' ? Destination : []));
    const tmpfs = [...Object.keys(host.Tmpfs ?? {}), ...mounted];
    const aliases = Object.values(settings.Networks).flatMap(({ Aliases }) => (Aliases as string[] | null) ?? []);
    return { command: [Path, ...Args], env, tmpfs, restart: host.RestartPolicy?.Name || 'no', aliases };
  }

  /** Reads a file from a container, without its final newline. Returns '' if it exceeds SECRET_BYTES_MAX. */
  async #readSecret(id: string, path: string): Promise<string> {
    const { docker, call } = this.#options.client;
    const entries = extract();
    const archive = await call(docker.getContainer(id).getArchive({ path }));
    archive.on('error', (error: Error) => entries.destroy(error)).pipe(entries);
    for await (const entry of entries)
      return (entry.header.size ?? 0) > SECRET_BYTES_MAX ? '' : (await text(entry)).replace(/\r?\n$/, '');
    return '';
  }

  /**
   * Returns the networks of the given containers. A network's value is true if any of those containers has a static IP
   * address in it.
   */
  async #networksOf(containers: readonly string[]): Promise<Map<string, boolean>> {
    const { docker, call } = this.#options.client;
    const inspected = await Promise.all(containers.map((id) => call(docker.getContainer(id).inspect(), { node: id })));
    const networks = new Map<string, boolean>();
    for (const [name, { IPAddress, IPAMConfig }] of inspected.flatMap((info) =>
      Object.entries(info.NetworkSettings.Networks),
    ))
      if (IPAddress !== '') networks.set(name, networks.get(name) === true || Boolean(IPAMConfig?.IPv4Address));
    return networks;
  }

  /**
   * Chooses a store client's address. Docker assigns the lowest free address, which may be the static address of a
   * stopped service. In a network with static addresses, the client therefore takes one from the end of the subnet.
   */
  async #endpointIn(network: string, hasFixedAddresses: boolean): Promise<Docker.EndpointSettings> {
    if (!hasFixedAddresses) return {};
    const { docker, call } = this.#options.client;
    const { IPAM, Containers = {} } = await call(docker.getNetwork(network).inspect());
    const subnet = IPAM?.Config?.find(({ Subnet }) => Subnet?.includes('.'));
    const taken = [subnet?.Gateway, ...Object.values(Containers).map(({ IPv4Address }) => IPv4Address.split('/')[0])];
    const free = lastAddresses(subnet?.Subnet ?? '').filter((address) => !taken.includes(address));
    // Choose at random, so that clients of different Orrery processes are unlikely to collide.
    return free.length === 0 ? {} : { IPAMConfig: { IPv4Address: free[randomInt(free.length)] } };
  }
}

/**
 * Returns up to TOP_ADDRESSES of the highest host addresses of an IPv4 subnet such as `172.28.0.0/24`. Never returns
 * one from the subnet's lower half.
 */
export function lastAddresses(subnet: string): string[] {
  const [base = '', bits] = subnet.split('/');
  if (bits === undefined) return [];
  const size = 2 ** (32 - Number(bits));
  const broadcast = base.split('.').reduce((sum, part) => sum * 256 + Number(part), 0) + size - 1;
  return Array.from({ length: Math.min(TOP_ADDRESSES, size / 2 - 1) }, (_, index) =>
    [24, 16, 8, 0].map((shift) => ((broadcast - 1 - index) >>> shift) & 255).join('.'),
  );
}
