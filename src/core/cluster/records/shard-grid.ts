/** Computes the shard grid: each datanode's role in each shard. */
import type { ShardView, StoreReason } from '#protocol/stream.ts';
import type { NodeSnapshot } from '../../shared/state/cluster-snapshot.ts';
import { compareNodes } from '../../shared/state/node-names.ts';
import type { StoreHistory } from '../../shared/state/store-history.ts';

/**
 * A datanode's role in one shard. A node that is not ready keeps its role, and its row is marked `isAway`.
 * - `joiner`: it is receiving a new replica.
 * - `missing`: it lost its replica, and the shard is still under-replicated.
 * - `none`: the shard is not assigned to it.
 */
export type CellState = 'primary' | 'secondary' | 'joiner' | 'missing' | 'none';
export type ShardCell = { shard: number; state: CellState };
export type ShardRow = { node: string; isAway: boolean; cells: ShardCell[] };

export type ShardColumn = {
  view: ShardView;
  joiners: string[];
  /** Missing replicas; 0 while the replication factor is unknown. */
  missing: number;
  isWritable: boolean;
  /** When the shard became under-replicated; null if it is not, or if the time is unknown. */
  sinceMs: number | null;
  lostReason: StoreReason | null;
};

export type ShardGrid = { columns: ShardColumn[]; rows: ShardRow[] };

/**
 * Builds the grid. It has one row, sorted by name, for every datanode that is in `nodes` or in a shard's replica set.
 */
export function shardGrid(views: readonly ShardView[], nodes: readonly NodeSnapshot[], store: StoreHistory): ShardGrid {
  const { settings, short, repairs } = store;
  const joining = Map.groupBy(
    repairs.filter(({ end }) => end === null),
    ({ shard }) => shard,
  );
  const columns = views.map((view): ShardColumn => {
    const joiners = (joining.get(view.shard) ?? []).map(({ to }) => to);
    const underReplication = short[view.shard];
    return {
      view,
      joiners: joiners.filter((node) => !view.members.includes(node)),
      missing: Math.max(0, (settings?.replicas ?? 0) - view.members.length),
      isWritable: view.primary !== null && view.members.length >= (settings?.minInSync ?? 1),
      sinceMs: underReplication?.sinceMs ?? null,
      lostReason: underReplication?.loss?.reason ?? null,
    };
  });
  const datanodes = nodes.filter(({ role }) => role === 'datanode');
  const nodeNames = new Set(datanodes.map(({ node }) => node));
  for (const { members } of views) for (const node of members) nodeNames.add(node);
  const rows = [...nodeNames]
    .toSorted((a, b) => compareNodes({ node: a, role: 'datanode' }, { node: b, role: 'datanode' }))
    .map((node): ShardRow => {
      const state = datanodes.find((datanode) => datanode.node === node)?.state;
      const cells = columns.map((column) => ({ shard: column.view.shard, state: cellState(node, column, store) }));
      return { node, isAway: state !== 'ready' && state !== 'draining', cells };
    });
  return { columns, rows };
}

function cellState(node: string, { view, joiners, missing }: ShardColumn, { short }: StoreHistory): CellState {
  if (view.primary === node) return 'primary';
  if (view.members.includes(node)) return 'secondary';
  if (joiners.includes(node)) return 'joiner';
  return missing > 0 && short[view.shard]?.loss?.nodes.includes(node) ? 'missing' : 'none';
}
