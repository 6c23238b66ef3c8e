/** Pairs whole requests with the heads of their responses, while the user lets Orrery learn requests. Pure. */
import type { TapLearning, TapLesson } from '../../shared/protocol/tap.ts';
import { FIN, RST, SYN, type Packet } from './packet.ts';
import { RequestParser } from './request-parser.ts';
import { TcpSequence } from './tcp-sequence.ts';

/** Each connection can buffer a few MB. The oldest is dropped beyond this number. */
const CONNECTIONS_MAX = 256;
/** 100 and 103 precede the real response. */
const FINAL_STATUS = /(?:^|\r\n\r\n)HTTP\/1\.[01] (101|[2-5]\d\d)[^]*?(?:\r\n\r\n|$)/;
/** A handshake or application data record. */
const TLS_TYPES = new Set([0x16, 0x17]);

/** `parser` is null between an unreadable request and the start of the next. */
type Stream = { sent: TcpSequence; received: TcpSequence; parser: RequestParser | null };

export class Exchanges {
  readonly #scope: TapLearning;
  readonly #emit: (lesson: TapLesson) => void;
  readonly #streams = new Map<string, Stream>();

  constructor(scope: TapLearning, emit: (lesson: TapLesson) => void) {
    [this.#scope, this.#emit] = [scope, emit];
  }

  add(packet: Packet): void {
    const { localPort, peer, peerPort, flags, isOutgoing } = packet;
    if (!this.#scope.ports.includes(localPort) || this.#scope.except.includes(packet.addressText(peer))) return;
    const key = `${localPort} ${peer} ${peerPort}`;
    if ((flags & SYN) !== 0) this.#streams.delete(key);
    if (packet.payloadBytes > 0) {
      const stream = this.#streams.get(key) ?? this.#open(key);
      if (isOutgoing) this.#addResponse(stream, packet);
      else this.#addRequest(stream, packet);
    }
    // A client that has closed its end may still get a response.
    if ((flags & (isOutgoing ? FIN | RST : RST)) !== 0) this.#streams.delete(key);
  }

  #open(key: string): Stream {
    const [oldest = ''] = this.#streams.keys();
    if (this.#streams.size >= CONNECTIONS_MAX) this.#streams.delete(oldest);
    const stream = { sent: new TcpSequence(), received: new TcpSequence(), parser: null };
    this.#streams.set(key, stream);
    return stream;
  }

  #addRequest(stream: Stream, packet: Packet): void {
    const order = stream.received.advance(packet);
    if (order === 'duplicate') return;
    const [bytes, port] = [payloadOf(packet), packet.localPort];
    if (order === 'after gap') this.#abandon(stream, port);
    if (stream.parser === null) {
      if (TLS_TYPES.has(bytes.charCodeAt(0)) && bytes.charCodeAt(1) === 3) return this.#emit({ port, problem: 'tls' });
      if (bytes.startsWith('PRI * HTTP/2')) return this.#emit({ port, problem: 'http2' });
      if (!/^[A-Z]{3,12} \//.test(bytes)) return;
      stream.parser = new RequestParser();
    }
    if (bytes.length < packet.payloadBytes || !stream.parser.add(bytes)) this.#abandon(stream, port);
  }

  #abandon(stream: Stream, port: number): void {
    if (stream.parser !== null) this.#emit({ port, problem: 'incomplete' });
    stream.parser = null;
  }

  #addResponse(stream: Stream, packet: Packet): void {
    if (stream.sent.advance(packet) === 'duplicate' || !stream.parser?.requests.length) return;
    const bytes = payloadOf(packet);
    const [head = '', status] = (bytes.startsWith('HTTP/1.') && FINAL_STATUS.exec(bytes)) || [];
    const request = status === undefined ? undefined : stream.parser.requests.shift();
    if (request === undefined) return;
    const [contentType = '', location = ''] = [/\r\ncontent-type: *(.*)/i, /\r\nlocation: *(.*)/i].map(
      (header) => header.exec(head)?.[1],
    );
    this.#emit({ ...request, port: packet.localPort, status: Number(status), contentType, location });
    // After an upgrade, the connection carries another protocol.
    if (status === '101') stream.parser = null;
  }
}

const payloadOf = ({ bytes, payloadStart, payloadEnd }: Packet): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset + payloadStart, payloadEnd - payloadStart).toString('latin1');
