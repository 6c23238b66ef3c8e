/**
 * Manages the Swarm that provides overlay networks between Docker hosts. The Docker on the panel's machine (`home`) is
 * the manager. The Swarm schedules nothing: containers are created on each host directly.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { OrreryError } from '#protocol/errors.ts';
import type { DockerClient } from '../../shared/engine/docker/docker-engine-client.ts';

export const SWARM_PORT = 2377;
/** The bridge network that Swarm creates and `docker swarm leave` leaves behind. */
const GATEWAY_NETWORK = 'docker_gwbridge';
/**
 * Docker's default address pool, but with larger subnets (4,094 addresses instead of 254), because a cluster may have
 * 600 nodes.
 */
const ADDRESSES = { DefaultAddrPool: ['10.0.0.0/8'], SubnetSize: 20 };

type SwarmState = {
  LocalNodeState?: string;
  ControlAvailable?: boolean;
  NodeID?: string;
  NodeAddr?: string;
  RemoteManagers?: { NodeID: string; Addr: string }[] | null;
};

export async function swarmState({ docker, call }: DockerClient): Promise<SwarmState> {
  const info: { Swarm?: SwarmState } = await call(docker.info());
  return info.Swarm ?? {};
}

const isInSwarm = ({ LocalNodeState: state }: SwarmState) => state !== undefined && state !== 'inactive';

const addressedAt = (address: string) => ({
  ListenAddr: `${address}:${SWARM_PORT}`,
  AdvertiseAddr: address,
  DataPathAddr: address,
});

/**
 * Initializes a Swarm on the panel's engine, unless the engine is already a Swarm manager.
 * @param address the address at which the other hosts reach this machine
 * @returns whether a new Swarm was created
 */
export async function ensureSwarm(home: DockerClient, address: string): Promise<boolean> {
  const state = await swarmState(home);
  if (isInSwarm(state)) {
    if (state.ControlAvailable === true) return false;
    const reason = 'its Docker belongs to a Swarm that another machine manages: leave that first (docker swarm leave)';
    throw new OrreryError('host-unfit', { host: 'home', reason });
  }
  await home.call(home.docker.swarmInit({ ...addressedAt(address), ForceNewCluster: false, ...ADDRESSES }));
  return true;
}

/**
 * Joins a host to the Swarm of the panel's engine.
 * @returns false if it was already a member
 */
export async function joinSwarm(
  home: DockerClient,
  host: DockerClient,
  name: string,
  address: string,
): Promise<boolean> {
  const [local, state] = await Promise.all([swarmState(home), swarmState(host)]);
  if (isInSwarm(state)) {
    if (state.RemoteManagers?.some(({ NodeID }) => NodeID === local.NodeID)) return false;
    const reason = 'its Docker belongs to another Swarm: leave that first (docker swarm leave)';
    throw new OrreryError('host-unfit', { host: name, reason });
  }
  const { JoinTokens: tokens }: { JoinTokens: { Worker: string } } = await home.call(home.docker.swarmInspect());
  await host.call(
    host.docker.swarmJoin({
      ...addressedAt(address),
      RemoteAddrs: [`${local.NodeAddr}:${SWARM_PORT}`],
      JoinToken: tokens.Worker,
    }),
  );
  return true;
}

/**
 * Returns the running containers that leaving the Swarm would disconnect. When it leaves a Swarm, Docker disconnects
 * every container from every attachable network, including bridge networks. Older versions of Compose make all their
 * networks attachable.
 */
export async function containersDependingOnSwarm({ docker, call }: DockerClient): Promise<string[]> {
  const [networks, containers] = await Promise.all([call(docker.listNetworks()), call(docker.listContainers())]);
  const attachable = new Set(networks.filter(({ Attachable }) => Attachable).map(({ Id }) => Id));
  return containers
    .filter(({ NetworkSettings: { Networks } }) =>
      Object.values(Networks).some(({ NetworkID }) => attachable.has(NetworkID)),
    )
    .map(({ Id, Names: [name = Id] }) => name.replace(/^\//, ''));
}

/**
 * Leaves the Swarm and removes its leftover network. Does nothing if leaving would disconnect containers.
 * @returns the names of the containers that prevent leaving; empty on success
 */
export async function leaveSwarm(client: DockerClient): Promise<string[]> {
  const { docker, call } = client;
  if (!isInSwarm(await swarmState(client))) return [];
  const dependents = await containersDependingOnSwarm(client);
  if (dependents.length > 0) return dependents;
  await call(docker.swarmLeave({ force: true }));
  // Removal fails harmlessly if other containers still use the network.
  await call(docker.getNetwork(GATEWAY_NETWORK).remove()).catch(() => undefined);
  return [];
}

/** Whether the Swarm manager lists a reachable member as down, as it may after the member's Docker has restarted. */
export async function isDownForSwarm({ docker, call }: DockerClient, member: DockerClient): Promise<boolean> {
  const { NodeID: id } = await swarmState(member);
  const nodes: { ID: string; Status?: { State?: string } }[] = await call(docker.listNodes()).catch(() => []);
  return nodes.some(({ ID, Status }) => ID === id && Status?.State === 'down');
}

/** Removes a member from the manager's node list, even if it is unreachable. */
export async function removeMember({ docker, call }: DockerClient, address: string): Promise<void> {
  const nodes: { ID: string; Status?: { Addr?: string } }[] = await call(docker.listNodes());
  for (const { ID, Status } of nodes)
    if (Status?.Addr === address) await call(docker.getNode(ID).remove({ force: true }));
}

/**
 * Returns this machine's IP address on the route to the host `other`. Connecting a UDP socket selects the route without
 * sending a packet.
 */
export async function localAddressFor(other: string): Promise<string> {
  const socket = createSocket(other.includes(':') ? 'udp6' : 'udp4');
  try {
    socket.connect(SWARM_PORT, other);
    await once(socket, 'connect');
    return socket.address().address;
  } finally {
    socket.close();
  }
}
