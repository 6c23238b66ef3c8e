/** Detects and decodes the encoding of text files: Unicode or a legacy code page. */

export const FILE_ENCODINGS = [
  'utf-8',
  'utf-16le',
  'utf-16be',
  'windows-1252',
  'windows-1250',
  'windows-1251',
  'windows-1253',
  'windows-1254',
  'windows-1255',
  'windows-1256',
  'windows-1257',
  'windows-1258',
  'windows-874',
  'shift_jis',
  'euc-jp',
  'gb18030',
  'big5',
  'euc-kr',
  'koi8-r',
  'macintosh',
] as const;
export type FileEncoding = (typeof FILE_ENCODINGS)[number];

/**
 * Detects a file's encoding from its byte order mark. Without one, UTF-16 is recognised by its zero bytes and UTF-8 by
 * being valid throughout. Anything else is guessed to be Windows-1252 with `isCertain` false, and the caller must show
 * the guess to the user.
 */
export function detectEncoding(bytes: Uint8Array): { encoding: FileEncoding; isCertain: boolean } {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return { encoding: 'utf-16le', isCertain: true };
  if (first === 0xfe && second === 0xff) return { encoding: 'utf-16be', isCertain: true };
  // In UTF-16, a header row in Latin letters has a zero in every other byte.
  if (first === 0 && second !== 0 && bytes[2] === 0) return { encoding: 'utf-16be', isCertain: true };
  if (first !== 0 && second === 0 && bytes[3] === 0) return { encoding: 'utf-16le', isCertain: true };
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    return { encoding: 'utf-8', isCertain: true };
  } catch {
    return { encoding: 'windows-1252', isCertain: false };
  }
}

/** First bytes of ZIP archives (xlsx, ods) and of Microsoft's compound files (xls). */
const WORKBOOKS = [
  [0x50, 0x4b, 0x03, 0x04],
  [0xd0, 0xcf, 0x11, 0xe0],
];
export const isWorkbook = (bytes: Uint8Array): boolean =>
  WORKBOOKS.some((start) => start.every((byte, at) => bytes[at] === byte));

/** Returns the text around the first non-ASCII character, so that the user can check the encoding. */
export const sampleOf = (text: string): string => /.{0,20}[^\p{ASCII}].{0,20}/u.exec(text)?.[0].trim() ?? '';

/** The text of a file, without a byte order mark. */
export const decodeText = (bytes: Uint8Array, encoding: FileEncoding): string =>
  new TextDecoder(encoding).decode(bytes);
