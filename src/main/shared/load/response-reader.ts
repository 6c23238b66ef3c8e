/**
 * Incremental HTTP/1.1 response parser. Keeps only what a load test needs: the status, keep-alive, and optionally the
 * start of the body.
 */

const CR_LF_CR_LF = Buffer.from('\r\n\r\n');
const HEAD_BYTES_MAX = 64 * 1024;
/** A task's status follows its payload, which may have 64 KiB. */
const BODY_KEPT_MAX = 80 * 1024;

/** `more`: the response is incomplete. `done`: it ended with these bytes. `bad`: this is not HTTP/1.1. */
export type ReadState = 'more' | 'done' | 'bad';

export class ResponseReader {
  status = 0;
  keepAlive = true;
  /** Target of a redirect; null for any other response. */
  location: string | null = null;
  /** The start of the body; empty unless the `keepBody` option is set. */
  body = '';
  /** Whether any byte of the response has arrived. */
  begun = false;
  /** The server's keep-alive timeout in seconds, read from the first response. Null if the server announced none. */
  idleTimeoutS: number | null = null;

  readonly #keepBody: boolean;
  /** Whether the requests use the HEAD method. Elsewhere, "head" means a response's status line and headers. */
  readonly #isHead: boolean;
  /** What is being read: the head, or a body that is delimited by Content-Length, by chunks or by EOF. */
  #part: 'head' | 'length' | 'chunked' | 'until-close' = 'head';
  #pendingHead: Buffer | null = null;
  #remaining = 0;
  #isFirst = true;
  readonly #chunks = new ChunkReader();

  constructor(options: { keepBody: boolean; isHead: boolean }) {
    this.#keepBody = options.keepBody;
    this.#isHead = options.isHead;
  }

  /** Resets the parser for the next response on the same connection. */
  reset(): void {
    this.body = '';
    this.begun = false;
    this.#part = 'head';
    this.#pendingHead = null;
  }

  /** Parses the first `length` bytes of `buffer`, which are valid only during the call. */
  push(buffer: Buffer, length: number): ReadState {
    this.begun = true;
    return this.#part === 'head' ? this.#readHead(buffer, 0, length) : this.#readBody(buffer, 0, length);
  }

  /** Handles EOF, which completes only a response that is delimited by closing the connection. */
  end(): ReadState {
    return this.#part === 'until-close' ? 'done' : 'bad';
  }

  #readHead(input: Buffer, begin: number, inputLength: number): ReadState {
    let [buffer, from, until] = [input, begin, inputLength];
    if (this.#pendingHead !== null) {
      buffer = Buffer.concat([this.#pendingHead, input.subarray(begin, inputLength)]);
      [from, until] = [0, buffer.length];
    }
    const end = buffer.indexOf(CR_LF_CR_LF, from);
    // Ignore a match beyond `until`. The buffer is reused, so those bytes are left over from an earlier response.
    if (end === -1 || end + 4 > until) {
      this.#pendingHead = Buffer.from(buffer.subarray(from, until));
      return until - from > HEAD_BYTES_MAX ? 'bad' : 'more';
    }
    this.#pendingHead = null;
    const head = buffer.toString('latin1', from, end + 2);
    if (!head.startsWith('HTTP/1.')) return 'bad';
    this.status = Number(head.slice(9, 12));
    if (!(this.status >= 100)) return 'bad';
    const afterHead = end + 4;
    // Skip interim responses (100, 103).
    if (this.status < 200) return afterHead < until ? this.#readHead(buffer, afterHead, until) : 'more';
    return this.#beginBody(head, buffer, afterHead, until);
  }

  #beginBody(head: string, buffer: Buffer, from: number, until: number): ReadState {
    if (this.#isFirst) {
      this.#isFirst = false;
      const seconds = /timeout=(\d+)/i.exec(header(head, KEEP_ALIVE) ?? '')?.[1];
      if (seconds !== undefined) this.idleTimeoutS = Number(seconds);
    }
    this.location = REDIRECTS.has(this.status) ? (header(head, LOCATION) ?? '') : null;
    const connection = header(head, CONNECTION) ?? '';
    // Character 7 of `HTTP/1.1` is the minor version. HTTP/1.1 keeps a connection open by default; HTTP/1.0 closes it.
    const isHttp11 = head.charCodeAt(7) === DIGIT_ONE;
    this.keepAlive = isHttp11 ? !/close/i.test(connection) : /keep-alive/i.test(connection);
    // These responses have no body. Bytes after the end of a response are invalid, because requests are not pipelined.
    if (this.#isHead || this.status === 204 || this.status === 304) return from === until ? 'done' : 'bad';
    const length = header(head, CONTENT_LENGTH);
    // If a response has both headers, Transfer-Encoding overrides Content-Length (RFC 9112, section 6.3).
    if (/chunked/i.test(header(head, TRANSFER_ENCODING) ?? '')) {
      this.#chunks.reset();
      this.#part = 'chunked';
    } else if (length !== null) {
      this.#remaining = Number(length);
      if (!Number.isSafeInteger(this.#remaining) || this.#remaining < 0) return 'bad';
      this.#part = 'length';
    } else {
      // With neither a length nor chunks, the body ends when the connection closes.
      this.keepAlive = false;
      this.#part = 'until-close';
    }
    return this.#readBody(buffer, from, until);
  }

  #readBody(buffer: Buffer, from: number, until: number): ReadState {
    if (this.#keepBody && this.body.length < BODY_KEPT_MAX) this.body += buffer.toString('latin1', from, until);
    if (this.#part === 'until-close') return 'more';
    if (this.#part === 'chunked') return this.#chunks.push(buffer, from, until);
    this.#remaining -= until - from;
    if (this.#remaining > 0) return 'more';
    return this.#remaining === 0 ? 'done' : 'bad';
  }
}

const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
/** Returns a pattern that matches the named header in a response head, and captures its value. */
const headerNamed = (name: string): RegExp => new RegExp(`\\r\\n${name}:([^\\r]*)`, 'i');
const LOCATION = headerNamed('Location');
const CONNECTION = headerNamed('Connection');
const KEEP_ALIVE = headerNamed('Keep-Alive');
const CONTENT_LENGTH = headerNamed('Content-Length');
const TRANSFER_ENCODING = headerNamed('Transfer-Encoding');

/** A header's value; null when the head has none. */
const header = (head: string, name: RegExp): string | null => name.exec(head)?.[1]?.trim() ?? null;

const CR = 13;
const LF = 10;
const SPACE = 32;
const DIGIT_ONE = 49;
const SEMICOLON = 59;

/** Parses a chunked body only to find where it ends. Trailers are skipped. */
class ChunkReader {
  /**
   * Each chunk passes through `size` (hex digits), `extension` (the rest of that line), `data` and `data-end` (its
   * CRLF). A chunk of size 0 leads to `trailer`, which ends at an empty line.
   */
  #state: 'size' | 'extension' | 'data' | 'data-end' | 'trailer' = 'size';
  #size = 0;
  #digits = 0;
  #lineLength = 0;

  reset(): void {
    this.#state = 'size';
    this.#size = 0;
    this.#digits = 0;
    this.#lineLength = 0;
  }

  push(bytes: Buffer, from: number, until: number): ReadState {
    let at = from;
    while (at < until) {
      if (this.#state === 'data') {
        const taken = Math.min(this.#size, until - at);
        this.#size -= taken;
        at += taken;
        if (this.#size === 0) this.#state = 'data-end';
        continue;
      }
      const byte = bytes[at] ?? 0;
      at += 1;
      const state = this.#byte(byte);
      if (state === 'done') return at === until ? 'done' : 'bad';
      if (state === 'bad') return 'bad';
    }
    return 'more';
  }

  #byte(byte: number): ReadState {
    switch (this.#state) {
      case 'size':
        return this.#sizeByte(byte);
      case 'extension':
        if (byte === LF) this.#sizeEnded();
        return 'more';
      case 'data-end':
        if (byte === LF) this.reset();
        return byte === LF || byte === CR ? 'more' : 'bad';
      default:
        // Only the `trailer` state gets here, because `push` handles the `data` state. An empty line ends the body.
        if (byte === LF && this.#lineLength === 0) return 'done';
        if (byte === LF) this.#lineLength = 0;
        else if (byte !== CR) this.#lineLength += 1;
        return 'more';
    }
  }

  #sizeByte(byte: number): ReadState {
    const digit = hexDigit(byte);
    if (digit >= 0) {
      this.#size = this.#size * 16 + digit;
      this.#digits += 1;
      return this.#digits > 12 ? 'bad' : 'more';
    }
    if (this.#digits === 0) return 'bad';
    if (byte === LF) this.#sizeEnded();
    else if (byte === SEMICOLON || byte === CR || byte === SPACE) this.#state = 'extension';
    else return 'bad';
    return 'more';
  }

  #sizeEnded(): void {
    this.#lineLength = 0;
    this.#state = this.#size === 0 ? 'trailer' : 'data';
  }
}

/** The value of an ASCII hex digit; -1 for any other byte. */
function hexDigit(byte: number): number {
  if (byte >= 48 && byte <= 57) return byte - 48;
  // Setting bit 5 lowers a letter's case. 'a' to 'f' are 97 to 102, and stand for 10 to 15.
  const lower = byte | 32;
  return lower >= 97 && lower <= 102 ? lower - 87 : -1;
}
