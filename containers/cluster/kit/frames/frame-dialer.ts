/** Keeps one connection to an address open: connects, sends a hello, reconnects when it is lost. */
import { connect } from 'node:net';
import type { Role } from '../../../shared/protocol/roles.ts';
import type { Random } from '../../../shared/protocol/step.ts';
import { PING, SocketConnection } from './connection.ts';
import type { FaultShim } from '../fault-shim.ts';
import { HANDSHAKE_TIMEOUT_MS, helloFrame, drawHandshakeLoss, type Self } from './handshake.ts';
import type { Clock, FrameConnection, FrameHead } from '../ports.ts';

const BACKOFF_MS_MIN = 50;
const BACKOFF_MS_MAX = 2_000;
/**
 * Interval between keepalive checks. The connection is closed after more than `SILENT_CHECKS_MAX` consecutive checks in
 * which nothing was received.
 */
const KEEPALIVE_INTERVAL_MS = 2_000;
const SILENT_CHECKS_MAX = 10;
/** Growth factor of the reconnect delay. It is low because nodes start together, so the peer is usually up soon. */
const BACKOFF_FACTOR = 1.5;

export type DialerOptions = {
  /** `host:port`. */
  address: string;
  /**
   * The peer that is expected at `address`; the connection is closed if another one responds. The handshake proves only
   * that the peer belongs to the cluster, and a stopped node's address may be reassigned to another of its nodes.
   */
  peer: { role: Role; node?: string };
  self: Self;
  /** Returns the `info` field of the hello frame. Called for every connection attempt. */
  info(): Record<string, unknown>;
  shim: FaultShim;
  clock: Clock;
  random: Random;
  /** Called when the handshake is complete. Must set the connection's listeners synchronously. */
  onOpen(connection: FrameConnection, welcome: FrameHead): void;
  /** Called when an established connection is lost. */
  onClosed(reason: string): void;
  onRefused(code: string, reason: string): void;
};

/** Dials immediately, and redials with backoff whenever the connection is lost. */
export class FrameDialer {
  #established: SocketConnection | null = null;
  readonly #options: DialerOptions;
  /** The current connection, even if its handshake is not complete. */
  #attempt: SocketConnection | null = null;
  /** Name of the expected peer; the master and the headnode are named after their role. */
  #peerName: string;
  #backoffMs = BACKOFF_MS_MIN;
  #closed = false;
  #cancelRedial = (): void => {};

  constructor(options: DialerOptions) {
    this.#options = options;
    this.#peerName = options.peer.node ?? options.peer.role;
    this.#dial();
  }

  /** The connection, or null until the handshake completes. */
  connection(): FrameConnection | null {
    return this.#established;
  }

  #dial(): void {
    const { address, clock, shim, self } = this.#options;
    const colon = address.lastIndexOf(':');
    const socket = connect({ host: address.slice(0, colon), port: Number(address.slice(colon + 1)) });
    const connection = new SocketConnection({ socket, shim, clock });
    this.#attempt = connection;
    const cancelTimer = clock.after(HANDSHAKE_TIMEOUT_MS, () => connection.close('no welcome came'));
    connection.onClose((reason) => {
      cancelTimer();
      this.#onConnectionClosed(connection, reason);
    });
    connection.onFrame((frame) => {
      cancelTimer();
      this.#onHandshakeReply(connection, frame.head);
    });
    socket.on('connect', () => {
      if (drawHandshakeLoss(shim, this.#peerName)) connection.close('lost by a fault');
      else connection.send(helloFrame(self, this.#options.info()));
    });
  }

  close(): void {
    this.#closed = true;
    this.#cancelRedial();
    this.#attempt?.close('the node stops');
  }

  #onHandshakeReply(connection: SocketConnection, head: FrameHead): void {
    const { shim, peer } = this.#options;
    if (head.t === 'welcome' && typeof head['node'] === 'string') {
      const isWrongPeer = head['role'] !== peer.role || (peer.node !== undefined && head['node'] !== peer.node);
      if (isWrongPeer) return connection.close(`${head['node']} answered instead of ${peer.node ?? `a ${peer.role}`}`);
      // `#dial` applied injected packet loss for the expected peer name. Loss is configured per name, so apply it again
      // if the peer turns out to have another name.
      if (head['node'] !== this.#peerName && drawHandshakeLoss(shim, head['node']))
        return connection.close('lost by a fault');
      this.#peerName = head['node'];
      connection.accept(head['node']);
      this.#established = connection;
      this.#backoffMs = BACKOFF_MS_MIN;
      this.#keepAlive(connection);
      return this.#options.onOpen(connection, head);
    }
    if (head.t === 'refused') {
      this.#backoffMs = BACKOFF_MS_MAX;
      this.#options.onRefused(String(head['code']), String(head['reason']));
    }
    connection.close('the peer said no welcome');
  }

  /**
   * Keepalive: closes a connection that receives nothing, not even a ping reply. If the peer's host is gone or its
   * address has changed, TCP alone would keep retrying for about 15 minutes.
   */
  #keepAlive(connection: SocketConnection): void {
    let { received } = connection;
    let silentChecks = 0;
    const stop = this.#options.clock.every(KEEPALIVE_INTERVAL_MS, () => {
      silentChecks = connection.received === received ? silentChecks + 1 : 0;
      received = connection.received;
      if (silentChecks > SILENT_CHECKS_MAX) connection.close('the peer is silent');
      else if (silentChecks > 0)
        connection.request({ t: PING, isIdle: true }, { timeoutMs: KEEPALIVE_INTERVAL_MS }).catch(() => undefined);
    });
    connection.onClose(stop);
  }

  #onConnectionClosed(connection: SocketConnection, reason: string): void {
    const wasOpen = this.#established === connection;
    this.#established = null;
    this.#attempt = null;
    if (!this.#closed) {
      const delayMs = this.#backoffMs * (0.5 + this.#options.random() / 2);
      this.#backoffMs = Math.min(this.#backoffMs * BACKOFF_FACTOR, BACKOFF_MS_MAX);
      this.#cancelRedial = this.#options.clock.after(delayMs, () => this.#dial());
    }
    if (wasOpen) this.#options.onClosed(reason);
  }
}
