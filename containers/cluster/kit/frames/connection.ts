/**
 * A framed connection over a TCP socket: ordered frames, request/reply matching, and injected faults. A request's head
 * has an `id`, which the reply repeats as `re`.
 */
import type { Socket } from 'node:net';
import { ChurnMap } from '../../algorithms/churn-map.ts';
import { OrreryError, toOrreryError } from '../../../shared/protocol/errors.ts';
import type { FaultShim } from '../fault-shim.ts';
import { encodeFrame, FRAME_BYTES_MAX, FrameDecoder } from './frames.ts';
import { memoryLimitBytes } from '../memory-limit.ts';
import type { Clock, FrameConnection, Frame, FrameHead } from '../ports.ts';
import { ShimLane } from '../shim-lane.ts';
import { atTurnEnd } from '../turn-end.ts';

/** Frame type of a ping. The connection replies with PONG itself, without calling the frame listener. */
export const PING = 'ping';
const PONG = 'pong';

/** Send buffer limit. A peer that exceeds it has stopped reading and is disconnected. */
const BUFFERED_BYTES_MAX = Math.min(64 * 1024 * 1024, Math.max(2 * FRAME_BYTES_MAX, memoryLimitBytes() / 16));
/** Frame size limit before authentication: enough for a hello. */
const UNAUTHENTICATED_FRAME_BYTES_MAX = 64 * 1024;
/** Time for the peer to read the remaining frames after a close. */
const LINGER_MS = 1_000;

type Pending = { resolve(frame: Frame): void; reject(error: OrreryError): void; cancelTimer(): void };

export type SocketConnectionOptions = { socket: Socket; shim: FaultShim; clock: Clock };

export class SocketConnection implements FrameConnection {
  /** The peer's node name; null until it is authenticated. */
  peer: string | null = null;
  /** Number of chunks received; the dialer uses it to detect a silent peer. */
  received = 0;
  readonly #socket: Socket;
  readonly #shim: FaultShim;
  readonly #clock: Clock;
  /** Queues that apply injected faults to frames, one per direction. Frames bypass a queue while it is `clear`. */
  readonly #outgoing: ShimLane;
  readonly #incoming: ShimLane;
  readonly #pending = new ChurnMap<number, Pending>();
  readonly #closeListeners: ((reason: string) => void)[] = [];
  readonly #decoder = new FrameDecoder();
  #frameListener: ((frame: Frame) => void) | null = null;
  /** Frames received before a listener was set. */
  #undelivered: Frame[] = [];
  #unsent: Uint8Array[] = [];
  #lastId = 0;
  #closedReason: string | null = null;

  constructor({ socket, shim, clock }: SocketConnectionOptions) {
    this.#socket = socket;
    this.#shim = shim;
    this.#clock = clock;
    this.#outgoing = new ShimLane(shim, clock, 'out');
    this.#incoming = new ShimLane(shim, clock, 'in');
    this.#decoder.limitBytes = UNAUTHENTICATED_FRAME_BYTES_MAX;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Uint8Array) => this.#receive(chunk));
    socket.on('end', () => this.#shutDown('the peer closed the connection'));
    socket.on('error', (error) => this.#shutDown(error.message));
    socket.on('close', () => this.#shutDown('the connection was lost'));
  }

  get open(): boolean {
    return this.#closedReason === null;
  }

  /**
   * Marks the peer as authenticated. From then on, injected faults apply to the connection and frames may have the full
   * size. Also removes the handshake's frame listener; frames are buffered until `onFrame` sets a new one.
   */
  accept(peer: string): void {
    this.peer = peer;
    this.#decoder.limitBytes = FRAME_BYTES_MAX;
    this.#frameListener = null;
    this.#shim.connections.add(peer, this);
  }

  /** Queues a frame ahead of all unwritten ones, so that the welcome is sent first. */
  sendFirst(head: FrameHead): void {
    this.#queue(encodeFrame(head), true);
  }

  send(head: FrameHead, body?: Uint8Array): void {
    if (this.#closedReason !== null) return;
    const bytes = encodeFrame(head, body);
    if (this.peer === null || this.#outgoing.clear) this.#queue(bytes);
    else this.#outgoing.enter(this.peer, () => this.#queue(bytes));
  }

  request(head: FrameHead, options: { timeoutMs: number; body?: Uint8Array | undefined }): Promise<Frame> {
    if (this.#closedReason !== null) {
      return Promise.reject(new OrreryError('unreachable', { peer: this.peer ?? 'the peer' }));
    }
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      const cancelTimer = this.#clock.after(options.timeoutMs, () => {
        this.#pending.delete(id);
        reject(new OrreryError('outcome-unknown', { peer: this.peer ?? 'the peer', ms: options.timeoutMs }));
      });
      this.#pending.set(id, { resolve, reject, cancelTimer });
      try {
        this.send({ ...head, id }, options.body);
      } catch (error) {
        this.#pending.delete(id);
        cancelTimer();
        reject(toOrreryError(error));
      }
    });
  }

  reply(to: Frame, head: FrameHead, body?: Uint8Array): void {
    if (to.head.id === undefined) return;
    this.send({ ...head, re: to.head.id }, body);
  }

  onFrame(listener: (frame: Frame) => void): void {
    this.#frameListener = listener;
    const early = this.#undelivered;
    this.#undelivered = [];
    for (const frame of early) this.#deliver(frame);
  }

  onClose(listener: (reason: string) => void): void {
    if (this.#closedReason === null) this.#closeListeners.push(listener);
    else listener(this.#closedReason);
  }

  close(reason = 'closed'): void {
    if (this.#closedReason !== null) return;
    this.#flush();
    this.#shutDown(reason);
  }

  #queue(bytes: Uint8Array, first = false): void {
    if (this.#closedReason !== null) return;
    if (first) this.#unsent.unshift(bytes);
    else this.#unsent.push(bytes);
    // Coalesce all frames of this event loop turn into one write.
    if (this.#unsent.length === 1) atTurnEnd(() => this.#flush());
  }

  #flush(): void {
    if (this.#unsent.length === 0 || this.#closedReason !== null) return;
    const frames = this.#unsent;
    const [first] = frames;
    this.#unsent = [];
    this.#socket.write(frames.length === 1 && first !== undefined ? first : Buffer.concat(frames));
    if (this.#socket.writableLength > BUFFERED_BYTES_MAX) this.#shutDown('the peer does not read');
  }

  #receive(chunk: Uint8Array): void {
    this.received += 1;
    if (this.#closedReason !== null) return;
    let frames: Frame[];
    try {
      frames = this.#decoder.push(chunk);
    } catch (error) {
      return this.#shutDown(toOrreryError(error).message);
    }
    for (const frame of frames) {
      if (this.#closedReason !== null) return;
      if (this.peer === null || this.#incoming.clear) this.#deliver(frame);
      else this.#incoming.enter(this.peer, () => this.#deliver(frame));
    }
  }

  #deliver(frame: Frame): void {
    const { re } = frame.head;
    if (re !== undefined) {
      const pending = this.#pending.get(re);
      this.#pending.delete(re);
      pending?.cancelTimer();
      pending?.resolve(frame);
      return;
    }
    // Respond to pings here. A ping either measures the link to a peer or is a keepalive (`isIdle`); keepalives are not
    // counted. Injected faults apply to pings as to any other frame.
    if (frame.head.t === PING && this.peer !== null) {
      if (frame.head['isIdle'] !== true) this.#shim.connections.recordPing(this.peer);
      return this.reply(frame, { t: PONG });
    }
    if (this.#frameListener === null) {
      this.#undelivered.push(frame);
      return;
    }
    try {
      this.#frameListener(frame);
    } catch (error) {
      // An OrreryError means that the peer sent an invalid frame, so disconnect it. Any other error is a bug in this
      // process and is rethrown.
      if (!(error instanceof OrreryError)) throw error;
      this.close(error.message);
    }
  }

  #shutDown(reason: string): void {
    if (this.#closedReason !== null) return;
    this.#closedReason = reason;
    this.#incoming.clearAll();
    this.#outgoing.clearAll();
    this.#unsent = [];
    this.#undelivered = [];
    this.#endSocket();
    const pending = [...this.#pending.values()];
    this.#pending.clear();
    for (const { cancelTimer, reject } of pending) {
      cancelTimer();
      reject(new OrreryError('outcome-unknown', { peer: this.peer ?? 'the peer', reason }));
    }
    for (const listener of this.#closeListeners) listener(reason);
  }
  #endSocket(): void {
    const socket = this.#socket;
    if (socket.connecting || !socket.writable) {
      socket.destroy();
      return;
    }
    const cancelTimer = this.#clock.after(LINGER_MS, () => socket.destroy());
    socket.on('close', cancelTimer);
    socket.end(() => socket.destroy());
  }
}
