/**
 * Splits a TCP byte stream into lines of text, regardless of packet boundaries. Strips the NUL terminator that C
 * programs send and the byte order mark that C# programs send.
 */

export type InputLine =
  | { kind: 'text'; text: string; encoding: 'utf8' | 'latin1' }
  /** A line that exceeded the length limit. Input is skipped up to the next newline. */
  | { kind: 'too-long' }
  /** Binary data: a line that is not valid UTF-8 and contains control codes. */
  | { kind: 'no-text' };

export const NEWLINE = 0x0a;
const RETURN = 0x0d;
const BOM = '\ufeff';
/** Whether a byte is a control code (other than tab), which marks a line as binary data. */
const isBinary = (byte: number): boolean => byte < 0x20 && byte !== 0x09;
const SHOWN_BYTES_MAX = 40;

export class TextLineSplitter {
  readonly #bytesMax: number;
  readonly #decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  #parts: Uint8Array[] = [];
  /** Number of buffered bytes of an unfinished line. */
  heldBytes = 0;
  /** True while skipping the rest of a line that was reported as too long. */
  #skipping = false;
  /**
   * True after `end()` returned a line without its newline. If the newline arrives later, it is skipped instead of
   * producing an empty line.
   */
  #wasFlushed = false;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Appends bytes and returns the lines that they complete. */
  take(bytes: Uint8Array): InputLine[] {
    const lines: InputLine[] = [];
    let from = 0;
    for (let at = bytes.indexOf(NEWLINE); at >= 0; at = bytes.indexOf(NEWLINE, from)) {
      this.#buffer(bytes.subarray(from, at), lines);
      const line = this.#skipping ? null : this.#decode();
      const isLateNewline = this.#wasFlushed && line?.kind === 'text' && line.text === '';
      if (line !== null && !isLateNewline) lines.push(line);
      this.#skipping = false;
      this.#wasFlushed = false;
      from = at + 1;
    }
    this.#buffer(bytes.subarray(from), lines);
    return lines;
  }

  /** Whether a line is unfinished, including one that is being skipped. */
  get isWithinLine(): boolean {
    return this.heldBytes > 0 || this.#skipping;
  }

  /** Flushes an unfinished line, because the input has ended or paused. */
  end(): InputLine[] {
    this.#wasFlushed = this.isWithinLine;
    this.#skipping = false;
    return this.heldBytes > 0 ? [this.#decode()] : [];
  }

  /** Returns the beginning of the unfinished line. */
  beginning(): string {
    return Buffer.concat(this.#parts).toString('utf8', 0, SHOWN_BYTES_MAX);
  }

  #buffer(chunk: Uint8Array, lines: InputLine[]): void {
    // Skip NUL bytes at the start of a line. They are the C string terminator of the previous line.
    const bytes = this.heldBytes === 0 ? chunk.subarray(leadingZeros(chunk)) : chunk;
    if (this.#skipping || bytes.length === 0) return;
    this.heldBytes += bytes.length;
    if (this.heldBytes <= this.#bytesMax) {
      this.#parts.push(bytes);
      return;
    }
    lines.push({ kind: 'too-long' });
    this.#clear();
    this.#skipping = true;
  }

  #decode(): InputLine {
    const bytes = Buffer.concat(this.#parts, this.heldBytes);
    this.#clear();
    let end = bytes.length;
    while (bytes[end - 1] === 0) end -= 1;
    if (bytes[end - 1] === RETURN) end -= 1;
    const line = bytes.subarray(0, end);
    try {
      const text = this.#decoder.decode(line);
      return { kind: 'text', text: text.startsWith(BOM) ? text.slice(1) : text, encoding: 'utf8' };
    } catch {
      return line.some(isBinary)
        ? { kind: 'no-text' }
        : { kind: 'text', text: line.toString('latin1'), encoding: 'latin1' };
    }
  }

  #clear(): void {
    this.#parts = [];
    this.heldBytes = 0;
  }
}

function leadingZeros(bytes: Uint8Array): number {
  let count = 0;
  while (bytes[count] === 0) count += 1;
  return count;
}
