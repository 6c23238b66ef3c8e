/** For tests: a node as a child process of this one, on loopback. */
import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { programOf } from '../programs.testing.ts';

/** For POST /control/detector: the most tolerant settings, so that a node on a busy machine is not declared dead. */
export const TOLERANT_DETECTOR = { thresholdRoute: 100, thresholdDead: 100, pauseMs: 60_000 };

export type NodeProcess = {
  child: ChildProcess;
  ended: Promise<unknown>;
  /** All output so far. */
  lines: readonly string[];
  /** Resolves with the first matching line, past or future; rejects if the process exits first. */
  waitFor(text: string | RegExp): Promise<string>;
};

/** The node processes of one test, killed together when it ends. */
export class NodeProcesses {
  readonly #nodes: NodeProcess[] = [];
  #hasEnded = false;

  /** `through`: a wrapper program and its arguments. */
  start(role: string, node: string, env: Record<string, string>, through: readonly string[] = []): NodeProcess {
    // A timed-out test keeps running after its cleanup, so a node started now would leak.
    if (this.#hasEnded) throw new Error(`${node} is not started: its test is over`);
    const started = startNode(role, node, env, through);
    this.#nodes.push(started);
    return started;
  }

  /** Sends SIGKILL to all processes, including paused ones. */
  async end(): Promise<void> {
    this.#hasEnded = true;
    for (const { child } of this.#nodes) {
      if (child.exitCode === null && child.signalCode === null && child.pid !== undefined)
        process.kill(-child.pid, 'SIGKILL');
    }
    await Promise.all(this.#nodes.map(({ ended }) => ended));
  }
}

function startNode(role: string, node: string, env: Record<string, string>, through: readonly string[]): NodeProcess {
  const [program, ...args] = [...through, process.execPath, programOf(role)];
  const common = { ORRERY_CLUSTER: 'test', ORRERY_PORT_PROBE: '0', ORRERY_HEARTBEAT_INTERVAL_MS: '200' };
  const child = spawn(program, args, {
    env: { ...common, ORRERY_NODE: node, ORRERY_ROLE: role, ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
    // Its own process group, so that a wrapper program is killed together with the node.
    detached: true,
  });
  const lines: string[] = [];
  const listeners = new Set<(line: string) => void>();
  createInterface({ input: child.stdout }).on('line', (line) => {
    lines.push(line);
    for (const listener of listeners) listener(line);
  });
  const ended = new Promise((resolve, reject) => {
    child.once('exit', resolve);
    child.once('error', reject);
  });
  const waitFor = (text: string | RegExp): Promise<string> => {
    const fits = (line: string): boolean => (typeof text === 'string' ? line.includes(text) : text.test(line));
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    listeners.add((line) => fits(line) && resolve(line));
    lines.filter(fits).forEach(resolve);
    ended.then(
      (code) => reject(new Error(`${node} ended with ${String(code)} before ${text}:\n${lines.join('\n')}`)),
      reject,
    );
    return promise;
  };
  return { child, ended, lines, waitFor };
}
