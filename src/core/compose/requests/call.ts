import type { TapProtocol } from '#protocol/tap.ts';

/**
 * A request between two services. The caller's times are on the caller's clock, and the callee's times on the callee's.
 * Field names appear in `trace --json`.
 */
export type Call = {
  id: number;
  from: string;
  to: string;
  /** The request's name, such as `GET /cart/*`. Calls of one kind are assumed to have similar timing. */
  kind: string;
  /** The SQL text, with every value replaced by `?`. */
  statement?: string;
  /** The delay that active faults added to each round trip between the two services. */
  injectedDelayMs?: number;
  /** When the caller sent the request (`sentMs`), and when the call ended for the caller (`returnedMs`). */
  sentMs: number;
  returnedMs: number;
  /** Arrival of the first byte at the callee. */
  receivedMs: number;
  /** Arrival of the request's last byte at the callee, including the body. */
  readyMs: number;
  /** End of the response at the callee. */
  repliedMs: number;
  /** The trace id from a header, if any. */
  trace: string | null;
  /**
   * Set if `trace` is a W3C trace id, which stays the same throughout a trace. Otherwise `trace` is a request id, which
   * a proxy may replace.
   */
  isW3cTrace?: true;
  protocol: TapProtocol;
  hasFailed: boolean;
  /** Whether the call is still in flight. If so, `returnedMs` is the time at which it was last observed. */
  isWaiting: boolean;
};

export const hasEnded = ({ isWaiting }: Call): boolean => !isWaiting;

/** Two timestamps of one service that differ by less than this count as simultaneous. */
export const NOISE_MS = 0.05;
