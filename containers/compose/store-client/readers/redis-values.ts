/** Reads the value of one Redis key, in pages of bounded size. */
import { Unreadable } from './reader.ts';
import type { Send } from './redis-connection.ts';

export type StoredKey = { key: string; type: string; bytes: number };

/** One part of a value. `id` is the field or member, and null where equal elements may occur. */
export type Element = { id: string | null; text: string };

type ValueVisitor = {
  visit(element: Element): void;
  /** Forgets the elements so far, because the value is read again. */
  restart(): void;
};

const PAGE_ELEMENTS = 1_000;
/** A larger value is read in small pages, because its elements may be large. */
const SMALL_VALUE_BYTES = 64 * 1024 * 1024;
const SMALL_PAGE_ELEMENTS = 100;
const STRING_PAGE_BYTES = 1024 * 1024;
/** Pages of a string overlap by more than the length of a mark. */
const STRING_OVERLAP_BYTES = 128;
const LIST_ATTEMPTS = 3;

type ValueReader = (send: Send, key: string, page: number, visitor: ValueVisitor) => Promise<void>;

const readString: ValueReader = async (send, key, _, { visit }) => {
  for (let start = 0; ; start += STRING_PAGE_BYTES - STRING_OVERLAP_BYTES) {
    const text = await send<string>('GETRANGE', key, start, start + STRING_PAGE_BYTES - 1);
    visit({ id: null, text });
    if (text.length < STRING_PAGE_BYTES) return;
  }
};

/** A change at the head shifts all indexes, so each page must begin with the last element of the one before. */
const readList: ValueReader = async (send, key, page, { visit, restart }) => {
  for (let attempt = 0; attempt < LIST_ATTEMPTS; attempt += 1) {
    for (let start = 0, last: string | undefined; ; start += page) {
      const elements = await send<string[]>('LRANGE', key, start, start + page);
      if (last !== undefined && elements[0] !== last) break;
      for (const element of last === undefined ? elements : elements.slice(1)) visit({ id: null, text: element });
      if (elements.length <= page) return;
      last = elements.at(-1);
    }
    restart();
  }
  throw new Unreadable('place', 'it kept changing while it was read');
};

const scanWith =
  (command: string, hasPairs: boolean): ValueReader =>
  async (send, key, page, { visit }) => {
    let cursor = '0';
    do {
      const [next, items] = await send<[string, string[]]>(command, key, cursor, 'COUNT', page);
      for (let index = 0; index < items.length; index += hasPairs ? 2 : 1)
        visit({ id: items[index] ?? '', text: hasPairs ? (items[index + 1] ?? '') : '' });
      cursor = next;
    } while (cursor !== '0');
  };

const readStream: ValueReader = async (send, key, page, { visit }) => {
  for (let start = '-'; ;) {
    const entries = await send<[string, string[]][]>('XRANGE', key, start, '+', 'COUNT', page);
    for (const [, fields] of entries) visit({ id: null, text: fields.join(' ') });
    if (entries.length < page) return;
    const [time, sequence = '0'] = (entries.at(-1)?.[0] ?? '').split('-');
    start = `${time}-${BigInt(sequence) + 1n}`;
  }
};

const readJson: ValueReader = async (send, key, _, { visit }) =>
  visit({ id: null, text: (await send<string | null>('JSON.GET', key)) ?? '' });

/** By the reply to `TYPE`. The types of other modules, such as Bloom filters, hold no text. */
const READERS: Record<string, ValueReader> = {
  string: readString,
  list: readList,
  set: scanWith('SSCAN', false),
  hash: scanWith('HSCAN', true),
  zset: scanWith('ZSCAN', true),
  stream: readStream,
  'ReJSON-RL': readJson,
};

export async function readValue(send: Send, { key, type, bytes }: StoredKey, visitor: ValueVisitor): Promise<void> {
  if (type === 'array') throw new Unreadable('place', 'Redis arrays are not supported');
  await READERS[type]?.(send, key, bytes > SMALL_VALUE_BYTES ? SMALL_PAGE_ELEMENTS : PAGE_ELEMENTS, visitor);
}
