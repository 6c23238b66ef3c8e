/** Exports a cluster as a Compose file, with the same containers and limits as when Orrery runs it. */
import { containerPort, ROLES_WITH_VOLUME, type PortName, type Role } from '#protocol/roles.ts';
import { coursePublished } from '../course/course-ports.ts';
import { initialDesired } from '../reconcile/desired.ts';
import { cpuLimit, NODE_LIMITS } from '../../shared/state/node-limits.ts';
import { roleVariables, type ExportedCluster } from './exported-cluster.ts';

/** Default loopback ports of master and headnode; `.env` can override them. */
const HTTP_PORTS = { master: 5000, headnode: 5100 };
/** The master's host port when the `sockets` course is enabled, because the headnode then takes port 5000. */
const MASTER_PORT_BESIDE_SOCKETS = 5200;

/** The host's name from inside a container. Nodes use it to call external programs that registered as `localhost`. */
const HOST_GATEWAY = 'host.docker.internal';

/** Start order: servers before their clients. */
const ORDER: readonly Role[] = ['headnode', 'datanode', 'master', 'worker'];

/** The content of compose.yaml. It reads the secret from ORRERY_SECRET, which `composeEnvironment` sets. */
export function composeDocument(cluster: ExportedCluster): Record<string, unknown> {
  const { nodes: all } = initialDesired({ worker: cluster.workers, datanode: cluster.datanodes });
  const nodes = all.toSorted((a, b) => ORDER.indexOf(a.role) - ORDER.indexOf(b.role));
  const volumes = nodes.filter(({ role }) => ROLES_WITH_VOLUME.includes(role)).map(({ node }) => [node, {}]);
  return {
    services: Object.fromEntries(nodes.map(({ node, role }) => [node, service(cluster, node, role)])),
    networks: { default: { name: `orrery-${cluster.name}` } },
    volumes: Object.fromEntries(volumes),
  };
}

/** The text of `.env` beside compose.yaml. */
export function composeEnvironment(cluster: ExportedCluster): string {
  const ports = (['master', 'headnode'] as const).flatMap((role) => publishedPorts(cluster, role));
  return [
    '# The secret of the cluster: whoever has it may control the nodes.',
    `ORRERY_SECRET=${cluster.secret}`,
    '',
    '# Ports on this machine. Change those that are in use, for example by a cluster that is still running in Orrery.',
    ...ports.map(({ variable, hostPort }) => `${variable}=${hostPort}`),
    '',
  ].join('\n');
}

function service(cluster: ExportedCluster, node: string, role: Role): Record<string, unknown> {
  const limits = NODE_LIMITS[role];
  const cpus = cpuLimit(limits.cpus, cluster.cpuSupport);
  return {
    image: cluster.image,
    command: [role],
    hostname: node,
    environment: {
      ...roleVariables(cluster, role),
      ORRERY_NODE: node,
      ORRERY_HOST: node,
      ORRERY_ALLOWED_HOSTS: `\${ORRERY_ALLOWED_HOSTS:-${cluster.settings['ORRERY_ALLOWED_HOSTS'] ?? ''}}`,
      ORRERY_SECRET: '${ORRERY_SECRET:?is in .env}',
      ORRERY_HOST_GATEWAY: HOST_GATEWAY,
    },
    ...(role === 'master' || role === 'headnode' ? { ports: publishedPorts(cluster, role).map(portMapping) } : {}),
    ...(ROLES_WITH_VOLUME.includes(role) ? { volumes: [`${node}:/data`] } : {}),
    extra_hosts: [`${HOST_GATEWAY}:host-gateway`],
    read_only: true,
    tmpfs: ['/tmp:rw,noexec,nosuid,nodev,size=16m'],
    cap_drop: ['ALL'],
    security_opt: ['no-new-privileges:true'],
    mem_limit: limits.memoryBytes,
    ...(cpus !== null && { cpus }),
    pids_limit: limits.pids,
    // No Docker health check is needed, because the master and headnode detect failures. Docker only restarts a node
    // that has exited, and the node then rejoins.
    restart: 'unless-stopped',
  };
}

/**
 * A container port and the host port that publishes it. `hostPort` is the default, which `variable` in .env overrides.
 */
type PublishedPort = { variable: string; hostPort: number; port: number };

const portMapping = ({ variable, hostPort, port }: PublishedPort): string =>
  `127.0.0.1:\${${variable}:-${hostPort}}:${port}`;

function publishedPorts({ coursePorts }: ExportedCluster, role: 'master' | 'headnode'): PublishedPort[] {
  const hasPortConflict = role === 'master' && coursePorts.includes('sockets');
  const http = hasPortConflict ? MASTER_PORT_BESIDE_SOCKETS : HTTP_PORTS[role];
  const course = Object.entries(coursePublished(coursePorts, role)).map(([port, hostPort]) => {
    return { variable: `ORRERY_${port.toUpperCase()}_PORT`, hostPort, port: containerPort(role, port as PortName) };
  });
  return [
    { variable: `ORRERY_${role.toUpperCase()}_PORT`, hostPort: http, port: containerPort(role, 'http') },
    ...course,
  ];
}
