/** Lists and controls the containers of Compose projects through the Docker API. Never creates any. */
import { finished } from 'node:stream/promises';
import type Docker from 'dockerode';
import { z } from 'zod';
import { OrreryError } from '#protocol/errors.ts';
import type { DiscoveredProject } from '#contract/contract.ts';
import { COMPOSE_LABELS, type ProjectContainer, type BindMount } from '#core/shared/services/container.ts';
import type { Hook } from '#core/shared/services/hooks.ts';
import type { ProjectLeftovers } from '#core/shared/services/project.ts';
import type { DockerClient } from './docker-engine-client.ts';
import { runHook } from './docker-engine-hooks.ts';
import { nullIfUnknown, ignoreNotModified } from './docker-errors.ts';
import { DockerProcesses } from './docker-engine-processes.ts';
import { addressesIn, readContainer, readProjects } from './docker-engine-project-container.ts';
import { STORE_CLIENT_LABEL } from './docker-engine-store-clients.ts';
import { containerEvents, dockerLogs, dockerStats, untilAborted, wasOomKilled } from './docker-engine-streams.ts';
import { withOomFirst } from './docker-events.ts';
import type { LogLine, LogOptions, NodeStats } from '../engine.ts';

const LIMIT_MS = 60_000;
/** Timeout of a health check. A check that takes longer counts as failed. */
const HEALTH_LIMIT_MS = 10_000;
/** Timeout for stopping or restarting a container. Allows for a `stop_grace_period` far above the default of 10 s. */
const STOP_LIMIT_MS = 600_000;

const origins = z.array(z.unknown()).nullish();
const imageOrigin = z.object({ Identity: z.object({ Pull: origins, Build: origins }) });

export type ContainerAction = 'kill' | 'stop' | 'start' | 'restart' | 'pause' | 'unpause' | 'remove';

/** A stop or restart sends SIGKILL at once if `kills` is set, and otherwise after `graceMs` or the runtime's timeout. */
export type ActionOptions = { kills?: boolean; graceMs?: number | undefined };

/** Runtimes without the `signal` parameter (Podman, Docker before API 1.42) kill at the timeout `t`, in seconds. */
const KILL_AT_ONCE = { signal: 'SIGKILL', t: 0 };

export const CANNOT_PAUSE = 'this Docker has no cgroups, so it cannot pause containers';

/** Maximum attempts to pause a container. On a busy machine, runc may give up before all processes are frozen. */
const PAUSE_ATTEMPTS_MAX = 5;

async function pauseWithRetries(container: Docker.Container): Promise<void> {
  for (let tries = 1; ; tries += 1) {
    try {
      await container.pause();
      return;
    } catch (error) {
      if (tries === PAUSE_ATTEMPTS_MAX || !/unable to freeze/.test(String(error))) throw error;
    }
  }
}

/**
 * Whether a container is one of Orrery's own helpers, such as a database client or an idle container that occupies an
 * IP address.
 */
export const isHelper = (labels: Record<string, string>): boolean =>
  Object.entries(labels).some(([key, value]) => key.endsWith('.cluster') && value === 'taps');

/** Events that change nothing about a container. Each health check causes three of them. */
const LEAVES_STATE = /^(?:exec|top|attach|detach|resize|archive-path|extract-to-dir)/;

export class DockerProjects {
  readonly processes: DockerProcesses;
  readonly #client: DockerClient;
  readonly #hasControlGroups: () => Promise<boolean>;

  constructor(client: DockerClient, hasControlGroups: () => Promise<boolean>) {
    this.processes = new DockerProcesses(client);
    this.#client = client;
    this.#hasControlGroups = hasControlGroups;
  }

  async projects(): Promise<DiscoveredProject[]> {
    const { docker, call } = this.#client;
    const filters = { label: [COMPOSE_LABELS.project] };
    const containers = await call(docker.listContainers({ all: true, filters }));
    return readProjects(containers);
  }

  /**
   * Returns the tags of the images that Compose built on this machine. Compose's label is not enough to identify them,
   * because a pulled image can have it too. Normally, an image was pulled if it has a registry digest. The containerd
   * image store gives every image a digest, so `#wasPulled` is used there instead.
   */
  async builtImages(): Promise<Set<string>> {
    const { docker, call } = this.#client;
    const images = await call(docker.listImages({ filters: { label: [COMPOSE_LABELS.project] } }));
    if (images.length === 0) return new Set();
    const { DriverStatus: status } = z.object({ DriverStatus: z.unknown() }).parse(await call(docker.info()));
    const isContainerd = /io\.containerd\.snapshotter/.test(String(JSON.stringify(status)));
    const built = await Promise.all(
      images.map(async ({ Id, RepoTags, RepoDigests }) => {
        const isPulled = isContainerd ? await this.#wasPulled(Id) : (RepoDigests ?? []).length > 0;
        return isPulled ? [] : (RepoTags ?? []);
      }),
    );
    return new Set(built.flat());
  }

  /**
   * Whether an image was pulled rather than built here, according to its `Identity` field. Always false before Docker
   * API 1.53, which added that field. An image with a `Build` entry counts as built even if it has a `Pull` entry,
   * because pushing an image also adds one.
   */
  async #wasPulled(id: string): Promise<boolean> {
    const { docker, call } = this.#client;
    const image = await call(docker.getImage(id).inspect(), { node: id }).catch(nullIfUnknown);
    const identity = imageOrigin.safeParse(image).data?.Identity;
    return Boolean(identity?.Pull?.length) && !identity?.Build?.length;
  }

  /**
   * Lists a project's containers, including exited ones. Also lists containers in the project's networks that Compose
   * did not create. Throws `engine-unavailable`.
   */
  async containers(project: string): Promise<ProjectContainer[]> {
    const { docker, call, syncClock } = this.#client;
    const filters = { label: [`${COMPOSE_LABELS.project}=${project}`] };
    await syncClock();
    const [members, foreign] = await Promise.all([
      call(docker.listContainers({ all: true, filters })),
      this.#foreignContainers(project),
    ]);
    const results = await Promise.all([...members, ...foreign].map(({ Id }) => this.container(Id)));
    return results.filter((container) => container !== null);
  }

  /** Null if it has been removed. */
  async container(id: string): Promise<ProjectContainer | null> {
    const { docker, call, time } = this.#client;
    const inspected = await call(docker.getContainer(id).inspect(), { node: id }).catch(nullIfUnknown);
    return inspected && readContainer(inspected, time);
  }

  /** Lists what outlives `compose down`: the project's volumes, and running non-Compose containers in its networks. */
  async leftovers(project: string): Promise<ProjectLeftovers> {
    const { docker, call } = this.#client;
    const filters = { label: [`${COMPOSE_LABELS.project}=${project}`] };
    const [foreign, { Volumes }] = await Promise.all([
      this.#foreignContainers(project),
      call(docker.listVolumes({ filters })),
    ]);
    const running = foreign.filter(({ State }) => State === 'running' || State === 'paused');
    return {
      containers: running.map(({ Id, Names: [name = Id] }) => name.replace(/^\//, '')).sort(),
      // The engine returns null if there are no volumes.
      volumes: (Volumes ?? []).map(({ Name }) => Name).sort(),
    };
  }

  /**
   * Lists the containers in the project's networks that Compose did not create. Orrery never stops them, because it
   * cannot tell whether a service or the user started them.
   */
  async #foreignContainers(project: string): Promise<Docker.ContainerInfo[]> {
    const { docker, call } = this.#client;
    const filters = { label: [`${COMPOSE_LABELS.project}=${project}`] };
    const network = (await call(docker.listNetworks({ filters }))).map(({ Id }) => Id);
    if (network.length === 0) return [];
    const results = await call(docker.listContainers({ all: true, filters: { network } }));
    return results.filter(({ Labels }) => !(COMPOSE_LABELS.project in Labels || isHelper(Labels)));
  }

  /**
   * Returns the IP addresses of the store clients (Orrery's database client containers) in a project, including those
   * started by other Orrery processes.
   */
  async storeClientAddresses(project: string): Promise<string[]> {
    const { docker, call } = this.#client;
    const clients = await call(docker.listContainers({ filters: { label: [`${STORE_CLIENT_LABEL}=${project}`] } }));
    return clients.flatMap(({ NetworkSettings: settings }) => addressesIn(settings.Networks));
  }

  /**
   * Calls `onChange` when one of the project's containers or store clients may have changed, until `signal` aborts.
   * @param onListening called once the subscription is active
   * Throws engine-unavailable when the engine goes away.
   */
  async watch(
    project: string,
    signal: AbortSignal,
    onChange: (startedId?: string) => void,
    onListening: () => void,
  ): Promise<void> {
    const ended = new AbortController();
    const until = AbortSignal.any([signal, ended.signal]);
    const follow = async (label: string, onOpen?: () => void) => {
      const events = containerEvents(this.#client, { label: [`${label}=${project}`] }, until, onOpen);
      for await (const { Action = '', Actor } of withOomFirst(events, (exit) =>
        wasOomKilled(this.#client, exit, until),
      ))
        if (!LEAVES_STATE.test(Action)) onChange(Action === 'start' ? Actor?.ID : undefined);
    };
    // A Docker filter matches only containers that have all of its labels. To match either label, open one stream for
    // each.
    await Promise.race([follow(COMPOSE_LABELS.project, onListening), follow(STORE_CLIENT_LABEL)]).finally(() =>
      ended.abort(),
    );
    if (!signal.aborted) throw new OrreryError('engine-unavailable', { reason: 'it closed its event stream' });
  }

  /** Reports the id of each container of the project that starts or exits, until `signal` aborts. */
  async watchRuns(
    project: string,
    signal: AbortSignal,
    onRun: (id: string, hasStarted: boolean) => void,
  ): Promise<void> {
    const filters = { event: ['start', 'die', 'died'], label: [`${COMPOSE_LABELS.project}=${project}`] };
    for await (const { Action, Actor } of containerEvents(this.#client, filters, signal))
      if (Actor?.ID !== undefined) onRun(Actor.ID, Action === 'start');
  }

  /** Reports each exit of the project's containers that no kill or stop has requested, with the container's labels. */
  async watchCrashes(
    project: string,
    signal: AbortSignal,
    onCrash: (id: string, exitCode: number, labels: Record<string, string>) => void,
  ): Promise<void> {
    const filters = { event: ['start', 'kill', 'die', 'died'], label: [`${COMPOSE_LABELS.project}=${project}`] };
    const signalled = new Set<string>();
    for await (const { Action, Actor } of containerEvents(this.#client, filters, signal)) {
      const { ID: id = '', Attributes: attributes = {} } = Actor ?? {};
      if (Action === 'kill') signalled.add(id);
      else if (Action === 'start') signalled.delete(id);
      else if (!signalled.has(id))
        onCrash(id, Number(attributes['exitCode'] ?? attributes['containerExitCode']), attributes);
    }
  }

  /** Resolves when the container next gets a signal. Podman may not report that of a stop. */
  async untilSignalled(id: string, signal: AbortSignal, onListening: () => void): Promise<void> {
    await containerEvents(this.#client, { event: ['kill'], container: [id] }, signal, onListening).next();
  }

  /**
   * Kills, stops, starts, restarts, pauses or unpauses a container. Resolves with false if it was already in that state.
   * Throws `unknown-node`, `engine-failed`, `engine-unavailable`.
   */
  async act(node: string, id: string, action: ContainerAction, options: ActionOptions = {}): Promise<boolean> {
    const { kills, graceMs } = options;
    const timeout = kills ? KILL_AT_ONCE : graceMs === undefined ? {} : { t: Math.ceil(graceMs / 1_000) };
    const container = this.#client.docker.getContainer(id);
    if (action === 'pause' && !(await this.#hasControlGroups()))
      throw new OrreryError('engine-failed', { reason: CANNOT_PAUSE });
    const acts: Record<ContainerAction, () => Promise<unknown>> = {
      kill: () => container.kill({ signal: 'SIGKILL' }),
      stop: () => container.stop(timeout),
      start: () => container.start(),
      // One call, so the runtime completes it even if Orrery dies, and suspends the restart policy meanwhile.
      restart: () => container.restart(timeout),
      pause: () => pauseWithRetries(container),
      unpause: () => container.unpause(),
      remove: () => container.remove(),
    };
    const limitMs = action === 'stop' || action === 'restart' ? STOP_LIMIT_MS : LIMIT_MS;
    const hasActed = acts[action]().then(() => true, ignoreNotModified);
    return (await this.#client.call(hasActed, { node, limitMs })) === true;
  }

  runHook(node: string, id: string, hook: Hook): Promise<number | null> {
    return runHook(this.#client, node, id, hook);
  }

  /**
   * Returns a container's networks, with its address in each. `isFixed` is true if the project assigns a static
   * address.
   */
  async networks(node: string, id: string): Promise<{ network: string; address: string; isFixed: boolean }[]> {
    const { docker, call } = this.#client;
    const { NetworkSettings: settings } = await call(docker.getContainer(id).inspect(), { node });
    return Object.entries(settings.Networks).flatMap(([network, { IPAddress: address, IPAMConfig: ipam }]) =>
      address === '' ? [] : { network, address, isFixed: Boolean(ipam?.IPv4Address) },
    );
  }

  async bindMounts(node: string, id: string): Promise<BindMount[]> {
    const { docker, call } = this.#client;
    const { Mounts: mounts } = await call(docker.getContainer(id).inspect(), { node });
    return mounts.flatMap(({ Type, Source, Destination, RW }) =>
      Type === 'bind' ? { source: Source, target: Destination, isWritable: RW } : [],
    );
  }

  /** Runs a container's health check now and returns whether it passed; null if the container has no health check. */
  async checkHealth(node: string, id: string): Promise<boolean | null> {
    const { docker, call } = this.#client;
    const container = docker.getContainer(id);
    const { Config: config } = await call(container.inspect(), { node });
    const [kind, ...command] = config.Healthcheck?.Test ?? [];
    if (kind !== 'CMD' && kind !== 'CMD-SHELL') return null;
    const Cmd = kind === 'CMD' ? command : ['/bin/sh', '-c', ...command];
    const exec = await call(container.exec({ Cmd, AttachStdout: true, AttachStderr: true }), { node });
    const output = await call(exec.start({}), { node });
    const limit = AbortSignal.timeout(HEALTH_LIMIT_MS);
    await finished(output.resume(), { signal: limit }).catch(() => undefined);
    const { ExitCode: code, Running: isRunning } = await call(exec.inspect(), { node });
    // Podman reports exit code 0 for a command that is still running.
    return code === 0 && !isRunning;
  }

  /** Unpauses the given containers; returns how many were paused. */
  async resume(ids: readonly string[]): Promise<number> {
    if (ids.length === 0) return 0;
    const { docker, call } = this.#client;
    const paused = await call(docker.listContainers({ filters: { id: [...ids], status: ['paused'] } }));
    for (const { Id } of paused) await call(docker.getContainer(Id).unpause());
    return paused.length;
  }

  /**
   * Streams a container's log until the container exits. `after` is the last line read from the container's previous
   * run.
   */
  logs(node: string, id: string, options: LogOptions, after: LogLine | null = null): AsyncGenerator<LogLine> {
    return dockerLogs(this.#client, this.#client.docker.getContainer(id), node, options, after);
  }

  async *stats(node: string, id: string, signal: AbortSignal): AsyncGenerator<NodeStats> {
    if (!(await this.#hasControlGroups())) return untilAborted(signal);
    yield* dockerStats(this.#client, this.#client.docker.getContainer(id), node, signal);
  }
}
