/** The Kubernetes objects of a node, from the descriptions that the export also uses. Pure. */
import { hash } from 'node:crypto';
import { claimSpec, podSpec, serviceSpec } from '#core/cluster/kubernetes/pod.ts';
import type { ClusterRef, NodeSpec } from '../../shared/engine/engine.ts';
import { clusterLabels, containerName, nodeLabels, type LabelKeys } from '../../shared/engine/engine-names.ts';
import { ARCHITECTURE_LABEL, NODE_COMMAND } from './pod-state.ts';

/** The nodes that others call by name. Workers and datanodes announce the address of their pod. */
export const SERVED_ROLES = ['master', 'headnode'] as const;
/** A pod has no route to the user's machine. With a name that never resolves, the master calls it through Orrery. */
const NO_GATEWAY = 'host.invalid';
/** These may hold credentials, and the `view` role can read pods. */
const SECRET_VARIABLE = /^(ORRERY_SECRET|https?_proxy)$/i;

export type NodeImage = { name: string; architecture: string | undefined };

/** The Service of the master or the headnode. Its address outlives their pods. */
export function serviceOf(cluster: ClusterRef, role: (typeof SERVED_ROLES)[number], keys: LabelKeys) {
  const selector = { [keys.cluster]: cluster.cluster, [keys.node]: role };
  return {
    metadata: { name: containerName({ ...cluster, node: role }), labels: clusterLabels(keys, cluster) },
    spec: { ...serviceSpec(role, selector), publishNotReadyAddresses: true },
  };
}

export const claimOf = (spec: NodeSpec, keys: LabelKeys) => ({
  metadata: { name: containerName(spec), labels: nodeLabels(keys, spec) },
  spec: claimSpec(),
});

/** Null if the node has no secret variable. Named after its content, so that nodes share it and it never changes. */
export function secretOf(spec: NodeSpec, keys: LabelKeys) {
  const entries = Object.entries(spec.env).filter(([name]) => SECRET_VARIABLE.test(name));
  if (entries.length === 0) return null;
  const name = `orrery-${spec.cluster}-${hash('sha256', JSON.stringify(entries)).slice(0, 8)}`;
  return { metadata: { name, labels: clusterLabels(keys, spec) }, stringData: Object.fromEntries(entries) };
}

export function podOf(spec: NodeSpec, image: NodeImage, keys: LabelKeys) {
  const { cluster, role, limits } = spec;
  const name = containerName(spec);
  const secret = secretOf(spec, keys);
  const hidden = Object.keys(secret?.stringData ?? {}).map((key) => [key, { secret: secret?.metadata.name, key }]);
  const env = { ...spec.env, ...Object.fromEntries(hidden), ORRERY_HOST_GATEWAY: NO_GATEWAY };
  const peers = { [keys.cluster]: cluster, [keys.role]: role };
  const service = SERVED_ROLES.some((served) => served === role) ? name : undefined;
  const pod = {
    ...podSpec({
      role,
      image: spec.function?.name ?? image.name,
      limits,
      env,
      peers,
      service,
      claim: name,
      supervisor: 'orrery',
    }),
    // In a cluster with several architectures, only some machines can run the image.
    ...(image.architecture !== undefined && { nodeSelector: { [ARCHITECTURE_LABEL]: image.architecture } }),
  };
  // A function's files need a /tmp on disk.
  if (spec.function !== undefined) Object.assign(pod, { volumes: [{ name: 'tmp', emptyDir: {} }] });
  const annotations: Record<string, string> = {
    [keys.spec]: hash('sha256', JSON.stringify([spec.run, pod])),
    ...(spec.function !== undefined && { [NODE_COMMAND]: spec.function.node.join(' ') }),
  };
  return { metadata: { name, labels: nodeLabels(keys, spec), annotations }, spec: pod };
}
