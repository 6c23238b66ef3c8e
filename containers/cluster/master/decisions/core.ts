/**
 * The master's core: a state machine that takes one event and returns effects. The logic is in members-core.ts
 * (workers), tasks-core.ts (tasks) and dispatch-core.ts (which worker gets which task).
 *
 * Effects that a client or worker may rely on (`accepted`, `settle`, a final outcome) go in the `then` list of a
 * `persist` effect, which runs once its log entries are durable. Dispatching a task does not wait for the disk. If a
 * crash loses the lease, its token is invalid after the restart, because each run has a new boot epoch.
 */
import { ChurnMap } from '../../algorithms/churn-map.ts';
import { handle, type EventHandlers, type Random, type StepOutput } from '../../../shared/protocol/step.ts';
import { onAddToBatch, onSealBatch, onSubmitBatch } from './batches-core.ts';
import { BalancingState, serviceRate } from '../balancing/balancing-state.ts';
import { Counters } from './counters.ts';
import type { MasterEventOf, MasterEffect, MasterEvent, MasterState } from './core-types.ts';
import { dispatchReady, trackFreeCapacity } from './dispatch-core.ts';
import { onChangeChunks, onSetFunctions } from './functions-core.ts';
import { countReady } from '../queue/queue-state.ts';
import { evictExpired, evictHalfOfDone, logUnlogged } from '../queue/retention.ts';
import type { MasterLogEntry } from '../queue/log-entry.ts';
import {
  onDisconnected,
  onDrain,
  onEngineEvent,
  onHeartbeat,
  onHello,
  onLeave,
  onProbed,
  onStopping,
  checkMembers,
} from './members-core.ts';
import { detectLocalPause } from '../../membership/membership.ts';
import { MasterOutbox } from './outbox.ts';
import { applyEntry, QueueReplay } from '../queue/queue-replay.ts';
import { onRedrive } from './redrive-core.ts';
import { reportRetries } from './retry-tracking.ts';
import type { MasterSettings } from '../queue/settings.ts';
import { onSetAutoscaler, onWarmed, scale } from './scaling-core.ts';
import { Scaling } from '../scaling/state.ts';
import { rebuildIndexes, wakeDelayed } from '../queue/task-queue.ts';
import { isFinal } from '../queue/task-row.ts';
import { expireLeases, onAwait, onClientGone, onResults, onSubmit, onWaitEnded } from './tasks-core.ts';
import { onSetBalancer, onSetDetector, onSetLines, onSetOrders } from './tuning-core.ts';

export type { MasterEffect, MasterEvent, MasterState } from './core-types.ts';

/** Rebuilds the state from a snapshot and the log after it. The first event must be `boot`. */
export function rebuildState(
  settings: MasterSettings,
  snapshot: Iterable<Uint8Array>,
  entries: Iterable<MasterLogEntry>,
  nowMs: number,
): MasterState {
  const replay = new QueueReplay(settings);
  for (const part of snapshot) replay.restore(part);
  for (const entry of entries) replay.apply(entry);
  return createState(settings, replay, nowMs);
}

export function createState(defaults: MasterSettings, { queue, entries }: QueueReplay, nowMs: number): MasterState {
  const settings = { ...defaults, ...queue.tuning };
  rebuildIndexes(queue, nowMs, settings);
  return {
    settings,
    booted: false,
    queue,
    membership: { members: new Map(), lastTickMs: nowMs },
    counters: new Counters(),
    balancing: new BalancingState(),
    scaling: new Scaling(settings.autoscaler.minimum, nowMs),
    waiters: new ChurnMap(),
    waitingFor: new ChurnMap(),
    deadlines: new ChurnMap(),
    entriesSinceSnapshot: entries,
    isDiskLow: false,
    external: [],
    followedRetries: new Set(),
  };
}

export function stepMaster(
  state: MasterState,
  event: MasterEvent,
  nowMs: number,
  random: Random,
): StepOutput<MasterState, MasterEffect> {
  const out = new MasterOutbox(state, nowMs, random);
  const pausedMs = detectLocalPause(
    state.membership,
    { isTick: event.kind === 'tick', tickIntervalMs: state.settings.tickMs },
    nowMs,
  );
  // The master could not renew leases while its own process was paused. Extend them by the length of the pause.
  if (pausedMs > 0) {
    for (const rows of state.queue.leased.values()) {
      for (const { lease } of rows.values()) if (lease !== null) lease.untilMs += pausedMs;
    }
  }
  // Skip failure detection right after the master itself was paused, because the missed heartbeats are not the workers'
  // fault.
  if (event.kind === 'tick' && pausedMs === 0) watchWorkers(out);
  handle(HANDLERS, out, event);
  trackFreeCapacity(state, event);
  if (state.booted) {
    scale(out, event.kind);
    dispatchReady(out);
  }
  reportRetries(out);
  return { state, effects: out.effects() };
}

/**
 * Logs a new boot epoch, which is the number of this start of the master. Also counts the restored unfinished tasks as
 * accepted. The counters start at zero, so they would otherwise show more finished tasks than accepted ones.
 */
function boot(out: MasterOutbox): void {
  const { state, nowMs } = out;
  const { queue, counters } = state;
  const entry: MasterLogEntry = { e: 'boot', epoch: queue.epoch + 1, atMs: nowMs };
  applyEntry(queue, entry);
  for (const row of queue.rows.values()) {
    if (isFinal(row)) continue;
    counters.accept();
    if (row.lease !== null) counters.count(row.lease.worker, 'sent');
  }
  out.persist([entry], [{ kind: 'self', event: { kind: 'booted' } }]);
}

function watchWorkers(out: MasterOutbox): void {
  checkMembers(out);
  for (const workers of out.state.external) workers.watch(out);
  expireLeases(out);
}

function tick(out: MasterOutbox, { isPanelConnected = true, log }: MasterEventOf<'tick'>): void {
  const { state, nowMs } = out;
  const { queue, settings, balancing } = state;
  state.scaling.isPanelConnected = isPanelConnected;
  wakeDelayed(queue, nowMs);
  state.isDiskLow = log?.isDiskLow === true;
  // To save disk space, stop logging finished synchronous tasks and evict half of the done tasks. Skipping the log is
  // safe, because no client was told that those synchronous tasks are durable.
  if (state.isDiskLow) {
    queue.unlogged = [];
    evictHalfOfDone(queue, nowMs);
  }
  out.persist(logUnlogged(queue, settings));
  evictExpired(queue, nowMs, settings);
  balancing.explanations.adaptSampleRate();
  balancing.ratePerMs = serviceRate(state.membership.members);
  // With no synchronous request waiting, any overload has ended.
  if (countReady(queue, 'sync') === 0) balancing.delay.noteEmpty();
  if (state.booted && (log?.needsSnapshot === true || state.entriesSinceSnapshot >= settings.snapshotEvery)) {
    state.entriesSinceSnapshot = 0;
    out.finally({ kind: 'snapshot' });
  }
}

const HANDLERS: EventHandlers<MasterOutbox, MasterEvent> = {
  boot,
  booted: ({ state }) => (state.booted = true),
  tick,
  submit: onSubmit,
  'submit-batch': onSubmitBatch,
  'add-to-batch': onAddToBatch,
  'seal-batch': onSealBatch,
  'batch-ended': ({ state: { queue } }, { number }) => (queue.publishedEvent = Math.max(queue.publishedEvent, number)),
  redrive: onRedrive,
  'set-detector': onSetDetector,
  'set-balancer': onSetBalancer,
  'set-lines': onSetLines,
  'set-autoscaler': onSetAutoscaler,
  'set-orders': onSetOrders,
  'set-functions': onSetFunctions,
  'change-chunks': onChangeChunks,
  await: onAwait,
  'wait-ended': onWaitEnded,
  'client-gone': onClientGone,
  hello: onHello,
  warmed: onWarmed,
  heartbeat: onHeartbeat,
  results: onResults,
  stopping: onStopping,
  leave: onLeave,
  disconnected: onDisconnected,
  probed: onProbed,
  'engine-event': onEngineEvent,
  drain: onDrain,
  decide: (out, { decide }) => decide(out),
};
