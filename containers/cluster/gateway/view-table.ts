/**
 * A gateway's cache of the shard views (each shard's primary, replicas and epoch). It may be stale, which is safe
 * because datanodes reject requests with an outdated epoch.
 */
import { shardOf } from '../algorithms/rendezvous.ts';
import type { OrreryError } from '../../shared/protocol/errors.ts';
import type { ShardView, StoreMode } from '../../shared/protocol/stream.ts';

export type ViewListener = (changed: readonly ShardView[]) => void;

export class ViewTable {
  /** Consistency mode of the store, as the headnode announced it. */
  mode: StoreMode = 'linearizable';
  /**
   * Returns the error with which requests should fail instead of waiting for views, or null if they should wait. It is
   * a callback because the cause can change over time.
   */
  blockingError: () => OrreryError | null = () => null;
  readonly #views = new Map<number, ShardView>();
  #addresses: Record<string, string> = {};
  readonly #listeners = new Set<ViewListener>();

  /** Number of shards; 0 while no view is known. */
  get size(): number {
    return this.#views.size;
  }

  get(shard: number): ShardView | undefined {
    return this.#views.get(shard);
  }

  /** Returns a key's shard. The headnode announces all initial views together, so their count is the shard count. */
  shardOf(key: string): number {
    return shardOf(key, this.#views.size);
  }

  all(): ShardView[] {
    return [...this.#views.values()];
  }

  /** Returns the address of a node's frame protocol port, if known. */
  addressOf(node: string): string | undefined {
    return this.#addresses[node];
  }

  addresses(): string[] {
    return Object.values(this.#addresses);
  }

  /** Adds newer views and notifies the listeners. */
  update(views: readonly ShardView[], addresses: Record<string, string>, mode: StoreMode = this.mode): void {
    this.mode = mode;
    this.#addresses = { ...this.#addresses, ...addresses };
    const changed = views.filter((view) => view.epoch > (this.#views.get(view.shard)?.epoch ?? 0));
    for (const view of changed) this.#views.set(view.shard, view);
    for (const listener of this.#listeners) listener(changed);
  }

  /** Registers a listener for view updates, and returns a function that removes it. */
  onChange(listener: ViewListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
