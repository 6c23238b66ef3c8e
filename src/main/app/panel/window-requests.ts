/**
 * Broadcasts requests to show something, such as an opened link, to all windows. If no window is open, the latest
 * request is delivered to the next window that opens.
 */
import type { ShowRequest } from '#contract/contract.ts';
import { EventQueue } from '../../shared/engine/event-queue.ts';

export class WindowRequests {
  readonly #windows = new Set<EventQueue<ShowRequest>>();
  #undelivered: ShowRequest | null = null;

  send(request: ShowRequest): void {
    for (const window of this.#windows) window.push(request);
    if (this.#windows.size === 0) this.#undelivered = request;
  }

  async *follow(signal: AbortSignal): AsyncGenerator<ShowRequest> {
    const queue = new EventQueue<ShowRequest>();
    if (this.#undelivered !== null) queue.push(this.#undelivered);
    this.#undelivered = null;
    this.#windows.add(queue);
    try {
      yield* queue.read(signal);
    } finally {
      this.#windows.delete(queue);
    }
  }
}
