/**
 * A Map for frequent inserts and deletes that avoids long GC pauses. When a V8 Map rehashes, the old table keeps its
 * entries and points to the new one. Once an old table is promoted to the old generation, all later tables and their
 * entries survive until the next major GC, and minor GCs take 20 ms instead of 1. To prevent that, this class copies
 * its entries to a fresh Map before a rehash is due.
 */
const DELETIONS_MIN = 32;

/** Iterates in insertion order. Entries added during an iteration may be missed. */
export class ChurnMap<Key, Value> implements ReadonlyMap<Key, Value> {
  #entries = new Map<Key, Value>();
  #deletions = 0;

  get size(): number {
    return this.#entries.size;
  }

  get(key: Key): Value | undefined {
    return this.#entries.get(key);
  }

  has(key: Key): boolean {
    return this.#entries.has(key);
  }

  set(key: Key, value: Value): this {
    if (this.#deletions > DELETIONS_MIN && this.#deletions > this.#entries.size) {
      this.#entries = new Map(this.#entries);
      this.#deletions = 0;
    }
    this.#entries.set(key, value);
    return this;
  }

  delete(key: Key): boolean {
    if (!this.#entries.delete(key)) return false;
    this.#deletions++;
    return true;
  }

  clear(): void {
    this.#entries = new Map();
    this.#deletions = 0;
  }

  keys(): MapIterator<Key> {
    return this.#entries.keys();
  }

  values(): MapIterator<Value> {
    return this.#entries.values();
  }

  entries(): MapIterator<[Key, Value]> {
    return this.#entries.entries();
  }

  [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.#entries.entries();
  }

  forEach(visit: (value: Value, key: Key, map: ReadonlyMap<Key, Value>) => void): void {
    for (const [key, value] of this.#entries) visit(value, key, this);
  }
}
