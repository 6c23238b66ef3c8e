/** Keeps each distinct content of a file once, in one file of its own. */
import { hash } from 'node:crypto';
import fs from 'node:fs';

/** The user's own containers write to the same disk. */
const SPARE_BYTES = 256e6;
const UNCHECKED_BYTES_MAX = 32e6;

/** Throws if the disk lacks the free space for `bytes`. */
export function checkRoom(folder: string, bytes: number): void {
  const { bavail, bsize } = fs.statfsSync(folder);
  if (bavail * bsize < bytes + SPARE_BYTES) throw new Error('Docker’s disk has no room for its saved states');
}

export class Contents {
  readonly #folder: string;
  readonly #fd: number;
  readonly #places = new Map<string, { offset: number; length: number }>();
  #length = 0;
  #checkedLength = 0;

  constructor(folder: string) {
    [this.#folder, this.#fd] = [folder, fs.openSync(`${folder}/contents`, 'w+')];
  }

  /** Returns the digest. */
  add(bytes: Buffer): string {
    const digest = `sha256:${hash('sha256', bytes).slice(0, 24)}`;
    if (this.#places.has(digest)) return digest;
    if (this.#length + bytes.length > this.#checkedLength) {
      checkRoom(this.#folder, bytes.length + UNCHECKED_BYTES_MAX);
      this.#checkedLength = this.#length + bytes.length + UNCHECKED_BYTES_MAX;
    }
    fs.writeFileSync(this.#fd, bytes);
    this.#places.set(digest, { offset: this.#length, length: bytes.length });
    this.#length += bytes.length;
    return digest;
  }

  /** Null for a digest that was not added. */
  get(digest: string): Buffer | null {
    const place = this.#places.get(digest);
    if (place === undefined) return null;
    const bytes = Buffer.allocUnsafe(place.length);
    fs.readSync(this.#fd, bytes, 0, place.length, place.offset);
    return bytes;
  }
}
