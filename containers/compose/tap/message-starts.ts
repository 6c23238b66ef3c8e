/** Infers message boundaries from segment timing, for protocols without a decoder. Pure. */

/** Segments of one message are closer together than this, even with Nagle's algorithm and delayed ACKs. */
const PAUSE_US = 50_000;
/** After this many consecutive short segments in one direction, each counts as a separate message. */
const ONE_WAY_SEGMENTS_MIN = 4;
/** Minimum interval between two messages in a one-way stream of short segments. */
const STREAM_PAUSE_US = 2_000;
/** Segments of at least this length are part of a bulk transfer. */
const LONG_BYTES = 1_000;

export class MessageStarts {
  #startUs = -Infinity;
  #lastUs = -Infinity;
  #consecutiveSegments = 0;
  #wasLong = false;

  /** Resets the count of consecutive segments. Call it when the other end sends data. */
  interrupt(): void {
    this.#consecutiveSegments = 0;
  }

  /**
   * Whether this segment starts a new message, judging by its timing. The previous message need not have had a
   * response.
   */
  next(atUs: number, length: number): boolean {
    this.#consecutiveSegments += 1;
    const isStream =
      this.#consecutiveSegments > ONE_WAY_SEGMENTS_MIN && !this.#wasLong && atUs - this.#startUs >= STREAM_PAUSE_US;
    const begins = isStream || atUs - this.#lastUs >= PAUSE_US;
    if (begins) this.#startUs = atUs;
    this.#lastUs = atUs;
    this.#wasLong = length >= LONG_BYTES;
    return begins;
  }
}
