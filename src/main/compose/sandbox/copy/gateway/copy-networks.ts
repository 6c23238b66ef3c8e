/** The networks of a copy, and the relay through which Orrery reaches it. The relay is also the copy's name server. */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { OrreryError } from '#protocol/errors.ts';
import type { RelayMessage } from '#protocol/relay.ts';
import { missingNetworks, resolverOf, type CopyNetwork } from '#core/compose/sandbox/copy/networks.ts';
import { copyPorts, type CopyPort } from '#core/compose/sandbox/copy/ports.ts';
import { copyLabels, type CopyRef } from '../../../../shared/engine/docker/docker-engine-copies.ts';
import type { RelayProcess } from '../../../../shared/engine/docker/docker-engine-networks.ts';
import { lastAddresses } from '../../../../shared/engine/docker/docker-engine-store-clients.ts';
import type { CopyEngine } from '../copy-engine.ts';
import { whenPortsAreFree } from '../free-ports.ts';
import type { Survey } from '../survey.ts';

/** `listen` is the relay's own port, and `host` where that is published. */
export type RelayedPort = CopyPort & { listen: number; host: number };

const FIRST_RELAY_PORT = 20_000;

/** Resolves when the relay is ready, and passes on its later messages. Throws `sandbox-failed`. */
export function followRelay(relay: RelayProcess, onMessage: (message: RelayMessage) => void): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const read = async (): Promise<void> => {
    for await (const line of relay.lines) {
      const message = JSON.parse(line) as RelayMessage;
      if (message.type === 'ready') resolve();
      else onMessage(message);
    }
    throw new OrreryError('sandbox-failed', { reason: relay.errors() || 'its relay has ended' });
  };
  read().catch(reject);
  return promise;
}

/** An engine in a virtual machine might choose a port at which another program answers here, and would get the writes. */
async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

export class CopyNetworks {
  readonly list: CopyNetwork[] = [];
  /** The relay's address in each network, by its key. Empty if the copy may call the outside. */
  readonly nameServers = new Map<string, string>();
  /** How often each address has looked up each host outside the project, by `address host`. */
  readonly lookups = new Map<string, number>();
  /** The network of the relay and the gateway, in which no container of the copy is. */
  readonly entrance: string;
  ports: RelayedPort[] = [];
  relay: RelayProcess | null = null;
  readonly #target: CopyEngine;
  readonly #copy: CopyRef;
  readonly #allowsOutside: boolean;

  constructor(target: CopyEngine, copy: CopyRef, allowsOutside: boolean) {
    [this.#target, this.#copy, this.#allowsOutside] = [target, copy, allowsOutside];
    this.entrance = `${copy.name}-entrance`;
  }

  /** Creates the networks that do not exist yet. The ports are those of the first call. */
  async create(survey: Survey): Promise<void> {
    const { networks, originals } = this.#target;
    const labels = copyLabels(this.#copy);
    const relay = (this.relay ??= await this.#startRelay(survey));
    const original = { ...survey.original, networks: await originals.networks() };
    const closed = (await originals.traits()).isPodman ? 'internal' : 'isolated';
    for (const network of missingNetworks(original, survey.services, { copy: this.#copy.name, known: this.list })) {
      const { key, name, subnet } = network;
      await networks.create({ name, labels, access: this.#allowsOutside ? 'open' : closed, subnet: subnet?.to });
      // The lowest address may be a service's fixed one.
      const [IPv4Address] = lastAddresses(subnet?.to ?? '');
      const address = await networks.connect(relay.id, name, IPv4Address ? { IPAMConfig: { IPv4Address } } : {});
      if (!this.#allowsOutside) this.nameServers.set(key, address);
      this.list.push(network);
    }
  }

  async #startRelay({ original, services }: Survey): Promise<RelayProcess> {
    const { networks } = this.#target;
    const labels = copyLabels(this.#copy);
    const ports = copyPorts(this.#copy.name, services, original.isAsRunning).map((port, index) => ({
      ...port,
      listen: FIRST_RELAY_PORT + index,
    }));
    await networks.create({ name: this.entrance, labels, access: 'open' });
    const job = {
      routes: ports.map(({ listen, container: host, target: port }) => ({ listen, host, port })),
      resolver: resolverOf(
        original,
        services,
        ports.map(({ container }) => container),
      ),
    };
    const relay = await whenPortsAreFree(async () => {
      const free = await freePorts(ports.length);
      this.ports = ports.map((port, index) => ({ ...port, host: free[index] ?? 0 }));
      const bindings = this.ports.map(({ address, host }) => ({
        address: /^(?:|0\.0\.0\.0|::)$/.test(address) ? '127.0.0.1' : address,
        port: host,
      }));
      return networks.startRelay({ job, network: this.entrance, labels, bindings });
    });
    await followRelay(relay, (message) => {
      if (message.type !== 'lookup') return;
      const key = `${message.from} ${message.host}`;
      this.lookups.set(key, (this.lookups.get(key) ?? 0) + 1);
    });
    return relay;
  }
}
