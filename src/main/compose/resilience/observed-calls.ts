/** Collects the calls that the taps report. */
import type { Client } from '#contract/contract.ts';
import type { ObservedRequest } from '#core/compose/project/requests.ts';
import { REPORTED_WITHIN_MS } from '#core/compose/resilience/facts/calls.ts';
import { OUTSIDE } from '#core/shared/services/traffic.ts';
import type { NodeSnapshot } from '#core/shared/state/cluster-snapshot.ts';

/** Bounds the memory of long trials in a busy project. The latest calls are kept. */
const CALLS_MAX = 100_000;

/** The list grows until `signal` aborts. A container that only shares a network is outside. */
export function observeCalls(
  client: Client,
  nodes: () => readonly NodeSnapshot[],
  signal: AbortSignal,
): ObservedRequest[] {
  const calls: ObservedRequest[] = [];
  const collect = async (): Promise<void> => {
    for await (const { requests } of client.stream('projects.captures', undefined, signal)) {
      const others = nodes().flatMap(({ node, service }) => (service?.service === '' ? node : []));
      for (const request of requests) calls.push(others.includes(request.to) ? { ...request, to: OUTSIDE } : request);
      if (calls.length > CALLS_MAX) calls.splice(0, CALLS_MAX / 2);
    }
  };
  // Without captures, no request is seen to reach a service.
  collect().catch(() => undefined);
  return calls;
}

/** The taps take a moment to begin their log. Resolves when each has reported from it, or has had the time to. */
export async function untilLogging(client: Client, nodes: readonly NodeSnapshot[], signal: AbortSignal): Promise<void> {
  const silent = new Set(nodes.flatMap(({ node, measuring }) => (measuring?.state === 'on' ? node : [])));
  const timed = AbortSignal.any([signal, AbortSignal.timeout(REPORTED_WITHIN_MS)]);
  try {
    for await (const { node } of client.stream('projects.captures', undefined, timed))
      if (silent.delete(node) && silent.size === 0) return;
  } catch {
    // Without captures, no request is seen to reach a service.
  }
  signal.throwIfAborted();
}
