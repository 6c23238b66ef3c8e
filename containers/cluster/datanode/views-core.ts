/**
 * Applies new views (a shard's replica set and primary, numbered by an epoch). A view makes this node the primary or a
 * secondary of the shard, or removes its replica.
 */
import type { BlockReport } from '../protocol/store-messages.ts';
import type { ShardView } from '../../shared/protocol/stream.ts';
import { promote, stepDown } from './lead-core.ts';
import { shardOf } from './follow-core.ts';
import { wipe } from './shard-state.ts';
import type { DatanodeState, DatanodeOutbox } from './types.ts';

/** Applies the views that the headnode announced, ignoring stale ones. */
export function onViews(out: DatanodeOutbox, views: readonly ShardView[]): void {
  const { state } = out;
  for (const view of views) {
    state.announced.set(view.shard, Math.max(view.epoch, state.announced.get(view.shard) ?? 0));
    const isMember = view.members.includes(state.settings.node);
    const existing = state.shards.get(view.shard);
    if (view.epoch <= (existing?.epoch ?? 0) || (!isMember && existing === undefined)) continue;
    if (isMember) applyAsMember(out, view);
    else dropReplica(out, view);
  }
}

/** Sums the epochs of all announced views. The headnode compares the sum with its own to detect missed views. */
export function epochSum(state: DatanodeState): number {
  let sum = 0;
  for (const epoch of state.announced.values()) sum += epoch;
  return sum;
}

/** The highest epoch seen for any shard, local or not; 0 if the node has never seen a view. */
export function newestEpoch({ announced, shards }: DatanodeState): number {
  return Math.max(0, ...announced.values(), ...[...shards.values()].map(({ epoch }) => epoch));
}

function applyAsMember(out: DatanodeOutbox, view: ShardView): void {
  const { state } = out;
  const shard = shardOf(state, view.shard);
  // Discard a snapshot that was only partly received. The primary detects the missing data when it reconciles this
  // node's log.
  if (shard.learned !== null && shard.learned.durable < shard.learned.chunks) wipe(shard);
  if (view.primary === state.settings.node) return promote(out, shard, view);
  stepDown(out, shard);
  // Switch to the new epoch now, so that messages of the old one are rejected (fencing). The view is persisted later,
  // when the primary's RECONCILE arrives.
  shard.epoch = view.epoch;
  shard.view = view;
  shard.role = 'secondary';
}

/**
 * Deletes this node's replica of a shard whose view no longer includes it. The data would go stale, so a node that
 * rejoins starts from scratch.
 */
function dropReplica(out: DatanodeOutbox, view: ShardView): void {
  const shard = shardOf(out.state, view.shard);
  const hadData = shard.role !== 'absent';
  stepDown(out, shard);
  wipe(shard);
  shard.epoch = view.epoch;
  shard.view = view;
  if (hadData) out.persist({ kind: 'drop', shard: view.shard, epoch: view.epoch, view });
}

/** Reports the state of every shard to a headnode that lost its log. */
export function reportBlocks(out: DatanodeOutbox): void {
  const { state } = out;
  const reports: BlockReport[] = [];
  for (const [number, announced] of state.announced) {
    if (!state.shards.has(number)) {
      reports.push({ shard: number, epoch: announced, view: null, hasData: false, last: 0 });
    }
  }
  for (const { shard, epoch, view, hasData, last } of state.shards.values()) {
    reports.push({ shard, epoch, view, hasData, last });
  }
  out.report({ t: 'blocks', reports });
}
