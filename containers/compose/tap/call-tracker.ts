/**
 * Finds the calls and responses among queued packets. It decodes them itself, because the capture is read too late to
 * hold a packet back. Pure.
 */
import type { TapDirection, TapProtocol } from '../../shared/protocol/tap.ts';
import { acknowledgementIn, CallPositions, isSetup, LOGIN, type Position } from './call-positions.ts';
import type { DecodedRequests } from './decoders/decoder.ts';
import { FlowCounts } from './flow-counts.ts';
import { keptBytesOf } from './half-response.ts';
import { isKeepAlive } from './keep-alives.ts';
import { SYN, type Packet } from './packet.ts';
import { ProtocolDetector } from './protocol-detector.ts';
import { isAtOrBefore, TcpSequence } from './tcp-sequence.ts';

const CONNECTIONS_MAX = 10_000;
const STREAMS_MAX = 1_000;
/** Round trips of a database login (SCRAM, or MySQL's authentication switch), which TLS hides from the decoder. */
const ENCRYPTED_LOGIN_CALLS = 3;

/** `isSetup`: it only prepares the connection or a transaction. `position` is null if it must not be cut in turn. */
export type Call = { isSetup: boolean; position: Position | null };

type TrackerOptions = {
  writingFunctions?: ReadonlySet<string>;
  /** How many encrypted calls to MySQL are taken for its login. */
  mysqlLoginCalls?: number;
};

export class CallTrackers {
  readonly #connections = new Map<number, CallTracker>();
  readonly #options: TrackerOptions;

  constructor(options: TrackerOptions = {}) {
    this.#options = options;
  }

  /** @param key identifies the packet's connection */
  of(packet: Packet, key: number, isOfCaller: boolean, nowMs: number): CallTracker {
    const isOpening = (packet.flags & SYN) !== 0;
    const known = this.#connections.get(key);
    if (known !== undefined && !isOpening) return known;
    if (this.#connections.size >= CONNECTIONS_MAX) this.#connections.delete(this.#connections.keys().next().value ?? 0);
    const direction: TapDirection = packet.isOutgoing === isOfCaller ? 'out' : 'in';
    const port = direction === 'out' ? packet.peerPort : packet.localPort;
    const peer = packet.addressText(packet.peer);
    const flow = new FlowCounts({ direction, transport: 'tcp', peer, port, group: null });
    const tracker = new CallTracker(flow, isOpening ? nowMs : -Infinity, this.#options);
    this.#connections.set(key, tracker);
    return tracker;
  }
}

/** Follows one connection far enough to tell calls and their responses from handshakes and pushed messages. */
export class CallTracker {
  /** -Infinity if the connection is older than the fault. */
  readonly openedAtMs: number;
  /** What a fault has done to the connection. `halving`: it waits for the response's body, to break it off there. */
  state: 'intact' | 'halving' | 'broken' | 'unserved' = 'intact';
  /** The requests in the segment that was read last; valid until the next one. */
  decoded: DecodedRequests | null = null;
  /** What the latest response has reported. */
  reported = { isInTransaction: false, hasFailed: false };
  /** The sequence number at which a response was broken off. */
  #breakAt: number | null = null;
  readonly #flow: FlowCounts;
  readonly #detector: ProtocolDetector;
  readonly #positions: CallPositions;
  readonly #mysqlLoginCalls: number;
  readonly #callerSequence = new TcpSequence();
  readonly #calleeSequence = new TcpSequence();
  /** What the next in-order response answers. */
  #awaited: Call | null = null;
  /** The calls in flight by id, in a multiplexed protocol. */
  readonly #streams = new Map<number, Call>();
  #loginCalls = 0;
  #firstSender: 'caller' | 'callee' | null = null;
  #responses = 0;
  #hasRequest = false;

  constructor(
    flow: FlowCounts,
    openedAtMs: number,
    { writingFunctions, mysqlLoginCalls = ENCRYPTED_LOGIN_CALLS }: TrackerOptions,
  ) {
    [this.#flow, this.#positions, this.#mysqlLoginCalls] = [flow, new CallPositions(writingFunctions), mysqlLoginCalls];
    this.#detector = new ProtocolDetector(flow);
    this.openedAtMs = openedAtMs;
  }

  get protocol(): TapProtocol {
    return this.#flow.protocol;
  }

  get isAwaiting(): boolean {
    return this.#awaited !== null;
  }

  /** Returns the position of the call or login that starts in this segment, if it may be cut before it is served. */
  readRequest(packet: Packet, nowMs: number): Position | null {
    if (this.#callerSequence.advance(packet) === 'duplicate') return null;
    this.decoded = null;
    const isFirst = this.#firstSender === null && this.openedAtMs > -Infinity;
    this.#firstSender ??= 'caller';
    const hadDecoder = this.#detector.decoder !== null;
    const loginCalls = this.protocol === 'mysql' ? this.#mysqlLoginCalls : ENCRYPTED_LOGIN_CALLS;
    // A decoder is replaced only when a database connection upgrades to TLS, before its login.
    if (this.#detector.examineRequest(packet) && hadDecoder) this.#loginCalls = loginCalls;
    const { bytes, payloadStart, payloadEnd, payloadBytes } = packet;
    const { decoder } = this.#detector;
    if (decoder === null)
      return isKeepAlive(true, bytes, payloadStart, payloadEnd) ? null : this.#begin(packet, null, nowMs);
    const decoded = decoder.request(bytes, payloadStart, payloadEnd, payloadBytes);
    if (decoded === 'ignore') return isFirst ? LOGIN : acknowledgementIn(this.#flow.protocol, packet);
    return decoded === null ? null : this.#begin(packet, decoded, nowMs);
  }

  /** Returns the call whose response starts in this segment. */
  readResponse(packet: Packet): Call | null {
    if (this.#calleeSequence.advance(packet) === 'duplicate') return null;
    this.#firstSender ??= 'callee';
    const segment = [packet.bytes, packet.payloadStart, packet.payloadEnd, packet.payloadBytes] as const;
    const { decoder } = this.#detector;
    const awaited = this.#awaited;
    if (awaited === null) {
      decoder?.unsolicited?.(...segment);
      return this.#acceptsMysqlLogin(packet) ? { isSetup: true, position: { ...LOGIN, isCutAfter: true } } : null;
    }
    const response = decoder?.response(...segment);
    if (response === null || response?.isTentative !== undefined) return null;
    if (response?.isPrelude && !awaited.isSetup) return null;
    this.reported = { isInTransaction: response?.isInTransaction === true, hasFailed: Boolean(response?.errors) };
    if (response?.streams !== undefined) {
      const calls = response.streams.flatMap(({ stream }) => this.#streams.get(stream) ?? []);
      for (const { stream } of response.streams) this.#streams.delete(stream);
      return calls.reduce<Call | null>(moreDecisive, null);
    }
    // The rest of an unfinished response still goes to the decoder, but is not a second response.
    this.#awaited = response?.count === 0 ? { isSetup: true, position: null } : null;
    this.#loginCalls = Math.max(0, this.#loginCalls - 1);
    this.#responses += 1;
    if (response?.isUpgrade !== true) return awaited;
    this.#detector.reset();
    return null;
  }

  /**
   * Breaks off the response in this segment, and returns the sequence number of the first byte that must not arrive.
   * Returns null if the segment should pass, because the body starts in a later one.
   */
  halve(packet: Packet): number | null {
    const isStart = this.state !== 'halving';
    const keptBytes = keptBytesOf(this.#flow.protocol, packet, isStart && this.#detector.decoder?.isIncomplete?.());
    this.state = keptBytes === null ? 'halving' : 'broken';
    return keptBytes === null ? null : (this.#breakAt = (packet.sequence + keptBytes) >>> 0);
  }

  /** Whether the callee's segment holds only bytes from before the break. */
  precedesBreak({ sequence, payloadBytes }: Packet): boolean {
    return this.#breakAt !== null && payloadBytes > 0 && isAtOrBefore(sequence + payloadBytes, this.#breakAt);
  }

  #begin(packet: Packet, decoded: DecodedRequests | null, nowMs: number): Position | null {
    const { protocol } = this.#flow;
    this.decoded = decoded;
    const isOpaque = decoded === null || decoded.startsAfter !== undefined;
    const isContinued = isOpaque && this.#awaited?.isSetup === false;
    const isSetupAt = (index: number) =>
      this.#loginCalls > 0 || (decoded !== null && isSetup(protocol, decoded, index));
    const areSetup = (decoded?.commands ?? ['']).map((_, index) => isSetupAt(index));
    // MySQL blocks a host whose logins break off (`max_connect_errors`). It greets first, even if TLS follows.
    const mayBeLogin = this.#firstSender === 'callee' && this.openedAtMs > -Infinity;
    const loginCalls = protocol === 'tls' ? this.#mysqlLoginCalls : ENCRYPTED_LOGIN_CALLS;
    const isSpared = this.#loginCalls > 0 || (isOpaque && mayBeLogin && this.#responses < loginCalls);
    const hasPosition = !isSpared && !isContinued && decoded?.count !== 0;
    const position = hasPosition ? this.#positions.next(protocol, packet, decoded, nowMs) : null;
    this.#hasRequest = true;
    if (decoded?.expectedResponses === 0) return position;
    if (this.#streams.size > STREAMS_MAX) this.#streams.clear();
    for (const [index, stream] of decoded?.streams?.entries() ?? [])
      this.#streams.set(stream, { isSetup: areSetup[index] ?? true, position });
    this.#awaited = moreDecisive(this.#awaited, { isSetup: !areSetup.includes(false), position });
    return position;
  }

  /** Whether this is the OK packet that ends a login. The server then no longer counts a reset against the host. */
  #acceptsMysqlLogin({ bytes, payloadStart }: Packet): boolean {
    const [sequenceId = 0, type] = bytes.subarray(payloadStart + 3, payloadStart + 5);
    return this.#flow.protocol === 'mysql' && !this.#hasRequest && sequenceId > 1 && type === 0;
  }
}

const weightOf = ({ isSetup: isOnlySetup, position }: Call): number =>
  (isOnlySetup ? 0 : 2) + (position?.role === 'write' ? 1 : 0);

/** Of two calls that one segment may answer, the one whose cut matters more. */
const moreDecisive = (first: Call | null, second: Call): Call =>
  first !== null && weightOf(first) >= weightOf(second) ? first : second;
