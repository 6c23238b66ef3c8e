/** Extracts a request's trace id. HTTP, NATS, AMQP, Kafka and SQL comments all carry it as plain text. Pure. */

/** The header name, up to 12 separator bytes, and a W3C Trace Context value. */
const PARENT = /traceparent[\s\S]{1,12}?([0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16})/i;
/** Other headers that carry a trace or request id, most specific first. */
const HEADERS = [
  /\r\n(?:b3|x-b3-traceid): *([0-9a-f]{16,32})/i,
  /\r\n(?:uber-trace-id|x-datadog-trace-id|x-amzn-trace-id|x-cloud-trace-context): *([\w=-]{8,64})/i,
  /\r\n(?:x-request-id|x-correlation-id|request-id): *([^\r\n]{1,64})/i,
];

/**
 * Returns the trace id in `text`, or null. For a W3C `traceparent`, the result includes the version and parent id, so
 * that `w3cTraceIdOf` can recognise the format.
 */
export function traceIn(text: string): string | null {
  return PARENT.exec(text)?.[1] ?? HEADERS.map((header) => header.exec(text)?.[1]).find(Boolean) ?? null;
}

/** HTTP/2 headers that carry a trace id. */
export const TRACE_HEADERS: ReadonlySet<string> = new Set([
  'traceparent',
  'b3',
  'x-b3-traceid',
  'x-request-id',
  'x-correlation-id',
]);

/**
 * Returns the trace id in the value of one of the `TRACE_HEADERS`. Strips the span id from a B3 value, and returns
 * other values unchanged.
 */
export const traceOf = (value: string): string => /^([0-9a-f]{16,32})-[0-9a-f]{16}/.exec(value)?.[1] ?? value;

/**
 * Returns the trace id in a full W3C `traceparent` value, or null. A bare id is not accepted, because nginx's request
 * ids also have 32 hex digits.
 */
export const w3cTraceIdOf = (value: string): string | null => /^[0-9a-f]{2}-([0-9a-f]{32})-/i.exec(value)?.[1] ?? null;
