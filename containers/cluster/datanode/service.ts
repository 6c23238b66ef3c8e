/**
 * The datanode's I/O layer: runs the state machine in core.ts, writes its log, and connects it to clients, peers and
 * the headnode.
 */
import { ChurnMap } from '../algorithms/churn-map.ts';
import { DatanodeLinks } from '../gateway/datanode-links.ts';
import { fromWire, toWire } from '../gateway/store-frames.ts';
import { Driver } from '../kit/core-driver.ts';
import { spaceIn } from '../kit/log/disk-space.ts';
import type { Hello, Self } from '../kit/frames/frame-server.ts';
import type { FrameConnection, Frame } from '../kit/ports.ts';
import type { RoleContext } from '../kit/role-main.ts';
import { OrreryError } from '../../shared/protocol/errors.ts';
import type {
  StoreResponse,
  ClientRequest,
  ReplicaReport,
  DatanodeBeat,
  HeadnodeMessage,
  PeerMessage,
} from '../protocol/store-messages.ts';
import { isFromPrimary, stepDatanode } from './core.ts';
import { probeWritable } from './disk-probe.ts';
import { PrimaryConnections } from './primary-connections.ts';
import { encodeLogEntry } from './recovery-core.ts';
import { serveSpan } from './request-trace.ts';
import { inspect } from './scrub-core.ts';
import { Compaction, damageOf, guardLog, type Storage } from './storage.ts';
import { AnnouncedViews } from './announced-views.ts';
import { epochSum } from './views-core.ts';
import type { DatanodeEffect, DatanodeEvent, DatanodeState, DatanodeLogEntry } from './types.ts';

const TICK_INTERVAL_MS = 100;
const MAINTENANCE_INTERVAL_MS = 1_000;
/** Free disk space is also checked whenever this many bytes have been appended since the last check. */
const UNCHECKED_BYTES_MAX = 2 * 1024 * 1024;

type ShellEffect = Exclude<DatanodeEffect, { kind: 'persist' | 'self' }>;
/** A client request that awaits its response, with its connection and arrival time. */
type Client = { connection: FrameConnection; frame: Frame; request: ClientRequest; startMs: number };

export type DatanodeServiceOptions = {
  context: RoleContext;
  self: Self;
  storage: Storage;
  report(message: Extract<ShellEffect, { kind: 'report' }>['message']): void;
};

export class DatanodeService {
  readonly announced = new AnnouncedViews();
  readonly #options: DatanodeServiceOptions;
  readonly #driver;
  readonly #links: DatanodeLinks;
  readonly #compaction: Compaction;
  readonly #primaries = new PrimaryConnections<FrameConnection>();
  readonly #clients = new ChurnMap<number, Client>();
  readonly #stops: (() => void)[];
  #addresses: Record<string, string> = {};
  #lastToken = 0;
  /** Bytes appended since the last check of free space. */
  #uncheckedBytes = 0;
  /** True while a snapshot is being written to replace a corrupt log. */
  #isRewriting = false;

  constructor(options: DatanodeServiceOptions) {
    this.#options = options;
    const { context, self } = options;
    const { log, logBytes, state } = options.storage;
    const { clock, random, shim } = context;
    this.#compaction = new Compaction(log, state, logBytes);
    this.#driver = new Driver<DatanodeState, DatanodeEvent, DatanodeEffect, DatanodeLogEntry>({
      ...context,
      step: stepDatanode,
      state,
      log: guardLog(log, (error) => this.#onDiskFull(error)),
      encode: (entry) => {
        const bytes = encodeLogEntry(entry);
        this.#compaction.logBytes += bytes.length;
        this.#uncheckedBytes += bytes.length;
        if (this.#uncheckedBytes > UNCHECKED_BYTES_MAX) this.#checkSpace();
        return bytes;
      },
      execute: (effect) => this.#execute(effect),
      onFatal: context.fatal,
    });
    this.#links = new DatanodeLinks({ self, shim, clock, random });
    this.#links.onOpen = (node, connection) => this.#followerOpened(node, connection);
    this.#stops = [
      clock.every(TICK_INTERVAL_MS, () => this.#dispatch({ kind: 'tick' })),
      clock.every(MAINTENANCE_INTERVAL_MS, () => this.#checkSpace()),
      clock.every(
        Math.max(MAINTENANCE_INTERVAL_MS, state.settings.scrubIntervalMs),
        () => void this.#scrubDisk().catch(context.fatal),
      ),
    ];
  }

  get state(): DatanodeState {
    return this.#driver.state;
  }

  get inFlight(): number {
    return this.#clients.size;
  }

  /** Accepts a connection from a client, or from a primary that replicates to this node. */
  accept(connection: FrameConnection, hello: Hello): Record<string, unknown> {
    const { node, role } = hello;
    const onPeerMessage = (message: PeerMessage): void => {
      if (role !== 'datanode') return;
      this.#primaries.received(node, connection);
      this.#dispatch({ kind: 'peer', from: node, message });
    };
    connection.onFrame((frame) => {
      const message = fromWire(frame);
      if (isRequest(message)) this.#onRequest(connection, frame, message);
      else onPeerMessage(message as PeerMessage);
    });
    connection.onClose(() => this.#primaries.closed(node, connection));
    return {};
  }

  /** Handles views and commands from the headnode. */
  onHeadnodeMessage(message: Exclude<HeadnodeMessage, { t: 'verify' }>): void {
    if (message.t === 'ask-blocks') return this.#dispatch({ kind: 'ask-blocks' });
    if (message.t === 'learn') {
      this.#links.wake(message.node);
      const { shard, epoch, node, store } = message;
      return this.#dispatch({ kind: 'learn', shard, epoch, node, store });
    }
    this.#addresses = { ...this.#addresses, ...message.addresses };
    for (const node of new Set(message.views.flatMap(({ members }) => members))) this.#links.wake(node);
    this.announced.record(message.views);
    this.#dispatch({ kind: 'views', views: message.views });
  }

  /** Verifies a replica for the headnode. */
  verify(shard: number, key: string | null): ReplicaReport {
    return inspect(this.state, shard, key);
  }

  /** Returns the statistics that this node adds to its heartbeat. `led` lists the shards of which it is the primary. */
  beat(): DatanodeBeat {
    const { self } = this.#options;
    const { edges, shards } = this.state;
    const held = [...shards.values()].filter(({ role }) => role !== 'absent');
    return {
      startedMs: this.#options.context.self.incarnation,
      edges: [...edges].map(([to, { sent, ok, failed }]) => ({
        from: self.node,
        to,
        sent,
        ok,
        failed,
        inFlight: sent - ok - failed,
      })),
      records: held.reduce((sum, { liveRecords }) => sum + liveRecords, 0),
      valueBytes: held.reduce((sum, { valueBytes }) => sum + valueBytes, 0),
      epochSum: epochSum(this.state),
      led: held
        .filter(({ role }) => role === 'primary')
        .map(({ shard, liveRecords, valueBytes }) => [shard, liveRecords, valueBytes]),
    };
  }

  async stop(): Promise<void> {
    for (const stop of this.#stops) stop();
    this.#links.close();
    this.#driver.close();
    await this.#options.storage.log.close();
  }

  #dispatch(event: DatanodeEvent): void {
    this.#driver.dispatch(event);
  }

  #onRequest(connection: FrameConnection, frame: Frame, request: ClientRequest): void {
    this.#lastToken += 1;
    this.#clients.set(this.#lastToken, { connection, frame, request, startMs: this.#options.context.clock.nowMs() });
    this.#dispatch({ kind: 'request', from: this.#lastToken, request });
  }

  #followerOpened(node: string, connection: FrameConnection): void {
    connection.onFrame((frame) =>
      this.#dispatch({ kind: 'peer', from: node, message: fromWire(frame) as PeerMessage }),
    );
    this.#dispatch({ kind: 'peer-up', node });
  }

  #execute(effect: ShellEffect): void {
    switch (effect.kind) {
      case 'send':
        return this.#send(effect.to, effect.message);
      case 'respond': {
        const client = this.#clients.get(effect.to);
        this.#clients.delete(effect.to);
        if (client === undefined) return;
        const { connection, frame, request } = client;
        const withValues = request.t === 'list' && request.withValues;
        const { head, body } = toWire(this.#withServeSpan(client, effect.response), { withValues });
        return connection.reply(frame, head, body);
      }
      case 'report':
        return this.#options.report(effect.message);
    }
  }

  /** Adds this node's span to the response to a traced request. */
  #withServeSpan({ request: { trace }, startMs }: Client, response: StoreResponse): StoreResponse {
    if (trace === undefined) return response;
    const { context, self } = this.#options;
    const interval = { node: self.node, startMs, endMs: context.clock.nowMs() };
    return { ...response, spans: [serveSpan(trace, interval), ...(response.spans ?? [])] };
  }

  /** Sends a message to a peer, or drops it if there is no connection. The core resends unacknowledged messages. */
  #send(to: string, message: PeerMessage): void {
    // A primary dials its followers, and a follower responds on the connection that its primary opened.
    const connection = isFromPrimary(message) ? this.#links.to(to, this.#addresses[to]) : this.#primaries.to(to);
    if (!connection) return;
    const { head, body } = toWire(message);
    connection.send(head, body);
  }

  #onDiskFull(error: OrreryError): void {
    this.#options.context.logMessage('error', error.message, { code: error.code });
    this.#dispatch({ kind: 'disk', state: 'failed' });
    this.#options.report({ t: 'disk-trouble', code: error.code, reason: error.message });
  }

  /** Updates the disk state from the free space and compacts the log if due. A `failed` disk needs a restart. */
  #checkSpace(): void {
    const { logMessage, fatal, config } = this.#options.context;
    this.#uncheckedBytes = 0;
    spaceIn(config.ORRERY_DATA, this.#compaction.snapshotBytes).then((space) => {
      if (this.state.disk === 'failed') {
        if (space !== 'low') this.#restartIfWritable().catch(fatal);
        return;
      }
      const diskState = space === 'low' ? 'low' : 'ok';
      if (this.state.disk !== diskState) {
        const isLow = diskState === 'low';
        logMessage(
          isLow ? 'warn' : 'info',
          isLow ? 'little disk space is left: only deletes are taken' : 'there is disk space again',
        );
        this.#dispatch({ kind: 'disk', state: diskState });
      }
      // Compact sooner at both `short` and `low`. `short` is the early warning: writes are rejected only at `low`.
      const isSpaceScarce = space !== 'ok';
      if (this.#compaction.isDue(isSpaceScarce, this.#options.context.clock.monotonicMs())) this.#compact();
    }, fatal);
  }

  /**
   * Exits once the disk accepts writes again, so that the supervisor restarts the process. A restart is needed because
   * a log that was closed by a full disk cannot be reopened. The check is a test write, because under a quota the file
   * system reports free space even when writes fail.
   */
  async #restartIfWritable(): Promise<void> {
    const { logMessage, fatal, self, config, shim } = this.#options.context;
    if (shim.isDiskFull() || !(await probeWritable(config.ORRERY_DATA))) return;
    logMessage('warn', 'there is disk space again; this process ends, to be restarted');
    fatal(new OrreryError('disk-full', { node: self.node }));
  }

  #compact(): void {
    const { logMessage, clock } = this.#options.context;
    this.#compaction
      .run(clock.nowMs())
      .then(
        () => {
          logMessage('info', 'replaced the log by a snapshot');
          this.#checkSpace();
        },
        (error: unknown) => logMessage('warn', 'no snapshot; the log goes on', { reason: String(error) }),
      )
      .finally(() => (this.#isRewriting = false));
  }

  /** Verifies the log on disk. If it is corrupt, replaces it with a snapshot of the intact state in memory. */
  async #scrubDisk(): Promise<void> {
    const { storage, report, self } = this.#options;
    const reason = await damageOf(storage.log);
    if (reason === null || this.#isRewriting) return;
    this.#isRewriting = true;
    this.#options.context.logMessage('error', 'the log is damaged', { reason });
    const damage = { shard: null, epoch: 0, key: null, place: 'disk', remedy: 'log-rewritten', reason } as const;
    report({ t: 'corrupt', node: self.node, ...damage });
    this.#compact();
  }
}

function isRequest(message: { t: string }): message is ClientRequest {
  return message.t === 'put' || message.t === 'get' || message.t === 'delete' || message.t === 'list';
}
