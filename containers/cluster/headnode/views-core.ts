/**
 * All changes to shard views. A view lists a shard's members (its replicas) and its primary. Every change raises the
 * view's epoch, and is written to disk before it is announced. A change also ends any running transfer of the shard to
 * a new replica.
 */
import { acrossDomains, rendezvous } from '../algorithms/rendezvous.ts';
import type { ShardView, StoreReason } from '../../shared/protocol/stream.ts';
import type { HeadnodeEventOf, HeadnodeState, HeadnodeOutbox, Join } from './types.ts';

/** Creates the successor of `before` with `changes`; null if `before` is no longer the latest view. */
function nextView(out: HeadnodeOutbox, before: ShardView, changes: Partial<ShardView>): ShardView | null {
  const { state } = out;
  const { shard, epoch } = before;
  const current = state.views.get(shard);
  if ((current?.epoch ?? 0) !== epoch) return null;
  const view: ShardView = { ...before, epoch: epoch + 1, ...changes };
  const { members } = view;
  state.views.set(shard, view);
  const join = state.joins.get(shard);
  if (join !== undefined && !members.includes(join.node)) abandon(out, join, { code: 'view-changed' });
  state.joins.delete(shard);
  state.lagReports.delete(shard);
  return view;
}

export function abandon(out: HeadnodeOutbox, join: Join, reason: StoreReason): void {
  const { shard, node: to, repair } = join;
  out.state.joins.delete(shard);
  out.publish({ type: 'repair-abandoned', shard, to, repair, reason });
}

/** Persists the changed views, skipping nulls. They are announced once they are on disk. */
function persistViews(out: HeadnodeOutbox, views: (ShardView | null)[], reason: StoreReason, repair?: string): void {
  const changed = views.filter((view) => view !== null);
  if (changed.length === 0) return;
  const event = { kind: 'stored', views: changed, reason, ...(repair !== undefined && { repair }) } as const;
  out.persist({ kind: 'views', views: changed }, { kind: 'self', event });
}

/** Whether this is the shard's latest view. */
export function isNewest(state: HeadnodeState, { shard, epoch }: ShardView): boolean {
  return state.views.get(shard)?.epoch === epoch;
}

/**
 * Announces views that are now on disk. Skips a view that has been replaced in the meantime, because it may list a node
 * that has since lost its data.
 */
export function onStored(out: HeadnodeOutbox, { views: stored, reason, repair }: HeadnodeEventOf<'stored'>): void {
  const { state } = out;
  const views = stored.filter((view) => isNewest(state, view));
  if (views.length === 0) return;
  for (const view of views) state.announced.set(view.shard, view);
  out.effects.push({ kind: 'announce', views });
  for (const view of views)
    out.publish({ type: 'view-changed', view, reason, ...(repair !== undefined && { repair }) });
}

/** Creates the initial views: each shard on its preferred nodes, with primaries spread evenly. */
export function createViews(out: HeadnodeOutbox, nodes: readonly string[]): void {
  const { state } = out;
  const { shards, replicas } = state.settings;
  const primaryCounts = new Map<string, number>();
  const views: (ShardView | null)[] = [];
  for (let shard = 0; shard < shards; shard++) {
    const members = rankNodes(state, shard, nodes).slice(0, replicas);
    const primary = members.toSorted((a, b) => (primaryCounts.get(a) ?? 0) - (primaryCounts.get(b) ?? 0))[0] ?? null;
    if (primary !== null) primaryCounts.set(primary, (primaryCounts.get(primary) ?? 0) + 1);
    views.push(nextView(out, { shard, epoch: 0, primary, members }, {}));
  }
  persistViews(out, views, { code: 'new' });
}

/**
 * Removes a node from a view, choosing a new primary if needed. The last member is never removed: it has the only
 * replica, so the shard waits for it.
 */
function withoutMember(out: HeadnodeOutbox, view: ShardView, node: string): ShardView | null {
  const members = view.members.filter((member) => member !== node);
  if (members.length === 0 || members.length === view.members.length) return null;
  const primary = view.primary === node ? bestPrimary(out.state, view.shard, members) : view.primary;
  return nextView(out, view, { primary, members });
}

export function removeMember(out: HeadnodeOutbox, node: string, views: Iterable<ShardView>, reason: StoreReason): void {
  const { state } = out;
  const changed: (ShardView | null)[] = [];
  for (const view of views) {
    const { shard } = view;
    const next = withoutMember(out, view, node);
    if (next !== null) recordLoss(out, shard, reason);
    // The node may be the target of a running transfer and not yet a member. If the primary already waits for that
    // node's acks, it would wait forever. A new epoch ends the wait.
    const wasOnlyReceiving = next === null && state.joins.get(shard)?.node === node;
    changed.push(wasOnlyReceiving ? sameMembers(out, view) : next);
  }
  persistViews(out, changed, reason);
}

/** Creates the next view with unchanged members, and with another primary if the current one is not ready. */
function sameMembers(out: HeadnodeOutbox, view: ShardView): ShardView | null {
  const { state } = out;
  const { shard, members, primary } = view;
  const isReady = primary !== null && state.members.get(primary)?.health === 'ready';
  return nextView(out, view, isReady ? {} : { primary: bestPrimary(state, shard, members) });
}

/**
 * Refuses to add a new replica to a view. Starts a new epoch, because the primary may already be waiting for that
 * replica's acks.
 */
export function refuseJoin(out: HeadnodeOutbox, shard: number, reason: StoreReason): void {
  const view = out.state.views.get(shard);
  if (view !== undefined) persistViews(out, [sameMembers(out, view)], reason);
}

/**
 * Starts a new epoch for each shard of a restarted node, because a restarted node must never resume an old epoch. If
 * the node was the primary, another ready member takes over.
 */
export function renewEpochs(out: HeadnodeOutbox, node: string): void {
  const { state } = out;
  const changed: (ShardView | null)[] = [];
  for (const view of state.views.values()) {
    if (view.members.includes(node)) {
      const others = view.members.filter((member) => member !== node && state.members.get(member)?.health === 'ready');
      const primary = view.primary === node ? (rendezvous(view.shard, others)[0] ?? node) : view.primary;
      changed.push(nextView(out, view, { primary }));
    } else if (state.joins.get(view.shard)?.node === node) {
      changed.push(sameMembers(out, view));
    }
  }
  persistViews(out, changed, { code: 'restarted', node });
}

/**
 * Removes a node from all views after it came back without its data. If it had a shard's only replica, that view is
 * left without members. This marks the shard as lost, so that it is not served as an empty one.
 */
export function removeLostVolume(out: HeadnodeOutbox, node: string): void {
  const { state } = out;
  const changed: (ShardView | null)[] = [];
  for (const view of state.views.values()) {
    if (view.members.includes(node)) {
      recordLoss(out, view.shard, { code: 'disk-lost', node });
      const next = withoutMember(out, view, node);
      changed.push(next ?? nextView(out, view, { primary: null, members: [] }));
    } else if (state.joins.get(view.shard)?.node === node) {
      changed.push(sameMembers(out, view));
    }
  }
  persistViews(out, changed, { code: 'disk-lost', node });
}

/** Adds a node to the view after its transfer has completed. */
export function addMember(out: HeadnodeOutbox, view: ShardView, node: string): void {
  const repair = out.state.joins.get(view.shard)?.repair;
  persistViews(out, [nextView(out, view, { members: [...view.members, node] })], { code: 'joined', node }, repair);
}

/** Transfers the primary role. This is safe because every member has all committed entries. */
export function movePrimary(out: HeadnodeOutbox, view: ShardView, primary: string): void {
  persistViews(out, [nextView(out, view, { primary })], { code: 'leads-few', node: primary });
}

/**
 * Removes a replica that exceeds the replication factor. Unlike `removeMember`, this does not record the loss of a
 * replica.
 */
export function dropSurplus(out: HeadnodeOutbox, view: ShardView, node: string): void {
  persistViews(out, [withoutMember(out, view, node)], { code: 'surplus', node });
}

/**
 * Installs recovered or recreated views without raising their epochs. These epochs are already higher than any
 * announced before.
 */
export function replaceViews(out: HeadnodeOutbox, recovered: readonly ShardView[], reason: StoreReason): void {
  const views = recovered.map((view) => {
    // `nextView` accepts only a view with the current epoch. So pass that epoch in the view, and the recovered epoch in
    // the `changes` argument.
    const currentEpoch = out.state.views.get(view.shard)?.epoch ?? 0;
    return nextView(out, { ...view, epoch: currentEpoch }, { epoch: view.epoch });
  });
  persistViews(out, views, reason);
}

function recordLoss({ state, nowMs }: HeadnodeOutbox, shard: number, reason: StoreReason): void {
  state.lostAtMs.set(shard, nowMs);
  state.lostReason.set(shard, reason);
}

/** Returns the member that rendezvous hashing ranks first for the shard, preferring members that are ready. */
function bestPrimary(state: HeadnodeState, shard: number, members: readonly string[]): string | null {
  const ready = members.filter((member) => state.members.get(member)?.health === 'ready');
  return rendezvous(shard, ready)[0] ?? rendezvous(shard, members)[0] ?? null;
}

/** Ranks datanodes for a shard's replicas, best first, across failure domains as far as possible. */
export function rankNodes(
  state: HeadnodeState,
  shard: number,
  nodes: readonly string[],
  holders: readonly string[] = [],
): string[] {
  return acrossDomains(rendezvous(shard, nodes), (node) => state.members.get(node)?.info.domain, holders);
}
