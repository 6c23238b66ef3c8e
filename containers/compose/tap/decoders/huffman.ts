/** Decodes the ASCII subset of HPACK's Huffman code (RFC 7541, appendix B). Pure. */

/**
 * The characters, grouped by the length of their code in bits. Within a group, each character's code is one higher than
 * the previous character's (a canonical Huffman code).
 */
const BY_LENGTH: readonly (readonly [bits: number, characters: string])[] = [
  [5, '012aceiost'],
  [6, ' %-./3456789=A_bdfghlmnpru'],
  [7, ':BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz'],
  [8, '&*,;XZ'],
  [10, '!"()?'],
  [11, "'+|"],
  [12, '#>'],
  [13, '\0$@[]~'],
  [14, '^}'],
  [15, '<`{'],
];
const BITS_MAX = 15;

/** Each character, keyed by its code's length and value (see `keyOf`). */
const CODES = new Map<number, string>();
let code = 0;
let length = 0;
for (const [bits, characters] of BY_LENGTH) {
  code *= 2 ** (bits - length);
  length = bits;
  for (const character of characters) CODES.set(keyOf(bits, code++), character);
}

function keyOf(bits: number, value: number): number {
  return bits * 2 ** BITS_MAX + value;
}

/** Decodes a Huffman-coded string, up to the first character that is not in `BY_LENGTH`. */
export function decodeHuffman(bytes: Uint8Array): string {
  let text = '';
  let bits = 0;
  let value = 0;
  for (const byte of bytes) {
    for (let at = 7; at >= 0; at -= 1) {
      bits += 1;
      value = value * 2 + ((byte >> at) & 1);
      const character = CODES.get(keyOf(bits, value));
      if (character !== undefined) {
        text += character;
        [bits, value] = [0, 0];
      } else if (bits === BITS_MAX) return text;
    }
  }
  return text;
}
