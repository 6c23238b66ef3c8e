/** HTTP client for etcd's JSON gateway, Patroni's REST API and the services that guarantee checks call. */
import { Agent, request } from 'node:http';
import { Agent as TlsAgent, request as tlsRequest } from 'node:https';
import type { HttpCommand, StoreServer } from '../../shared/protocol/store-client.ts';
import { hostOf, NotSent } from './connections.ts';

const keepAlive = new Agent({ keepAlive: true });
/** Certificates are not verified: they are usually self-signed, and never issued for a container's address. */
const keepAliveTls = new TlsAgent({ keepAlive: true, rejectUnauthorized: false });

/** Sends a request and reads the response as text. If `agent` is false, the request uses a new connection. */
export function requestText(
  server: StoreServer,
  { method, path, headers, body }: Omit<HttpCommand, 'system'>,
  timeoutMs: number,
  agent: Agent | false,
): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const send = agent === keepAliveTls ? tlsRequest : request;
    const outgoing = send({ host: hostOf(server), port: server.port, path, method, headers, agent }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      response.on('error', reject).on('end', () => resolve({ status: response.statusCode ?? 0, text }));
    });
    const timer = setTimeout(() => {
      const message = `no response within ${timeoutMs} ms`;
      outgoing.destroy(outgoing.socket?.connecting ? new NotSent(message) : new Error(message));
    }, timeoutMs);
    outgoing.on('close', () => clearTimeout(timer));
    outgoing.on('error', (error: NodeJS.ErrnoException) =>
      reject(error.syscall === 'connect' ? new NotSent(error.message, { cause: error }) : error),
    );
    outgoing.end(body ?? undefined);
  });
}

type JsonRequest = { path: string; body?: unknown; headers?: Record<string, string>; timeoutMs: number; tls?: boolean };

/** Sends a POST if there is a body, otherwise a GET. `body` of the result is null if the response is not JSON. */
export async function requestJson<Body>(
  server: StoreServer,
  { path, body, headers = {}, timeoutMs, tls }: JsonRequest,
): Promise<{ status: number; body: Body | null }> {
  const content = body === undefined ? { method: 'GET', body: null } : { method: 'POST', body: JSON.stringify(body) };
  const { status, text } = await requestText(
    server,
    { path, headers, ...content },
    timeoutMs,
    tls ? keepAliveTls : keepAlive,
  );
  try {
    return { status, body: JSON.parse(text) as Body };
  } catch {
    return { status, body: null };
  }
}
