/** Keeps the copy's services running between experiments, which may kill or crash them. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { ProjectSession } from '../project/project-session.ts';
import type { Gates } from './gates.ts';

const POLL_MS = 50;
const START_TIMEOUT_MS = 120_000;

export class Services {
  /** Whether the application runs on this machine, so that its calls to the project come from outside. */
  isOnHost = false;
  /** The exits that Orrery did not ask for. */
  readonly exits: { service: string }[] = [];
  /** Set when a service has started anew. It may listen before it works. */
  hasRestarted = false;
  readonly #context: { session: ProjectSession; gates: Gates; client: Client; signal: AbortSignal };
  /** The containers that ran at first, each with its start time and whether it listened. */
  readonly #known = new Map<string, { startedAtMs: number; listens: boolean }>();
  readonly #killed = new Set<string>();
  #stopped: readonly string[] = [];

  constructor(context: { session: ProjectSession; gates: Gates; client: Client; signal: AbortSignal }) {
    this.#context = context;
    const { containers, taps } = context.session;
    for (const { node, container } of containers)
      if (container.state === 'running')
        this.#known.set(node, {
          startedAtMs: container.startedAtMs,
          listens: Boolean(taps.listeningPorts(node)?.length),
        });
  }

  nodesOf(service: string): string[] {
    const running = [...this.#known.keys()].filter((node) => !this.#stopped.includes(node));
    return running.filter((node) => (this.#context.session.find(node)?.service || node) === service);
  }

  /** Stops these containers gracefully. `awaitRunning` starts those that are no longer among them. */
  async keepStopped(nodes: readonly string[]): Promise<void> {
    const running = nodes.filter((node) => !this.#stopped.includes(node));
    this.#stopped = nodes;
    for (const node of running) this.#killed.add(node);
    if (running.length > 0) await this.#context.session.act(running, 'stop', 'command-line');
  }

  async kill(node: string): Promise<void> {
    this.#killed.add(node);
    await this.#context.client.call('nodes.kill', { nodes: [node] });
    await this.#context.session.refresh();
  }

  /** Starts what has exited, and waits until it listens again. Throws `project-unwell`. */
  async awaitRunning(): Promise<void> {
    const { session, gates, client, signal } = this.#context;
    const deadlineMs = Date.now() + START_TIMEOUT_MS;
    for (; ; await delay(POLL_MS, undefined, { signal })) {
      const pending = [...this.#known].filter(([node, { listens }]) => !this.#isReady(node, listens));
      if (pending.length === 0) break;
      const nodes = pending.map(([node]) => node);
      if (Date.now() > deadlineMs)
        throw new OrreryError('project-unwell', { reason: `${nodes.join(', ')} did not start` });
      const exited = nodes.filter((node) => session.find(node)?.state === 'exited');
      if (exited.length > 0) await client.call('nodes.respawn', { nodes: exited });
    }
    for (const [node, known] of this.#known) {
      const { startedAtMs = 0, service = node } = session.find(node) ?? {};
      if (startedAtMs === known.startedAtMs) continue;
      [known.startedAtMs, this.hasRestarted] = [startedAtMs, true];
      if (!this.#killed.delete(node)) this.exits.push({ service });
    }
    await gates.refresh();
  }

  #isReady(node: string, listens: boolean): boolean {
    const { session } = this.#context;
    if (this.#stopped.includes(node)) return true;
    if (session.find(node)?.state !== 'running') return false;
    return !listens || Boolean(session.taps.listeningPorts(node)?.length);
  }
}
