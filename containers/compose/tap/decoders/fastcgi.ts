/**
 * Decodes FastCGI, by which a web server passes HTTP requests to PHP-FPM and others. Record header: version, type,
 * request id (2 bytes), content length (2), padding length and a reserved byte. Pure.
 */
import { traceOf } from '../trace-ids.ts';
import { textAt, type DecodedRequests, type DecodedResponses, type Decoder, type Protocol } from './decoder.ts';
import { FrameReader, u16, u32, type Framed } from './frames.ts';
import { requestName } from './names.ts';

const HEADER_BYTES = 8;
const VERSION = 1;
/** Record types. */
const BEGIN_REQUEST = 1;
const END_REQUEST = 3;
const PARAMS = 4;
const STDOUT = 6;
const TYPE_MAX = 11;
const BEGIN_REQUEST_BYTES = 8;
/** Maximum number of bytes read from a request's parameters. */
const PARAMS_BYTES_MAX = 16_384;
/** Number of leading bytes of a response that are searched for its `Status` header. */
const RESPONSE_HEAD_BYTES = 1_024;

/** `length` includes the padding, and `contentBytes` does not. */
type Header = { headerBytes: number; length: number; type: number; contentBytes: number };

export const fastcgi: Protocol = { isRequest: isFastCgi, decoder, needsFullCapture: true };

function decoder(): Decoder {
  const clientReader = new FrameReader({
    headerAt,
    bufferedBytes: ({ type }) => (type === PARAMS ? PARAMS_BYTES_MAX : 0),
  });
  const serverReader = new FrameReader({
    headerAt,
    bufferedBytes: ({ type }) => (type === STDOUT ? RESPONSE_HEAD_BYTES : 0),
  });
  /** The parameters of the current request as Latin-1 text, while they are being sent; otherwise null. */
  let params: string | null = null;
  /**
   * Progress of the current response: `waiting` after a request, `responding` from its first output, and `ended` after
   * END_REQUEST. It is `unknown` before the first request and after missed records.
   */
  let state: 'unknown' | 'waiting' | 'responding' | 'ended' = 'unknown';

  function response(bytes: Uint8Array, start: number, end: number, length = end - start): DecodedResponses | null {
    let result: DecodedResponses | null = null;
    for (const record of serverReader.read(bytes, start, end, length)) {
      if (record.type !== STDOUT && record.type !== END_REQUEST) continue;
      if (state === 'waiting') result = responseOf(record);
      if (record.type === END_REQUEST) state = 'ended';
      else if (state === 'waiting') state = 'responding';
    }
    if (serverReader.extrapolation > 1 && state === 'responding') state = 'unknown';
    return result;
  }
  return {
    request(bytes, start, end, length = end - start): DecodedRequests | 'ignore' | null {
      let hasAllParams = false;
      for (const record of clientReader.read(bytes, start, end, length)) {
        if (record.type === BEGIN_REQUEST) params = '';
        if (record.type !== PARAMS || params === null) continue;
        params += contentOf(record, PARAMS_BYTES_MAX - params.length);
        // An empty PARAMS record ends the parameters.
        hasAllParams ||= record.contentBytes === 0;
      }
      if (params === null) return null;
      // Wait for the empty record that ends the parameters. If this segment was only partly captured, do not wait,
      // because that record may have been in the missing part.
      if (!hasAllParams && end - start === length) return 'ignore';
      const request = requestOf(parseParams(params));
      params = null;
      state = 'waiting';
      return request;
    },
    response,
    unsolicited: response,
    isIncomplete: () => state === 'responding',
    owesBytes: () => serverReader.needsMore,
    isClosing: () => state === 'ended',
    miss(isOfCaller) {
      (isOfCaller ? clientReader : serverReader).miss();
      if (isOfCaller) params = null;
      else state = 'unknown';
    },
  };
}

function requestOf(params: ReadonlyMap<string, string>): DecodedRequests {
  const path = params.get('REQUEST_URI') ?? params.get('SCRIPT_NAME') ?? '';
  const method = /^[A-Z]{1,12}$/.exec(params.get('REQUEST_METHOD') ?? '')?.[0] ?? '';
  const trace = ['HTTP_TRACEPARENT', 'HTTP_B3', 'HTTP_X_REQUEST_ID'].map((name) => params.get(name)).find(Boolean);
  const traces = [trace === undefined ? null : traceOf(trace.slice(0, 64))];
  const hasKey = params.has('HTTP_IDEMPOTENCY_KEY') || params.has('HTTP_X_IDEMPOTENCY_KEY');
  const commands = [requestName(method, path)];
  return { count: 1, isTimed: true, commands, traces, refineWrite: (_, byName) => (hasKey ? 'idempotent' : byName) };
}

/**
 * Derives a response's outcome from its first record. A response that starts with END_REQUEST means that the server
 * rejected the request.
 */
function responseOf(record: Framed<Header>): DecodedResponses {
  if (record.type === END_REQUEST || record.contentBytes === 0) return { errors: 1, count: 1, isExact: true };
  const [head = ''] = contentOf(record, RESPONSE_HEAD_BYTES).split(/\r?\n\r?\n/, 1);
  const status = Number(/^status: *(\d{3})/im.exec(head)?.[1] ?? (/^location:/im.test(head) ? 302 : 200));
  return { errors: Number(status >= 500), statuses: [status], count: 1, isExact: true };
}

const contentOf = ({ bytes, start, end, contentBytes }: Framed<Header>, bytesMax: number): string =>
  textAt(bytes, start, Math.min(end, start + contentBytes, start + bytesMax));

/** Parses name-value pairs. Each starts with two lengths: one byte each, or four if the highest bit is set. */
function parseParams(text: string): Map<string, string> {
  const bytes = Buffer.from(text, 'latin1');
  const params = new Map<string, string>();
  let at = 0;
  const readLength = (): number => {
    const isLong = (bytes[at] ?? 0) >= 128;
    const length = isLong ? u32(bytes, at) - 2 ** 31 : (bytes[at] ?? 0);
    at += isLong ? 4 : 1;
    return length;
  };
  while (at < text.length) {
    const [nameBytes, valueBytes] = [readLength(), readLength()];
    const valueAt = at + nameBytes;
    if (valueAt + valueBytes <= text.length)
      params.set(text.slice(at, valueAt), text.slice(valueAt, valueAt + valueBytes));
    at = valueAt + valueBytes;
  }
  return params;
}

function isFastCgi(bytes: Uint8Array, start: number, end: number): boolean {
  const header = headerAt(bytes, start, end);
  if (header === null || header === 'incomplete') return false;
  return header.type === BEGIN_REQUEST && header.contentBytes === BEGIN_REQUEST_BYTES;
}

function headerAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete' {
  if (bytes[at] !== VERSION) return null;
  if (at + HEADER_BYTES > end) return 'incomplete';
  const type = bytes[at + 1] ?? 0;
  if (type === 0 || type > TYPE_MAX) return null;
  const contentBytes = u16(bytes, at + 4);
  return { headerBytes: HEADER_BYTES, length: contentBytes + (bytes[at + 6] ?? 0), type, contentBytes };
}
