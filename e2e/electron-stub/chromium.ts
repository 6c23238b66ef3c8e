/**
 * Replaces Electron's embedded Chromium with a standalone one, controlled over a DevTools pipe. It exits with this
 * process.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import type { Readable, Writable } from 'node:stream';

export type Params = Record<string, unknown>;
type Reply = { id?: number; sessionId?: string; method?: string; params?: Params; result?: Params; error?: unknown };

export class Chromium extends EventEmitter {
  readonly #process: ChildProcess;
  readonly #waiting = new Map<number, { resolve(result: Params): void; reject(error: Error): void }>();
  #lastId = 0;

  constructor(executable: string, switches: string[]) {
    super();
    this.setMaxListeners(0);
    const args = [
      ...switches,
      '--headless',
      '--remote-debugging-pipe',
      '--remote-debugging-port=0',
      '--no-startup-window',
    ];
    const stdio = ['ignore', 'ignore', 'pipe', 'pipe', 'pipe'] as const;
    // Not counted as a process of the panel: it exits shortly after us, when its pipe closes.
    const { ORRERY_HOME: _, ...env } = process.env;
    this.#process = spawn(executable, args, { stdio: [...stdio], env });
    this.#process.once('exit', () => this.emit('exit'));
    // Commands that are sent after its exit have no reader.
    this.#process.stdio[3]?.on('error', () => {});
    // Playwright reads the DevTools URL from our stderr.
    this.#process.stderr?.on('data', (chunk: Buffer) => {
      for (const line of chunk.toString().split('\n')) if (line.startsWith('DevTools listening')) console.error(line);
    });
    let rest = '';
    (this.#process.stdio[4] as Readable).setEncoding('utf8').on('data', (text: string) => {
      const messages = (rest + text).split('\0');
      rest = messages.pop() ?? '';
      for (const message of messages) this.#receive(JSON.parse(message) as Reply);
    });
  }

  /** Sends a command to the browser, or to the page of `sessionId`. */
  send(method: string, params: Params = {}, sessionId?: string): Promise<Params> {
    const id = (this.#lastId += 1);
    const text = JSON.stringify({ id, method, params, ...(sessionId === undefined ? {} : { sessionId }) });
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      (this.#process.stdio[3] as Writable).write(`${text}\0`);
    });
  }

  end(): void {
    this.#process.kill('SIGKILL');
  }

  /** Emits browser events as `<method>` and page events as `<session>:<method>`. */
  #receive({ id, sessionId, method, params = {}, result = {}, error }: Reply): void {
    if (method !== undefined) {
      this.emit(sessionId === undefined ? method : `${sessionId}:${method}`, params);
      return;
    }
    const waiting = this.#waiting.get(id ?? 0);
    this.#waiting.delete(id ?? 0);
    if (error === undefined) waiting?.resolve(result);
    else waiting?.reject(new Error(`Chromium: ${JSON.stringify(error)}`));
  }
}
