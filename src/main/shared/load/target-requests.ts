/** Compiles a load plan's target into a connection address, serialised requests and success criteria. */
import { isUtf8 } from 'node:buffer';
import { OrreryError } from '#protocol/errors.ts';
import { LOAD_HEADER } from '#protocol/balancing.ts';
import type { HttpHeaders, LoadTarget, RequestBody, Work } from '#core/shared/load/load-plan.ts';
import type { Endpoints } from '../system/node-http.ts';
import { recordUrl, recordValue, type RecordTarget } from './run-records.ts';

/** A compiled load target. It holds only plain data, because it is cloned to the generator's thread. */
export type WireTarget = {
  host: string;
  port: number;
  tls: boolean;
  /** Accept any certificate. */
  insecure: boolean;
  isHead: boolean;
  /** Whether a request may be retried if its connection closed before any response (RFC 9110, section 9.2.2). */
  idempotent: boolean;
  /** Serialised requests, head and body; each is equally likely to be sent. */
  requests: Uint8Array[];
  /** Status codes that count as success. If the list is empty, 200 to 399 do. */
  good: number[];
  /**
   * True if requests submit synchronous tasks. A request then succeeds only if the response body reports the task as
   * done. The body also names the worker (`assigned_to`).
   */
  task: boolean;
};

/** How long the master waits for a task's result; longer than any load timeout. */
const WAIT = '120s';
const CALCULATION = JSON.stringify({ payload: '4 * (2 + 3)' });
const JSON_TYPE = { 'Content-Type': 'application/json' };

/**
 * Compiles a target. `run` is the run's id, which prefixes its record keys. Throws `no-cluster` if the target needs a
 * cluster and none runs, and `bad-request` for an invalid request.
 */
export function wireTarget(target: LoadTarget, endpoints: Endpoints | null, run: string): WireTarget {
  switch (target.kind) {
    case 'sync':
    case 'durable': {
      const isSync = target.kind === 'sync';
      const url = `${master(endpoints)}/submit-task${isSync ? `?wait=${WAIT}` : ''}`;
      const request = { method: 'POST', url, headers: JSON_TYPE, body: taskBody(target.work) };
      return { ...wire([request]), good: [isSync ? 200 : 201], task: isSync };
    }
    case 'record':
      return wire(recordRequests(target, master(endpoints), run));
    case 'http':
      return {
        ...wire([target]),
        insecure: target.insecure === true,
        good: target.good ?? [],
        task: awaitsTask(target, endpoints),
      };
  }
}

/** The master responds with 200 to the call of a function that raises an exception, too. */
function awaitsTask({ url, body }: HttpRequest, endpoints: Endpoints | null): boolean {
  const { port, pathname, searchParams } = new URL(url);
  const isSubmission = port === URL.parse(endpoints?.master ?? '')?.port && pathname === '/submit-task';
  return isSubmission && searchParams.has('wait') && body?.includes('"kind"') === true;
}

function master(endpoints: Endpoints | null): string {
  if (endpoints === null) throw new OrreryError('no-cluster');
  return endpoints.master;
}

function taskBody(work: Work | null): string {
  return work === null ? CALCULATION : JSON.stringify({ kind: 'work', payload: { ...work, as: 'sleep' } });
}

type HttpRequest = RequestBody & { method: string; url: string; headers: HttpHeaders };

function recordRequests(target: RecordTarget, base: string, run: string): HttpRequest[] {
  const { action, keys, valueBytes } = target;
  return Array.from({ length: keys }, (_, index) => {
    const url = recordUrl(base, run, index);
    if (action === 'get') return { method: 'GET', url, headers: {}, body: null };
    return { method: 'PUT', url, headers: { 'Content-Type': 'text/plain' }, body: recordValue(index, valueBytes) };
  });
}

function wire(requests: HttpRequest[]): WireTarget {
  const [first] = requests;
  if (first === undefined) throw new OrreryError('bad-request', { reason: 'there is nothing to send' });
  const { hostname, port, protocol } = new URL(first.url);
  const tls = protocol === 'https:';
  return {
    host: hostname.replace(/^\[(.*)\]$/, '$1'),
    port: port === '' ? (tls ? 443 : 80) : Number(port),
    tls,
    insecure: false,
    isHead: first.method === 'HEAD',
    idempotent: IDEMPOTENT.has(first.method),
    requests: requests.map(bytesOf),
    good: [],
    task: false,
  };
}

const IDEMPOTENT: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE', 'PUT', 'DELETE']);
const TOKEN = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/;

/**
 * Matches the characters that are forbidden in a header value: all control characters except tab. A line break, for
 * example, would inject another header.
 */
const CONTROL = /[^\t -~\u0080-\uffff]/;

function checkToken(name: string): void {
  if (!TOKEN.test(name)) throw new OrreryError('bad-request', { reason: `${JSON.stringify(name)} cannot be sent` });
}

/**
 * Validates headers and returns one name-value pair per header line. Throws `bad-request` for names and values that
 * HTTP does not allow.
 */
export function checkedHeaders(headers: HttpHeaders): [name: string, value: string][] {
  return Object.entries(headers).flatMap(([name, values]) =>
    [values].flat().map((value): [string, string] => {
      checkToken(name);
      if (CONTROL.test(value))
        throw new OrreryError('bad-request', { reason: `the value of ${name} has a line break or control character` });
      return [name, value];
    }),
  );
}

/** Decodes a request body. Throws bad-request for invalid Base64, which Node would silently decode wrongly. */
export function bodyBytes({ body, bodyEncoding }: RequestBody): Buffer | null {
  if (body === null) return null;
  if (bodyEncoding === undefined) return Buffer.from(body);
  const bytes = Buffer.from(body, 'base64');
  const withoutPadding = (text: string): string => text.replaceAll(/[\s=]/g, '');
  if (withoutPadding(bytes.toString('base64')) !== withoutPadding(body))
    throw new OrreryError('bad-request', { reason: 'the body is not valid Base64' });
  return bytes;
}

function bytesOf(request: HttpRequest): Uint8Array {
  const { method, url, headers } = request;
  const { host, pathname, search, username, password } = new URL(url);
  checkToken(method);
  const userHeaders = checkedHeaders(headers);
  const body = bodyBytes(request);
  // LOAD_HEADER marks load test traffic. The master never forwards such requests to the public weather API.
  const defaultHeaders: [string, string][] = [
    ['Host', host],
    [LOAD_HEADER, '1'],
  ];
  if (body !== null || !['GET', 'HEAD', 'DELETE'].includes(method))
    defaultHeaders.push(['Content-Length', String(body?.length ?? 0)]);
  if (body !== null && isUtf8(body) && /^\s*[[{]/.test(body.toString()))
    defaultHeaders.push(['Content-Type', 'application/json']);
  if (username !== '' || password !== '') defaultHeaders.push(['Authorization', basicCredentials(username, password)]);
  const isOverridden = (name: string) => userHeaders.some(([other]) => other.toLowerCase() === name.toLowerCase());
  const lines = [...defaultHeaders.filter(([name]) => !isOverridden(name)), ...userHeaders].map(
    ([name, value]) => `${name}: ${value}\r\n`,
  );
  const head = Buffer.from(`${method} ${pathname}${search} HTTP/1.1\r\n${lines.join('')}\r\n`);
  return body === null ? head : Buffer.concat([head, body]);
}

/** Basic authentication (RFC 7617) from a URL's percent-encoded user info. */
function basicCredentials(username: string, password: string): string {
  const decoded = (part: string): string => {
    try {
      return decodeURIComponent(part);
    } catch {
      return part;
    }
  };
  return `Basic ${Buffer.from(`${decoded(username)}:${decoded(password)}`).toString('base64')}`;
}
