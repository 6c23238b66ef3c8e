/**
 * Splits a container's log into lines; does no I/O. The engine cuts long lines into pieces and timestamps each piece,
 * so this rejoins the pieces and keeps only the first timestamp.
 */

/** The engine splits long lines into pieces of this size and timestamps each. */
const PIECE_BYTES = 16 * 1024;
const STAMP = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d) /;
const STAMP_BYTES_MAX = 40;
/** A longer line is cut, so that a stream without newlines cannot fill the memory. */
const LINE_BYTES_MAX = 256 * 1024;
const NEWLINE = 0x0a;

export class StampedLines {
  #partialLine = Buffer.alloc(0);

  /**
   * Adds `bytes` and returns the lines that are now complete. Each line has one leading timestamp and no newline. Set
   * `isEntry` if `bytes` is exactly one entry of the engine's log: a whole line, or one piece of a long line.
   */
  push(bytes: Uint8Array, isEntry: boolean): string[] {
    const lines: string[] = [];
    const chunk = Buffer.from(bytes);
    const startsEntry = isEntry && stampAt(chunk, 0) > 0;
    // The engine cuts a long line into pieces of PIECE_BYTES. If the buffered line ends in a shorter piece, it is
    // complete even without a newline, and the new entry starts another line.
    const endsBufferedLine = startsEntry && this.#partialLine.length > 0 && !endsInWholePiece(this.#partialLine);
    if (endsBufferedLine) lines.push(...this.end());
    this.#partialLine = Buffer.concat([this.#partialLine, chunk]);
    for (let end = this.#partialLine.indexOf(NEWLINE); end >= 0; end = this.#partialLine.indexOf(NEWLINE)) {
      lines.push(textOf(this.#partialLine.subarray(0, end)));
      this.#partialLine = this.#partialLine.subarray(end + 1);
    }
    if (this.#partialLine.length <= LINE_BYTES_MAX) return lines;
    // The buffered line is too long, so emit most of it now. Keep its last piece, so that the remainder also starts
    // with a timestamp. If the line has only one piece, emit all of it.
    const lastPieceAt = piecesOf(this.#partialLine).at(-1)?.from ?? 0;
    const cut = lastPieceAt > 0 ? lastPieceAt : this.#partialLine.length;
    lines.push(textOf(this.#partialLine.subarray(0, cut)));
    this.#partialLine = this.#partialLine.subarray(cut);
    return lines;
  }

  /** The unfinished last line, if there is one. */
  end(): string[] {
    const lastLine = this.#partialLine;
    this.#partialLine = Buffer.alloc(0);
    return lastLine.length === 0 ? [] : [textOf(lastLine)];
  }
}

/**
 * One of the pieces into which the engine cut a long line. `from` is the offset of the piece's timestamp in the line,
 * and `text` is the bytes after that timestamp.
 */
type Piece = { from: number; text: Buffer };

function piecesOf(line: Buffer): Piece[] {
  const pieces: Piece[] = [];
  for (let from = 0; from < line.length;) {
    const textFrom = from + stampAt(line, from);
    // Every piece but the last has exactly PIECE_BYTES of text, followed by the next piece's timestamp. If there is no
    // timestamp at that offset, this is the last piece.
    const isCut = stampAt(line, textFrom + PIECE_BYTES) > 0;
    const to = isCut ? textFrom + PIECE_BYTES : line.length;
    pieces.push({ from, text: line.subarray(textFrom, to) });
    from = to;
  }
  return pieces;
}

const endsInWholePiece = (line: Buffer) => piecesOf(line).at(-1)?.text.length === PIECE_BYTES;

/** Length of the timestamp at `at`; 0 if there is none. */
const stampAt = (line: Buffer, at: number): number =>
  STAMP.exec(line.toString('latin1', at, at + STAMP_BYTES_MAX))?.[0].length ?? 0;

/**
 * Decodes a line as UTF-8, keeping only its first timestamp. Joins the line's pieces before decoding, because the
 * engine may have cut it inside a multi-byte character.
 */
function textOf(line: Buffer): string {
  const stamp = line.subarray(0, stampAt(line, 0));
  const text = Buffer.concat([stamp, ...piecesOf(line).map((piece) => piece.text)]).toString('utf8');
  return text.endsWith('\r') ? text.slice(0, -1) : text;
}
