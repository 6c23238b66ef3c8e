/**
 * Server for the probe port. `GET /` is a liveness check of this specific process. `POST /faults` runs a fault command;
 * it needs the cluster's secret and is not affected by injected faults. HTTP is implemented minimally on a plain
 * socket, because workers need no full HTTP server.
 */
import { createServer, type Socket } from 'node:net';
import type { NodeEnvironment } from '../protocol/config.ts';
import type { NodeFaultCommand } from '../../shared/protocol/faults.ts';
import { REPLICATED_PROBE_PATH, type ProbeResponse } from '../../shared/protocol/roles.ts';
import type { NodeFaults } from './node-faults.ts';
import type { HttpAccess } from './http/http-access.ts';
import type { Self } from './frames/handshake.ts';
import { listen } from './listen.ts';
import type { RoleContext } from './role-main.ts';
import { secretsEqual } from './secret.ts';

export const FAULTS_PATH = '/faults';
const HEAD_BYTES_MAX = 8 * 1024;
const BODY_BYTES_MAX = 1024 * 1024;
const TIMEOUT_MS = 2_000;

type ProbeContext = Pick<RoleContext, 'faults' | 'access'> & {
  config: Pick<NodeEnvironment, 'ORRERY_BIND' | 'ORRERY_PORT_PROBE' | 'ORRERY_SECRET'>;
};

/**
 * Starts listening. `GET /` responds 200 when the node is ready, otherwise 503 with the same body. At
 * `REPLICATED_PROBE_PATH`, `isReplicated` has to hold too.
 */
export async function serveProbe(
  { config, faults, access }: ProbeContext,
  self: Readonly<Pick<Self, 'node' | 'role' | 'incarnation'>>,
  isReady: () => boolean,
  isReplicated: () => boolean = () => true,
): Promise<{ port: number; close(): Promise<void> }> {
  const buildResponse = (path: string): ProbeResponse => {
    const { node, role, incarnation } = self;
    return { node, role, incarnation, ready: isReady() && (path !== REPLICATED_PROBE_PATH || isReplicated()) };
  };
  const options: ProbeServerOptions = { buildResponse, secret: config.ORRERY_SECRET, faults, access };
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    serve(socket, options);
  });
  const port = await listen(server, config.ORRERY_BIND, config.ORRERY_PORT_PROBE);
  return {
    port,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const socket of sockets) socket.destroy();
      }),
  };
}

type ProbeServerOptions = {
  buildResponse(path: string): ProbeResponse;
  secret: string;
  faults: NodeFaults;
  access: HttpAccess;
};

/** Reads one request from the socket and responds to it. Drops the connection if the headers or body are too large. */
function serve(socket: Socket, options: ProbeServerOptions): void {
  let request = '';
  socket.setTimeout(TIMEOUT_MS, () => socket.destroy());
  socket.on('error', () => socket.destroy());
  socket.on('data', (chunk) => {
    // Requests to this port are ASCII, so one character is one byte.
    request += chunk.toString('latin1');
    const headEnd = request.indexOf('\r\n\r\n');
    const isHeadComplete = headEnd >= 0;
    if (!isHeadComplete && request.length > HEAD_BYTES_MAX) return socket.destroy();
    if (!isHeadComplete) return;
    const head = request.slice(0, headEnd);
    const commandBytes = faultCommandLength(head, options.secret);
    if (commandBytes > BODY_BYTES_MAX) return socket.destroy();
    const body = request.slice(headEnd + 4);
    if (body.length < commandBytes) return;
    // The request is complete. Discard any further input.
    socket.removeAllListeners('data');
    socket.resume();
    const isFaultCommand = commandBytes > 0;
    if (!isAdmitted(head, options.access)) socket.end(httpText('403 Forbidden', FOREIGN_PAGE_BODY, true));
    else if (isFaultCommand) runFaultCommand(socket, body.slice(0, commandBytes), options.faults);
    else socket.end(livenessResponse(request, options));
  });
}

/** Body length of an authenticated fault command; 0 for any other request. */
function faultCommandLength(head: string, secret: string): number {
  if (!head.startsWith(`POST ${FAULTS_PATH} HTTP/1.1\r\n`)) return 0;
  const token = /\r\nauthorization: bearer ([^\r\n]+)/i.exec(head)?.[1] ?? '';
  const length = Number(/\r\ncontent-length: (\d{1,9})(?:\r\n|$)/i.exec(head)?.[1] ?? 0);
  return secretsEqual(token, secret) ? length : 0;
}

const FOREIGN_PAGE_BODY = '{"error":"no page, and no other name, may ask this port","code":"foreign-page"}';

/** Whether the request's host name and, for a request from a web page, its origin are allowed. */
function isAdmitted(head: string, access: HttpAccess): boolean {
  const header = (name: string): string | undefined =>
    new RegExp(`\\r\\n${name}:[ \\t]*([^\\r\\n]*?)[ \\t]*(?:\\r\\n|$)`, 'i').exec(head)?.[1];
  try {
    const [host, origin, site] = [header('host'), header('origin'), header('sec-fetch-site')];
    access.admit({ host, origin, 'sec-fetch-site': site, 'user-agent': header('user-agent') });
    return true;
  } catch {
    return false;
  }
}

function runFaultCommand(socket: Socket, body: string, faults: NodeFaults): void {
  // Disable the idle timeout: a fault command may run longer, and its sender enforces a timeout.
  socket.setTimeout(0);
  // Skip validation, because the master or headnode has already validated the command. Loading the schema library here
  // would slow every worker's startup.
  const execute = async (): Promise<string> => {
    const response = await faults.execute(JSON.parse(body) as NodeFaultCommand);
    return httpText('200 OK', JSON.stringify(response), true);
  };
  execute().then(
    (text) => socket.end(text),
    () => socket.end(httpText('500 Internal Server Error', '{"error":"it failed","code":"internal"}', true)),
  );
}

function livenessResponse(request: string, options: ProbeServerOptions): string {
  const match = /^(GET|HEAD) (\/(?:\?\S*)?) HTTP\/1\.[01]\r\n/.exec(request);
  if (match === null)
    return httpText('404 Not Found', '{"error":"only GET / is answered here","code":"not-found"}', true);
  const response = options.buildResponse(match[2] ?? '/');
  return httpText(response.ready ? '200 OK' : '503 Service Unavailable', JSON.stringify(response), match[1] === 'GET');
}

function httpText(status: string, body: string, withBody: boolean): string {
  const head = `HTTP/1.1 ${status}\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n`;
  return withBody ? head + body : head;
}
