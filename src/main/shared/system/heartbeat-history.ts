/**
 * Recent heartbeat times per node. For the master and the headnode, each metrics sample that they push counts as a
 * heartbeat.
 */
import type { SamplePush } from '#contract/contract.ts';

/** Heartbeats are kept for at least this long. They are pruned in bulk once the oldest reaches twice this age. */
const RETENTION_MS = 120_000;

export class HeartbeatHistory {
  readonly #beats = new Map<string, number[]>();
  readonly #waiting = new Set<() => void>();

  note({ monitor, receivedAtMs, sample }: SamplePush): void {
    this.#add(monitor, receivedAtMs);
    for (const { node, atMs } of sample.beats) this.#add(node, atMs);
    for (const wake of this.#waiting) wake();
  }

  /** Counts a node's heartbeats after `fromMs`, up to and including `toMs`. Both are wall-clock times. */
  count(node: string, fromMs: number, toMs: number): number {
    return (this.#beats.get(node) ?? []).filter((atMs) => atMs > fromMs && atMs <= toMs).length;
  }

  /** Each node's heartbeat times after `fromMs`, in order. */
  since(fromMs: number): Record<string, number[]> {
    return Object.fromEntries([...this.#beats].map(([node, times]) => [node, times.filter((atMs) => atMs > fromMs)]));
  }

  /** Resolves with true once every node has a heartbeat after `fromMs`, or with false after `limitMs`. */
  async waitForHeartbeats(nodes: readonly string[], fromMs: number, limitMs: number): Promise<boolean> {
    const hasAll = () => nodes.every((node) => (this.#beats.get(node)?.at(-1) ?? 0) > fromMs);
    if (hasAll()) return true;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const check = () => {
      if (hasAll()) resolve(true);
    };
    const timer = setTimeout(() => resolve(false), limitMs);
    this.#waiting.add(check);
    try {
      return await promise;
    } finally {
      clearTimeout(timer);
      this.#waiting.delete(check);
    }
  }

  #add(node: string, atMs: number): void {
    const times = this.#beats.get(node) ?? [];
    times.push(atMs);
    this.#beats.set(node, times);
    if ((times[0] ?? atMs) >= atMs - 2 * RETENTION_MS) return;
    for (const [name, all] of this.#beats) {
      const recent = all.filter((time) => time > atMs - RETENTION_MS);
      if (recent.length > 0) this.#beats.set(name, recent);
      else this.#beats.delete(name);
    }
  }
}
