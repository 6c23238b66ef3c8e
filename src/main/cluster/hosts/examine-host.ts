/**
 * Checks a remote Docker host and its connectivity to the panel's machine (`home`). The network check runs one
 * container on each machine, joined by an overlay network.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import net from 'node:net';
import { z } from 'zod';
import { toOrreryError } from '#protocol/errors.ts';
import { hostChecks, type HostMeasurements } from '#core/cluster/hosts/host-checks.ts';
import type { MachineCheck } from '#core/shared/doctor/findings.ts';
import type { DockerClient } from '../../shared/engine/docker/docker-engine-client.ts';
import { isDownForSwarm, SWARM_PORT } from './swarm.ts';

const GOSSIP_PORT = 7946;
const CONNECT_LIMIT_MS = 3_000;
const PROBE_LIMIT_MS = 40_000;
/** Time for Swarm's gossip to announce a new container to the other host. */
const NETWORK_LIMIT_MS = 10_000;
const LISTENER_PORT = 9_000;

const dockerInfoSchema = z.object({
  OperatingSystem: z.string(),
  Architecture: z.string(),
  ServerVersion: z.string(),
  SystemTime: z.string(),
  SecurityOptions: z.array(z.string()).nullish(),
});

export type ExaminedHost = { name: string; address: string; client: DockerClient };

/**
 * Runs all checks of a remote host.
 * @param trial the node image, which both machines must have, and labels for the temporary containers and network
 */
export async function examineHost(
  home: { address: string; client: DockerClient },
  host: ExaminedHost,
  trial: { image: string; labels: Record<string, string> },
): Promise<MachineCheck[]> {
  const [local, { facts, clock }, probed, isGossipOpen, isDownInSwarm] = await Promise.all([
    readHostInfo(home.client),
    readHostInfo(host.client),
    probeNetwork(home, host, trial),
    canConnect(host.address, GOSSIP_PORT),
    isDownForSwarm(home.client, host.client),
  ]);
  const [reachesHomeSwarmPort = null, reachesHomeGossipPort = null] = probed.isOpen;
  return hostChecks(host.name, {
    home: { version: local.facts.ServerVersion, processor: local.facts.Architecture, address: home.address },
    version: facts.ServerVersion,
    processor: facts.Architecture,
    system: facts.OperatingSystem,
    isRootless: facts.SecurityOptions?.some((option) => option.includes('rootless')) ?? false,
    ...clock,
    freeBytes: probed.freeBytes,
    // The direction is `to` or `from` the remote host. `isOpen` is null if the probe failed.
    ports: [
      { port: GOSSIP_PORT, direction: 'to', isOpen: isGossipOpen },
      { port: SWARM_PORT, direction: 'from', isOpen: reachesHomeSwarmPort },
      { port: GOSSIP_PORT, direction: 'from', isOpen: reachesHomeGossipPort },
    ],
    network: probed.network,
    isDownInSwarm,
  });
}

/** Reads `docker info`, and estimates how far the host's clock is ahead, to within half the round trip. */
async function readHostInfo({ docker, call }: DockerClient) {
  const beforeMs = Date.now();
  const facts = dockerInfoSchema.parse(await call(docker.info()));
  const afterMs = Date.now();
  const clockErrorMs = Math.ceil((afterMs - beforeMs) / 2);
  const clockAheadMs = Math.round(Date.parse(facts.SystemTime) - (beforeMs + afterMs) / 2);
  return { facts, clock: { clockAheadMs, clockErrorMs } };
}

async function canConnect(host: string, port: number): Promise<boolean> {
  const socket = net.connect({ host, port });
  const connected = once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_LIMIT_MS) });
  const isOpen = await connected.then(
    () => true,
    () => false,
  );
  socket.destroy();
  return isOpen;
}

const LISTENER = `require('net').createServer((socket) => socket.end()).listen(${LISTENER_PORT})`;

/** Script that runs on the remote host: tests ports on the panel's machine, then connects to the listener container. */
const PROBE = `
const { connect } = require('net');
const open = (host, port) => new Promise((resolve) => {
  const socket = connect({ host, port, timeout: ${CONNECT_LIMIT_MS} });
  const end = (isOpen) => { socket.destroy(); resolve(isOpen); };
  socket.on('connect', () => end(true)).on('timeout', () => end(false)).on('error', () => end(false));
});
(async () => {
  const [home, peer, ...ports] = process.argv.slice(1);
  const isOpen = await Promise.all(ports.map((port) => open(home, port)));
  const giveUpAt = Date.now() + ${NETWORK_LIMIT_MS};
  let isReached = false;
  while (!isReached && Date.now() < giveUpAt) {
    isReached = await open(peer, ${LISTENER_PORT});
    if (!isReached) await new Promise((resolve) => setTimeout(resolve, 200));
  }
  const { bavail, bsize } = require('fs').statfsSync('/');
  console.log(JSON.stringify({ freeBytes: bavail * bsize, isOpen, isReached }));
})();`;

const probeOutput = z.object({ freeBytes: z.number(), isOpen: z.array(z.boolean()), isReached: z.boolean() });
type NetworkProbeResult = {
  freeBytes: number | null;
  /** Whether the remote host reaches the panel's machine, as `[Swarm port, gossip port]`. Empty if the probe failed. */
  isOpen: boolean[];
  /** True if the containers reach each other; otherwise the reason why they do not. */
  network: HostMeasurements['network'];
};

async function probeNetwork(
  home: { address: string; client: DockerClient },
  host: ExaminedHost,
  { image, labels }: { image: string; labels: Record<string, string> },
): Promise<NetworkProbeResult> {
  const name = `orrery-check-${randomBytes(4).toString('hex')}`;
  const { docker, call } = home.client;
  const create = ({ docker: engine }: DockerClient, role: string, script: string[]) =>
    engine.createContainer({
      name: `${name}-${role}`,
      Image: image,
      Labels: labels,
      Entrypoint: ['/usr/local/bin/node', '-e'],
      Cmd: script,
      HostConfig: { NetworkMode: name },
    });
  const cleanups: (() => Promise<unknown>)[] = [];
  try {
    const network = await call(
      docker.createNetwork({ Name: name, Driver: 'overlay', Attachable: true, Labels: labels }),
    );
    cleanups.push(() => network.remove());
    const listener = await call(create(home.client, 'home', [LISTENER]));
    cleanups.push(() => listener.remove({ force: true }));
    await call(listener.start());
    const ports = [SWARM_PORT, GOSSIP_PORT].map(String);
    const probe = await host.client.call(create(host.client, 'host', [PROBE, home.address, `${name}-home`, ...ports]));
    cleanups.push(() => probe.remove({ force: true }));
    await host.client.call(probe.start());
    await host.client.call(probe.wait(), { limitMs: PROBE_LIMIT_MS });
    const log = await host.client.call(probe.logs({ stdout: true, stderr: true }));
    const { isReached, ...measured } = probeOutput.parse(JSON.parse(/\{.*\}/.exec(log.toString())?.[0] ?? '{}'));
    return { ...measured, network: isReached || 'containers of the two machines do not reach each other' };
  } catch (error) {
    return { freeBytes: null, isOpen: [], network: toOrreryError(error).message };
  } finally {
    for (const end of cleanups.reverse()) await end().catch(() => undefined);
  }
}
