/** Runs the datanode's core in the simulator; the counterpart of datanode/service.ts and headnode-link.ts. */
import { nextIncarnation } from '../../algorithms/incarnation.ts';
import { exhaustive } from '../../../shared/protocol/step.ts';
import type { ClientRequest, HeadnodeMessage, PeerMessage } from '../../protocol/store-messages.ts';
import { createDatanode, isFromPrimary, stepDatanode } from '../../datanode/core.ts';
import { PrimaryConnections } from '../../datanode/primary-connections.ts';
import { decodeLogEntry, encodeLogEntry, encodeSnapshot, finishReplay, replay } from '../../datanode/recovery-core.ts';
import type {
  DatanodeEffect,
  DatanodeEvent,
  DatanodeSettings,
  DatanodeState,
  DatanodeLogEntry,
} from '../../datanode/types.ts';
import { epochSum, newestEpoch } from '../../datanode/views-core.ts';
import type { FrameHead } from '../../kit/ports.ts';
import { runCore, type CoreObservation, type SimShellEffect, type CoreHooks } from '../core-runner.ts';
import type { Host } from '../host.ts';
import type { ConnectionEnd } from '../network.ts';
import type { Boot, SimProcess } from '../sim-node.ts';
import { Exchange, keepLinked, linksOf, type SimLink } from './exchange.ts';
import { NO_VITALS } from '../../../shared/protocol/heartbeat.testing.ts';

export type DatanodeObservation = CoreObservation<'datanode', DatanodeState, DatanodeEvent, DatanodeEffect>;

export type DatanodeSimulation = CoreHooks<'datanode', DatanodeState, DatanodeEvent, DatanodeEffect> & {
  settings: Omit<DatanodeSettings, 'node'>;
  headnode: string;
  /** The datanode's failure domain. */
  domain?: string;
  heartbeatIntervalMs: number;
  tickMs: number;
  /** The log is compacted to a snapshot after this many entries. */
  snapshotEntries: number;
  /**
   * Called with the state that was rebuilt from the log. Tests alter the state here to inject a bug that an invariant
   * must catch.
   */
  rebuilt?: ((state: DatanodeState) => void) | undefined;
};

export const bootDatanode =
  (simulation: DatanodeSimulation): Boot<Uint8Array> =>
  (host) =>
    new DatanodeProcess(host, simulation);

class DatanodeProcess implements SimProcess {
  readonly #host: Host<Uint8Array>;
  readonly #simulation: DatanodeSimulation;
  readonly #state: DatanodeState;
  readonly #dispatch: (event: DatanodeEvent) => void;
  /** Returns the outgoing connection to another datanode, opening it on first use. */
  readonly #linkTo: (node: string) => SimLink;
  /** Incoming connections from primaries, on which this node replies as a follower. */
  readonly #primaries = new PrimaryConnections<Exchange>();
  readonly #pendingRequests = new Map<number, { exchange: Exchange; head: FrameHead }>();
  #headnode: SimLink | null = null;
  #incarnation: number;
  #seq = 0;
  #lastRequestId = 0;
  /** Set once the disk has filled up. The process then stays read-only. */
  #isLogClosed = false;
  #entriesSinceSnapshot = 0;

  constructor(host: Host<Uint8Array>, simulation: DatanodeSimulation) {
    this.#host = host;
    this.#simulation = simulation;
    this.#incarnation = host.incarnation;
    this.#state = rebuild(host, simulation);
    const core = { role: 'datanode', step: stepDatanode, state: this.#state } as const;
    this.#dispatch = runCore(host, { ...core, execute: this.#execute, append: this.#append }, simulation);
    this.#linkTo = linksOf(
      host,
      () => ({ node: host.node, role: 'datanode' }),
      (exchange, node) => {
        exchange.onFrame = (head) => this.#onPeerFrame(node, head);
        this.#dispatch({ kind: 'peer-up', node });
      },
    );
    // `state.store` is the volume id. An empty volume has none yet, so create one and log it before joining.
    if (this.#state.store !== '') this.#join();
    else {
      this.#state.store = `store of ${host.node} ${host.incarnation}`;
      host.append([this.#identity()], () => this.#join());
    }
  }

  accept(end: ConnectionEnd, hello: unknown): unknown {
    // Refuse connections until the volume id is durable and the node has begun to join.
    if (this.#headnode === null) return null;
    const { node, role } = hello as { node: string; role: string };
    const exchange = new Exchange(end, this.#host.after);
    exchange.onFrame = (head) => {
      if (isRequest(head)) this.#request(exchange, head);
      else if (role === 'datanode') {
        this.#primaries.received(node, exchange);
        this.#onPeerFrame(node, head);
      }
    };
    exchange.onClose = () => this.#primaries.closed(node, exchange);
    return { t: 'welcome' };
  }

  probe(): { incarnation: number } {
    return { incarnation: this.#incarnation };
  }

  #identity(): Uint8Array {
    return encodeLogEntry({ kind: 'identity', store: this.#state.store });
  }

  #join(): void {
    const { headnode, heartbeatIntervalMs, tickMs, domain } = this.#simulation;
    const { node } = this.#host;
    this.#host.every(tickMs, () => this.#dispatch({ kind: 'tick' }));
    this.#host.every(heartbeatIntervalMs, () => this.#beat());
    const hello = () => {
      const { store } = this.#state;
      const info = { store, framesAddress: node, probeAddress: node, epoch: newestEpoch(this.#state), domain };
      return { node, role: 'datanode', incarnation: this.#incarnation, info };
    };
    this.#headnode = keepLinked(this.#host, headnode, hello, (exchange) => {
      exchange.onFrame = (head) => this.#onHeadnodeFrame(exchange, head);
      if (this.#isLogClosed) this.#reportDiskFull();
      this.#beat();
    });
  }

  #beat(): void {
    this.#seq += 1;
    const counts = { incarnation: this.#incarnation, seq: this.#seq, inFlight: this.#pendingRequests.size };
    this.#report({ t: 'heartbeat', ...counts, ...NO_VITALS, epochSum: epochSum(this.#state) });
  }

  #onPeerFrame(from: string, head: FrameHead): void {
    this.#dispatch({ kind: 'peer', from, message: head as unknown as PeerMessage });
  }

  #onHeadnodeFrame(exchange: Exchange, head: FrameHead): void {
    // The headnode rejected this incarnation. Reconnect with a number above the one that it knows.
    if (head.t === 'outdated') {
      this.#incarnation = nextIncarnation(this.#host.nowMs(), this.#incarnation, Number(head['known']));
      this.#seq = 0;
      exchange.close();
      return;
    }
    const { t, ...message } = head as unknown as Exclude<HeadnodeMessage, { t: 'verify' }>;
    // The shard is to be copied to `node`, so start connecting to it.
    if ('node' in message) this.#linkTo(message.node);
    this.#dispatch({ kind: t, ...message } as DatanodeEvent);
  }

  #request(exchange: Exchange, head: FrameHead & ClientRequest): void {
    this.#lastRequestId += 1;
    this.#pendingRequests.set(this.#lastRequestId, { exchange, head });
    const { id: _, ...request } = head;
    this.#dispatch({ kind: 'request', from: this.#lastRequestId, request: request as ClientRequest });
  }

  readonly #execute = (effect: SimShellEffect<DatanodeEffect>): void => {
    if (effect.kind === 'report') this.#report(effect.message);
    else if (effect.kind === 'send') {
      const { to, message } = effect;
      const exchange = isFromPrimary(message) ? this.#linkTo(to).exchange : this.#primaries.to(to);
      exchange?.send(message);
    } else if (effect.kind === 'respond') {
      const client = this.#pendingRequests.get(effect.to);
      this.#pendingRequests.delete(effect.to);
      client?.exchange.reply(client.head, effect.response);
    } else exhaustive(effect);
  };

  #report(message: FrameHead): void {
    this.#headnode?.exchange?.send(message);
  }

  #reportDiskFull(): void {
    this.#report({ t: 'disk-trouble', code: 'disk-full', reason: 'the simulated disk is full' });
  }

  /** Appends to the simulated log. After the disk fills up, the process is read-only and never calls `whenDurable`. */
  readonly #append = (entries: readonly DatanodeLogEntry[], whenDurable: () => void): void => {
    if (this.#host.log.isFull && !this.#isLogClosed) {
      this.#isLogClosed = true;
      this.#host.after(0, () => this.#dispatch({ kind: 'disk', state: 'failed' }));
      this.#reportDiskFull();
    }
    if (this.#isLogClosed) return;
    this.#host.append(entries.map(encodeLogEntry), whenDurable);
    this.#entriesSinceSnapshot += entries.length;
    if (this.#entriesSinceSnapshot >= this.#simulation.snapshotEntries) this.#host.after(0, () => this.#snapshot());
  };

  #snapshot(): void {
    if (this.#isLogClosed || this.#entriesSinceSnapshot < this.#simulation.snapshotEntries) return;
    this.#entriesSinceSnapshot = 0;
    const parts = [...encodeSnapshot(this.#state)];
    const { log } = this.#host;
    let index = 0;
    this.#host.append([this.#identity()], () => log.writeSnapshot(index, parts));
    // The snapshot covers the log up to the entry that was just appended. The callback above reads `index` only later,
    // when that entry is durable.
    index = log.appendedIndex;
  }
}

function rebuild(host: Host<Uint8Array>, simulation: DatanodeSimulation): DatanodeState {
  const state = createDatanode({ ...simulation.settings, node: host.node });
  const snapshot = (host.log.snapshot ?? []) as Uint8Array[];
  for (const bytes of [...snapshot, ...host.entries()]) replay(state, decodeLogEntry(bytes));
  finishReplay(state);
  simulation.rebuilt?.(state);
  return state;
}

function isRequest(head: FrameHead): head is FrameHead & ClientRequest {
  return head.t === 'put' || head.t === 'get' || head.t === 'delete' || head.t === 'list';
}
