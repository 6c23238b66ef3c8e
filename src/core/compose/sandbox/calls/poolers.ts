/**
 * Recognizes a connection pooler, such as PgBouncer. It counts as a part of its database: behind it, the calls of requests, jobs
 * and polls all have one caller, and a kill of that caller would spare the application.
 */
import type { TapProtocol } from '#protocol/tap.ts';

export class Poolers {
  readonly #stores: readonly string[];
  /** By service that receives SQL and is no store, the services to which it sends SQL. */
  readonly #upstreams = new Map<string, Set<string>>();

  constructor(stores: readonly string[]) {
    this.#stores = stores;
  }

  add(from: string, to: string, protocol: TapProtocol): void {
    if (protocol !== 'postgres' && protocol !== 'mysql') return;
    if (!this.#stores.includes(to) && !this.#upstreams.has(to)) this.#upstreams.set(to, new Set());
    this.#upstreams.get(from)?.add(to);
  }

  /** Undefined also for a proxy that chooses among several servers. */
  storeBehind(service: string): string | undefined {
    const [only = '', ...rest] = this.#upstreams.get(service) ?? [];
    return rest.length === 0 && this.#stores.includes(only) ? only : undefined;
  }
}
