/** Serves the window's files under app://ui/, and gives each window a MessagePort for RPC calls to the panel. */
import { app, ipcMain, MessageChannelMain, protocol } from 'electron';
import type { Handlers } from '#contract/contract.ts';
import { CONNECT_CHANNEL } from '#contract/names.ts';
import { portChannel } from '#contract/rpc/channel.ts';
import { serveChannel, type ServeOptions } from '#contract/rpc/server.ts';
import { readRendererFile } from '../bridge/renderer-files.ts';
import { GUIDE, isOwnPage, isTrustedSender, SCHEME } from './security.ts';

/** Registers app:// as a standard, secure scheme. Must be called before Electron is ready. */
export function registerScheme(): void {
  protocol.registerSchemesAsPrivileged([
    { scheme: SCHEME, privileges: { standard: true, secure: true, supportFetchAPI: true, codeCache: true } },
  ]);
}

export function serveScheme(folder: string): void {
  // `npm run dev` sets this variable. Packaged builds ignore it and load only bundled files.
  const devServer = app.isPackaged ? undefined : process.env['ELECTRON_RENDERER_URL'];
  protocol.handle(SCHEME, async ({ url, method, headers: requestHeaders }) => {
    if (!isOwnPage(url) || method !== 'GET') return new Response('Refused.\n', { status: 403 });
    const { pathname, search } = new URL(url);
    if (devServer && !url.startsWith(GUIDE))
      return fetch(`${devServer}${pathname}${search}`, { headers: { Accept: requestHeaders.get('Accept') ?? '*/*' } });
    const { status, headers, body } = await readRendererFile(folder, pathname);
    return new Response(body, { status, headers });
  });
}

export function serveWindows(handlers: Handlers, onFault: NonNullable<ServeOptions['onFault']>): void {
  ipcMain.on(CONNECT_CHANNEL, ({ senderFrame }) => {
    if (!senderFrame || !isTrustedSender(senderFrame)) return;
    const { port1, port2 } = new MessageChannelMain();
    // Add the `addEventListener` method that `portChannel` needs. Electron's ports are Node event emitters and lack it.
    const port = Object.assign(port1, { addEventListener: port1.on });
    serveChannel(portChannel(port), handlers, { actor: 'user', onFault });
    senderFrame.postMessage(CONNECT_CHANNEL, null, [port2]);
  });
}
