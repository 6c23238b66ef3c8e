/**
 * For tests: an engine whose networks this machine cannot reach, as in Docker Desktop's virtual machine. A forwarder holds
 * the published ports, and leads each to the address that its container had when the port was opened.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import Docker from 'dockerode';
import { startDockerHosts, type TestHost } from './docker-hosts.testing.ts';

const RELAY_PORT = 9_000;
/** Runs beside the engine. A connection begins with its target, padded to 32 bytes. */
const RELAY = `net.createServer((client) => client.on('error', () => {}).once('readable', () => {
  const [host, port] = String(client.read(32)).trim().split(':');
  const server = net.connect(Number(port), host).on('error', () => client.destroy());
  client.pipe(server).pipe(client);
})).listen(${RELAY_PORT}, () => console.log());
process.stdin.resume().on('end', () => process.exit())`;

type Route = { port: number; target: string };

function forwarder(connect: () => net.Socket): net.Server {
  return net.createServer({ allowHalfOpen: true }, (client) => {
    const upstream = connect().on('error', () => client.destroy());
    client.on('error', () => upstream.destroy());
    client.pipe(upstream).pipe(client);
  });
}

function routesOf({ NetworkSettings: { Networks, Ports } }: Docker.ContainerInspectInfo): Route[] {
  const address = Object.values(Networks)[0]?.IPAddress;
  return Object.entries(Ports).flatMap(([target, bindings]) =>
    address && bindings?.[0] ? { port: Number(bindings[0].HostPort), target: `${address}:${parseInt(target)}` } : [],
  );
}

/** If it `keepsPorts`, a container has the ports of its start until it ends. Otherwise they follow its networks. */
export async function startForwardedEngine(keepsPorts: boolean): Promise<{ url: string; end(): Promise<void> }> {
  const machines = await startDockerHosts(1);
  const [{ address, docker: api, enter }] = machines.hosts as [TestHost];
  const port = Number(new URL(api).port);
  const docker = new Docker({ host: address, port });
  const relay = spawn('env', [...enter, process.execPath, '-e', RELAY], { stdio: ['pipe', 'pipe', 'inherit'] });
  await once(relay.stdout, 'data');
  const folder = mkdtempSync(path.join(os.tmpdir(), 'orrery-forwarder-'));
  const socket = path.join(folder, 'docker.sock');
  const front = forwarder(() => net.connect({ host: address, port, allowHalfOpen: true })).listen(socket);

  /** By container. */
  const held = new Map<string, net.Server[]>();
  const open = ({ port: published, target }: Route): net.Server =>
    forwarder(() => {
      const upstream = net.connect(RELAY_PORT, address);
      upstream.write(target.padEnd(32));
      return upstream;
    }).listen(published, '127.0.0.1');
  const keepOnly = (ids: string[]): void => {
    for (const [id, servers] of held)
      if (!ids.includes(id) && held.delete(id)) for (const server of servers) server.close();
  };
  const update = async (): Promise<void> => {
    const inspecting = (await docker.listContainers()).map(({ Id }) => docker.getContainer(Id).inspect());
    const running = (await Promise.allSettled(inspecting)).flatMap((result) => ('value' in result ? result.value : []));
    const publishing = running.filter((container) => routesOf(container).length > 0);
    keepOnly((keepsPorts ? running : publishing).map(({ Id }) => Id));
    for (const container of publishing)
      if (!held.has(container.Id)) held.set(container.Id, routesOf(container).map(open));
  };
  const events = (await docker.getEvents({
    filters: { event: ['start', 'die', 'connect', 'disconnect'] },
  })) as net.Socket;
  let updating = Promise.resolve();
  const lines = createInterface(events).on('line', () => void (updating = updating.then(update)));
  return {
    url: `unix://${socket}`,
    async end() {
      lines.close();
      events.destroy();
      await updating;
      keepOnly([]);
      front.close();
      relay.stdin.end();
      await machines.end();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
