/**
 * Hybrid logical clock: timestamps that stay close to wall time and preserve causal order. Source: Kulkarni et al.,
 * "Logical Physical Clocks and Consistent Snapshots" (2014).
 *
 * Timestamps sort correctly as strings. Each consists of 48 bits of milliseconds as 12 hex digits, a 16-bit counter as
 * 4 hex digits, `@` and the node's name.
 */
import { OrreryError } from '../protocol/errors.ts';

/**
 * How far a received timestamp may be ahead of the local clock. Later timestamps are rejected, so that one clock that
 * jumps ahead does not drag all others along.
 */
export const HLC_AHEAD_MS_MAX = 500;

const COUNTER_MAX = 0xffff;
const PATTERN = /^([0-9a-f]{12})([0-9a-f]{4})@(.+)$/;

export type HlcParts = { wallMs: number; counter: number; node: string };

/**
 * The hybrid logical clock of one node. Pass the newest timestamp from before a restart as `last`, so that all new
 * timestamps sort after it.
 */
export class Hlc {
  readonly #node: string;
  #wallMs = 0;
  #counter = 0;

  constructor(node: string, last?: string) {
    this.#node = node;
    if (last !== undefined) ({ wallMs: this.#wallMs, counter: this.#counter } = parseHlc(last));
  }

  /** Returns a timestamp for a local event or outgoing message, greater than any issued or received before. */
  tick(nowMs: number): string {
    const now = Math.floor(nowMs);
    return now > this.#wallMs ? this.#set(now, 0) : this.#set(this.#wallMs, this.#counter + 1);
  }

  /**
   * Merges a received timestamp and returns a later one. Throws `bad-request` if it is malformed, and `clock-ahead` if
   * it is more than HLC_AHEAD_MS_MAX ahead; the clock is then unchanged.
   */
  receive(remote: string, nowMs: number): string {
    const now = Math.floor(nowMs);
    const theirs = parseHlc(remote);
    const aheadMs = theirs.wallMs - now;
    if (aheadMs > HLC_AHEAD_MS_MAX) throw new OrreryError('clock-ahead', { node: theirs.node, aheadMs });
    const next = Math.max(this.#wallMs, theirs.wallMs, now);
    // Continue the counter of the timestamp with the later time, local or remote. If `now` is later than both, restart
    // at 0.
    const counters = [next === this.#wallMs ? this.#counter : -1, next === theirs.wallMs ? theirs.counter : -1];
    return this.#set(next, Math.max(...counters) + 1);
  }

  #set(wallMs: number, counter: number): string {
    const overflows = counter > COUNTER_MAX;
    this.#wallMs = overflows ? wallMs + 1 : wallMs;
    this.#counter = overflows ? 0 : counter;
    return formatHlc({ wallMs: this.#wallMs, counter: this.#counter, node: this.#node });
  }
}

export function formatHlc({ wallMs, counter, node }: HlcParts): string {
  return `${wallMs.toString(16).padStart(12, '0')}${counter.toString(16).padStart(4, '0')}@${node}`;
}

/** Splits a timestamp into its parts. Throws `bad-request` if it is malformed. */
export function parseHlc(stamp: string): HlcParts {
  const match = PATTERN.exec(stamp);
  if (match === null) throw new OrreryError('bad-request', { reason: 'not a hybrid logical timestamp' });
  const [, wall = '', counter = '', node = ''] = match;
  return { wallMs: Number.parseInt(wall, 16), counter: Number.parseInt(counter, 16), node };
}
