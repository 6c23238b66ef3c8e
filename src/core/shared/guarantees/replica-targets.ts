/** Expands a guarantee's target that names a scaled service to all its replicas. */
import { type ClusterSnapshot, isDown, type NodeSnapshot } from '../state/cluster-snapshot.ts';
import { parseTargetAddress, withHost } from './target-address.ts';

/**
 * Returns the targets with each service replaced by its running replicas. The first replica has its service's name, so
 * a list that also names another replica of that service is taken literally.
 */
export function withReplicas({ nodes }: Pick<ClusterSnapshot, 'nodes'>, target: string | readonly string[]): string[] {
  const targets = [target].flat();
  const hosts = targets.map((text) => parseTargetAddress(text)?.host);
  return targets.flatMap((text) => {
    const address = parseTargetAddress(text);
    if (address === null) return text;
    const replicas = nodes.filter((node) => isReplicaOf(address.host, node) && !isDown(node));
    const isLiteral = replicas.some(({ node }) => node !== address.host && hosts.includes(node));
    // A port that the service publishes on the host belongs to one replica.
    const ports = replicas.flatMap(({ service }) => service?.ports ?? []);
    const isHostPort =
      ports.some(({ host }) => host === address.port) && !ports.some(({ container }) => container === address.port);
    if (replicas.length < 2 || isLiteral || isHostPort) return text;
    return replicas.map(({ node }) => withHost(text, node));
  });
}

/** Excludes one-off containers, such as `api-run-1a2b`. */
const isReplicaOf = (name: string, { node, service }: NodeSnapshot): boolean =>
  service?.service === name && !node.startsWith(`${name}-run-`);
