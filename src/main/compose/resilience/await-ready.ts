/** Waits until a project can be observed. */
import { setTimeout as delay } from 'node:timers/promises';
import { OrreryError, toOrreryError } from '#protocol/errors.ts';
import type { Client } from '#contract/contract.ts';
import { errorLine, plainLines } from '#core/shared/services/tool-output.ts';
import { hasFinished, isDown, type NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';

/** Services need time to start and connect, especially on a busy machine. */
const READY_TIMEOUT_MS = 120_000;
/** How long to keep watching a restarted container, in case it crashes again on startup. */
const CRASH_WINDOW_MS = 10_000;
const POLL_MS = 250;
const LOG_LINES = 40;

function problemOf({ node, state, measuring, tombstone }: NodeSnapshot): string[] {
  if (tombstone !== null && state === 'dead') return [`${node} ended with exit code ${tombstone.exitCode}`];
  if (state !== 'ready') return [`${node} is ${state}`];
  return measuring === undefined ? [`${node} is not observed yet`] : [];
}

/** Each problem, with the last error in the log of a service that has exited. */
async function unwell(client: Client, nodes: readonly NodeSnapshot[], signal: AbortSignal): Promise<OrreryError> {
  const explain = async (node: NodeSnapshot): Promise<string[]> => {
    if (!isDown(node)) return problemOf(node);
    const log = client.stream('nodes.logs', { node: node.node, tailLines: LOG_LINES, follow: false }, signal);
    const lines = await Array.fromAsync(log, ({ text }) => text).catch(() => []);
    const said = errorLine(plainLines(lines.join('\n')));
    return problemOf(node).map((problem) => (said === null ? problem : `${problem}, after “${said}”`));
  };
  return new OrreryError('project-unwell', { reason: (await Promise.all(nodes.map(explain))).flat().join(', ') });
}

/** A service that has crashed publishes no port, so a request to it looks like a mistake. Returns the crash instead. */
export async function crashBehind(error: unknown, client: Client, signal: AbortSignal): Promise<unknown> {
  const { code, message } = toOrreryError(error);
  if (code !== 'bad-usage') return error;
  const { nodes } = await client.call('cluster.picture', undefined, { signal });
  const crashed = nodes.filter(
    (node) => isDown(node) && !hasFinished(node) && message.includes(node.service?.service || node.node),
  );
  return crashed.length === 0 ? error : unwell(client, crashed, signal);
}

/**
 * Resolves when all services are ready and their traffic is being captured. Jobs that ran to completion are ignored.
 * Throws `project-unwell` if a problem remains, or if no container's traffic can be captured.
 */
export async function awaitReady(client: Client, signal: AbortSignal): Promise<void> {
  const deadlineMs = Date.now() + READY_TIMEOUT_MS;
  let restartedMs: number | null = null;
  for (; ; await delay(POLL_MS, undefined, { signal })) {
    const nodes = (await client.call('cluster.picture', undefined, { signal })).nodes.filter(
      (node) => !hasFinished(node),
    );
    const [problems, exited] = [nodes.flatMap(problemOf), nodes.filter(isDown)];
    // A service may have exited because its dependency was not up yet. Start it once more, when all others are ready.
    const onlyExitsRemain = problems.length > 0 && exited.length === problems.length;
    if (onlyExitsRemain && restartedMs === null) {
      await client.call('nodes.respawn', { nodes: exited.map(({ node }) => node) });
      restartedMs = Date.now();
    }
    if (restartedMs !== null && Date.now() - restartedMs <= CRASH_WINDOW_MS) continue;
    if (problems.length > 0 && (onlyExitsRemain || Date.now() > deadlineMs)) throw await unwell(client, nodes, signal);
    if (problems.length > 0) continue;
    const failures = nodes.flatMap(({ node, measuring }) =>
      measuring?.state === 'off' ? `${node} (${measuring.reason})` : [],
    );
    if (failures.length === 0 || failures.length < nodes.length) return;
    throw new OrreryError('project-unwell', { reason: `no container could be observed: ${failures.join(', ')}` });
  }
}
