/** The logs of nodes. Kubernetes deletes a log with its pod, so the end of it is kept here when a node is relaunched. */
import type { LogLine, LogOptions } from '../../shared/engine/engine.ts';
import type { ApiClient } from './api-client.ts';
import type { Pod } from './pod-state.ts';

const KEPT_LINES = 1_000;
const KEEP_LIMIT_MS = 5_000;

export class PodLogs {
  readonly #api: ApiClient;
  /** Lines of earlier pods, by pod name. */
  readonly #earlier = new Map<string, LogLine[]>();

  constructor(api: ApiClient) {
    this.#api = api;
  }

  async *read(pod: Pod, options: LogOptions): AsyncGenerator<LogLine> {
    const earlier = this.#earlier.get(pod.name) ?? [];
    if (earlier.length > 0) {
      const current = await Array.fromAsync(this.#current(pod, { ...options, follow: false }));
      const missing = options.tailLines - current.length;
      if (missing > 0) yield* earlier.slice(-missing);
    }
    yield* this.#current(pod, options);
  }

  /** Call before deleting a pod that will be replaced. Never rejects: a lost log must not prevent the relaunch. */
  async keep(pod: Pod): Promise<void> {
    const options = { tailLines: KEPT_LINES, follow: false, signal: AbortSignal.timeout(KEEP_LIMIT_MS) };
    const lines = await Array.fromAsync(this.read(pod, options)).catch(() => null);
    if (lines !== null) this.#earlier.set(pod.name, lines);
  }

  forget(pod: Pod): void {
    this.#earlier.delete(pod.name);
  }

  /** Kubernetes merges stderr into stdout. */
  async *#current({ name, node }: Pod, { tailLines, follow, signal }: LogOptions): AsyncGenerator<LogLine> {
    if (node.startedAtMs === null) return;
    const query = { container: node.role, timestamps: true, tailLines, follow };
    try {
      for await (const line of await this.#api.lines(`pods/${name}/log`, query, signal)) {
        const space = line.indexOf(' ');
        const atMs = space > 0 ? Date.parse(line.slice(0, space)) : Number.NaN;
        yield Number.isNaN(atMs)
          ? { atMs: null, stream: 'stdout', text: line }
          : { atMs: this.#api.time.toPanel(atMs), stream: 'stdout', text: line.slice(space + 1) };
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }
}
