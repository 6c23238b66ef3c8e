/** Runs the headnode's core in the simulator; the counterpart of headnode/service.ts and peers.ts. */
import { exhaustive } from '../../../shared/protocol/step.ts';
import type { DatanodeInfo, DatanodeMessage } from '../../protocol/store-messages.ts';
import type { ShardView } from '../../../shared/protocol/stream.ts';
import { createHeadnode, headnodeEntries, replayHeadnode, stepHeadnode } from '../../headnode/core.ts';
import type { HeadnodeOptions } from '../../headnode/core.ts';
import { isForeignVolume, sumOfEpochs, TICK_INTERVAL_MS } from '../../headnode/membership-core.ts';
import type { HeadnodeEffect, HeadnodeEntry, HeadnodeEvent, HeadnodeState } from '../../headnode/types.ts';
import { steadyTime } from '../../kit/clock.ts';
import type { FrameHead } from '../../kit/ports.ts';
import { runCore, type CoreObservation, type SimShellEffect, type CoreHooks } from '../core-runner.ts';
import type { Host } from '../host.ts';
import type { ConnectionEnd } from '../network.ts';
import { plainCopy } from '../plain-copy.ts';
import type { Boot, SimProcess } from '../sim-node.ts';
import { Exchange } from './exchange.ts';
import { heartbeat } from '../../../shared/protocol/heartbeat.ts';

export type HeadnodeObservation = CoreObservation<'headnode', HeadnodeState, HeadnodeEvent, HeadnodeEffect>;

export type HeadnodeSimulation = CoreHooks<'headnode', HeadnodeState, HeadnodeEvent, HeadnodeEffect> & {
  options: HeadnodeOptions;
  probeTimeoutMs: number;
  snapshotEntries: number;
};

export const bootHeadnode =
  (simulation: HeadnodeSimulation): Boot<HeadnodeEntry> =>
  (host) =>
    new HeadnodeProcess(host, simulation);

type DatanodeHello = { node: string; role: string; incarnation: number; info: DatanodeInfo };

class HeadnodeProcess implements SimProcess {
  readonly #host: Host<HeadnodeEntry>;
  readonly #simulation: HeadnodeSimulation;
  readonly #state: HeadnodeState;
  readonly #dispatch: (event: HeadnodeEvent) => void;
  readonly #datanodes = new Map<string, Exchange>();
  readonly #routers = new Set<Exchange>();
  #entriesSinceSnapshot = 0;

  constructor(host: Host<HeadnodeEntry>, simulation: HeadnodeSimulation) {
    const nowMs = steadyTime(host);
    this.#host = host;
    this.#simulation = simulation;
    this.#state = createHeadnode(simulation.options);
    const snapshot = (host.log.snapshot ?? []) as HeadnodeEntry[];
    for (const entry of [...snapshot, ...host.entries()]) replayHeadnode(this.#state, plainCopy(entry), nowMs());
    const append = (entries: readonly HeadnodeEntry[], whenDurable: () => void) => {
      this.#entriesSinceSnapshot += entries.length;
      host.append(entries, whenDurable);
    };
    const core = { role: 'headnode', step: stepHeadnode, state: this.#state } as const;
    this.#dispatch = runCore(host, { ...core, execute: this.#execute, append }, simulation);
    host.every(TICK_INTERVAL_MS, () => this.#tick());
  }

  accept(end: ConnectionEnd, hello: unknown): unknown {
    const { role, ...datanode } = hello as DatanodeHello;
    if (role === 'datanode' && isForeignVolume(this.#state, datanode.node, datanode.info)) return null;
    const exchange = new Exchange(end, this.#host.after);
    // Any peer other than a datanode is a router: a client of the record store, which needs the views to find each
    // shard's primary. Both `#accept…` methods delay their first message, so that the `welcome` below goes out first.
    if (role === 'datanode') this.#acceptDatanode(exchange, datanode);
    else this.#acceptRouter(exchange);
    return { t: 'welcome' };
  }

  engineEvent(node: string, type: 'exited' | 'started', atMs: number): void {
    this.#dispatch({ kind: 'engine-event', node, type, atMs });
  }

  /** Handles an operator command. */
  request(command: unknown, respond: (response: unknown) => void): void {
    this.#dispatch(command as HeadnodeEvent);
    respond({ status: 202 });
  }

  #acceptRouter(exchange: Exchange): void {
    this.#routers.add(exchange);
    exchange.onClose = () => this.#routers.delete(exchange);
    const sendAll = () => exchange.send(viewsMessage([...this.#state.announced.values()]));
    this.#host.after(0, sendAll);
    exchange.onFrame = (head) => {
      // A different sum of epochs means that the router's views are out of date.
      if (head['epochSum'] !== sumOfEpochs(this.#state.announced.values())) sendAll();
    };
  }

  #acceptDatanode(exchange: Exchange, { node, incarnation, info }: Omit<DatanodeHello, 'role'>): void {
    const previous = this.#datanodes.get(node);
    this.#datanodes.set(node, exchange);
    previous?.close();
    exchange.onFrame = (head) => {
      if (head.t === 'heartbeat')
        this.#dispatch({ kind: 'heartbeat', node, beat: heartbeat.parse(head), epochSum: Number(head['epochSum']) });
      else this.#dispatch({ kind: 'message', from: node, message: head as unknown as DatanodeMessage });
    };
    exchange.onClose = () => {
      // A newer connection has replaced this one.
      if (this.#datanodes.get(node) !== exchange) return;
      this.#datanodes.delete(node);
      this.#dispatch({ kind: 'disconnected', node, incarnation });
    };
    this.#host.after(0, () => this.#dispatch({ kind: 'hello', node, incarnation, info }));
  }

  readonly #execute = (effect: SimShellEffect<HeadnodeEffect>): void => {
    switch (effect.kind) {
      case 'announce':
        for (const exchange of [...this.#datanodes.values(), ...this.#routers])
          exchange.send(viewsMessage(effect.views));
        return;
      case 'send-views':
        this.#datanodes.get(effect.to)?.send(viewsMessage(effect.views));
        return;
      case 'send':
        this.#datanodes.get(effect.to)?.send(effect.message);
        return;
      case 'probe': {
        const { node, incarnation } = effect;
        this.#host.probe(effect.address, this.#simulation.probeTimeoutMs, (probed) =>
          this.#dispatch({ kind: 'probed', node, incarnation, isAlive: probed?.incarnation === incarnation }),
        );
        return;
      }
      case 'publish':
        this.#host.record(effect.event.type, () => JSON.stringify(effect.event));
        return;
      case 'beat':
        return;
      default:
        exhaustive(effect);
    }
  };

  #tick(): void {
    this.#dispatch({ kind: 'tick' });
    if (this.#entriesSinceSnapshot < this.#simulation.snapshotEntries) return;
    this.#entriesSinceSnapshot = 0;
    this.#host.log.writeSnapshot(this.#host.log.lastIndex, headnodeEntries(this.#state));
  }
}

const viewsMessage = (views: ShardView[]): FrameHead => ({ t: 'views', views, addresses: {} });
