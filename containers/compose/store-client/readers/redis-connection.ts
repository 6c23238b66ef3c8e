/**
 * A pipelining RESP2 client for the reader, which sends three or four commands for each key. A general library spends several
 * times as long on a command as the server does. Strings are Latin-1 in both directions, so that every byte is kept.
 */
import type { Duplex } from 'node:stream';

export type Send = <Reply>(...words: (string | number)[]) => Promise<Reply>;

/** An error reply. The connection remains usable. */
export class ReplyError extends Error {}

const [SIMPLE, ERROR, INTEGER, BULK, ARRAY, CR, MINUS, ZERO = 0] = Buffer.from('+-:$*\r-0');

function integerIn(bytes: Buffer, start: number, end: number): number {
  if (bytes[start] === MINUS) return -integerIn(bytes, start + 1, end);
  let value = 0;
  for (let at = start; at < end; at += 1) value = value * 10 + ((bytes[at] ?? 0) - ZERO);
  return value;
}

export class RedisConnection {
  /** Set on a connection that has subscribed to a channel. */
  onMessage: ((payload: unknown) => void) | null = null;
  readonly #socket: Duplex;
  readonly #pending: { resolve(reply: never): void; reject(error: Error): void }[] = [];
  /** The arrays of the current reply that still lack elements, outermost first. */
  readonly #arrays: { elements: unknown[]; length: number }[] = [];
  #unsent = '';
  #unparsed: Buffer[] = [];
  /** What a long string still lacks. Its chunks are joined only once. */
  #missingBytes = 0;
  #failure: Error | null = null;

  constructor(socket: Duplex) {
    this.#socket = socket
      .on('data', (chunk: Buffer) => this.#receive(chunk))
      .on('error', (error) => this.close(error))
      .on('close', () => this.close());
  }

  /** Commands that are sent in the same tick share one write to the socket. */
  readonly send: Send = (...words) => {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    if (this.#unsent === '') process.nextTick(() => this.#flush());
    this.#unsent += `*${words.length}\r\n`;
    for (const word of words) this.#unsent += `$${String(word).length}\r\n${word}\r\n`;
    return new Promise((resolve, reject) => this.#pending.push({ resolve, reject }));
  };

  /** Rejects all pending and later commands with the first cause. */
  close(cause = new Error('the connection was closed')): void {
    this.#failure ??= cause;
    this.#socket.destroy();
    for (const { reject } of this.#pending.splice(0)) reject(this.#failure);
  }

  #flush(): void {
    if (this.#failure === null) this.#socket.write(this.#unsent, 'latin1');
    this.#unsent = '';
  }

  #receive(chunk: Buffer): void {
    this.#unparsed.push(chunk);
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return;
    const bytes = Buffer.concat(this.#unparsed);
    let at = 0;
    while (at < bytes.length && this.#failure === null) {
      const end = this.#parse(bytes, at);
      this.#missingBytes = end - bytes.length;
      if (this.#missingBytes > 0) break;
      at = end;
    }
    this.#unparsed = [bytes.subarray(at)];
  }

  /** Returns where the value or array header at `at` ends. It is consumed only if that is within `bytes`. */
  #parse(bytes: Buffer, at: number): number {
    let lineEnd = at;
    while (lineEnd < bytes.length && bytes[lineEnd] !== CR) lineEnd += 1;
    const [type, next] = [bytes[at], lineEnd + 2];
    if (next > bytes.length) return next;
    if (type === SIMPLE) this.#add(bytes.toString('latin1', at + 1, lineEnd));
    else if (type === ERROR) this.#add(new ReplyError(bytes.toString('latin1', at + 1, lineEnd)));
    else if (type === INTEGER) this.#add(integerIn(bytes, at + 1, lineEnd));
    else if (type === BULK || type === ARRAY) {
      const length = integerIn(bytes, at + 1, lineEnd);
      if (length < 0) this.#add(null);
      else if (type === BULK) {
        if (next + length + 2 <= bytes.length) this.#add(bytes.toString('latin1', next, next + length));
        return next + length + 2;
      } else if (length === 0) this.#add([]);
      else this.#arrays.push({ elements: [], length });
    } else this.close(new Error('the server speaks another protocol'));
    return next;
  }

  #add(value: unknown): void {
    const array = this.#arrays.at(-1);
    if (array !== undefined) {
      if (array.elements.push(value) === array.length) this.#add(this.#arrays.pop()?.elements);
    } else if (this.onMessage !== null && Array.isArray(value) && value[0] === 'message') this.onMessage(value[2]);
    else if (value instanceof ReplyError) this.#pending.shift()?.reject(value);
    else this.#pending.shift()?.resolve(value as never);
  }
}
