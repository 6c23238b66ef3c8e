/**
 * Recent heartbeat times per node. For the master and the headnode, each metrics sample that they push counts as a
 * heartbeat.
 */
import type { PastBeat, SamplePush } from '#contract/contract.ts';

/** Heartbeats are kept for at least this long. They are pruned in bulk once the oldest reaches twice this age. */
const RETENTION_MS = 120_000;

export class HeartbeatHistory {
  readonly #beats = new Map<string, PastBeat[]>();
  readonly #waiting = new Set<() => void>();

  note({ monitor, receivedAtMs, sample }: SamplePush): void {
    this.#add(monitor, { atMs: receivedAtMs, intervalMs: sample.intervalMs });
    const intervalMs = sample.detector?.heartbeatIntervalMs ?? null;
    for (const { node, atMs } of sample.beats) this.#add(node, { atMs, intervalMs });
    for (const wake of this.#waiting) wake();
  }

  /** Counts a node's heartbeats after `fromMs`, up to and including `toMs`. Both are wall-clock times. */
  count(node: string, fromMs: number, toMs: number): number {
    return (this.#beats.get(node) ?? []).filter(({ atMs }) => atMs > fromMs && atMs <= toMs).length;
  }

  /** Each node's heartbeats after `fromMs`, in order. */
  since(fromMs: number): Record<string, PastBeat[]> {
    return Object.fromEntries([...this.#beats].map(([node, all]) => [node, all.filter(({ atMs }) => atMs > fromMs)]));
  }

  /** Resolves with true once every node has a heartbeat after `fromMs`, or with false after `limitMs`. */
  async waitForHeartbeats(nodes: readonly string[], fromMs: number, limitMs: number): Promise<boolean> {
    const hasAll = () => nodes.every((node) => (this.#beats.get(node)?.at(-1)?.atMs ?? 0) > fromMs);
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

  #add(node: string, beat: PastBeat): void {
    const beats = this.#beats.get(node) ?? [];
    beats.push(beat);
    this.#beats.set(node, beats);
    if ((beats[0] ?? beat).atMs >= beat.atMs - 2 * RETENTION_MS) return;
    for (const [name, all] of this.#beats) {
      const recent = all.filter(({ atMs }) => atMs > beat.atMs - RETENTION_MS);
      if (recent.length > 0) this.#beats.set(name, recent);
      else this.#beats.delete(name);
    }
  }
}
