/**
 * Operating system differences that affect both the cluster's nodes and the Orrery app. Those that affect only the app
 * are in src/main/shared/platform.ts.
 */
import { open } from 'node:fs/promises';
import { createServer } from 'node:net';

export const isWindows = (): boolean => process.platform === 'win32';

/**
 * Makes a folder's entries durable. Does nothing on Windows, which refuses to flush a folder (EPERM); NTFS journals the
 * entries itself.
 */
export async function syncFolder(folder: string): Promise<void> {
  if (isWindows()) return;
  const handle = await open(folder, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

const LOCKED_CODES: readonly unknown[] = ['EPERM', 'EACCES', 'EBUSY'];
/** Retry delays, about 5 s in total. Virus scanners can lock a new file for several seconds. */
const BACKOFFS_MS = Array.from({ length: 70 }, (_, attempt) => 2 * (attempt + 1));

const isLocked = (error: unknown): boolean =>
  isWindows() && error instanceof Error && 'code' in error && LOCKED_CODES.includes(error.code);

/**
 * Retries a file operation while Windows reports the file as in use. Windows cannot replace or move a file that any
 * process has open, even for reading. Other systems get one attempt.
 */
export async function retryWhileLocked<T>(operation: () => Promise<T>): Promise<T> {
  for (const backoffMs of BACKOFFS_MS) {
    try {
      return await operation();
    } catch (error) {
      if (!isLocked(error)) throw error;
      await new Promise((resolve) => setTimeout(resolve, backoffMs));
    }
  }
  return operation();
}

/**
 * Synchronous version of `retryWhileLocked`. It blocks the thread, so waiting does not help if an asynchronous read on
 * the same thread has the file open.
 */
export function retryWhileLockedSync<T>(operation: () => T): T {
  for (const backoffMs of BACKOFFS_MS) {
    try {
      return operation();
    } catch (error) {
      if (!isLocked(error)) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, backoffMs);
    }
  }
  return operation();
}

/** The environment variable that holds the name of a node's control pipe. */
export const CONTROL_PIPE_VARIABLE = 'ORRERY_CONTROL_PIPE';
/** Requests on the control pipe, one per line. `usage` is answered with one line of `ProcessUsage` as JSON. */
export type ControlRequest = 'stop' | 'usage';
export type ProcessUsage = { cpuMs: number; memoryBytes: number };

/**
 * Serves stop and usage requests on a named pipe, because Windows has neither SIGTERM nor /proc. By default, only the
 * same user and administrators can write to the pipe. Does nothing if `CONTROL_PIPE_VARIABLE` is unset.
 */
export function serveControlPipe(): void {
  const pipe = process.env[CONTROL_PIPE_VARIABLE];
  if (pipe === undefined) return;
  const server = createServer((socket) => {
    let unfinished = '';
    socket.unref().on('error', () => socket.destroy());
    socket.setEncoding('utf8').on('data', (text: string) => {
      const requests = (unfinished + text).split('\n');
      unfinished = requests.pop() ?? '';
      for (const request of requests) {
        if (request === 'stop') process.emit('SIGTERM', 'SIGTERM');
        else if (request === 'usage') socket.write(`${JSON.stringify(ownUsage())}\n`);
      }
    });
  });
  server.listen(pipe).unref();
}

function ownUsage(): ProcessUsage {
  const { user, system } = process.cpuUsage();
  return { cpuMs: (user + system) / 1_000, memoryBytes: process.memoryUsage.rss() };
}
