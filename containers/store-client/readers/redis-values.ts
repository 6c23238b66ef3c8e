/** Reads the value of one Redis key, in pages of bounded size. Text is Latin-1, so that every byte is kept. */
import { Unreadable } from './reader.ts';

/** Sends a command. Strings in the reply are buffers. */
export type Send = <Reply>(command: string, ...words: (string | number | Buffer)[]) => Promise<Reply>;

/** One part of a value. `id` is the field or member, and null where equal elements may occur. */
export type Element = { id: string | null; text: string };

export type ValueVisitor = {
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

const textOf = (reply: Buffer | null | undefined): string => reply?.toString('latin1') ?? '';

type ValueReader = (send: Send, key: Buffer, page: number, visitor: ValueVisitor) => Promise<void>;

const readString: ValueReader = async (send, key, _, { visit }) => {
  for (let start = 0; ; start += STRING_PAGE_BYTES - STRING_OVERLAP_BYTES) {
    const bytes = await send<Buffer>('GETRANGE', key, start, start + STRING_PAGE_BYTES - 1);
    visit({ id: null, text: textOf(bytes) });
    if (bytes.length < STRING_PAGE_BYTES) return;
  }
};

/** A change at the head shifts all indexes, so each page must begin with the last element of the one before. */
const readList: ValueReader = async (send, key, page, { visit, restart }) => {
  for (let attempt = 0; attempt < LIST_ATTEMPTS; attempt += 1) {
    for (let start = 0, last: Buffer | undefined; ; start += page) {
      const elements = await send<Buffer[]>('LRANGE', key, start, start + page);
      if (last !== undefined && elements[0]?.equals(last) !== true) break;
      for (const element of last === undefined ? elements : elements.slice(1))
        visit({ id: null, text: textOf(element) });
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
      const [next, items] = await send<[Buffer, Buffer[]]>(command, key, cursor, 'COUNT', page);
      for (let index = 0; index < items.length; index += hasPairs ? 2 : 1)
        visit({ id: textOf(items[index]), text: hasPairs ? textOf(items[index + 1]) : '' });
      cursor = textOf(next);
    } while (cursor !== '0');
  };

const readStream: ValueReader = async (send, key, page, { visit }) => {
  for (let start = '-'; ;) {
    const entries = await send<[Buffer, Buffer[]][]>('XRANGE', key, start, '+', 'COUNT', page);
    for (const [, fields] of entries) visit({ id: null, text: fields.map(textOf).join(' ') });
    if (entries.length < page) return;
    const [time, sequence = '0'] = textOf(entries.at(-1)?.[0]).split('-');
    start = `${time}-${BigInt(sequence) + 1n}`;
  }
};

const readJson: ValueReader = async (send, key, _, { visit }) =>
  visit({ id: null, text: textOf(await send<Buffer | null>('JSON.GET', key)) });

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

export async function readValue(
  send: Send,
  { key, type, bytes }: { key: Buffer; type: string; bytes: number },
  visitor: ValueVisitor,
): Promise<void> {
  await READERS[type]?.(send, key, bytes > SMALL_VALUE_BYTES ? SMALL_PAGE_ELEMENTS : PAGE_ELEMENTS, visitor);
}
