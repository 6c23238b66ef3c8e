/** The manifests that keep an exported cluster's weather records in PostgreSQL. */
import { NODE_LIMITS } from '../../shared/state/node-limits.ts';
import { claimSpec, DATA_VOLUME, restrictedPod, variables } from '../kubernetes/pod.ts';
import {
  mirrorVariables,
  POSTGRES,
  POSTGRES_VARIABLES,
  postgresUrl,
  type ExportedCluster,
  type Manifest,
} from './exported-cluster.ts';

const secretName = ({ name }: ExportedCluster): string => `orrery-${name}-postgres`;
const labelsOf = ({ name }: ExportedCluster, role: string) => ({ 'dev.orrery.cluster': name, 'dev.orrery.role': role });

export function weatherManifests(cluster: ExportedCluster): Manifest[] {
  const { postgres } = cluster;
  if (postgres === null) return [];
  const hasServer = 'password' in postgres;
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: secretName(cluster) },
    // The server reads its password only when it creates the database.
    immutable: hasServer,
    stringData: { ...postgres, url: postgresUrl(postgres) },
  };
  return [secret, ...(hasServer ? server(cluster) : []), mirror(cluster)];
}

function server(cluster: ExportedCluster): Manifest[] {
  const labels = labelsOf(cluster, 'postgres');
  const container = {
    name: 'postgres',
    image: POSTGRES.image,
    env: variables({ ...POSTGRES_VARIABLES, POSTGRES_PASSWORD: { secret: secretName(cluster), key: 'password' } }),
    volumeMounts: [
      { name: DATA_VOLUME, mountPath: POSTGRES.volume },
      { name: 'socket', mountPath: '/var/run/postgresql' },
    ],
    // Over TCP, because the server that creates the database listens only on the Unix socket.
    readinessProbe: { exec: { command: ['pg_isready', '--host=127.0.0.1', '--username=orrery'] }, timeoutSeconds: 5 },
  };
  const socket = { name: 'socket', emptyDir: {} };
  const spec = {
    serviceName: 'postgres',
    replicas: 1,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: restrictedPod(container, NODE_LIMITS.datanode, [socket], POSTGRES.user) },
    volumeClaimTemplates: [{ metadata: { name: DATA_VOLUME }, spec: claimSpec() }],
  };
  const metadata = { name: 'postgres' };
  return [
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: POSTGRES.port }] } },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec },
  ];
}

function mirror(cluster: ExportedCluster): Manifest {
  const labels = labelsOf(cluster, 'mirror');
  const env = variables({
    ...mirrorVariables(cluster),
    ORRERY_POSTGRES_URL: { secret: secretName(cluster), key: 'url' },
  });
  const container = { name: 'mirror', image: cluster.image, args: ['mirror'], env, volumeMounts: [] };
  const template = { metadata: { labels }, spec: restrictedPod(container, NODE_LIMITS.worker) };
  const spec = { replicas: 1, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'mirror' }, spec };
}
