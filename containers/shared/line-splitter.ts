/** Splits a byte stream into lines; chunks may end inside a line or a character. */
import { StringDecoder } from 'node:string_decoder';

/**
 * An unfinished line is emitted once it exceeds this length, so that a stream without newlines cannot fill the memory.
 */
const LINE_LENGTH_MAX = 64 * 1024;

export class LineSplitter {
  readonly #lengthMax: number;
  readonly #decoder = new StringDecoder('utf8');
  #partialLine = '';

  constructor(lengthMax = LINE_LENGTH_MAX) {
    this.#lengthMax = lengthMax;
  }

  /** The lines that `chunk` completes, without their newlines. */
  push(chunk: Uint8Array): string[] {
    const lines = (this.#partialLine + this.#decoder.write(chunk)).split('\n');
    this.#partialLine = lines.pop() ?? '';
    if (this.#partialLine.length > this.#lengthMax) {
      lines.push(this.#partialLine);
      this.#partialLine = '';
    }
    return lines.map((line) => (line.endsWith('\r') ? line.slice(0, -1) : line));
  }

  /** The unfinished last line, if there is one. */
  end(): string[] {
    const lastLine = this.#partialLine + this.#decoder.end();
    this.#partialLine = '';
    return lastLine === '' ? [] : [lastLine];
  }
}

/** The JSON object in a line; null when there is none. */
export function parseJsonLine(line: string): object | null {
  try {
    const parsed: unknown = JSON.parse(line);
    return typeof parsed === 'object' ? parsed : null;
  } catch {
    return null;
  }
}
