/**
 * Decodes HTTP/2 header blocks (HPACK, RFC 7541). HPACK refers to earlier headers by their index in a dynamic table,
 * newest first. A packet capture may miss insertions, so this decoder's copy of the table can be incomplete or shifted.
 * Pure.
 */
import { TRACE_HEADERS, traceOf } from '../trace-ids.ts';
import { textAt } from './decoder.ts';
import { decodeHuffman } from './huffman.ts';

/** The status codes in a header block; each is null if the block does not contain it. */
export type HeaderOutcome = {
  status: number | null;
  grpcStatus: number | null;
  /**
   * Whether the status codes are reliable. False if truncation or missed dynamic table entries may have hidden a
   * failure.
   */
  isCertain: boolean;
};
/**
 * Where a header block stands in its stream. If `startsResponse` is set, its first field is `:status`. If `isLast` is
 * set, it ends the stream and may hold `grpc-status`.
 */
export type BlockPosition = { startsResponse: boolean; isLast: boolean };

/**
 * The header names that the decoder distinguishes. `unknown` stands for a dynamic table entry whose insertion was not
 * captured.
 */
type Name = 'method' | 'path' | 'status' | 'grpcStatus' | 'trace' | 'other' | 'unknown';
/** A header field. `value` is empty if `name` is `other`. */
type Field = { name: Name; value: string };

const UNKNOWN: Field = { name: 'unknown', value: '' };
const statuses = ['200', '204', '206', '304', '400', '404', '500'].map((value): Field => ({ name: 'status', value }));
/** The static table up to its last `:status`; none of the later entries is needed. */
const STATIC: readonly Field[] = [
  UNKNOWN,
  { name: 'other', value: '' },
  { name: 'method', value: 'GET' },
  { name: 'method', value: 'POST' },
  { name: 'path', value: '/' },
  { name: 'path', value: '/index.html' },
  { name: 'other', value: '' },
  { name: 'other', value: '' },
  ...statuses,
];
/** Index of the newest dynamic table entry; lower indices refer to the static table. */
const DYNAMIC_FROM = 62;
/** Maximum number of dynamic table entries. A default-size table holds at most 128, but some peers allow more. */
const ENTRIES_MAX = 512;
const GRPC_STATUS_MAX = 16;
const looksLikeGrpcStatus = (value: string): boolean => /^\d+$/.test(value) && Number(value) <= GRPC_STATUS_MAX;
/**
 * The possible byte lengths of the header names that matter: `grpc-status` and the trace headers, plain or
 * Huffman-coded. A name of any other length is not decoded.
 */
const NAME_BYTES = new Set([11, 8, 2, 12, 9, 16]);

export class HeaderTable {
  #fields: Field[] = [];
  /** Set when insertions may have been missed, which shifts the indices of all older entries. */
  #isShifted = false;

  miss(): void {
    this.#isShifted = true;
  }

  /** Decodes a request's method, path and trace id. A field may be missing if its table entry was not captured. */
  readRequest(bytes: Uint8Array): { method: string; path: string; trace: string | null } {
    const request = { method: '', path: '', trace: null as string | null };
    if (this.#isShifted) this.#fields = [];
    this.#isShifted = false;
    const block = new Block(bytes);
    while (!block.isAtEnd) {
      const { name, value } = this.#readField(block);
      if (name === 'method' || name === 'path') request[name] = value;
      else if (name === 'trace') request.trace ??= traceOf(value);
    }
    if (block.isTruncated) this.miss();
    return request;
  }

  /** Decodes the HTTP and gRPC status from the captured part of a response's header block. */
  read(bytes: Uint8Array, { startsResponse, isLast }: BlockPosition): HeaderOutcome {
    const outcome: HeaderOutcome = { status: null, grpcStatus: null, isCertain: true };
    const block = new Block(bytes);
    // A response starts with `:status`. If that field is a dynamic table index (the first byte is 0x80 plus the index),
    // it should point to a `:status` entry. Otherwise the decoded status is only a guess.
    const startsWithDynamicIndex = block.first >= 0x80 + DYNAMIC_FROM;
    const isGuess = startsResponse && startsWithDynamicIndex && !this.#align(block.peek(7));
    // Whether the block may contain a `grpc-status` that the decoder cannot recognize, because its table entry has
    // moved or was not captured.
    let mayHideGrpcStatus = this.#isShifted && this.#fields.some(({ name }) => name === 'grpcStatus');
    for (let isFirst = true; !block.isAtEnd; isFirst = false) {
      const { name, value } = this.#readField(block);
      if (block.isTruncated) break;
      if (name === 'unknown') mayHideGrpcStatus = true;
      if (name === 'status' && isFirst && startsResponse) outcome.status = Number(value);
      else if (name === 'grpcStatus' && isLast) outcome.grpcStatus = Number(value);
      else if (name === 'unknown' && isLast && looksLikeGrpcStatus(value)) outcome.grpcStatus ??= Number(value);
    }
    // After missed bytes, our indices into the dynamic table may be offset from the sender's (`#isShifted`). Trust them
    // again once a status was decoded: a gRPC status, or a `:status` that needed no guess.
    const hasConfirmedIndex = startsWithDynamicIndex && outcome.status !== null && !isGuess;
    if (block.isTruncated) this.miss();
    else if (outcome.grpcStatus !== null || hasConfirmedIndex) this.#isShifted = false;
    // A `:status` of 200 does not rule out a failure. A gRPC call that fails immediately sends `grpc-status` in the
    // same block.
    const mayFail = outcome.status === null || (outcome.status === 200 && isLast && outcome.grpcStatus === null);
    const mayHaveMissedFailure = mayFail && (block.isTruncated || mayHideGrpcStatus);
    if (startsResponse && (isGuess || mayHaveMissedFailure)) outcome.isCertain = false;
    return outcome;
  }

  /**
   * Corrects the dynamic table after the capture missed insertions. `index` is taken from a response's first field,
   * which is always `:status`. If `index` points n entries past the nearest `:status` entry, then n insertions were
   * missed, so n placeholders are added at the front. Returns true if `index` was already correct.
   */
  #align(index: number): boolean {
    const tableIndex = index - DYNAMIC_FROM;
    const statusIndex = this.#fields.findLastIndex(({ name }, at) => at <= tableIndex && name === 'status');
    if (statusIndex === -1 || tableIndex >= this.#fields.length) return false;
    if (statusIndex === tableIndex) return true;
    const missed = Array.from({ length: tableIndex - statusIndex }, () => UNKNOWN);
    this.#fields = [...missed, ...this.#fields].slice(0, ENTRIES_MAX);
    return false;
  }

  /**
   * Reads one field. A first byte of 0x80 or more starts a table index, and a lower one starts a literal. From 0x40 up,
   * the literal is also added to the dynamic table.
   */
  #readField(block: Block): Field {
    const first = block.first;
    if (first >= 0x80) return this.#at(block.number(7));
    const addsToTable = first >= 0x40;
    const index = block.number(addsToTable ? 6 : 4);
    const name = index === 0 ? nameIn(block.text()) : this.#at(index).name;
    const value = block.text();
    // If the header name is unknown, decode the value only if it is short enough to be a status code.
    const needsValue = name !== 'other' && (name !== 'unknown' || value.bytes.length <= 2);
    const field = { name, value: needsValue ? textOf(value) : '' };
    if (addsToTable && this.#fields.unshift(field) > ENTRIES_MAX) this.#fields.pop();
    return field;
  }

  #at(index: number): Field {
    if (index < DYNAMIC_FROM) return STATIC[index] ?? { name: 'other', value: '' };
    return this.#fields[index - DYNAMIC_FROM] ?? UNKNOWN;
  }
}

type Text = { bytes: Uint8Array; isHuffman: boolean };

/** A cursor over the bytes of one header block. */
class Block {
  /** The block continues beyond the captured bytes. */
  isTruncated = false;
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    // Skip dynamic table size updates, which come first.
    while (!this.isAtEnd && this.first >> 5 === 1) this.number(5);
  }

  get isAtEnd(): boolean {
    return this.isTruncated || this.#at >= this.#bytes.length;
  }

  /** The byte at the cursor, which is not consumed. */
  get first(): number {
    return this.#bytes[this.#at] ?? 0;
  }

  /** Reads an HPACK integer with a prefix of `bits` bits. */
  number(bits: number): number {
    const prefixMax = 2 ** bits - 1;
    let value = this.#next() & prefixMax;
    if (value < prefixMax) return value;
    for (let factor = 1; !this.isTruncated; factor *= 128) {
      const byte = this.#next();
      value += (byte & 127) * factor;
      if (byte < 128) break;
    }
    return value;
  }

  /** Reads the next integer without consuming it. */
  peek(bits: number): number {
    const at = this.#at;
    const value = this.number(bits);
    this.#at = at;
    return value;
  }

  text(): Text {
    const isHuffman = this.first >= 0x80;
    const length = this.number(7);
    const from = this.#at;
    this.#at += length;
    this.isTruncated ||= this.#at > this.#bytes.length;
    return { bytes: this.#bytes.subarray(from, this.#at), isHuffman };
  }

  #next(): number {
    this.isTruncated ||= this.#at >= this.#bytes.length;
    return this.#bytes[this.#at++] ?? 0;
  }
}

const textOf = ({ bytes, isHuffman }: Text): string =>
  isHuffman ? decodeHuffman(bytes) : textAt(bytes, 0, bytes.length);

function nameIn(text: Text): Name {
  if (!NAME_BYTES.has(text.bytes.length)) return 'other';
  const name = textOf(text);
  if (name === 'grpc-status') return 'grpcStatus';
  return TRACE_HEADERS.has(name) ? 'trace' : 'other';
}
