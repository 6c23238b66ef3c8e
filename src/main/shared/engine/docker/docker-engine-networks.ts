/** The networks of a sandbox: the copy's own, the relays that lead into them, and the original's place in its own. */
import type Docker from 'dockerode';
import type { RelayJob } from '#protocol/relay.ts';
import type { Endpoint } from '#core/shared/services/original.ts';
import type { TapProcess } from '../tap-host.ts';
import { LOW_MEMORY_FLAGS, startOrRemove, tapOptions, type DockerTapsOptions } from './docker-engine-taps.ts';

export type NetworkOptions = {
  name: string;
  labels: Record<string, string>;
  /** An `internal` network has no route to any other. On an `isolated` one, the engine's machine has no address either. */
  access: 'open' | 'internal' | 'isolated';
  subnet?: string | undefined;
};

export type RelayOptions = {
  job: RelayJob;
  network: string;
  labels: Record<string, string>;
  /** For each of the job's routes, where it is published. */
  bindings: { address: string; port: number }[];
};
export type RelayProcess = TapProcess & { id: string; name: string };

export class DockerNetworks {
  readonly #helpers: Omit<DockerTapsOptions, 'hasControlGroups'>;

  constructor(helpers: Omit<DockerTapsOptions, 'hasControlGroups'>) {
    this.#helpers = helpers;
  }

  async create({ name: Name, labels: Labels, access, subnet }: NetworkOptions): Promise<void> {
    const { docker, call } = this.#helpers.client;
    const Options = access === 'isolated' ? { 'com.docker.network.bridge.inhibit_ipv4': 'true' } : {};
    const IPAM = { Driver: 'default', Config: [{ Subnet: subnet ?? '' }] };
    await call(
      docker.createNetwork({
        Name,
        Labels,
        Driver: 'bridge',
        Internal: access !== 'open',
        Options,
        ...(subnet && { IPAM }),
      }),
    );
  }

  /** Returns the container's address in the network; empty if it is not running. */
  async connect(id: string, network: string, settings: Partial<Endpoint['settings']>): Promise<string> {
    const { docker, call } = this.#helpers.client;
    const EndpointConfig = settings as Docker.EndpointSettings;
    await call(docker.getNetwork(network).connect({ Container: id, EndpointConfig }));
    return (await call(docker.getContainer(id).inspect())).NetworkSettings.Networks[network]?.IPAddress ?? '';
  }

  async disconnect(id: string, network: string): Promise<void> {
    const { docker, call } = this.#helpers.client;
    await call(docker.getNetwork(network).disconnect({ Container: id }));
  }

  /** Throws `port-taken`. */
  async startRelay({ job, network, labels, bindings }: RelayOptions): Promise<RelayProcess> {
    const { client, image, labels: helperLabels } = this.#helpers;
    const placement = { arguments: [], rights: { NetworkMode: network } };
    const { name = '', ...base } = tapOptions('relay', await image(), { ...helperLabels, ...labels }, placement);
    const ports = job.routes.map(({ listen }) => `${listen}/tcp`);
    const published = bindings.map(({ address, port }) => [{ HostIp: address, HostPort: String(port) }]);
    const container = await client.call(
      client.docker.createContainer({
        ...base,
        name,
        Cmd: [...LOW_MEMORY_FLAGS, 'relay', JSON.stringify(job)],
        ExposedPorts: Object.fromEntries(ports.map((port) => [port, {}])),
        HostConfig: {
          ...base.HostConfig,
          PortBindings: Object.fromEntries(ports.map((port, index) => [port, published[index]])),
          Sysctls: { 'net.ipv4.ip_forward': '0', 'net.ipv4.ip_unprivileged_port_start': '0' },
          // The name of a container that is down must not be looked up outside.
          Dns: ['127.0.0.1'],
          DnsSearch: ['.'],
        },
      }),
    );
    return { ...(await startOrRemove(client, container)), id: container.id, name };
  }
}
