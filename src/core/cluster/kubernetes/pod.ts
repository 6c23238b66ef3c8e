/**
 * The pod, volume claim and Service of a node, for both the export and the Kubernetes engine. Every pod meets the
 * `restricted` Pod Security Standard.
 */
import { containerPort, REPLICATED_PROBE_PATH, ROLE_PORTS, ROLES_WITH_VOLUME, type Role } from '#protocol/roles.ts';
import type { NodeLimits } from '../../shared/state/node-limits.ts';

type Labels = Readonly<Record<string, string>>;
/** A variable's literal value, a field of the pod, or a key of a Secret. */
export type VariableSource = string | { field: string } | { secret: string; key: string };

export type PodOptions = {
  role: Role;
  image: string;
  /** The node's variables. `podSpec` adds its address, ports, data folder and failure domain. */
  env: Readonly<Record<string, VariableSource>>;
  limits: Pick<NodeLimits, 'memoryBytes' | 'cpus'>;
  /** Labels that select the cluster's pods of this role, which are spread across machines. */
  peers: Labels;
  /** The Service under which clients reach this node. Its names are accepted in the Host header. */
  service?: string | undefined;
  /** The claim to mount at /data. A StatefulSet omits it, and supplies a claim template named `DATA_VOLUME`. */
  claim?: string | undefined;
  /** With `orrery`, the pod has no probes and is never restarted by Kubernetes, which would end an injected fault. */
  supervisor: 'kubernetes' | 'orrery';
};

type Variable = {
  name: string;
  value?: string;
  valueFrom?: { fieldRef: { fieldPath: string } } | { secretKeyRef: { name: string; key: string } };
};
type Container = {
  name: string;
  image: string;
  args?: string[];
  env: Variable[];
  volumeMounts: { name: string; mountPath: string }[];
};
type Volume = { name: string };
export type PodSpec = { containers: [Container]; volumes: Volume[]; securityContext: { runAsUser: number } };
export type ClaimSpec = { accessModes: 'ReadWriteOnce'[]; resources: { requests: { storage: string } } };
export type ServiceSpec = { selector: Labels; ports: { name: string; port: number }[] };

export const DATA_VOLUME = 'data';
const DATA_FOLDER = '/data';
/** The user and group ID that the node image runs as. */
const NODE_USER = 10_001;
const VOLUME_SIZE = '1Gi';
/** Seconds that a pod gets to stop: a node's own graceful shutdown limit (kit/role-main.ts), plus a margin. */
const GRACE_S = 15;
/** What the scheduler reserves for a pod. 50 workers fit on a local cluster with two cores and 4 GiB. */
const REQUESTS = { cpu: '20m', memory: '48Mi' };

/** The specification of a node's pod. Its one container is named after the role. */
export function podSpec(options: PodOptions): PodSpec {
  const { role, claim } = options;
  const isProbed = options.supervisor === 'kubernetes';
  const hasVolume = ROLES_WITH_VOLUME.includes(role);
  const container = {
    name: role,
    image: options.image,
    args: [role],
    env: nodeVariables(options),
    ports: ROLE_PORTS[role].map((name) => ({ name, containerPort: containerPort(role, name) })),
    volumeMounts: hasVolume ? [{ name: DATA_VOLUME, mountPath: DATA_FOLDER }] : [],
    ...(isProbed && probes(role)),
  };
  const volumes =
    hasVolume && claim !== undefined ? [{ name: DATA_VOLUME, persistentVolumeClaim: { claimName: claim } }] : [];
  return {
    ...restrictedPod(container, options.limits, volumes),
    // A shared process namespace keeps the node from being process 1, which SIGKILL and SIGSTOP from an exec would not
    // reach.
    ...(!isProbed && { restartPolicy: 'Never', shareProcessNamespace: true }),
    ...((role === 'datanode' || role === 'worker') && { affinity: spreadAcrossMachines(options.peers) }),
  };
}

/** The claim for a node's data, in the default StorageClass. */
export const claimSpec = (): ClaimSpec => ({
  accessModes: ['ReadWriteOnce'],
  resources: { requests: { storage: VOLUME_SIZE } },
});

/** A Service for all ports of a role. */
export const serviceSpec = (role: Role, selector: Labels): ServiceSpec => ({
  selector,
  ports: ROLE_PORTS[role].map((name) => ({ name, port: containerPort(role, name) })),
});

function probes(role: Role): object {
  // A rolling restart and an eviction wait for readiness, so they do not stop a second replica during a repair.
  const path = role === 'datanode' ? REPLICATED_PROBE_PATH : '/';
  return {
    readinessProbe: { httpGet: { path, port: 'probe' }, periodSeconds: 2, timeoutSeconds: 5 },
    // Liveness ignores readiness, because a restart would not help a node that is waiting for a dependency.
    livenessProbe: { tcpSocket: { port: 'probe' }, periodSeconds: 10, failureThreshold: 6 },
  };
}

/** A pod with one container, which runs as `user` without privileges and can write only to /tmp and its volumes. */
export function restrictedPod(
  container: Container,
  limits: PodOptions['limits'],
  volumes: Volume[] = [],
  user = NODE_USER,
): PodSpec {
  const restricted = {
    ...container,
    imagePullPolicy: 'IfNotPresent',
    resources: { requests: REQUESTS, limits: { cpu: String(limits.cpus), memory: String(limits.memoryBytes) } },
    securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } },
    volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }, ...container.volumeMounts],
  };
  const pod = {
    terminationGracePeriodSeconds: GRACE_S,
    automountServiceAccountToken: false,
    // Service links would add variables for every Service, such as ORRERY_PORT for one that is named `orrery`.
    enableServiceLinks: false,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: user,
      runAsGroup: user,
      fsGroup: user,
      // By default every mount makes all files group-writable, which PostgreSQL then has to undo.
      fsGroupChangePolicy: 'OnRootMismatch',
      seccompProfile: { type: 'RuntimeDefault' },
    },
    volumes: [{ name: 'tmp', emptyDir: { medium: 'Memory', sizeLimit: '16Mi' } }, ...volumes],
  };
  return { ...pod, containers: [restricted] };
}

/** A preference, not a requirement, so that a cluster also runs on one machine. */
function spreadAcrossMachines(peers: Labels): object {
  const podAffinityTerm = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: peers } };
  return { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] } };
}

function nodeVariables({ role, env, service }: PodOptions): Variable[] {
  const { ORRERY_ALLOWED_HOSTS: allowed, ...given } = env;
  const own = {
    POD_NAMESPACE: { field: 'metadata.namespace' },
    // Peers call a pod by its address, because a cached DNS name would lead to the previous pod after a restart.
    ORRERY_HOST: service ?? { field: 'status.podIP' },
    ORRERY_BIND: '0.0.0.0',
    ORRERY_DATA: DATA_FOLDER,
    ...Object.fromEntries(
      ROLE_PORTS[role].map((name) => [`ORRERY_PORT_${name.toUpperCase()}`, String(containerPort(role, name))]),
    ),
    ...(role === 'datanode' && { ORRERY_FAILURE_DOMAIN: { field: 'spec.nodeName' } }),
  };
  // A node accepts `<service>` and `<service>.<any namespace>.svc` by itself. The short form could also be a public
  // domain, so it is allowed for the pod's own namespace only.
  const hosts = [
    ...(service === undefined ? [] : [`${service}.$(POD_NAMESPACE)`]),
    ...(typeof allowed === 'string' ? [escapeReferences(allowed)] : []),
  ];
  return [...variables({ ...given, ...own }), { name: 'ORRERY_ALLOWED_HOSTS', value: hosts.join(',') }];
}

export function variables(sources: PodOptions['env']): Variable[] {
  return Object.entries(sources).map(([name, source]) => {
    if (typeof source === 'string') return { name, value: escapeReferences(source) };
    if ('field' in source) return { name, valueFrom: { fieldRef: { fieldPath: source.field } } };
    return { name, valueFrom: { secretKeyRef: { name: source.secret, key: source.key } } };
  });
}

/** Kubernetes expands `$(NAME)` in a value, and reduces `$$` to `$`. */
const escapeReferences = (value: string): string => value.replaceAll('$', () => '$$');
