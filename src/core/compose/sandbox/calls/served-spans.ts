/** Remembers when each service was serving a call, so that what it did in its own process can be attributed afterwards. */

/** A file's time comes from a clock that lags by up to this much. */
const TICK_MS = 10;
const SPANS_MAX = 500;

export class ServedSpans {
  readonly #spans = new Map<string, { service: string; fromMs: number; toMs: number }>();
  readonly #servers = new Set<string>();

  begin(key: string, service: string, atMs: number): void {
    this.#servers.add(service);
    this.#spans.set(key, { service, fromMs: atMs - TICK_MS, toMs: Infinity });
    if (this.#spans.size > SPANS_MAX) this.#spans.delete(this.#spans.keys().next().value ?? '');
  }

  /** Without a time, it is forgotten. */
  end(key: string, atMs: number | undefined): void {
    if (atMs === undefined) this.#spans.delete(key);
    else Object.assign(this.#spans.get(key) ?? {}, { toMs: atMs });
  }

  /** Of the services that share a volume, the one that was called last is the most downstream. A job is attributed to a worker. */
  authorAmong(services: readonly string[], atMs: number): { from: string; isJob: boolean } {
    const serving = [...this.#spans.values()].findLast(
      ({ service, fromMs, toMs }) => services.includes(service) && fromMs <= atMs && atMs <= toMs,
    );
    const from = serving?.service ?? services.find((service) => !this.#servers.has(service)) ?? services[0] ?? '';
    return { from, isJob: serving === undefined };
  }
}
