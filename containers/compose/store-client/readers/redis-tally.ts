/** Adds up the marks and numbers of the Redis keys that share a pattern. */
import type { MarkSearch } from './marks.ts';
import type { NamePatterns } from './name-patterns.ts';
import { isKeyName } from './reader.ts';
import type { Send } from './redis-connection.ts';
import { readValue, type Element, type StoredKey } from './redis-values.ts';

const DECIMAL = /^-?\d{1,20}(\.\d{1,20})?(e[-+]?\d{1,3})?$/;
const COLLECTIONS = new Set(['list', 'set', 'zset', 'stream', 'hash']);
/** A hash with more numeric fields is a map from data to numbers, whose values are summed together. */
const FIELDS_MAX = 1_000;

const add = <Key>(sums: Map<Key, number>, key: Key, amount: number): void =>
  void sums.set(key, (sums.get(key) ?? 0) + amount);

export class PatternTally {
  readonly serials: number[] = [];
  /** By field. Null counts the keys or elements. */
  readonly numbers = new Map<string | null, number>();
  /** Whether a key that holds a mark has a TTL. */
  expires = false;
  readonly #pattern: string;
  readonly #search: MarkSearch;
  /** Null if only marks are wanted. */
  readonly #fields: NamePatterns | null;
  /** The numeric fields of the last hash, and their patterns. Most hashes of one pattern have the same fields. */
  #last = { names: [] as string[], fields: [] as string[] };

  constructor(pattern: string, search: MarkSearch, fields: NamePatterns | null) {
    this.#pattern = pattern;
    this.#search = search;
    this.#fields = fields;
  }

  async addKey(send: Send, stored: StoredKey): Promise<void> {
    const { key, type } = stored;
    // A hash such as `order:17` is one record, like a row. One such as `orders` has a record in each field.
    const isRecord = !COLLECTIONS.has(type) || (type === 'hash' && this.#pattern.endsWith('*'));
    // By element, because a scan may return one twice.
    const marked = new Map<string | number, number[]>();
    const sums = new Map<string, number>();
    let elements = 0;
    const visit = ({ id, text }: Element): void => {
      elements += 1;
      const serials = this.#search.serialsIn(id === null ? text : `${id} ${text}`);
      if (serials.length > 0) marked.set(id ?? elements, serials);
      if (this.#fields === null || type === 'list' || type === 'stream' || !DECIMAL.test(text)) return;
      if (type !== 'hash') add(sums, type === 'zset' ? 'score' : 'value', Number(text));
      else add(sums, sums.size < FIELDS_MAX ? (id ?? '') : '*', Number(text));
    };
    const restart = (): void => {
      marked.clear();
      elements = 0;
    };
    await readValue(send, stored, { visit, restart });

    const named = this.#search.serialsIn(key);
    if (this.#fields === null && marked.size + named.length === 0) return;
    const expires = (await send<number>('PTTL', key)) >= 0;
    const inValue = [...marked.values()].flat();
    const inName = named.filter((serial) => !inValue.includes(serial));
    for (const serial of [...(isRecord ? new Set(inValue) : inValue), ...inName]) this.serials.push(serial);
    this.expires ||= expires && inValue.length + inName.length > 0;
    if (expires || this.#fields === null) return;
    add(this.numbers, null, isRecord ? 1 : elements);
    const summed = [...sums].filter(([field]) => !isKeyName(field));
    const names = summed.map(([field]) => field);
    const fields = type === 'hash' ? this.#patternsOf(names, this.#fields) : names;
    for (const [index, [, sum]] of summed.entries()) add(this.numbers, fields[index] ?? '*', sum);
  }

  #patternsOf(names: string[], patterns: NamePatterns): string[] {
    if (names.some((name, index) => name !== this.#last.names[index]))
      this.#last = { names, fields: patterns.of(names) };
    return this.#last.fields;
  }
}
