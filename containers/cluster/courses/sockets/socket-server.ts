/**
 * TCP server for the course's protocol C on the headnode. It owns sockets and timers; session-core.ts parses the input.
 */
import { createServer, type Socket } from 'node:net';
import { listen } from '../../kit/listen.ts';
import type { HeadnodeService } from '../../headnode/service.ts';
import type { Clock } from '../../kit/ports.ts';
import type { RoleContext } from '../../kit/role-main.ts';
import { toOrreryError } from '../../../shared/protocol/errors.ts';
import type { ExternalStep } from '../../../shared/protocol/external.ts';
import type { Member } from '../../../shared/protocol/stream.ts';
import { GREETING_DELAY_MS, SocketSession, stepSession } from './session-core.ts';
import type { SessionEffect, SessionEvent } from './session-core.ts';
import { MessageStore, errorText } from './message-store.ts';
import {
  CHECK_INTERVAL_MS,
  checkSockets,
  endSocket,
  recordSocketHeartbeat,
  joinSocket,
  livingSockets,
  memberOfSocket,
} from './socket-members.ts';
import type { MembershipUpdate, SocketMembers } from './socket-members.ts';

const CONNECTIONS_MAX = 500;
/**
 * A peer that does not identify itself within this time is disconnected. An identified client may be silent for
 * longer.
 */
const UNIDENTIFIED_IDLE_MS = 60_000;
const IDENTIFIED_IDLE_MS = 15 * 60_000;
const KEEP_ALIVE_MS = 30_000;
/** A peer with this many unread bytes is disconnected. */
const UNREAD_BYTES_MAX = 1024 * 1024;
/**
 * After the server closes a connection, the peer has this long to read the last bytes before the socket is destroyed.
 */
const CLOSE_GRACE_MS = 2_000;

type SocketConnection = {
  id: number;
  socket: Socket;
  session: SocketSession;
  peer: string;
  /** Cancels the timer that detects a pause in the peer's input. */
  cancelPause: () => void;
  /** Cancels the `CLOSE_GRACE_MS` timer. */
  cancelEnd: () => void;
  /** The error that made the server close the connection; null after a normal close. */
  closeReason: string | null;
};

/** Starts the socket server. Returns null if no port is configured for it. */
export async function serveSockets(
  { config, clock }: RoleContext,
  service: HeadnodeService,
): Promise<{ port: number; close(): Promise<void> } | null> {
  const { ORRERY_PORT_SOCKETS: port, ORRERY_BIND: bind } = config;
  if (port === undefined) return null;
  const server = new SocketServer(clock, service);
  service.externalMembers = () => server.members();
  return server.serve(bind, port);
}

class SocketServer {
  readonly #clock: Clock;
  readonly #monitor: HeadnodeService['monitor'];
  readonly #messages: MessageStore;
  readonly #connections = new Map<number, SocketConnection>();
  readonly #members: SocketMembers = new Map();
  readonly #stopChecks: () => void;
  #lastConnectionId = 0;

  constructor(clock: Clock, { monitor, gateway }: HeadnodeService) {
    this.#clock = clock;
    this.#monitor = monitor;
    this.#messages = new MessageStore(gateway);
    this.#stopChecks = clock.every(CHECK_INTERVAL_MS, () => {
      if (this.#members.size > 0) this.#check();
    });
  }

  members(): Member[] {
    return [...this.#members.values()].map(memberOfSocket);
  }

  /** Starts listening. `close` ends all connections. */
  async serve(bind: string, port: number): Promise<{ port: number; close(): Promise<void> }> {
    // A client may half-close the connection and still read its responses.
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => this.#accept(socket));
    const boundPort = await listen(server, bind, port);
    return {
      port: boundPort,
      close: () =>
        new Promise((resolve) => {
          this.#stopChecks();
          server.close(() => resolve());
          for (const { socket } of this.#connections.values()) socket.destroy();
        }),
    };
  }

  #check(): void {
    this.#publish(checkSockets(this.#members, this.#nowMs()));
    // Disconnect datanodes that were removed after being dead for too long. They may rejoin on a new connection.
    for (const { id, session, socket } of this.#connections.values()) {
      if (session.role === 'datanode' && !this.#members.has(id)) socket.destroy();
    }
  }

  #accept(socket: Socket): void {
    const peer = peerOf(socket);
    socket.on('error', () => socket.destroy());
    if (this.#connections.size >= CONNECTIONS_MAX) {
      this.#noteStep({
        step: 'connected',
        ok: false,
        peer,
        reason: `there are ${CONNECTIONS_MAX} connections already`,
      });
      socket.end('Error: too many connections');
      return socket.destroySoon();
    }
    const id = ++this.#lastConnectionId;
    const connection: SocketConnection = {
      id,
      socket,
      session: new SocketSession(),
      peer,
      cancelPause: () => {},
      cancelEnd: () => {},
      closeReason: null,
    };
    this.#connections.set(id, connection);
    this.#noteStep({ step: 'connected', ok: true, peer });
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    socket.setTimeout(UNIDENTIFIED_IDLE_MS, () => this.#closeIdle(connection));
    const cancelGreeting = this.#clock.after(GREETING_DELAY_MS, () => this.#feed(connection, { kind: 'greeting-due' }));
    socket.on('data', (bytes: Buffer) => this.#feed(connection, { kind: 'bytes', bytes }));
    socket.on('end', () => this.#feed(connection, { kind: 'end' }));
    socket.on('close', () => {
      cancelGreeting();
      connection.cancelPause();
      connection.cancelEnd();
      connection.session.over = true;
      this.#connections.delete(id);
      this.#publish(endSocket(this.#members, id, this.#nowMs()));
      const { closeReason } = connection;
      this.#noteStep({
        step: 'closed',
        ok: closeReason === null,
        peer,
        ...(closeReason !== null && { reason: closeReason }),
      });
    });
  }

  #feed(connection: SocketConnection, event: SessionEvent): void {
    if (event.kind !== 'greeting-due') connection.cancelPause();
    for (const effect of stepSession(connection.session, event)) this.#execute(connection, effect);
    const { socket, session } = connection;
    // Backpressure: stop reading from the socket while a message is being stored.
    if (session.storing) socket.pause();
    else if (socket.isPaused()) socket.resume();
  }

  #execute(connection: SocketConnection, effect: SessionEffect): void {
    const { socket, peer, id } = connection;
    switch (effect.kind) {
      case 'write':
        return this.#write(connection, effect.text);
      case 'await-pause':
        connection.cancelPause = this.#clock.after(effect.ms, () => this.#feed(connection, { kind: 'pause' }));
        return;
      case 'store':
        this.#store(connection, effect.bytes).catch(() => socket.destroy());
        return;
      case 'is':
        // The peer has identified itself. Datanodes get no idle timeout, because their heartbeats are checked instead.
        socket.setTimeout(effect.role === 'datanode' ? 0 : IDENTIFIED_IDLE_MS);
        this.#noteStep({ step: effect.role === 'datanode' ? 'is-datanode' : 'is-client', ok: true, peer });
        if (effect.role === 'datanode') this.#publish(joinSocket(this.#members, id, peer, this.#nowMs()));
        return;
      case 'alive':
        return this.#publish(recordSocketHeartbeat(this.#members, id, peer, this.#nowMs()));
      case 'strange': {
        const reason = `expected Cliente, Datanode or Hola servidor, received ${JSON.stringify(effect.received)}`;
        return this.#noteStep({ step: 'strange-word', ok: false, peer, code: 'bad-request', reason });
      }
      case 'close':
        socket.end();
        connection.cancelEnd = this.#clock.after(CLOSE_GRACE_MS, () => socket.destroy());
    }
  }

  async #store(connection: SocketConnection, bytes: Uint8Array): Promise<void> {
    const { peer } = connection;
    let response: string;
    try {
      const { record, replicas, at } = await this.#messages.store(bytes);
      response = at;
      this.#forwardToDatanodes(bytes);
      this.#noteStep({ step: 'stored', ok: true, peer, record, replicas, storedAt: at });
    } catch (error) {
      const { code, message } = toOrreryError(error);
      response = errorText(error);
      this.#noteStep({ step: 'stored', ok: false, peer, code, reason: message });
    }
    this.#feed(connection, { kind: 'settled', response });
  }

  /**
   * Forwards a stored message to the students' datanodes, whose programs expect to receive it. Durability does not
   * depend on them, because the message is already in the record store.
   */
  #forwardToDatanodes(bytes: Uint8Array): void {
    for (const { connection } of livingSockets(this.#members)) {
      const datanode = this.#connections.get(connection);
      if (datanode !== undefined) this.#write(datanode, bytes);
    }
  }

  #write(connection: SocketConnection, content: string | Uint8Array): void {
    const { socket } = connection;
    if (!socket.writable) return;
    socket.write(content);
    if (socket.writableLength <= UNREAD_BYTES_MAX) return;
    connection.closeReason = 'it does not read what it is sent';
    socket.destroy();
  }

  #closeIdle(connection: SocketConnection): void {
    const isIdentified = connection.session.role !== 'unknown';
    connection.closeReason = isIdentified ? 'it was silent for too long' : 'it never said what it is';
    connection.socket.destroy();
  }

  #publish({ events, steps, beat = null }: MembershipUpdate): void {
    if (beat !== null) this.#monitor.beat(beat);
    for (const event of events) this.#monitor.hub.publish(event);
    for (const step of steps) this.#monitor.externalSteps.note(step);
  }

  #noteStep(step: Omit<ExternalStep, 'atMs' | 'external' | 'node'>): void {
    const node = [...this.#members.values()].find(({ peer }) => peer === step.peer)?.node ?? null;
    this.#monitor.externalSteps.note({ atMs: this.#nowMs(), external: 'socket', node, ...step });
  }

  #nowMs(): number {
    return Math.round(this.#clock.nowMs());
  }
}

function peerOf({ remoteAddress = '?', remotePort = 0 }: Socket): string {
  return `${remoteAddress.replace(/^::ffff:/, '')}:${remotePort}`;
}
