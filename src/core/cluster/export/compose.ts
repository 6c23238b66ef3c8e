/** Exports a cluster as a Compose file, with the same containers and limits as when Orrery runs it. */
import { ROLES_WITH_VOLUME, type Role } from '#protocol/roles.ts';
import { initialDesired } from '../reconcile/desired.ts';
import { cpuLimit, NODE_LIMITS, type NodeLimits } from '../../shared/state/node-limits.ts';
import {
  mirrorVariables,
  POSTGRES,
  POSTGRES_VARIABLES,
  postgresUrl,
  roleVariables,
  type ExportedCluster,
} from './exported-cluster.ts';
import { publishedPorts, type PublishedPort } from './published-ports.ts';

/** The host's name from inside a container. Nodes use it to call external programs that registered as `localhost`. */
const HOST_GATEWAY = 'host.docker.internal';

/** Start order: servers before their clients. */
const ORDER: readonly Role[] = ['headnode', 'datanode', 'master', 'worker'];

/** The content of compose.yaml. It reads the secret from ORRERY_SECRET, which `composeEnvironment` sets. */
export function composeDocument(cluster: ExportedCluster): Record<string, unknown> {
  const { nodes: all } = initialDesired({ worker: cluster.workers, datanode: cluster.datanodes });
  const nodes = all.toSorted((a, b) => ORDER.indexOf(a.role) - ORDER.indexOf(b.role));
  const volumes = nodes.filter(({ role }) => ROLES_WITH_VOLUME.includes(role)).map(({ node }) => [node, {}]);
  const hasServer = cluster.postgres !== null && 'password' in cluster.postgres;
  return {
    services: {
      ...Object.fromEntries(nodes.map(({ node, role }) => [node, service(cluster, node, role)])),
      ...(hasServer && { postgres: POSTGRES_SERVICE }),
      ...(cluster.postgres !== null && { mirror: mirrorService(cluster) }),
    },
    networks: { default: { name: `orrery-${cluster.name}` } },
    volumes: { ...Object.fromEntries(volumes), ...(hasServer && { postgres: {} }) },
  };
}

/** The text of `.env` beside compose.yaml. */
export function composeEnvironment(cluster: ExportedCluster): string {
  const ports = (['master', 'headnode'] as const).flatMap((role) => publishedPorts(cluster, role));
  return [
    '# The secret of the cluster: whoever has it may control the nodes.',
    `ORRERY_SECRET=${cluster.secret}`,
    ...postgresLines(cluster),
    '',
    '# Ports on this machine. Change those that are in use, for example by a cluster that is still running in Orrery.',
    ...ports.map(({ variable, hostPort }) => `${variable}=${hostPort}`),
    '',
  ].join('\n');
}

function postgresLines({ postgres }: ExportedCluster): string[] {
  if (postgres === null) return [];
  // Single quotes keep Compose from expanding a `$` in the URL.
  const url = `ORRERY_MIRROR_URL='${postgresUrl(postgres).replaceAll("'", '%27')}'`;
  return 'password' in postgres ? [`ORRERY_POSTGRES_PASSWORD=${postgres.password}`, url] : [url];
}

const POSTGRES_SERVICE = {
  image: POSTGRES.image,
  environment: { ...POSTGRES_VARIABLES, POSTGRES_PASSWORD: '${ORRERY_POSTGRES_PASSWORD:?is in .env}' },
  volumes: [`postgres:${POSTGRES.volume}`],
  restart: 'unless-stopped',
};

function mirrorService(cluster: ExportedCluster): Record<string, unknown> {
  // Not named ORRERY_POSTGRES_URL in .env, because the panel's variable in the user's shell would override it.
  const environment = { ...mirrorVariables(cluster), ORRERY_POSTGRES_URL: '${ORRERY_MIRROR_URL:?is in .env}' };
  return { image: cluster.image, command: ['mirror'], environment, ...confinement(cluster, NODE_LIMITS.worker) };
}

function service(cluster: ExportedCluster, node: string, role: Role): Record<string, unknown> {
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
    ...confinement(cluster, NODE_LIMITS[role]),
  };
}

/** What every container of Orrery's image has in common. */
function confinement(cluster: ExportedCluster, limits: NodeLimits): Record<string, unknown> {
  const cpus = cpuLimit(limits.cpus, cluster.cpuSupport);
  return {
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

const portMapping = ({ variable, hostPort, port }: PublishedPort): string =>
  `127.0.0.1:\${${variable}:-${hostPort}}:${port}`;
