/** The four node types (roles) of the built-in cluster, and their fixed properties. */
export const ROLES = ['master', 'worker', 'headnode', 'datanode'] as const;
export type Role = (typeof ROLES)[number];
/**
 * The programs in the container image: the node roles, the runner of users' functions, the weather mirror of an exported cluster, and for Compose
 * projects the tap (packet capture), the store client (database access), and a sandbox's copier, relay, file client and
 * launcher of a host's application.
 */
export const IMAGE_PROGRAMS = [
  ...ROLES,
  'runner',
  'mirror',
  'tap',
  'store-client',
  'copier',
  'relay',
  'file-client',
  'host-app',
] as const;

/** A program's entry file, relative to the repository. */
export const sourceOf = (program: string): string =>
  `containers/${[...ROLES, 'runner', 'mirror'].includes(program) ? 'cluster' : 'compose'}/${program}/main.ts`;

/** Roles that can be scaled to any number of nodes. */
export const SPAWNABLE_ROLES = ['worker', 'datanode'] as const;
export type SpawnableRole = (typeof SPAWNABLE_ROLES)[number];

/**
 * A node's listening ports.
 * - `http`: served by the master (5000 in a container, as in the course) and the headnode.
 * - `frames`: the cluster's internal traffic.
 * - `probe`: on every node; HTTP `GET /` returns 200 with a ProbeResponse.
 * - `salad`, `shared`: the ports of the course's salad exercise, where the master serves a subset of its routes.
 * - `lines`: the master's line mode, one request per line over TCP.
 * - `sockets`: where the headnode serves the course's clients and datanodes.
 */
export const PORTS = ['http', 'frames', 'probe', 'salad', 'shared', 'lines', 'sockets'] as const;
export type PortName = (typeof PORTS)[number];
export const CONTAINER_PORTS: Record<PortName, number> = {
  http: 5000,
  frames: 7400,
  probe: 7401,
  salad: 8000,
  shared: 8001,
  sockets: 5000,
  lines: 5001,
};
/** The headnode's HTTP port. It cannot be 5000, which the course's socket protocol uses. */
const HEADNODE_HTTP_PORT = 5080;

/** Port of a role within its container. */
export function containerPort(role: Role, name: PortName): number {
  return role === 'headnode' && name === 'http' ? HEADNODE_HTTP_PORT : CONTAINER_PORTS[name];
}

/** The ports that each node type listens on. Workers only make outgoing connections, so they have no frames port. */
export const ROLE_PORTS: Record<Role, readonly PortName[]> = {
  master: ['http', 'frames', 'probe', 'salad', 'shared', 'lines'],
  worker: ['probe'],
  headnode: ['http', 'frames', 'probe', 'sockets'],
  datanode: ['frames', 'probe'],
};

/** Roles that keep durable state in /data and so own a volume. */
export const ROLES_WITH_VOLUME: readonly Role[] = ['master', 'headnode', 'datanode'];

/** Exit code with which a node requests a restart on its existing data (EX_TEMPFAIL in sysexits). */
export const EXIT_RESTART = 75;

/** The probe at which a datanode is ready only if no shard waits for a replica that it could hold. */
export const REPLICATED_PROBE_PATH = '/?replicated';

/** Response of the probe port. Identifies the exact process that is alive. */
export type ProbeResponse = { node: string; role: Role; incarnation: number; ready: boolean };
