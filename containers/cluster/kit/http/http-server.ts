/**
 * The HTTP server of the cluster's nodes: dispatches requests to routes, sends errors as JSON with an error code, and
 * generates API docs from the routes.
 */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { OrreryError, toOrreryError } from '../../../shared/protocol/errors.ts';
import { HttpAccess, isForbiddenBrowserRequest } from './http-access.ts';
import { listen } from '../listen.ts';
import { documentationRoutes } from './http-docs.ts';
import { peerOf } from './http-request.ts';
import { contentOf, headersOf, errorResponse, runStream } from './http-response.ts';
import { Router, unknownPath, type Match } from './http-router.ts';
import { exposeTo, optionsResponse } from './http-options.ts';
import { HttpRequest, type HttpResponse, type Route } from './http-types.ts';
import { Pipeline } from './pipeline.ts';
import { replay, withEncodedTarget, type ClientError } from './unencoded-target.ts';
import { secretsEqual } from '../secret.ts';

export type { Route } from './http-types.ts';

const KEEP_ALIVE_MS = 65_000;
const HEADERS_TIMEOUT_MS = 10_000;
const REQUEST_TIMEOUT_MS = 30_000;
/** Interval at which connections are checked for timeouts. */
const CHECK_INTERVAL_MS = 2_000;
/**
 * After responding early, how long the server keeps reading and discarding the request body, so that the client can
 * read the response.
 */
const LINGER_MS = 1_000;
/**
 * If a route leaves a request body of up to this size unread, the body is discarded and the connection stays open. With
 * a larger body, the connection is closed.
 */
const DRAINED_BYTES_MAX = 64 * 1024;
const CLOSE_GRACE_MS = 2_000;

export type HttpServerOptions = {
  bind: string;
  port: number;
  node: string;
  secret: string;
  routes: Route[];
  access?: HttpAccess;
  /**
   * Called for a request that matches no route. Returns the call that the client probably meant, to suggest in the
   * error, or null.
   */
  onUnrouted?: (request: Unrouted) => string | null;
  /** Called for each cross-origin request from a web page, whether it is allowed or rejected. */
  onPage?: (call: CrossOriginRequest) => void;
  /** Takes over the connection of a `CONNECT` request that has the cluster's secret. */
  onTunnel?: (target: string, socket: Duplex) => void;
  /** Timeout for receiving the request headers, in ms; 10 s by default. */
  headersTimeoutMs?: number;
};

/** A request with an unknown path or an unsupported method. */
export type Unrouted = Pick<HttpRequest, 'method' | 'path' | 'headers' | 'peer'> & { error: OrreryError };

/** A cross-origin request from a web page. `error` is why it was rejected, or null if its origin is allowed. */
export type CrossOriginRequest = Pick<HttpRequest, 'method' | 'path' | 'peer'> & {
  origin: string;
  error: OrreryError | null;
};

type Context = Required<Pick<HttpServerOptions, 'node' | 'secret' | 'access' | 'onUnrouted' | 'onPage'>> & {
  router: Router;
  streams: Set<AbortController>;
};

/**
 * Starts the server and resolves once it is listening. `close` ends streaming responses and gives other responses in
 * flight a short grace period.
 */
export async function serveHttp(options: HttpServerOptions): Promise<{ port: number; close(): Promise<void> }> {
  const routes = [...options.routes, ...documentationRoutes(options.node, options.routes)];
  const { node, secret, access = new HttpAccess(), onUnrouted = () => null, onPage = () => {} } = options;
  const router = new Router(routes);
  const context: Context = { node, secret, access, router, streams: new Set(), onUnrouted, onPage };
  const { headersTimeoutMs = HEADERS_TIMEOUT_MS } = options;
  const server = createServer({
    keepAliveTimeout: KEEP_ALIVE_MS,
    headersTimeout: headersTimeoutMs,
    requestTimeout: REQUEST_TIMEOUT_MS,
    connectionsCheckingInterval: Math.min(CHECK_INTERVAL_MS, headersTimeoutMs),
    noDelay: true,
  });
  const pipeline = new Pipeline();
  server.on('request', (message, response) =>
    pipeline.begin(message.socket, response, () => handleRequest(context, message, response)),
  );
  server.on('connect', (message, socket) => {
    socket.on('error', () => undefined);
    if (options.onTunnel !== undefined && hasSecret(message, secret)) options.onTunnel(message.url ?? '', socket);
    else socket.destroy();
  });
  const replayed = new WeakSet<Duplex>();
  server.on('clientError', (error: ClientError, socket) => {
    // Once a request with a non-ASCII URL has been replayed with percent-encoding, ignore further errors on its socket.
    // They come from the original parser, which reports that request as incomplete.
    if (replayed.has(socket)) return;
    const encoded = withEncodedTarget(error);
    if (encoded === null) pipeline.afterLast(socket, () => rejectMalformed(error, socket));
    else {
      replayed.add(socket);
      pipeline.afterLast(socket, () => replay(server, socket, encoded));
    }
  });
  const port = await listen(server, options.bind, options.port);
  return {
    port,
    close: () =>
      new Promise((resolve) => {
        const timer = setTimeout(() => server.closeAllConnections(), CLOSE_GRACE_MS);
        server.close(() => {
          clearTimeout(timer);
          resolve();
        });
        for (const stream of context.streams) stream.abort();
      }),
  };
}

function handleRequest(context: Context, message: IncomingMessage, response: ServerResponse): void {
  response.sendDate = false;
  try {
    checkHostHeaders(message);
    const url = splitUrl(message.url ?? '/');
    const { authority, path } = url;
    // The origin of an allowed cross-origin web page, or null for any other client.
    const allowedOrigin = admit(context, message, path, authority);
    if (allowedOrigin !== null) exposeTo(allowedOrigin, response);
    if (message.method === 'OPTIONS') return sendResponse(optionsOf(context, message, path, allowedOrigin));
    const { route, params } = routeOf(context, message, path);
    // Control routes require the cluster's secret.
    if (route.control === true && !hasSecret(message, context.secret)) throw new OrreryError('unauthorized');
    // A route may restrict requests from browsers, but pages of an allowed origin are exempt.
    const browserPolicy = allowedOrigin === null ? route.browsers : undefined;
    if (browserPolicy !== undefined && isForbiddenBrowserRequest(message.headers, browserPolicy)) {
      throw new OrreryError('foreign-page', { origin: 'a browser' });
    }
    const result = route.handle(
      new HttpRequest(message, response, url, params, { respond: sendResponse, reject: sendError }),
    );
    // A route that returns 'later' responds itself, through the request's `respond` or `reject`.
    if (result instanceof Promise) result.then(sendResponse).catch(sendError);
    else if (result !== 'later') sendResponse(result);
  } catch (cause) {
    sendError(cause);
  }
  function sendResponse(result: HttpResponse): void {
    write(context, message, response, result);
  }
  function sendError(cause: unknown): void {
    writeError(context, message, response, cause);
  }
}

function routeOf({ router, onUnrouted }: Context, message: IncomingMessage, path: string): Match {
  const { method = '', headers } = message;
  try {
    return router.find(method, path);
  } catch (cause) {
    const error = toOrreryError(cause);
    if (error.code === 'bad-request') throw error;
    const instead = onUnrouted({ method, path, headers, peer: peerOf(message.socket), error });
    throw error.code === 'unknown-path' && instead !== null ? new OrreryError(error.code, { path, instead }) : error;
  }
}

/** Rejects duplicate Host headers (RFC 9112, 3.2): node:http takes the first, but a proxy may have used another. */
function checkHostHeaders({ rawHeaders }: IncomingMessage): void {
  const hosts = rawHeaders.filter((name, at) => at % 2 === 0 && name.toLowerCase() === 'host');
  if (hosts.length > 1) throw new OrreryError('bad-request', { reason: 'it has more than one Host' });
}

/**
 * Checks the request's Host and Origin, and reports cross-origin requests to `onPage`. Returns the origin to allow in
 * the CORS headers, or null if none are needed. Throws `foreign-host` or `foreign-page`.
 */
function admit({ access, onPage }: Context, message: IncomingMessage, path: string, authority?: string): string | null {
  const { method = '', headers, socket } = message;
  const report = (from: string, error: OrreryError | null): void =>
    onPage({ method, path, peer: peerOf(socket), origin: from, error });
  try {
    const allowedOrigin = access.admit(headers, authority);
    if (allowedOrigin !== null) report(allowedOrigin, null);
    return allowedOrigin;
  } catch (cause) {
    const error = toOrreryError(cause);
    if (error.code === 'foreign-page' && headers.origin !== undefined) report(headers.origin, error);
    throw error;
  }
}

function optionsOf(
  { router }: Context,
  message: IncomingMessage,
  path: string,
  allowedOrigin: string | null,
): HttpResponse {
  const methods = path === '*' ? ['GET', 'HEAD', 'POST', 'PUT', 'DELETE'] : router.methodsOf(path);
  if (methods.length === 0) throw unknownPath(path);
  return optionsResponse(methods, message.headers, allowedOrigin);
}

/**
 * Splits a request target into path and query. If the target is an absolute URL, also returns its authority, that is,
 * host and port (RFC 9112, 3.2.2).
 */
function splitUrl(url: string): { authority?: string; path: string; search: string } {
  const [prefix = '', authority] = url.startsWith('/') ? [] : (/^https?:\/\/([^/?#]*)/i.exec(url) ?? []);
  const rest = url.slice(prefix.length);
  const target = rest.startsWith('?') || rest === '' ? `/${rest}` : rest;
  const queryStart = target.indexOf('?');
  const [path, search] = queryStart < 0 ? [target, ''] : [target.slice(0, queryStart), target.slice(queryStart + 1)];
  return { path, search, ...(authority !== undefined && { authority }) };
}

const hasSecret = ({ headers: { authorization = '' } }: IncomingMessage, secret: string): boolean =>
  secretsEqual(authorization, `Bearer ${secret}`);

function write(context: Context, message: IncomingMessage, response: ServerResponse, result: HttpResponse): void {
  if (response.destroyed || response.headersSent) return;
  if (result.stream !== undefined) return writeStream(context, response, result, result.stream);
  const content = contentOf(result);
  const headers = headersOf(result, content);
  const hasLargeUnreadBody = !message.complete && (result.status === 413 || bodyBytes(message) > DRAINED_BYTES_MAX);
  if (hasLargeUnreadBody) return respondAndClose(message, response, result.status, headers, content);
  response.writeHead(result.status, headers);
  response.end(content);
}

/** The declared body length; infinite for a chunked body. */
function bodyBytes(message: IncomingMessage): number {
  const { 'content-length': length, 'transfer-encoding': encoding } = message.headers;
  return encoding === undefined ? Number(length ?? 0) : Number.POSITIVE_INFINITY;
}

/**
 * Sends the response before the request body has fully arrived, then closes the connection. Closing with unread bytes
 * would reset the connection and could destroy the response in transit, so the body is first read and discarded for a
 * short time (lingering close).
 */
function respondAndClose(
  message: IncomingMessage,
  response: ServerResponse,
  status: number,
  headers: string[],
  content: string | Uint8Array | undefined,
): void {
  response.shouldKeepAlive = false;
  response.writeHead(status, headers);
  if (content === undefined) response.flushHeaders();
  else response.write(content);
  const end = (): void => {
    clearTimeout(timer);
    response.end();
  };
  const timer = setTimeout(end, LINGER_MS);
  message.once('end', end);
  message.once('close', end);
  message.resume();
}

function writeStream(
  context: Context,
  response: ServerResponse,
  result: HttpResponse,
  stream: NonNullable<HttpResponse['stream']>,
): void {
  response.writeHead(result.status, { 'Cache-Control': 'no-store', ...result.headers });
  response.flushHeaders();
  runStream(stream, context.streams, {
    write: (chunk) => !response.destroyed && response.write(chunk),
    bufferedBytes: () => response.writableLength,
    onGone: (listener) => response.once('close', listener),
    end: () => response.end(),
    cut: () => response.destroy(),
  });
}

function writeError(context: Context, message: IncomingMessage, response: ServerResponse, cause: unknown): void {
  write(context, message, response, errorResponse(cause, context.node));
}

function statusOfClientError(code: string | undefined): string {
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT') return '408 Request Timeout';
  if (code === 'HPE_HEADER_OVERFLOW') return '431 Request Header Fields Too Large';
  return '400 Bad Request';
}

/** Responds to malformed HTTP with the standard error body, then closes. */
function rejectMalformed(cause: Error, socket: Duplex): void {
  if (!socket.writable) {
    socket.destroy();
    return;
  }
  const { code } = cause as NodeJS.ErrnoException;
  const status = statusOfClientError(code);
  const body = JSON.stringify(
    new OrreryError('bad-request', { reason: `it is not HTTP (${code ?? cause.message})` }).toBody(),
  );
  socket.end(
    `HTTP/1.1 ${status}\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n${body}`,
  );
}
