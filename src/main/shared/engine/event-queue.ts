/**
 * Bounded event queue of one listener. On overflow, the queue fails with engine-unavailable. The listener then recovers
 * as it would from a lost connection: it subscribes again and calls list().
 */
import { OrreryError } from '#protocol/errors.ts';

const ITEMS_MAX = 10_000;

export class EventQueue<T> {
  #items: T[] = [];
  #changed = Promise.withResolvers<void>();
  #failure: OrreryError | null = null;
  #ended = false;

  push(item: T): void {
    if (this.#items.length < ITEMS_MAX) this.#items.push(item);
    else this.fail(new OrreryError('engine-unavailable', { reason: 'events were not read in time' }));
    this.#changed.resolve();
  }

  /** Ends the queue with an error, which the reader receives after the items already queued. */
  fail(error: OrreryError): void {
    this.#failure ??= error;
    this.#changed.resolve();
  }

  end(): void {
    this.#ended = true;
    this.#changed.resolve();
  }

  /** Yields items until the queue has drained after end() or fail(), or until `signal` aborts. */
  async *read(signal: AbortSignal): AsyncGenerator<T> {
    const stop = () => this.#changed.resolve();
    signal.addEventListener('abort', stop);
    try {
      while (!signal.aborted) {
        const item = this.#items.shift();
        if (item !== undefined) {
          yield item;
          continue;
        }
        if (this.#failure) throw this.#failure;
        if (this.#ended) return;
        await this.#changed.promise;
        this.#changed = Promise.withResolvers();
      }
    } finally {
      signal.removeEventListener('abort', stop);
    }
  }
}

/** Broadcasts each event to all current listeners. */
export class EventHub<T> {
  #queues = new Set<EventQueue<T>>();

  publish(item: T): void {
    for (const queue of this.#queues) queue.push(item);
  }

  fail(error: OrreryError): void {
    for (const queue of this.#queues) queue.fail(error);
  }

  end(): void {
    for (const queue of this.#queues) queue.end();
  }

  /** Yields published events. The subscription starts, and `onListening` is called, when iteration begins. */
  async *listen(signal: AbortSignal, onListening?: () => void): AsyncGenerator<T> {
    const queue = new EventQueue<T>();
    this.#queues.add(queue);
    try {
      onListening?.();
      yield* queue.read(signal);
    } finally {
      this.#queues.delete(queue);
    }
  }
}
