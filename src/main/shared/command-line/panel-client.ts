/** RPC clients for the commands: to a panel in this process, or to one running in another process. */
import { once } from 'node:events';
import { WebSocket } from 'ws';
import { OrreryError } from '#protocol/errors.ts';
import type { CallContext, CallMethod, Client, Handlers, InputOf, OutputOf } from '#contract/contract.ts';
import { SOCKET_PATH } from '#contract/names.ts';
import { socketChannel, type Channel } from '#contract/rpc/channel.ts';
import { createClient } from '#contract/rpc/client.ts';
import { createMemoryPair } from '#contract/rpc/memory-channel.ts';
import { serveChannel } from '#contract/rpc/server.ts';
import { readPanelFile } from '../bridge/panel-file.ts';
import type { CommandPorts } from './ports.ts';

/** An RPC client for in-process handlers, so that commands treat local and remote panels alike. */
export function localClient(handlers: Handlers, actor: CallContext['actor'] = 'command-line'): Client {
  return createClient(() => {
    const pair = createMemoryPair({ auto: true });
    serveChannel(pair.server, handlers, { actor });
    return Promise.resolve(pair.client);
  });
}

/**
 * Runs `use` with a client of the panel running on `home`. Throws panel-absent if there is none, and panel-ended
 * if the connection is lost: commands do not reconnect.
 */
export async function withPanel<T>(home: string, use: (client: Client) => Promise<T>): Promise<T> {
  const first = await dial(home);
  // Disable reconnection. The client calls the function below each time it connects, and only the first call gets a
  // channel.
  let channel: Channel | null = first;
  const client = createClient(() => {
    const dialled = channel;
    channel = null;
    return dialled ? Promise.resolve(dialled) : Promise.reject(new OrreryError('disconnected'));
  });
  let wasConnected = false;
  client.onConnection((connected) => {
    if (wasConnected && !connected) client.close();
    wasConnected ||= connected;
  });
  try {
    return await use(client);
  } catch (error) {
    if (error instanceof OrreryError && error.code === 'disconnected') throw new OrreryError('panel-ended');
    throw error;
  } finally {
    client.close();
  }
}

/** Makes a single call to the panel running on `home`. Throws panel-absent. */
export const callPanel = <M extends CallMethod>(home: string, method: M, input: InputOf<M>): Promise<OutputOf<M>> =>
  withPanel(home, (client) => client.call(method, input));

/** Like `withPanel`, but calls `fallback` if no panel is running. */
export async function withPanelOr<T, Other>(
  home: string,
  use: (client: Client) => Promise<T>,
  fallback: () => Promise<Other>,
): Promise<T | Other> {
  try {
    return await withPanel(home, use);
  } catch (error) {
    if (error instanceof OrreryError && error.code === 'panel-absent') return fallback();
    throw error;
  }
}

/**
 * Runs `use` with a client of the running panel, or of a temporary panel if none runs. Closing the temporary panel does
 * not stop nodes that an earlier panel left running.
 */
export function withAnyPanel<T>({ home, openPanel }: CommandPorts, use: (client: Client) => Promise<T>): Promise<T> {
  return withPanelOr(home, use, async () => {
    const panel = await openPanel();
    const client = localClient(panel.handlers);
    try {
      return await use(client);
    } finally {
      client.close();
      await panel.close('leave');
    }
  });
}

async function dial(home: string): Promise<Channel> {
  const panel = readPanelFile(home);
  if (!panel) throw new OrreryError('panel-absent');
  const address = new URL(SOCKET_PATH, panel.url);
  address.protocol = 'ws:';
  const socket = new WebSocket(address, {
    headers: { Authorization: `Bearer ${panel.token}` },
    handshakeTimeout: 5_000,
  });
  await once(socket, 'open').catch((cause: unknown) => {
    throw new OrreryError('panel-absent', {}, { cause });
  });
  // Ignore later socket errors here: they also trigger a `close` event, which the channel handles.
  socket.on('error', () => {});
  return socketChannel(socket);
}
