/**
 * Client of the control pipe, a named pipe that each node serves on Windows in place of signals
 * (containers/shared/platform.ts). Each launch has a new pipe, which the system closes when the process exits. An open
 * connection therefore proves that the launched process is still running, even when it is too busy to respond.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createInterface, type Interface } from 'node:readline';
import { z } from 'zod';
import type { ControlRequest, ProcessUsage } from '#containers/shared/platform.ts';
import { messageOf, OrreryError } from '#protocol/errors.ts';

type Connection = { socket: Socket; responses: Interface; closed: AbortSignal };

/**
 * These error codes mean that no process is listening on the pipe, or that the process exited while the panel was
 * connecting.
 */
const NOT_SERVED: readonly unknown[] = ['ENOENT', 'ECONNREFUSED', 'ECONNRESET', 'EPIPE'];
const usageResponse = z.object({ cpuMs: z.number(), memoryBytes: z.number() });

/** One cached connection per pipe, kept while its process runs. The sockets do not keep the panel from exiting. */
const connections = new Map<string, Promise<Connection | null>>();

function connectionTo(pipe: string): Promise<Connection | null> {
  const connection = connections.get(pipe) ?? open(pipe);
  connections.set(pipe, connection);
  return connection;
}

async function open(pipe: string): Promise<Connection | null> {
  const socket = connect(pipe);
  try {
    await once(socket, 'connect');
  } catch (cause) {
    connections.delete(pipe);
    if (cause instanceof Error && 'code' in cause && NOT_SERVED.includes(cause.code)) return null;
    // Throw on any other failure, such as too many open files, because it says nothing about whether the process is
    // running.
    throw new OrreryError('engine-failed', { reason: messageOf(cause) }, { cause });
  }
  const closing = new AbortController();
  socket.unref().once('close', () => {
    connections.delete(pipe);
    closing.abort();
  });
  // readline re-emits socket errors. Ignore them, because a `close` event always follows.
  const responses = createInterface({ input: socket }).on('error', () => undefined);
  socket.on('error', () => undefined);
  return { socket, responses, closed: closing.signal };
}

async function send(pipe: string, request: ControlRequest): Promise<Connection | null> {
  const connection = await connectionTo(pipe);
  connection?.socket.write(`${request}\n`);
  return connection;
}

export const isServed = async (pipe: string): Promise<boolean> => (await connectionTo(pipe)) !== null;

/** Asks the process to shut down, as SIGTERM does on other systems. Returns false if the process is gone. */
export const requestStop = async (pipe: string): Promise<boolean> => (await send(pipe, 'stop')) !== null;

/** Requests the process's CPU and memory usage. Rejects if the process exits or `signal` aborts first. */
export async function requestUsage(pipe: string, signal: AbortSignal): Promise<ProcessUsage | null> {
  const connection = await send(pipe, 'usage');
  if (connection === null) return null;
  const [line] = await once(connection.responses, 'line', { signal: AbortSignal.any([signal, connection.closed]) });
  return usageResponse.parse(JSON.parse(String(line)));
}
