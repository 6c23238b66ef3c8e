/**
 * The datanode's state machine: PacificA replication (Lin et al. 2008), docs/algorithms.md 5. Each step handles one
 * event; the handlers are in the *-core.ts files.
 */
import { handle, type EventHandlers, type StepOutput } from '../../shared/protocol/step.ts';
import type { PeerMessage, PrimaryMessage, SyncedEntry } from '../protocol/store-messages.ts';
import { acknowledge, onLearned, onPrimaryMessage, onReconciled } from './follow-core.ts';
import { onAdopted, onFollowerMessage, onPeerUp, tickPrimaries } from './lead-core.ts';
import { onMemoryReport, tickMemory } from './memory-core.ts';
import { onGet, onList } from './reads-core.ts';
import { syncSpan } from './request-trace.ts';
import { tickScrub } from './scrub-core.ts';
import { onLearn } from './snapshot-send-core.ts';
import { DATANODE_DEFAULTS, DatanodeState, DatanodeOutbox, type DatanodeEventOf } from './types.ts';
import type { DatanodeEffect, DatanodeEvent, DatanodeSettings } from './types.ts';
import { onViews, reportBlocks } from './views-core.ts';
import { acknowledgeEarly, advance, onWrite } from './writes-core.ts';

export function createDatanode(
  settings: Pick<DatanodeSettings, 'node' | 'minInSync'> & Partial<DatanodeSettings>,
): DatanodeState {
  return new DatanodeState({ ...DATANODE_DEFAULTS, ...settings });
}

export function stepDatanode(
  state: DatanodeState,
  event: DatanodeEvent,
  nowMs: number,
): StepOutput<DatanodeState, DatanodeEffect> {
  const out = new DatanodeOutbox(state, nowMs);
  handle(HANDLERS, out, event);
  return { state, effects: out.effects };
}

const HANDLERS: EventHandlers<DatanodeOutbox, DatanodeEvent> = {
  request(out, { from, request }) {
    if (request.t === 'get') onGet(out, from, request);
    else if (request.t === 'list') onList(out, from, request);
    else onWrite(out, from, request);
  },
  peer: (out, { from, message }) => onPeerMessage(out, from, message),
  durable: onDurable,
  adopted: onAdopted,
  reconciled: onReconciled,
  learned: onLearned,
  views: (out, { views }) => onViews(out, views),
  learn: onLearn,
  'peer-up': (out, { node }) => onPeerUp(out, node),
  disk({ state }, event) {
    // Never leave the `failed` state: the log has been closed, and only a process restart reopens it.
    if (state.disk !== 'failed') state.disk = event.state;
  },
  'ask-blocks': reportBlocks,
  tick(out) {
    tickMemory(out);
    tickPrimaries(out);
    tickScrub(out);
  },
};

function onPeerMessage(out: DatanodeOutbox, from: string, message: PeerMessage): void {
  const { state, nowMs } = out;
  if (isFromPrimary(message)) {
    onPrimaryMessage(out, from, message);
  } else if (message.t === 'memory') {
    onMemoryReport(state, from, message.isFull, nowMs);
  } else {
    onFollowerMessage(out, from, message);
  }
}

const PRIMARY_MESSAGES = new Set<string>([
  'prepare',
  'committed',
  'compare',
  'confirm',
  'reconcile',
  'learn-begin',
  'learn-chunk',
] satisfies PrimaryMessage['t'][]);

/** Whether the message goes from a primary to a follower, on the connection that the primary dialled. */
export function isFromPrimary(message: PeerMessage): message is PrimaryMessage {
  return PRIMARY_MESSAGES.has(message.t);
}

/**
 * Handles a finished sync of a shard's log up to `event.seq`. A primary (`shard.lead` is set) may now commit; a
 * secondary or learner acknowledges the entries to its primary.
 */
function onDurable(out: DatanodeOutbox, event: DatanodeEventOf<'durable'>): void {
  const { state, nowMs } = out;
  const shard = state.shards.get(event.shard);
  // Ignore a sync that was started in an older epoch. The current view was written to the log after those entries, so
  // they count as durable once that view is synced.
  if (shard === undefined || shard.epoch !== event.epoch) return;
  for (let seq = shard.durable + 1; seq <= event.seq && shard.lead !== null; seq++) {
    const pending = shard.lead.pending.get(seq);
    pending?.hops.push({ to: state.settings.node, startMs: pending.preparedMs, endMs: nowMs });
  }
  shard.durable = Math.max(shard.durable, event.seq);
  acknowledgeEarly(out, shard);
  if (shard.lead !== null) advance(out, shard);
  else if (shard.view?.primary && (shard.role === 'secondary' || shard.role === 'learner'))
    acknowledge(out, shard, shard.view.primary, syncedBy(event, state.settings.node, nowMs));
}

function syncedBy({ seq, traced }: DatanodeEventOf<'durable'>, node: string, endMs: number): SyncedEntry | undefined {
  if (traced === undefined) return undefined;
  return { seq, span: syncSpan(traced.context, { node, startMs: traced.startMs, endMs }) };
}
