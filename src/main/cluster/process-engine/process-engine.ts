/**
 * The process engine: runs each node as a child process on loopback. It is the fallback if there is no container
 * engine. Resource limits are not enforced, because there is no portable way to do so. The registry
 * (process-registry.ts) keeps a record per node on disk, so that a later panel can take over or remove the node. The
 * process table (process-table.ts) watches and signals the live processes.
 */
import { access, open } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { CONTROL_PIPE_VARIABLE } from '#containers/shared/platform.ts';
import { OrreryError } from '#protocol/errors.ts';
import { PORTS, ROLES, ROLES_WITH_VOLUME } from '#protocol/roles.ts';
import type { PortName } from '#protocol/roles.ts';
import { newControlPipe } from '../../shared/platform.ts';
import { volumeBytesIn } from './volume-sizes.ts';
import type {
  ClusterRef,
  ContainerEngine,
  EngineEvent,
  EngineInfo,
  EngineNode,
  Leftovers,
  LogLine,
  LogOptions,
  NodeRef,
  NodeSpec,
  NodeStats,
  PrepareProgress,
  PublishedNode,
} from '../../shared/engine/engine.ts';
import { checkNode, checkPort, keyOf, refOf } from '../../shared/engine/engine-names.ts';
import { EventHub } from '../../shared/engine/event-queue.ts';
import { awaitControlPipe, childProcesses } from '../../shared/engine/process-launcher.ts';
import type { ProcessLauncher } from '../../shared/engine/process-launcher.ts';
import { markOf } from './process-identity.ts';
import { readLogs, rotateLogs } from './process-logs.ts';
import type { LogFiles } from './process-logs.ts';
import { checkFree, choosePorts, listeningPorts, portsIn } from './process-ports.ts';
import { ProcessRegistry } from './process-registry.ts';
import type { ProcessRecord } from './process-registry.ts';
import { usageOf } from './process-stats.ts';
import { ProcessTable, UNKNOWN_EXIT } from './process-table.ts';
import type { ProcessEnd } from './process-table.ts';
import { KeyedMutex, pause } from '../../shared/engine/concurrency.ts';

export type ProcessEngineOptions = {
  /** The data folder (ORRERY_HOME), which holds the registry, logs and volumes. */
  home: string;
  /** The folder with one `<role>.mjs` bundle per role (out/containers). */
  bundlesFolder: string;
  /** Why Docker is not used, if this engine is a fallback. */
  reason?: string;
  /** Starts a node's process. By default, each node is a Node.js child process. */
  launcher?: ProcessLauncher;
  /** Replaces the registry, for tests that delay or interrupt its writes. */
  registry?: ProcessRegistry;
  /** Creates control pipe names, so that tests can exercise the Windows code path on other systems. */
  newControlPipe?: () => string;
};

export const NO_SIGSTOP =
  'Windows cannot pause a process; run the cluster in Docker, or cut the node off with a partition instead';
const KILL_LIMIT_MS = 5_000;
/** Timeout for pausing or resuming a process. SIGSTOP and SIGCONT take effect only when it is next scheduled. */
const PAUSE_TIMEOUT_MS = 5_000;
const CLEAR_PASSES_MAX = 5;
const STATS_INTERVAL_MS = 1_000;
const LOG_CHECK_MS = 10_000;

export class ProcessEngine implements ContainerEngine {
  readonly kind = 'process';
  #options: ProcessEngineOptions;
  #registry: ProcessRegistry;
  #launcher: ProcessLauncher;
  #hub = new EventHub<EngineEvent>();
  #mutex = new KeyedMutex();
  #table = new ProcessTable((end) => this.#onExit(end));
  #logTimer: NodeJS.Timeout;

  constructor(options: ProcessEngineOptions) {
    this.#options = options;
    this.#registry = options.registry ?? new ProcessRegistry(options.home);
    this.#launcher = options.launcher ?? childProcesses();
    this.#logTimer = setInterval(() => void this.#rotateLogs().catch(() => undefined), LOG_CHECK_MS).unref();
  }

  info(): Promise<EngineInfo> {
    const { reason } = this.#options;
    return Promise.resolve({
      kind: 'process',
      title: `Processes on this machine (${process.platform}, Node ${process.versions.node})${reason === undefined ? '' : `, as ${reason}`}`,
      cpus: os.availableParallelism(),
      cpuQuota: false,
      memoryBytes: os.totalmem(),
    });
  }

  async prepare(onProgress: (progress: PrepareProgress) => void): Promise<null> {
    onProgress({ step: 'check', done: 0, total: ROLES.length });
    for (const role of ROLES) await this.#bundle(role);
    onProgress({ step: 'ready', done: ROLES.length, total: ROLES.length });
    return null;
  }

  async #bundle(role: NodeRef['role']): Promise<string> {
    const bundle = path.join(this.#options.bundlesFolder, `${role}.mjs`);
    try {
      await access(bundle);
      return bundle;
    } catch (cause) {
      throw new OrreryError('image-build-failed', { reason: `${bundle} is missing` }, { cause });
    }
  }

  image(): Promise<null> {
    return Promise.resolve(null);
  }

  /** Only validates the cluster's name, because processes need no network to be created. */
  createCluster(cluster: ClusterRef): Promise<void> {
    this.#registry.clusterFolder(cluster.cluster);
    return Promise.resolve();
  }

  async address(node: PublishedNode, port: PortName): Promise<string> {
    checkPort(node, port);
    const record = await this.#mutex.run(keyOf(node), () => this.#reserve(node, false));
    return `127.0.0.1:${listeningPorts(record)[port] ?? 0}`;
  }

  /** Returns the node's record, creating it and choosing its ports if needed. The caller must hold the node's lock. */
  async #reserve(node: PublishedNode, isLaunch: boolean): Promise<ProcessRecord> {
    // Take a global lock (the key ''), so that no two nodes choose the same port.
    return this.#mutex.run('', async () => {
      const existing = await this.#registry.read(node);
      // A launch lists all published ports, and so replaces the old ones. Any other call may list only some of them.
      const published = { ...(isLaunch ? {} : existing?.published), ...node.publish };
      if (existing && isDeepStrictEqual(published, existing.published)) return existing;
      const others = (await this.#registry.all()).filter((record) => keyOf(record) !== keyOf(node));
      const taken = new Set(others.flatMap(portsIn));
      for (const port of Object.values(published)) if (taken.has(port)) throw new OrreryError('port-taken', { port });
      const ports = existing?.ports ?? (await choosePorts(node.role, taken, this.#options.home));
      const record: ProcessRecord = {
        ...(existing ?? { pid: null, mark: null, startedAtMs: null }),
        ...refOf(node),
        ports,
        published,
      };
      await this.#registry.write(record);
      return record;
    });
  }

  async launch(spec: NodeSpec): Promise<void> {
    const bundle = await this.#bundle(checkNode(spec).role);
    await this.#mutex.run(keyOf(spec), async () => {
      const before = await this.#registry.read(spec);
      if (before && (await this.#table.liveness(before)) !== 'gone') return;
      const record = await this.#reserve(spec, true);
      await checkFree(record);
      await this.#start(spec, record, bundle);
    });
  }

  async #start(spec: NodeSpec, record: ProcessRecord, bundle: string): Promise<void> {
    const volume = ROLES_WITH_VOLUME.includes(spec.role) ? await this.#registry.makeVolume(spec) : null;
    await this.#registry.removeExitCodes(spec);
    const logs = this.#logFiles(spec);
    const [stdout, stderr] = [await open(logs.stdout, 'a', 0o600), await open(logs.stderr, 'a', 0o600)];
    const controlPipe = (this.#options.newControlPipe ?? newControlPipe)() ?? undefined;
    try {
      const child = await this.#launcher({
        bundle,
        env: nodeEnvironment(spec, { ...record, controlPipe }, volume ?? this.#registry.volumeFolder(spec)),
        folder: this.#registry.clusterFolder(spec.cluster),
        stdout: stdout.fd,
        stderr: stderr.fd,
        logs,
      });
      if (controlPipe !== undefined) await awaitControlPipe(child, controlPipe);
      const { pid } = child;
      const startedAtMs = Date.now();
      const started: ProcessRecord = { ...record, ...refOf(spec), pid, mark: null, controlPipe, startedAtMs };
      this.#hub.publish({ ...refOf(spec), type: 'started', atMs: startedAtMs });
      this.#table.addChild(started, child);
      try {
        await this.#registry.write({ ...started, mark: await markOf(pid) });
        child.go();
      } catch (error) {
        // The process is still waiting for `child.go()`. Kill it, because it is not in the registry and would wait
        // forever.
        await this.#table.signal(started, 'SIGKILL');
        throw error;
      }
    } finally {
      await Promise.all([stdout.close(), stderr.close()]);
    }
  }

  async kill(node: NodeRef): Promise<void> {
    const record = await this.#require(node);
    if (!(await this.#table.signal(record, 'SIGKILL'))) return;
    await this.#awaitEnd(record, KILL_LIMIT_MS);
    await this.#awaitPendingWrites(record);
  }

  async stop(node: NodeRef, graceMs: number): Promise<void> {
    const record = await this.#require(node);
    if (!(await this.#table.terminate(record))) return;
    if (await this.#table.waitForExit(record, graceMs)) await this.#awaitPendingWrites(node);
    else await this.kill(node);
  }

  pause(node: NodeRef): Promise<void> {
    return this.#setPaused(node, 'paused');
  }

  unpause(node: NodeRef): Promise<void> {
    return this.#setPaused(node, 'running');
  }

  async #setPaused(node: NodeRef, desired: 'paused' | 'running'): Promise<void> {
    await this.#mutex.run(keyOf(checkNode(node)), async () => {
      const record = await this.#require(node);
      if ((await this.#table.liveness(record)) === desired) return;
      if (desired === 'paused' && record.controlPipe !== undefined)
        throw new OrreryError('engine-failed', { reason: NO_SIGSTOP });
      const fail = (reason: string) => new OrreryError('engine-failed', { reason: `${node.node} ${reason}` });
      const sent = await this.#table.signal(record, desired === 'paused' ? 'SIGSTOP' : 'SIGCONT');
      if (!sent) throw fail('does not run');
      if (!(await this.#table.waitUntil(record, desired, PAUSE_TIMEOUT_MS))) throw fail(`is not ${desired}`);
      const type = desired === 'paused' ? 'paused' : 'unpaused';
      this.#hub.publish({ ...refOf(record), type, atMs: Date.now() });
    });
  }

  async remove(node: NodeRef, { keepVolume }: { keepVolume: boolean }): Promise<void> {
    await this.#mutex.run(keyOf(checkNode(node)), async () => {
      const record = await this.#registry.read(node);
      if (record) {
        // Kill the process first: once its record is deleted, the process could no longer be found.
        if (await this.#table.signal(record, 'SIGKILL')) await this.#awaitEnd(record, KILL_LIMIT_MS);
        await this.#registry.remove(node);
        if (record.pid !== null) {
          this.#hub.publish({ ...refOf(record), type: 'removed', atMs: Date.now() });
        }
      }
      // A worker's folder is only scratch space.
      if (!keepVolume || node.role === 'worker') await this.#registry.removeVolume(node);
    });
  }

  async *logs(node: NodeRef, options: LogOptions): AsyncGenerator<LogLine> {
    await this.#require(node);
    yield* readLogs(this.#logFiles(node), options, async () => {
      const record = await this.#registry.read(node);
      return record === null || (await this.#table.liveness(record)) === 'gone';
    });
  }

  async *stats(node: NodeRef, signal: AbortSignal): AsyncGenerator<NodeStats> {
    const record = await this.#require(node);
    let before: { atMs: number; cpuMs: number } | null = null;
    while (!signal.aborted && record.pid !== null && (await this.#table.liveness(record)) !== 'gone') {
      const usage = await usageOf({ ...record, pid: record.pid }, signal);
      if (!usage) return;
      const atMs = Date.now();
      const cpuShare = before ? (usage.cpuMs - before.cpuMs) / Math.max(1, atMs - before.atMs) : 0;
      before = { atMs, cpuMs: usage.cpuMs };
      yield { atMs, cpuShare, memoryBytes: usage.memoryBytes };
      await pause(STATS_INTERVAL_MS, signal);
    }
  }

  events(signal: AbortSignal, onListening?: () => void): AsyncIterable<EngineEvent> {
    return this.#hub.listen(signal, () => {
      // Call `list()` for its side effect: it starts watching the processes of an earlier panel, so that their exits
      // are reported too.
      this.list().catch(() => undefined);
      onListening?.();
    });
  }

  async list(): Promise<EngineNode[]> {
    const records = (await this.#registry.all()).filter((record) => record.pid !== null);
    return Promise.all(records.map((record) => this.#describe(record)));
  }

  async #describe(record: ProcessRecord): Promise<EngineNode> {
    const liveness = await this.#table.liveness(record);
    if (liveness !== 'gone') this.#table.adopt(record);
    const described = { ...refOf(record), startedAtMs: record.startedAtMs };
    if (liveness !== 'gone') return { ...described, state: liveness, exitCode: null };
    const exitCode = await this.#registry.readExitCode(record);
    if (exitCode !== null) return { ...described, state: 'exited', exitCode };
    // The exit code may still be waiting to be written, so wait for pending writes and read it again.
    await this.#awaitPendingWrites(record);
    return { ...described, state: 'exited', exitCode: await this.#registry.readExitCode(record) };
  }

  async removeCluster(cluster: string, { keepVolumes }: { keepVolumes: boolean }): Promise<void> {
    // Repeat, because a concurrent launch may write its record after a pass has listed the records.
    for (let passes = 0; passes < CLEAR_PASSES_MAX; passes++) {
      const records = await this.#registry.all(cluster);
      await Promise.all(records.map((record) => this.remove(record, { keepVolume: keepVolumes })));
      if (await this.#registry.removeCluster(cluster)) break;
    }
    if (keepVolumes) return;
    for (const node of await this.#registry.volumes(cluster)) await this.#registry.removeVolume({ cluster, node });
  }

  async leftovers(cluster?: string): Promise<Leftovers> {
    const clusters = cluster === undefined ? await this.#registry.clusters() : [cluster];
    const volumes = await Promise.all(clusters.map((name) => this.#registry.volumes(name)));
    const nodes = await this.#registry.all(cluster);
    return { nodes: nodes.length, networks: 0, volumes: volumes.flat().length };
  }

  volumeBytes(): Promise<Map<string, number>> {
    return volumeBytesIn(this.#registry);
  }

  async clean(clusters?: readonly string[]): Promise<Leftovers> {
    const removed: Leftovers = { nodes: 0, networks: 0, volumes: 0 };
    for (const cluster of clusters ?? (await this.#registry.clusters())) {
      const { nodes, volumes } = await this.leftovers(cluster);
      removed.nodes += nodes;
      removed.volumes += volumes;
      await this.removeCluster(cluster, { keepVolumes: false });
    }
    return removed;
  }

  /** Stops watching processes and rotating logs. The nodes keep running. */
  close(): Promise<void> {
    clearInterval(this.#logTimer);
    this.#table.close();
    return Promise.resolve();
  }

  /** Reports the exit of a process, and records it. */
  #onExit({ record, exitCode }: ProcessEnd): void {
    // Queue the write of the exit code before publishing the event. If the event triggers a relaunch, the relaunch then
    // runs after the write.
    if (exitCode !== UNKNOWN_EXIT)
      this.#mutex
        .run(keyOf(record), () => this.#registry.writeExitCode(record, exitCode))
        // If the write fails, list() still detects the exit.
        .catch(() => undefined);
    this.#hub.publish({ ...refOf(record), type: 'exited', atMs: Date.now(), exitCode, outOfMemory: false });
  }

  async #awaitEnd(record: ProcessRecord, limitMs: number): Promise<void> {
    if (await this.#table.waitForExit(record, limitMs)) return;
    throw new OrreryError('engine-failed', { reason: `${record.node} did not exit within ${limitMs} ms` });
  }

  /** Waits for the node's pending registry writes. */
  #awaitPendingWrites(node: NodeRef): Promise<void> {
    return this.#mutex.run(keyOf(node), () => Promise.resolve());
  }

  async #require(node: NodeRef): Promise<ProcessRecord> {
    const record = await this.#registry.read(checkNode(node));
    if (!record || record.pid === null) throw new OrreryError('unknown-node', { node: node.node });
    return record;
  }

  #logFiles(node: NodeRef): LogFiles {
    return { stdout: this.#registry.logFile(node, 'stdout'), stderr: this.#registry.logFile(node, 'stderr') };
  }

  async #rotateLogs(): Promise<void> {
    for (const record of await this.#registry.all()) await rotateLogs(this.#logFiles(record));
  }
}

function nodeEnvironment(spec: NodeSpec, record: ProcessRecord, dataFolder: string): Record<string, string> {
  const env: Record<string, string> = {
    ...spec.env,
    ORRERY_HOST: '127.0.0.1',
    ORRERY_BIND: '127.0.0.1',
    ORRERY_DATA: dataFolder,
    ...(record.controlPipe !== undefined && { [CONTROL_PIPE_VARIABLE]: record.controlPipe }),
  };
  const ports = listeningPorts(record);
  for (const name of PORTS) {
    const port = ports[name];
    if (port !== undefined) env[`ORRERY_PORT_${name.toUpperCase()}`] = String(port);
  }
  return env;
}
