/**
 * The headnode's state machine. It tracks which datanodes are alive and decides each shard's view (its primary and
 * replicas). See docs/algorithms.md, sections 1 and 5.
 */
import { PHI_DEFAULTS } from '../algorithms/phi-accrual.ts';
import { detectLocalPause } from '../membership/membership.ts';
import { upgradedDetector } from '../protocol/legacy-detector.ts';
import { handle, type EventHandlers, type StepOutput } from '../../shared/protocol/step.ts';
import { planBalance } from './balance-core.ts';
import {
  newMember,
  onDisconnected,
  onEngineEvent,
  onHeartbeat,
  onHello,
  onProbed,
  onSetDetector,
  setDetector,
  TICK_INTERVAL_MS,
  tickMembers,
} from './membership-core.ts';
import { requestBlockReports, onUnsafeRecovery } from './rebuild-core.ts';
import {
  considerCreating,
  trackUnderReplicated,
  onDatanodeMessage,
  onDrain,
  planDrains,
  planFullDisks,
  planRepairs,
} from './repair-core.ts';
import { HeadnodeState, HeadnodeOutbox } from './types.ts';
import type { HeadnodeEffect, HeadnodeEntry, HeadnodeEvent, HeadnodeSettings } from './types.ts';
import { onStored } from './views-core.ts';

export type HeadnodeOptions = Pick<
  HeadnodeSettings,
  'node' | 'shards' | 'replicas' | 'minInSync' | 'rereplicationDelayMs'
> &
  Partial<HeadnodeSettings> & { heartbeatIntervalMs: number };

export function createHeadnode({ heartbeatIntervalMs, ...options }: HeadnodeOptions): HeadnodeState {
  return new HeadnodeState({
    phi: { heartbeatIntervalMs, ...PHI_DEFAULTS },
    storeExists: false,
    settleMs: 300,
    settleShortMs: 1_500,
    datanodes: 0,
    settleAllMs: 60_000,
    lagToleranceMs: 3_000,
    transferTimeoutMs: 60_000,
    transferStalledMs: 5_000,
    rebalanceDelayMs: 5_000,
    drainTimeoutMs: 30_000,
    ...options,
  });
}

/** Replays a log entry. Members restored from the log are suspect until they reconnect. */
export function replayHeadnode(state: HeadnodeState, entry: HeadnodeEntry, nowMs: number): void {
  if (entry.kind === 'views') {
    for (const view of entry.views) {
      state.views.set(view.shard, view);
      state.announced.set(view.shard, view);
    }
    return;
  }
  if (entry.kind === 'detector') return setDetector(state, upgradedDetector(entry.phi), nowMs);
  state.members.set(entry.node, newMember(state, entry, 'suspect', nowMs));
}

/** The entries that rebuild the current state, for a snapshot. */
export function headnodeEntries(state: HeadnodeState): HeadnodeEntry[] {
  const members = [...state.members.values()].map(
    ({ node, incarnation, info }) => ({ kind: 'member', node, incarnation, info }) as const,
  );
  const detector: HeadnodeEntry[] = state.detector === null ? [] : [{ kind: 'detector', phi: state.detector }];
  return [{ kind: 'views', views: [...state.views.values()] }, ...detector, ...members];
}

export function stepHeadnode(
  state: HeadnodeState,
  event: HeadnodeEvent,
  nowMs: number,
): StepOutput<HeadnodeState, HeadnodeEffect> {
  const out = new HeadnodeOutbox(state, nowMs);
  const pausedMs = detectLocalPause(state, { isTick: event.kind === 'tick', tickIntervalMs: TICK_INTERVAL_MS }, nowMs);
  // Skip failure detection if the headnode itself was just paused, because it could not receive heartbeats during the
  // pause.
  if (event.kind === 'tick' && pausedMs === 0) tickMembers(out);
  handle(HANDLERS, out, event);
  return { state, effects: out.effects };
}

const HANDLERS: EventHandlers<HeadnodeOutbox, HeadnodeEvent> = {
  hello: onHello,
  disconnected: onDisconnected,
  heartbeat: onHeartbeat,
  message(out, { from, message }) {
    onDatanodeMessage(out, from, message);
    planRepairs(out);
  },
  probed: onProbed,
  'engine-event': onEngineEvent,
  drain: (out, { node }) => onDrain(out, node),
  'set-detector': onSetDetector,
  tick(out) {
    considerCreating(out);
    planDrains(out);
    planFullDisks(out);
    planRepairs(out);
    planBalance(out);
    trackUnderReplicated(out);
    requestBlockReports(out);
  },
  'unsafe-recovery': (out, { isEmptying }) => onUnsafeRecovery(out, isEmptying),
  stored(out, event) {
    onStored(out, event);
    planRepairs(out);
  },
};
