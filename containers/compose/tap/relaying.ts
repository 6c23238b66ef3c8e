/**
 * Detects outbound requests that the observed container makes on behalf of an inbound request. A proxy forwards
 * requests at its callers' pace, so forwarded requests never count as heartbeats, even if they are regular. Pure.
 */

/** Longest delay between an inbound request and the forwarded one. */
const FORWARD_US = 100_000;
/** Smoothing factor of the moving average. */
const SMOOTHING = 0.25;

export class Relaying {
  #inbound: { readonly isWaiting: boolean } | null = null;
  #inboundUs = 0;
  /**
   * Moving average of the time between inbound requests. Forwarding is detected only while this exceeds `FORWARD_US`.
   * At higher rates, every outbound request would follow some inbound request by chance.
   */
  #intervalUs = 2 * FORWARD_US;

  /** Records an inbound request on this connection. */
  noteInbound(connection: { readonly isWaiting: boolean }, atUs: number): void {
    const intervalUs = Math.min(atUs - this.#inboundUs, 10 * FORWARD_US);
    this.#intervalUs += (intervalUs - this.#intervalUs) * SMOOTHING;
    this.#inbound = connection;
    this.#inboundUs = atUs;
  }

  /** Whether an outbound request at `atUs` most likely serves the latest inbound request, which is still pending. */
  isLikely(atUs: number): boolean {
    const isRecent = atUs - this.#inboundUs < FORWARD_US && this.#intervalUs > FORWARD_US;
    return isRecent && this.#inbound?.isWaiting === true;
  }
}
