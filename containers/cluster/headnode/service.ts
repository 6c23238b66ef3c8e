/**
 * The headnode's I/O layer: runs the state machine in core.ts, writes its log, and connects it to the datanodes, the
 * master and the panel.
 */
import { RecordGateway } from '../gateway/record-gateway.ts';
import { viewsLost } from '../gateway/remote-views.ts';
import { Driver } from '../kit/core-driver.ts';
import type { DurableLog } from '../kit/log/durable-log.ts';
import { NodeMonitor } from '../kit/monitor.ts';
import type { RoleContext } from '../kit/role-main.ts';
import type { DetectorChange, RecoveryResponse } from '../../shared/protocol/control.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import type { HeadnodeMessage } from '../protocol/store-messages.ts';
import type {
  DetectorParameters,
  Member,
  ShardView,
  StoreSnapshot,
  StoreStatus,
} from '../../shared/protocol/stream.ts';
import { createHeadnode, headnodeEntries, replayHeadnode, stepHeadnode } from './core.ts';
import { isGone } from '../membership/membership.ts';
import { TICK_INTERVAL_MS } from './membership-core.ts';
import { Peers } from './peers.ts';
import { findViews, lossesOf } from './rebuild-core.ts';
import { HeadnodeTelemetry } from './telemetry.ts';
import type { HeadnodeEffect, HeadnodeEntry, HeadnodeEvent, HeadnodeState } from './types.ts';

type ShellEffect = Exclude<HeadnodeEffect, { kind: 'persist' | 'self' }>;

const PROBE_TIMEOUT_MS = 500;
/** The log is compacted to a snapshot after this many entries. */
const SNAPSHOT_ENTRIES = 10_000;
/**
 * After the headnode has lost its shard views, requests wait this long for them to be rebuilt, and then fail. Datanodes
 * reconnect within two seconds.
 */
const BLOCK_REPORTS_GRACE_MS = 2_500;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export class HeadnodeService {
  readonly gateway: RecordGateway;
  readonly telemetry: HeadnodeTelemetry;
  readonly monitor: NodeMonitor;
  readonly peers: Peers;
  /** Returns the members that joined through the plain-socket protocol instead of as built-in datanodes. */
  externalMembers: () => Member[] = () => [];
  readonly #context: RoleContext;
  readonly #log: DurableLog;
  readonly #driver;
  readonly #stopTicks: () => void;
  /** Number of log entries since the last snapshot. */
  #appended = 0;
  /** Monotonic time at which the shard views were found to be lost; null while they are not. */
  #lostSinceMs: number | null = null;

  /** Rebuilds views and members from the log. */
  static async open(context: RoleContext, log: DurableLog): Promise<HeadnodeService> {
    const { config, clock, logMessage } = context;
    const state = createHeadnode({
      node: config.ORRERY_NODE,
      shards: config.ORRERY_SHARDS,
      storeExists: config.ORRERY_STORE_EXISTS === 'yes',
      datanodes: config.ORRERY_DATANODES,
      replicas: config.ORRERY_REPLICAS,
      minInSync: config.ORRERY_MIN_IN_SYNC,
      rereplicationDelayMs: config.ORRERY_REREPLICATION_DELAY_MS,
      heartbeatIntervalMs: config.ORRERY_HEARTBEAT_INTERVAL_MS,
    });
    const nowMs = clock.nowMs();
    await log.readSnapshot((part) => {
      for (const entry of decode(part) as HeadnodeEntry[]) replayHeadnode(state, entry, nowMs);
    });
    await log.replay((bytes) => replayHeadnode(state, decode(bytes) as HeadnodeEntry, nowMs));
    logMessage('info', 'views restored', { shards: state.views.size, members: state.members.size });
    return new HeadnodeService(context, log, state);
  }

  private constructor(context: RoleContext, log: DurableLog, state: HeadnodeState) {
    const { clock, config } = context;
    this.#context = context;
    this.#log = log;
    this.#driver = new Driver<HeadnodeState, HeadnodeEvent, HeadnodeEffect, HeadnodeEntry>({
      ...context,
      step: stepHeadnode,
      state,
      log,
      encode: (entry) => {
        this.#appended += 1;
        return encoder.encode(JSON.stringify(entry));
      },
      execute: (effect) => this.#execute(effect),
      onFatal: (error) => this.#fail(error),
    });
    this.gateway = new RecordGateway(context);
    this.gateway.table.update([...state.announced.values()], this.#addresses(), config.ORRERY_STORE_MODE);
    this.gateway.table.blockingError = () => (this.#isKnownLost() ? viewsLost(this.state.waitingFor) : null);
    this.telemetry = new HeadnodeTelemetry(this, context);
    this.monitor = new NodeMonitor(context, {
      snapshot: () => ({
        kind: 'picture',
        members: this.members(),
        views: this.#views(),
        store: this.#storeSnapshot(),
        detector: this.detector(),
      }),
      sample: (nowMs) => this.telemetry.sample(nowMs),
    });
    this.peers = new Peers(this);
    this.#stopTicks = clock.every(TICK_INTERVAL_MS, () => this.#tick());
  }

  get state(): HeadnodeState {
    return this.#driver.state;
  }

  dispatch(event: HeadnodeEvent): void {
    this.#driver.dispatch(event);
  }

  members(): Member[] {
    const datanodes = [...this.state.members.values()].map(
      ({ node, incarnation, health, sinceMs, inFlight }): Member => ({
        node,
        role: 'datanode',
        incarnation,
        health,
        sinceMs,
        inFlight,
      }),
    );
    return [...datanodes, ...this.externalMembers()];
  }

  /** The store's consistency mode and availability. */
  store(): StoreStatus {
    const { isLogLost, waitingFor } = this.state;
    const mode = this.#context.config.ORRERY_STORE_MODE;
    return { mode, state: isLogLost ? 'views-lost' : 'serving', waitingFor };
  }

  #storeSnapshot(): StoreSnapshot {
    const { settings, underReplicatedSinceMs, joins } = this.state;
    const { replicas, minInSync, rereplicationDelayMs } = settings;
    const repairs = [...joins.values()].map(({ repair, shard, from, node, reason, startedMs }) => ({
      repair,
      shard,
      from,
      to: node,
      reason,
      startedMs,
    }));
    return { ...this.store(), replicas, minInSync, rereplicationDelayMs, short: [...underReplicatedSinceMs], repairs };
  }

  /**
   * Returns which shards an unsafe recovery from the available replicas would affect, without running it. Throws
   * `conflict` if nothing is lost.
   */
  previewRecovery(isEmptying: boolean): RecoveryResponse {
    const { isLogLost, views } = this.state;
    const lostShards = [...views.values()].filter(({ members }) => members.length === 0).map(({ shard }) => shard);
    if (!isLogLost && (lostShards.length === 0 || !isEmptying)) {
      throw new OrreryError('conflict', { reason: 'No views are lost, so there is nothing to recover' });
    }
    if (!isLogLost) return { shards: views.size, doubtful: [], lost: lostShards, emptied: isEmptying };
    const findings = findViews(this.state);
    return { shards: findings.length, ...lossesOf(findings), emptied: isEmptying };
  }

  /** Recovers from the remaining replicas, after the operator confirmed the expected loss. */
  recoverUnsafely(isEmptying: boolean, { shards, doubtful, lost }: RecoveryResponse): void {
    const numbers = { shards, doubtful: doubtful.length, lost: lost.length };
    this.#context.logMessage('warn', 'unsafe recovery, as asked', numbers);
    this.dispatch({ kind: 'unsafe-recovery', isEmptying });
  }

  /** Drains a datanode. Throws `unknown-node`. */
  drain(node: string): void {
    const member = this.state.members.get(node);
    if (member === undefined || isGone(member)) throw new OrreryError('unknown-node', { node });
    this.dispatch({ kind: 'drain', node });
  }

  detector(): DetectorParameters {
    return this.state.settings.phi;
  }

  /** Changes the failure detector's parameters. Resolves with the full set once the change is durable. */
  async setDetector(change: DetectorChange): Promise<DetectorParameters> {
    this.dispatch({ kind: 'set-detector', change });
    // An empty append resolves once all earlier ones are durable.
    await this.#log.append([]);
    return this.detector();
  }

  /** Address of a datanode's probe port; null for an unknown node. */
  probeOf(node: string): string | null {
    return this.state.members.get(node)?.info.probeAddress ?? null;
  }

  async stop(): Promise<void> {
    this.#stopTicks();
    this.gateway.close();
    this.monitor.hub.close();
    this.#driver.close();
    await this.#log.close();
  }

  #execute(effect: ShellEffect): void {
    switch (effect.kind) {
      case 'announce': {
        const addresses = this.#addresses();
        this.gateway.table.update(effect.views, addresses);
        return this.peers.broadcast({ t: 'views', views: effect.views, addresses, mode: this.store().mode });
      }
      case 'send-views': {
        const addresses = this.#addresses();
        this.peers.sendTo(effect.to, { t: 'views', views: effect.views, addresses });
        // Broadcast the addresses too, because the datanode that just connected may have a new one.
        this.gateway.table.update([], addresses);
        return this.peers.broadcast({ t: 'views', views: [], addresses });
      }
      case 'send':
        return this.peers.sendTo(effect.to, effect.message);
      case 'probe': {
        const { node, incarnation, address } = effect;
        return this.monitor.probe({ node, incarnation, address, timeoutMs: PROBE_TIMEOUT_MS }, (isAlive) =>
          this.dispatch({ kind: 'probed', node, incarnation, isAlive }),
        );
      }
      case 'publish': {
        const { event } = effect;
        // Send the initial views to the event stream only. Logging them would print one line per shard.
        const isFirstView = event.type === 'view-changed' && event.reason.code === 'new';
        return isFirstView ? this.monitor.hub.publish(event) : this.monitor.publish(event);
      }
      case 'beat':
        return this.monitor.beat(effect.beat);
    }
  }

  /** Returns the announced views. During a transfer, `joiner` names the node that is receiving the shard. */
  #views(): ShardView[] {
    const { announced, joins } = this.state;
    return [...announced.values()].map((view) => {
      const joiner = joins.get(view.shard)?.node;
      return joiner === undefined ? view : { ...view, joiner };
    });
  }

  /**
   * Returns the message that tells a peer all announced views. If the views are lost, `lostTo` lists the datanodes
   * whose reports are still needed to rebuild them.
   */
  allViews(): Extract<HeadnodeMessage, { t: 'views' }> {
    const lost = this.#isKnownLost() ? { lostTo: this.state.waitingFor } : {};
    const views = [...this.state.announced.values()];
    return { t: 'views', views, addresses: this.#addresses(), mode: this.store().mode, ...lost };
  }

  #addresses(): Record<string, string> {
    return Object.fromEntries([...this.state.members.values()].map(({ node, info }) => [node, info.framesAddress]));
  }

  /**
   * Whether the views have been lost for longer than the grace period. Until then, requests wait instead of failing.
   */
  #isKnownLost(): boolean {
    const lostForMs = this.#lostSinceMs === null ? 0 : this.#context.clock.monotonicMs() - this.#lostSinceMs;
    return this.state.isLogLost && lostForMs > BLOCK_REPORTS_GRACE_MS;
  }

  #tick(): void {
    this.dispatch({ kind: 'tick' });
    this.#lostSinceMs = this.state.isLogLost ? (this.#lostSinceMs ?? this.#context.clock.monotonicMs()) : null;
    if (this.#appended < SNAPSHOT_ENTRIES) return;
    this.#appended = 0;
    const bytes = encoder.encode(JSON.stringify(headnodeEntries(this.state)));
    // The snapshot may already include entries that come after `lastIndex`. Replaying them on top of it is harmless,
    // because epochs only increase.
    this.#log.writeSnapshot(this.#log.lastIndex, [bytes]).then(
      () => this.#context.logMessage('info', 'snapshot stored'),
      (error: unknown) => this.#context.logMessage('warn', 'no snapshot; the log goes on', { reason: String(error) }),
    );
  }

  #fail(error: OrreryError): void {
    this.#stopTicks();
    this.monitor.fail(error);
  }
}

function decode(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(decoder.decode(bytes));
  } catch (cause) {
    throw new OrreryError('log-corrupt', { node: 'the headnode', where: 'an entry that is not JSON' }, { cause });
  }
}
