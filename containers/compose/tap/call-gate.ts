/** Follows the calls that a container receives, and holds each write until its verdict (protocol/call-gate.ts). Pure. */
import { EVERY_READ, type GatedCall, type GateEvent, type GateVerdict } from '../../shared/protocol/call-gate.ts';
import { AGAIN, keywordOf, roleOf, type Position } from './call-positions.ts';
import { CallTrackers, type CallTracker } from './call-tracker.ts';
import { textAt } from './decoders/decoder.ts';
import { identityOf, keyFieldIn, steadyBodyOf } from './decoders/http.ts';
import { memoize } from './decoders/memoize.ts';
import { protocolOf } from './decoders/protocols.ts';
import { connectionKeyOf } from './faults-core.ts';
import { joinedTablesOf } from './joined-tables.ts';
import type { HeldPacket } from './packet-queue.ts';
import { FIN, Packet, RST, SYN, TCP } from './packet.ts';
import { leavesTransactionOpen, sessionOf } from './transaction-start.ts';
import { hashOf, readsToo, setsInsertId, writeOf } from './writes.ts';

/** A packet in the kernel's queue, with a copy of its bytes. */
export type Queued = Pick<HeldPacket, 'id' | 'isOutgoing' | 'bytes'>;
/**
 * `refuse` resets the packet's sender. `cut` also resets its receiver, and `close` ends the receiver's stream. `unavailable` resets only
 * the receiver, and responds in its place. `acknowledge` drops the packet, but tells its sender that it has arrived.
 */
export type GateAction = 'pass' | 'refuse' | 'cut' | 'close' | 'unavailable' | 'acknowledge' | 'drop';
export type GatePorts = {
  /** `mayWait`: no caller is held until the event arrives. */
  emit(event: GateEvent, mayWait: boolean): void;
  /** `prefixEnd`: the receiver has the packet's bytes before this sequence number, and accepts a reset only there. */
  settle(packet: Queued, action: GateAction, prefixEnd?: number): void;
  /** Delivers a copy of the held packet's bytes before the sequence number `breakAt`. The copy comes back through the gate. */
  sendPrefix(packet: Queued, breakAt: number): void;
  nowMs(): number;
};

type Connection = {
  tracker: CallTracker;
  /** The calls without a response. */
  open: number[];
  /** The packet of the call that awaits its verdict, and what the caller has sent since, in order. */
  held: Queued[];
  /** What the container has sent since the verdict `hold-after`. */
  heldResponse?: Queued[] | undefined;
  cutsResponse: boolean;
  /** Set once the gate has responded in the container's place. */
  isTakenOver?: true;
  /** Whether it has had a response, or is older than the gate. */
  isReused: boolean;
  /** Where the latest prefix of the held request ends. */
  prefixEnd?: number | undefined;
  /** The HTTP write that is being received, and the sequence number of its next byte. */
  request?: { id: number; text: string; next: number; hasIssued?: boolean } | undefined;
};

/** A longer request is identified by its beginning. */
const REQUEST_CHARACTERS_MAX = 65_536;
const ID_FIELD = /"\w{0,40}id"\s*:\s*"?([\w.:-]{1,100})/gi;
const IDS_MAX = 5;
/** An id that the request has too is only echoed. A shorter one may occur there by chance. */
const ECHO_LENGTH_MIN = 8;
const TRICKLE_MS = 1_000;
/** Less than the shortest HTTP request. */
const TRICKLED_BYTES_MAX = 15;
const CACHED_NAMES_MAX = 1_000;

/** Other servers make calls of their own, and the panel must know by then that they are serving a request. */
const isStore = ({ protocol }: CallTracker): boolean => protocolOf(protocol)?.isStore === true;

/** Many clients send the body in a segment of its own. */
function extend({ request }: Connection, { bytes, payloadStart, payloadEnd, payloadBytes, sequence }: Packet): void {
  if (request?.next !== sequence || request.text.length > REQUEST_CHARACTERS_MAX) return;
  request.text += textAt(bytes, payloadStart, payloadEnd);
  request.next = (sequence + payloadBytes) >>> 0;
}

/** The container's kernel would reset a caller that is still sending its body, or has not read the response yet. */
function afterTakeover({ isOutgoing, flags, payloadBytes }: Packet): GateAction {
  if (isOutgoing || (flags & (FIN | RST)) !== 0) return 'pass';
  return payloadBytes > 0 ? 'acknowledge' : 'drop';
}

export class CallGate {
  /** The name of the reads that wait for a verdict, as writes do. */
  heldRead: string | null = null;
  readonly #ports: GatePorts;
  readonly #salt: string;
  readonly #trackers: CallTrackers;
  readonly #connections = new WeakMap<CallTracker, Connection>();
  /** By the id of the held call. */
  readonly #undecided = new Map<number, Connection>();
  /** By the id of the call whose response is held. */
  readonly #delivered = new Map<number, Connection>();
  readonly #packet = new Packet();
  readonly #digestOf = memoize(CACHED_NAMES_MAX, (name) => hashOf(this.#salt, [name]));
  #lastId = 0;

  constructor(ports: GatePorts, salt: string, writingFunctions: readonly string[] = []) {
    [this.#ports, this.#salt] = [ports, salt];
    this.#trackers = new CallTrackers({
      writingFunctions: new Set(writingFunctions.map((name) => name.toLowerCase())),
      // A cached password needs one round trip, so the next call may be a write. The gate cuts too few logins to get a host blocked.
      mysqlLoginCalls: 1,
    });
  }

  /** Takes a packet of a connection that the container has accepted, and settles it now or after a verdict. */
  add(queued: Queued): void {
    const packet = this.#packet;
    const { bytes, isOutgoing } = queued;
    if (!packet.read(bytes, 0, bytes.length, isOutgoing, false) || packet.transport !== TCP)
      return this.#ports.settle(queued, 'pass');
    const connection = this.#connectionOf(packet);
    if (connection.isTakenOver) return this.#ports.settle(queued, afterTakeover(packet));
    const closes = (packet.flags & (FIN | RST)) !== 0;
    const hasContent = packet.payloadBytes > 0 || closes;
    if (!isOutgoing && connection.prefixEnd === (packet.sequence + packet.payloadBytes) >>> 0 && !closes)
      return this.#ports.settle(queued, 'pass');
    if (!isOutgoing && closes && connection.held.length > 0) this.#reportAbandoned(connection);
    // This includes retransmissions, which would otherwise overtake the held packet.
    if (!isOutgoing && hasContent && connection.held.length > 0) return void connection.held.push(queued);
    if (isOutgoing && hasContent && connection.heldResponse) return void connection.heldResponse.push(queued);
    const action = isOutgoing ? this.#addResponse(connection, packet) : this.#addRequest(connection, packet, queued);
    if (closes) this.#endCalls(connection);
    if (action !== 'hold') this.#ports.settle(queued, action);
  }

  decide(id: number, verdict: GateVerdict): void {
    this.#releaseResponse(id);
    const connection = this.#undecided.get(id);
    const [first, ...later] = connection?.held.splice(0) ?? [];
    if (connection === undefined || first === undefined) return;
    this.#undecided.delete(id);
    if (verdict === 'hold-after') {
      connection.heldResponse = [];
      this.#delivered.set(id, connection);
    }
    connection.cutsResponse ||= verdict === 'cut-after';
    const action = verdict === 'cut-before' ? 'cut' : verdict === 'unavailable' ? verdict : 'pass';
    if (action === 'cut') connection.tracker.state = 'unserved';
    if (action === 'unavailable') connection.isTakenOver = true;
    // The kernel then delivers the header and its body together, as it would have without the gate. A server that responds
    // to the header alone, and closes with the body unread, would reset its own response.
    if (action === 'pass' && connection.request?.id === id)
      while (later[0] && this.#continues(connection, later[0])) this.add(later.shift() as Queued);
    this.#ports.settle(first, action, connection.prefixEnd);
    connection.prefixEnd = undefined;
    if (action !== 'pass') this.#endCalls(connection);
    for (const packet of later) this.add(packet);
  }

  /** Lets every held call pass. */
  close(): void {
    for (const id of this.#undecided.keys()) this.decide(id, 'pass');
    for (const id of this.#delivered.keys()) this.#releaseResponse(id);
  }

  #reportAbandoned(connection: Connection): void {
    for (const [id, holder] of this.#undecided)
      if (holder === connection) this.#ports.emit({ type: 'abandoned', atMs: this.#ports.nowMs(), id }, false);
  }

  #releaseResponse(id: number): void {
    const connection = this.#delivered.get(id);
    if (connection === undefined) return;
    const { heldResponse = [] } = connection;
    connection.heldResponse = undefined;
    this.#delivered.delete(id);
    for (const packet of heldResponse) this.add(packet);
  }

  #continues({ request }: Connection, { bytes, isOutgoing }: Queued): boolean {
    const packet = this.#packet;
    packet.read(bytes, 0, bytes.length, isOutgoing, false);
    return packet.sequence === request?.next && packet.payloadBytes > 0 && (packet.flags & (FIN | RST)) === 0;
  }

  #connectionOf(packet: Packet): Connection {
    const tracker = this.#trackers.of(packet, connectionKeyOf(packet), !packet.isOutgoing, this.#ports.nowMs());
    const isReused = tracker.openedAtMs === -Infinity;
    const connection = this.#connections.get(tracker) ?? { tracker, open: [], held: [], cutsResponse: false, isReused };
    this.#connections.set(tracker, connection);
    return connection;
  }

  #addRequest(connection: Connection, packet: Packet, queued: Queued): 'pass' | 'refuse' | 'hold' {
    const { tracker } = connection;
    if ((packet.flags & (RST | SYN)) !== 0) return 'pass';
    if (tracker.state === 'unserved') return 'refuse';
    if (packet.payloadBytes === 0 || tracker.state !== 'intact') return 'pass';
    const atMs = this.#ports.nowMs();
    const position = tracker.readRequest(packet, atMs);
    if (position === null) return (extend(connection, packet), 'pass');
    const call = this.#describe(tracker, packet, position);
    connection.request =
      call.protocol === 'http' && call.write ? { id: call.id, text: '', next: packet.sequence } : undefined;
    extend(connection, packet);
    if (call.response !== 'none') connection.open.push(call.id);
    const isHeld = call.isHeld ?? call.role === 'write';
    this.#ports.emit({ type: 'call', atMs, call }, isStore(tracker) && !isHeld);
    if (!isHeld) return 'pass';
    connection.held.push(queued);
    this.#undecided.set(call.id, connection);
    if (call.protocol === 'http' && connection.isReused) this.#trickle(call.id, queued, packet);
    return 'hold';
  }

  /** A server closes an idle connection after as little as 2 s, so it gets one byte of a held request each second. */
  #trickle(id: number, queued: Queued, { sequence, payloadBytes }: Packet): void {
    const sendAfterPause = (count: number): void =>
      void setTimeout(() => {
        const connection = this.#undecided.get(id);
        if (connection === undefined || count >= payloadBytes || count > TRICKLED_BYTES_MAX) return;
        connection.prefixEnd = (sequence + count) >>> 0;
        this.#ports.sendPrefix(queued, connection.prefixEnd);
        sendAfterPause(count + 1);
      }, TRICKLE_MS).unref();
    sendAfterPause(1);
  }

  #addResponse(connection: Connection, packet: Packet): GateAction {
    const { tracker } = connection;
    // This includes the FIN that takes a response's place.
    if (packet.payloadBytes === 0) return 'pass';
    if (tracker.state !== 'intact') return 'refuse';
    this.#readIds(connection, packet);
    if (tracker.readResponse(packet) === null) return 'pass';
    this.#endCalls(connection, tracker.reported);
    connection.isReused = true;
    if (!connection.cutsResponse) return 'pass';
    tracker.state = 'broken';
    return 'close';
  }

  /** Reports the ids from the first segment that has any. */
  #readIds({ request }: Connection, { bytes, payloadStart, payloadEnd }: Packet): void {
    if (request === undefined || request.hasIssued) return;
    const ids = [...textAt(bytes, payloadStart, payloadEnd).matchAll(ID_FIELD)]
      .map(([, id = '']) => id)
      .filter((id) => id.length < ECHO_LENGTH_MIN || !request.text.includes(id))
      .slice(0, IDS_MAX);
    request.hasIssued = ids.length > 0;
    if (request.hasIssued) this.#ports.emit({ type: 'issued', atMs: this.#ports.nowMs(), id: request.id, ids }, false);
  }

  #endCalls({ open, request, tracker }: Connection, { isInTransaction = false, hasFailed = false } = {}): void {
    for (const id of open.splice(0)) {
      const identity = id === request?.id ? identityOf(request.text) : null;
      const body = id === request?.id ? steadyBodyOf(request.text) : null;
      const details = {
        ...(body && { content: hashOf(this.#salt, [body]) }),
        ...(identity && { hash: hashOf(this.#salt, identity) }),
        ...(identity && keyFieldIn(request?.text ?? '') && { hasKey: true as const }),
        ...(isInTransaction && { isInTransaction }),
        ...(hasFailed && { hasFailed }),
      };
      this.#ports.emit({ type: 'ended', atMs: this.#ports.nowMs(), id, ...details }, isStore(tracker));
    }
  }

  #describe({ protocol, decoded, isAwaiting }: CallTracker, packet: Packet, position: Position): GatedCall {
    const commands = decoded?.commands ?? [];
    const writes = commands.map((_, index) => decoded && writeOf(protocol, decoded, index));
    // A segment may hold several commands, as in `BEGIN; INSERT …`.
    const index = writes.some(Boolean) ? writes.findIndex(Boolean) : commands.length - 1;
    const write = writes[index];
    const mayRead = protocol === 'postgres' && position.role === 'write' && decoded?.queries?.some(readsToo) === true;
    const isRead = position.role === 'begin' && decoded !== null && roleOf(protocol, decoded, index) === 'read';
    const role = isRead ? 'read' : position.role;
    const text = (): string => textAt(packet.bytes, packet.payloadStart, packet.payloadEnd);
    const content = role === 'read' || role === 'write' ? decoded : null;
    const session = sessionOf(protocol, text);
    const joins = content ? joinedTablesOf(protocol, content, text) : [];
    const keyword = protocol === 'redis' && role === 'write' && keywordOf(commands[index] ?? '', text());
    const name = this.#digestOf(position.role + position.name.replace(AGAIN, ''));
    const isHeld = this.heldRead === EVERY_READ ? role === 'read' || role === 'begin' : name === this.heldRead;
    return {
      id: (this.#lastId += 1),
      peer: packet.addressText(packet.peer),
      callerPort: packet.peerPort,
      port: packet.localPort,
      protocol,
      name,
      command: commands[index] ?? null,
      role,
      response: isAwaiting && !position.isOneWay ? (position.isBlocking ? 'blocking' : 'prompt') : 'none',
      ...(write && { write }),
      ...(isHeld && { isHeld }),
      ...(mayRead && { readsToo: true }),
      ...(protocol === 'mysql' && role === 'write' && decoded?.queries?.some(setsInsertId) && { setsInsertId: true }),
      ...(content && leavesTransactionOpen(protocol, content, text) && { isInTransaction: true }),
      ...(session && { session: this.#digestOf(session) }),
      ...(joins.length > 0 && { joins }),
      ...(keyword && { keyword }),
    };
  }
}
