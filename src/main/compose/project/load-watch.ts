/** What a load test needs from a project's taps: whether a replica listens, and the requests that each one gets. */
import { setTimeout as delay } from 'node:timers/promises';
import type { ServerRequests } from '#core/shared/load/load-run.ts';
import { isDown, type ClusterSnapshot } from '#core/shared/state/cluster-snapshot.ts';
import type { ProjectTaps } from './project-taps.ts';

/** A tap reports at least once a second. */
const REPORT_LIMIT_MS = 3_000;
/** A replica that still does not listen gets no request, which the result shows. */
const LISTEN_LIMIT_MS = 120_000;
/** A report that arrives sooner after the end of the test may have been written before it. */
const IN_TRANSIT_MS = 100;

/** Starts to count the load on a published port. The function that it returns ends that. */
export function countServed(
  taps: ProjectTaps,
  snapshot: () => ClusterSnapshot,
  port: number,
): () => Promise<ServerRequests[]> {
  taps.served.begin(Date.now());
  return async () => {
    const endMs = Date.now();
    const { nodes } = snapshot();
    const measured = nodes.filter(({ measuring }) => measuring?.state === 'on');
    const running = measured.flatMap((node) => (isDown(node) ? [] : node.node));
    await awaitReports(taps, running, () => Date.now() - endMs >= IN_TRANSIT_MS, REPORT_LIMIT_MS);
    const services = new Map(nodes.map(({ node, service }) => [node, service?.service || node]));
    const serviceOf = (node: string): string => services.get(node) ?? node;
    const entries = nodes.flatMap(({ node, service }) =>
      service?.ports.some(({ host }) => host === port) ? node : [],
    );
    const counts = taps.served.end(entries, serviceOf, endMs);
    const used = new Set([...counts.keys()].map(serviceOf));
    return nodes
      .filter((node) => counts.has(node.node) || (used.has(serviceOf(node.node)) && !isDown(node)))
      .map((node) => ({
        server: node.node,
        service: serviceOf(node.node),
        requests: counts.get(node.node)?.requests ?? (measured.includes(node) ? 0 : null),
        ...(counts.get(node.node)?.isEstimate && { isEstimate: true }),
        ...(entries.includes(node.node) && { isEntry: true }),
      }));
  };
}

/** A container without a health check is "ready" before its server has started. */
export function awaitListening(
  taps: ProjectTaps,
  nodes: readonly string[],
  model: string,
  signal: AbortSignal,
): Promise<void> {
  const portsOf = (node: string): number => taps.listeningPorts(node)?.length ?? 0;
  const listens = (node: string): boolean => portsOf(node) >= Math.min(1, portsOf(model));
  const waiting = nodes.filter((node) => taps.tapOf(node) !== null && !listens(node));
  return awaitReports(taps, waiting, listens, LISTEN_LIMIT_MS, signal);
}

/** Waits until each node has reported while `isDone`, but not beyond `limitMs`. */
async function awaitReports(
  taps: ProjectTaps,
  nodes: readonly string[],
  isDone: (node: string) => boolean,
  limitMs: number,
  signal?: AbortSignal,
): Promise<void> {
  if (nodes.length === 0) return;
  const [waiting, done] = [new Set(nodes), new AbortController()];
  const stop = taps.watchFlows((node) => {
    if (isDone(node) && waiting.delete(node) && waiting.size === 0) done.abort();
  });
  await delay(limitMs, undefined, { signal: AbortSignal.any([done.signal, signal ?? done.signal]) }).catch(
    () => undefined,
  );
  stop();
}
