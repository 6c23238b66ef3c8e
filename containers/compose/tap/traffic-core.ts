/**
 * Aggregates captured packets into flows. A flow is the traffic with one peer on one server port, with its request
 * counts, errors and latency.
 */
import { TAP_FLOWS_MAX, type TapDirection, type TapFlow } from '../../shared/protocol/tap.ts';
import { Connection } from './connection.ts';
import { FlowCounts, type FlowName } from './flow-counts.ts';
import { protocolOf } from './decoders/protocols.ts';
import { Lookups } from './lookups.ts';
import { ACK, FIN, LOOPBACK_NET, RST, SYN, TCP, UDP, type Packet } from './packet.ts';
import { Relaying } from './relaying.ts';
import { RequestLog } from './request-log.ts';
import type { SocketWatch } from './socket-watch.ts';
import { isServerPort, type SocketTable } from './socket-table.ts';

const CONNECTIONS_MAX = 10_000;
const FLOWS_MAX = 2_000;
/** A connection attempt without a response for this long counts as refused. */
const OPENING_US_MAX = 3_000_000;
/**
 * If a client closes its end with a request pending, the request counts as abandoned after this much time without a
 * response.
 */
const HALF_CLOSED_US_MAX = 1_000_000;
/** Idle timeout of UDP flows and connections. */
const UDP_IDLE_US = 300_000_000;
/** Idle timeout for TCP. Longer, because connections close explicitly and their decoder state is still needed. */
const TCP_IDLE_US = 3_600_000_000;

export class Traffic {
  readonly lookups = new Lookups();
  /** Told of connections that open and close; null if the socket table is read regardless. */
  sockets: SocketWatch | null = null;
  /** Keyed by local port (see `portKey`), then by peer address and port (`peerKey`). */
  #connections = new Map<number, Map<number, Connection>>();
  #connectionCount = 0;
  #flows = new Map<string, FlowCounts>();
  /** Connections that await a SYN-ACK. Only these have a non-zero `openingUs`, the time of the SYN. */
  #opening = new Set<Connection>();
  /** Connections that were half-closed while a request was pending, with the time of the FIN. */
  #halfClosed = new Map<Connection, number>();
  #listeningPorts = new Set<number>();
  /** Incremented whenever sampling resumes the capture. A connection last seen before that may have missed packets. */
  #captureWindow = 0;
  readonly log = new RequestLog();
  readonly #shared = { relaying: new Relaying(), log: this.log };

  /**
   * Starts a new capture window after sampling paused the capture. Forgets pending connection attempts, which may have
   * been answered during the pause.
   */
  changeSample(): void {
    this.#captureWindow += 1;
    for (const connection of this.#opening) connection.openingUs = 0;
    this.#opening.clear();
  }

  /**
   * Updates the listening ports, and each flow's number of open connections. The kernel's socket table is the source,
   * because it includes idle connections, which send no packets.
   */
  setSockets({ listeners, connections }: SocketTable): void {
    this.#listeningPorts = new Set(listeners.map(({ transport, port }) => port + (transport === 'udp' ? 65_536 : 0)));
    for (const flow of this.#flows.values()) flow.open = 0;
    for (const ends of connections) this.#flowFor({ ...ends, transport: 'tcp', group: null }).open += 1;
  }

  /** Whether the observed container is the server (`in`) or the client (`out`) of the packet's connection. */
  directionOf(packet: Packet): TapDirection {
    const connection = this.#connections.get(portKey(packet))?.get(packet.peer * 65_536 + packet.peerPort);
    const isOpening = packet.transport === TCP && (packet.flags & (SYN | ACK)) === SYN;
    if (packet.transport === TCP && (packet.flags & SYN) !== 0) return packet.isOutgoing === isOpening ? 'out' : 'in';
    if (connection === undefined) return this.#isCallerLocal(packet) ? 'out' : 'in';
    return connection.flow.name.direction;
  }

  /** @param weight sampling weight: the number of packets that this one represents */
  add(packet: Packet, weight: number): void {
    const { transport, flags } = packet;
    this.lookups.observe(packet);
    // Skip loopback packets, which `lookups` has already handled. The only ones captured are Docker's DNS responses,
    // and each of them appears twice.
    if (packet.peer >>> 24 === LOOPBACK_NET) return;
    const port = portKey(packet);
    // Ignore multicast and broadcast packets to a port that this container does not listen on. Such packets reach every
    // container of a network.
    if (packet.group !== -1 && !packet.isOutgoing && !this.#listeningPorts.has(port)) return;
    const peerKey = packet.peer * 65_536 + packet.peerPort;
    const isOpening = transport === TCP && (flags & (SYN | ACK)) === SYN;
    let connection = this.#connections.get(port)?.get(peerKey);
    // A SYN opens a new connection unless it is a retransmission, which has the same sequence number.
    if (connection === undefined || (isOpening && connection.synSequence !== packet.sequence)) {
      // Ignore a late FIN or RST on a connection that is already closed.
      if (transport === TCP && !isOpening && packet.payloadBytes === 0) return;
      connection = this.#open(packet, port, peerKey, isOpening);
    }
    connection.lastSeenUs = packet.atUs;
    connection.flow.lastSeenUs = packet.atUs;
    if (connection.sample !== this.#captureWindow) connection.interrupt(packet.atUs, weight);
    connection.sample = this.#captureWindow;
    // Handle the payload before the flags, because a FIN may carry data.
    if (packet.payloadBytes > 0) connection.add(packet, weight);
    if (transport === TCP && (flags & (SYN | FIN | RST)) !== 0)
      this.#trackTcpState(connection, packet, port, peerKey, weight);
  }

  /** Records that a fault dropped the response in `packet`, which was just added. */
  noteCut(packet: Packet): void {
    this.#connections
      .get(portKey(packet))
      ?.get(packet.peer * 65_536 + packet.peerPort)
      ?.pending.cutResponses();
  }

  /** Returns and resets the counts of the busiest `TAP_FLOWS_MAX` flows. */
  take(nowUs: number): TapFlow[] {
    this.#expire(nowUs);
    for (const flow of this.#flows.values()) flow.waiting = 0;
    for (const connectionsByPeer of this.#connections.values())
      for (const connection of connectionsByPeer.values()) connection.report(nowUs);
    const active = [...this.#flows.values()].filter((flow) => flow.open > 0 || !flow.isQuiet);
    const workOf = ({ counts, open }: FlowCounts) => counts.requests + open;
    const busiest = active.sort((a, b) => workOf(b) - workOf(a)).slice(0, TAP_FLOWS_MAX);
    return busiest.map((flow) => {
      const peerName = flow.name.direction === 'out' ? this.lookups.nameOf(flow.name.peer) : undefined;
      return { ...flow.take(nowUs), ...(peerName !== undefined && { peerName }) };
    });
  }

  /** Server ports whose packets must be captured in full. */
  get wholePorts(): number[] {
    const ports = new Set<number>();
    for (const { name, protocol } of this.#flows.values())
      if (protocolOf(protocol)?.needsFullCapture) ports.add(name.port);
    return [...ports];
  }

  get hasTraffic(): boolean {
    for (const flow of this.#flows.values()) if (!flow.isQuiet) return true;
    return false;
  }

  #open(packet: Packet, port: number, peerKey: number, isOpening: boolean): Connection {
    const isCallerLocal = isOpening ? packet.isOutgoing : this.#isCallerLocal(packet);
    const direction: TapDirection = isCallerLocal ? 'out' : 'in';
    const flow = this.#flowFor({
      direction,
      transport: packet.transport === UDP ? 'udp' : 'tcp',
      peer: packet.addressText(packet.peer),
      port: isCallerLocal ? packet.peerPort : packet.localPort,
      group: packet.group === -1 ? null : packet.addressText(packet.group),
    });
    const callerPort = isCallerLocal ? packet.localPort : packet.peerPort;
    const connection = new Connection({ flow, isCallerLocal, callerPort }, this.#shared);
    connection.sample = this.#captureWindow;
    if (isOpening) {
      connection.openingUs = packet.atUs;
      connection.entries.connectStartUs = packet.atUs;
      connection.synSequence = packet.sequence;
      this.#opening.add(connection);
    }
    if (this.#connectionCount >= CONNECTIONS_MAX) this.#makeRoom(packet.atUs);
    let connectionsByPeer = this.#connections.get(port);
    if (connectionsByPeer === undefined) this.#connections.set(port, (connectionsByPeer = new Map()));
    if (!connectionsByPeer.has(peerKey)) this.#connectionCount += 1;
    connectionsByPeer.set(peerKey, connection);
    return connection;
  }

  /** Guesses the direction of a connection whose start was not captured. */
  #isCallerLocal(packet: Packet): boolean {
    const { transport, localPort, peerPort, isOutgoing, group } = packet;
    if (transport === TCP) return !this.#listeningPorts.has(portKey(packet)) && !isServerPort(localPort, peerPort);
    if (group !== -1) return isOutgoing;
    if (isServerPort(localPort, peerPort)) return false;
    if (isServerPort(peerPort, localPort)) return true;
    return isOutgoing;
  }

  /** Tracks the TCP state on SYN, FIN and RST. */
  #trackTcpState(connection: Connection, packet: Packet, port: number, peerKey: number, weight: number): void {
    const { flags } = packet;
    const { counts } = connection.flow;
    const isClosing = (flags & (RST | FIN)) !== 0;
    if (isClosing) connection.close(packet, weight);
    if (isClosing && connection.finished === 0 && connection.openingUs === 0) this.sockets?.noteClosed(connection);
    if ((flags & RST) !== 0) {
      if (connection.openingUs > 0) {
        counts.refused += weight;
        connection.logAttempt('refused', packet.atUs);
      } else if (connection.finished === 0 && connection.isFailure(packet)) counts.reset += weight;
      this.#remove(connection, port, peerKey, weight);
    } else if ((flags & (SYN | ACK)) === (SYN | ACK)) {
      if (connection.openingUs > 0) {
        counts.opened += weight;
        this.sockets?.noteOpened(connection);
        connection.establish(packet.atUs);
      }
      connection.openingUs = 0;
      this.#opening.delete(connection);
    } else if ((flags & FIN) !== 0) {
      // One bit for each end that has sent FIN, so 3 means both.
      connection.finished |= packet.isOutgoing ? 1 : 2;
      if (connection.finished === 3) return this.#remove(connection, port, peerKey, weight);
      // A caller that closes after a long wait has timed out, so end its requests now. A caller that closes right after
      // sending may still read the response, so its requests stay pending.
      const isOfCaller = packet.isOutgoing === connection.isCallerLocal;
      if (isOfCaller && connection.hasWaited(packet.atUs)) connection.end(weight);
      else if (connection.isWaiting) this.#halfClosed.set(connection, packet.atUs);
    }
  }

  /** Stops tracking the connection, and ends its pending requests. If `weight` is 0, those requests are not counted. */
  #remove(connection: Connection, port: number, peerKey: number, weight: number): void {
    connection.end(weight);
    this.#opening.delete(connection);
    this.#halfClosed.delete(connection);
    const connectionsByPeer = this.#connections.get(port);
    if (connectionsByPeer?.delete(peerKey) !== true) return;
    this.#connectionCount -= 1;
    if (connectionsByPeer.size === 0) this.#connections.delete(port);
  }

  #expire(nowUs: number): void {
    for (const connection of this.#opening) {
      if (nowUs - connection.openingUs < OPENING_US_MAX) continue;
      connection.flow.counts.refused += 1;
      connection.logAttempt('unanswered', nowUs);
      connection.openingUs = 0;
      this.#opening.delete(connection);
    }
    for (const [connection, atUs] of this.#halfClosed) {
      if (nowUs - atUs < HALF_CLOSED_US_MAX) continue;
      connection.end(1);
      this.#halfClosed.delete(connection);
    }
    for (const [key, flow] of this.#flows) {
      if (flow.open === 0 && flow.isQuiet && nowUs - flow.lastSeenUs > idleTimeoutOf(flow)) this.#flows.delete(key);
    }
    if (this.#connectionCount > 0) this.#evict(({ lastSeenUs, flow }) => lastSeenUs < nowUs - idleTimeoutOf(flow));
  }

  /** Evicts at least a fifth of the connections, idlest first, to amortize the cost. */
  #makeRoom(nowUs: number): void {
    for (let ageUs = UDP_IDLE_US; this.#connectionCount > CONNECTIONS_MAX * 0.8 && ageUs >= 1; ageUs /= 4) {
      this.#evict(({ lastSeenUs }) => lastSeenUs < nowUs - ageUs);
    }
  }

  #evict(isExpired: (connection: Connection) => boolean): void {
    for (const [port, connectionsByPeer] of this.#connections) {
      for (const [peerKey, connection] of connectionsByPeer)
        if (isExpired(connection)) this.#remove(connection, port, peerKey, 0);
    }
  }

  /**
   * Evicts the least recently used half of the flows. A flow is created again if its connections carry more traffic.
   */
  #makeRoomForFlows(): void {
    const oldestFirst = [...this.#flows].sort(([, a], [, b]) => a.lastSeenUs - b.lastSeenUs);
    const evicted = new Set<FlowCounts>();
    for (const [key, flow] of oldestFirst.slice(0, FLOWS_MAX / 2)) {
      this.#flows.delete(key);
      evicted.add(flow);
    }
    this.#evict(({ flow }) => evicted.has(flow));
  }

  #flowFor(name: FlowName): FlowCounts {
    const key = `${name.direction} ${name.transport} ${name.peer} ${name.port} ${name.group ?? ''}`;
    const existing = this.#flows.get(key);
    if (existing !== undefined) return existing;
    if (this.#flows.size >= FLOWS_MAX) this.#makeRoomForFlows();
    const flow = new FlowCounts(name);
    this.#flows.set(key, flow);
    return flow;
  }
}

/** Idle timeout of a flow and its connections. */
const idleTimeoutOf = ({ name: { transport } }: FlowCounts): number =>
  transport === 'tcp' ? TCP_IDLE_US : UDP_IDLE_US;

/** Offsets UDP ports by 65,536 to separate them from TCP ports. */
const portKey = ({ transport, localPort }: Packet): number => localPort + (transport === UDP ? 65_536 : 0);
