/** Converts record values between bytes, text and Base64. The window and the panel exchange them as Base64. */

export function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  const binary = atob(base64);
  const bytes = new Uint8Array(binary.length);
  for (let at = 0; at < binary.length; at++) bytes[at] = binary.charCodeAt(at);
  return bytes;
}

/** Limits the number of arguments of one `String.fromCharCode` call. */
const CHUNK_BYTES = 8_192;

export function base64Of(bytes: Uint8Array): string {
  let binary = '';
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
    binary += String.fromCharCode(...bytes.subarray(at, at + CHUNK_BYTES));
  return btoa(binary);
}

const TEXT_CONTROL_BYTES: ReadonlySet<number> = new Set([9, 10, 13]);

/** Decodes UTF-8 text; null for binary data (invalid UTF-8, or control characters other than tab and line breaks). */
export function textOf(bytes: Uint8Array): string | null {
  if (bytes.some((byte) => byte < 0x20 && !TEXT_CONTROL_BYTES.has(byte))) return null;
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
}

export function isJsonType(contentType: string): boolean {
  return /^application\/(?:[\w.-]+\+)?json\b/i.test(contentType);
}

/**
 * Formats `count` rows of a hex dump, starting at row `first`. Each row shows the offset and sixteen bytes, in
 * hexadecimal and as characters.
 */
export function hexRows(bytes: Uint8Array, first: number, count: number): string[] {
  const rows: string[] = [];
  for (let at = first * 16; at < Math.min(bytes.length, (first + count) * 16); at += 16) {
    const part = [...bytes.subarray(at, at + 16)];
    const hex = part.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const characters = part.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·')).join('');
    rows.push(`${at.toString(16).padStart(5, '0')}  ${hex.padEnd(47)}  ${characters}`);
  }
  return rows;
}
