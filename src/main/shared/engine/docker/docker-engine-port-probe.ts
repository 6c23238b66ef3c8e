/**
 * Finds out whether a container gives up its published ports when it leaves its network, and gets them back afterwards.
 * Where the engine runs in a virtual machine, as in Docker Desktop, a program of the host holds them, and may keep them.
 */
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { pause } from '../concurrency.ts';
import type { DockerClient } from './docker-engine-client.ts';
import { LOW_MEMORY_FLAGS, startOrRemove, tapOptions, type DockerTapsOptions } from './docker-engine-taps.ts';

type Helpers = Omit<DockerTapsOptions, 'hasControlGroups'>;

const [PORT, NETWORK] = ['8000/tcp', 'bridge'];
const SERVER = `require('net').createServer((socket) => socket.on('error', () => {}).end('.')).listen(8000);
  process.stdin.resume().on('end', () => process.exit())`;
/** How long each change may take. The gateway waits no longer for a port. */
const CHANGE_MS = 5_000;
const START_MS = 20_000;
const RETRY_MS = 50;

/** `held`: something accepts connections, but they do not reach the container. */
type PortState = 'served' | 'held' | 'free';

function stateOf(port: number): Promise<PortState> {
  const socket = connect(port, '127.0.0.1');
  return new Promise<PortState>((resolve) => {
    socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'ECONNREFUSED' ? 'free' : 'held'));
    socket.once('data', () => resolve('served')).once('close', () => resolve('held'));
    socket.setTimeout(CHANGE_MS, () => resolve('held'));
  }).finally(() => socket.destroy());
}

async function becomes(state: PortState, port: number, limitMs = CHANGE_MS): Promise<boolean> {
  for (const deadline = AbortSignal.timeout(limitMs); !deadline.aborted; await pause(RETRY_MS))
    if ((await stateOf(port)) === state) return true;
  return false;
}

async function tryOnContainer({ client, image, labels }: Helpers): Promise<boolean> {
  const { docker, call } = client;
  const rights = { NetworkMode: NETWORK, PortBindings: { [PORT]: [{ HostIp: '127.0.0.1', HostPort: '' }] } };
  const options = tapOptions('port-probe', await image(), labels, { arguments: [], rights });
  const container = await call(
    docker.createContainer({ ...options, Cmd: [...LOW_MEMORY_FLAGS, '-e', SERVER], ExposedPorts: { [PORT]: {} } }),
  );
  const server = await startOrRemove(client, container);
  const hostPort = async (): Promise<number> =>
    Number((await call(container.inspect())).NetworkSettings.Ports[PORT]?.[0]?.HostPort ?? 0);
  const [network, member] = [docker.getNetwork(NETWORK), { Container: container.id }];
  try {
    const port = await hostPort();
    if (!(await becomes('served', port, START_MS))) return false;
    await call(network.disconnect(member));
    if (!(await becomes('free', port))) return false;
    await call(network.connect(member));
    return await becomes('served', await hostPort());
  } finally {
    await server.close();
  }
}

/** An engine whose bridges are interfaces of this machine holds the ports itself, and frees them. */
async function runsOnHost({ docker, call }: DockerClient): Promise<boolean> {
  const interfaces = networkInterfaces();
  return (await call(docker.listNetworks())).some(({ Id }) => `br-${Id.slice(0, 12)}` in interfaces);
}

const results = new WeakMap<DockerClient, boolean>();

/** False if the trial fails in any way, because stopping a project is always possible. */
export async function portsFollowNetworks(helpers: Helpers): Promise<boolean> {
  const { client } = helpers;
  const result =
    results.get(client) ?? ((await runsOnHost(client)) || (await tryOnContainer(helpers).catch(() => false)));
  results.set(client, result);
  return result;
}
