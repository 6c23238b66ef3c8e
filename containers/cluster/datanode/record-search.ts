/** Finds text in the keys and values of records, ignoring case and accents. */
import { isUtf8 } from 'node:buffer';
import { foldText } from '../algorithms/fold-text.ts';
import type { WriteEntry } from '../protocol/record-codec.ts';

/**
 * How much a datanode searches for one page. The scan blocks its event loop, so an unbounded one would delay
 * heartbeats until the node is declared dead.
 */
export const SEARCH_BYTES_MAX = 4 * 1024 * 1024;
/** The fixed cost of searching one record, in bytes of value that take as long. */
const RECORD_COST_BYTES = 128;

export const searchCostOf = (entry: WriteEntry): number => RECORD_COST_BYTES + entry.valueBytes;

const decoder = new TextDecoder();

/** A lower-case sigma depends on its place in the word, which a search term may not share. */
const comparable = (text: string): string => foldText(text).replaceAll('ς', 'σ');

/** The text of a value; empty for binary data. Many JSON writers escape `ü` as `\u00fc`. */
function textOf({ value, contentType }: WriteEntry): string {
  if (!isUtf8(value)) return '';
  const text = decoder.decode(value);
  if (!/json/i.test(contentType)) return text;
  return text.replaceAll(
    /\\(?:u([\da-f]{4})|([\\/"]))/gi,
    (_, code?: string, plain?: string) => plain ?? String.fromCharCode(Number.parseInt(code ?? '', 16)),
  );
}

/** Each word may be anywhere in the key or the value. */
export function recordMatcher(search: string): (entry: WriteEntry) => boolean {
  const words = comparable(search).split(/\s+/);
  return (entry) => {
    const text = comparable(`${entry.key} ${textOf(entry)}`);
    return words.every((word) => text.includes(word));
  };
}
