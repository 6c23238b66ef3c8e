/**
 * Exports a cluster as Kubernetes manifests: StatefulSets for stateful roles and a Deployment for the workers. There is
 * no HorizontalPodAutoscaler, because the master makes the scaling decisions.
 */
import type { Role } from '#protocol/roles.ts';
import { NODE_LIMITS } from '../../shared/state/node-limits.ts';
import { claimSpec, DATA_VOLUME, podSpec, serviceSpec } from '../kubernetes/pod.ts';
import { roleVariables, type ExportedCluster, type Manifest } from './exported-cluster.ts';
import { weatherManifests } from './kubernetes-weather.ts';

export function kubernetesManifests(cluster: ExportedCluster): Manifest[] {
  const manifests = [
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: secretName(cluster) },
      // Running pods keep the secret that they started with, and would reject every pod that started with another.
      immutable: true,
      stringData: { secret: cluster.secret },
    },
    ...(['headnode', 'datanode', 'master'] as const).flatMap((role) => [service(role), statefulSet(cluster, role)]),
    workerDeployment(cluster),
    {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name: 'datanode' },
      // Writes need two of three replicas, so only one datanode may be down at a time.
      spec: { maxUnavailable: 1, selector: { matchLabels: selector(cluster, 'datanode') } },
    },
    ...weatherManifests(cluster),
  ];
  return manifests.map((manifest) => ({
    ...manifest,
    metadata: {
      ...manifest.metadata,
      labels: { 'app.kubernetes.io/part-of': 'orrery', 'dev.orrery.cluster': cluster.name },
    },
  })) as Manifest[];

  function service(role: 'headnode' | 'datanode' | 'master') {
    // Datanodes are addressed individually, so their service is headless.
    const headless = role === 'datanode' ? { clusterIP: 'None', publishNotReadyAddresses: true } : {};
    const spec = { ...headless, ...serviceSpec(role, selector(cluster, role)) };
    return { apiVersion: 'v1', kind: 'Service', metadata: { name: role }, spec };
  }
}

const secretName = ({ name }: ExportedCluster) => `orrery-${name}`;
const selector = ({ name }: ExportedCluster, role: Role) => ({ 'dev.orrery.cluster': name, 'dev.orrery.role': role });

function statefulSet(cluster: ExportedCluster, role: 'headnode' | 'datanode' | 'master') {
  const replicas = role === 'datanode' ? cluster.datanodes : 1;
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: role },
    spec: {
      serviceName: role,
      replicas,
      // Datanodes can join in any order; an ordered start would only be slower.
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: selector(cluster, role) },
      template: podTemplate(cluster, role),
      volumeClaimTemplates: [{ metadata: { name: DATA_VOLUME }, spec: claimSpec() }],
    },
  };
}

function workerDeployment(cluster: ExportedCluster) {
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'worker' },
    spec: {
      replicas: cluster.workers,
      selector: { matchLabels: selector(cluster, 'worker') },
      template: podTemplate(cluster, 'worker'),
    },
  };
}

function podTemplate(cluster: ExportedCluster, role: Role) {
  const labels = selector(cluster, role);
  const isMonitor = role === 'master' || role === 'headnode';
  const spec = podSpec({
    role,
    image: cluster.image,
    env: {
      ...roleVariables(cluster, role),
      ORRERY_NODE: isMonitor ? role : { field: 'metadata.name' },
      ORRERY_SECRET: { secret: secretName(cluster), key: 'secret' },
    },
    limits: NODE_LIMITS[role],
    peers: labels,
    service: isMonitor ? role : undefined,
    supervisor: 'kubernetes',
  });
  return { metadata: { labels }, spec };
}
