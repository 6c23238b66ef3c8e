/** The window's singleton client. Only this module knows the transport: MessagePort or WebSocket. */
import { OrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import { BRIDGE_GLOBAL, KEY_PATH, KEY_PREFIX, PORT_MESSAGE, SOCKET_PATH, SUBPROTOCOL } from '#contract/names.ts';
import { portChannel, socketChannel, type Channel } from '#contract/rpc/channel.ts';
import { createClient } from '#contract/rpc/client.ts';
import { setUnauthorised } from './stores/connection-store.ts';

/**
 * The API that Electron's preload script exposes. `connect` asks the main process for a new MessagePort, which arrives
 * as a window message. `pathOf` returns the path of a dropped or selected file.
 */
type PreloadBridge = { connect(): void; pathOf(file: File): string };

function preloadBridge(): PreloadBridge | null {
  const bridge: unknown = Reflect.get(globalThis, BRIDGE_GLOBAL);
  return bridge !== null && typeof bridge === 'object' && 'connect' in bridge ? (bridge as PreloadBridge) : null;
}

function connectPort(preload: PreloadBridge): Promise<Channel> {
  return new Promise((resolve) => {
    const receive = (message: MessageEvent): void => {
      const [port] = message.ports;
      // Accept only the port message from this window's preload script. The script uses `postMessage` because a port
      // cannot cross the context bridge.
      if (message.source !== window || message.data !== PORT_MESSAGE || !port) return;
      window.removeEventListener('message', receive);
      resolve(portChannel(port));
    };
    window.addEventListener('message', receive);
    preload.connect();
  });
}

/** True in Electron, where a native folder dialog is available. */
export const hasDesktop = (): boolean => preloadBridge() !== null;

/** Path of a dropped or selected file or folder; empty in a browser, which hides paths. */
export const pathOf = (file: File): string => preloadBridge()?.pathOf(file) ?? '';

const KEY_STORAGE_NAME = 'orrery.key';
const NO_TOKEN = '?token=';

/**
 * Returns this browser's access key. The login link carries a one-time code that is exchanged for the key, which is
 * then stored in origin-scoped localStorage for other tabs and later visits.
 */
async function browserKey(): Promise<string> {
  const code = /^#code=([\w-]+)$/.exec(window.location.hash)?.[1];
  if (code !== undefined) {
    const response = await fetch(KEY_PATH, { method: 'POST', body: code });
    if (response.ok) window.localStorage.setItem(KEY_STORAGE_NAME, await response.text());
    // Clear the code only after the exchange: a reload before then still needs it.
    window.history.replaceState(null, '', window.location.pathname);
  }
  const key = window.localStorage.getItem(KEY_STORAGE_NAME);
  // If the browser has lost its key, redirect to the page that explains how to sign in. Do not redirect from that page
  // (NO_TOKEN), or a desktop app whose preload script failed would loop.
  if (key === null && window.location.search !== NO_TOKEN) window.location.replace(`/${NO_TOKEN}`);
  return key ?? '';
}

async function connectSocket(): Promise<Channel> {
  const protocols = [SUBPROTOCOL, `${KEY_PREFIX}${await browserKey()}`];
  const address = new URL(SOCKET_PATH, window.location.href);
  address.protocol = address.protocol === 'https:' ? 'wss:' : 'ws:';
  return new Promise((resolve, reject) => {
    const socket = new WebSocket(address, protocols);
    socket.addEventListener('open', () => resolve(socketChannel(socket)), { once: true });
    socket.addEventListener('close', () => void diagnoseConnectionFailure().catch(reject), { once: true });
  });
}

/**
 * Finds out whether the WebSocket was refused as unauthorised, then throws `disconnected`. Browsers hide why a
 * handshake failed, so this checks for a 401 over HTTP.
 */
async function diagnoseConnectionFailure(): Promise<never> {
  const response = await fetch('/', { method: 'HEAD', cache: 'no-store' }).catch(() => null);
  setUnauthorised(response?.status === 401);
  throw new OrreryError('disconnected');
}

let current: Client | null = null;

export function getClient(): Client {
  if (!current) {
    const preload = preloadBridge();
    current = createClient(() => (preload ? connectPort(preload) : connectSocket()), { keepAlive: true });
  }
  return current;
}

/** Swaps the client, as when a recording is played back. */
export function replaceClient(client: Client): void {
  current = client;
}
