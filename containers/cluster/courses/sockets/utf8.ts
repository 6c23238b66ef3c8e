/** Finds places at which UTF-8 can be cut without breaking a character. */

const LEAD_LENGTHS: readonly [mask: number, lead: number, length: number][] = [
  [0xe0, 0xc0, 2],
  [0xf0, 0xe0, 3],
  [0xf8, 0xf0, 4],
];

/**
 * Returns the number of bytes of an incomplete character at the end. 0 when there is none, or when the bytes are not
 * UTF-8.
 */
export function unfinishedBytes(bytes: Uint8Array): number {
  for (let back = 1; back <= Math.min(3, bytes.length); back++) {
    const byte = bytes[bytes.length - back] ?? 0;
    // Skip continuation bytes until the character's first byte.
    if ((byte & 0xc0) === 0x80) continue;
    const length = LEAD_LENGTHS.find(([mask, lead]) => (byte & mask) === lead)?.[2] ?? 1;
    return length > back ? back : 0;
  }
  return 0;
}

/** Returns the longest prefix of at most `limit` bytes that does not split a character. */
export function cutAt(bytes: Uint8Array, limit: number): Uint8Array {
  const piece = bytes.subarray(0, limit);
  return bytes.length > limit ? piece.subarray(0, piece.length - unfinishedBytes(piece)) : piece;
}

const strict = new TextDecoder('utf-8', { fatal: true });

export function isText(bytes: Uint8Array): boolean {
  try {
    strict.decode(bytes);
    return true;
  } catch {
    return false;
  }
}
