/** Follows the sequence numbers of one direction of a TCP connection, to detect retransmissions and gaps. Pure. */
import type { Packet } from './packet.ts';

/** Sequence numbers wrap around. `a` is ahead of `b` if `a - b`, modulo 2^32, is less than this value. */
const HALF_SEQUENCE_SPACE = 2 ** 31;

export const isAtOrBefore = (a: number, b: number): boolean => (b - a) >>> 0 < HALF_SEQUENCE_SPACE;

export class TcpSequence {
  /** The sequence number after the highest captured byte; -1 before the first. */
  #next = -1;

  /** Classifies a segment, and trims a prefix that was captured before. */
  advance(packet: Packet): 'duplicate' | 'in order' | 'after gap' {
    const { sequence, payloadBytes } = packet;
    const end = (sequence + payloadBytes) >>> 0;
    const expected = this.#next;
    if (expected !== -1 && this.hasReached(end)) return 'duplicate';
    this.#next = end;
    if (expected === -1 || sequence === expected) return 'in order';
    if ((sequence - expected) >>> 0 < HALF_SEQUENCE_SPACE) return 'after gap';
    packet.trimStart((expected - sequence) >>> 0);
    return 'in order';
  }

  /** Whether `sequence` is at or before the end of the data captured so far. */
  hasReached(sequence: number): boolean {
    return isAtOrBefore(sequence, this.#next);
  }
}
