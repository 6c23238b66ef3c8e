/** Test fixture: a headnode and other nodes as child processes, on loopback and in temporary folders. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PHI_DEFAULTS } from '../algorithms/phi-accrual.ts';
import { freePort } from '../../shared/free-port.testing.ts';
import { NodeProcesses, TOLERANT_DETECTOR, type NodeProcess } from '../node-process.testing.ts';
import type { DetectorChange } from '../../shared/protocol/control.ts';
import type { MonitorEvent, StreamLine } from '../../shared/protocol/stream.ts';

export const SECRET = 'a-secret-for-tests-only';

type Running = NodeProcess & { ports: Record<string, number> };

export class ProcessCluster {
  readonly folder = mkdtempSync(join(tmpdir(), 'orrery-store-'));
  readonly #nodes = new NodeProcesses();
  readonly #running = new Map<string, Running>();
  readonly #environment: Record<string, string>;
  readonly #wrap: (node: string, folder: string) => string[];

  /** `wrap` returns the command prefix, if any, with which a node's process is started. */
  constructor(environment: Record<string, string> = {}, wrap: (node: string, folder: string) => string[] = () => []) {
    this.#environment = environment;
    this.#wrap = wrap;
  }

  get http(): string {
    return this.httpOf('headnode');
  }

  /** The port of the headnode's plain-socket protocol. */
  get sockets(): number {
    return this.portOf('headnode', 'sockets');
  }

  httpOf(node: string): string {
    return `http://127.0.0.1:${this.portOf(node, 'http')}`;
  }

  /** Starts a node with its own data folder. Resolves when the node logs that it is ready. */
  async start(node: string, environment: Record<string, string> = {}): Promise<void> {
    const role = node.replace(/-\d+$/, '');
    // Ports that other nodes dial stay the same across a restart, as in a real cluster.
    const stablePort = async (name: string): Promise<number> =>
      this.#running.get(node)?.ports[name] ?? (await freePort());
    const env = {
      ...this.#environment,
      ...environment,
      ORRERY_SECRET: SECRET,
      ORRERY_DATA: join(this.folder, node),
      ORRERY_PORT_FRAMES: String(role === 'datanode' ? 0 : await stablePort('frames')),
      ORRERY_PORT_HTTP: '0',
      ORRERY_REREPLICATION_DELAY_MS: '500',
      ...(role === 'headnode'
        ? { ORRERY_PORT_SOCKETS: String(await stablePort('sockets')) }
        : { ORRERY_HEADNODE: `127.0.0.1:${this.portOf('headnode', 'frames')}` }),
    };
    const started = this.#nodes.start(role, node, env, this.#wrap(node, this.folder));
    const line = await started.waitFor(/ info \S+ (?:ready|joined the master) /);
    const ports = [...line.matchAll(/(\w+)=(\d+)/g)].map(([, name, port]) => [name, Number(port)]);
    this.#running.set(node, { ...started, ports: Object.fromEntries(ports) });
  }

  /** Sends SIGKILL to a node, and resolves when its process has exited. */
  async kill(node: string): Promise<void> {
    const running = this.#running.get(node);
    running?.child.kill('SIGKILL');
    await running?.ended;
  }

  signal(node: string, signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#running.get(node)?.child.kill(signal);
  }

  /** Resolves when the node has ended by itself. */
  async ended(node: string): Promise<void> {
    await this.#running.get(node)?.ended;
  }

  /** Sends SIGTERM and returns the exit code. */
  async terminate(node: string): Promise<number | null> {
    const running = this.#running.get(node);
    running?.child.kill('SIGTERM');
    await running?.ended;
    return running?.child.exitCode ?? null;
  }

  pid(node: string): number {
    return this.#running.get(node)?.child.pid ?? 0;
  }

  /** Erases the node's disk. */
  wipe(node: string): void {
    rmSync(join(this.folder, node), { recursive: true, force: true });
  }

  output(node: string): string {
    return this.#running.get(node)?.lines.join('\n') ?? '';
  }

  request(path: string, init: RequestInit = {}): Promise<Response> {
    return fetch(`${this.http}${path}`, init);
  }

  control(method: string, path: string, body?: unknown): Promise<Response> {
    return this.request(path, {
      method,
      headers: { Authorization: `Bearer ${SECRET}` },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
  }

  /** Keeps the headnode from declaring a slow node dead. */
  tolerateSlowNodes(): Promise<void> {
    return this.#setDetector(TOLERANT_DETECTOR);
  }

  /** Restores the default failure detector; returns the function that makes it tolerant again. */
  async detectFailures(): Promise<() => Promise<void>> {
    const { thresholdRoute, thresholdDead, pauseMs } = PHI_DEFAULTS;
    await this.#setDetector({ thresholdRoute, thresholdDead, pauseMs });
    return () => this.tolerateSlowNodes();
  }

  async #setDetector(change: DetectorChange): Promise<void> {
    const response = await this.control('POST', '/control/detector', change);
    if (!response.ok) throw new Error(`the detector was not changed: ${await response.text()}`);
  }

  /** Reads the headnode's stream until `isDone` returns true; returns all lines read. */
  async follow(isDone: (line: StreamLine, received: StreamLine[]) => boolean): Promise<StreamLine[]> {
    const abort = new AbortController();
    const response = await this.request('/stream', {
      headers: { Authorization: `Bearer ${SECRET}` },
      signal: abort.signal,
    });
    const received: StreamLine[] = [];
    let rest = '';
    for await (const chunk of (response.body ?? new ReadableStream()).pipeThrough(new TextDecoderStream())) {
      const lines = (rest + chunk).split('\n');
      rest = lines.pop() ?? '';
      for (const text of lines) {
        const line = JSON.parse(text) as StreamLine;
        received.push(line);
        if (!isDone(line, received)) continue;
        abort.abort();
        return received;
      }
    }
    throw new Error('the stream ended too early');
  }

  /** Resolves when every shard has this many members. */
  async replicated(members: number): Promise<void> {
    const views = new Map<number, { count: number; isJoining: boolean }>();
    await this.follow((line) => {
      if (line.kind === 'picture') {
        for (const { shard, members: all, joiner } of line.views) {
          views.set(shard, { count: all.length, isJoining: joiner !== undefined });
        }
      } else if (line.kind === 'event' && line.event.type === 'view-changed') {
        views.set(line.event.view.shard, { count: line.event.view.members.length, isJoining: false });
      }
      return views.size > 0 && [...views.values()].every(({ count }) => count === members);
    });
  }

  /** Resolves when each of these datanodes is the primary of some shard. */
  async primariesOn(datanodes: readonly string[]): Promise<void> {
    const primaries = new Map<number, string | null>();
    await this.follow((line) => {
      const views = line.kind === 'picture' ? line.views : [];
      if (line.kind === 'event' && line.event.type === 'view-changed') views.push(line.event.view);
      for (const { shard, primary } of views) primaries.set(shard, primary);
      return datanodes.every((node) => [...primaries.values()].includes(node));
    });
  }

  /** Resolves when the headnode reports the node as ready. */
  async memberReady(node: string): Promise<void> {
    await this.follow((line) => {
      if (line.kind === 'picture') return line.members.some((one) => one.node === node && one.health === 'ready');
      return line.kind === 'event' && line.event.type === 'member-ready' && line.event.node === node;
    });
  }

  /** Subscribes to an event of a node. Resolves, once subscribed, to a function that waits for the event. */
  async listen(type: MonitorEvent['type'], node: string): Promise<() => Promise<MonitorEvent>> {
    const listening = Promise.withResolvers<void>();
    const received = this.follow((line) => {
      listening.resolve();
      return line.kind === 'event' && line.event.type === type && 'node' in line.event && line.event.node === node;
    });
    received.catch(listening.reject);
    await listening.promise;
    return async () => {
      const last = (await received).at(-1);
      if (last?.kind !== 'event') throw new Error('no event');
      return last.event;
    };
  }

  async stop(): Promise<void> {
    await this.#nodes.end();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** The port that the node logged when it became ready. */
  portOf(node: string, name: string): number {
    const port = this.#running.get(node)?.ports[name];
    if (port === undefined) throw new Error(`${node} has no port ${name}`);
    return port;
  }
}
