/** Pairs whole requests with their responses, while the user lets Orrery learn requests. Pure. */
import type { TapExchange, TapLearning, TapLesson } from '../../shared/protocol/tap.ts';
import { FIN, RST, SYN, type Packet } from './packet.ts';
import { RequestParser } from './request-parser.ts';
import { TcpSequence } from './tcp-sequence.ts';

/** Each connection can buffer a few MB. The oldest is dropped beyond this number. */
const CONNECTIONS_MAX = 256;
/** 100 and 103 precede the real response. */
const FINAL_STATUS = /(?:^|\r\n\r\n)HTTP\/1\.[01] (101|[2-5]\d\d)[^]*?(?:\r\n\r\n|$)/;
/** A handshake or application data record. */
const TLS_TYPES = new Set([0x16, 0x17]);
const RESPONSE_BYTES_MAX = 1_048_576;
/** The content types that can hold a value for a later request. */
const TEXT = /^$|json|html|text\/plain/i;

type Stream = {
  isInternal: boolean;
  sent: TcpSequence;
  received: TcpSequence;
  /** Null between an unreadable request and the start of the next. */
  parser: RequestParser | null;
  startUs?: number | undefined;
  /** The exchange whose response is being read, and the length at which that ends. */
  open?: { exchange: TapExchange; bytes: number } | undefined;
};

export class Exchanges {
  readonly #scope: TapLearning;
  readonly #emit: (lesson: TapLesson) => void;
  readonly #streams = new Map<string, Stream>();

  constructor(scope: TapLearning, emit: (lesson: TapLesson) => void) {
    [this.#scope, this.#emit] = [scope, emit];
  }

  add(packet: Packet): void {
    const { localPort, peer, peerPort, flags, isOutgoing } = packet;
    if (!this.#scope.ports.includes(localPort)) return;
    const isInternal = this.#scope.except.includes(packet.addressText(peer));
    if (isInternal && !this.#scope.hasInternal) return;
    const key = `${localPort} ${peer} ${peerPort}`;
    if ((flags & SYN) !== 0) this.#drop(key);
    if (packet.payloadBytes > 0) {
      const stream = this.#streams.get(key) ?? this.#open(key, isInternal);
      if (isOutgoing) this.#addResponse(stream, packet);
      else this.#addRequest(stream, packet);
    }
    // A client that has closed its end may still get a response.
    if ((flags & (isOutgoing ? FIN | RST : RST)) !== 0) this.#drop(key);
  }

  /** Emits the exchanges whose responses have not ended. */
  close(): void {
    for (const key of this.#streams.keys()) this.#drop(key);
  }

  #drop(key: string): void {
    this.#finish(this.#streams.get(key));
    this.#streams.delete(key);
  }

  #finish(stream: Stream | undefined): void {
    if (stream?.open === undefined) return;
    this.#report(stream, stream.open.exchange);
    stream.open = undefined;
  }

  #report({ isInternal }: Stream, lesson: TapLesson): void {
    if (!isInternal) this.#emit(lesson);
    else if ('method' in lesson && lesson.method !== 'GET') this.#emit({ ...lesson, isInternal });
  }

  #open(key: string, isInternal: boolean): Stream {
    const [oldest = ''] = this.#streams.keys();
    if (this.#streams.size >= CONNECTIONS_MAX) this.#drop(oldest);
    const stream = { sent: new TcpSequence(), received: new TcpSequence(), parser: null, isInternal };
    this.#streams.set(key, stream);
    return stream;
  }

  #addRequest(stream: Stream, packet: Packet): void {
    const order = stream.received.advance(packet);
    if (order === 'duplicate') return;
    this.#finish(stream);
    stream.startUs ??= packet.atUs;
    const [bytes, port] = [payloadOf(packet), packet.localPort];
    if (order === 'after gap') this.#abandon(stream, port);
    if (stream.parser === null) {
      if (TLS_TYPES.has(bytes.charCodeAt(0)) && bytes.charCodeAt(1) === 3)
        return this.#report(stream, { port, problem: 'tls' });
      if (bytes.startsWith('PRI * HTTP/2')) return this.#report(stream, { port, problem: 'http2' });
      if (!/^[A-Z]{3,12} \//.test(bytes)) return;
      stream.parser = new RequestParser();
    }
    if (bytes.length < packet.payloadBytes || !stream.parser.add(bytes)) this.#abandon(stream, port);
  }

  #abandon(stream: Stream, port: number): void {
    if (stream.parser !== null) this.#report(stream, { port, problem: 'incomplete' });
    stream.parser = null;
  }

  #addResponse(stream: Stream, packet: Packet): void {
    const order = stream.sent.advance(packet);
    if (order === 'duplicate') return;
    if (order === 'after gap') this.#finish(stream);
    if (stream.open === undefined) this.#beginResponse(stream, packet);
    if (stream.open === undefined) return;
    const { exchange, bytes } = stream.open;
    exchange.response += payloadOf(packet);
    exchange.endUs = packet.atUs;
    if (exchange.response.length >= bytes || exchange.response.endsWith('\r\n0\r\n\r\n')) this.#finish(stream);
  }

  #beginResponse(stream: Stream, packet: Packet): void {
    const { startUs = packet.atUs } = stream;
    stream.startUs = undefined;
    if (!stream.parser?.requests.length) return;
    const bytes = payloadOf(packet);
    const [head = '', status] = (bytes.startsWith('HTTP/1.') && FINAL_STATUS.exec(bytes)) || [];
    const request = status === undefined ? undefined : stream.parser.requests.shift();
    if (request === undefined) return;
    const [contentType = '', location = ''] = [/\r\ncontent-type: *(.*)/i, /\r\nlocation: *(.*)/i].map(
      (header) => header.exec(head)?.[1],
    );
    const hasText = TEXT.test(contentType) && request.method !== 'HEAD' && !/101|[23]04/.test(status ?? '');
    const length = hasText ? Number(/\r\ncontent-length: *(\d+)/i.exec(head)?.[1] ?? Infinity) : 0;
    const response = { status: Number(status), contentType, location, response: '', startUs, endUs: packet.atUs };
    stream.open = {
      exchange: { ...request, port: packet.localPort, callerPort: packet.peerPort, ...response },
      bytes: Math.min(head.length + length, RESPONSE_BYTES_MAX),
    };
    // After an upgrade, the connection carries another protocol.
    if (status === '101') stream.parser = null;
  }
}

const payloadOf = ({ bytes, payloadStart, payloadEnd }: Packet): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset + payloadStart, payloadEnd - payloadStart).toString('latin1');
