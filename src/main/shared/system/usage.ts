/** Streams resource usage: one stats stream per container, open only while there is a subscriber. */
import type { NodeUsage } from '#contract/contract.ts';
import type { NodeStats } from '../engine/engine.ts';
import { pause } from '../engine/concurrency.ts';

const EVERY_MS = 1_000;

/** A running container with its stream of resource statistics. One stream is kept open per `key`. */
export type ContainerStatsSource = { key: string; node: string; stats(signal: AbortSignal): AsyncIterable<NodeStats> };
/**
 * Yields the latest readings about once a second until `signal` aborts. `running` returns the running containers, or
 * null if there is no cluster.
 */
export async function* followUsage(
  running: () => ContainerStatsSource[] | null,
  signal: AbortSignal,
): AsyncGenerator<NodeUsage[]> {
  const streams = new Map<string, AbortController>();
  const latestUsage = new Map<string, NodeUsage>();
  try {
    while (!signal.aborted) {
      const containers = running();
      const current = new Map(containers?.map((container) => [container.key, container]));
      for (const [key, stream] of streams) if (!current.has(key)) stream.abort();
      for (const [key, container] of current) {
        if (streams.has(key)) continue;
        const abort = new AbortController();
        streams.set(key, abort);
        read(container, abort.signal, latestUsage).then(
          () => streams.delete(key),
          () => streams.delete(key),
        );
      }
      await pause(EVERY_MS, signal);
      if (latestUsage.size > 0) yield [...latestUsage.values()];
      latestUsage.clear();
    }
  } finally {
    for (const stream of streams.values()) stream.abort();
  }
}

async function read({ node, stats }: ContainerStatsSource, signal: AbortSignal, into: Map<string, NodeUsage>) {
  for await (const { atMs, cpuShare, memoryBytes } of stats(signal))
    into.set(node, { node, atMs, cpuShare, memoryBytes });
}
