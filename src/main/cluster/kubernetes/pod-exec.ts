/** Signals and measures a node's process. Kubernetes has no call for either, so a script runs in the container. */
import type { V1Status } from '@kubernetes/client-node';
import { OrreryError } from '#protocol/errors.ts';
import type { NodeStats } from '../../shared/engine/engine.ts';
import { EventQueue } from '../../shared/engine/event-queue.ts';
import { LineSplitter, parseJsonLine } from '#containers/shared/line-splitter.ts';
import type { ApiClient } from './api-client.ts';
import type { Pod } from './pod-state.ts';

const SIGNAL_LIMIT_MS = 30_000;
const CHANNELS = { stdout: 1, status: 3 };

/** The image has no program but Node. The node's process is the one whose last argument is its role. */
const FIND_PROCESS = `
const fs = process.getBuiltinModule('fs');
const [role, ...signals] = process.argv.slice(1);
const read = (pid, file) => { try { return fs.readFileSync('/proc/' + pid + '/' + file, 'utf8'); } catch { return ''; } };
const argsOf = (entry) => read(entry, 'cmdline').split('\\0');
const pid = fs.readdirSync('/proc').find((entry) => argsOf(entry).at(-2) === role && !argsOf(entry).includes('-e'));
if (pid === undefined) process.exit(1);`;
const SEND_SIGNALS = `${FIND_PROCESS}
for (const signal of signals) process.kill(Number(pid), signal);`;
/**
 * Reads /proc, because the control group would include this script. Fields 14 to 17 of `stat` are CPU time in units of
 * 10 ms, with that of ended children. Kubernetes does not end a command whose client has left, but it closes stdin.
 */
const REPORT_USAGE = `${FIND_PROCESS}
process.stdin.on('end', () => process.exit(0)).resume();
const treeOf = (id) => [id, ...read(id, 'task/' + id + '/children').split(' ').filter(Boolean).flatMap(treeOf)];
const total = (measure) => treeOf(pid).flatMap(measure).reduce((sum, value) => sum + Number(value), 0);
const cpuMs = () => 10 * total((id) => read(id, 'stat').split(') ').pop().split(' ').slice(11, 15));
let before = [cpuMs(), performance.now()];
setInterval(() => {
  const now = [cpuMs(), performance.now()];
  if (read(pid, 'stat') === '') process.exit(1);
  const memoryBytes = 1024 * total((id) => /RssAnon:\\s*(\\d+)/.exec(read(id, 'status'))?.[1] ?? 0);
  console.log(JSON.stringify({ cpuShare: (now[0] - before[0]) / (now[1] - before[1]), memoryBytes }));
  before = now;
}, 1000);`;

/** Sends the signals in order. After SIGKILL it may reject, because the script ends with the container. */
export async function sendSignals(api: ApiClient, pod: Pod, signals: readonly NodeJS.Signals[]): Promise<void> {
  const limit = AbortSignal.timeout(SIGNAL_LIMIT_MS);
  await Array.fromAsync(runScript(api, pod, [SEND_SIGNALS, pod.node.role, ...signals], limit));
  if (limit.aborted)
    throw new OrreryError('engine-failed', { reason: `pod ${pod.name} did not accept a signal in time` });
}

/** One reading per second. Rejects when the node exits. */
export async function* podStats(api: ApiClient, pod: Pod, signal: AbortSignal): AsyncGenerator<NodeStats> {
  for await (const line of runScript(api, pod, [REPORT_USAGE, pod.node.role], signal))
    yield { ...(JSON.parse(line) as Omit<NodeStats, 'atMs'>), atMs: Date.now() };
}

/** Yields the script's output, and rejects unless it succeeds. */
async function* runScript(api: ApiClient, pod: Pod, script: string[], signal: AbortSignal): AsyncGenerator<string> {
  const output = new EventQueue<string>();
  const splitter = new LineSplitter();
  const command = [...pod.nodeCommand, '--v8-pool-size=1', '-e', ...script];
  const query = { container: pod.node.role, command, stdin: true, stdout: true };
  let result: V1Status | null = null;
  const socket = await api.channel(`pods/${pod.name}/exec`, query, (opening) => {
    opening.on('message', (message: Buffer) => {
      if (message[0] === CHANNELS.stdout) for (const line of splitter.push(message.subarray(1))) output.push(line);
      if (message[0] === CHANNELS.status) result = parseJsonLine(message.toString('utf8', 1)) ?? result;
    });
    opening.on('close', () => {
      if (result?.status === 'Success') return output.end();
      const reason = `a command in pod ${pod.name} failed: ${result?.message ?? 'the connection was lost'}`;
      output.fail(new OrreryError('engine-failed', { reason }));
    });
  });
  try {
    yield* output.read(signal);
  } finally {
    socket.terminate();
  }
}
