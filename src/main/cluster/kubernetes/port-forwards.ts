/**
 * Publishes ports of pods on this machine's loopback. Each connection gets its own tunnel through the API server, so a
 * broken tunnel ends one connection, and the next one is unaffected.
 */
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { WebSocket } from 'ws';
import { OrreryError } from '#protocol/errors.ts';
import { containerPort, ROLE_PORTS } from '#protocol/roles.ts';
import type { PublishedNode } from '../../shared/engine/engine.ts';
import { containerName } from '../../shared/engine/engine-names.ts';
import type { ApiClient } from './api-client.ts';

const DATA_CHANNEL = 0;
/** A tunnel cannot pass on a half-close. After the client's FIN, it stays open until it has been idle for this long. */
const HALF_CLOSED_MS = 5_000;

type Forward = { cluster: string; servers: Server[]; connections: Set<Socket> };

export class PortForwards {
  readonly #api: ApiClient;
  readonly #isRunning: (pod: string) => Promise<boolean>;
  /** By pod name. */
  readonly #forwards = new Map<string, Forward>();

  constructor(api: ApiClient, isRunning: (pod: string) => Promise<boolean>) {
    this.#api = api;
    this.#isRunning = isRunning;
  }

  has(node: PublishedNode): boolean {
    return this.#forwards.has(containerName(node));
  }

  /** Listens on the node's published ports, in place of its earlier ones. Throws `port-taken`. */
  async open(node: PublishedNode): Promise<void> {
    const pod = containerName(node);
    this.#close(pod);
    const forward: Forward = { cluster: node.cluster, servers: [], connections: new Set() };
    this.#forwards.set(pod, forward);
    for (const name of ROLE_PORTS[node.role]) {
      const port = node.publish?.[name];
      if (port === undefined) continue;
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
        forward.connections.add(client);
        client.on('close', () => forward.connections.delete(client)).on('error', () => client.destroy());
        this.#tunnel(client, pod, containerPort(node.role, name)).catch(() => client.destroy());
      });
      forward.servers.push(server);
      await once(server.listen({ port, host: '127.0.0.1', exclusive: true }), 'listening').catch((cause: unknown) => {
        this.#close(pod);
        throw new OrreryError('port-taken', { port }, { cause });
      });
    }
  }

  /** Closes the ports of a node, of a cluster, or all. */
  close({ cluster, node }: { cluster?: string | undefined; node?: string } = {}): void {
    if (cluster !== undefined && node !== undefined) return this.#close(containerName({ cluster, node }));
    for (const [pod, forward] of this.#forwards) if ((cluster ?? forward.cluster) === forward.cluster) this.#close(pod);
  }

  #close(pod: string): void {
    const { servers = [], connections = [] } = this.#forwards.get(pod) ?? {};
    this.#forwards.delete(pod);
    for (const server of servers) server.close();
    for (const connection of connections) connection.destroy();
  }

  async #tunnel(client: Socket, pod: string, port: number): Promise<void> {
    if (!(await this.#isRunning(pod))) return void client.destroy();
    const tunnel = await this.#api.channel(`pods/${pod}/portforward`, { ports: port }, (opening) =>
      receive(opening, client),
    );
    if (client.destroyed) return tunnel.terminate();
    client.on('close', () => tunnel.terminate());
    client.on('data', (chunk: Buffer) => {
      client.pause();
      tunnel.send(Buffer.concat([Buffer.of(DATA_CHANNEL), chunk]), () => client.resume());
    });
    const closeWhenIdle = (): unknown => client.setTimeout(HALF_CLOSED_MS, () => client.destroy());
    if (client.readableEnded) closeWhenIdle();
    else client.on('end', closeWhenIdle);
  }
}

/** Copies from the tunnel to the client, with backpressure. */
function receive(tunnel: WebSocket, client: Socket): void {
  // The first message of each channel only repeats the port.
  const begun = new Set<number | undefined>();
  tunnel.on('message', (message: Buffer) => {
    const [channel] = message;
    if (!begun.has(channel)) begun.add(channel);
    // The other channel reports an error, such as a refused connection in the pod.
    else if (channel !== DATA_CHANNEL) client.destroySoon();
    else if (!client.write(message.subarray(1))) tunnel.pause();
  });
  client.on('drain', () => tunnel.resume());
  tunnel.on('close', () => client.destroySoon());
}
