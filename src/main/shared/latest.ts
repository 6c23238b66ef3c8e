/** An observable value for readers that need only the latest state. */
export class Latest<T> {
  readonly #wakers = new Set<() => void>();
  #value: T;
  #version = 0;

  constructor(value: T) {
    this.#value = value;
  }

  get value(): T {
    return this.#value;
  }

  set(value: T): void {
    this.#value = value;
    this.#version += 1;
    for (const wake of this.#wakers) wake();
  }

  /** Yields the current value, then each change. A slow reader skips intermediate values. */
  async *follow(signal: AbortSignal): AsyncGenerator<T> {
    let wake = (): void => undefined;
    let seenVersion = -1;
    const notify = () => wake();
    this.#wakers.add(notify);
    signal.addEventListener('abort', notify);
    try {
      while (!signal.aborted) {
        if (seenVersion !== this.#version) {
          seenVersion = this.#version;
          yield this.#value;
        } else await new Promise<void>((resolve) => (wake = resolve));
      }
    } finally {
      this.#wakers.delete(notify);
      signal.removeEventListener('abort', notify);
    }
  }
}
