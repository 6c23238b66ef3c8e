/**
 * The simulated network, with TCP semantics. Messages on a connection arrive in order. A cut link holds them back, as
 * TCP retransmission would, until the link heals or the connection breaks. A link's `effects` (such as loss or delay)
 * apply to whole messages, as in the production fault shim.
 *
 * Each start of a node has a new process number; `processNumber` is null while the node is down. Callbacks run through
 * the node's `enter`, which holds them while the node is paused and drops them if their process has exited.
 */
import type { SeededRandom } from '../../shared/algorithms/seeded-random.ts';
import { copiesOf, delayMsOf, type MessageEffect } from '../../shared/protocol/message-effects.ts';
import { plainCopy } from './plain-copy.ts';
import type { World } from './world.ts';

export type NetworkOptions = {
  delayMsMin: number;
  /** Mean of the exponentially distributed delay that is added to `delayMsMin`. */
  delayMsMean: number;
  /** Fraction of messages that get an extra queueing delay of up to `slowMsMax`. */
  slowRatio: number;
  slowMsMax: number;
};

export type LinkFault = { isCut: boolean; effects: readonly MessageEffect[] };

type Process = { node: string; process: number };

const NO_FAULT: LinkFault = { isCut: false, effects: [] };
const CONNECT_TIMEOUT_MS = 1_000;
const END_OF_STREAM = Symbol('end of stream');

export class Network {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #options: NetworkOptions;
  readonly #faults = new Map<string, LinkFault>();
  /** Both ends of each connection. */
  readonly #ends = new Set<ConnectionEnd>();
  messages = 0;

  constructor(world: World, random: SeededRandom, options: NetworkOptions) {
    this.#world = world;
    this.#random = random;
    this.#options = options;
  }

  /**
   * Opens a connection from a node's process to the node `to`. `accept` runs on `to` and returns its welcome message,
   * or null to refuse. `failed` is called if `to` is down, is unreachable or refuses.
   */
  dial(
    from: Process,
    to: string,
    accept: (end: ConnectionEnd) => unknown,
    opened: (end: ConnectionEnd) => void,
    failed: () => void,
  ): void {
    const dialler = this.#world.node(from.node);
    const acceptor = this.#world.node(to);
    const fail = (afterMs: number) => void this.#world.schedule(afterMs, () => dialler.enter(from.process, failed));
    if (this.isCut(from.node, to)) {
      fail(CONNECT_TIMEOUT_MS);
      return;
    }
    this.#world.schedule(this.delayMs(from.node, to), () => {
      // Give up if the connecting process has died in the meantime. Its connection would be reset at once anyway.
      if (dialler.processNumber !== from.process) return;
      const process = acceptor.processNumber;
      if (process === null) {
        fail(this.delayMs(to, from.node));
        return;
      }
      const diallerEnd = new ConnectionEnd(this, from);
      const acceptorEnd = new ConnectionEnd(this, { node: to, process });
      diallerEnd.other = acceptorEnd;
      acceptorEnd.other = diallerEnd;
      for (const end of this.#ends) if (!end.isOpen && !end.other.isOpen) this.#ends.delete(end);
      this.#ends.add(diallerEnd).add(acceptorEnd);
      // The first message is the welcome, which completes the handshake. A close before it is a failure.
      diallerEnd.onClose = failed;
      diallerEnd.onMessage = () => {
        diallerEnd.onClose = () => undefined;
        opened(diallerEnd);
      };
      acceptor.enter(process, () => {
        if (!acceptorEnd.isOpen) return;
        const welcome = accept(acceptorEnd);
        if (welcome === null) acceptorEnd.close();
        // Send the welcome with `deliver` instead of `send`, because injected loss and duplication apply only after the
        // handshake.
        else this.deliver(acceptorEnd, plainCopy(welcome));
      });
    });
  }

  /** Whether the link between two nodes is cut in either direction, so that no connection can be opened. */
  isCut(one: string, other: string): boolean {
    return this.#fault(one, other).isCut || this.#fault(other, one).isCut;
  }

  #fault(from: string, to: string): LinkFault {
    return this.#faults.get(`${from}>${to}`) ?? NO_FAULT;
  }

  /** Changes the faults on one direction of a link. Held messages are released when the cut ends. */
  setFault(from: string, to: string, change: Partial<LinkFault>): void {
    this.#faults.set(`${from}>${to}`, { ...this.#fault(from, to), ...change });
    if (change.isCut !== false) return;
    for (const end of this.#ends) if (end.node === from && end.peer === to) this.#release(end);
  }

  healAll(): void {
    this.#faults.clear();
    for (const end of this.#ends) this.#release(end);
  }

  #release(end: ConnectionEnd): void {
    for (const message of end.held.splice(0)) this.deliver(end, message);
  }

  /** Resets the connections between two nodes. Both ends are notified, and messages in flight are lost. */
  breakConnections(a: string, b: string): void {
    for (const end of this.#ends) {
      if ((end.node === a && end.peer === b) || (end.node === b && end.peer === a)) this.#reset(end, 0, 1);
    }
  }

  /** Closes the connections of an exited process. With `isSilent`, its peers take several seconds to notice. */
  endProcess(node: string, isSilent: boolean): void {
    for (const end of this.#ends) {
      if (end.node !== node) continue;
      end.isOpen = false;
      if (isSilent) this.#reset(end.other, 1_000, 10_000);
      else this.deliver(end, END_OF_STREAM);
    }
  }

  /**
   * Called when a node starts. Peers may still have half-open connections to its previous process. These are now reset,
   * because the new process listens on the same port.
   */
  startProcess(node: string): void {
    for (const end of this.#ends) if (end.node === node && !end.isOpen) this.#reset(end.other, 1, 500);
  }

  #reset(end: ConnectionEnd, afterMsMin: number, afterMsMax: number): void {
    this.#world.schedule(this.#random.between(afterMsMin, afterMsMax), () =>
      this.#world.node(end.node).enter(end.process, () => end.closeByPeer()),
    );
  }

  delayMs(from: string, to: string): number {
    const { delayMsMin, delayMsMean, slowRatio, slowMsMax } = this.#options;
    const slowMs = this.#random.chance(slowRatio) ? this.#random.between(0, slowMsMax) : 0;
    const baseMs = delayMsMin + this.#random.exponential(delayMsMean);
    return baseMs + slowMs + delayMsOf(this.#fault(from, to).effects, this.#random.next);
  }

  /**
   * Randomly decides how many times a message sent now is delivered: 0 if it is lost, 2 or more if it is duplicated.
   */
  copies({ node, peer }: ConnectionEnd): number {
    return copiesOf(this.#fault(node, peer).effects, this.#random.next);
  }

  /** Delivers a message to the other end in FIFO order; a cut link holds it back. */
  deliver(end: ConnectionEnd, message: unknown): void {
    const { node, peer, other } = end;
    if (this.#fault(node, peer).isCut) {
      end.held.push(message);
      return;
    }
    const { nowMs } = this.#world;
    end.arrivesMs = Math.max(end.arrivesMs, nowMs + this.delayMs(node, peer));
    this.messages += 1;
    this.#world.schedule(end.arrivesMs - nowMs, () => {
      if (!other.isOpen) return;
      this.#world.node(peer).enter(other.process, () => {
        if (message === END_OF_STREAM) other.closeByPeer();
        else if (other.isOpen) other.onMessage(message);
      });
    });
  }
}

/** One end of a simulated connection. */
export class ConnectionEnd {
  readonly node: string;
  readonly process: number;
  readonly #network: Network;
  /** The peer's end of this connection. */
  other: ConnectionEnd = this;
  isOpen = true;
  /** Messages sent while the link was cut, to be delivered when it heals. */
  readonly held: unknown[] = [];
  /** Arrival time of the last message sent from this end. Later messages must not arrive before it. */
  arrivesMs = 0;
  /**
   * Listener for incoming messages. Set it and `onClose` as soon as the connection opens; no message arrives earlier.
   */
  onMessage: (message: unknown) => void = () => undefined;
  onClose: () => void = () => undefined;

  constructor(network: Network, { node, process }: Process) {
    this.#network = network;
    this.node = node;
    this.process = process;
  }

  get peer(): string {
    return this.other.node;
  }

  send(message: unknown): void {
    if (!this.isOpen) return;
    for (let copies = this.#network.copies(this); copies > 0; copies -= 1)
      this.#network.deliver(this, plainCopy(message));
  }

  /** Closes this end now, and the other one after the network delay. Does not call this end's `onClose`. */
  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#network.deliver(this, END_OF_STREAM);
  }

  closeByPeer(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.onClose();
  }
}
