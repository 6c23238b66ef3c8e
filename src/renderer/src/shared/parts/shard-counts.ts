/** How many shards each datanode holds, according to the shards' replica sets. */
import type { ShardView } from '#protocol/stream.ts';

/** A datanode's shard counts. `held` is the total, and `primary` is how many of those it is the primary for. */
export type ShardCount = { held: number; primary: number };

export function shardCountOf(views: readonly ShardView[], node: string): ShardCount {
  return {
    held: views.filter(({ members }) => members.includes(node)).length,
    primary: views.filter(({ primary }) => primary === node).length,
  };
}
