/**
 * Chooses the responses that a `cut` fault drops. It decodes the queued packets itself, because the capture is read too
 * late to hold a response back. Pure.
 */
import { isSetupCommand } from '../protocol/setup-commands.ts';
import type { TapDirection } from '../protocol/tap.ts';
import type { DecodedRequests } from './decoders/decoder.ts';
import { FlowCounts } from './flow-counts.ts';
import { isKeepAlive } from './keep-alives.ts';
import { RST, SYN, TCP, type Packet } from './packet.ts';
import { ProtocolDetector } from './protocol-detector.ts';
import { TcpSequence } from './tcp-sequence.ts';

const CONNECTIONS_MAX = 10_000;
const STREAMS_MAX = 1_000;
/** Round trips of a database login (SCRAM, or MySQL's authentication switch), which TLS hides from the decoder. */
const ENCRYPTED_LOGIN_CALLS = 3;

/** Queries with which drivers inspect the server after connecting. */
const SQL_INTROSPECTION = /^SELECT\b.*(?:@@|\bpg_catalog\b|\bpg_type\b|\b(?:version|current_schema|database)\(\))/i;

/** `cut`: this packet starts a dropped response. `stale`: the callee sent it on a connection that was already cut. */
export type CutVerdict = 'pass' | 'cut' | 'stale';

export class CallCutter {
  /** Responses to calls so far, and how many of them were cut. */
  readonly counts = { of: 0, affected: 0 };
  readonly #share: number;
  readonly #connections = new Map<number, CallTracker>();

  constructor(share: number) {
    this.#share = share;
  }

  /** @param key identifies the packet's connection */
  decide(packet: Packet, key: number, isOfCaller: boolean): CutVerdict {
    if (packet.transport !== TCP || (packet.flags & RST) !== 0) return 'pass';
    if ((packet.flags & SYN) !== 0) this.#connections.delete(key);
    const tracker = this.#connections.get(key) ?? this.#track(packet, key, isOfCaller);
    if (tracker.isCut) return isOfCaller ? 'pass' : 'stale';
    if (packet.payloadBytes === 0) return 'pass';
    if (isOfCaller) tracker.readRequest(packet);
    if (isOfCaller || !tracker.startsResponseToCall(packet)) return 'pass';
    const { counts } = this;
    counts.of += 1;
    // Evenly spaced rather than random, starting with a cut: at 50%, the retry of a cut call gets its response.
    tracker.isCut = counts.affected < this.#share * counts.of;
    counts.affected += Number(tracker.isCut);
    return tracker.isCut ? 'cut' : 'pass';
  }

  #track(packet: Packet, key: number, isOfCaller: boolean): CallTracker {
    if (this.#connections.size >= CONNECTIONS_MAX) this.#connections.delete(this.#connections.keys().next().value ?? 0);
    const direction: TapDirection = packet.isOutgoing === isOfCaller ? 'out' : 'in';
    const port = direction === 'out' ? packet.peerPort : packet.localPort;
    const peer = packet.addressText(packet.peer);
    const tracker = new CallTracker(new FlowCounts({ direction, transport: 'tcp', peer, port, group: null }));
    this.#connections.set(key, tracker);
    return tracker;
  }
}

/** Follows one connection far enough to tell the response to a call from handshakes and pushed messages. */
class CallTracker {
  isCut = false;
  readonly #flow: FlowCounts;
  readonly #detector: ProtocolDetector;
  readonly #callerSequence = new TcpSequence();
  readonly #calleeSequence = new TcpSequence();
  /** What the next in-order response answers. */
  #awaited: 'call' | 'setup' | null = null;
  /** Ids of the calls in flight, in a multiplexed protocol. */
  readonly #streams = new Set<number>();
  #loginCalls = 0;

  constructor(flow: FlowCounts) {
    this.#flow = flow;
    this.#detector = new ProtocolDetector(flow);
  }

  readRequest(packet: Packet): void {
    if (this.#callerSequence.advance(packet) === 'duplicate') return;
    const hadDecoder = this.#detector.decoder !== null;
    // A decoder is replaced only when a database connection upgrades to TLS, before its login.
    if (this.#detector.examineRequest(packet) && hadDecoder) this.#loginCalls = ENCRYPTED_LOGIN_CALLS;
    const { bytes, payloadStart, payloadEnd, payloadBytes } = packet;
    const { decoder } = this.#detector;
    if (decoder === null) {
      if (!isKeepAlive(true, bytes, payloadStart, payloadEnd)) this.#awaited = 'call';
      return;
    }
    const decoded = decoder.request(bytes, payloadStart, payloadEnd, payloadBytes);
    if (decoded === null || decoded === 'ignore' || decoded.expectedResponses === 0) return;
    const areCalls = (decoded.commands ?? ['']).map((_, index) => this.#isCall(decoded, index));
    if (this.#streams.size > STREAMS_MAX) this.#streams.clear();
    for (const [index, stream] of decoded.streams?.entries() ?? []) if (areCalls[index]) this.#streams.add(stream);
    this.#awaited = areCalls.includes(true) ? 'call' : (this.#awaited ?? 'setup');
  }

  startsResponseToCall(packet: Packet): boolean {
    if (this.#calleeSequence.advance(packet) === 'duplicate') return false;
    const segment = [packet.bytes, packet.payloadStart, packet.payloadEnd, packet.payloadBytes] as const;
    const { decoder } = this.#detector;
    const awaited = this.#awaited;
    if (awaited === null) {
      decoder?.unsolicited?.(...segment);
      return false;
    }
    const response = decoder?.response(...segment);
    if (response === null || response?.isTentative !== undefined) return false;
    if (response?.streams !== undefined)
      return response.streams.filter(({ stream }) => this.#streams.delete(stream)).length > 0;
    // The rest of an unfinished response still goes to the decoder, but is not a second response.
    this.#awaited = response?.count === 0 ? 'setup' : null;
    this.#loginCalls = Math.max(0, this.#loginCalls - 1);
    if (response?.isUpgrade === true) this.#detector.reset();
    return awaited === 'call' && response?.isUpgrade !== true;
  }

  #isCall({ commands, queries, isPreparation }: DecodedRequests, index: number): boolean {
    if (isPreparation === true || this.#loginCalls > 0) return false;
    const query = queries?.[index];
    // An empty query is a driver's ping.
    if (query?.name === '?' || SQL_INTROSPECTION.test(query?.statement ?? '')) return false;
    return !isSetupCommand(this.#flow.protocol, commands?.[index]);
  }
}
