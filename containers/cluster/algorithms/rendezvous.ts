/**
 * Rendezvous (highest random weight) hashing, after Thaler and Ravishankar (1998). Every node gets a score for every
 * shard, and the highest-scoring nodes hold the shard. When a node joins or leaves, only the shards that it gains or
 * held have to move.
 */
import { hashText } from '../../shared/algorithms/text-hash.ts';

/** The shard of a key, 0 … shards − 1. */
export function shardOf(key: string, shards: number): number {
  return Math.floor(unitHash(key) * shards);
}

/** Ranks the nodes for a shard, highest score first. The result does not depend on the order of `nodes`. */
export function rendezvous(shard: number, nodes: readonly string[]): string[] {
  return nodes
    .map((node) => ({ node, score: unitHash(`${shard}/${node}`) }))
    .toSorted((a, b) => b.score - a.score || (a.node < b.node ? -1 : 1))
    .map(({ node }) => node);
}

/**
 * Reorders ranked nodes to spread replicas across failure domains. Each step picks the best-ranked node from the
 * domains with the fewest replicas so far, so the order within a domain is preserved. `holders` are the nodes that
 * already have a replica; they count towards their domains.
 */
export function acrossDomains(
  ranked: readonly string[],
  domainOf: (node: string) => string | undefined,
  holders: readonly string[] = [],
): string[] {
  const replicasByDomain = new Map<string | undefined, number>();
  const claimSlot = (node: string): number => {
    const domain = domainOf(node);
    const replicasBefore = replicasByDomain.get(domain) ?? 0;
    replicasByDomain.set(domain, replicasBefore + 1);
    return replicasBefore;
  };
  holders.forEach(claimSlot);
  const counted = ranked.map((node) => ({ node, beside: claimSlot(node) }));
  return counted.sort((a, b) => a.beside - b.beside).map(({ node }) => node);
}

/** Hashes text to a number in (0, 1), using 52 bits from two 32-bit hashes. */
export function unitHash(text: string): number {
  const high = hashText(text, 0x811c_9dc5) & 0xf_ffff;
  return (high * 0x1_0000_0000 + hashText(text, 0x3c6e_f372) + 0.5) / 0x10_0000_0000_0000;
}
