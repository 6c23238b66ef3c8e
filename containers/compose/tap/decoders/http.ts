/** Decodes HTTP/1 request lines and status codes. Pure. */
import type { TapWrite } from '../../../shared/protocol/tap.ts';
import { startsWith, textAt, type DecodedResponses, type Decoder, type Protocol } from './decoder.ts';
import { headEndAt, ResponseFraming } from './http-framing.ts';
import { requestLineName } from './names.ts';

/** Recognized HTTP methods: the standard ones, plus those of WebDAV, search services and caches. */
const METHODS =
  'GET POST PUT DELETE PATCH HEAD OPTIONS TRACE PROPFIND PROPPATCH MKCOL COPY MOVE LOCK UNLOCK REPORT SEARCH QUERY PURGE'
    .split(' ')
    .map((method) => `${method} `);
/** Valid starts of a request target (path, URL or `*`), so that `GET key` in another protocol does not match. */
const TARGETS = ['/', 'http', '* HTTP/'];
/** Any other method, such as CalDAV's MKCALENDAR, needs the whole request line to be told from another protocol. */
const REQUEST_LINE = /^[A-Z]{3}[A-Z-]{0,17} \/\S* HTTP\/1\.[01]\r\n/;
const REQUEST_LINE_BYTES_MAX = 2_048;
const CONNECT = 'CONNECT ';
const HEAD = 'HEAD ';
const STATUS_LINE = 'HTTP/1.';
const SPACE = 32;
const QUERY_START = 63;
/** Number of bytes of the request line that are used to name the request. */
const LINE_BYTES_MAX = 120;
/** Matches the end of a chunked body: the empty last chunk and any trailers. */
const CHUNKS_END = /\r\n0+(?:;[^\r\n]*)?\r\n(?:[^\r\n]+\r\n)*\r\n/g;
/** The health check between the members of an etcd cluster. */
const RAFT_PROBE = 'GET /raft/probing ';
const SWITCHING_PROTOCOLS = 101;

type StartTest = (bytes: Uint8Array, start: number, end: number) => boolean;

export const http: Protocol = { isRequest: (bytes, start, end) => isHttp(bytes, start, end), decoder };

function decoder(): Decoder {
  /** Number of requests in flight. */
  let inFlight = 0;
  /** Whether the last request was a CONNECT, which opens a tunnel. */
  let isTunnel = false;
  let isRaftProbe = false;
  const framing = new ResponseFraming();
  const takeEvents = (): string[] => Array.from({ length: framing.events?.take() ?? 0 }, () => 'event');
  return {
    request(bytes, start, end) {
      if (!isHttp(bytes, start, end)) return null;
      const starts = [start, ...pipelinedOffsets(bytes, start, end, isHttp)];
      inFlight += starts.length;
      for (const at of starts) framing.expect(startsWith(bytes, at, end, HEAD));
      isRaftProbe = startsWith(bytes, start, end, RAFT_PROBE);
      isTunnel = startsWith(bytes, start, end, CONNECT);
      const textOf = (index: number) => textAt(bytes, starts[index] ?? end, starts[index + 1] ?? end);
      return {
        count: starts.length,
        isTimed: true,
        commands: starts.map((at) => commandAt(bytes, at, end)),
        contentOf: (index) => contentOf(textOf(index)),
        refineWrite: (index, byName) => refineWrite(textOf(index), byName),
      };
    },
    response(bytes, start, end, length = end - start) {
      const isStart = isResponse(bytes, start, end);
      if (isStart) framing.restart();
      framing.read(bytes, start, end, length);
      if (!isStart) return null;
      const firstStatus = statusAt(bytes, start);
      if (firstStatus === SWITCHING_PROTOCOLS || (isTunnel && firstStatus >= 200 && firstStatus < 300))
        return { ...responses([firstStatus]), isUpgrade: true };
      if (inFlight <= 1 && firstStatus >= 200) {
        inFlight = 0;
        return framing.events === null
          ? responses([firstStatus])
          : { ...responses([firstStatus]), messages: takeEvents() };
      }
      // Look for further responses in the segment: pipelined ones, or the final response after an interim 1xx.
      const statuses = [
        firstStatus,
        ...pipelinedOffsets(bytes, start, end, isResponse).map((at) => statusAt(bytes, at)),
      ];
      const final = statuses.filter((status) => status >= 200);
      inFlight = Math.max(0, inFlight - final.length);
      return final.length === 0 ? null : responses(final);
    },
    unsolicited(bytes, start, end, length = end - start) {
      // A response arrived with no request pending, such as a 408 on an idle connection. Discard the framing state.
      if (isResponse(bytes, start, end)) framing.miss();
      framing.read(bytes, start, end, length);
      if (framing.events !== null) return { errors: 0, messages: takeEvents() };
      // In a JSON stream, a chunk that ends with a newline may complete a message.
      const endsLine = end - start >= 3 && startsWith(bytes, end - 3, end, '\n\r\n');
      return framing.isJsonStream && framing.isIncomplete && endsLine ? { errors: 0, mayBeMessage: true } : null;
    },
    monitoring: () => (isRaftProbe ? 'member' : null),
    isIncomplete: () => framing.isIncomplete,
    owesBytes: () => framing.owesBytes,
    miss() {
      inFlight = 0;
      framing.miss();
    },
  };
}

const IDEMPOTENCY_KEY = /\r\n(?:x-)?idempotency-key:.*/i;

function refineWrite(request: string, byName: TapWrite): TapWrite | null {
  const [head = '', body] = request.split('\r\n\r\n', 2);
  if (byName === 'idempotent' || IDEMPOTENCY_KEY.test(head)) return 'idempotent';
  // The key may be among the headers that were not captured.
  return body === undefined ? null : byName;
}

/** Some APIs take the key as a field of their JSON. */
export const keyFieldIn = (request: string): RegExpExecArray | null =>
  /"idempotency_?key"\s*:\s*"[^"]+"/i.exec(request);

/** What lets the callee recognize a repeat: the idempotency key, or else the content. Null for a PUT or a DELETE. */
export function identityOf(request: string): string[] | null {
  const key = IDEMPOTENCY_KEY.exec(request.split('\r\n\r\n', 1)[0] ?? '') ?? keyFieldIn(request);
  return /^(?:PUT|DELETE) /.test(request) ? null : key ? [key[0]] : contentOf(request);
}

const GENERATED =
  /\d{4}-\d\d-\d\d[ T+][\d:.%A]+|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\b[12]\d{9}(?:\d{3}){0,2}\b/gi;

/** The body without its times and UUIDs. Null if it was not captured whole. */
export const steadyBodyOf = (request: string): string | null =>
  contentOf(request)?.[1]?.replaceAll(GENERATED, '') ?? null;

/** A request's first line and body. Headers differ between attempts, in trace ids for example. */
function contentOf(request: string): string[] | null {
  const headEnd = request.indexOf('\r\n\r\n') + 4;
  const hasBody = /\r\n(?:content-length|transfer-encoding):/i.test(request.slice(0, headEnd));
  const isComplete = !hasBody || contentEnd(request, 0, headEnd) <= request.length;
  return isComplete ? [request.slice(0, request.indexOf('\r\n')), request.slice(headEnd)] : null;
}

/** Builds the result for these status codes. The count is never exact: the uncaptured part may hold more responses. */
function responses(statuses: readonly number[]): DecodedResponses {
  const failures = statuses.map((status) => status >= 500);
  return { errors: failures.filter(Boolean).length, failures, statuses, count: statuses.length, isExact: false };
}

const isResponse: StartTest = (bytes, start, end) => end - start >= 12 && startsWith(bytes, start, end, STATUS_LINE);

const isCapital = (byte = 0): boolean => byte >= 65 && byte <= 90;

/** Every packet of a body is tested, so most must be ruled out before they are decoded. */
const hasRequestLine: StartTest = (bytes, start, end) =>
  isCapital(bytes[start]) &&
  isCapital(bytes[start + 2]) &&
  REQUEST_LINE.test(textAt(bytes, start, Math.min(end, start + REQUEST_LINE_BYTES_MAX)));

/** Whether a request begins here. */
const isHttp: StartTest = (bytes, start, end) => {
  const method = METHODS.find((prefix) => startsWith(bytes, start, end, prefix));
  if (method === undefined) return startsWith(bytes, start, end, CONNECT) || hasRequestLine(bytes, start, end);
  return TARGETS.some((target) => startsWith(bytes, start + method.length, end, target));
};

/** Names the request that begins at `start`. For example, `GET /users/17?full=1` becomes `GET /users/*`. */
function commandAt(bytes: Uint8Array, start: number, end: number): string {
  const limit = Math.min(end, start + LINE_BYTES_MAX);
  let pathEnd = bytes.indexOf(SPACE, start) + 1;
  while (pathEnd < limit && bytes[pathEnd] !== SPACE && bytes[pathEnd] !== QUERY_START) pathEnd += 1;
  return requestLineName(textAt(bytes, start, pathEnd));
}

/** Offsets of pipelined messages after the first. */
function pipelinedOffsets(bytes: Uint8Array, start: number, end: number, isMessage: StartTest): number[] {
  const offsets: number[] = [];
  for (let at = start; ;) {
    const headEnd = headEndAt(bytes, at, end);
    if (headEnd === end) return offsets;
    // First try right after the headers. Some responses, such as those to HEAD, have a Content-Length but no body.
    at = isMessage(bytes, headEnd, end) ? headEnd : contentEnd(textAt(bytes, at, end), at, headEnd);
    if (at >= end || !isMessage(bytes, at, end)) return offsets;
    offsets.push(at);
  }
}

/** Returns the offset at which a message's body ends, or Infinity. `text` holds the segment from `start` onwards. */
function contentEnd(text: string, start: number, headEnd: number): number {
  const length = /\r\ncontent-length: *(\d+)/i.exec(text.slice(0, headEnd - start))?.[1];
  if (length !== undefined) return headEnd + Number(length);
  CHUNKS_END.lastIndex = headEnd - start - 2;
  return CHUNKS_END.test(text) ? start + CHUNKS_END.lastIndex : Infinity;
}

/** Parses the status code of a status line such as `HTTP/1.1 200`. */
function statusAt(bytes: Uint8Array, start: number): number {
  const digit = (index: number) => (bytes[start + index] ?? 0) - 48;
  return digit(9) * 100 + digit(10) * 10 + digit(11);
}
