/**
 * Rebalances replicas and primaries after nodes join. A replica moves in two steps, so that the replica count never
 * drops: a new one is added where rendezvous hashing places it, and then the surplus one is removed. Rebalancing runs
 * only in a healthy cluster, a few shards at a time.
 */
import type { ShardView } from '../../shared/protocol/stream.ts';
import { isGone } from '../membership/membership.ts';
import { eligible } from './membership-core.ts';
import { isAvoided, startJoin } from './repair-core.ts';
import type { HeadnodeState, HeadnodeOutbox } from './types.ts';
import { dropSurplus, movePrimary, rankNodes } from './views-core.ts';

const CONCURRENT_REBALANCES_MAX = 2;

export function planBalance(out: HeadnodeOutbox): void {
  const { state, nowMs } = out;
  if (state.views.size === 0) return;
  const isHealthy = [...state.members.values()].every((member) => isGone(member) || member.health === 'ready');
  if (!isHealthy) return;
  const views = [...state.views.values()].filter(({ shard, epoch }) => state.announced.get(shard)?.epoch === epoch);
  const nodes = eligible(state);
  for (const view of views) removeSurplus(out, view, nodes);
  const changedMs = Math.max(state.lastJoinedMs, ...[...state.members.values()].map(({ sinceMs }) => sinceMs));
  const hasChangedRecently = nowMs - changedMs < state.settings.rebalanceDelayMs;
  if (hasChangedRecently || !isComplete(state, views, nodes.length)) return;
  const areReplicasInPlace = spreadReplicas(out, views, nodes);
  if (areReplicasInPlace) spreadPrimaries(out, views, nodes);
}

/** If a shard has too many replicas, removes the one on the node that rendezvous hashing ranks lowest. */
function removeSurplus(out: HeadnodeOutbox, view: ShardView, nodes: readonly string[]): void {
  const { state } = out;
  if (view.members.length <= state.settings.replicas || state.joins.has(view.shard)) return;
  const ideal = rankNodes(state, view.shard, nodes);
  const rankOf = (node: string): number => (ideal.includes(node) ? ideal.indexOf(node) : ideal.length);
  const worst = view.members.toSorted((a, b) => rankOf(b) - rankOf(a))[0];
  if (worst !== undefined) dropSurplus(out, view, worst);
}

/** Whether every shard's latest view has been announced and has the desired number of replicas. */
function isComplete({ settings, views: all }: HeadnodeState, announced: readonly ShardView[], nodes: number): boolean {
  const desired = Math.min(settings.replicas, nodes);
  return announced.length === all.size && announced.every(({ members }) => members.length >= desired);
}

/** Starts moving replicas to their preferred nodes. Returns true when all are in place. */
function spreadReplicas(out: HeadnodeOutbox, views: readonly ShardView[], nodes: readonly string[]): boolean {
  const { state } = out;
  const { replicas } = state.settings;
  let isBalanced = state.joins.size === 0;
  for (const view of views) {
    if (state.joins.has(view.shard) || view.members.length !== replicas) continue;
    const target = rankNodes(state, view.shard, nodes)
      .slice(0, replicas)
      .find((node) => !view.members.includes(node) && !isAvoided(state, view.primary, node, out.nowMs));
    if (target === undefined) continue;
    isBalanced = false;
    if (state.joins.size >= CONCURRENT_REBALANCES_MAX) break;
    startJoin(out, view, target, { code: 'rebalanced' });
  }
  return isBalanced;
}

/**
 * Moves one shard's primary role from a node with many primaries to the shard's member with the fewest. Does nothing
 * unless the two counts differ by at least two.
 */
function spreadPrimaries(out: HeadnodeOutbox, views: readonly ShardView[], nodes: readonly string[]): void {
  /** Number of shards of which each node is the primary. */
  const primaryCounts = new Map(nodes.map((node) => [node, 0]));
  for (const { primary } of views)
    if (primary !== null) primaryCounts.set(primary, (primaryCounts.get(primary) ?? 0) + 1);
  const countOf = (node: string | null): number => primaryCounts.get(node ?? '') ?? 0;
  const busiestFirst = views.toSorted((a, b) => countOf(b.primary) - countOf(a.primary));
  for (const view of busiestFirst) {
    const [idlest] = view.members.toSorted((a, b) => countOf(a) - countOf(b));
    if (idlest === undefined || !primaryCounts.has(idlest)) continue;
    if (countOf(view.primary) - countOf(idlest) >= 2) return movePrimary(out, view, idlest);
  }
}
