/** An HTTP request that the user wants repeated during a resilience run. It can hold secrets, so it is never stored. */
import { PLAN_LIMITS, type HttpHeaders, type RequestBody } from '../load/load-plan.ts';
import { headersOf } from '../load/plan-text.ts';
import { throwUsageError } from './parse-values.ts';
import { LEARNED_BODY_BYTES_MAX } from '#protocol/tap.ts';

export type RequestSpec = RequestBody & {
  method: string;
  /** A service with its port and path (`web:8000/orders`), or a URL. */
  address: string;
  headers: HttpHeaders;
  /** Where the request came from. The source determines how an address outside the project is handled. */
  source: 'line' | 'curl' | 'har';
  /** Tells it apart in reports from another learned write with the same method and path. */
  action?: string;
  /** Applied to each copy, just before it is sent. */
  sign?: Signer | undefined;
};
/** Returns the request with a signature for its present content, and for the present time. */
export type Signer = (request: RequestSpec) => RequestSpec;

export const REQUEST_LIMITS = {
  /** Maximum number of requests in one run. */
  count: 20,
  /** Maximum number of requests taken from HAR files, after those to other hosts have been skipped. */
  fromHar: 10,
  /** Maximum number of requests read from a HAR file, before those to other hosts are filtered out. */
  harCandidates: 200,
  fileBytes: 64 * 1_048_576,
  addressLength: 8_000,
  headerLength: 64_000,
} as const;

export type Header = [name: string, value: string];

/**
 * Headers that are dropped when a request is repeated. Connection-level headers belong to the original connection.
 * Conditional headers would make the server respond with 304 and skip its work. Trace headers would put all repetitions
 * in one trace.
 */
const NOT_REPEATED =
  /^(?::.*|connection|keep-alive|content-length|transfer-encoding|te|expect|if-none-match|if-modified-since|traceparent|tracestate|b3|x-b3-.*)$/i;
const TOKEN = /^[!#$%&'*+.^_`|~\w-]+$/;

/** Validates headers and drops those that cannot be repeated. Throws `bad-usage`, without quoting any value. */
export function repeatableHeaders(headers: readonly Header[]): HttpHeaders {
  const repeatable = headers.filter(([name]) => !NOT_REPEATED.test(name));
  for (const [name, value] of repeatable) {
    if (!TOKEN.test(name)) throwUsageError('a header name has a space or another character that HTTP does not allow');
    if (/[^\t -~\u0080-\uffff]/.test(value))
      throwUsageError(`the header ${name} has a line break or control character`);
    if (value.length > REQUEST_LIMITS.headerLength) throwUsageError(`the header ${name} is longer than 64 kB`);
  }
  // Join all cookies into one header. HTTP/2 sends each cookie as its own header, but HTTP/1.1 allows only one.
  const { cookies = [], others = [] } = Object.groupBy(repeatable, ([name]) =>
    /^cookie$/i.test(name) ? 'cookies' : 'others',
  );
  const cookie: Header[] = cookies.length === 0 ? [] : [['Cookie', cookies.map(([, value]) => value).join('; ')]];
  return headersOf([...others, ...cookie]);
}

/** Returns the request with these headers in place of its own headers of the same names. */
export function withHeaders(request: RequestSpec, headers: readonly Header[]): RequestSpec {
  const replaced = new Set(headers.map(([name]) => name.toLowerCase()));
  const remaining = Object.entries(request.headers).filter(([name]) => !replaced.has(name.toLowerCase()));
  return { ...request, headers: { ...Object.fromEntries(remaining), ...repeatableHeaders(headers) } };
}

/** Encodes a body that is given as a byte string. Throws `bad-usage` if it is too large. */
export function bodyOf(bytes: string | null, bytesMax: number = PLAN_LIMITS.bodyBytesMax): RequestBody {
  if (bytes === null) return { body: null };
  if (bytes.length > bytesMax) throwUsageError(`a request body can be at most ${Math.floor(bytesMax / 1_048_576)} MiB`);
  return { body: btoa(bytes), bodyEncoding: 'base64' };
}

/** For a request that was captured, or is made from one. */
export const learnedBodyOf = (bytes: string | null): RequestBody => bodyOf(bytes, LEARNED_BODY_BYTES_MAX);

export type AddressParts = {
  scheme: string | null;
  /** `user:password@`, or empty. */
  userinfo: string;
  host: string;
  port: string | null;
  /** Empty or starting with `/`. */
  path: string;
  /** Empty or starting with `?`. */
  query: string;
};

const ADDRESS = /^(?:([a-z][a-z\d+.-]*):\/\/)?([^/?#]*@)?(\[[^\]]*\]|::1|[^:/?#]*)(?::([^/?#]*))?([^?#]*)(\?[^#]*)?/i;

/** Splits a URL or `service:port/path`. The fragment is dropped, since it is never sent. */
export function splitAddress(address: string): AddressParts {
  const [, scheme, userinfo = '', host = '', port = null, path = '', query = ''] = ADDRESS.exec(address) ?? [];
  return { scheme: scheme?.toLowerCase() ?? null, userinfo, host, port, path, query };
}

/** Whether the request tries to authenticate: with a cookie, a token, a key or a password. */
export const hasCredentials = ({ address, headers }: RequestSpec): boolean =>
  splitAddress(address).userinfo !== '' ||
  Object.keys(headers).some((name) => /^cookie$|auth(?!ority)|token|key|secret|session/i.test(name));
