/** Adds up the marks and numbers of the Redis keys that share a pattern. */
import type { FoundMarks } from '../../../shared/protocol/store-reading.ts';
import { MarkedRows } from './marked-rows.ts';
import type { MarkSearch } from './marks.ts';
import type { NamePatterns } from './name-patterns.ts';
import { isKeyName } from './reader.ts';
import { ReplyError, type Send } from './redis-connection.ts';
import { readValue, type Element, type StoredKey } from './redis-values.ts';

const DECIMAL = /^-?\d{1,20}(\.\d{1,20})?(e[-+]?\d{1,3})?$/;
const COLLECTIONS = new Set(['list', 'set', 'zset', 'stream', 'hash']);
/** A hash with more numeric fields is a map from data to numbers, whose values are summed together. */
const FIELDS_MAX = 1_000;

const add = <Key>(sums: Map<Key, number>, key: Key, amount: number): void =>
  void sums.set(key, (sums.get(key) ?? 0) + amount);

/** The fields of a job's hash in Bull and BullMQ, and in RQ. */
const JOB_FORMATS = [
  ['data', 'opts', 'timestamp'],
  ['data', 'origin', 'enqueued_at'],
];

/** For commands that older servers lack, or that the user may not run. */
const ifSupported = <Item>(reply: Promise<Item[]>): Promise<Item[]> =>
  reply.catch((error: unknown) => (error instanceof ReplyError ? [] : Promise.reject(error)));

/** The fields of a value that is a JSON object. */
function jsonFields(text: string): [string, unknown][] {
  try {
    return text.startsWith('{') ? Object.entries(JSON.parse(text) as object) : [];
  } catch {
    return [];
  }
}

export class PatternTally {
  readonly #rows = new MarkedRows();
  readonly serials = this.#rows.serials;
  /** By field. Null counts the keys or elements. */
  readonly numbers = new Map<string | null, number>();
  /** Whether a key that holds a mark has a TTL. */
  #expires = false;
  #hasFieldTtl: boolean | null = null;
  #isQueue = false;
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

  get found(): FoundMarks {
    return {
      ...this.#rows.found,
      expires: this.#expires || this.#hasFieldTtl === true,
      ...(this.#isQueue && { isQueue: true }),
    };
  }

  async addKey(send: Send, stored: StoredKey): Promise<void> {
    const { key, type } = stored;
    // A hash such as `order:17` is one record, like a row. One such as `orders` has a record in each field.
    const isRecord = !COLLECTIONS.has(type) || (type === 'hash' && this.#pattern.endsWith('*'));
    // By element, because a scan may return one twice.
    const marked = new Map<string | number, number[]>();
    const sums = new Map<string, number>();
    const record: Element[] = [];
    let elements = 0;
    const visit = ({ id, text }: Element): void => {
      elements += 1;
      if (isRecord && elements <= (id === null ? 1 : FIELDS_MAX)) record.push({ id, text });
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
    // The fields of a record may each quote its mark.
    const serials = [...(isRecord && marked.size > 1 ? new Set(inValue) : inValue), ...inName];
    const fieldsOf = () =>
      record.flatMap(({ id, text }) => {
        const decoded = Buffer.from(text, 'latin1').toString();
        return id === null ? jsonFields(decoded) : [[id, decoded] as [string, unknown]];
      });
    this.#rows.add(serials, isRecord ? fieldsOf : undefined);
    if (serials.length > 0) {
      this.#expires ||= expires;
      await this.#classify(send, stored, record, [...marked.keys()].at(-1));
    }
    if (expires || this.#fields === null) return;
    add(this.numbers, null, isRecord ? 1 : elements);
    const summed = [...sums].filter(([field]) => !isKeyName(field));
    const names = summed.map(([field]) => field);
    const fields = type === 'hash' ? this.#patternsOf(names, this.#fields) : names;
    for (const [index, [, sum]] of summed.entries()) add(this.numbers, fields[index] ?? '*', sum);
  }

  /** Notes whether a key with marks is kept for consumers, and whether its marked field has a TTL of its own. */
  async #classify(
    send: Send,
    { key, type }: StoredKey,
    record: readonly Element[],
    field?: string | number,
  ): Promise<void> {
    const isJob = JOB_FORMATS.some((format) => format.every((name) => record.some(({ id }) => id === name)));
    const groups = type === 'stream' ? await ifSupported(send<unknown[]>('XINFO', 'GROUPS', key)) : [];
    this.#isQueue ||= isJob || groups.length > 0;
    if (type !== 'hash' || field === undefined || this.#hasFieldTtl !== null) return;
    // One hash stands for its pattern, because a server before 7.4 counts each such call as an error.
    this.#hasFieldTtl = false;
    const [ttl = -1] = await ifSupported(send<number[]>('HPTTL', key, 'FIELDS', 1, field));
    this.#hasFieldTtl = ttl >= 0;
  }

  #patternsOf(names: string[], patterns: NamePatterns): string[] {
    if (names.some((name, index) => name !== this.#last.names[index]))
      this.#last = { names, fields: patterns.of(names) };
    return this.#last.fields;
  }
}
