/**
 * Splits one direction of a connection into length-prefixed frames. Its input is TCP segments, of which only a prefix
 * may have been captured. Each frame is returned once, as soon as its header and the requested part of its payload have
 * arrived; the rest of it is skipped. Pure.
 */

/** Lengths of the header and of the content. */
type FrameSize = { headerBytes: number; length: number };
/** A parsed header, plus the range `start` to `end` in `bytes` that holds the captured part of the frame's payload. */
export type Framed<Header> = Header & { bytes: Uint8Array; start: number; end: number };

type Framing<Header> = {
  /** Parses the header at `at`. Returns null if it is invalid, and `incomplete` if it extends past `end`. */
  headerAt(bytes: Uint8Array, at: number, end: number): Header | null | 'incomplete';
  /**
   * How many payload bytes the reader must collect, across segments if necessary, before it returns the frame. Default:
   * 0.
   */
  bufferedBytes?(header: Header): number;
  /**
   * Set if arbitrary bytes can look like a header in this protocol. The reader then parses each segment separately,
   * until a segment ends exactly on a frame boundary. That confirms the framing.
   */
  hasAmbiguousHeaders?: boolean;
};

const BUFFERED_BYTES_MAX = 65_536;
const NOTHING = new Uint8Array(0);

export class FrameReader<Header extends FrameSize> {
  /**
   * The latest segment's full length divided by its parsed length. A value above 1 means that frames may have been
   * missed.
   */
  extrapolation = 1;
  readonly #framing: Framing<Header>;
  /** Bytes of the last frame that are still to come. */
  #remaining = 0;
  /** Buffered start of a frame that continues in the next segment. */
  #partial = NOTHING;
  /** Whether the reader knows where the frame boundaries are. */
  #isSynchronized: boolean;

  constructor(framing: Framing<Header>) {
    this.#framing = framing;
    this.#isSynchronized = framing.hasAmbiguousHeaders !== true;
  }

  /** Whether the most recently returned frame continues in a later segment. */
  get isMidFrame(): boolean {
    return this.#remaining > 0;
  }

  /** Whether the latest segment ended inside a frame, even one that has not been returned yet. */
  get needsMore(): boolean {
    return this.#remaining > 0 || this.#partial.length > 0;
  }

  /** Discards the parser state after a gap in the capture or an invalid header. */
  miss(): void {
    this.#isSynchronized = this.#framing.hasAmbiguousHeaders !== true;
    this.#remaining = 0;
    this.#partial = NOTHING;
  }

  /** Resets the reader at the start of a connection, where the next segment is known to begin with a frame. */
  begin(): void {
    this.miss();
    this.#isSynchronized = true;
  }

  /**
   * Parses a segment and returns its frames. `length` is the segment's full length; bytes from `end` on were not
   * captured.
   */
  read(bytes: Uint8Array, start: number, end: number, length: number): Framed<Header>[] {
    if (this.#partial.length === 0) return this.#read(bytes, start, end, length);
    const joined = Buffer.concat([this.#partial, bytes.subarray(start, end)]);
    const partialBytes = this.#partial.length;
    this.#partial = NOTHING;
    return this.#read(joined, 0, joined.length, partialBytes + length);
  }

  #read(bytes: Uint8Array, start: number, end: number, length: number): Framed<Header>[] {
    const { headerAt, bufferedBytes } = this.#framing;
    const isFullyCaptured = end - start >= length;
    const frames: Framed<Header>[] = [];
    let at = start + this.#remaining;
    this.#remaining = 0;
    while (at < end) {
      const header = headerAt(bytes, at, end);
      if (header === null) {
        this.miss();
        break;
      }
      // The frame can be returned once all bytes up to this offset have arrived. An incomplete header needs at least
      // one more byte.
      const neededEnd =
        header === 'incomplete'
          ? end + 1
          : at + header.headerBytes + Math.min(header.length, bufferedBytes?.(header) ?? 0);
      const needsMoreBytes = neededEnd > end;
      const canBuffer = isFullyCaptured && this.#isSynchronized && neededEnd - at <= BUFFERED_BYTES_MAX;
      if (needsMoreBytes && canBuffer) {
        // Buffer the frame's start, and parse it again with the next segment.
        this.#partial = bytes.slice(at, end);
        at = end;
        break;
      }
      if (header === 'incomplete') break;
      const frameEnd = at + header.headerBytes + header.length;
      // Extend the new header object in place, because copying it would dominate the cost of parsing.
      const frame = header as Framed<Header>;
      frame.bytes = bytes;
      frame.start = at + header.headerBytes;
      frame.end = Math.min(end, frameEnd);
      frames.push(frame);
      at = frameEnd;
    }
    this.extrapolation = Math.max(1, length / Math.max(1, at - start));
    const endsOnFrameBoundary = frames.length > 0 && at === start + length;
    this.#isSynchronized ||= endsOnFrameBoundary;
    // If the last frame extends past this segment, `at` does too. The next segment skips the difference.
    this.#remaining = this.#isSynchronized ? Math.max(0, at - start - length) : 0;
    return frames;
  }
}

/** Whether a number read from a text protocol can be a frame's length. A negative one would stop the reader's progress. */
export const isLength = (bytes: number): boolean => Number.isInteger(bytes) && bytes >= 0;

export const u16 = (bytes: Uint8Array, at: number): number => ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
export const u32 = (bytes: Uint8Array, at: number): number => u16(bytes, at) * 65_536 + u16(bytes, at + 2);
