/**
 * A simulated durable log that keeps its entries as objects instead of bytes. Entries are pending until a group commit
 * syncs them. A crash keeps all synced entries and a random prefix of the rest, because a disk may have written more
 * than it acknowledged.
 */
import type { SeededRandom } from '../../shared/algorithms/seeded-random.ts';
import { plainCopy } from './plain-copy.ts';
import type { World } from './world.ts';

export type DiskOptions = { syncMsMin: number; syncMsMean: number };

type Append<Entry> = { entries: readonly Entry[]; whenDurable(): void };

export class VirtualLog<Entry> {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #options: DiskOptions;
  /** Entries that are guaranteed to survive a restart. */
  durable: readonly Entry[] = [];
  /** The appends that the sync in progress will make durable; null if no sync is in progress. */
  #syncing: Append<Entry>[] | null = null;
  #pending: Append<Entry>[] = [];
  #stalledUntilMs = 0;
  /** Incremented at each crash, which invalidates syncs in flight. */
  #generation = 0;
  /** The newest durable snapshot. `durable` holds only the entries after it. */
  snapshot: unknown = null;
  #snapshotIndex = 0;
  isFull = false;
  /** Called with entries as they become durable, including unsynced ones that survive a crash. */
  onDurable: (entries: readonly Entry[]) => void = () => undefined;
  /** Called when the volume is lost. */
  onWiped: () => void = () => undefined;

  constructor(world: World, random: SeededRandom, options: DiskOptions) {
    this.#world = world;
    this.#random = random;
    this.#options = options;
  }

  /** Calls `whenDurable` once these entries and all before them are synced. */
  append(entries: readonly Entry[], whenDurable: () => void): void {
    const append = { entries: plainCopy(entries), whenDurable };
    // An empty append needs no new sync: it waits only for the entries before it, if there are any.
    if (entries.length > 0 || this.#pending.length > 0) this.#pending.push(append);
    else if (this.#syncing !== null) this.#syncing.push(append);
    else whenDurable();
    this.#sync();
  }

  /** Stalls the disk: no sync completes during the next `forMs`. */
  stall(forMs: number): void {
    this.#stalledUntilMs = this.#world.nowMs + forMs;
  }

  /**
   * Simulates a crash. The synced entries and a random prefix of the unsynced ones survive. No pending `whenDurable` is
   * called.
   */
  crash(): void {
    const unsynced = this.#unsynced;
    this.#makeDurable(unsynced.slice(0, this.#random.integer(unsynced.length + 1)));
    this.#syncing = null;
    this.#pending = [];
    this.#generation += 1;
  }

  /** Simulates the loss of the volume: erases all entries and the snapshot. */
  wipe(): void {
    this.crash();
    this.durable = [];
    this.snapshot = null;
    this.#snapshotIndex = 0;
    this.onWiped();
  }

  /** Index of the last entry known to be durable; entries are numbered from 1. */
  get lastIndex(): number {
    return this.#snapshotIndex + this.durable.length;
  }

  /** Index of the last entry appended, durable or not. */
  get appendedIndex(): number {
    return this.lastIndex + this.#unsynced.length;
  }

  get #unsynced(): Entry[] {
    return [...(this.#syncing ?? []), ...this.#pending].flatMap(({ entries }) => entries);
  }

  /** Writes a snapshot of all entries up to `index` after a delay; a crash before then discards it. */
  writeSnapshot(index: number, snapshot: unknown): void {
    const copy = plainCopy(snapshot);
    const delayMs = 2 * this.#options.syncMsMin + this.#random.exponential(4 * this.#options.syncMsMean);
    this.#later(delayMs, () => {
      // A newer snapshot has completed in the meantime.
      if (index <= this.#snapshotIndex) return;
      this.snapshot = copy;
      this.durable = this.durable.slice(index - this.#snapshotIndex);
      this.#snapshotIndex = index;
    });
  }

  #makeDurable(entries: readonly Entry[]): void {
    this.durable = [...this.durable, ...entries];
    if (entries.length > 0) this.onDurable(entries);
  }

  #sync(): void {
    if (this.#syncing !== null || this.#pending.length === 0) return;
    this.#syncing = this.#pending;
    this.#pending = [];
    const delayMs = this.#options.syncMsMin + this.#random.exponential(this.#options.syncMsMean);
    this.#later(delayMs, () => this.#finishSync());
  }

  /** Calls `run` after `delayMs` or the end of a stall, whichever is later, unless the node crashes first. */
  #later(delayMs: number, run: () => void): void {
    const generation = this.#generation;
    this.#world.schedule(Math.max(delayMs, this.#stalledUntilMs - this.#world.nowMs), () => {
      if (generation === this.#generation) run();
    });
  }

  #finishSync(): void {
    if (this.#stalledUntilMs > this.#world.nowMs) {
      this.#later(0, () => this.#finishSync());
      return;
    }
    const done = this.#syncing ?? [];
    this.#makeDurable(done.flatMap(({ entries }) => entries));
    this.#syncing = null;
    const generation = this.#generation;
    for (const { whenDurable } of done) {
      // A callback may crash the node, which cancels the remaining ones.
      if (generation !== this.#generation) return;
      whenDurable();
    }
    this.#sync();
  }
}
