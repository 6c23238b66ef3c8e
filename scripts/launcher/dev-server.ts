/** Vite's development server for the window, in front of the built backend. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { createServer as createVite, type ProxyOptions, type UserConfig } from 'vite';
import config from '../../electron.vite.config.ts';
import { KEY_PATH, SOCKET_PATH } from '#contract/names.ts';
import { forwardSignals } from './become.mjs';
import { root } from './bootstrap.mjs';
import { tryElectron } from './open-panel.mjs';

const HOST = '127.0.0.1';

/** Runs Orrery with the options of `serve`; the process exits when Orrery does. */
export async function develop(args: string[]): Promise<void> {
  const reason = await tryElectron(args, async () => ({ ELECTRON_RENDERER_URL: await startVite({}) }));
  process.stderr.write(`${reason}: open the link below in a browser.\n`);
  await developInBrowser(args);
}

async function developInBrowser(args: string[]): Promise<void> {
  const backend = spawn(process.execPath, [path.join(root, 'scripts/orrery.mjs'), 'serve', ...args], {
    stdio: ['inherit', 'pipe', 'inherit'],
  });
  forwardSignals(backend);
  backend.on('close', (code) => process.exit(code ?? 1));
  for await (const line of createInterface(backend.stdout)) {
    console.log(line.startsWith('http://') ? await linkThroughVite(new URL(line)) : line);
  }
}

async function linkThroughVite(link: URL): Promise<string> {
  // The Host header is forwarded unchanged, so the backend's session and origin checks apply as usual.
  const proxy: ProxyOptions = { target: link.origin };
  // Do not proxy WebSockets for the sign-in link, because Vite's own WebSocket also uses `/?token=`.
  const socket = { ...proxy, ws: true };
  const origin = await startVite({ '^/\\?token=': proxy, [KEY_PATH]: proxy, [SOCKET_PATH]: socket, '/guide/': proxy });
  return `${origin}/${link.search}`;
}

/**
 * Resolves to the server's origin. Vite runs as middleware, because its standalone server would exit on SIGTERM before
 * the cluster is removed.
 */
async function startVite(proxy: Record<string, ProxyOptions>): Promise<string> {
  const server = createServer().listen(0, HOST);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const vite = await createVite({
    ...(config.renderer as UserConfig),
    configFile: false,
    clearScreen: false,
    // Keeps stdout for the link.
    logLevel: 'warn',
    // In Electron the page is at app://ui/, so the client needs the socket's address.
    server: { middlewareMode: { server }, proxy, ws: { server, host: HOST, clientPort: port } },
  });
  server.on('request', vite.middlewares);
  return `http://${HOST}:${port}`;
}
