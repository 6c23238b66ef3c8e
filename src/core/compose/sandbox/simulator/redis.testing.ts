/** A Redis with strings, lists and expiry. */
import type { Cell, Row, RowChange } from '#protocol/store-changes.ts';
import type { Clock } from '../host.ts';

type Entry = { value: Cell | Cell[]; endMs: number };
/** A saved key keeps the time that it had left. */
export type Keys = Map<string, Entry>;

export const REDIS = 'redis';

function rowsOf(key: string, entry: Entry | undefined): Row[] {
  if (entry === undefined) return [];
  const [{ value }, expires] = [entry, entry.endMs < Infinity];
  return Array.isArray(value)
    ? value.map((item, index) => ({ key, index, value: item, expires }))
    : [{ key, value, expires }];
}

export class Redis {
  readonly #clock: Clock;
  #keys: Keys = new Map();
  /** Each takes an item that is pushed, unless its client has gone. */
  readonly #waiters: (() => boolean)[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get(key: string): Entry['value'] {
    const entry = this.#keys.get(key);
    return entry && entry.endMs > this.#clock.now() ? entry.value : null;
  }

  set(key: string, value: Entry['value'], ttlMs = Infinity): void {
    this.#keys.set(key, { value, endMs: this.#clock.now() + ttlMs });
  }

  delete(key: string): void {
    this.#keys.delete(key);
  }

  push(key: string, item: Cell): void {
    this.set(key, [this.get(key) ?? [], item].flat());
    while (this.#waiters.shift()?.() === false);
  }

  /** Blocks until the list has an item. */
  pop(key: string, isAlive: () => boolean): Promise<Cell> {
    return new Promise((resolve) => {
      const take = (): boolean => {
        const [first, ...rest] = [this.get(key) ?? []].flat();
        if (first === undefined || !isAlive()) return false;
        if (rest.length > 0) this.set(key, rest);
        else this.delete(key);
        resolve(first);
        return true;
      };
      if (!take()) this.#waiters.push(take);
    });
  }

  snapshot(): Keys {
    const nowMs = this.#clock.now();
    const live = [...this.#keys].filter(([, { endMs }]) => endMs > nowMs);
    return new Map(live.map(([key, { value, endMs }]) => [key, { value, endMs: endMs - nowMs }]));
  }

  restore(keys: Keys): void {
    this.#keys = new Map();
    for (const [key, { value, endMs }] of keys) this.set(key, value, endMs);
  }

  expire(withinMs: number): void {
    for (const [key, { endMs }] of this.snapshot()) if (endMs <= withinMs) this.delete(key);
  }

  changesSince(saved: Keys): RowChange[] {
    const present = this.snapshot();
    return [...new Set([...saved.keys(), ...present.keys()])].flatMap((key) => {
      const [old, now] = [rowsOf(key, saved.get(key)), rowsOf(key, present.get(key))];
      return Array.from({ length: Math.max(old.length, now.length) }, (_, index) => ({
        store: REDIS,
        table: key.replace(/:.*/, ':*'),
        key: Object.keys(old[index] ?? now[index] ?? {}).slice(0, -2),
        ttlMs: Math.max(saved.get(key)?.endMs ?? 0, present.get(key)?.endMs ?? 0),
        before: old[index] ?? null,
        after: now[index] ?? null,
      })).filter(({ before, after }) => JSON.stringify(before) !== JSON.stringify(after));
    });
  }
}
