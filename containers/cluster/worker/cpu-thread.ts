/**
 * Burns CPU time without blocking the event loop. The thread runs the role's own entry file (each role is a single
 * bundle), which checks `isMainThread` to decide what to do.
 */
import { Worker, workerData } from 'node:worker_threads';

/** Keeps one CPU busy for `durationMs` in a thread. On abort, terminates the thread and resolves early. */
export function burnInThread(entry: string, durationMs: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve, reject) => {
    const thread = new Worker(new URL(entry), { workerData: { burnMs: durationMs } });
    const abort = (): void => {
      thread.terminate().then(() => resolve(), reject);
    };
    signal.addEventListener('abort', abort, { once: true });
    thread.once('error', reject);
    thread.once('exit', () => {
      signal.removeEventListener('abort', abort);
      resolve();
    });
  });
}

/** Runs inside the worker thread, and keeps its CPU busy for `burnMs` of wall-clock time. */
export function burnHere(): void {
  const { burnMs } = workerData as { burnMs: number };
  const endMs = performance.now() + burnMs;
  let sum = 0;
  while (performance.now() < endMs) for (let i = 0; i < 10_000; i++) sum += Math.sqrt(i);
  if (Number.isNaN(sum)) throw new Error('unreachable: keeps the loop from being optimised away');
}
