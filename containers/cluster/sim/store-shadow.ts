/**
 * Shadow copies of each node's log, in memory and on disk, for the invariants. They are built from the entries that the
 * cores write, independently of the cores' own state.
 */
import type { WriteEntry } from '../protocol/record-codec.ts';
import type { decodeLogEntry } from '../datanode/recovery-core.ts';

export type StoredEntry = ReturnType<typeof decodeLogEntry>;

/** One node's log of a shard. */
export class ShadowLog {
  /** The entries up to this seq arrived in a snapshot. */
  base = 0;
  last = 0;
  /** Commits up to this seq have been checked. */
  checkedTo = 0;
  /** Maps each seq from `base + 1` to `last` to a string that identifies its entry (see `nameOf`). */
  readonly names = new Map<number, string>();

  /** Whether the log has this entry at `seq`. Entries covered by the snapshot are assumed to match. */
  holds(seq: number, name: string): boolean {
    return seq <= this.base || this.names.get(seq) === name;
  }

  /** Truncates the log after seq `keepTo`. */
  cut(keepTo: number): void {
    for (let seq = keepTo + 1; seq <= this.last; seq += 1) this.names.delete(seq);
    this.last = Math.min(this.last, keepTo);
  }

  copy(): ShadowLog {
    const copy = new ShadowLog();
    copy.base = this.base;
    copy.last = this.last;
    for (const [seq, name] of this.names) copy.names.set(seq, name);
    return copy;
  }
}

/** The shadow logs of all shards on one node. */
export class ShadowNode {
  readonly shards = new Map<number, ShadowLog>();
  /** Snapshot transfers in progress, by shard: the number of chunks, and the last seq that the snapshot covers. */
  readonly #transfers = new Map<number, { chunks: number; base: number }>();

  shard(number: number): ShadowLog {
    let log = this.shards.get(number);
    if (log === undefined) this.shards.set(number, (log = new ShadowLog()));
    return log;
  }

  apply(entry: StoredEntry): void {
    switch (entry.kind) {
      case 'identity':
        return;
      case 'write': {
        const log = this.shard(entry.shard);
        log.names.set(entry.seq, nameOf(entry));
        log.last = entry.seq;
        return;
      }
      case 'view':
        this.shard(entry.view.shard).cut(entry.keepTo);
        return;
      case 'drop':
        this.shards.delete(entry.shard);
        this.#transfers.delete(entry.shard);
        return;
      case 'learn-begin':
        this.shards.delete(entry.view.shard);
        this.#transfers.set(entry.view.shard, { chunks: entry.chunks, base: entry.base });
        return;
      case 'learn-chunk': {
        const transfer = this.#transfers.get(entry.shard);
        // The snapshot takes effect only with its last chunk.
        if (transfer === undefined || entry.number < transfer.chunks) return;
        this.#transfers.delete(entry.shard);
        const log = this.shard(entry.shard);
        log.base = transfer.base;
        log.last = transfer.base;
        return;
      }
      case 'shard':
        throw new Error('unexpected snapshot entry in the log');
    }
  }

  copy(): ShadowNode {
    const copy = new ShadowNode();
    for (const [number, log] of this.shards) copy.shards.set(number, log.copy());
    return copy;
  }
}

/** Identifies an entry by epoch, seq and content: equal names mean equal entries. */
export function nameOf({ epoch, seq, key, version, opId, isDelete, checksum }: WriteEntry): string {
  return `${epoch}.${seq} ${key}@${version} ${isDelete ? 'delete' : checksum} ${opId}`;
}
