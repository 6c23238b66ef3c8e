/** The services of a copy, as containers. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { ProjectSession } from '../../project/project-session.ts';
import type { Gates } from '#core/compose/sandbox/calls/gates.ts';
import type { Services } from '#core/compose/sandbox/host.ts';

const POLL_MS = 50;
/** A file watcher such as nodemon outlives the server that has crashed, and does not start it again. */
const RESPAWN_MS = 10_000;
const START_TIMEOUT_MS = 120_000;

export class ContainerServices implements Services {
  readonly exits: { service: string }[] = [];
  hasRestarted = false;
  readonly #context: { session: ProjectSession; gates: Gates; client: Client; signal: AbortSignal };
  /** The containers that ran at first, each with its start time and whether it listened. */
  readonly #known = new Map<string, { startedAtMs: number; listens: boolean }>();
  /** By container that does not listen, how many processes it has while it works. */
  readonly #processes = new Map<string, Promise<number>>();
  /** Those of them that have been restarted since they were counted. */
  readonly #uncounted = new Set<string>();
  readonly #killed = new Set<string>();
  #stopped: readonly string[] = [];
  #suspended: readonly string[] = [];

  constructor(context: { session: ProjectSession; gates: Gates; client: Client; signal: AbortSignal }) {
    this.#context = context;
    const { containers, taps } = context.session;
    for (const { node, container } of containers)
      if (container.state === 'running')
        this.#known.set(node, {
          startedAtMs: container.startedAtMs,
          listens: Boolean(taps.listeningPorts(node)?.length),
        });
    for (const [node, { listens }] of this.#known) if (!listens) this.#processes.set(node, this.#countProcesses(node));
  }

  async #countProcesses(node: string): Promise<number> {
    return (await this.#context.session.stores.processesOf(node)).length;
  }

  /** A worker has no port that would show its exit under a file watcher. */
  async endIfCrashed(node: string): Promise<void> {
    const usual = await this.#processes.get(node);
    if (usual === undefined || this.#context.session.find(node)?.state !== 'running') return;
    const count = await this.#countProcesses(node);
    if (count > 0 && count < usual) await this.#endUnasked(node);
  }

  nodesOf(service: string): string[] {
    const running = [...this.#known.keys()].filter((node) => !this.#stopped.includes(node));
    return running.filter((node) => (this.#context.session.find(node)?.service || node) === service);
  }

  async keepStopped(nodes: readonly string[]): Promise<void> {
    const running = nodes.filter((node) => !this.#stopped.includes(node));
    this.#stopped = nodes;
    for (const node of running) this.#killed.add(node);
    if (running.length > 0) await this.#context.session.act(running, 'stop', 'command-line');
  }

  async suspend(nodes: readonly string[]): Promise<void> {
    const running = nodes.filter((node) => !this.#suspended.includes(node));
    this.#suspended = [...nodes];
    for (const node of running) await this.kill(node);
  }

  async kill(node: string): Promise<void> {
    this.#killed.add(node);
    await this.#context.client.call('nodes.kill', { nodes: [node] });
    await this.#context.session.refresh();
  }

  async stop(node: string, onSignal: () => void): Promise<void> {
    const [{ session }, ended] = [this.#context, new AbortController()];
    const listening = Promise.withResolvers<void>();
    const signalled = session.docker.untilSignalled(session.container(node).id, ended.signal, listening.resolve);
    await Promise.race([listening.promise, signalled.then(onSignal, () => undefined)]);
    await this.#act([node], 'stop').finally(() => ended.abort());
  }

  async restart(service: string): Promise<void> {
    await this.#act(this.nodesOf(service), 'restart');
    await this.awaitRunning();
  }

  async without<Result>(services: readonly string[], work: () => Promise<Result>): Promise<Result> {
    const suspended = this.#suspended;
    const result = await this.suspend([...suspended, ...services.flatMap((service) => this.nodesOf(service))])
      .then(work)
      .finally(() => (this.#suspended = suspended));
    await this.awaitRunning();
    return result;
  }

  async #act(nodes: readonly string[], action: 'stop' | 'restart'): Promise<void> {
    const { session } = this.#context;
    for (const node of nodes) this.#killed.add(node);
    await Promise.all(nodes.map((node) => session.do(node, action, 'command-line')));
    await session.refresh();
  }

  async awaitRunning(): Promise<void> {
    const { session, client, signal } = this.#context;
    const startMs = Date.now();
    for (; ; await delay(POLL_MS, undefined, { signal })) {
      const pending = [...this.#known].map(async ([node, { listens }]) =>
        (await this.#isReady(node, listens)) ? [] : node,
      );
      const nodes = (await Promise.all(pending)).flat();
      if (nodes.length === 0 && (await this.#opensGates())) break;
      if (Date.now() - startMs > START_TIMEOUT_MS)
        throw new OrreryError('project-unwell', { reason: `${nodes.join(', ') || 'a container'} did not start` });
      for (const node of Date.now() - startMs > RESPAWN_MS ? nodes : []) await this.#endIdleContainer(node);
      const exited = nodes.filter((node) => session.find(node)?.state === 'exited');
      if (exited.length > 0) await client.call('nodes.respawn', { nodes: exited });
    }
    for (const [node, known] of this.#known) {
      const { startedAtMs = 0, service = node } = session.find(node) ?? {};
      if (startedAtMs === known.startedAtMs) continue;
      [known.startedAtMs, this.hasRestarted] = [startedAtMs, true];
      if (!known.listens) this.#uncounted.add(node);
      if (!this.#killed.delete(node)) this.exits.push({ service });
    }
  }

  /** False if a container has just exited. Nothing else shows that of a worker, until Docker reports it. */
  async #opensGates(): Promise<boolean> {
    try {
      await this.#context.gates.refresh();
      return true;
    } catch (error) {
      if (toOrreryError(error).code !== 'container-gone') throw error;
      return false;
    }
  }

  /** A worker may have come back without a helper process, such as RQ's scheduler. */
  noteWorking(services: readonly string[]): void {
    for (const node of services.flatMap((service) => this.nodesOf(service))) {
      if (!this.#uncounted.delete(node)) continue;
      // A job may still have a process of its own.
      const counts = Promise.all([this.#processes.get(node), this.#countProcesses(node)]);
      this.#processes.set(
        node,
        counts.then(([usual = 0, count]) => Math.min(usual, count || usual)),
      );
    }
  }

  /** Kills a container whose server has exited without it. One that has been restarted may only be slow. */
  async #endIdleContainer(node: string): Promise<void> {
    const { state, startedAtMs } = this.#context.session.find(node) ?? {};
    if (state !== 'running' || startedAtMs !== this.#known.get(node)?.startedAtMs || this.#killed.has(node)) return;
    await this.#endUnasked(node);
  }

  /** Its next start counts as one after an exit that Orrery did not ask for. */
  async #endUnasked(node: string): Promise<void> {
    await this.kill(node);
    this.#killed.delete(node);
  }

  /** Docker reports an exit only after the time of dozens of experiments, so the tap is asked. */
  async #isReady(node: string, listens: boolean): Promise<boolean> {
    const { session } = this.#context;
    if (this.#stopped.includes(node) || this.#suspended.includes(node)) return true;
    if (session.find(node)?.state !== 'running') return false;
    if (!listens) return true;
    const asked = session.taps.tapOf(node)?.then((tap) => tap.isListening());
    return asked?.catch(() => false) ?? Boolean(session.taps.listeningPorts(node)?.length);
  }
}
