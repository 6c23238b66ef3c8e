/** Manages a benchmark's child processes: startup, readiness (a log line or a port), crash detection and cleanup. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

const LIMIT_MS = 15_000;
const STOP_LIMIT_MS = 5_000;
const LOOK_EVERY_MS = 10;
const LAST_LINES = 20;

export type Child = {
  name: string;
  pid: number;
  process: ChildProcess;
  /** Resolves with the first matching output line, even if it was printed before this call. */
  line(pattern: RegExp): Promise<RegExpExecArray>;
};

/** The processes and folder of one measurement; `await using` cleans them up. */
export class Stage {
  readonly folder: string;
  readonly #children: Child[] = [];
  readonly #killed = new Set<number>();
  #closing = false;
  #failure: Error | null = null;

  /** The folder is in the checkout, because /tmp may be a tmpfs. */
  static async open(): Promise<Stage> {
    const parent = path.resolve(import.meta.dirname, '..', '..', 'out', 'bench');
    await mkdir(parent, { recursive: true });
    return new Stage(await mkdtemp(path.join(parent, 'run-')));
  }

  private constructor(folder: string) {
    this.folder = folder;
  }

  start(name: string, program: string, args: string[], environment: Record<string, string> = {}, ipc = false): Child {
    const child = spawn(program, args, {
      cwd: this.folder,
      env: { ...process.env, ...environment },
      stdio: ipc ? ['ignore', 'pipe', 'pipe', 'ipc'] : ['ignore', 'pipe', 'pipe'],
    });
    const lines: string[] = [];
    const note = (text: string): void => void lines.push(...text.split('\n').filter(Boolean));
    child.stdout?.setEncoding('utf8').on('data', note);
    child.stderr?.setEncoding('utf8').on('data', note);
    child.on('error', (error) => (this.#failure ??= error));
    child.on('exit', (code, signal) => {
      if (!this.#closing && !this.#killed.has(child.pid ?? 0))
        this.#failure ??= new Error(`${name} ended (${signal ?? code}):\n${lines.slice(-LAST_LINES).join('\n')}`);
    });
    const line = (pattern: RegExp) =>
      this.until(`${name} says ${pattern}`, () => lines.map((text) => pattern.exec(text)).find(Boolean));
    const started = { name, pid: child.pid ?? 0, process: child, line };
    this.#children.push(started);
    return started;
  }

  /** Polls until there is a result. Throws if a process exits unexpectedly, or after `limitMs`. */
  async until<T>(what: string, look: () => T | Promise<T>, limitMs = LIMIT_MS): Promise<NonNullable<T>> {
    for (const deadlineMs = performance.now() + limitMs; ; await pause(LOOK_EVERY_MS)) {
      const found = await look();
      if (found) return found;
      this.check();
      if (performance.now() > deadlineMs) throw new Error(`not within ${limitMs} ms: ${what}`);
    }
  }

  /** Resolves when the port accepts connections. */
  async listening(port: number): Promise<void> {
    await this.until(`something listens on port ${port}`, async () => {
      const socket = connect(port, '127.0.0.1');
      const isOpen = await once(socket, 'connect').then(Boolean, () => false);
      socket.destroy();
      return isOpen;
    });
  }

  /** Total CPU seconds of all processes whose name starts with one of `names`. */
  async cpuSeconds(...names: string[]): Promise<number> {
    const chosen = this.#children.filter((child) => names.some((name) => child.name.startsWith(name)));
    const times = await Promise.all(chosen.map(({ pid }) => cpuSeconds(pid)));
    return times.reduce((sum, time) => sum + time, 0);
  }

  /** Kills the process with SIGKILL. Its exit does not count as a crash. */
  async kill(child: Child): Promise<void> {
    this.#killed.add(child.pid);
    child.process.kill('SIGKILL');
    await once(child.process, 'exit');
  }

  /** Throws if a process exited unexpectedly. */
  check(): void {
    if (this.#failure !== null) throw this.#failure;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closing = true;
    await Promise.all(this.#children.map(({ process: child }) => end(child)));
    await rm(this.folder, { recursive: true, force: true });
  }
}

async function end(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null || child.pid === undefined) return;
  child.kill('SIGTERM');
  const timer = setTimeout(() => child.kill('SIGKILL'), STOP_LIMIT_MS);
  await once(child, 'exit');
  clearTimeout(timer);
}

/** CPU seconds that a process has used so far, over all threads. Linux counts in steps of 10 ms. */
export async function cpuSeconds(pid: number): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8');
  // The second field is the process name in parentheses, which may contain any character.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / 100;
}
