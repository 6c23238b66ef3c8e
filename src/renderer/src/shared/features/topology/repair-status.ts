/**
 * Derives what the graph shows about re-replication. When a datanode is lost, its shards are under-replicated until
 * *repairs* have copied them to other datanodes. The status counts only the repairs of the latest period of
 * under-replication.
 */
import { underReplicationOf } from '#core/shared/state/recovery.ts';
import type { Repair } from '#core/shared/state/store-history.ts';
import type { ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';

export type RepairStatus =
  /** There are fewer datanodes than replicas per shard. */
  | { phase: 'too-few-datanodes'; replicas: number }
  /** Shards are under-replicated, and no transfer has started yet. */
  | { phase: 'waiting'; shards: number }
  /** Replicas are being copied. `done` and `total` are numbers of replicas. */
  | { phase: 'transferring'; done: number; total: number }
  | { phase: 'finished'; done: number };

type StoreState = Pick<ClusterSnapshot, 'phase' | 'views' | 'nodes' | 'store'>;

/** The status of the current or latest period of under-replication; null if no replica has been lost. */
export function repairStatusOf(snapshot: StoreState): RepairStatus | null {
  const { settings, exposures: underReplicatedPeriods, repairs, short: underReplicatedShards } = snapshot.store;
  const shortage = underReplicationOf(snapshot);
  if (shortage === null || settings === null || snapshot.phase !== 'running') return null;
  // Count only the transfers that started during the latest period of under-replication. Transfers outside such a
  // period only rebalance shards.
  const { fromMs = Infinity, toMs } = underReplicatedPeriods.at(-1) ?? {};
  const recent = repairs.filter(({ startedAtMs }) => startedAtMs >= fromMs && startedAtMs < (toMs ?? Infinity));
  const isTransferring = recent.some(({ end }) => end === null);
  const lacksDatanodes = shortage.replicasWithoutNode > 0;
  if (lacksDatanodes && !isTransferring) return { phase: 'too-few-datanodes', replicas: settings.replicas };
  // Count a replica as done only once it has joined its shard's replica set. Until then it still counts as missing.
  const done = recent.filter(({ joined }) => joined !== null).length;
  const hasLoss = [...recent, ...Object.values(underReplicatedShards)].some(({ loss }) => loss !== null);
  const underReplicatedCount = shortage.underReplicated;
  // If no replica was lost, the transfers were a new cluster's initial replication, so report nothing.
  if (underReplicatedCount === 0) return hasLoss && done > 0 ? { phase: 'finished', done } : null;
  if (recent.length === 0) return { phase: 'waiting', shards: underReplicatedCount };
  return { phase: 'transferring', done, total: done + shortage.replicasMissing };
}

/** The transfers in `after` that had not started in `before`. */
export function startedSince(before: readonly Repair[], after: readonly Repair[]): Repair[] {
  if (before === after) return [];
  const keyOf = ({ repair, startedAtMs }: Repair): string => `${repair} ${startedAtMs}`;
  const known = new Set(before.map(keyOf));
  return after.filter((repair) => !known.has(keyOf(repair)));
}
