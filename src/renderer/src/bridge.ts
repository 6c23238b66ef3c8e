/** The window's one client. Which transport carries it is decided here and known nowhere else. */
import { OrreryError } from '../../../containers/protocol/errors.ts';
import type { Client } from '../../contract/contract.ts';
import { BRIDGE_GLOBAL, KEY_PATH, KEY_PREFIX, PORT_MESSAGE, SOCKET_PATH, SUBPROTOCOL } from '../../contract/names.ts';
import { portChannel, socketChannel, type Channel } from '../../contract/rpc/channel.ts';
import { createClient } from '../../contract/rpc/client.ts';
import { noteRefusal } from './stores/connection-store.ts';

/**
 * API of the preload script on the window in Electron. `connect` asks main for a new port, which arrives as a message;
 * `pathOf` is the path of a file that was dropped or chosen.
 */
type PreloadBridge = { connect(): void; pathOf(file: File): string };

function preloadBridge(): PreloadBridge | null {
  const found: unknown = Reflect.get(globalThis, BRIDGE_GLOBAL);
  return found !== null && typeof found === 'object' && 'connect' in found ? (found as PreloadBridge) : null;
}

function connectPort(preload: PreloadBridge): Promise<Channel> {
  return new Promise((resolve) => {
    const receive = (message: MessageEvent): void => {
      const [port] = message.ports;
      // A port cannot cross the context bridge, so the preload posts it to its own window.
      if (message.source !== window || message.data !== PORT_MESSAGE || !port) return;
      window.removeEventListener('message', receive);
      resolve(portChannel(port));
    };
    window.addEventListener('message', receive);
    preload.connect();
  });
}

/** Whether the desktop has a dialog to choose a folder. */
export const hasDesktop = (): boolean => preloadBridge() !== null;

/** Path of a dropped or chosen file or folder; empty in a browser, which does not tell. */
export const pathOf = (file: File): string => preloadBridge()?.pathOf(file) ?? '';

const KEY = 'orrery.key';
const NO_TOKEN = '?token=';

/**
 * The key of this browser. The link that lets it in brings a code, which is exchanged for the key once; other tabs and
 * later visits find the key where only pages of this very address can look.
 */
async function browserKey(): Promise<string> {
  const code = /^#code=([\w-]+)$/.exec(window.location.hash)?.[1];
  if (code !== undefined) {
    const answer = await fetch(KEY_PATH, { method: 'POST', body: code });
    if (answer.ok) window.localStorage.setItem(KEY, await answer.text());
    // Only now: a page that is loaded again before it has the key still needs the code.
    window.history.replaceState(null, '', window.location.pathname);
  }
  const key = window.localStorage.getItem(KEY);
  // Admitted before, but the browser has lost the key: the panel's answer says what to do. A desktop whose preload failed
  // answers with this page again.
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
    socket.addEventListener('close', () => void refusal().catch(reject), { once: true });
  });
}

/** A browser does not tell pages why a socket could not be opened. */
async function refusal(): Promise<never> {
  const answer = await fetch('/', { method: 'HEAD', cache: 'no-store' }).catch(() => null);
  noteRefusal(answer?.status === 401);
  throw new OrreryError('disconnected');
}

let current: Client | null = null;

/** The client of this window. */
export function getClient(): Client {
  if (!current) {
    const preload = preloadBridge();
    current = createClient(() => (preload ? connectPort(preload) : connectSocket()), { isWatched: true });
  }
  return current;
}

/** Puts another client in its place: for designing the window without a panel. */
export function replaceClient(client: Client): void {
  current = client;
}
