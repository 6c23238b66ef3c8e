/**
 * Observes the loopback traffic of all of a project's host-network containers, with one shared tap (packet capture
 * sidecar).
 */
import type { TapReport } from '#protocol/tap.ts';
import type { Tap } from '../tap/tap.ts';

export type LoopbackWatchOptions = {
  attach(): Promise<Tap>;
  onReport(node: string, report: TapReport): void;
  /** Reports whether the tap could start observing a node. `error` is null on success. */
  onMeasuring(node: string, error: unknown): void;
};

export class LoopbackWatch {
  readonly #options: LoopbackWatchOptions;
  readonly #closing = new AbortController();
  /** Node names of the watched containers, by container id. */
  #nodes = new Map<string, string>();
  #tap: Promise<Tap> | null = null;

  constructor(options: LoopbackWatchOptions) {
    this.#options = options;
  }

  reconcile(containers: readonly { node: string; id: string }[]): void {
    const previous = this.#nodes;
    this.#nodes = new Map(containers.map(({ node, id }) => [id, node]));
    const added = containers.filter(({ id }) => !previous.has(id));
    // Nothing was added or removed.
    if (added.length === 0 && previous.size === containers.length) return;
    if (this.#tap === null)
      this.#readReports((this.#tap = this.#options.attach())).catch((error) => this.#reportStatus(containers, error));
    this.#tap
      .then((tap) => tap.watch([...this.#nodes.keys()]))
      .then(() => this.#reportStatus(added, null))
      .catch((error: unknown) => this.#reportStatus(added, error));
  }

  async close(): Promise<void> {
    this.#closing.abort();
    const tap = await this.#tap?.catch(() => null);
    await tap?.close();
  }

  async #readReports(attaching: Promise<Tap>): Promise<void> {
    const tap = await attaching;
    for await (const report of tap.reports(this.#closing.signal)) {
      const node = this.#nodes.get(report.container ?? '');
      if (node !== undefined) this.#options.onReport(node, report);
    }
  }

  #reportStatus(containers: readonly { node: string }[], error: unknown): void {
    if (!this.#closing.signal.aborted) for (const { node } of containers) this.#options.onMeasuring(node, error);
  }
}
