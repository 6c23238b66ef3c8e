/**
 * Tracks the framing of HTTP/1 responses (RFC 9112, section 6), to detect incomplete responses and to find events in
 * streamed responses. Pure.
 */
import { textAt } from './decoder.ts';
import { EventCounter } from './server-sent-events.ts';

/** Maximum length of a header section or chunk size line. Beyond it, the parser stops tracking the response. */
const HEAD_BYTES_MAX = 16_384;
const PIPELINED_MAX = 256;
const [CR, LF] = [13, 10];
const CRLF = '\r\n';
const BLANK_LINE = '\r\n\r\n';

/**
 * What the parser expects next.
 * - `head`: the status line and headers.
 * - `chunk-size`, then `trailers`: the parts of a chunked body, after which the state returns to `head`.
 * - `lost-chunks`: a chunk size was not captured.
 * - `unknown`: the body's length was not captured, or the body lasts until the connection closes.
 *
 * Only `restart` resumes parsing from the last two states.
 */
type State = 'head' | 'chunk-size' | 'trailers' | 'lost-chunks' | 'unknown';

export class ResponseFraming {
  /** Set while the response is a stream of server-sent events. */
  events: EventCounter | null = null;
  /** Whether the response is chunked JSON, as in a watch API, where each line may be a message. */
  isJsonStream = false;
  #state: State = 'unknown';
  /** Number of body bytes to skip before parsing resumes. */
  #remaining = 0;
  /** The part of the current header section or line that arrived in earlier segments. */
  #partial = '';
  /** In state `lost-chunks`: true if the body is certain to continue after the latest segment. */
  #endsMidBody = false;
  /** One flag per pending request, true for HEAD. The response to a HEAD request has a length but no body. */
  #pendingIsHead: boolean[] = [];

  /** Whether the current response is certain to be unfinished. False if the parser cannot tell. */
  get isIncomplete(): boolean {
    if (this.#state === 'unknown') return false;
    if (this.#state === 'lost-chunks') return this.#endsMidBody;
    return this.#state !== 'head' || this.#remaining > 0 || this.#partial !== '';
  }

  /** Whether the response is certain to be unfinished, and is not between two chunks. */
  get owesBytes(): boolean {
    if (this.#state === 'unknown' || this.#state === 'lost-chunks') return false;
    return this.#state === 'trailers' || this.#remaining > 0 || this.#partial !== '';
  }

  /** Registers a request whose response is due. */
  expect(isHead: boolean): void {
    if (this.#pendingIsHead.length < PIPELINED_MAX) this.#pendingIsHead.push(isHead);
  }

  /** Stops tracking after a gap in the capture. */
  miss(): void {
    this.#state = 'unknown';
    this.#pendingIsHead = [];
  }

  /** Resets the parser to expect a status line at the start of the next segment. */
  restart(): void {
    this.events = null;
    this.isJsonStream = false;
    this.#state = 'head';
    this.#remaining = 0;
    this.#partial = '';
  }

  /**
   * Advances the parser over one segment. `length` is the segment's full length; bytes from `end` on were not captured.
   */
  read(bytes: Uint8Array, start: number, end: number, length: number): void {
    const segmentEnd = start + length;
    let at = start;
    while (at < segmentEnd && this.#state !== 'unknown' && this.#state !== 'lost-chunks') {
      const skipped = Math.min(this.#remaining, segmentEnd - at);
      // A chunk's closing CRLF is not part of the body.
      this.events?.read(bytes, at, Math.min(end, at + skipped, at + this.#remaining - CRLF.length));
      this.#remaining -= skipped;
      at += skipped;
      if (at < segmentEnd) at = this.#readText(bytes, at, end, segmentEnd);
    }
    if (this.#state === 'unknown' || this.#state === 'lost-chunks') this.events?.read(bytes, at, end);
    if (this.#state !== 'lost-chunks') return;
    // A chunked body ends with a blank line. If the segment ends with anything else, more will follow.
    const tail = end === segmentEnd ? textAt(bytes, Math.max(start, end - BLANK_LINE.length), end) : '';
    this.#endsMidBody = !BLANK_LINE.endsWith(tail);
  }

  /** Reads a header section or one line, and returns the offset after it. */
  #readText(bytes: Uint8Array, at: number, end: number, segmentEnd: number): number {
    const terminator = this.#state === 'head' ? BLANK_LINE : CRLF;
    const limit = Math.min(end, at + HEAD_BYTES_MAX);
    const before = this.#partial;
    const text = before + textAt(bytes, at, (this.#state === 'head' ? headEndAt : lineEndAt)(bytes, at, limit));
    // The terminator may span two segments. Otherwise it can only be at the end.
    const textEnd = text.indexOf(terminator, before === '' ? text.length - terminator.length : 0);
    if (textEnd === -1) {
      this.#partial = text;
      if (end < segmentEnd || text.length >= HEAD_BYTES_MAX) this.#loseFraming();
      return segmentEnd;
    }
    this.#partial = '';
    if (this.#state === 'head') this.#readHead(before === '' ? text : text.slice(0, textEnd));
    else if (this.#state === 'chunk-size') this.#readChunkSize(text);
    else if (textEnd === 0) this.#state = 'head';
    return at + textEnd + terminator.length - before.length;
  }

  #loseFraming(): void {
    if (this.#state === 'head') this.#pendingIsHead.shift();
    this.#state = this.#state === 'head' ? 'unknown' : 'lost-chunks';
  }

  #readHead(head: string): void {
    const status = Number(head.slice(9, 12));
    // Interim responses have no body, and leave the request pending.
    if (status < 200) return;
    const isHead = this.#pendingIsHead.shift();
    if (isHead === true || status === 204 || status === 304) return;
    const length = /\r\ncontent-length:[ \t]*(\d+)/i.exec(head)?.[1];
    if (length === undefined) {
      const type = /\r\ncontent-type:([^\r]*)/i.exec(head)?.[1] ?? '';
      this.events = /text\/event-stream/i.test(type) ? new EventCounter() : null;
      this.isJsonStream = /json/i.test(type);
    }
    // If the request was not captured, it may have been a HEAD, whose response has no body.
    if (isHead === undefined || Number.isNaN(status)) this.#state = 'unknown';
    else if (/\r\ntransfer-encoding:[^\r]*chunked/i.test(head)) this.#state = 'chunk-size';
    else if (length === undefined) this.#state = 'unknown';
    else this.#remaining = Number(length);
  }

  #readChunkSize(line: string): void {
    const size = Number.parseInt(line, 16);
    if (size > 0) this.#remaining = size + CRLF.length;
    else this.#state = size === 0 ? 'trailers' : 'unknown';
  }
}

function lineEndAt(bytes: Uint8Array, start: number, end: number): number {
  for (let at = start + 1; at < end; at += 1) if (bytes[at] === LF && bytes[at - 1] === CR) return at + 1;
  return end;
}

/**
 * Returns the offset after the blank line that ends the headers, or `end` if there is none. Skips up to four bytes at a
 * time, because this is a hot path.
 */
export function headEndAt(bytes: Uint8Array, start: number, end: number): number {
  for (let at = start + 3; at < end;) {
    const byte = bytes[at];
    if (byte === LF && bytes[at - 1] === CR && bytes[at - 2] === LF && bytes[at - 3] === CR) return at + 1;
    at += byte === CR ? 1 : byte === LF ? 2 : 4;
  }
  return end;
}
