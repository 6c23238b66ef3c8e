/** The newest announced view of every shard, including the shards that this node does not hold. */
import type { ShardView } from '../../shared/protocol/stream.ts';

export class AnnouncedViews {
  readonly #views = new Map<number, ShardView>();

  record(views: readonly ShardView[]): void {
    for (const view of views)
      if (view.epoch >= (this.#views.get(view.shard)?.epoch ?? 0)) this.#views.set(view.shard, view);
  }

  /**
   * Whether every shard has all its replicas or one on `node`. Until then, stopping another datanode can leave a shard
   * with too few replicas for a write.
   */
  isReplicated(node: string, replicas: number): boolean {
    const isComplete = ({ members }: ShardView): boolean => members.length >= replicas || members.includes(node);
    return this.#views.size > 0 && [...this.#views.values()].every(isComplete);
  }
}
