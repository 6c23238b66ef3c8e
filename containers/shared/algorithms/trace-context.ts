/** W3C Trace Context, level 1: the header `traceparent`, `<version>-<trace id>-<parent id>-<flags>` in lower-case hex. */
import { hashText } from './text-hash.ts';

export type TraceContext = {
  /** 32 hex digits, not all zero. */
  traceId: string;
  /** The caller's span, 16 hex digits, not all zero. */
  parentId: string;
  /** True if the caller records spans for this trace, in which case this node should record its spans as well. */
  sampled: boolean;
};

const SHAPE = /^([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(-.*)?$/;

/** Returns null for a missing or invalid header; the caller then starts a new trace. */
export function readTraceparent(text: unknown): TraceContext | null {
  if (typeof text !== 'string') return null;
  const [, version, traceId = '', parentId = '', flags = '', extraFields] = SHAPE.exec(text) ?? [];
  // Version 00 allows no extra fields, but later versions may append some.
  if (version === undefined || version === 'ff' || (version === '00' && extraFields !== undefined)) return null;
  if (/^0+$/.test(traceId) || /^0+$/.test(parentId)) return null;
  return { traceId, parentId, sampled: (Number.parseInt(flags, 16) & 1) === 1 };
}

/**
 * Reads the sampled flag of an already validated `traceparent`. Skips parsing, because it runs several times per
 * request.
 */
export function isSampled(traceparent: string): boolean {
  // The sampled flag is the low bit of the last hex digit, so test whether that digit is odd. In ASCII, 1, 3, 5, 7 and
  // 9 have odd codes, but b, d and f have even codes.
  const flags = traceparent.charCodeAt(54);
  return flags > DIGIT_9 ? flags % 2 === 0 : flags % 2 === 1;
}

const DIGIT_9 = 57;

export function formatTraceparent({ traceId, parentId, sampled }: TraceContext): string {
  return `00-${traceId}-${parentId}-${sampled ? '01' : '00'}`;
}

/**
 * Derives a trace id from a request id, for a request without a trace. Uses a UUID's digits, and hashes any other id.
 */
export function traceIdOf(id: string): string {
  const digits = id.replaceAll('-', '').toLowerCase();
  return /^[0-9a-f]{32}$/.test(digits) && !/^0+$/.test(digits) ? digits : `${spanIdOf(id)}${spanIdOf(`${id}.`)}`;
}

/** A deterministic span id, so that nodes can refer to each other's spans without coordination. Never all zero. */
export function spanIdOf(text: string): string {
  const digits = [0x811c_9dc5, 0x3c6e_f372]
    .map((start) => hashText(text, start).toString(16).padStart(8, '0'))
    .join('');
  return /^0+$/.test(digits) ? '0000000000000001' : digits;
}
