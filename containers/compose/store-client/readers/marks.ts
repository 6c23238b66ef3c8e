/** Finds a run's marks in text: as they are, in any case, or inside base64. */
import { SERIAL_DIGITS } from '../../../shared/protocol/store-reading.ts';

const BITS_PER_BASE64_CHARACTER = 6;
/** Characters that a mark can become in either base64 alphabet. */
const BASE64_CHARACTER = '[A-Za-z0-9+/_-]';

/** A row with fewer different marks may hold an old and a new value. */
const COLLECTION_MARKS = 3;

/** How the prefix looks in base64 when `offset` bytes precede it in its group of three. */
type Encoding = { offset: number; start: number; needle: string; serialLength: number };

function encodingOf(prefix: string, offset: number): Encoding {
  const charactersOf = (bytes: number) => (bytes * 8) / BITS_PER_BASE64_CHARACTER;
  // The characters at both ends also depend on the neighbouring bytes.
  const [start, end] = [Math.ceil(charactersOf(offset)), Math.floor(charactersOf(offset + prefix.length))];
  const needle = Buffer.from(' '.repeat(offset) + prefix)
    .toString('base64')
    .slice(start, end);
  return { offset, start, needle, serialLength: Math.ceil(charactersOf(offset + prefix.length + SERIAL_DIGITS)) - end };
}

export class MarkSearch {
  readonly prefix: string;
  /** Base64 that holds a mark contains one of these, with this case. They consist of letters and digits. */
  readonly encodedPrefixes: string[];
  /** A regular expression, valid in PostgreSQL too, whose matches are all that `serialsIn` needs of a text. */
  readonly pattern: string;
  readonly #encodings: Encoding[];
  readonly #expression: RegExp;

  constructor(prefix: string) {
    if (!/^[a-z0-9]+$/.test(prefix)) throw new Error('a prefix consists of lower-case letters and digits');
    this.prefix = prefix;
    this.#encodings = [0, 1, 2].map((offset) => encodingOf(prefix, offset));
    this.encodedPrefixes = this.#encodings.map(({ needle }) => needle);
    const plain = prefix.replace(/[a-z]/g, (letter) => `[${letter}${letter.toUpperCase()}]`);
    const encoded = this.#encodings.map(({ needle, serialLength }) => `${needle}${BASE64_CHARACTER}{${serialLength}}`);
    this.pattern = [`${plain}[0-9]{${SERIAL_DIGITS}}`, ...encoded].join('|');
    this.#expression = new RegExp(this.pattern, 'g');
  }

  /**
   * The serial numbers of the marks in one row's text. A row of one write may quote its mark anywhere, so that counts once.
   * In a row that collects writes, as in an array, each append counts. Bytes are passed as Latin-1.
   */
  serialsIn(text: string): number[] {
    const matches = text.match(this.#expression);
    if (matches === null) return [];
    const copies = Map.groupBy(
      matches.flatMap((match) => this.#serialOf(match) ?? []),
      (serial) => serial,
    );
    if (copies.size < COLLECTION_MARKS) return [...copies.keys()];
    const perAppend = [...copies.values()].reduce((least, { length }) => Math.min(least, length), Infinity);
    return [...copies.values()].flatMap((group) => group.slice(0, group.length / perAppend));
  }

  /** Where in the text a mark may begin. */
  positionsIn(text: string): number[] {
    return Array.from(text.matchAll(this.#expression), ({ index }) => index);
  }

  #serialOf(match: string): number | null {
    const encoding = this.#encodings.find(({ needle }) => match.startsWith(needle));
    const isPlain = match.toLowerCase().startsWith(this.prefix);
    const mark =
      isPlain || encoding === undefined
        ? match
        : Buffer.from('A'.repeat(encoding.start) + match, 'base64').toString('latin1', encoding.offset);
    const digits = mark.slice(this.prefix.length, this.prefix.length + SERIAL_DIGITS);
    // A needle leaves out the prefix's last bits, and a match its first ones.
    const isMark = (isPlain || mark.slice(1).startsWith(this.prefix.slice(1))) && /^\d+$/.test(digits);
    return isMark ? Number(digits) : null;
  }
}
