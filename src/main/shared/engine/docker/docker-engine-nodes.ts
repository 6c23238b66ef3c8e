/** Converts between nodes and Docker containers: creation options, and parsing of list and inspect results. */
import { hash } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import type Docker from 'dockerode';
import { ownAddresses } from '#protocol/own-addresses.ts';
import { containerPort, ROLE_PORTS, ROLES_WITH_VOLUME } from '#protocol/roles.ts';
import { cpuLimit, type CpuSupport } from '#core/shared/state/node-limits.ts';
import type { EngineNode, EngineNodeState, NodeRef, NodeSpec } from '../engine.ts';
import { containerName, networkName, nodeLabels, nodeOfLabels } from '../engine-names.ts';
import type { LabelKeys } from '../engine-names.ts';

/** A node's log is rotated over two files of this size. */
const LOG_SIZE = '5m';
const HOST_GATEWAY = 'host.docker.internal';
const TMP_OPTIONS = 'rw,noexec,nosuid,nodev,size=16m';

export function hasVolume(node: NodeRef): boolean {
  return ROLES_WITH_VOLUME.includes(node.role);
}

/** Creation options for a node's container, with least privilege. */
export function createOptions(
  spec: NodeSpec,
  image: string,
  keys: LabelKeys,
  support: CpuSupport,
): Docker.ContainerCreateOptions {
  const { limits } = spec;
  const cpus = cpuLimit(limits.cpus, support);
  const published = publishedPorts(spec);
  return {
    name: containerName(spec),
    Image: image,
    Cmd: [spec.role],
    Hostname: spec.node,
    Env: Object.entries(containerEnvironment(spec)).map(([name, value]) => `${name}=${value}`),
    Labels: { ...nodeLabels(keys, spec), [keys.spec]: specHash(spec, image) },
    ExposedPorts: Object.fromEntries(Object.keys(published).map((port) => [port, {}])),
    HostConfig: {
      NetworkMode: networkName(spec.cluster),
      ExtraHosts: [`${HOST_GATEWAY}:host-gateway`],
      PortBindings: published,
      // A function's files need a /tmp on disk. Its user can write nowhere else in the container.
      ...(spec.function === undefined && { ReadonlyRootfs: true, Tmpfs: { '/tmp': TMP_OPTIONS } }),
      CapDrop: ['ALL'],
      SecurityOpt: ['no-new-privileges'],
      Memory: limits.memoryBytes,
      // Equal to Memory, which disables swap.
      MemorySwap: limits.memoryBytes,
      ...(cpus === null ? {} : { NanoCpus: Math.round(cpus * 1e9) }),
      PidsLimit: limits.pids,
      LogConfig: { Type: 'json-file', Config: { 'max-size': LOG_SIZE, 'max-file': '2' } },
      ...(hasVolume(spec) ? { Mounts: [{ Type: 'volume', Source: containerName(spec), Target: '/data' }] } : {}),
    },
    NetworkingConfig: { EndpointsConfig: { [networkName(spec.cluster)]: { Aliases: [spec.node] } } },
  };
}

/** Bindings from container ports to ports on this machine's loopback. */
function publishedPorts({ role, publish = {} }: NodeSpec): Record<string, { HostIp: string; HostPort: string }[]> {
  const entries = ROLE_PORTS[role].flatMap((port) => {
    const hostPort = publish[port];
    if (hostPort === undefined) return [];
    return [[`${containerPort(role, port)}/tcp`, [{ HostIp: '127.0.0.1', HostPort: String(hostPort) }]]];
  });
  return Object.fromEntries(entries);
}

function containerEnvironment(spec: NodeSpec): Record<string, string> {
  const ports = ROLE_PORTS[spec.role].map((port) => [
    `ORRERY_PORT_${port.toUpperCase()}`,
    String(containerPort(spec.role, port)),
  ]);
  return {
    ...spec.env,
    ORRERY_HOST: spec.node,
    // Accept the container name as a host name too: other containers on the cluster's network may use it.
    ORRERY_ALLOWED_HOSTS: [containerName(spec), spec.env['ORRERY_ALLOWED_HOSTS'] ?? ''].join(','),
    ORRERY_BIND: '0.0.0.0',
    ORRERY_DATA: '/data',
    ORRERY_HOST_GATEWAY: HOST_GATEWAY,
    ORRERY_HOST_ADDRESSES: ownAddresses(networkInterfaces()).join(','),
    ...Object.fromEntries(ports),
  };
}

/**
 * Hashes a node's spec and image. The hash is stored as a container label, to detect whether an existing container can
 * be reused.
 */
export const specHash = (spec: NodeSpec, image: string): string => hash('sha256', JSON.stringify([spec, image]));

/** Parses one entry of the container list; null if it is not labelled as a node. */
export function nodeOfContainer(
  container: Docker.ContainerInfo,
  keys: LabelKeys,
): (EngineNode & { id: string }) | null {
  const node = nodeOfLabels(keys, container.Labels);
  if (!node) return null;
  const state = stateOf(container.State);
  // The list has the exit code only in its status text: "Exited (137) 3 seconds ago".
  const exitCode = /\((-?\d+)\)/.exec(container.Status)?.[1];
  return {
    ...node,
    id: container.Id,
    state,
    exitCode: state === 'exited' && exitCode !== undefined ? Number(exitCode) : null,
    startedAtMs: null,
  };
}

const STATES: Record<string, EngineNodeState> = {
  running: 'running',
  restarting: 'running',
  paused: 'paused',
  created: 'created',
  configured: 'created',
};

/** Maps a container state to a node state. Unlisted states (dead, removing, Podman's stopped) count as exited. */
export const stateOf = (state: string): EngineNodeState => STATES[state] ?? 'exited';

/**
 * Reads the exit code and the OOM flag from a container's inspected state. The code is null unless the container has
 * exited; Podman's `stopping` state has no exit code yet.
 */
export function endOf({ Status: status, ExitCode: exitCode, OOMKilled }: Docker.ContainerInspectInfo['State']) {
  const hasEnded = stateOf(status) === 'exited' && status !== 'stopping';
  return { exitCode: hasEnded ? exitCode : null, outOfMemory: hasEnded && OOMKilled };
}
