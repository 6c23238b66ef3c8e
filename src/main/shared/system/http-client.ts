/** The HTTP client for users' services. It accepts self-signed certificates, and uses one connection per request. */
import http from 'node:http';
import https from 'node:https';
import { messageOf } from '#protocol/errors.ts';
import type { ResponseEnd } from '#contract/inputs.ts';
import type { HttpHeaders, RequestBody } from '#core/shared/load/load-plan.ts';
import { bodyBytes, checkedHeaders } from '../load/request-bytes.ts';

type OutgoingRequest = RequestBody & { method: string; headers: HttpHeaders };

export type SendOptions = {
  /** Headers to send unless the request has one of the same name. Names are in lower case. */
  defaultHeaders: Record<string, string>;
  /**
   * Aborting this signal ends the wait for the response but leaves the connection open, so that packet capture can
   * still observe a hanging request.
   */
  deadline?: AbortSignal;
  /** Aborting this signal closes the connection. */
  signal: AbortSignal;
  /** Called as soon as the status line arrives. */
  onStatus?: (status: number | null, headers?: http.IncomingHttpHeaders) => void;
  onData?: (chunk: Buffer) => void;
  onError?: (error: Error) => void;
};

/** How long `probe` keeps reading a response after its status line before it closes the connection. */
const PROBE_DRAIN_MS = 1_000;
/** As in Chromium. */
const HEADER_BYTES_MAX = 256 * 1_024;

export type ProbeResult = { status: number | null; error: null } | { status: null; error: string };

/**
 * Sends a request without a body. Resolves with the status as soon as it arrives, or with the reason why no status
 * arrived. Never rejects.
 */
export async function probe(url: string, method: string, signal: AbortSignal): Promise<ProbeResult> {
  const { promise, resolve } = Promise.withResolvers<ProbeResult>();
  const fail = (error: unknown): void => resolve({ status: null, error: messageOf(error) });
  const disconnect = new AbortController();
  const onStatus = (status: number | null): void => {
    resolve({ status, error: null });
    setTimeout(() => disconnect.abort(), PROBE_DRAIN_MS).unref();
  };
  const options = {
    defaultHeaders: { accept: '*/*', 'user-agent': 'node' },
    signal: AbortSignal.any([signal, disconnect.signal]),
    onStatus,
    onError: fail,
  };
  try {
    sendRequest(url, { method, headers: {}, body: null }, options).catch(fail);
  } catch (error) {
    fail(error);
  }
  return promise;
}

/** Resolves with how the response ended. Throws `bad-request` for invalid headers; rejects if `signal` aborts first. */
export function sendRequest(url: string, request: OutgoingRequest, options: SendOptions): Promise<ResponseEnd> {
  const { defaultHeaders, deadline, signal, onStatus, onData, onError } = options;
  const { promise, resolve, reject } = Promise.withResolvers<ResponseEnd>();
  const body = bodyBytes(request);
  const headers = {
    ...defaultHeaders,
    ...(body !== null && { 'content-length': String(body.length), ...contentTypeOf(body) }),
    ...nodeHeaders(request.headers),
  };
  let status: number | null = null;
  let received: http.IncomingMessage | undefined;
  const fail = (error: Error): void => {
    // Browsers ignore whatever follows a complete response, such as a second last chunk.
    if (received?.complete && 'rawPacket' in error) return;
    onError?.(error);
    if (signal.aborted) reject(signal.reason as Error);
    else resolve({ outcome: status === null ? 'no-response' : 'truncated', status });
  };
  const outgoing = (url.startsWith('https:') ? https : http).request(url, {
    method: request.method,
    headers,
    signal,
    // Accept any certificate, because local services have self-signed ones.
    rejectUnauthorized: false,
    agent: false,
    // Accept the responses that browsers do. No connection is reused, so none can be mistaken for the next.
    insecureHTTPParser: true,
    maxHeaderSize: HEADER_BYTES_MAX,
  });
  outgoing.on('error', fail);
  outgoing.once('response', (response) => {
    [received, status] = [response, response.statusCode ?? null];
    onStatus?.(status, response.headers);
    response.once('end', () => resolve({ outcome: 'complete', status }));
    if (onData) response.on('data', onData);
    response.on('error', fail).resume();
  });
  // After an upgrade or a CONNECT, the connection no longer carries HTTP, so count the response as complete and close
  // the socket.
  for (const event of ['upgrade', 'connect'] as const)
    outgoing.once(event, ({ statusCode = null }: { statusCode?: number | null }, socket: { destroy(): void }) => {
      onStatus?.(statusCode);
      resolve({ outcome: 'complete', status: statusCode });
      socket.destroy();
    });
  deadline?.addEventListener('abort', () => resolve({ outcome: 'unfinished', status }), { once: true });
  outgoing.end(body);
  return promise;
}

/**
 * Converts headers for Node's HTTP client. Node writes header values as Latin-1, so UTF-8 text is passed as one
 * character per byte.
 */
function nodeHeaders(headers: HttpHeaders): Record<string, string | string[]> {
  const byName = Map.groupBy(checkedHeaders(headers), ([name]) => name.toLowerCase());
  return Object.fromEntries(
    [...byName].map(([name, lines]) => {
      const values = lines.map(([, value]) => Buffer.from(value).toString('latin1'));
      // A single value is passed as a string, because Node rejects an array for the Host header.
      return [name, values.length === 1 ? values.join('') : values];
    }),
  );
}

function contentTypeOf(body: Buffer): { 'content-type'?: string } {
  try {
    // TextDecoder skips the byte order mark that Windows editors write.
    JSON.parse(new TextDecoder().decode(body));
    return { 'content-type': 'application/json' };
  } catch {
    return {};
  }
}
