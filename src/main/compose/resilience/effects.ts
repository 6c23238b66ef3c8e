/** Executes the effects of a resilience run on the open project. */
import { toOrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import type { FaultSpec } from '#core/shared/faults/fault.ts';
import { message, type ResilienceMessage } from '#core/compose/resilience/message.ts';
import type { Action } from '#core/compose/resilience/runner/run.ts';
import type { RecordedEvent } from '#core/compose/resilience/recording/events.ts';
import type { Recorder } from '#core/compose/resilience/recording/recorder.ts';
import { isDown, type ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import { awaitReady } from './await-ready.ts';
import { identifyCallers } from './identify-callers.ts';
import type { LearnedLogin } from './learned-login.ts';
import type { LearnedSupplies } from './learned-supply.ts';
import { describeWorkload, type SyntheticTraffic } from './synthetic-traffic.ts';

type Context = {
  client: Client;
  signal: AbortSignal;
  recorder: Recorder;
  traffic: SyntheticTraffic;
  login: LearnedLogin | null;
  supplies: LearnedSupplies;
  record(event: RecordedEvent): void;
};

/** Identifies the run's own faults, even before their ids are known. */
const specKey = (spec: FaultSpec): string => JSON.stringify(spec, ['kind', 'nodes', 'from', 'to', 'forMs']);

export class Effects {
  readonly #context: Context;
  readonly #specs = new Set<string>();
  readonly #faultsByTrial = new Map<number, string[]>();
  /** By service, the process ids of its workers at the last listing. */
  readonly #workers = new Map<string, { ids: string[]; atMs: number }>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Resolves with the reason why the action failed, or null. It cannot be aborted: a half-done restart would stay so. */
  execute(action: Action): Promise<ResilienceMessage | null> {
    this.#context.supplies.follow(action);
    return this.#perform(action).then(
      () => null,
      (error: unknown) => {
        const { code, message: text } = toOrreryError(error, 'Orrery');
        // An option that turns out to be wrong ends the run.
        if (action.type === 'describe-workload') throw error;
        // There was nothing to heal: the fault had expired, or the user had healed it.
        return code === 'unknown-fault'
          ? message('resilience.said.ended-early')
          : message('resilience.said.quote', { text });
      },
    );
  }

  /** Whether the user has injected a fault or killed a container. */
  hasInterference({ faults }: ClusterSnapshot): boolean {
    return this.#context.recorder.hasSeenKill || faults.some(({ spec }) => !this.#specs.has(specKey(spec)));
  }

  async #perform(action: Action): Promise<unknown> {
    const { client, signal, recorder, traffic, record } = this.#context;
    const nodesOf = (services: string | readonly string[]): string[] =>
      [services].flat().flatMap((service) => recorder.nodesOf(service));
    switch (action.type) {
      case 'inject': {
        const { spec, trial } = action;
        const fault = await this.#inject(
          spec.kind === 'link'
            ? { ...spec, from: nodesOf(spec.from), to: nodesOf(spec.to) }
            : spec.kind === 'pause'
              ? { ...spec, nodes: await this.#busiest(nodesOf(spec.nodes)) }
              : spec,
        );
        return this.#faultsByTrial.set(trial, [...(this.#faultsByTrial.get(trial) ?? []), fault]);
      }
      case 'heal': {
        const faults = action.trial === null ? ['all'] : (this.#faultsByTrial.get(action.trial) ?? []);
        return Promise.all(faults.map((fault) => client.call('faults.heal', { fault })));
      }
      case 'restart':
        return this.#restart({
          kind: 'restart',
          nodes: nodesOf(action.service),
          probesHealth: true,
          ...(action.newAddress && { newAddress: true }),
          ...(action.without && { without: nodesOf(action.without) }),
        });
      case 'list-workers':
        return this.#listWorkers(action.service);
      case 'identify':
        return record({
          type: 'callers',
          atMs: Date.now(),
          callers: await identifyCallers(client, action.connections),
        });
      case 'check-health':
        return this.#checkHealth(action.trial);
      case 'hurry':
        return traffic.requests.forEach((request, index) => (request.isHurried = action.requests.includes(index)));
      case 'send-writes':
        for (const [index, request] of traffic.requests.entries())
          request.isPaused = request.isWrite && !action.requests.includes(index);
        return Promise.all(traffic.requests.filter(({ isPaused }) => isPaused).map((request) => request.drain()));
      case 'resume-requests':
        return record({ type: 'paced', atMs: Date.now(), ...traffic.pacer.resume(Date.now()) });
      case 'prepare-writes':
        return this.#context.supplies.fillFor(action.forMs);
      case 'renew-login':
        return this.#context.login?.renew();
      case 'await-ready':
        return awaitReady(client, signal);
      case 'describe-workload':
        return record(describeWorkload(traffic, action.sinceMs));
    }
  }

  /** A balancer that hashes, or a connection that is kept open, may leave the other replicas idle. */
  async #busiest(replicas: readonly string[]): Promise<string[]> {
    const connections = await this.#context.client.call('projects.connections', undefined);
    const rateOf = (node: string): number =>
      connections.reduce((sum, { to, requestsPerS }) => sum + (to === node ? requestsPerS : 0), 0);
    return replicas.toSorted((a, b) => rateOf(b) - rateOf(a)).slice(0, 1);
  }

  async #listWorkers(service: string): Promise<void> {
    const { client, recorder, record } = this.#context;
    const [before, startMs] = [this.#workers.get(service), Date.now()];
    const lists = recorder.nodesOf(service).map(async (node) => {
      const ids = await client.call('projects.workers', { node });
      return ids.map((id) => `${node} ${id}`);
    });
    const ids = (await Promise.all(lists)).flat();
    this.#workers.set(service, { ids, atMs: startMs });
    const ended = before?.ids.filter((id) => !ids.includes(id)).length ?? 0;
    if (ids.length + ended > 0)
      record({ type: 'workers', atMs: Date.now(), service, sinceMs: before?.atMs ?? startMs, ended });
  }

  async #checkHealth(trial: number): Promise<void> {
    const { client, signal, recorder, record } = this.#context;
    const checked = await client.call('projects.check-health', undefined, { signal }).catch(() => null);
    // A service is healthy if any of its replicas is, so those come last.
    const pairs = checked
      ?.toSorted((a, b) => Number(a.isHealthy) - Number(b.isHealthy))
      .map(({ node, isHealthy }) => [recorder.serviceOf(node), isHealthy] as const);
    record({
      type: 'health',
      atMs: Date.now(),
      trial,
      results: pairs === undefined ? null : Object.fromEntries(pairs),
    });
  }

  /** A `restart` fault, unlike a stop and a start, brings the container back even if Orrery is killed meanwhile. */
  async #restart(spec: Extract<FaultSpec, { kind: 'restart' }>): Promise<void> {
    const { client } = this.#context;
    const snapshot = await client.call('cluster.picture', undefined);
    const down = snapshot.nodes.flatMap((node) => (spec.nodes.includes(node.node) && isDown(node) ? node.node : []));
    if (down.length > 0) await client.call('nodes.respawn', { nodes: down });
    else
      await this.#inject(spec).catch((error: unknown) => {
        // The service is not ready yet. The claims decide how long to wait for it.
        if (toOrreryError(error).code !== 'fault-not-seen') throw error;
      });
    this.#context.traffic.pacer.noteRestart();
    // The runner compares addresses as soon as this effect has ended.
    for (const event of this.#context.recorder.snapshot(await client.call('cluster.picture', undefined), Date.now()))
      this.#context.record(event);
  }

  async #inject(spec: FaultSpec): Promise<string> {
    this.#specs.add(specKey(spec));
    return (await this.#context.client.call('faults.inject', spec)).fault;
  }
}
