/** For tests: a proxy in front of the engine's socket, with the habits of Docker Desktop. */
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { pipeline, type Duplex } from 'node:stream';
import { json } from 'node:stream/consumers';
import { discoverDocker, machineContext } from './docker-discovery.ts';

export type SocketProxy = { socketPath: string; close(): void };

/** Listens in `folder`. Containers that are created without a stop timeout get 1 s. */
export async function startSocketProxy(folder: string, engineSocket?: string): Promise<SocketProxy> {
  const target =
    engineSocket === undefined
      ? discoverDocker(machineContext(os.homedir())).candidates[0]?.target
      : { socketPath: engineSocket };
  if (target === undefined || !('socketPath' in target)) throw new Error('this test needs a local Docker engine');
  const server = http.createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, (request, response) => {
    forward(target.socketPath, request, response).catch(() => response.destroy());
  });
  server.on('upgrade', (request, client, body) => tunnel(target.socketPath, request, client, body));
  const socketPath = path.join(folder, 'proxy.sock');
  await once(server.listen(socketPath), 'listening');
  return { socketPath, close: () => server.close().closeAllConnections() };
}

async function forward(
  socketPath: string,
  request: http.IncomingMessage,
  response: http.ServerResponse,
): Promise<void> {
  const { method, url = '', headers } = request;
  const upstream = http.request({ socketPath, method, path: url, headers, agent: false }, (result) => {
    response.writeHead(result.statusCode ?? 502, result.headers).flushHeaders();
    pipeline(result, response, () => undefined);
  });
  upstream.on('error', () => response.destroy());
  response.on('close', () => upstream.destroy());
  if (!url.includes('/containers/create')) return void request.pipe(upstream);
  const config = (await json(request)) as { StopTimeout?: number };
  upstream.removeHeader('content-length');
  upstream.end(JSON.stringify({ ...config, StopTimeout: config.StopTimeout ?? 1 }));
}

/** A proxy may deliver a body later than its headers. For `attach`, this one always does. */
function tunnel(
  socketPath: string,
  { method, url = '', headers }: http.IncomingMessage,
  client: Duplex,
  body: Buffer,
): void {
  const upstream = net.connect({ path: socketPath, allowHalfOpen: true });
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
  upstream.write(`${method} ${url} HTTP/1.1\r\n${lines.join('')}\r\n`);
  const sendBody = (): void => {
    upstream.write(body);
    pipeline(client, upstream, () => undefined);
  };
  if (url.includes('/attach')) upstream.once('data', sendBody);
  else sendBody();
  pipeline(upstream, client, () => undefined);
}
