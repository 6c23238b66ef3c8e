/**
 * Rebuilds the shard views after the headnode lost its disk. Each datanode sends a block report: the state of every
 * shard that it holds. The newest reported view may be outdated, because a node that has not reported may know a later
 * one. Only two kinds of node can have a later view on disk: the reported view's members, and a new replica that was
 * about to be added (`joiner`). So a view is trusted once all of these nodes have reported. If a report never arrives,
 * the operator must order an unsafe recovery, which is published as an event.
 */
import type { BlockReport } from '../protocol/store-messages.ts';
import type { ShardView } from '../../shared/protocol/stream.ts';
import { isGone } from '../membership/membership.ts';
import { eligible } from './membership-core.ts';
import type { HeadnodeState, HeadnodeOutbox } from './types.ts';
import { rankNodes, replaceViews } from './views-core.ts';

/**
 * Added to the epochs of rebuilt views. The lost log may have held epochs that were never announced, and the new epochs
 * must be higher.
 */
const EPOCH_GAP = 1_000;

type NodeReport = BlockReport & { node: string };
export type RecoveredView = { shard: number; view: ShardView; isCertain: boolean; waitingFor: string[] };

/**
 * While the views are lost, asks each connected datanode for its block report (the state of its shards), unless it has
 * already sent one.
 */
export function requestBlockReports(out: HeadnodeOutbox): void {
  const { state } = out;
  if (!state.isLogLost) return;
  for (const member of state.members.values()) {
    if (isGone(member) || !member.isConnected || state.blocks.has(member.node)) continue;
    out.send(member.node, { t: 'ask-blocks' });
  }
}

export function onBlocks(out: HeadnodeOutbox, from: string, reports: BlockReport[]): void {
  const { state } = out;
  if (!state.isLogLost) return;
  state.blocks.set(from, reports);
  const recovered = findViews(state);
  const waitingFor = [...new Set(recovered.flatMap((finding) => finding.waitingFor))].toSorted();
  if (recovered.every(({ isCertain }) => isCertain)) return rebuild(out, recovered, 'block-reports');
  // Publish the event only when the list of missing nodes changes.
  if (waitingFor.join() === state.waitingFor.join()) return;
  state.waitingFor = waitingFor;
  out.publish({ type: 'views-lost', waitingFor });
}

/** Finds the newest view of each shard in the reports so far. */
export function findViews(state: HeadnodeState): RecoveredView[] {
  const byShard = new Map<number, NodeReport[]>();
  for (const [node, reports] of state.blocks) {
    for (const report of reports) {
      const existing = byShard.get(report.shard);
      if (existing === undefined) byShard.set(report.shard, [{ ...report, node }]);
      else existing.push({ ...report, node });
    }
  }
  const shards = Math.max(state.settings.shards, ...[...byShard.keys()].map((shard) => shard + 1));
  return Array.from({ length: shards }, (_, shard) => findView(state, shard, byShard.get(shard) ?? []));
}

function findView(state: HeadnodeState, shard: number, reports: readonly NodeReport[]): RecoveredView {
  const epoch = Math.max(0, ...reports.map((report) => report.epoch));
  const newestReports = reports.filter((report) => report.epoch === epoch);
  const view = newestReports.find((report) => report.view !== null)?.view ?? null;
  const holders = reports.filter(({ hasData }) => hasData);
  if (view !== null && view.members.length > 0) {
    const joiners = newestReports.flatMap((report) => report.view?.joiner ?? []);
    const missingMembers = view.members.filter((node) => !holders.some((holder) => holder.node === node));
    const missing = [...missingMembers, ...joiners.filter((node) => !state.blocks.has(node))];
    const memberReports = holders.filter(({ node }) => view.members.includes(node));
    const rebuilt = { shard, epoch: epoch + EPOCH_GAP, primary: mostUpToDate(memberReports), members: view.members };
    if (missing.length === 0) return { shard, view: rebuilt, isCertain: true, waitingFor: [] };
    return { shard, view: guessView(shard, epoch, holders), isCertain: false, waitingFor: missing };
  }
  return { shard, view: guessView(shard, epoch, holders), isCertain: false, waitingFor: ['all datanodes'] };
}

/** Builds a best-effort view from the replicas with the highest epoch. It has no members if no replica has data. */
function guessView(shard: number, epoch: number, holders: readonly NodeReport[]): ShardView {
  const newestEpochWithData = Math.max(0, ...holders.map((holder) => holder.epoch));
  const members = holders.filter((holder) => holder.epoch === newestEpochWithData);
  return {
    shard,
    epoch: epoch + EPOCH_GAP,
    primary: mostUpToDate(members),
    members: members.map(({ node }) => node),
  };
}

/** Returns the node with the highest epoch, and among those the one with the longest log (`last` is its last seq). */
function mostUpToDate(replicas: readonly NodeReport[]): string | null {
  const newestFirst = replicas.toSorted((a, b) => b.epoch - a.epoch || b.last - a.last || (a.node < b.node ? -1 : 1));
  return newestFirst[0]?.node ?? null;
}

/**
 * Handles the operator's command to recover from the remaining replicas. If `isEmptying` is set, shards without any
 * replica are recreated as empty.
 */
export function onUnsafeRecovery(out: HeadnodeOutbox, isEmptying: boolean): void {
  const { state } = out;
  if (state.isLogLost) rebuild(out, findViews(state), 'unsafe-recovery');
  if (isEmptying) recreateLostShards(out);
}

function rebuild(out: HeadnodeOutbox, recovered: RecoveredView[], by: 'block-reports' | 'unsafe-recovery'): void {
  const { state } = out;
  state.isLogLost = false;
  state.blocks.clear();
  state.waitingFor = [];
  replaceViews(
    out,
    recovered.map(({ view }) => view),
    { code: by === 'block-reports' ? 'found-again' : by },
  );
  out.publish({ type: 'views-rebuilt', by, shards: recovered.length, ...lossesOf(recovered) });
}

/**
 * Lists the shards that may have lost data. `doubtful` shards are missing some replicas, and `lost` shards have none.
 */
export function lossesOf(recovered: readonly RecoveredView[]): { doubtful: number[]; lost: number[] } {
  const guessed = recovered.filter(({ isCertain }) => !isCertain);
  const doubtful = guessed.filter(({ view }) => view.members.length > 0).map(({ shard }) => shard);
  const lost = guessed.filter(({ view }) => view.members.length === 0).map(({ shard }) => shard);
  return { doubtful, lost };
}

/** Recreates lost shards as empty ones. Runs only on the operator's command. */
function recreateLostShards(out: HeadnodeOutbox): void {
  const { state } = out;
  const lost = [...state.views.values()].filter(({ members }) => members.length === 0);
  const nodes = eligible(state);
  if (nodes.length === 0 || lost.length === 0) return;
  const views = lost.map(({ shard, epoch }) => {
    const members = rankNodes(state, shard, nodes).slice(0, state.settings.replicas);
    return { shard, epoch: epoch + 1, primary: members[0] ?? null, members };
  });
  replaceViews(out, views, { code: 'recreated' });
}
