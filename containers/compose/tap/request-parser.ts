/** Reassembles whole HTTP/1 requests from the bytes that a client sends (RFC 9112). Text is in byte strings. Pure. */
import { LEARNED_BODY_BYTES_MAX as BODY_BYTES_MAX, type TapExchange } from '../../shared/protocol/tap.ts';

const HEAD_BYTES_MAX = 131_072;
const REQUEST_LINE = /^([A-Z]{3,12}) (\/\S*) HTTP\/1\.[01]$/;

/** A longer body is kept in parts, because joining them would double it. */
const PART_BYTES = 256 * 1_024;

/** `parts` come before `body`. */
export type ParsedRequest = Pick<TapExchange, 'method' | 'target' | 'headers' | 'body'> & { parts?: string[] };

/** Its methods are generators that yield until enough bytes have arrived. */
export class RequestParser {
  /** The requests that are complete, for the caller to take. */
  readonly requests: ParsedRequest[] = [];
  #buffer = '';
  #body = { parts: [] as string[], text: '', length: 0 };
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
      if (!(yield* isChunked ? this.#chunks() : this.#addToBody(Number(valueOf('content-length') ?? 0)))) return;
      const { parts, text: body } = this.#body;
      this.requests.push({ method, target, headers, body, ...(parts.length > 0 && { parts }) });
      this.#body = { parts: [], text: '', length: 0 };
    }
  }

  *#chunks(): Generator<void, boolean> {
    for (;;) {
      const size = Number.parseInt((yield* this.#upTo('\r\n')) ?? '', 16);
      if (size === 0) {
        // Trailers end with an empty line.
        while (yield* this.#upTo('\r\n'));
        return true;
      }
      if (!(yield* this.#addToBody(size)) || (yield* this.#take(2)) !== '\r\n') return false;
    }
  }

  *#addToBody(length: number): Generator<void, boolean> {
    const body = this.#body;
    if (!Number.isInteger(length) || length < 0 || (body.length += length) > BODY_BYTES_MAX) return false;
    for (let left = length; left > 0; left -= PART_BYTES) {
      if (body.text.length >= PART_BYTES) [body.parts[body.parts.length], body.text] = [body.text, ''];
      body.text += yield* this.#take(Math.min(left, PART_BYTES));
    }
    return true;
  }

  *#upTo(separator: string): Generator<void, string | null> {
    while (!this.#buffer.includes(separator)) {
      if (this.#buffer.length > HEAD_BYTES_MAX) return null;
      yield;
    }
    return (yield* this.#take(this.#buffer.indexOf(separator) + separator.length)).slice(0, -separator.length);
  }

  *#take(length: number): Generator<void, string> {
    while (this.#buffer.length < length) yield;
    const taken = this.#buffer.slice(0, length);
    this.#buffer = this.#buffer.slice(length);
    return taken;
  }
}
