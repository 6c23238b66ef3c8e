/** Runs `orrery serve` as a killable child process with its own data folder, for tests and the soak test. */
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { POOL_PORTS } from '#containers/shared/free-port.testing.ts';
import { faultResponse } from '#protocol/faults.ts';
import type { Client } from '#contract/contract.ts';
import { createClusterFiles } from '../../cluster/supervisor/cluster-files.ts';
import { fakePorts, RunningCommand } from '../../app/command-line/command-line.testing.ts';
import { withPanel } from '../command-line/panel-client.ts';
import { waitFor } from '../system/wait-for.ts';
import type { ContainerEngine, EngineNode } from '../engine/engine.ts';
import { findEngine } from '../../app/find-engine.ts';
import { shareCache } from '../engine/shared-cache.testing.ts';
import { postJson } from '../system/node-http.ts';

const COMMAND = path.resolve(import.meta.dirname, '../../../../scripts/orrery.mjs');
/** Timeout for the cluster to become ready. Long, because the node image may have to be built first. */
const READY_LIMIT_MS = 300_000;

type Options = { engine: 'docker' | 'kubernetes' | 'process'; workers: number; datanodes: number };

export class TestPanel {
  readonly home = mkdtempSync(path.join(os.tmpdir(), 'orrery-faults-'));
  readonly #options: Options;
  #child: ChildProcessByStdio<null, Readable, Readable> | null = null;
  #engine: ContainerEngine | null = null;
  #cluster: string | null = null;

  constructor(options: Options) {
    this.#options = options;
    if (options.engine !== 'process') shareCache(this.home);
  }

  /** Starts `orrery serve`, or restarts it after `kill`. Resolves when the cluster is ready. */
  async serve(): Promise<void> {
    const { engine, workers, datanodes } = this.#options;
    const args = ['serve', '--engine', engine, '--workers', String(workers), '--datanodes', String(datanodes)];
    const env = { ...process.env, ORRERY_HOME: this.home, ORRERY_PORTS: POOL_PORTS };
    const child = spawn(process.execPath, [COMMAND, ...args], { env, stdio: ['ignore', 'pipe', 'pipe'] });
    this.#child = child;
    await new Promise<void>((resolve, reject) => {
      let stderr = '';
      child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
      // It prints its address once it accepts requests.
      child.stdout.setEncoding('utf8').on('data', () => resolve());
      child.once('exit', (code) => reject(new Error(`the panel ended with ${code}: ${stderr}`)));
    });
    const wait = { afterSeq: 0, limitMs: READY_LIMIT_MS };
    const { cluster } = await this.use((client) =>
      waitFor(client, wait, ({ snapshot }) => snapshot.phase === 'running'),
    );
    this.#cluster = cluster;
  }

  /** Connects a client for the duration of `use`. */
  use<T>(use: (client: Client) => Promise<T>): Promise<T> {
    return withPanel(this.home, use);
  }

  /** Runs a command in this process. Process-level behaviour is tested in command-line.process.test.ts. */
  run(...args: string[]): Promise<{ code: number; out: string; err: string }> {
    return new RunningCommand(args, fakePorts(this.home)).ended;
  }

  /** Kills the panel process with SIGKILL and waits for its exit. */
  async kill(): Promise<void> {
    const child = this.#child;
    if (child === null || child.exitCode !== null || child.signalCode !== null) return;
    child.kill('SIGKILL');
    await once(child, 'exit');
  }

  /** Lists the cluster's nodes through a separate engine connection. */
  async nodes(): Promise<EngineNode[]> {
    return (await (await this.#ownEngine()).list()).filter((node) => node.cluster === this.#cluster);
  }

  async #ownEngine(): Promise<ContainerEngine> {
    this.#engine ??= await findEngine(this.#options.engine, { home: this.home, bundlesFolder: '' });
    return this.#engine;
  }

  /**
   * Lists what faults have left behind, as the nodes and the engine report it: `worker-1 is paused`, `master has 2
   * rules`.
   */
  async residue(): Promise<string[]> {
    const nodes = await this.nodes();
    const left = nodes.filter(({ state }) => state === 'paused').map(({ node }) => `${node} is paused`);
    const running = nodes.filter(({ state }) => state === 'running');
    const rules = running.map(async ({ node, role }) => {
      const monitor = role === 'worker' || role === 'master' ? 'master' : 'headnode';
      const response = await this.callMonitor(monitor, '/control/faults', { node, order: { do: 'list' } });
      const { rules: held } = faultResponse.parse(response);
      return held.length === 0 ? [] : [`${node} has ${held.length} rules`];
    });
    return [...left, ...(await Promise.all(rules)).flat()];
  }

  /** Calls a monitor directly with the cluster's secret, bypassing the panel. */
  async callMonitor(monitor: 'master' | 'headnode', endpoint: string, body: unknown): Promise<unknown> {
    const [file] = createClusterFiles(path.join(this.home, 'clusters')).all();
    if (file === undefined) throw new Error('there is no cluster');
    const { ports, secret } = file;
    return postJson({ base: `http://127.0.0.1:${ports[monitor]}`, secret }, endpoint, body);
  }

  /** Stops the panel and removes its cluster and data folder, even if the panel was killed earlier. */
  async close(): Promise<void> {
    const child = this.#child;
    if (child !== null && child.exitCode === null && child.signalCode === null) {
      child.kill('SIGTERM');
      await once(child, 'exit');
    } else if (this.#cluster !== null) {
      await (await this.#ownEngine()).removeCluster(this.#cluster, { keepVolumes: false });
    }
    await this.#engine?.close();
    rmSync(this.home, { recursive: true, force: true });
  }
}
