/** Decompresses the start of a raw Snappy block, which MongoDB uses between the members of a replica set. Pure. */

const LITERAL = 0;
/**
 * The longest literal whose length fits in its tag byte. For a longer one, the tag says how many length bytes follow.
 */
const INLINE_LENGTH_MAX = 60;

/** Decompresses up to `bytesMax` bytes, or fewer if the input is truncated. Returns null if the input is invalid. */
export function decompressSnappy(input: Uint8Array, bytesMax: number): Uint8Array | null {
  const output = Buffer.allocUnsafe(bytesMax);
  let at = 0;
  const littleEndian = (bytes: number): number => {
    let value = 0;
    for (let index = 0; index < bytes; index += 1) value += (input[at++] ?? 0) * 256 ** index;
    return value;
  };
  // Skip the uncompressed length, a varint.
  while ((input[at] ?? 0) >= 128) at += 1;
  at += 1;
  let written = 0;
  while (at < input.length && written < bytesMax) {
    const tag = littleEndian(1);
    const [type, tagLength] = [tag & 3, (tag >> 2) + 1];
    if (type === LITERAL) {
      const length = tagLength <= INLINE_LENGTH_MAX ? tagLength : littleEndian(tagLength - INLINE_LENGTH_MAX) + 1;
      const literal = input.subarray(at, at + Math.min(length, bytesMax - written));
      output.set(literal, written);
      written += literal.length;
      at += length;
      continue;
    }
    // The other types copy earlier output, with an offset of one, two or four bytes.
    const length = type === 1 ? ((tag >> 2) & 7) + 4 : tagLength;
    const offset = type === 1 ? (tag >> 5) * 256 + littleEndian(1) : littleEndian(type === 2 ? 2 : 4);
    if (at > input.length) break;
    if (offset === 0 || offset > written) return null;
    for (const until = Math.min(bytesMax, written + length); written < until; written += 1)
      output[written] = output[written - offset] ?? 0;
  }
  return output.subarray(0, written);
}
