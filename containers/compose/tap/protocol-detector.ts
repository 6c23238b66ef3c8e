/** Detects one connection's protocol from its first segments, and creates the decoder. Pure. */
import type { TapProtocol } from '../../shared/protocol/tap.ts';
import { clientLibraryIn } from './client-library.ts';
import type { Decoder } from './decoders/decoder.ts';
import { datagramProtocol, protocolOf, recognize, recognizeUnsolicited } from './decoders/protocols.ts';
import { u16 } from './decoders/frames.ts';
import { tlsHelloAt } from './decoders/tls.ts';
import type { FlowCounts } from './flow-counts.ts';
import { isPingOrPong } from './keep-alives.ts';
import { UDP, type Packet } from './packet.ts';
import type { ReplicationStream } from './replication/replication-stream.ts';
import { recognizeStream } from './replication/streams.ts';

/** Number of segments from each end that are examined to detect the protocol. */
const PROTOCOL_SEGMENTS = 8;
/** Number of segments that are examined to detect a replication stream. */
const STREAM_SEGMENTS = 64;
/** Number of the caller's segments that are searched for the client library's name. */
const CLIENT_SEGMENTS = 3;
/**
 * Minimum interval between searches for the client library's name on connections with the same peer and port. Saves
 * CPU.
 */
const CLIENT_SEARCH_INTERVAL_US = 2_000_000;
/** The start of a PRELOGIN packet in TDS: its type, and the status "end of message". Its length follows. */
const PRELOGIN = 0x12_01;

export class ProtocolDetector {
  decoder: Decoder | null = null;
  readonly #flow: FlowCounts;
  /** Null while detection is in progress; `tcp` if no protocol was recognized. */
  #protocol: TapProtocol | null = null;
  #unrecognizedOfCaller = 0;
  #unrecognizedOfCallee = 0;
  /** Whether the caller's previous segment was a PRELOGIN of SQL Server, so that the login may follow. */
  #isAfterPrelogin = false;
  #streamChecksOfCaller = 0;
  #streamChecksOfCallee = 0;
  /** Number of caller segments still to be searched for the client library's name; null before the first segment. */
  #clientSearches: number | null = null;

  constructor(flow: FlowCounts) {
    this.#flow = flow;
  }

  /** Examines a segment from the caller. Returns true if it changed the decoder. */
  examineRequest(packet: Packet): boolean {
    const { bytes, payloadStart, payloadEnd, transport } = packet;
    const before = this.decoder;
    // A connection can switch to TLS after a plaintext start, so a TLS hello restarts detection.
    const hello = tlsHelloAt(bytes, payloadStart, payloadEnd);
    if (this.#protocol === null || hello !== null) {
      if (!isPingOrPong(bytes, payloadStart, payloadEnd)) this.#unrecognizedOfCaller += 1;
      const detected =
        transport === UDP
          ? (datagramProtocol(this.#flow.name.port) ?? 'udp')
          : this.#recognize(packet, hello ?? payloadStart);
      this.#set(detected ?? (this.#unrecognizedOfCaller >= PROTOCOL_SEGMENTS ? 'tcp' : null));
    }
    if (this.#clientSearches !== 0) this.#searchClient(packet);
    return this.decoder !== before;
  }

  /** Examines a segment that the callee sent with no request pending. Returns true if it changed the decoder. */
  examinePush({ bytes, payloadStart, payloadEnd, transport }: Packet): boolean {
    if (this.#protocol !== null || transport === UDP || this.#unrecognizedOfCallee >= PROTOCOL_SEGMENTS) return false;
    if (!isPingOrPong(bytes, payloadStart, payloadEnd)) this.#unrecognizedOfCallee += 1;
    this.#set(recognizeUnsolicited(bytes, payloadStart, payloadEnd));
    return this.decoder !== null;
  }

  /** Returns the type of replication stream that this segment identifies, or undefined. */
  findStream(
    isOfCaller: boolean,
    { bytes, payloadStart, payloadEnd, transport }: Packet,
  ): ReplicationStream | undefined {
    const checks = isOfCaller ? (this.#streamChecksOfCaller += 1) : (this.#streamChecksOfCallee += 1);
    if (checks > STREAM_SEGMENTS || transport === UDP) return undefined;
    return recognizeStream(
      this.#protocol === 'tcp' ? null : this.#protocol,
      isOfCaller,
      bytes,
      payloadStart,
      payloadEnd,
    );
  }

  /** Restarts protocol detection after an upgrade, for example to WebSocket or HTTP/2. */
  reset(): void {
    this.decoder = null;
    this.#protocol = null;
    this.#unrecognizedOfCaller = 0;
  }

  /**
   * SQL Server encrypts the login even if it encrypts nothing else, so that record does not make the connection TLS.
   * Its handshake is wrapped in PRELOGIN packets.
   */
  #recognize({ bytes, payloadEnd, payloadBytes }: Packet, start: number): TapProtocol | null {
    const protocol = recognize(bytes, start, payloadEnd);
    const isLogin = protocol === 'tls' && this.#isAfterPrelogin;
    this.#isAfterPrelogin = u16(bytes, start) === PRELOGIN && u16(bytes, start + 2) === payloadBytes;
    return isLogin ? null : protocol;
  }

  #set(protocol: TapProtocol | null): void {
    this.#protocol = protocol;
    if (protocol === null || protocol === 'tcp') return;
    this.#flow.protocol = protocol;
    this.decoder = protocolOf(protocol)?.decoder() ?? null;
  }

  #searchClient({ bytes, payloadStart, payloadEnd, atUs }: Packet): void {
    const flow = this.#flow;
    this.#clientSearches ??= atUs - flow.clientSearchedUs >= CLIENT_SEARCH_INTERVAL_US ? CLIENT_SEGMENTS : 0;
    if (this.#clientSearches === 0) return;
    const client = clientLibraryIn(flow.protocol, bytes, payloadStart, payloadEnd);
    this.#clientSearches = client === null ? this.#clientSearches - 1 : 0;
    flow.client = client ?? flow.client;
    flow.clientSearchedUs = atUs;
  }
}
