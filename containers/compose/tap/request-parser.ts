/** Reassembles whole HTTP/1 requests from the bytes that a client sends (RFC 9112). Text is in byte strings. Pure. */
import type { TapExchange } from '../../shared/protocol/tap.ts';

/** The largest body that Orrery repeats, and room for its head. */
const [BODY_BYTES_MAX, HEAD_BYTES_MAX] = [3 * 1_048_576, 131_072];
const REQUEST_LINE = /^([A-Z]{3,12}) (\/\S*) HTTP\/1\.[01]$/;

export type ParsedRequest = Pick<TapExchange, 'method' | 'target' | 'headers' | 'body'>;

/** Its methods are generators that yield until enough bytes have arrived. */
export class RequestParser {
  /** The requests that are complete, for the caller to take. */
  readonly requests: ParsedRequest[] = [];
  #buffer = '';
  readonly #parsing = this.#parse();

  /** Returns false once the bytes are not HTTP/1, or a request is too large. */
  add(bytes: string): boolean {
    this.#buffer += bytes;
    return this.#parsing.next().done !== true;
  }

  *#parse(): Generator<void, void> {
    for (;;) {
      const [line = '', ...lines] = (yield* this.#upTo('\r\n\r\n'))?.trimStart().split('\r\n') ?? [];
      const [, method, target = ''] = REQUEST_LINE.exec(line) ?? [];
      if (method === undefined) return;
      const headers = lines.map((one): [string, string] => {
        const [name = '', ...value] = one.split(':');
        return [name, value.join(':').replaceAll(/^[ \t]+|[ \t]+$/g, '')];
      });
      const valueOf = (wanted: string) => headers.find(([name]) => name.toLowerCase() === wanted)?.[1];
      const isChunked = /chunked/i.test(valueOf('transfer-encoding') ?? '');
      const body = yield* isChunked ? this.#chunks() : this.#take(Number(valueOf('content-length') ?? 0));
      if (body === null) return;
      this.requests.push({ method, target, headers, body });
    }
  }

  *#chunks(): Generator<void, string | null> {
    for (let body = ''; body.length <= BODY_BYTES_MAX;) {
      const size = Number.parseInt((yield* this.#upTo('\r\n')) ?? '', 16);
      if (size === 0) {
        // Trailers end with an empty line.
        while (yield* this.#upTo('\r\n'));
        return body;
      }
      const chunk = yield* this.#take(size);
      if (chunk === null || (yield* this.#take(2)) !== '\r\n') break;
      body += chunk;
    }
    return null;
  }

  *#upTo(separator: string): Generator<void, string | null> {
    while (!this.#buffer.includes(separator)) {
      if (this.#buffer.length > HEAD_BYTES_MAX) return null;
      yield;
    }
    return (yield* this.#take(this.#buffer.indexOf(separator) + separator.length))?.slice(0, -separator.length) ?? null;
  }

  *#take(length: number): Generator<void, string | null> {
    if (!Number.isInteger(length) || length < 0 || length > BODY_BYTES_MAX) return null;
    while (this.#buffer.length < length) yield;
    const taken = this.#buffer.slice(0, length);
    this.#buffer = this.#buffer.slice(length);
    return taken;
  }
}
