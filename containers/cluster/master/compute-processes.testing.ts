/** Test harness: runs a master and workers as child processes on loopback, which can be killed and restarted. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../../shared/free-port.testing.ts';
import { NodeProcesses, type NodeProcess } from '../node-process.testing.ts';

export const SECRET = 'a-secret-of-a-test-cluster';

export type Reply = { status: number; json: Record<string, unknown>; headers: Headers };

type Ports = { http: number; frames: number; salad: number; shared: number; lines: number };

export class ComputeProcesses {
  readonly folder: string;
  readonly #nodes = new NodeProcesses();
  /** The master's ports, which stay the same when it is restarted. */
  readonly #ports: Ports;

  static async open(): Promise<ComputeProcesses> {
    const ports = { http: 0, frames: 0, salad: 0, shared: 0, lines: 0 };
    for (const name in ports) ports[name as keyof Ports] = await freePort();
    return new ComputeProcesses(await mkdtemp(join(tmpdir(), 'orrery-compute-')), ports);
  }

  private constructor(folder: string, ports: Ports) {
    this.folder = folder;
    this.#ports = ports;
  }

  get url(): string {
    return this.urlAt('http');
  }

  urlAt(port: 'http' | 'salad' | 'shared'): string {
    return `http://127.0.0.1:${this.#ports[port]}`;
  }

  get linesPort(): number {
    return this.#ports.lines;
  }

  get framesPort(): number {
    return this.#ports.frames;
  }

  /** Starts the master and waits until it is ready. `through` is an optional wrapper command, such as strace. */
  async startMaster(through: readonly string[] = []): Promise<NodeProcess> {
    const env = Object.entries(this.#ports).map(([name, port]) => [`ORRERY_PORT_${name.toUpperCase()}`, String(port)]);
    const master = this.#start('master', 'master', Object.fromEntries(env), through);
    await master.waitFor(' ready http=');
    return master;
  }

  /** Resolves once the worker has joined. */
  async startWorker(node: string, concurrency = 4): Promise<NodeProcess> {
    const env = { ORRERY_MASTER: `127.0.0.1:${this.#ports.frames}`, ORRERY_CONCURRENCY: String(concurrency) };
    const worker = this.#start('worker', node, env, []);
    await worker.waitFor('joined the master');
    return worker;
  }

  async request(path: string, body?: unknown, headers: Record<string, string> = {}): Promise<Reply> {
    const response = await fetch(`${this.url}${path}`, {
      method: body === undefined ? 'GET' : 'POST',
      headers: path.startsWith('/control') ? { Authorization: `Bearer ${SECRET}`, ...headers } : headers,
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    const json = (text === '' ? {} : JSON.parse(text)) as Record<string, unknown>;
    return { status: response.status, json, headers: response.headers };
  }

  /** Resolves when the task has ended. */
  async outcomeOf(task: string): Promise<Record<string, unknown>> {
    for (;;) {
      const { json } = await this.request(`/tasks/${task}?wait=120s`);
      if (json['status'] === 'done' || json['status'] === 'failed') return json;
    }
  }

  /** Polls `path` until the response satisfies the predicate. */
  async until(path: string, predicate: (json: Record<string, unknown>) => boolean): Promise<Record<string, unknown>> {
    for (;;) {
      const { json } = await this.request(path);
      if (predicate(json)) return json;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }

  async close(): Promise<void> {
    await this.#nodes.end();
    await rm(this.folder, { recursive: true, force: true });
  }

  #start(role: string, node: string, env: Record<string, string>, through: readonly string[]): NodeProcess {
    return this.#nodes.start(role, node, { ORRERY_SECRET: SECRET, ORRERY_DATA: this.folder, ...env }, through);
  }
}
