/** HTTP calls to nodes. Error responses and connection failures become coded errors. */
import { request as httpRequest, type Agent, type IncomingHttpHeaders } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { PANEL_AGENT } from '#protocol/external.ts';
import { OrreryError, isErrorCode, type ErrorBody } from '#protocol/errors.ts';

const READ_TIMEOUT_MS = 10_000;
/** Default timeout for POST. Long, because a bulk write persists up to 1,000 records or tasks before responding. */
const WRITE_TIMEOUT_MS = 60_000;

export type NodeCall = {
  method: string;
  /** Base address, e.g. `http://127.0.0.1:41200`. */
  base: string;
  /** Path and query, already encoded. */
  path: string;
  headers?: Record<string, string>;
  body?: string | Uint8Array;
  timeoutMs: number;
  /** Maximum size of the response body. A larger response is aborted with `too-large`. */
  responseBytesMax?: number;
  /** Without an agent, the call uses a new connection. */
  agent?: Agent;
};

export type Endpoints = { master: string; headnode: string };
/** A node's base URL and the cluster secret for its control endpoints. */
export type ControlEndpoint = { base: string; secret: string };

export type NodeResponse = { status: number; headers: IncomingHttpHeaders; bytes: Uint8Array };

/**
 * Sends a request and reads the whole response. Rejects with the node's own error, if it returns one. Otherwise rejects
 * with `starting` if connecting failed (the request was definitely not executed), `outcome-unknown` if the connection
 * broke later, or `deadline-exceeded` after `timeoutMs`. Connections are not reused, because a connection from before a
 * node's restart would break and leave the outcome unknown.
 */
export async function callNode(call: NodeCall): Promise<NodeResponse> {
  const response = await exchange(call);
  if (response.status >= 400) throw errorFromResponse(response, call.base);
  return response;
}

/** Like `callNode`, but resolves for error statuses too. */
export function exchange(call: NodeCall): Promise<NodeResponse> {
  const { method, base, path, headers = {}, body, timeoutMs, responseBytesMax: limit = Infinity, agent } = call;
  return new Promise((resolve, reject) => {
    let connected = false;
    const request = base.startsWith('https:') ? httpsRequest : httpRequest;
    // Pass the path separately: URL parsing would normalise `/records/..` to `/`.
    const outgoing = request(base, {
      path,
      method,
      headers: { 'User-Agent': PANEL_AGENT, ...headers },
      agent: agent ?? false,
    });
    const fail = (error: OrreryError) => {
      clearTimeout(timer);
      reject(error);
      outgoing.destroy();
    };
    const onConnectionError = (cause: Error) =>
      fail(new OrreryError(connected ? 'outcome-unknown' : 'starting', connected ? {} : { node: base }, { cause }));
    const timer = setTimeout(() => fail(new OrreryError('deadline-exceeded', { ms: timeoutMs })), timeoutMs);
    outgoing.on('socket', (socket) => {
      if (socket.connecting) socket.once('connect', () => (connected = true));
      else connected = true;
    });
    outgoing.on('error', onConnectionError);
    outgoing.on('response', (response) => {
      const chunks: Uint8Array[] = [];
      let received = 0;
      response.on('data', (chunk: Uint8Array) => {
        received += chunk.length;
        if (received > limit) fail(new OrreryError('too-large', { limit }));
        else chunks.push(chunk);
      });
      response.on('error', onConnectionError);
      response.on('end', () => {
        clearTimeout(timer);
        resolve({ status: response.statusCode ?? 0, headers: response.headers, bytes: Buffer.concat(chunks) });
      });
    });
    outgoing.end(body);
  });
}

export const textOf = (response: NodeResponse): string => new TextDecoder().decode(response.bytes);
export const jsonOf = (response: NodeResponse): unknown => JSON.parse(textOf(response));

/**
 * Reads JSON from a node. Rejects with the node's error, `starting`, `outcome-unknown` or `deadline-exceeded`; see
 * `callNode`.
 */
export async function getJson<Answer>(base: string, path: string): Promise<Answer> {
  return jsonOf(await callNode({ method: 'GET', base, path, timeoutMs: READ_TIMEOUT_MS })) as Answer;
}

/**
 * Posts JSON, with the cluster secret if given. Resolves with the parsed response body, or null if that is empty. See
 * `callNode` for the errors.
 */
export async function postJson<Answer>(
  { base, secret }: { base: string; secret?: string },
  path: string,
  body: unknown,
  timeoutMs = WRITE_TIMEOUT_MS,
): Promise<Answer> {
  const headers = { 'Content-Type': 'application/json', ...(secret && { Authorization: `Bearer ${secret}` }) };
  const response = await callNode({ method: 'POST', base, path, headers, body: JSON.stringify(body), timeoutMs });
  return (response.bytes.length === 0 ? null : jsonOf(response)) as Answer;
}

/** Decodes a node's error response. Falls back to the HTTP status if the response is not in a node's error format. */
export function errorFromResponse(response: NodeResponse, base: string): OrreryError {
  const text = textOf(response);
  try {
    const body = JSON.parse(text) as Partial<ErrorBody>;
    if (isErrorCode(body.code)) {
      const nodeError = new OrreryError(body.code, body.details);
      nodeError.message = body.error ?? nodeError.message;
      return nodeError;
    }
  } catch {
    // The body is not JSON; report the HTTP status instead.
  }
  return new OrreryError('internal', { reason: `status ${response.status}: ${text.slice(0, 200)}`, node: base });
}
