/**
 * Invariants of the record store. They check the shards' views (replica sets, numbered by epoch) and the logs of all
 * replicas. Each is called with every observation (a core's step, an executed effect or a process start) and returns a
 * description of the violation, or null.
 *
 * A write is prepared when the primary appends it to its log, and committed once every member has it on disk. Entries
 * are compared by name: a string of the entry's epoch, sequence number and content (see `nameOf`).
 */
import type { ShardView } from '../../shared/protocol/stream.ts';
import type { DatanodeEvent, DatanodeState } from '../datanode/types.ts';
import type { Shard } from '../datanode/shard-state.ts';
import type { HeadnodeEffect } from '../headnode/types.ts';
import type { DatanodeObservation } from './adapters/datanode.ts';
import type { HeadnodeObservation } from './adapters/headnode.ts';
import type { StartObservation } from './core-runner.ts';
import type { Invariant } from './scenario.ts';
import { nameOf, ShadowNode } from './store-shadow.ts';
import type { StoredEntry } from './store-shadow.ts';

export const HEADNODE = 'headnode';

export type StoreObservation = HeadnodeObservation | DatanodeObservation | StartObservation;

/** The reference history of a shard: each entry as it was first committed by any node. */
type Committed = {
  /** Identifies the entry at each sequence number (seq); see `nameOf`. */
  names: Map<number, string>;
  /** The epoch in which each seq was first committed. */
  epochs: Map<number, number>;
  /** The seq at which each operation (`key opId`) was committed. */
  operations: Map<string, number>;
};

/**
 * Ground truth for the invariants: what each node has in memory and on disk, and what was committed and announced. The
 * simulated disks report their changes through `synced`, `wiped` and `viewsSynced`.
 */
export class StoreLedger {
  /** Each node's log as it is in memory, including entries that are not synced yet. */
  readonly memory = new Map<string, ShadowNode>();
  /** Each node's log as it is on disk. */
  readonly disk = new Map<string, ShadowNode>();
  /** The id of each node's current volume. */
  readonly stores = new Map<string, string>();
  readonly committed = new Map<number, Committed>();
  /** Every view that was ever announced, by shard and epoch. */
  readonly views = new Map<string, ShardView>();
  readonly durableViews = new Set<string>();
  /** For each node that has lost its disk: the shards that have since announced a replica set without that node. */
  readonly wipedNodes = new Map<string, Set<number>>();
  readonly minInSync: number;

  constructor(minInSync: number) {
    this.minInSync = minInSync;
  }

  synced(node: string, entries: readonly StoredEntry[]): void {
    const shadow = this.#shadowOf(this.disk, node);
    for (const entry of entries) {
      shadow.apply(entry);
      if (entry.kind === 'identity') this.stores.set(node, entry.store);
    }
  }

  wiped(node: string): void {
    this.disk.delete(node);
    this.stores.delete(node);
    this.wipedNodes.set(node, new Set());
  }

  viewsSynced(views: readonly ShardView[]): void {
    for (const view of views) this.durableViews.add(viewName(view));
  }

  restarted(node: string): void {
    this.memory.set(node, this.#shadowOf(this.disk, node).copy());
  }

  memoryOf(node: string): ShadowNode {
    return this.#shadowOf(this.memory, node);
  }

  committedOf(shard: number): Committed {
    let committed = this.committed.get(shard);
    if (committed === undefined) {
      this.committed.set(shard, (committed = { names: new Map(), epochs: new Map(), operations: new Map() }));
    }
    return committed;
  }

  /** Whether the node lost its disk but is still listed in this shard's replica set. */
  hasLostReplica(shard: number, node: string): boolean {
    return this.wipedNodes.get(node)?.has(shard) === false;
  }

  /** Whether any view of the shard with an epoch later than `epoch` excludes `node`. */
  isRemoved(shard: number, epoch: number, node: string): boolean {
    for (const view of this.views.values()) {
      if (view.shard === shard && view.epoch > epoch && !view.members.includes(node)) return true;
    }
    return false;
  }

  #shadowOf(nodes: Map<string, ShadowNode>, node: string): ShadowNode {
    let shadow = nodes.get(node);
    if (shadow === undefined) nodes.set(node, (shadow = new ShadowNode()));
    return shadow;
  }
}

function viewName({ shard, epoch, primary, members }: ShardView): string {
  return `${shard}/${epoch} ${primary} of ${members.toSorted().join(' ')}`;
}

/**
 * Checks that each epoch of a shard has only one view (replica set). A view must be on disk before it is announced, and
 * must share a member with the previous view.
 */
export function viewsAreValid(ledger: StoreLedger): Invariant<StoreObservation> {
  return {
    name: 'one view per epoch',
    create: () => (observation) => {
      if (observation.role !== 'headnode' || observation.at !== 'effect') return null;
      for (const view of viewsIn(observation.effect)) {
        // Check a new member's log only if the headnode knows which disk that member has now. If not, the member lost
        // its disk and the headnode has not noticed yet. The headnode finds out from the member's next `hello`, before
        // the member receives this view.
        const isKnown = (node: string) => observation.state.members.get(node)?.info.store === ledger.stores.get(node);
        const violation = checkAnnounced(ledger, view, isKnown);
        if (violation !== null) return violation;
      }
      return null;
    },
  };
}

function viewsIn(effect: HeadnodeEffect): readonly ShardView[] {
  return effect.kind === 'announce' || effect.kind === 'send-views' ? effect.views : [];
}

/** Records an announced view in the ledger and checks it. A new member must have all committed entries on disk. */
function checkAnnounced(ledger: StoreLedger, view: ShardView, isDiskKnown: (node: string) => boolean): string | null {
  const key = `${view.shard}/${view.epoch}`;
  const existing = ledger.views.get(key);
  if (existing !== undefined) {
    return viewName(existing) === viewName(view)
      ? null
      : `two different views have the same epoch: ${viewName(existing)}, ${viewName(view)}`;
  }
  ledger.views.set(key, view);
  for (const [node, excludedFrom] of ledger.wipedNodes) if (!view.members.includes(node)) excludedFrom.add(view.shard);
  if (!ledger.durableViews.has(viewName(view))) return `${viewName(view)} was announced before it was durable`;
  const previous = ledger.views.get(`${view.shard}/${view.epoch - 1}`);
  // There is nothing to compare if the previous epoch was never announced, or if this view marks the shard as lost.
  if (previous === undefined || view.members.length === 0) return null;
  if (!view.members.some((member) => previous.members.includes(member))) {
    return `${viewName(view)} shares no member with ${viewName(previous)}`;
  }
  if (view.primary !== null && !previous.members.includes(view.primary)) {
    return `the primary of ${viewName(view)} was not a member of ${viewName(previous)}`;
  }
  const { names } = ledger.committedOf(view.shard);
  const newMembers = view.members.filter((member) => !previous.members.includes(member) && isDiskKnown(member));
  for (const member of newMembers) {
    const log = ledger.disk.get(member)?.shards.get(view.shard);
    for (const [seq, name] of names) {
      if (log === undefined || !log.holds(seq, name)) {
        return `${member} joined ${viewName(view)} although it lacks the committed entry ${name}`;
      }
    }
  }
  return null;
}

/**
 * Checks that all nodes commit the same entry at each seq, and that an active primary has all committed entries. The
 * primary must be the first to commit an entry, and only once it is durable on every member. No operation may be
 * committed twice.
 */
export function replicasAgree(ledger: StoreLedger): Invariant<StoreObservation> {
  return {
    name: 'replicas agree',
    create() {
      const activePrimaries = new Set<string>();
      return (observation) => {
        if (observation.role === 'process') {
          for (const name of activePrimaries) if (name.startsWith(`${observation.node}/`)) activePrimaries.delete(name);
          ledger.restarted(observation.node);
        }
        if (observation.role !== 'datanode' || observation.at !== 'step') return null;
        const shadow = ledger.memoryOf(observation.node);
        for (const effect of observation.effects)
          if (effect.kind === 'persist') for (const entry of effect.entries) shadow.apply(entry);
        for (const shard of observation.state.shards.values()) {
          const violation =
            checkCommits(ledger, observation.node, shard) ??
            checkActive(ledger, observation.node, shard, activePrimaries);
          if (violation !== null) return violation;
        }
        return null;
      };
    },
  };
}

/** Compares the entries that the node has committed since the last check with the reference history. */
function checkCommits(ledger: StoreLedger, node: string, shard: Shard): string | null {
  const log = ledger.memoryOf(node).shards.get(shard.shard);
  const committed = ledger.committedOf(shard.shard);
  if (shard.role === 'absent' || log === undefined) return null;
  const from = Math.max(log.base, log.checkedTo) + 1;
  for (let seq = from; seq <= shard.committed; seq += 1) {
    const name = log.names.get(seq);
    if (name === undefined) return `${node} committed entry ${seq} of shard ${shard.shard}, which is not in its log`;
    const existing = committed.names.get(seq);
    if (existing !== undefined && existing !== name)
      return `${node} committed ${name}, which conflicts with the committed entry ${existing}`;
    if (existing === undefined) {
      const violation = checkFirstCommit(ledger, node, shard, seq, name);
      if (violation !== null) return violation;
    }
  }
  log.checkedTo = Math.max(log.checkedTo, shard.committed);
  return null;
}

/** Adds an entry to the reference history, and checks that it was safe to commit. */
function checkFirstCommit(ledger: StoreLedger, node: string, shard: Shard, seq: number, name: string): string | null {
  if (shard.role !== 'primary') return `${node} (${shard.role}) committed ${name} before the primary did`;
  const committed = ledger.committedOf(shard.shard);
  committed.names.set(seq, name);
  committed.epochs.set(seq, shard.epoch);
  const operation = operationIn(name);
  const earlierSeq = operation === null ? undefined : committed.operations.get(operation);
  if (earlierSeq !== undefined) return `operation ${operation} was committed twice, at seq ${earlierSeq} and ${seq}`;
  if (operation !== null) committed.operations.set(operation, seq);
  for (const member of shard.view?.members ?? []) {
    // Skip a member that lost its disk or left the view while its ack was in flight. No protocol can detect this in
    // time, and the other members still have the entry.
    if (ledger.hasLostReplica(shard.shard, member) || ledger.isRemoved(shard.shard, shard.epoch, member)) continue;
    const log = ledger.disk.get(member)?.shards.get(shard.shard);
    if (log === undefined || !log.holds(seq, name)) return `${name} was committed before it was durable on ${member}`;
  }
  return null;
}

/** Extracts `key opId` from a string made by `nameOf`. Returns null if the write has no operation id. */
function operationIn(name: string): string | null {
  const [, keyAndVersion = '', , opId = ''] = name.split(' ');
  return opId === '' ? null : `${keyAndVersion.split('@')[0]} ${opId}`;
}

/**
 * Checks that a node has all committed entries when it becomes the active primary. Entries committed in later epochs
 * are exempt, because a delayed response can activate a primary whose epoch is already over. `activePrimaries` holds
 * the `node/shard` pairs that were already checked.
 */
function checkActive(ledger: StoreLedger, node: string, shard: Shard, activePrimaries: Set<string>): string | null {
  const key = `${node}/${shard.shard}`;
  if (shard.role !== 'primary') {
    activePrimaries.delete(key);
    return null;
  }
  if (activePrimaries.has(key)) return null;
  activePrimaries.add(key);
  const log = ledger.memoryOf(node).shard(shard.shard);
  const { names, epochs } = ledger.committedOf(shard.shard);
  for (const [seq, name] of names) {
    if ((epochs.get(seq) ?? 0) > shard.epoch) continue;
    if (!log.holds(seq, name)) return `${node} is primary in epoch ${shard.epoch} but lacks committed entry ${name}`;
  }
  return null;
}

/**
 * Checks that no write is prepared in a view of fewer than `minInSync` members, or acknowledged with fewer replicas.
 * `minInSync` is the configured minimum number of replicas for a write.
 */
export function writesNeedEnoughReplicas(ledger: StoreLedger): Invariant<StoreObservation> {
  return {
    name: 'enough replicas',
    create: () => (observation) => {
      if (observation.role !== 'datanode') return null;
      if (observation.at === 'effect') {
        const { effect } = observation;
        if (effect.kind !== 'respond' || effect.response.t !== 'done') return null;
        const { replicas } = effect.response;
        return replicas.length < ledger.minInSync
          ? `${observation.node} acknowledged a write with too few replicas: ${replicas.join(', ')}`
          : null;
      }
      return observation.event.kind === 'request'
        ? checkPrepared(ledger, observation.state, observation.event, observation.effects.length)
        : null;
    },
  };
}

/** Reports a violation if the primary appended this request's write to its log while the view had too few members. */
function checkPrepared(
  ledger: StoreLedger,
  state: DatanodeState,
  { request }: Extract<DatanodeEvent, { kind: 'request' }>,
  effectCount: number,
): string | null {
  if (request.t !== 'put' && request.t !== 'delete') return null;
  const shard = state.shards.get(request.shard);
  const newest = shard?.log.get(shard.last);
  const isPrepared =
    effectCount > 0 && newest !== undefined && shard?.role === 'primary' && newest.opId === request.opId;
  if (!isPrepared) return null;
  const isCommitted = shard.committed >= newest.seq;
  const memberCount = shard.view?.members.length ?? 0;
  if (isCommitted || memberCount >= ledger.minInSync) return null;
  // The entry may come from an earlier epoch, when the view still had enough members. That is allowed: this request is
  // then only a retry.
  if (newest.epoch !== shard.epoch) return null;
  return `${nameOf(newest)} was prepared in a view with too few members (${memberCount})`;
}
