/**
 * Detects new connections that stall before the callee sends its first byte. A hung server still accepts connections. A
 * client that reconnects for each request then hangs in the protocol handshake, without sending a request. Pure.
 */
import type { TapOutcome } from '../../shared/protocol/tap.ts';
import type { ConnectionLog } from './connection-log.ts';
import type { FlowCounts } from './flow-counts.ts';
import type { LoggedRequest, RequestLog } from './request-log.ts';

/**
 * Minimum wait that counts as a stall. A connection that closes sooner, such as a port check, was not waiting for a
 * response.
 */
export const WAIT_US_MIN = 500_000;

export class Handshake {
  readonly #flow: FlowCounts;
  readonly #entries: ConnectionLog;
  readonly #log: RequestLog;
  /** Since when the caller has been waiting for the callee's first byte; null if it is not waiting. */
  #sinceUs: number | null = null;
  #entry: LoggedRequest | null = null;

  constructor(flow: FlowCounts, entries: ConnectionLog, log: RequestLog) {
    this.#flow = flow;
    this.#entries = entries;
    this.#log = log;
  }

  start(atUs: number): void {
    this.#sinceUs ??= atUs;
  }

  /** Ends the wait without a failure: the callee has sent data, or the caller has sent its first request. */
  cancel(): void {
    if (this.#entry !== null) this.#log.forget(this.#entry);
    this.#sinceUs = null;
    this.#entry = null;
  }

  /** Returns whether the caller has waited at least `WAIT_US_MIN`. If so, logs the wait as a request in flight. */
  checkStalled(nowUs: number): boolean {
    if (this.#sinceUs === null || nowUs - this.#sinceUs < WAIT_US_MIN) return false;
    if (this.#log.isOn) this.#entry ??= this.#entries.addConnecting(this.#sinceUs);
    return true;
  }

  /** Handles a FIN or RST from either end. Counts an error and returns true if the handshake was stalled. */
  close(outcome: TapOutcome, atUs: number, weight: number): boolean {
    const isStalled = this.checkStalled(atUs);
    if (isStalled) {
      this.#flow.counts.errors += weight;
      if (this.#entry !== null) this.#log.fail(this.#entry, outcome, atUs);
      this.#entry = null;
    }
    this.cancel();
    return isStalled;
  }
}
