/**
 * Spill file for task payloads that do not fit in memory during replay. The payloads are also in the log and snapshots,
 * so this file only has to last as long as the process.
 */
import { openSync, readSync, writeSync } from 'node:fs';

/** Placeholder for a string in the spill file. Serializing it with `JSON.stringify` reads the string back from disk. */
export type StoredText = { toJSON(): string };

export class OverflowFile {
  readonly #path: string;
  #descriptor: number | null = null;
  #length = 0;

  constructor(path: string) {
    this.#path = path;
  }

  /** Stores a text and returns its placeholder, or the text itself when the disk is full. */
  readonly store = (text: string): string | StoredText => {
    const bytes = Buffer.from(text, 'utf8');
    const offset = this.#length;
    try {
      this.#descriptor ??= openSync(this.#path, 'w+', 0o600);
      for (let at = 0; at < bytes.length;) at += writeSync(this.#descriptor, bytes, at, bytes.length - at, offset + at);
    } catch {
      return text;
    }
    this.#length += bytes.length;
    const { length } = bytes;
    return { toJSON: () => this.#read(offset, length) };
  };

  #read(offset: number, length: number): string {
    const bytes = Buffer.allocUnsafe(length);
    if (this.#descriptor === null) throw new Error('the overflow file is closed');
    for (let at = 0; at < length;) {
      const read = readSync(this.#descriptor, bytes, at, length - at, offset + at);
      if (read === 0) throw new Error(`the overflow file ends before ${offset + length}`);
      at += read;
    }
    return bytes.toString('utf8');
  }
}
