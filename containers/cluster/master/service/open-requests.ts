/** Tracks requests that are waiting for a response from the core, and their timeouts. */
import { ChurnMap } from '../../algorithms/churn-map.ts';
import type { Clock } from '../../kit/ports.ts';
import { OrreryError } from '../../../shared/protocol/errors.ts';
import type { MasterResponse } from '../decisions/core-types.ts';

export type ResponseHandler = {
  succeeded(response: SuccessResponse): void;
  /** Called if the core rejected the request, or if the core itself has failed. */
  failed(error: OrreryError): void;
};
export type SuccessResponse = Exclude<MasterResponse, { kind: 'refused' }>;

/**
 * `dueMs` is when the request times out, on the monotonic clock. It is Infinity if no timeout is set or the timeout has
 * already fired.
 */
type PendingRequest = { handler: ResponseHandler; dueMs: number };

/**
 * The pending requests. They share one timer, set to the earliest timeout, because nearly all complete in time and
 * per-request timers would almost always be cancelled.
 */
export class OpenRequests {
  readonly #clock: Clock;
  readonly #onTimeUp: (request: number) => void;
  readonly #pending = new ChurnMap<number, PendingRequest>();
  #lastRequest = 0;
  #wakeMs = Number.POSITIVE_INFINITY;
  #cancelTimer = (): void => {};

  constructor(clock: Clock, onTimeUp: (request: number) => void) {
    this.#clock = clock;
    this.#onTimeUp = onTimeUp;
  }

  open(handler: ResponseHandler): number {
    const request = ++this.#lastRequest;
    this.#pending.set(request, { handler, dueMs: Number.POSITIVE_INFINITY });
    return request;
  }

  isOpen(request: number): boolean {
    return this.#pending.has(request);
  }

  /** Calls `onTimeUp` if the request is still open after `forMs`. */
  limit(request: number, forMs: number): void {
    const pending = this.#pending.get(request);
    if (pending === undefined) return;
    pending.dueMs = this.#clock.monotonicMs() + forMs;
    if (pending.dueMs < this.#wakeMs) this.#wakeAt(pending.dueMs);
  }

  respond(request: number, response: MasterResponse): void {
    const pending = this.#pending.get(request);
    if (pending === undefined) return;
    this.#pending.delete(request);
    if (response.kind === 'refused') pending.handler.failed(new OrreryError(response.code, response.details));
    else pending.handler.succeeded(response);
  }

  /** Drops a request whose client has gone. Returns false if it had already completed. */
  drop(request: number): boolean {
    return this.#pending.delete(request);
  }

  failAll(error: OrreryError): void {
    this.#cancelTimer();
    for (const { handler } of this.#pending.values()) handler.failed(error);
    this.#pending.clear();
  }

  #wakeAt(atMs: number): void {
    this.#wakeMs = atMs;
    this.#cancelTimer();
    if (Number.isFinite(atMs)) this.#cancelTimer = this.#clock.after(atMs - this.#clock.monotonicMs(), this.#wake);
  }

  readonly #wake = (): void => {
    const nowMs = this.#clock.monotonicMs();
    const expired: number[] = [];
    let nextMs = Number.POSITIVE_INFINITY;
    for (const [request, pending] of this.#pending) {
      if (pending.dueMs > nowMs) nextMs = Math.min(nextMs, pending.dueMs);
      else {
        pending.dueMs = Number.POSITIVE_INFINITY;
        expired.push(request);
      }
    }
    this.#wakeAt(nextMs);
    for (const request of expired) this.#onTimeUp(request);
  };
}
