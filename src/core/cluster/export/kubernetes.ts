/**
 * Exports a cluster as Kubernetes manifests: StatefulSets for stateful roles and a Deployment for the workers. There is
 * no HorizontalPodAutoscaler, because the master makes the scaling decisions.
 */
import { containerPort, ROLE_PORTS, ROLES_WITH_VOLUME, type Role } from '#protocol/roles.ts';
import { NODE_LIMITS } from '../../shared/state/node-limits.ts';
import { roleVariables, type ExportedCluster } from './exported-cluster.ts';

export type Manifest = { apiVersion: string; kind: string; metadata: { name: string } } & Record<string, unknown>;

/** The user and group ID that the node image runs as. */
const NODE_USER = 10_001;
const VOLUME_SIZE = '1Gi';
/** Seconds that a pod gets to stop: a node's own graceful shutdown limit (kit/role-main.ts), plus a margin. */
const GRACE_S = 15;

export function kubernetesManifests(cluster: ExportedCluster): Manifest[] {
  const manifests = [
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: secretName(cluster) },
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
  ];
  return manifests.map((manifest) => ({
    ...manifest,
    metadata: {
      ...manifest.metadata,
      labels: { 'app.kubernetes.io/part-of': 'orrery', 'dev.orrery.cluster': cluster.name },
    },
  })) as Manifest[];

  function service(role: 'headnode' | 'datanode' | 'master') {
    const ports = ROLE_PORTS[role].map((name) => ({ name, port: containerPort(role, name) }));
    // Datanodes are addressed individually, so their service is headless.
    const headless = role === 'datanode' ? { clusterIP: 'None', publishNotReadyAddresses: true } : {};
    const spec = { ...headless, selector: selector(cluster, role), ports };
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
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: VOLUME_SIZE } } },
        },
      ],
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
  return {
    metadata: { labels: selector(cluster, role) },
    spec: {
      terminationGracePeriodSeconds: GRACE_S,
      automountServiceAccountToken: false,
      // Disable service links. Otherwise Kubernetes injects environment variables for every Service into the pod.
      enableServiceLinks: false,
      securityContext: {
        runAsNonRoot: true,
        runAsUser: NODE_USER,
        runAsGroup: NODE_USER,
        fsGroup: NODE_USER,
        seccompProfile: { type: 'RuntimeDefault' },
      },
      ...(role === 'datanode' ? { affinity: antiAffinity(cluster, role) } : {}),
      containers: [container(cluster, role)],
      volumes: [{ name: 'tmp', emptyDir: { medium: 'Memory', sizeLimit: '16Mi' } }],
    },
  };
}

/** Spreads a role's pods across hosts, because two replicas on one host would be lost together. */
function antiAffinity(cluster: ExportedCluster, role: Role) {
  const podAffinityTerm = {
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchLabels: selector(cluster, role) },
  };
  return { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] } };
}

function container(cluster: ExportedCluster, role: Role) {
  const limits = NODE_LIMITS[role];
  const probe = { httpGet: { path: '/', port: 'probe' }, periodSeconds: 5 };
  const hasVolume = ROLES_WITH_VOLUME.includes(role);
  return {
    name: role,
    image: cluster.image,
    imagePullPolicy: 'IfNotPresent',
    args: [role],
    env: [
      ...identityVariables(cluster, role),
      ...Object.entries(roleVariables(cluster, role)).map(([name, value]) => ({ name, value })),
    ],
    ports: ROLE_PORTS[role].map((name) => ({ name, containerPort: containerPort(role, name) })),
    resources: {
      requests: { cpu: '50m', memory: '64Mi' },
      limits: { cpu: String(limits.cpus), memory: String(limits.memoryBytes) },
    },
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    },
    readinessProbe: probe,
    // The liveness probe only checks that the port accepts TCP connections. It ignores readiness, because a restart
    // would not help a node that is waiting for a dependency.
    livenessProbe: { tcpSocket: { port: 'probe' }, periodSeconds: 10, failureThreshold: 6 },
    volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }, ...(hasVolume ? [{ name: 'data', mountPath: '/data' }] : [])],
  };
}

/**
 * The environment variables for a node's name, address and secret. Each variable must be listed before the variables
 * that refer to it.
 */
function identityVariables(cluster: ExportedCluster, role: Role) {
  const field = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
  const identity = (node: string, host: string) => [
    { name: 'ORRERY_NODE', value: node },
    { name: 'ORRERY_HOST', value: host },
  ];
  const byRole = {
    master: identity('master', 'master'),
    headnode: identity('headnode', 'headnode'),
    datanode: [field('POD', 'metadata.name'), ...identity('$(POD)', '$(POD).datanode')],
    worker: [field('ORRERY_NODE', 'metadata.name'), field('ORRERY_HOST', 'status.podIP')],
  };
  const secret = { secretKeyRef: { name: secretName(cluster), key: 'secret' } };
  return [...byRole[role], { name: 'ORRERY_SECRET', valueFrom: secret }];
}
