/** Runs a panel as a user would, in either host: a separate process with its own data folder. */
import { execFile, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, type ElectronApplication, type Page } from '@playwright/test';
import { POOL_PORTS } from '#containers/shared/free-port.testing.ts';
import { createClusterFiles, isKept } from '#main/cluster/supervisor/cluster-files.ts';
import { ProcessEngine } from '#main/cluster/process-engine/process-engine.ts';
import { leftoversOf, NOTHING, removeAll, runningContainers } from './docker.ts';
import { COMMAND, ENGINE, startElectron, startWeb, type HostKind, type Started } from './hosts.ts';

const run = promisify(execFile);

export type PanelOptions = {
  /** The data folder of an earlier panel. If omitted, a new one is created. */
  home?: string;
  /** Extra arguments for `serve`. */
  args?: string[];
  env?: Record<string, string>;
};

/** Output of `orrery ps --json`. */
export type ClusterReport = {
  cluster: string;
  engine: string;
  endpoints: { master: string; headnode: string };
  nodes: { id: string; role: string; state: string }[];
};

export class Panel {
  readonly home: string;
  readonly url: string;
  /** Resolves when all nodes are ready; rejects with the panel's output if it exits first. */
  readonly ready: Promise<void>;
  /** The desktop's application; null in the web host. */
  readonly application: ElectronApplication | null;
  readonly #child: ChildProcess;
  readonly #env: NodeJS.ProcessEnv;
  readonly #exited: Promise<number | null>;
  #firstWindow: Page | null;

  private constructor(home: string, env: NodeJS.ProcessEnv, { child, url, ready, application }: Started) {
    this.home = home;
    this.url = url;
    this.ready = ready;
    this.application = application;
    this.#firstWindow = application?.windows()[0] ?? null;
    this.#env = env;
    this.#child = child;
    this.#exited =
      child.exitCode === null && child.signalCode === null
        ? once(child, 'exit').then(([code]) => (typeof code === 'number' ? code : null))
        : Promise.resolve(child.exitCode);
  }

  /** Resolves when the panel can be reached; the cluster is then still starting. */
  static async serve(host: HostKind, options: PanelOptions = {}): Promise<Panel> {
    const home = options.home ?? mkdtempSync(path.join(os.tmpdir(), 'orrery-journey-'));
    const env = { ...process.env, ORRERY_HOME: home, ORRERY_PORTS: POOL_PORTS, ...options.env };
    const args = ['--engine', ENGINE, ...(options.args ?? [])];
    return new Panel(home, env, await (host === 'web' ? startWeb(args, env) : startElectron(host, args, env)));
  }

  /** The desktop application's initial window. Only the first caller gets it. */
  takeFirstWindow(): Page | null {
    const window = this.#firstWindow;
    this.#firstWindow = null;
    return window;
  }

  /** A sign-in URL for one more browser. */
  async link(): Promise<string> {
    return (await this.run('link')).trim();
  }

  /** Runs `orrery` on the same data folder, as from another terminal. Resolves with its output; rejects if it fails. */
  async run(...args: string[]): Promise<string> {
    return (await run(process.execPath, [COMMAND, ...args], { env: this.#env })).stdout;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** This panel's cluster as another terminal sees it. */
  async ps(): Promise<ClusterReport> {
    return JSON.parse(await this.run('ps', '--json')) as ClusterReport;
  }

  /** The sorted names of the running nodes, queried from Docker or from a separate `ProcessEngine`. */
  async runningNodes({ cluster }: ClusterReport): Promise<string[]> {
    if (ENGINE === 'docker') return runningContainers(cluster);
    const engine = new ProcessEngine({ home: this.home, bundlesFolder: '' });
    const running = (await engine.list()).filter((found) => found.cluster === cluster && found.state === 'running');
    await engine.close();
    return running.map(({ node }) => node).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  }

  /** Waits for the cluster and asserts that it runs on the engine under test. */
  async readyOnDocker(): Promise<ClusterReport> {
    await this.ready;
    const report = await this.ps();
    expect(report.engine, 'the engine under test is the one that was asked for, never a fallback').toBe(ENGINE);
    return report;
  }

  /** Resolves with the exit code when the panel exits, for any reason. */
  ended(): Promise<number | null> {
    return this.#exited;
  }

  /** SIGTERM; resolves with the exit code. */
  terminate(): Promise<number | null> {
    this.#child.kill('SIGTERM');
    return this.#exited;
  }

  /** Deletes the clusters that were kept under a generated name, as a user would. */
  async deleteKept(): Promise<void> {
    const kept = createClusterFiles(path.join(this.home, 'clusters')).all().filter(isKept);
    for (const { name } of kept.filter(({ interrupted }) => interrupted)) await this.run('kept', 'delete', name);
  }

  /** Sends SIGKILL to simulate a crash. */
  async crash(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#exited;
  }

  get alive(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }
}

/**
 * Kills the panels, then removes their clusters and `home`. A panel records a cluster before creating any resource, so
 * this also finds clusters that never became ready.
 */
export async function sweep(home: string, panels: Panel[]): Promise<void> {
  for (const panel of panels) if (panel.alive) await panel.crash();
  const folder = path.join(home, 'clusters');
  const files = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith('.json')) : [];
  for (const file of files) await removeAll(path.basename(file, '.json'));
  rmSync(home, { recursive: true, force: true });
}

/**
 * Returns the containers (running or not) and processes that remain of the cluster's nodes. Excludes the panel itself.
 */
export async function nodesLeft(panel: Panel, { cluster }: ClusterReport): Promise<string[]> {
  const { containers } = await leftoversOf(cluster);
  return [...containers, ...processesWith(`ORRERY_DATA=${panel.home}`)];
}

/**
 * Fails if a cluster left any Docker object, process or listening port behind. Data that was kept after a signal is
 * deleted first.
 */
export async function expectNothingLeft(panel: Panel, { cluster, endpoints }: ClusterReport): Promise<void> {
  expect((await leftoversOf(cluster)).containers, 'containers of the cluster').toEqual([]);
  await panel.deleteKept();
  expect(await leftoversOf(cluster), 'what Docker still has of the cluster').toEqual(NOTHING);
  expect(processesWith(panel.home), 'processes on the data folder').toEqual([]);
  for (const url of [...Object.values(endpoints), panel.url])
    expect(await accepts(Number(new URL(url).port)), `${url} still listens`).toBe(false);
}

/** Ids of the processes that have `text` in their environment; empty without /proc. */
function processesWith(text: string): string[] {
  if (!existsSync('/proc/self/environ')) return [];
  return readdirSync('/proc').filter((id) => {
    if (!/^\d+$/.test(id) || Number(id) === process.pid) return false;
    try {
      return readFileSync(`/proc/${id}/environ`, 'utf8').includes(text);
    } catch {
      return false; // The process has exited, or belongs to another user.
    }
  });
}

function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    socket.once('error', () => resolve(false));
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
  });
}
