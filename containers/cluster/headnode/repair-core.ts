/**
 * Re-replicates under-replicated shards, drains nodes, and removes members that lag or fail. To add a replica, the
 * headnode sends a `learn` command to the shard's primary. The primary transfers the shard and reports its progress in
 * `learning` messages. Finally it sends `add`, which asks the headnode to add the new replica to the view.
 */
import type { DatanodeMessage } from '../protocol/store-messages.ts';
import type { CorruptionRemedy, ShardView, StoreReason } from '../../shared/protocol/stream.ts';
import { isGone, setHealth } from '../membership/membership.ts';
import { eligible, sendMissedViews } from './membership-core.ts';
import { onBlocks } from './rebuild-core.ts';
import type { HeadnodeState, HeadnodeOutbox, Join } from './types.ts';
import { abandon, addMember, createViews, rankNodes, refuseJoin, removeMember } from './views-core.ts';

/** Interval at which the `learn` command of a running transfer is resent, in case the frame was lost. */
const COMMAND_RESEND_MS = 1_000;
/** After a transfer times out, no new one starts between the same two nodes for this long. */
const AVOID_MS = 30_000;
const TRANSFERS_PER_NODE = 2;
/**
 * Delay before a node with a full disk is removed. It gives other datanodes on the same disk time to report the problem
 * too.
 */
const DISK_FULL_GRACE_MS = 500;

/** Creates the initial views once the datanodes of a new cluster have joined. */
export function considerCreating(out: HeadnodeOutbox): void {
  const { state } = out;
  if (state.views.size > 0) return;
  // Detect lost views, which must be rebuilt instead of created. Views existed before if `storeExists` is set or a
  // datanode has a nonzero epoch. Datanodes restored from the log count too, because the headnode may have crashed
  // during an earlier rebuild.
  const { storeExists, datanodes, minInSync, replicas, settleMs, settleShortMs, settleAllMs } = state.settings;
  if (storeExists || [...state.members.values()].some(({ info }) => info.epoch > 0)) state.isLogLost = true;
  if (state.isLogLost) return;
  const ready = eligible(state);
  if (ready.length < minInSync) return;
  // Wait until no datanode has joined for a while. Wait longer if some are still missing. `datanodes` is the expected
  // number of nodes, or 0 if it is unknown.
  const waitIfMissingMs = datanodes > 0 ? settleAllMs : settleShortMs;
  const expectedNodes = datanodes || replicas;
  const waitMs = ready.length >= expectedNodes ? settleMs : waitIfMissingMs;
  if (out.nowMs - state.lastJoinedMs >= waitMs) createViews(out, ready);
}

/**
 * Starts the repairs that are due, beginning with the shards that have the fewest replicas. Also resends the command
 * for each running repair, and abandons those that have timed out.
 */
export function planRepairs(out: HeadnodeOutbox): void {
  const { state, nowMs } = out;
  /** Number of running transfers that each node sends or receives. */
  const transferCounts = new Map<string, number>();
  for (const join of state.joins.values()) {
    const stalledMs = nowMs - join.progressMs;
    if (stalledMs > state.settings.transferTimeoutMs) {
      abandon(out, join, { code: 'stalled' });
      avoid(state, join, nowMs + AVOID_MS);
      continue;
    }
    // A stalled transfer does not count against the per-node limit. The cause may be just the link between its two
    // nodes, so both may still run transfers with other peers.
    if (stalledMs > state.settings.transferStalledMs) avoid(state, join, nowMs + COMMAND_RESEND_MS);
    else for (const node of [join.from, join.node]) transferCounts.set(node, (transferCounts.get(node) ?? 0) + 1);
    if (nowMs - join.commandSentMs >= COMMAND_RESEND_MS) sendLearnCommand(out, join);
  }
  const nodes = eligible(state);
  const desired = Math.min(state.settings.replicas, nodes.length);
  const underReplicated = [...state.views.values()]
    .filter((view) => !state.joins.has(view.shard) && activeMembers(state, view).length < desired)
    .toSorted((a, b) => activeMembers(state, a).length - activeMembers(state, b).length || a.shard - b.shard);
  for (const view of underReplicated) startRepair(out, view, nodes, transferCounts);
}

/** Starts a transfer to the best-ranked available node, if the shard's primary can send one now. */
function startRepair(
  out: HeadnodeOutbox,
  view: ShardView,
  nodes: readonly string[],
  transferCounts: Map<string, number>,
): void {
  const { state, nowMs } = out;
  const { shard, epoch, primary, members } = view;
  const { rereplicationDelayMs } = state.settings;
  const hasTransferSlot = (node: string): boolean => (transferCounts.get(node) ?? 0) < TRANSFERS_PER_NODE;
  const health = primary === null ? undefined : state.members.get(primary)?.health;
  // A draining primary can still be the source of a transfer.
  const canBeSource = health === 'ready' || health === 'draining';
  if (primary === null || !canBeSource || !hasTransferSlot(primary)) return;
  // Wait until the new view is announced, because its primary cannot act on it before then.
  if (state.announced.get(shard)?.epoch !== epoch) return;
  const lostMs = state.lostAtMs.get(shard);
  const isDelayOver = lostMs === undefined || nowMs - lostMs >= rereplicationDelayMs;
  const candidates = nodes.filter((node) => !members.includes(node) && !isAvoided(state, primary, node, nowMs));
  const target = rankNodes(
    state,
    shard,
    // Until the re-replication delay has passed, consider only nodes that joined after the replica was lost. Such a
    // node is most likely the lost node, restarted.
    candidates.filter((node) => isDelayOver || joinedAfter(state, node, lostMs)),
    activeMembers(state, view),
  ).find(hasTransferSlot);
  if (target === undefined) return;
  const leaving = members.find((node) => state.members.get(node)?.health === 'draining');
  const reason = leaving === undefined ? state.lostReason.get(shard) : ({ code: 'leaves', node: leaving } as const);
  startJoin(out, view, target, reason ?? { code: 'short' });
  for (const node of [primary, target]) transferCounts.set(node, (transferCounts.get(node) ?? 0) + 1);
}

/** Blocks new transfers between these two nodes until `untilMs`. A stall suggests a bad link, not a bad node. */
function avoid({ avoidUntilMs }: HeadnodeState, { from, node }: Join, untilMs: number): void {
  avoidUntilMs.set(`${from}>${node}`, untilMs);
}

export function isAvoided({ avoidUntilMs }: HeadnodeState, from: string | null, to: string, nowMs: number): boolean {
  return (avoidUntilMs.get(`${from}>${to}`) ?? 0) > nowMs;
}

/** Commands the view's primary to replicate the shard to `target`. */
export function startJoin(out: HeadnodeOutbox, view: ShardView, target: string, reason: StoreReason): void {
  const { state, nowMs } = out;
  const { shard, epoch, primary: from } = view;
  if (from === null) return;
  const repair = `${shard}.${epoch}.${target}`;
  const progress = { startedMs: nowMs, commandSentMs: nowMs, progressMs: nowMs, sentBytes: 0, totalBytes: null };
  const store = state.members.get(target)?.info.store ?? '';
  const join: Join = { repair, reason, shard, epoch, node: target, store, from, ...progress };
  state.joins.set(shard, join);
  out.publish({ type: 'repair-started', shard, from, to: target, repair, reason });
  sendLearnCommand(out, join);
}

/** Records the time at which each shard became under-replicated. */
export function trackUnderReplicated({ state, nowMs }: HeadnodeOutbox): void {
  for (const { shard, members } of state.views.values()) {
    if (members.length >= state.settings.replicas) state.underReplicatedSinceMs.delete(shard);
    else if (!state.underReplicatedSinceMs.has(shard)) state.underReplicatedSinceMs.set(shard, nowMs);
  }
}

function sendLearnCommand(out: HeadnodeOutbox, join: Join): void {
  join.commandSentMs = out.nowMs;
  const { shard, epoch, node, store, from } = join;
  out.send(from, { t: 'learn', shard, epoch, node, store });
}

function joinedAfter(state: HeadnodeState, node: string, lostMs: number): boolean {
  return (state.members.get(node)?.joinedMs ?? 0) >= lostMs;
}

export function onDatanodeMessage(out: HeadnodeOutbox, from: string, message: DatanodeMessage): void {
  const { state, nowMs } = out;
  switch (message.t) {
    case 'add':
      return onAdd(out, from, message);
    case 'complain':
      return onLagReport(out, from, message);
    case 'learning': {
      const { shard, epoch, node, sentBytes, totalBytes } = message;
      const join = state.joins.get(shard);
      if (join === undefined || join.epoch !== epoch || join.node !== node || join.from !== from) return;
      if (sentBytes > join.sentBytes) join.progressMs = nowMs;
      Object.assign(join, { sentBytes, totalBytes });
      return;
    }
    case 'corrupt':
      return onCorrupt(out, message);
    case 'blocks':
      return onBlocks(out, from, message.reports);
    case 'ask-views':
      return sendMissedViews(out, from, message.epochSum);
    case 'disk-trouble': {
      const member = state.members.get(from);
      if (member === undefined || isGone(member)) return;
      out.publish({ type: 'disk-trouble', node: from, code: message.code, reason: message.reason });
      if (message.code === 'disk-full') member.diskFailedMs ??= nowMs;
    }
  }
}

/**
 * Removes each node with a full disk from its shards' views. Waits briefly first, in case other members report a full
 * disk too. A view stays unchanged if too few writable members would remain, for example because they all share one
 * disk. Those members could not persist a new view, and the shard would then stop serving reads as well.
 */
export function planFullDisks(out: HeadnodeOutbox): void {
  const { state, nowMs } = out;
  for (const { node, diskFailedMs } of state.members.values()) {
    if (diskFailedMs === null || nowMs - diskFailedMs < DISK_FULL_GRACE_MS) continue;
    const held = [...state.views.values()].filter((view) => view.members.includes(node) && canLose(state, view, node));
    removeMember(out, node, held, { code: 'disk-full', node });
  }
}

/** Whether `node` can be removed from the view: at least `minInSync` other members must have a writable disk. */
function canLose({ members, settings }: HeadnodeState, view: ShardView, node: string): boolean {
  const others = view.members.filter((member) => member !== node && members.get(member)?.diskFailedMs === null);
  return others.length >= settings.minInSync;
}

function onAdd(out: HeadnodeOutbox, from: string, message: Extract<DatanodeMessage, { t: 'add' }>): void {
  const { state, nowMs } = out;
  const { shard, epoch, node, store, records, bytes } = message;
  const view = state.views.get(shard);
  if (view === undefined || view.epoch !== epoch || view.primary !== from || view.members.includes(node)) return;
  const member = state.members.get(node);
  // The node has the replica only if it still uses the volume that received the transfer.
  const hasReplica = member?.info.store === store;
  if (!hasReplica || !isActive(state, node)) return refuseJoin(out, shard, { code: 'refused', node });
  const join = state.joins.get(shard);
  const tookMs = nowMs - (join?.startedMs ?? nowMs);
  addMember(out, view, node);
  state.lostReason.delete(shard);
  const repairFields = join === undefined ? {} : { repair: join.repair, reason: join.reason };
  out.publish({ type: 'repair-finished', shard, to: node, records, bytes, tookMs, ...repairFields });
}

function onLagReport(out: HeadnodeOutbox, from: string, message: Extract<DatanodeMessage, { t: 'complain' }>): void {
  const { state, nowMs } = out;
  const { shard, epoch, node, reason } = message;
  const view = state.views.get(shard);
  if (view === undefined || view.epoch !== epoch) return;
  const areBothMembers = view.members.includes(from) && view.members.includes(node);
  if (!areBothMembers) return;
  // Remove a member that is missing committed entries. This report may come from a primary about a follower, or from a
  // follower about its primary.
  if (reason === 'lacks') return removeMember(out, node, [view], { code: 'lacks', node });
  if (view.primary !== from) return;
  const member = state.members.get(node);
  if (reason === 'disk-full') {
    if (member !== undefined) member.diskFailedMs ??= nowMs;
    return;
  }
  if (!canLose(state, view, node)) return;
  // Tolerate a short delay. If the follower still sends heartbeats, remove it only after the primary has kept reporting
  // it as unresponsive for `lagToleranceMs`.
  const streaks = state.lagReports.get(shard) ?? new Map<string, { firstMs: number; lastMs: number }>();
  const streak = streaks.get(node);
  const { lagToleranceMs } = state.settings;
  const continuesStreak = streak !== undefined && nowMs - streak.lastMs < lagToleranceMs;
  const firstMs = continuesStreak ? streak.firstMs : nowMs;
  state.lagReports.set(shard, streaks.set(node, { firstMs, lastMs: nowMs }));
  if (member?.health === 'ready' && nowMs - firstMs < lagToleranceMs) return;
  removeMember(out, node, [view], { code: reason, node });
}

export function onDrain(out: HeadnodeOutbox, node: string): void {
  const member = out.state.members.get(node);
  if (member === undefined || isGone(member) || member.health === 'draining') return;
  setHealth(member, 'draining', out.nowMs);
  const { incarnation, inFlight } = member;
  out.publish({ type: 'member-draining', node, incarnation, inFlight });
}

/**
 * Removes each draining node from the views that have enough other replicas. After the drain timeout, one other member
 * is enough. Once no view lists the node, it is marked as `left`.
 */
export function planDrains(out: HeadnodeOutbox): void {
  const { state, nowMs } = out;
  for (const member of state.members.values()) {
    if (member.health !== 'draining') continue;
    const { node, incarnation } = member;
    const held = [...state.views.values()].filter((view) => view.members.includes(node));
    if (held.length === 0) {
      setHealth(member, 'left', nowMs);
      out.publish({ type: 'member-left', node, incarnation });
      continue;
    }
    const desired = Math.min(state.settings.replicas, eligible(state).length);
    const isTimedOut = nowMs - member.sinceMs >= state.settings.drainTimeoutMs;
    const movable = held.filter((view) => isTimedOut || activeMembers(state, view).length >= desired);
    removeMember(out, node, movable, { code: 'leaves', node });
    // After the drain timeout, let the node leave once its transfers have ended, even if it holds a shard's only
    // replica.
    if (isTimedOut && held.every((view) => view.members.length === 1 && !state.joins.has(view.shard))) {
      setHealth(member, 'left', nowMs);
      out.publish({ type: 'member-left', node, incarnation });
    }
  }
}

/** Whether a datanode is known and is not gone (dead or left), draining or out of disk space. */
function isActive(state: HeadnodeState, node: string): boolean {
  const member = state.members.get(node);
  return member !== undefined && !isGone(member) && member.health !== 'draining' && member.diskFailedMs === null;
}

function activeMembers(state: HeadnodeState, view: ShardView): string[] {
  return view.members.filter((node) => isActive(state, node));
}

/** Publishes a corruption event and, if an intact replica exists, replaces the corrupt one. */
function onCorrupt(out: HeadnodeOutbox, message: Extract<DatanodeMessage, { t: 'corrupt' }>): void {
  const { state } = out;
  const { node, shard, key, place, reason } = message;
  const report = (remedy: CorruptionRemedy): void => {
    out.publish({ type: 'corruption-found', node, shard, key, place, remedy, reason });
  };
  // If the report names no shard, or the datanode has already handled the corruption, just publish the event.
  // `withheld` means that the data is not served.
  if (shard === null || message.remedy !== null) return report(message.remedy ?? 'withheld');
  const view = state.views.get(shard);
  // Ignore the report if the view has changed since it was sent.
  if (view === undefined || view.epoch !== message.epoch || !view.members.includes(node)) return;
  const hasOtherReplica = view.members.some((other) => other !== node && state.members.get(other)?.health === 'ready');
  report(hasOtherReplica ? 'copied-again' : 'withheld');
  if (!hasOtherReplica) return;
  removeMember(out, node, [view], { code: 'damaged', node });
  // Skip the re-replication delay: this replica will not come back.
  state.lostAtMs.delete(shard);
}
