/**
 * The web host: serves the renderer's files over HTTP and the panel's API over WebSocket, on loopback. A browser
 * authenticates with a one-time link (browser-sessions.ts); the command line sends the panel's token as a Bearer token.
 *
 * A browser logs in with three steps. Opening the link sets a session cookie and redirects to the page with a login
 * code. The page posts that code and receives the session key. It then opens the WebSocket with the cookie and the key.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { WebSocketServer, type WebSocket } from 'ws';
import { isLoopbackHost, isOwnOrigin } from '#protocol/browser-origin.ts';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { CallContext, Handlers, Method } from '#contract/contract.ts';
import { KEY_PATH, KEY_PREFIX, LINK_PATH, SOCKET_PATH, SUBPROTOCOL } from '#contract/names.ts';
import { socketChannel } from '#contract/rpc/channel.ts';
import { serveChannel } from '#contract/rpc/server.ts';
import { equalSecrets, readBearer, readCookie } from './access.ts';
import { BrowserSessions } from './browser-sessions.ts';
import { SECURITY_HEADERS, readRendererFile } from './renderer-files.ts';

/** Maximum WebSocket message size: enough for a 1 MiB record encoded as JSON. */
const MESSAGE_BYTES_MAX = 8 * 1_048_576;
/** Interval between keepalive pings, which detect a broken tunnel that left the connection open. */
const PING_INTERVAL_MS = 30_000;
const CODE_LENGTH_MAX = 100;

export type WebHostOptions = {
  handlers: Handlers;
  /** Folder that holds the built renderer. */
  folder: string;
  /** Port to listen on; 0 picks any free port. */
  port: number;
  onFault?: (method: Method, error: unknown) => void;
};

export type WebHost = {
  /** `http://127.0.0.1:<port>`. */
  origin: string;
  /** The Bearer token with which the command line authenticates. */
  token: string;
  /** Creates a one-time login link. */
  newLink(): string;
  close(): Promise<void>;
};

/** Listens on 127.0.0.1. Throws port-taken. */
export async function startWebHost(options: WebHostOptions): Promise<WebHost> {
  const token = randomBytes(24).toString('base64url');
  const server = createServer();
  const port = await listen(server, options.port);
  const origin = `http://127.0.0.1:${port}`;
  const access = { token, origin, cookie: `orrery_${port}`, sessions: new BrowserSessions() };
  server.on('request', (request, response) => {
    handleRequest(access, options.folder, request, response).catch((error: unknown) =>
      sendError(response, toOrreryError(error, 'Orrery')),
    );
  });
  const sockets = acceptSockets(options);
  server.on('upgrade', (request, socket, head) => {
    try {
      sockets.upgrade(request, socket, head, authenticate(access, request));
    } catch (error) {
      rejectUpgrade(socket, toOrreryError(error));
    }
  });
  return {
    origin,
    token,
    newLink: () => linkOf(access),
    close() {
      sockets.close();
      server.closeAllConnections();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

/**
 * What the host needs to authenticate requests. `cookie` is the session cookie's name; it includes the port, so that
 * two panels on one machine do not overwrite each other's cookies.
 */
type Access = { token: string; origin: string; cookie: string; sessions: BrowserSessions };

const linkOf = ({ origin, sessions }: Access): string => `${origin}/?token=${sessions.newLink()}`;

/**
 * Handles the three kinds of HTTP request: a POST for a session key or a login link, a GET of a login link, which
 * starts a session, and a GET or HEAD of a renderer file.
 */
async function handleRequest(access: Access, folder: string, request: IncomingMessage, response: ServerResponse) {
  const { method = 'GET', headers } = request;
  const { cookie: cookieName, sessions } = access;
  const url = URL.parse(request.url ?? '/', 'http://panel');
  if (!url) throw new OrreryError('bad-request', { reason: 'its URL is malformed' });
  if (!isLoopbackHost(headers.host)) throw new OrreryError('foreign-origin', { origin: headers.host ?? '(unknown)' });
  if (method === 'POST' && (url.pathname === KEY_PATH || url.pathname === LINK_PATH)) {
    const secret = url.pathname === KEY_PATH ? await claimKey(access, request) : newLink(access, request);
    response.writeHead(200, { ...SECURITY_HEADERS, 'Content-Type': 'text/plain', 'Cache-Control': 'no-store' });
    response.end(secret);
    return;
  }
  if (method !== 'GET' && method !== 'HEAD') {
    response.setHeader('Allow', 'GET, HEAD');
    throw new OrreryError('method-not-allowed', { method, allow: 'GET, HEAD' });
  }
  const mayBeLoginLink = url.pathname === '/' && method === 'GET';
  const session = mayBeLoginLink ? sessions.redeem(url.searchParams.get('token')) : null;
  if (session !== null) {
    response.writeHead(303, {
      ...SECURITY_HEADERS,
      // Pass the login code in the URL fragment, which is never sent to a server. The page removes the fragment
      // immediately.
      Location: `/#code=${session.code}`,
      // Use SameSite=Lax, not Strict, because `serve --open` navigates here from a local file. This is safe because any
      // request that changes state needs the session key as well as the cookie.
      'Set-Cookie': `${cookieName}=${session.cookie}; HttpOnly; SameSite=Lax; Path=/`,
      'Cache-Control': 'no-store',
    });
    response.end();
    return;
  }
  // The page asks for an empty token if it has lost its key.
  const token = url.searchParams.get('token');
  if (token === '' || !sessions.hasCookie(readCookie(headers.cookie, cookieName))) throw new OrreryError('no-session');
  if (token !== null) {
    // A signed-in browser has opened its used link again. It gets only the page, which its cookie allows anyway.
    response.writeHead(303, { ...SECURITY_HEADERS, Location: '/', 'Cache-Control': 'no-store' });
    response.end();
    return;
  }
  const file = await readRendererFile(folder, url.pathname);
  response.writeHead(file.status, { ...file.headers, 'Content-Length': Buffer.byteLength(file.body) });
  response.end(method === 'HEAD' ? undefined : file.body);
}

/** Exchanges the code in the request body for the session's key. Throws `foreign-origin`, `no-session`. */
async function claimKey({ cookie, sessions }: Access, request: IncomingMessage): Promise<string> {
  const { host, origin, cookie: cookies } = request.headers;
  if (!isOwnOrigin(origin, host)) throw new OrreryError('foreign-origin', { origin: origin ?? '(unknown)' });
  let code = '';
  for await (const chunk of request) {
    code += String(chunk);
    if (code.length > CODE_LENGTH_MAX) throw new OrreryError('too-large', { limit: CODE_LENGTH_MAX });
  }
  const key = sessions.claimKey(readCookie(cookies, cookie), code);
  if (key === null) throw new OrreryError('no-session');
  return key;
}

/** Creates a login link for a non-browser client that presents the panel's token. Throws `no-session`. */
function newLink(access: Access, { headers }: IncomingMessage): string {
  if (headers.origin !== undefined || !equalSecrets(readBearer(headers.authorization), access.token)) {
    throw new OrreryError('no-session');
  }
  return linkOf(access);
}

/** Identifies the client of a new socket. Throws `not-found`, `foreign-origin`, `no-session`. */
function authenticate({ token, cookie, sessions }: Access, request: IncomingMessage): CallContext['actor'] {
  const { host, origin, authorization, cookie: cookies, 'sec-websocket-protocol': offered = '' } = request.headers;
  if (request.url !== SOCKET_PATH) throw new OrreryError('not-found', { what: String(request.url) });
  const hasToken = equalSecrets(readBearer(authorization), token);
  // The command line sends no Origin header. A browser's Origin must be the panel's own.
  const isCommandLine = hasToken && origin === undefined;
  const isTrustedOrigin = isLoopbackHost(host) && (isOwnOrigin(origin, host) || isCommandLine);
  if (!isTrustedOrigin) throw new OrreryError('foreign-origin', { origin: origin ?? host ?? '(unknown)' });
  if (hasToken) return 'command-line';
  // A browser sends its session key as a subprotocol, because it cannot set headers on a WebSocket.
  const key = offered.split(',').find((protocol) => protocol.trim().startsWith(KEY_PREFIX));
  const isAuthenticated = sessions.hasKey(readCookie(cookies, cookie), key?.trim().slice(KEY_PREFIX.length) ?? null);
  if (!isAuthenticated) throw new OrreryError('no-session');
  return 'user';
}

async function listen(server: Server, port: number): Promise<number> {
  server.listen(port, '127.0.0.1');
  await once(server, 'listening').catch((cause: NodeJS.ErrnoException) => {
    const taken = cause.code === 'EADDRINUSE' || cause.code === 'EACCES';
    throw taken ? new OrreryError('port-taken', { port }, { cause }) : cause;
  });
  return (server.address() as AddressInfo).port;
}

function acceptSockets({ handlers, onFault }: WebHostOptions) {
  const acceptor = new WebSocketServer({
    noServer: true,
    maxPayload: MESSAGE_BYTES_MAX,
    perMessageDeflate: false,
    // Always select the fixed subprotocol. A browser also offers its session key as a subprotocol, and the key must not
    // be echoed.
    handleProtocols: () => SUBPROTOCOL,
  });
  const awaitingPong = new WeakSet<WebSocket>();
  const pings = setInterval(() => {
    for (const socket of acceptor.clients) {
      if (awaitingPong.has(socket)) socket.terminate();
      awaitingPong.add(socket);
      socket.ping();
    }
  }, PING_INTERVAL_MS);
  return {
    upgrade(request: IncomingMessage, duplex: Duplex, head: Buffer, actor: CallContext['actor']) {
      acceptor.handleUpgrade(request, duplex, head, (socket) => {
        socket.on('pong', () => awaitingPong.delete(socket));
        // Ignore the error: ws closes the socket after a protocol error, and the `close` event triggers the cleanup.
        socket.on('error', () => {});
        serveChannel(socketChannel(socket), handlers, { actor, ...(onFault && { onFault }) });
      });
    },
    close() {
      clearInterval(pings);
      for (const socket of acceptor.clients) socket.close(1001);
      acceptor.close();
    },
  };
}

const MASKED = new OrreryError('internal', { reason: 'unexpected failure', node: 'Orrery' });

function sendError(response: ServerResponse, error: OrreryError): void {
  // Hide internal errors from unauthenticated clients.
  const { error: description, todo } = (error.code === 'internal' ? MASKED : error).toBody();
  if (!response.headersSent) {
    response.writeHead(error.status, { ...SECURITY_HEADERS, 'Content-Type': 'text/plain; charset=utf-8' });
  }
  response.end(`${description} ${todo}\n`);
}

function rejectUpgrade(socket: Duplex, { status, message }: OrreryError): void {
  socket.on('error', () => {});
  socket.end(`HTTP/1.1 ${status} Refused\r\nConnection: close\r\nContent-Type: text/plain\r\n\r\n${message}\n`);
}
